//! Decides from one epoch whether a service has instances. The first rule that fits decides.

use nats_hindsight_snapshot::lines::Status;
use smol_str::SmolStr;

use super::connections;
use super::{
    Absence, AbsenceThresholds, Doubt, Holder, LastGood, NoInstances, Presence, RememberedService,
    ServiceFacts,
};
use crate::clusters::Clusters;
use crate::events::Farewells;
use crate::order::Order as _;
use crate::roster::{Request, Service, ServiceKey};

type Servers = Vec<(SmolStr, SmolStr)>;

/// Everything the rules look at.
struct Case<'a> {
    key: &'a ServiceKey,
    last: &'a LastGood,
    service: Option<&'a Service>,
    /// Requests by name that an instance could have answered.
    requests: Vec<&'a Request>,
    facts: &'a ServiceFacts,
    clusters: &'a Clusters,
    farewells: &'a Farewells,
    thresholds: AbsenceThresholds,
}

pub(super) fn judge(
    key: &ServiceKey,
    known: &RememberedService,
    facts: &ServiceFacts,
    clusters: &Clusters,
    farewells: &Farewells,
    thresholds: AbsenceThresholds,
) -> Presence {
    let service = facts.roster.services.get(key);
    if service.is_some_and(Service::answers) {
        return Presence::Answers;
    }
    let requests = service.into_iter().flat_map(|service| &service.requests);
    let requests: Vec<&Request> =
        requests.filter(|request| was_delivered(&request.status)).collect();
    let last = &known.last_good;
    let case = Case { key, last, service, requests, facts, clusters, farewells, thresholds };
    if case.requests.is_empty() && case.listed() {
        // If the recording lost the request, being listed is not enough: the service may not have
        // answered.
        if facts.roster.requests_lost.contains(&key.0) {
            return Presence::Unknown(Doubt::ZeroUnproven);
        }
        return case.listed_only(known.silent);
    }
    if case.is_confirmed() { case.no_responders() } else { case.unanswered() }
}

/// Whether an instance could have answered an attempt.
fn was_delivered(status: &Status) -> bool {
    !matches!(status, Status::Denied | Status::Skipped | Status::Other(_))
}

