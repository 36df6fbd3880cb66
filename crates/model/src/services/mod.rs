//! Services along a track: which had instances before, and which have instances now.
//!
//! A missing reply is not an outage, so the absence of a service needs proof. [`Presence`] says how
//! much is known, and what hides the rest.

mod connections;
mod memory;
mod presence;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::View;
use crate::clusters::{ClusterTracker, Clusters, TrackedCensus};
use crate::events::{Events, Farewells};
use crate::expected::ExpectedService;
pub use crate::roster::LastInstance;
use crate::roster::{Roster, Service, ServiceKey};
pub use memory::{Holder, LastGood};

#[doc(hidden)]
pub use crate::renamed::services::*;

/// What one epoch says about services and the servers that hold their connections.
#[derive(Clone, Debug)]
pub struct ServiceFacts {
    /// The servers.
    pub census: Arc<TrackedCensus>,
    /// The services.
    pub roster: Arc<Roster>,
    /// What servers published.
    pub events: Events,
}

impl ServiceFacts {
    /// The facts of an epoch.
    pub fn of(view: &View<'_>) -> Self {
        Self { census: view.census(), roster: view.roster(), events: Events::of(view) }
    }
}

/// Follows the services of one track from epoch to epoch.
#[derive(Debug, Default)]
pub struct ServiceTracker {
    clusters: ClusterTracker,
    known: BTreeMap<ServiceKey, RememberedService>,
    /// Names of accounts, by id. Not every epoch has them.
    names: BTreeMap<SmolStr, SmolStr>,
    farewells: Farewells,
}

/// What the tracker remembers of a service.
#[derive(Clone, Debug, Default)]
pub(crate) struct RememberedService {
    /// The last epoch in which it had instances.
    pub last_good: LastGood,
    /// Whether it stopped answering while connections listed it. Then only an answer ends the
    /// silence.
    pub silent: bool,
}

/// How long to wait before a service counts as absent, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub struct AbsenceThresholds {
    /// Least time between two replies of *no responders* that confirm each other.
    pub confirm_after_ms: u64,
    /// Clients may still reconnect to a server that is younger than this.
    pub settle_after_ms: i64,
}

/// The services of one epoch.
#[derive(Debug)]
pub struct Services {
    /// The clusters they run on.
    pub clusters: Arc<Clusters>,
    /// Every service that has instances, or had them before.
    pub all: Vec<ServiceStatus>,
}

impl Services {
    /// What hides connections that could show more of a service, such as a silent instance. `None`
    /// if the epoch has them all, or if the collector could not get any.
    pub fn connections_lost(
        &self,
        key: &ServiceKey,
        service: &Service,
        facts: &ServiceFacts,
    ) -> Option<Doubt> {
        // An instance behind a leaf node has no connection here.
        let leaf = facts.roster.behind_leafs.contains_key(key);
        let mut instances = service.instances.values();
        let unlisted = instances.any(|instance| instance.connection.is_none());
        if leaf || !unlisted || !facts.roster.connections_requested {
            return None;
        }
        connections::complete(key, facts, &self.clusters).err()
    }

    /// Whether the epoch has every connection that could show an instance of a service.
    ///
    /// # Errors
    /// What hides the others.
    pub fn all_connections(&self, key: &ServiceKey, facts: &ServiceFacts) -> Result<(), Doubt> {
        connections::complete(key, facts, &self.clusters)?;
        connections::membership_known(&self.clusters)
    }
}

/// One service in one epoch.
#[derive(Debug)]
pub struct ServiceStatus {
    /// Account id and name.
    pub key: ServiceKey,
    /// Name of the account for display; its id if no epoch so far has a name.
    pub account: SmolStr,
    /// Whether it has instances.
    pub presence: Presence,
    /// Its last epoch with instances, if it has none now.
    pub before: Option<LastGood>,
}

/// Whether a service has instances.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Presence {
    /// An instance answered.
    Answers,
    /// The collector did not ask it by name, but a Client row lists it.
    Listed,
    /// It has none that answers.
    NoInstances(NoInstances),
    /// The epoch does not show it.
    Unknown(Doubt),
}

/// The absence of a service, and what shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoInstances {
    /// The kind of absence.
    pub kind: Absence,
    /// Server that the collector was connected to when it asked.
    pub asked_through: Option<SmolStr>,
    /// Servers that held instances and that their peers no longer see.
    pub cut_off_with: Vec<SmolStr>,
    /// Whether only the lists of connections show it.
    pub by_connections: bool,
    /// Whether no epoch shows which servers held it. Then `Gone` and `CutOff` look the same.
    pub servers_unknown: bool,
}

