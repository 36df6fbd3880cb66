//! `SKEW_003`: periods in which a cluster or service ran several versions side by side.

mod details;
mod ledger;

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::clusters::Cluster;
use nats_hindsight_model::epoch::{ServedEndpoint, ServiceRecord, VarzRecord};
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::roster::{Instance, Service, ServiceKey};
use nats_hindsight_model::services::{ServiceFacts, ServiceTracker};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use self::details::{CLUSTER, SERVICE, Terms, draft};
use self::ledger::{Ledger, Member, Reading, versions};
use crate::check::{Check, Follow, Kind, Scan};
use crate::internal::Trouble;
use crate::logged;
use crate::report::{Severity, Subject};
use crate::services::{ServiceView, reason, services, views};
use crate::subjects::{self, hidden_members, no_server_answered, report_problems, server};
use crate::verdict::{Citation, EpochContext, Fact, FindingDraft, Judging, Reason};

/// Endpoints that show the version of a service.
const VERBS: &[Endpoint] = &[Endpoint::SRV_INFO, Endpoint::SRV_PING, Endpoint::SRV_STATS];
/// Endpoints that show who belongs to a cluster.
const MEMBERSHIP: &[Endpoint] = &[Endpoint::ROUTEZ, Endpoint::VARZ];

pub(super) static CHECK: Check = Check {
    code: "SKEW_003",
    slug: "version-exposure",
    title: "periods in which a cluster or service ran several versions side by side",
    severity: Severity::Info,
    category: "Consistency",
    subject: "cluster, service",
    required: &[SERVER_ENDPOINTS, MEMBERSHIP, VERBS],
    enriching: &[Endpoint::VARZ, Endpoint::SRV_STATS],
    thresholds: &[],
    scan: Scan::follow::<VersionExposure>()
        .and_logs(logged::versions::exposure)
        .finds(Trouble::VersionHistory),
    page: include_str!("page.md"),
};

struct VersionExposure;

/// What is taken from one epoch.
struct Facts {
    services: ServiceFacts,
    /// Counters of instances, by account, service and id.
    served: BTreeMap<(ServiceKey, SmolStr), Reading>,
    /// Counters of servers, by id.
    messages: BTreeMap<SmolStr, Reading>,
}

/// What is carried from epoch to epoch.
#[derive(Default)]
struct State {
    tracker: ServiceTracker,
    clusters: BTreeMap<SmolStr, Ledger>,
    services: BTreeMap<ServiceKey, Ledger>,
}

impl Follow for VersionExposure {
    type Facts = Facts;
    type State = State;
    const KINDS: &'static [Kind] = &[
        Kind { subject: "cluster", required: &[SERVER_ENDPOINTS, MEMBERSHIP] },
        Kind { subject: "service", required: &[VERBS] },
    ];
    const LEDGER: bool = true;
    const TOLD_BY: &'static [&'static str] = &["SERVER_002", "SERVICE_001"];

    fn observe(view: &View<'_>) -> Facts {
        Facts {
            services: ServiceFacts::of(view),
            served: view.services().filter_map(served).into_map(),
            messages: view.varz().iter().filter_map(|varz| messages(varz)).into_map(),
        }
    }

    fn judge(state: &mut State, facts: &Facts, out: &mut Judging<'_>) {
        let services = services(&mut state.tracker, &facts.services, 0, out);
        report_problems(&services.clusters, out);
        for cluster in &services.clusters.all {
            let ledger = state.clusters.entry(cluster.key.clone()).or_default();
            let windows = Windows { terms: CLUSTER, subject: subjects::cluster(cluster), ledger };
            judge_cluster(cluster, facts, windows, out);
        }
        for view in views(&services, &facts.services) {
            let ledger = state.services.entry(view.key().clone()).or_default();
            let windows = Windows { terms: SERVICE, subject: view.subject(), ledger };
            judge_service(&view, facts, windows, out);
        }
    }
}

