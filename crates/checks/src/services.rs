//! Services as an epoch shows them, for every check that judges services.

use nats_hindsight_model::roster::{Service, ServiceKey};
use nats_hindsight_model::services::{
    AbsenceThresholds, Doubt, Presence, ServiceFacts, ServiceStatus, ServiceTracker, Services,
};
use smol_str::SmolStr;

use super::subjects::{server, service};
use crate::report::{Sentence, Subject};
use crate::settings::{Pattern, Retired};
use crate::verdict::{Judging, Reason};
use crate::words;

/// One service in one epoch.
#[derive(Clone, Copy)]
pub(crate) struct ServiceView<'a> {
    pub(crate) status: &'a ServiceStatus,
    /// All services of the epoch.
    pub(crate) services: &'a Services,
    pub(crate) facts: &'a ServiceFacts,
}

/// The services of the next epoch. The names of their accounts are passed on to the report. Clients
/// of a server younger than `settle_after_ms` may still be reconnecting.
pub(crate) fn services(
    tracker: &mut ServiceTracker,
    facts: &ServiceFacts,
    settle_after_ms: i64,
    out: &mut Judging<'_>,
) -> Services {
    let context = out.context;
    let thresholds =
        AbsenceThresholds { confirm_after_ms: context.confirm_after_ms, settle_after_ms };
    let services = tracker.next_epoch(facts, context.epoch, context.time, thresholds);
    for status in &services.all {
        out.name_account(&status.key.0, &status.account);
    }
    services
}

/// Each service of an epoch.
pub(crate) fn views<'a>(
    services: &'a Services,
    facts: &'a ServiceFacts,
) -> impl Iterator<Item = ServiceView<'a>> {
    services.all.iter().map(move |status| ServiceView { status, services, facts })
}

impl<'a> ServiceView<'a> {
    pub(crate) fn key(&self) -> &'a ServiceKey {
        &self.status.key
    }

    pub(crate) fn subject(&self) -> Subject {
        service(self.key())
    }

    /// The service with its instances, if any instance is known.
    pub(crate) fn instances(&self) -> Option<&'a Service> {
        let service = self.facts.roster.services.get(self.key());
        service.filter(|service| !service.instances.is_empty())
    }

    /// Whether an instance answers or is connected.
    pub(crate) fn is_there(&self) -> bool {
        matches!(self.status.presence, Presence::Answers | Presence::Listed)
    }

    /// Whether instances of the account were asked to answer.
    pub(crate) fn was_asked(&self) -> bool {
        self.facts.roster.accounts.contains_key(&self.key().0)
    }

    /// What an instance that answered and is on no list of connections leaves in doubt, if lists
    /// that were asked for are missing.
    pub(crate) fn connections_lost(&self, service: &Service) -> Option<Doubt> {
        self.services.connections_lost(self.key(), service, self.facts)
    }

    /// Judges a service without a known instance: it is over, or not known. Says whether it is
    /// over.
    pub(crate) fn judge_absent(&self, out: &mut Judging<'_>) -> bool {
        match &self.status.presence {
            Presence::NoInstances(_) => {
                out.ended(self.subject(), "the service has no instances left");
                true
            }
            Presence::Unknown(doubt) => {
                let (reason, hides) = reason(doubt);
                out.unknown(self.subject(), reason, hides);
                false
            }
            // A service that answers or is listed has an instance, and so is not absent.
            Presence::Answers | Presence::Listed => false,
        }
    }

    /// The exception by which the service is retired at the time of the epoch.
    pub(crate) fn retired<'b>(&self, out: &Judging<'b>) -> Option<&'b Retired> {
        let mut retired = out.settings.exceptions().retired.iter();
        retired.find(|retired| out.context.time >= retired.from && self.matches(&retired.service))
    }

    /// The exception by which the service may have no instance.
    pub(crate) fn may_be_zero<'b>(&self, out: &Judging<'b>) -> Option<&'b Pattern> {
        out.settings.exceptions().may_be_zero.iter().find(|pattern| self.matches(pattern))
    }

    /// Whether an exception is about this service.
    pub(crate) fn matches(&self, pattern: &Pattern) -> bool {
        let (account_id, name) = self.key();
        pattern.matches(&self.status.account, account_id, name)
    }
}

/// How many members have each version or the like: `3 instances on 1.3.0 and 1 on 1.2.0`.
pub(crate) fn spread(
    sides: &[(&str, usize)],
    [one, many]: [&str; 2],
    preposition: &str,
) -> Sentence {
    Sentence::default().list(sides, 3, |all, (name, count)| {
        let count =
            if all.is_empty() { words::count(*count, one, many) } else { count.to_string() };
        all.text(&format!("{count} {preposition} ")).name(name)
    })
}

/// Name of a server that answers, or its id.
pub(crate) fn server_name(id: &str, facts: &ServiceFacts) -> String {
    facts.census.servers.get(id).map_or(id, |server| &server.name).to_owned()
}

/// The reason for `unknown` that a doubt about a service is, and what hides the answer.
pub(crate) fn reason(doubt: &Doubt) -> (Reason, Vec<Subject>) {
    let servers = |all: &[(SmolStr, SmolStr)]| all.iter().map(|(c, s)| server(c, s)).collect();
    match doubt {
        Doubt::Contradiction => (Reason::Contradiction, Vec::new()),
        Doubt::ServerSilent(hides) => (Reason::ServerSilent, servers(hides)),
        Doubt::BehindLeaf(leafs) => {
            let hides = leafs.iter().map(|leaf| Subject::LeafNode { leaf: leaf.clone() });
            (Reason::BehindLeaf, hides.collect())
        }
        Doubt::AccountUnreachable => (Reason::AccountUnreachable, Vec::new()),
        Doubt::Denied => (Reason::Denied, Vec::new()),
        Doubt::ConnectionsIncomplete(hides) => (Reason::ConnectionsIncomplete, servers(hides)),
        Doubt::Settling(hides) => (Reason::Settling, servers(hides)),
        Doubt::InstanceSilent => (Reason::InstanceSilent, Vec::new()),
        Doubt::Unaskable => (Reason::Unaskable, Vec::new()),
        Doubt::ZeroUnproven => (Reason::ZeroUnproven, Vec::new()),
    }
}
