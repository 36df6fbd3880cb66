//! `HINT_002`: a service runs as a single instance, without failover.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::roster::{Instance, Roster, Service, ServiceKey};
use nats_hindsight_model::services::{Doubt, Presence, ServiceFacts, ServiceTracker};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::evidence::{listed, searched};
use crate::internal::{Role, Trouble};
use crate::report::{Severity, rfc3339};
use crate::services::{ServiceView, reason, server_name, services, views};
use crate::verdict::{Citation, Claim, Command, Fact, FindingDraft, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_002",
    slug: "single-instance",
    title: "a service runs as a single instance, without failover",
    severity: Severity::Info,
    category: "Health",
    subject: "service",
    required: &[&[Endpoint::SRV_PING, Endpoint::SRV_INFO, Endpoint::SRV_STATS, Endpoint::CONNZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[],
    scan: Scan::follow::<SingleInstance>().finds(Trouble::Configuration).role(Role::Advice),
    page: include_str!("hint_002_single_instance.md"),
};

/// Most instances listed that went.
const MAX_LISTED: usize = 50;

struct SingleInstance;

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ServiceTracker,
    histories: BTreeMap<ServiceKey, History>,
}

#[derive(Default)]
struct History {
    /// When there was last more than one instance, and their ids.
    more: Option<(Timestamp, BTreeSet<SmolStr>)>,
    /// The first epoch that showed a single instance.
    alone_since: Option<Timestamp>,
}

impl Follow for SingleInstance {
    type Facts = ServiceFacts;
    type State = State;

    fn observe(view: &View<'_>) -> ServiceFacts {
        ServiceFacts::of(view)
    }

    fn judge(state: &mut State, facts: &ServiceFacts, out: &mut Judging<'_>) {
        let services = services(&mut state.tracker, facts, 0, out);
        for view in views(&services, facts) {
            let history = state.histories.entry(view.key().clone()).or_default();
            history.recall_expected(view.key(), &facts.roster);
            judge_service(&view, history, out);
        }
    }
}

impl History {
    /// Takes the instances that the collector remembers from before the first epoch.
    fn recall_expected(&mut self, key: &ServiceKey, roster: &Roster) {
        let expected = roster.expected.service(&key.0, &key.1);
        if let (None, Some(expected)) = (&self.more, expected)
            && let (Some(last_seen), true) = (expected.last_seen, expected.instances.len() > 1)
        {
            self.more = Some((last_seen, expected.instances.iter().cloned().collect()));
        }
    }
}

/// The instances of a service, by whether they are known to be alive.
struct Count<'a> {
    alive: BTreeMap<&'a SmolStr, &'a Instance>,
    /// How many are known to exist and did not answer.
    silent: usize,
    /// Leaf nodes whose connections list an instance that nothing else shows.
    behind_leafs: Vec<SmolStr>,
}

impl<'a> Count<'a> {
    fn new(key: &ServiceKey, service: &'a Service, roster: &Roster) -> Self {
        let asked = match roster.accounts.get(&key.0) {
            Some(status) => !matches!(status, Status::Denied | Status::Skipped | Status::Other(_)),
            None => roster.requests_lost.contains(&key.0),
        };
        // If nobody asked the account, a subscription shows that an instance is alive.
        let alive = |id: &SmolStr, instance: &Instance| {
            instance.answered || (!asked && !service.silent_instances.contains(id))
        };
        let all = service.instances.iter();
        let alive: BTreeMap<_, _> = all.filter(|(id, instance)| alive(id, instance)).into_map();
        let silent = service.instances.len() - alive.len();
        let unseen = |id: &&(SmolStr, SmolStr)| !service.instances.contains_key(&id.1);
        let listed = roster.leaf_instances.get(key).into_iter().flatten().filter(unseen);
        let leafs: BTreeSet<SmolStr> = listed.map(|(leaf, _)| leaf.clone()).collect();
        Self { alive, silent, behind_leafs: leafs.into_iter().collect() }
    }