impl Case<'_> {
    fn listed(&self) -> bool {
        self.service.is_some_and(Service::listed)
    }

    /// A service that connections list and that was not asked by name. `silent` if it did not
    /// answer in an earlier epoch.
    fn listed_only(&self, silent: bool) -> Presence {
        let all_silent = self.service.is_some_and(|service| {
            service.instances.keys().all(|id| service.silent_instances.contains(id))
        });
        if silent || all_silent {
            Presence::Unknown(Doubt::InstanceSilent)
        } else {
            Presence::Listed
        }
    }

    /// Whether the last two requests both got *no responders*, far enough apart.
    fn is_confirmed(&self) -> bool {
        let [.., before, last] = self.requests.as_slice() else { return false };
        let apart_us = last.at_us.saturating_sub(before.at_us);
        // Timers of the collector may fire up to 5 % early.
        let wanted_us = self.thresholds.confirm_after_ms.saturating_mul(950);
        before.status == Status::NoResponders
            && last.status == Status::NoResponders
            && apart_us >= wanted_us
    }

    fn absent(&self, kind: Absence) -> NoInstances {
        NoInstances {
            kind,
            asked_through: self.requests.last().and_then(|request| request.through.clone()),
            cut_off_with: Vec::new(),
            by_connections: false,
            servers_unknown: false,
        }
    }

    /// The server that was asked sees no subscription: the service is gone, or cut off with its
    /// server.
    fn no_responders(&self) -> Presence {
        let asked_us = self.requests.last().map_or(0, |request| request.at_us);
        let listed_after = self.service.is_some_and(|service| {
            service
                .instances
                .values()
                .filter_map(|instance| instance.connection.as_ref())
                .any(|connection| connection.arrival_us > asked_us)
        });
        if listed_after {
            return Presence::Unknown(Doubt::Contradiction);
        }
        if self.last.holders.is_empty() && self.last.leafs.is_empty() {
            return self.holders_unknown();
        }
        let fates = self.fates();
        let mut lost = fates.names(|fate| matches!(fate, ServerFate::DroppedByPeers));
        lost.extend(self.leafs_without_connection(true));
        lost.sort();
        lost.dedup();
        if !lost.is_empty() {
            return Presence::NoInstances(self.cut_off(lost));
        }
        let unclear = fates.servers(|fate| matches!(fate, ServerFate::Unclear));
        if !unclear.is_empty() {
            return Presence::Unknown(Doubt::ServerSilent(unclear));
        }
        let unclear_leafs = self.leafs_without_connection(false);
        if unclear_leafs.is_empty() {
            Presence::NoInstances(self.absent(Absence::Gone))
        } else {
            Presence::Unknown(Doubt::BehindLeaf(unclear_leafs))
        }
    }

    fn cut_off(&self, with: Vec<SmolStr>) -> NoInstances {
        NoInstances { cut_off_with: with, ..self.absent(Absence::CutOff) }
    }

    /// No epoch shows which servers held the service. It is gone if no server stopped answering
    /// since. A server that is merely silent may hold it.
    fn holders_unknown(&self) -> Presence {
        let clusters = &self.clusters.all;
        let mut unclear: Servers = Vec::new();
        let mut stopped: Vec<SmolStr> = Vec::new();
        for cluster in clusters {
            let silent = cluster.silent.values();
            let since = |seen| seen >= self.last.time;
            let recent = silent.filter(|member| member.last_seen.is_none_or(|t| since(Some(t))));
            unclear.extend(recent.map(|member| (cluster.key.clone(), member.name.clone())));
            let departed = cluster.departed.values().filter(|member| since(member.last_seen));
            stopped.extend(departed.map(|member| member.name.clone()));
        }
        stopped.sort();
        unclear.order();
        if !stopped.is_empty() {
            Presence::NoInstances(NoInstances { servers_unknown: true, ..self.cut_off(stopped) })
        } else if unclear.is_empty() {
            let gone = self.absent(Absence::Gone);
            Presence::NoInstances(NoInstances { servers_unknown: true, ..gone })
        } else {
            Presence::Unknown(Doubt::ServerSilent(unclear))
        }
    }

    /// Leaf nodes that the service ran behind and whose connection no reply lists. With `answered`
    /// those whose server answered LEAFZ, so that the connection has ended; without, the others.
    fn leafs_without_connection(&self, answered: bool) -> Vec<SmolStr> {
        let roster = &self.facts.roster;
        let mut names: Vec<SmolStr> = self
            .last
            .leafs
            .iter()
            .filter(|(server, leaf)| {
                !self.is_leaf_connected(leaf) && roster.answered_leafz.contains(server) == answered
            })
            .map(|(_, leaf)| leaf.clone())
            .collect();
        names.sort();
        names.dedup();
        names
    }

    /// Whether any server has a leaf connection of this name in the account of the service.
    fn is_leaf_connected(&self, leaf: &str) -> bool {
        let same_account =
            |account: &Option<SmolStr>| account.as_ref().is_none_or(|id| *id == self.key.0);
        let mut leafs = self.facts.roster.leafs.iter();
        leafs.any(|(_, name, account)| name == leaf && same_account(account))
    }

    /// Leaf nodes that the service ran behind. If no Client row ever listed it, also those whose
    /// connection lists it now.
    fn leaf_names(&self) -> Vec<SmolStr> {
        let now = self.facts.roster.behind_leafs.get(self.key).filter(|_| !self.last.listed);
        let leafs = self.last.leafs.iter().chain(now.into_iter().flatten());
        let mut names: Vec<SmolStr> =
            leafs.map(|(_, leaf)| leaf.clone()).filter(|leaf| !leaf.is_empty()).collect();
        names.sort();
        names.dedup();
        names
    }

    /// Without a confirmed *no responders*, the lists of connections decide.
    fn unanswered(&self) -> Presence {
        let no_responders =
            self.requests.iter().any(|request| request.status == Status::NoResponders);
        if self.listed() {
            return match connections::complete(self.key, self.facts, self.clusters) {
                Ok(()) if !no_responders => Presence::NoInstances(self.absent(Absence::Silent)),
                Ok(()) => Presence::Unknown(Doubt::Contradiction),
                Err(doubt) => Presence::Unknown(doubt),
            };
        }
        let leafs = self.leaf_names();
        if !leafs.is_empty() {
            return Presence::Unknown(Doubt::BehindLeaf(leafs));
        }
        match connections::complete(self.key, self.facts, self.clusters)
            .and_then(|()| connections::membership_known(self.clusters))
        {
            Ok(()) if self.last.listed => self.not_listed(),
            // Missing lists matter only if the service was on one before, and if the request itself
            // was not denied.
            Err(doubt) if self.last.listed => Presence::Unknown(self.account_doubt(doubt)),
            _ => Presence::Unknown(self.doubt()),
        }
    }

    /// Earlier lists of connections had the service, and the complete lists of this epoch do not.
    fn not_listed(&self) -> Presence {
        let fates = self.fates();
        let lost = fates.names(|fate| matches!(fate, ServerFate::DroppedByPeers));
        if !lost.is_empty() {
            return Presence::NoInstances(NoInstances {
                by_connections: true,
                ..self.cut_off(lost)
            });
        }
        let settle_after_ms = self.thresholds.settle_after_ms;
        let settling = fates.servers(|fate| match fate {
            ServerFate::Restarted { age_ms } => age_ms.is_none_or(|age| age < settle_after_ms),
            _ => false,
        });
        if !settling.is_empty() {
            return Presence::Unknown(Doubt::Settling(settling));
        }
        let unclear = fates.servers(|fate| matches!(fate, ServerFate::Unclear));
        if !unclear.is_empty() {
            return Presence::Unknown(Doubt::ServerSilent(unclear));
        }
        Presence::NoInstances(NoInstances { by_connections: true, ..self.absent(Absence::Gone) })
    }

    /// Why neither requests nor connections decide.
    fn doubt(&self) -> Doubt {
        let unclear = self.fates().servers(|fate| matches!(fate, ServerFate::Unclear));
        let otherwise =
            if unclear.is_empty() { Doubt::ZeroUnproven } else { Doubt::ServerSilent(unclear) };
        match self.account_doubt(otherwise) {
            Doubt::ZeroUnproven if self.service.is_some_and(|s| s.unaskable) => Doubt::Unaskable,
            doubt => doubt,
        }
    }

    /// Why the requests in the account do not decide; `otherwise` if they are not the obstacle.
    /// They come first, because permissions and credentials are easier to repair than missing
    /// lists.
    fn account_doubt(&self, otherwise: Doubt) -> Doubt {
        if matches!(otherwise, Doubt::ServerSilent(_)) {
            return otherwise;
        }
        let broadcast = self.facts.roster.accounts.get(&self.key.0);
        let denied = self
            .service
            .is_some_and(|service| service.requests.iter().any(|r| r.status == Status::Denied));
        if denied || broadcast == Some(&Status::Denied) {
            return Doubt::Denied;
        }
        let unasked = self.requests.is_empty() && matches!(broadcast, None | Some(Status::Skipped));
        // An archive has no requests in accounts, so an unreachable account is not its obstacle.
        let expected = self.facts.roster.account_unreachable || otherwise == Doubt::ZeroUnproven;
        if unasked && expected { Doubt::AccountUnreachable } else { otherwise }
    }

    /// What became of the servers that held its instances.
    fn fates(&self) -> Fates<'_> {
        Fates(
            self.last.holders.iter().map(|(id, holder)| (holder, self.fate(id, holder))).collect(),
        )
    }

    fn fate(&self, id: &str, holder: &Holder) -> ServerFate {
        let servers = &self.facts.census.servers;
        if servers.contains_key(id) {
            return ServerFate::Answers;
        }
        let Some(cluster) = self.clusters.all.iter().find(|c| c.key == holder.cluster) else {
            return ServerFate::Unclear;
        };
        let successor = cluster.seats.iter().find(|(_, seat)| **seat == holder.seat);
        if let Some((id, _)) = successor {
            let age_ms = servers.get(id).and_then(|server| server.age_ms);
            return ServerFate::Restarted { age_ms };
        }
        if cluster.departed.contains_key(&holder.seat) {
            // A server that says farewell sends its clients to other servers first, so the service
            // is not cut off with it.
            if self.farewells.get(id).is_some() {
                ServerFate::Left
            } else {
                ServerFate::DroppedByPeers
            }
        } else if cluster.answered.is_empty() {
            // No server of the cluster answered, so there is no route list. The hub still lists the
            // connection of a leaf server.
            if self.is_leaf_connected(&holder.name) {
                ServerFate::Answers
            } else {
                ServerFate::DroppedByPeers
            }
        } else {
            ServerFate::Unclear
        }
    }
}

/// What became of a server.
enum ServerFate {
    /// The same process answers.
    Answers,
    /// A new process has its seat.
    Restarted { age_ms: Option<i64> },
    /// It said farewell, and no route list names it any more.
    Left,
    /// It does not answer, and no route list names it any more.
    DroppedByPeers,
    /// It does not answer, and nothing else is known of it.
    Unclear,
}

struct Fates<'a>(Vec<(&'a Holder, ServerFate)>);

impl Fates<'_> {
    fn names(&self, wanted: impl Fn(&ServerFate) -> bool) -> Vec<SmolStr> {
        self.servers(wanted).into_iter().map(|(_, name)| name).collect()
    }

    fn servers(&self, wanted: impl Fn(&ServerFate) -> bool) -> Servers {
        let mut all: Servers = self
            .0
            .iter()
            .filter(|(_, fate)| wanted(fate))
            .map(|(holder, _)| (holder.cluster.clone(), holder.name.clone()))
            .collect();
        all.order();
        all
    }
}