/// The counters of an instance, if its reply has all of them and its start. A sum without one of
/// its parts would be too low.
fn served(record: &ServiceRecord) -> Option<((ServiceKey, SmolStr), Reading)> {
    if record.endpoint != Endpoint::SRV_STATS {
        return None;
    }
    let sum = |of: fn(&ServedEndpoint) -> Option<u64>| {
        record
            .reply
            .endpoints
            .as_ref()?
            .iter()
            .try_fold(0, |sum: u64, endpoint| sum.checked_add(of(endpoint)?))
    };
    let counts = [sum(|endpoint| endpoint.requests)?, sum(|endpoint| endpoint.errors)?];
    let key = (record.account.clone().unwrap_or_default(), record.reply.name.clone());
    Some(((key, record.id.clone()), Reading { started: record.reply.started?, counts }))
}

/// The counters of a server, if its reply has both and its start.
fn messages(varz: &VarzRecord) -> Option<(SmolStr, Reading)> {
    let reading = Reading { started: varz.start?, counts: [varz.in_msgs?, varz.out_msgs?] };
    Some((varz.server.clone(), reading))
}

/// The windows of one subject.
struct Windows<'a> {
    terms: Terms,
    subject: Subject,
    ledger: &'a mut Ledger,
}

impl Windows<'_> {
    /// Closes the open window with its final numbers: at most one version is left.
    fn close(&mut self, members: &[Member], out: &mut Judging<'_>) {
        if let Some(exposure) = self.ledger.agreed(members, &out.context) {
            out.update_details(self.subject.clone(), details::details(self.terms, &exposure));
        }
    }

    /// Extends the open window to an epoch that cannot be judged.
    fn keep_open(&self, out: &mut Judging<'_>) {
        if let Some(exposure) = self.ledger.unknown(&out.context) {
            out.update_details(self.subject.clone(), details::details(self.terms, &exposure));
        }
    }
}

fn judge_cluster(
    cluster: &Cluster,
    facts: &Facts,
    mut windows: Windows<'_>,
    out: &mut Judging<'_>,
) {
    if cluster.answered.is_empty() {
        windows.keep_open(out);
        return no_server_answered(cluster, out, |_, out| windows.close(&[], out));
    }
    let subject = windows.subject.clone();
    let members: Vec<Member> =
        cluster.answered.iter().filter_map(|id| server_member(id, facts, &out.context)).collect();
    let seats: BTreeSet<SmolStr> = cluster.seats.values().cloned().collect();
    if versions(&members).len() > 1 {
        let exposure = windows.ledger.mixed(&members, &out.context);
        let evidence = server_evidence(&members, &facts.services.census);
        let draft =
            FindingDraft { members: seats, ..draft(CLUSTER, &members, &exposure, evidence) };
        if members.iter().any(|member| member.reading.is_none()) {
            out.unseen("messages", subject.clone());
        }
        if members.iter().any(|member| member.connections.is_none()) {
            out.unseen("connections", subject.clone());
        }
        out.finding(subject, draft);
    } else if let Some((reason, hides)) = hidden_servers(cluster, &members, facts) {
        windows.keep_open(out);
        out.unknown(subject, reason, hides);
    } else {
        windows.close(&members, out);
        out.ok(subject, seats);
    }
}

/// Why some server of a cluster may run a version that was not seen.
fn hidden_servers(
    cluster: &Cluster,
    members: &[Member],
    facts: &Facts,
) -> Option<(Reason, Vec<Subject>)> {
    let seen: BTreeSet<&SmolStr> = members.iter().map(|member| &member.id).collect();
    let unseen = cluster.answered.iter().filter(|id| !seen.contains(id));
    let hides: Vec<Subject> =
        unseen.map(|id| server(&cluster.key, name(id, &facts.services.census))).collect();
    if hides.is_empty() { hidden_members(cluster) } else { Some((Reason::VersionUnseen, hides)) }
}

fn name<'a>(id: &'a str, census: &'a Census) -> &'a str {
    census.servers.get(id).map_or(id, |server| &server.name)
}