    /// Whether the instance that answered is on no list of connections. Then the lists would not
    /// show a silent instance either.
    fn is_unlisted(&self, view: &ServiceView<'_>) -> bool {
        let Some((id, instance)) = self.alive.first_key_value() else { return false };
        let mut leafs = view.facts.roster.leaf_instances.get(view.key()).into_iter().flatten();
        instance.connection.is_none() && !leafs.any(|(_, listed)| listed == *id)
    }

    /// What may hide another instance.
    fn doubt(&self, view: &ServiceView<'_>) -> Option<Doubt> {
        if self.silent > 0 {
            Some(Doubt::InstanceSilent)
        } else if !self.behind_leafs.is_empty() {
            Some(Doubt::BehindLeaf(self.behind_leafs.clone()))
        } else {
            view.services.all_connections(view.key(), view.facts).err()
        }
    }
}

fn judge_service(view: &ServiceView<'_>, history: &mut History, out: &mut Judging<'_>) {
    let subject = view.subject();
    if let Some(retired) = view.retired(out) {
        return out.ended(subject, format!("retired: {}", retired.service.reason));
    }
    match &view.status.presence {
        Presence::NoInstances(_) => {
            history.alone_since = None;
            return out.ended(subject, "the service has no instances left, see SERVICE_002");
        }
        Presence::Unknown(doubt) => {
            let (reason, hides) = reason(doubt);
            return out.unknown(subject, reason, hides);
        }
        Presence::Answers | Presence::Listed => {}
    }
    let Some(service) = view.instances() else { return };
    let count = Count::new(view.key(), service, &view.facts.roster);
    if count.alive.len() > 1 {
        let ids: BTreeSet<SmolStr> = count.alive.keys().map(|id| (*id).clone()).collect();
        *history = History { more: Some((out.context.time, ids.clone())), alone_since: None };
        return out.ok(subject, ids);
    }
    let doubt = count.doubt(view);
    if doubt.is_none() && count.is_unlisted(view) {
        return out.unknown(subject, Reason::Unlisted, Vec::new());
    }
    match (count.alive.first_key_value(), doubt) {
        (Some((id, instance)), None) => judge_alone(view, id, instance, history, out),
        (_, doubt) => {
            let (reason, hides) = reason(&doubt.unwrap_or(Doubt::InstanceSilent));
            out.unknown(subject, reason, hides);
        }
    }
}

/// Judges a service that certainly has one instance.
fn judge_alone(
    view: &ServiceView<'_>,
    id: &SmolStr,
    instance: &Instance,
    history: &mut History,
    out: &mut Judging<'_>,
) {
    let subject = view.subject();
    if let Some(pattern) = view.may_be_zero(out) {
        out.ok(subject.clone(), [id.clone()]);
        return out.exception("may_be_zero", subject, pattern.reason.clone());
    }
    history.alone_since.get_or_insert(out.context.time);
    let alone = Alone { id, instance, history, facts: view.facts, key: view.key() };
    out.finding(subject, alone.draft());
}

/// The one instance, and what came before.
struct Alone<'a> {
    id: &'a str,
    instance: &'a Instance,
    history: &'a History,
    facts: &'a ServiceFacts,
    key: &'a ServiceKey,
}

