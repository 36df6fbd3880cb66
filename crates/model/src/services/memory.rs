//! What the tracker remembers of a service from its last epoch with instances.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use smol_str::SmolStr;

use super::{Absence, Presence, RememberedService, ServiceFacts};
use crate::by_id::ById;
use crate::clusters::Clusters;
use crate::events::{Disconnect, Events, Recorded};
use crate::expected::ExpectedService;
use crate::roster::{LastInstance, Service, ServiceKey};

/// A service in the last epoch in which it had instances.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LastGood {
    /// Index of that epoch; `None` if only the header of a recording mentions it.
    pub epoch: Option<usize>,
    /// Start of that epoch.
    pub time: Option<Timestamp>,
    /// Its instances, by id.
    pub instances: Arc<ById<LastInstance>>,
    /// Servers that held their connections, by id.
    pub holders: ById<Holder>,
    /// Whether Client rows listed it.
    pub listed: bool,
    /// Leaf connections that listed it: (server, leaf name).
    pub leafs: BTreeSet<(SmolStr, SmolStr)>,
    /// Requests and errors since the start of its instances, summed over those that report them.
    pub served: Option<(u64, u64)>,
    /// Subjects its endpoints served.
    pub subjects: Arc<BTreeSet<SmolStr>>,
    /// Whether some of its instances were new in that epoch.
    pub new_instances: bool,
    /// How the connections of its instances ended, by instance id, as far as events report it.
    pub ends: BTreeMap<SmolStr, Recorded<Disconnect>>,
}

/// A server that held connections of instances.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Holder {
    /// Cluster it was in.
    pub cluster: SmolStr,
    /// Its seat.
    pub seat: SmolStr,
    /// Its name.
    pub name: SmolStr,
}

impl LastGood {
    /// The service as the header expects it.
    pub(super) fn from_expected(
        expected: &ExpectedService,
        last_seen: Timestamp,
        facts: &ServiceFacts,
        clusters: &Clusters,
    ) -> Self {
        let holder = |id: &SmolStr| {
            let expected = facts.census.expected.server(id);
            let name = expected.map_or(id, |server| &server.name).clone();
            let holder = holder(id, facts, clusters).unwrap_or_else(|| Holder {
                cluster: expected
                    .and_then(|server| server.cluster.clone())
                    .unwrap_or_else(|| name.clone()),
                seat: name.clone(),
                name,
            });
            (id.clone(), holder)
        };
        let instances = expected.instances.iter().map(|id| (id.clone(), LastInstance::default()));
        Self {
            time: Some(last_seen),
            instances: Arc::new(instances.collect()),
            holders: expected.servers.iter().map(holder).collect(),
            listed: !expected.servers.is_empty(),
            ..Self::default()
        }
    }

    /// Takes the next epoch with instances, but for its index and its start.
    fn update(
        &mut self,
        key: &ServiceKey,
        service: &Service,
        facts: &ServiceFacts,
        clusters: &Clusters,
    ) {
        let leafs = leafs(key, service, facts);
        // Without a list of connections in this epoch, those of an earlier one still help.
        if service.listed() || !leafs.is_empty() {
            self.holders = holders(service, self, facts, clusters);
            (self.leafs, self.listed) = (leafs, service.listed());
        }
        self.new_instances = update_instances(&mut self.instances, service) && self.epoch.is_some();
        self.served = service.totals.served;
        if let Some(subjects) = &service.totals.subjects {
            self.subjects = Arc::clone(subjects);
        }
        self.ends.clear();
    }
}

/// A server that answers, with its cluster and seat.
fn holder(id: &str, facts: &ServiceFacts, clusters: &Clusters) -> Option<Holder> {
    let server = facts.census.servers.get(id)?;
    let (cluster, seat) = clusters.seat_of(id)?;
    Some(Holder { cluster: cluster.key.clone(), seat: seat.clone(), name: server.name.clone() })
}

