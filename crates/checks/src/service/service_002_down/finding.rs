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
use crate::report::{Severity, rfc3339};
use crate::subjects::server;
use crate::verdict::{Citation, Claim, Fact, FindingDraft, Phrase, Verb};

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
    pub(super) nats_healthy: bool,
    pub(super) facts: &'a ServiceFacts,
    /// Milliseconds since it was last there.
    pub(super) gone_ms: i64,
}

impl Outage<'_> {
    pub(super) fn draft(&self, long_gone_ms: i64) -> FindingDraft {
        let severity =
            if self.gone_ms > long_gone_ms { Severity::Info } else { Severity::Critical };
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
            0 => "instances before".to_owned(),
            1 => "1 instance before".to_owned(),
            count => format!("{count} instances before"),
        };
        let what = match self.zero.kind {
            Absence::Silent => "its instances are connected but do not answer".to_owned(),
            Absence::CutOff => format!(
                "unreachable together with {} (hung, killed or separated); it may still run on the \
                 other side",
                if self.zero.cut_off_with.is_empty() {
                    "its server".to_owned()
                } else {
                    self.zero.cut_off_with.join(", ")
                }
            ),
            Absence::Gone if self.zero.by_connections => {
                "no server lists a connection of it any more".to_owned()
            }
            Absence::Gone => match self.through() {
                Some(server) => format!("no instance subscribes, asked through {server}"),
                None => "no instance subscribes".to_owned(),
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
        format!("{what} ({had}){why}{doubt}{heir}")
    }

    fn claim(&self) -> Claim {
        let with = &self.zero.cut_off_with;
        let (detail, step) = match self.zero.kind {
            Absence::CutOff if with.is_empty() => (
                Phrase::from("out of reach with its server"),
                Phrase::from("find the server that ").subject().text(" was connected to"),
            ),
            Absence::CutOff => (
                Phrase::from("out of reach with ").names(with),
                Phrase::from("look at the machine of ").names(with).text(" and at its log"),
            ),
            Absence::Silent => (
                Phrase::from("connected, but silent"),
                Phrase::from("look at the log of an instance of ").subject(),
            ),
            Absence::Gone => (
                ends::short_clause(&self.why()).into(),
                Phrase::from("find out why the last instances of ")
                    .subject()
                    .text(" ended, and start them again"),
            ),
        };
        let claim = Claim::new(Verb::BE, "down", step).detail(detail);
        let claim = match (self.zero.kind, self.zero.by_connections, self.zero.servers_unknown) {
            (Absence::Silent, ..) | (_, false, false) => claim.proven(self.proof()),
            (_, true, _) => claim.concluded(self.proof()),
            (_, _, true) => claim.in_part(self.proof()),
        };
        // A server that was stopped takes its connections with it.
        let ends = self.ends();
        let mut stopped = ends.iter().filter(|end| end.is_with_server());
        let stopped = stopped.find_map(|end| self.before.holders.get(end.server));
        let cut_off = self.before.holders.values().find(|holder| with.contains(&holder.name));
        match cut_off.or(stopped) {
            Some(holder) => claim.explained_by("HINT_001", server(&holder.cluster, &holder.seat)),
            None => claim,
        }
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

/// Errors per request, rounded to four decimals.
fn rate(requests: u64, errors: u64) -> Option<f64> {
    (requests > 0).then(|| (errors as f64 / requests as f64 * 10_000.0).round() / 10_000.0)
}