impl Alone<'_> {
    fn draft(&self) -> FindingDraft {
        let more = self.history.more.as_ref();
        let kind = if more.is_some() { "left" } else { "alone" };
        FindingDraft {
            severity: Severity::Info,
            claim: self.claim(),
            summary: self.summary(),
            key_fields: BTreeMap::from([("kind", kind.into())]),
            details: json!({
                "kind": kind,
                "alone_since": self.history.alone_since.map(rfc3339),
                "instances_before": more.map(|(_, ids)| ids.len()),
                "last_with_more": more.map(|(time, _)| rfc3339(*time)),
                "known_by": if self.instance.answered { "answer" } else { "connection" },
                "instances": [self.row()],
                "gone": self.gone(),
                "effect": "requests are not queued: without it callers get no responders",
            }),
            evidence: self.evidence(),
            members: BTreeSet::from([self.id.into()]),
        }
    }

    fn summary(&self) -> String {
        let place = match (&self.instance.connection, self.leaf()) {
            (Some(connection), _) => {
                format!("on {}", server_name(&connection.server, self.facts))
            }
            (None, Some(leaf)) => format!("behind leaf node {leaf}"),
            // Such an instance is unknown, not a finding.
            (None, None) => "on no list of connections".to_owned(),
        };
        let by = if self.instance.answered { "" } else { ", known only by its connection" };
        match &self.history.more {
            Some((_, ids)) => format!("only 1 of {} instances is left, {place}{by}", ids.len()),
            None => format!("the only instance runs {place}{by}"),
        }
    }

    fn claim(&self) -> Claim {
        let server = self.instance.connection.as_ref().map(|c| server_name(&c.server, self.facts));
        let count = match &self.history.more {
            Some((_, ids)) => Phrase::from(format!("1 of {} left ", ids.len())),
            None => Phrase::default(),
        };
        let detail = match (server, self.leaf()) {
            (Some(server), _) => count.text("on ").name(&server),
            (None, Some(leaf)) => count.text("behind leaf node ").name(leaf),
            (None, None) => Phrase::default(),
        };
        let step = Phrase::from("consider running a second instance of ")
            .subject()
            .text(" on another host, so that a restart is not an outage");
        Claim::new(Verb::HAVE, "a single instance", step)
            .run(Command::new("nats service list {service}"))
            .detail(detail)
            .concluded("one instance responds, and no server lists a connection of another one")
    }

    /// The leaf node whose connection lists it, if nothing else does.
    fn leaf(&self) -> Option<&str> {
        let mut listed = self.facts.roster.leaf_instances.get(self.key)?.iter();
        listed.find(|(_, id)| id == self.id).map(|(leaf, _)| leaf.as_str())
    }

    fn row(&self) -> Value {
        let connection = self.instance.connection.as_ref();
        json!({
            "id": self.id,
            "version": self.instance.version,
            "server": connection.map(|c| server_name(&c.server, self.facts)),
            "connection": connection.and_then(|c| c.name.as_deref()),
            "address": connection.and_then(|c| c.ip.as_deref()),
            "language": connection.and_then(|c| c.lang.as_deref()),
            "age_s": connection.and_then(|c| c.uptime_ms).map(|ms| ms / 1000),
        })
    }

    /// The other instances from when there were several, with the end of their connections if a
    /// server still lists it.
    fn gone(&self) -> Vec<Value> {
        let ids = self.history.more.iter().flat_map(|(_, ids)| ids);
        let row = |id: &SmolStr| {
            let stop = self.facts.roster.closed_connections.get(id).and_then(|stops| stops.last());
            json!({
                "id": id,
                "server": stop.map(|stop| server_name(&stop.server, self.facts)),
                "time": stop.and_then(|stop| stop.at).map(rfc3339),
                "reason": stop.map(|stop| &stop.reason),
                "connection": stop.and_then(|stop| stop.name.as_deref()),
            })
        };
        ids.filter(|id| *id != self.id).take(MAX_LISTED).map(row).collect()
    }

    /// Its answer, its connection, and the lists that were searched for another one.
    fn evidence(&self) -> Vec<Fact> {
        let reply = self.instance.version_endpoint.clone().map(|by| Citation::reply(by, self.id));
        let answer = reply.map(|reply| reply.fact("instance", self.id, "id"));
        let on = self.instance.connection.as_deref();
        let connection = on.map(|connection| listed(connection, self.facts));
        answer.into_iter().chain(connection).chain(searched(&self.key.0, self.facts)).collect()
    }
}