/// The servers that hold the connections of a service's instances.
fn holders(
    service: &Service,
    before: &LastGood,
    facts: &ServiceFacts,
    clusters: &Clusters,
) -> ById<Holder> {
    let servers = service.totals.servers.iter();
    let listed = servers.filter_map(|id| Some((id.clone(), holder(id, facts, clusters)?)));
    // An instance that answers but is on no list has most likely not moved: a list is missing.
    let unlisted = service.instances.iter().filter(|(_, now)| now.connection.is_none());
    let unlisted = unlisted.filter(|_| !before.holders.is_empty());
    let unmoved = unlisted.filter_map(|(id, _)| {
        let server = before.instances.get(id)?.server.clone()?;
        let holder = before.holders.get(&server)?.clone();
        Some((server, holder))
    });
    listed.chain(unmoved).collect()
}

/// Leaf connections that show instances which no Client row lists. A leaf connection lists every
/// service of its side, so without such instances it adds nothing.
fn leafs(
    key: &ServiceKey,
    service: &Service,
    facts: &ServiceFacts,
) -> BTreeSet<(SmolStr, SmolStr)> {
    let unlisted = service.instances.values().any(|instance| instance.connection.is_none());
    let leafs = facts.roster.behind_leafs.get(key).filter(|_| unlisted);
    leafs.cloned().unwrap_or_default()
}

/// Updates the instances, and returns whether there are new ones.
fn update_instances(instances: &mut Arc<ById<LastInstance>>, service: &Service) -> bool {
    if instances.keys().eq(service.instances.keys()) {
        let all = Arc::make_mut(instances).0.iter_mut().zip(service.instances.values());
        all.for_each(|((_, last), now)| last.update(now));
        return false;
    }
    let has_new = service.instances.keys().any(|id| !instances.contains_key(id));
    let updated = || {
        let now = service.instances.iter().map(|(id, now)| {
            let mut last = instances.get(id).cloned().unwrap_or_default();
            last.update(now);
            (id.clone(), last)
        });
        Arc::new(ById(now.collect()))
    };
    let is_first = instances.is_empty();
    *instances =
        if is_first { Arc::clone(service.first_seen.get_or_init(updated)) } else { updated() };
    has_new
}

impl RememberedService {
    /// Remembers the service as this epoch shows it, if it has instances.
    pub(super) fn update(
        &mut self,
        key: &ServiceKey,
        presence: &Presence,
        facts: &ServiceFacts,
        clusters: &Clusters,
        epoch: usize,
        time: Timestamp,
    ) {
        match presence {
            Presence::Answers => self.silent = false,
            Presence::Listed => {}
            Presence::NoInstances(absence) => {
                self.silent |= absence.kind == Absence::Silent;
                return;
            }
            Presence::Unknown(_) => return,
        }
        let Some(service) = facts.roster.services.get(key) else { return };
        self.last_good.update(key, service, facts, clusters);
        (self.last_good.epoch, self.last_good.time) = (Some(epoch), Some(time));
    }

    /// Remembers how the connections of its last instances ended. A server that leaves ends all its
    /// connections and publishes only its own farewell.
    pub(super) fn add_ends(&mut self, events: &Events, epoch: usize) {
        if events.disconnects.is_empty() && events.farewells.is_empty() {
            return;
        }
        let LastGood { instances, ends, .. } = &mut self.last_good;
        for (id, last) in &**instances {
            let (Some(server), Some(cid)) = (&last.server, last.cid) else { continue };
            if let Some(disconnect) = events.disconnects.get(&(server.clone(), cid)) {
                ends.insert(id.clone(), Recorded { event: disconnect.clone(), epoch });
            } else if let Some(farewell) = events.farewells.get(server) {
                let event = || Disconnect {
                    at: farewell.at,
                    server: server.clone(),
                    reason: SmolStr::new_static(farewell.leave.subject_token()),
                    name: last.connection.clone(),
                    with_server: true,
                };
                ends.entry(id.clone()).or_insert_with(|| Recorded { event: event(), epoch });
            }
        }
    }
}
