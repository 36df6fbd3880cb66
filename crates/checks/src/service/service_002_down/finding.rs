//! The finding of a service without an instance.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::services::{
    Absence, Holder, LastGood, LastInstance, NoInstances, ServiceFacts, ServiceStatus,
};
use nats_hindsight_snapshot::Endpoint;
use serde::Serialize;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::ends::{self, End};
use crate::evidence::{listed, searched};
use crate::internal::Relation;
use crate::report::{Severity, Subject, rfc3339};
use crate::subjects::server;
use crate::verdict::{Citation, Claim, Command, Fact, FindingDraft, Phrase, Verb};

/// Most instances listed; the rest is counted.
const MAX_LISTED: usize = 50;

/// Services that went together, and their common cause.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Group {
    pub(super) services: Vec<String>,
    pub(super) cause: &'static str,
}

/// Everything a finding is made of.
pub(super) struct Outage<'a> {
    pub(super) status: &'a ServiceStatus,
    pub(super) zero: &'a NoInstances,
    pub(super) before: &'a LastGood,
    pub(super) group: Option<Group>,
    pub(super) replaced_by: Option<SmolStr>,
    /// Whether that service serves all of its subjects, so that callers notice nothing.
    pub(super) is_renamed: bool,
    pub(super) nats_healthy: bool,
    pub(super) facts: &'a ServiceFacts,
    /// Milliseconds since it was last there.
    pub(super) gone_ms: i64,
}