/// A server that states its version.
fn server_member(id: &SmolStr, facts: &Facts, context: &EpochContext) -> Option<Member> {
    let server = facts.services.census.servers.get(id)?;
    let born = server.started_at(context.time);
    Some(Member {
        id: id.clone(),
        version: server.version.as_ref()?.value.clone(),
        born,
        there: born,
        reading: facts.messages.get(id).copied(),
        connections: server.connections,
    })
}

fn server_evidence(members: &[Member], census: &Census) -> Vec<Fact> {
    let version = |member: &Member| {
        let told = census.servers.get(&member.id)?.version.as_ref()?;
        let source = name(&member.id, census);
        Some(Fact::of("version", told, source))
    };
    members.iter().filter_map(version).collect()
}

fn judge_service(
    view: &ServiceView<'_>,
    facts: &Facts,
    mut windows: Windows<'_>,
    out: &mut Judging<'_>,
) {
    let Some(service) = view.instances() else {
        if view.judge_absent(out) {
            windows.close(&[], out);
        } else {
            windows.keep_open(out);
        }
        return;
    };
    let subject = view.subject();
    let instances = service.instances.iter();
    let members: Vec<Member> = instances
        .filter_map(|(id, instance)| member(view.key(), id, instance, facts, &out.context))
        .collect();
    if versions(&members).len() > 1 {
        let exposure = windows.ledger.mixed(&members, &out.context);
        let ids = service.instances.keys().cloned().collect();
        let draft = draft(SERVICE, &members, &exposure, evidence(service));
        let counted = members.iter().filter(|member| member.reading.is_some()).count();
        if counted < service.instances.len() {
            out.unseen("requests", subject.clone());
        }
        return out.finding(subject, FindingDraft { members: ids, ..draft });
    }
    if let Some(reason) = hidden_instances(service, view.was_asked()) {
        windows.keep_open(out);
        return out.unknown(subject, reason, Vec::new());
    }
    let lost = view.connections_lost(service);
    let open = windows.ledger.is_open();
    if lost.is_none() || open {
        windows.close(&members, out);
    }
    match lost.as_ref().map(reason) {
        None => out.ok(subject, service.instances.keys().cloned()),
        Some((reason, hides)) if open => out.unknown_but_cured(subject, reason, hides),
        Some((reason, hides)) => out.unknown(subject, reason, hides),
    }
}

/// Why some instance of a service may run a version that was not seen.
fn hidden_instances(service: &Service, was_asked: bool) -> Option<Reason> {
    let none_answered = !service.answers();
    let mut instances = service.instances.values();
    let mut answers = instances.clone().filter(|instance| instance.answered);
    // If the account was asked and no instance answered, silence hides the version.
    if none_answered && was_asked {
        Some(Reason::InstanceSilent)
    } else if none_answered || answers.any(|instance| instance.version.is_none()) {
        Some(Reason::AppVersionUnseen)
    } else if instances.any(|instance| !instance.answered) {
        Some(Reason::InstanceSilent)
    } else {
        None
    }
}

/// An instance that states its version.
fn member(
    key: &ServiceKey,
    id: &str,
    instance: &Instance,
    facts: &Facts,
    context: &EpochContext,
) -> Option<Member> {
    let reading = facts.served.get(&(key.clone(), id.into())).copied();
    let connected = instance.connection.as_ref().and_then(|c| c.since(context.time));
    // An instance reports its own start. Its connection proves that it is at least as old as that.
    let started = reading.map(|reading| reading.started);
    let born = match (started, connected) {
        (Some(started), Some(connected)) => Some(started.min(connected)),
        (started, _) => started.filter(|started| *started <= context.time),
    };
    let version = instance.version.clone()?;
    let there = connected.or(born);
    Some(Member { id: id.into(), version, born, there, reading, connections: None })
}

fn evidence(there: &Service) -> Vec<Fact> {
    let version = |(id, instance): (&SmolStr, &Instance)| {
        let endpoint = instance.version_endpoint.clone().unwrap_or(Endpoint::SRV_PING);
        Some(Citation::reply(endpoint, id).fact("version", instance.version.as_deref()?, "version"))
    };
    there.instances.iter().filter_map(version).collect()
}