/// Why a service has no instances that answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Absence {
    /// No connection subscribes to its subjects any more.
    Gone,
    /// It is unreachable together with its server.
    CutOff,
    /// It is connected and does not answer.
    Silent,
}

impl Absence {
    /// The name in reports.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Gone => "gone",
            Self::CutOff => "cut_off",
            Self::Silent => "silent",
        }
    }
}

/// Why it is unknown whether a service has instances.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// A request got *no responders*, but connections list the service.
    Contradiction,
    /// Servers did not answer: (cluster, name).
    ServerSilent(Vec<(SmolStr, SmolStr)>),
    /// It runs behind leaf nodes: their names.
    BehindLeaf(Vec<SmolStr>),
    /// The collector had no connection to its account.
    AccountUnreachable,
    /// Permissions forbid the request.
    Denied,
    /// Servers without a complete list of connections: (cluster, name).
    ConnectionsIncomplete(Vec<(SmolStr, SmolStr)>),
    /// A server that held it restarted a moment ago.
    Settling(Vec<(SmolStr, SmolStr)>),
    /// It is listed, but none of its instances answered a request by id.
    InstanceSilent,
    /// It did not answer, and its name cannot be part of a subject.
    Unaskable,
    /// It did not answer, and nothing proves its absence.
    ZeroUnproven,
}

impl ServiceTracker {
    /// Adds the next epoch of the track.
    pub fn next_epoch(
        &mut self,
        facts: &ServiceFacts,
        epoch: usize,
        time: Timestamp,
        thresholds: AbsenceThresholds,
    ) -> Services {
        let clusters = self.clusters.next_epoch(&facts.census, time);
        self.farewells.next_epoch(&facts.events, epoch);
        self.names.extend(facts.roster.account_names.clone());
        self.add_expected(facts, &clusters);
        self.add_present(facts);
        let mut all = Vec::with_capacity(self.known.len());
        for (key, known) in &mut self.known {
            let presence =
                presence::judge(key, known, facts, &clusters, &self.farewells, thresholds);
            let absent = matches!(presence, Presence::NoInstances(_));
            known.update(key, &presence, facts, &clusters, epoch, time);
            known.add_ends(&facts.events, epoch);
            let before = absent.then(|| known.last_good.clone());
            let account = self.names.get(&key.0).unwrap_or(&key.0).clone();
            all.push(ServiceStatus { key: key.clone(), account, presence, before });
        }
        let known = &self.known;
        let is_holder =
            |id: &str| known.values().any(|known| known.last_good.holders.contains_key(id));
        self.farewells.retain(is_holder);
        Services { clusters, all }
    }

    /// Adds every service that has instances in this epoch.
    fn add_present(&mut self, facts: &ServiceFacts) {
        let roster = &facts.roster;
        let present = roster.services.iter().filter(|(_, service)| !service.instances.is_empty());
        for key in present.map(|(key, _)| key).chain(roster.behind_leafs.keys()) {
            self.known.entry(key.clone()).or_default();
        }
        // Only a later epoch may show that a service belongs to another account.
        self.known.retain(|key, _| !roster.imported.contains(key));
    }

    /// Adds services that the header expects and that no earlier epoch showed: this epoch is the
    /// first, or those before it are missing.
    fn add_expected(&mut self, facts: &ServiceFacts, clusters: &Clusters) {
        let expected = &facts.roster.expected.services;
        let mut new: Vec<(ServiceKey, &ExpectedService, Timestamp)> = expected
            .iter()
            .filter_map(|service| {
                let key = (service.account.clone(), service.name.clone());
                Some((key, service, service.last_seen?))
            })
            .collect();
        new.retain(|(key, _, _)| !self.known.contains_key(key));
        if new.is_empty() {
            return;
        }
        let listed: BTreeSet<(&SmolStr, &SmolStr)> = expected
            .iter()
            .filter(|service| !service.servers.is_empty())
            .flat_map(|service| service.instances.iter().map(|id| (&service.name, id)))
            .collect();
        for (key, expected, last_seen) in new {
            // If only connections of another account held the instances, they are imported.
            let imported = expected.servers.is_empty()
                && expected.instances.iter().any(|id| listed.contains(&(&expected.name, id)));
            if imported {
                continue;
            }
            let last_good = LastGood::from_expected(expected, last_seen, facts, clusters);
            self.known.insert(key, RememberedService { last_good, silent: false });
        }
    }
}