impl Outage<'_> {
    pub(super) fn draft(&self, long_gone_ms: i64) -> FindingDraft {
        let severity = if self.is_renamed || self.gone_ms > long_gone_ms {
            Severity::Info
        } else {
            Severity::Critical
        };
        FindingDraft {
            severity,
            claim: self.claim(),
            summary: self.summary(),
            key_fields: BTreeMap::from([("kind", self.zero.kind.as_str().into())]),
            details: self.details(),
            evidence: self.evidence(),
            members: BTreeSet::new(),
        }
    }

    fn through(&self) -> Option<&str> {
        let id = self.zero.asked_through.as_ref()?;
        Some(self.facts.census.servers.get(id).map_or(id.as_str(), |server| &server.name))
    }

    fn summary(&self) -> String {
        let had = match self.before.instances.len() {
            0 => String::new(),
            1 => " (previously 1 instance)".to_owned(),
            count => format!(" (previously {count} instances)"),
        };
        let what = match self.zero.kind {
            Absence::Silent => "the instances are connected but do not respond".to_owned(),
            Absence::CutOff => format!(
                "the service is unreachable together with {}, and may still be running behind a \
                 network partition",
                if self.zero.cut_off_with.is_empty() {
                    "its server".to_owned()
                } else {
                    self.zero.cut_off_with.join(", ")
                }
            ),
            Absence::Gone if self.zero.by_connections => {
                "no server lists a connection of the service any longer".to_owned()
            }
            Absence::Gone => match self.through() {
                Some(server) => format!("requests through {server} get no responders"),
                None => "requests get no responders".to_owned(),
            },
        };
        let doubt = if self.zero.servers_unknown && self.zero.kind == Absence::Gone {
            "; its servers were never seen, so it may also be cut off"
        } else {
            ""
        };
        let heir = self
            .replaced_by
            .as_ref()
            .map_or_else(String::new, |heir| format!("; {heir} serves its subjects now"));
        let why = ends::clause(&self.why()).map_or_else(String::new, |why| format!("; {why}"));
        format!("{what}{had}{why}{doubt}{heir}")
    }

    fn claim(&self) -> Claim {
        let ends = self.ends();
        let claim = match self.zero.kind {
            Absence::CutOff => self.cut_off(),
            Absence::Silent => {
                let step = Phrase::from("check whether the instances of ")
                    .subject()
                    .text(" hang, and restart those that do not respond");
                down(step, "instances connected but not responding".into())
                    .run(Command::new("nats service ping {service}"))
            }
            Absence::Gone => {
                let step = Phrase::from("find out why the instances of ")
                    .subject()
                    .text(" stopped, and start them again");
                down(step, self.disconnected(&ends)).run(Command::new(
                    "nats server report connections --account={account_id} --state=closed",
                ))
            }
        };
        let claim = match (self.zero.kind, self.zero.by_connections, self.zero.servers_unknown) {
            (Absence::Silent, ..) => {
                claim.proven("the instances are connected and did not respond to $SRV.PING")
            }
            (_, false, false) => claim.proven("two requests to $SRV.PING got no responders"),
            (_, true, _) => {
                claim.concluded("no server lists a connection of the service any longer")
            }
            (_, _, true) => claim.in_part(
                "the servers of the instances are not known, so the service may still be running \
                 behind a network partition",
            ),
        };
        self.explained(claim, &ends)
    }

    fn cut_off(&self) -> Claim {
        let with = &self.zero.cut_off_with;
        let named = |words: &str| match with.as_slice() {
            [] => Phrase::from(words).text("the server of the instances"),
            names => Phrase::from(words).names(names),
        };
        let step = named("restore the connection to ")
            .text(", or start instances of ")
            .subject()
            .text(" on another server");
        let claim = down(step, named("unreachable together with "))
            .afterwards(named("to find the cause, read the log of "));
        if self.before.leafs.iter().any(|(_, leaf)| with.contains(leaf)) {
            claim.run(Command::new("nats server report leafnodes"))
        } else {
            claim
        }
    }

    /// How the instances went, with the reasons that the servers give.
    fn disconnected(&self, ends: &[End<'_>]) -> Phrase {
        let reasons = ends::reasons(ends);
        let who = match self.before.instances.len() {
            _ if reasons.is_empty() && self.zero.by_connections => {
                return "no instance connected".into();
            }
            _ if reasons.is_empty() => return "no responders".into(),
            1 => "the only instance".to_owned(),
            all if ends.len() >= all.min(MAX_LISTED) => "all instances".to_owned(),
            all => format!("no instance left, at least {} of {all}", ends.len()),
        };
        Phrase::from(format!("{who} disconnected (")).names(&reasons).text(")")
    }

    /// A server or leaf node that is lost takes its connections with it, and a server drops slow consumers.
    fn explained(&self, claim: Claim, ends: &[End<'_>]) -> Claim {
        let (with, holders) = (&self.zero.cut_off_with, &self.before.holders);
        let holder_of = |end: &End<'_>| holders.get(end.server);
        let seat = |holder: &Holder| server(&holder.cluster, &holder.seat);
        let stopped = || ends.iter().filter(|end| end.is_with_server()).filter_map(holder_of);
        let lost = holders.values().filter(|holder| with.contains(&holder.name)).chain(stopped());
        let leafs = with.iter().chain(stopped().map(|holder| &holder.name));
        let dropped = ends.iter().filter(|end| end.is_slow_consumer()).filter_map(holder_of);
        let rejected = ends.iter().filter(|end| end.is_rejected()).filter_map(holder_of);
        claim
            .related(Relation::Implicated, rejected.filter_map(|holder| seat(holder).cluster()))
            .related(Relation::MissingPeer, lost.map(seat))
            .related(
                Relation::MissingPeer,
                leafs.map(|leaf| Subject::LeafNode { leaf: leaf.clone() }),
            )
            .related(Relation::RunsOn, dropped.map(seat))
    }

    fn last_instances(&self) -> Vec<Value> {
        let instances = self.before.instances.iter().take(MAX_LISTED);
        let row = |(id, last): (&SmolStr, &LastInstance)| {
            json!({
                "id": id,
                "version": last.version,
                "connection": last.connection,
                "server": last.server.as_ref().map(|id| self.server_name(id)),
                "age_s": last.age_ms.map(|ms| ms / 1000),
            })
        };
        instances.map(row).collect()
    }

    fn details(&self) -> Value {
        json!({
            "kind": self.zero.kind.as_str(),
            "asked_through": self.through(),
            "last_good": self.before.time.map(rfc3339),
            "instances_before": self.before.instances.len(),
            "last_instances": self.last_instances(),
            "servers": self.before.holders.values().map(|h| &h.name).collect::<BTreeSet<_>>(),
            "cut_off_with": self.zero.cut_off_with,
            "last_requests": self.before.served.map(|(requests, errors)| json!({
                "requests": requests,
                "errors": errors,
                "error_rate": rate(requests, errors),
            })),
            "stops": self.ends().iter().map(|end| json!({
                "id": end.id,
                "time": end.at.map(rfc3339),
                "server": self.server_name(end.server),
                "reason": end.reason,
                "connection": end.connection,
                "told_by": end.told_by,
            })).collect::<Vec<_>>(),
            "why": self.why(),
            "single_instance": self.before.instances.len() == 1,
            "new_instances": self.before.new_instances,
            "nats_healthy": self.nats_healthy,
            "group": self.group,
            "replaced_by": self.replaced_by,
            "proof": self.proof(),
            "effect": "requests are not queued: callers get no responders or time-outs, and \
                       nothing waits for its return",
        })
    }

    /// Why its last connections ended; empty while they are open.
    fn why(&self) -> Vec<&'static str> {
        if self.zero.kind == Absence::Silent { Vec::new() } else { ends::why(&self.ends()) }
    }

    fn server_name(&self, id: &str) -> SmolStr {
        let answering = self.facts.census.servers.get(id).map(|server| server.name.clone());
        answering
            .or_else(|| self.before.holders.get(id).map(|holder: &Holder| holder.name.clone()))
            .unwrap_or_else(|| id.into())
    }

    fn ends(&self) -> Vec<End<'_>> {
        ends::last_connections(self.before, self.facts, MAX_LISTED)
    }

    /// Whether the end of a last connection is known, or the connections are still open.
    pub(super) fn tells_ends(&self) -> bool {
        self.zero.kind == Absence::Silent || !self.ends().is_empty()
    }

    fn proof(&self) -> &'static str {
        match (self.zero.kind, self.zero.by_connections, self.zero.servers_unknown) {
            (Absence::Silent, _, _) => "asked by name without an answer; connections list it",
            (_, true, _) => "complete connections of every server do not list it any more",
            (_, _, true) => {
                "no responders twice, asked by name; its servers were never seen, so gone cannot \
                 be told from cut off"
            }
            _ => "no responders twice, asked by name",
        }
    }

    /// How the requests by name went, which connections are listed, and how the last ones ended;
    /// without any of it the lists that do not show the service any more.
    fn evidence(&self) -> Vec<Fact> {
        let service = self.facts.roster.services.get(&self.status.key);
        let request = Citation::request(Endpoint::SRV_PING, self.through().unwrap_or(""));
        let asks = service.into_iter().flat_map(|service| service.requests.iter().enumerate());
        let answers = asks.map(|(at, ask)| {
            request.fact("answer", ask.status.to_string(), format!("attempts[{at}].status"))
        });
        let instances = service.into_iter().flat_map(|service| service.instances.values());
        let connections = instances.filter_map(|instance| instance.connection.as_deref());
        let listed = connections.map(|connection| listed(connection, self.facts));
        let ends = self.ends();
        let ended = ends.iter().map(|end| end.fact(&self.server_name(end.server)));
        let facts: Vec<Fact> = answers.chain(listed).chain(ended).collect();
        if facts.is_empty() { searched(&self.status.key.0, self.facts) } else { facts }
    }
}

fn down(step: Phrase, detail: Phrase) -> Claim {
    let cause = Phrase::from("to find the cause, read the application log of ").subject();
    Claim::new(Verb::BE, "down", step).detail(detail).afterwards(cause)
}

/// Errors per request, rounded to four decimals.
fn rate(requests: u64, errors: u64) -> Option<f64> {
    (requests > 0).then(|| (errors as f64 / requests as f64 * 10_000.0).round() / 10_000.0)
}
