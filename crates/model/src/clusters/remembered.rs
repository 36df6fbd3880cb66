//! A cluster and its members, as the tracker remembers them from earlier epochs.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use smol_str::{SmolStr, format_smolstr};

use super::components::Component;
use super::{Cluster, membership};
use crate::census::{Census, Server};
use crate::order::IntoMap as _;

/// What the tracker remembers of a cluster.
#[derive(Debug, Clone, Default)]
pub(super) struct RememberedCluster {
    /// Name; from the second cluster of that name on with a number.
    pub(super) key: SmolStr,
    /// Cluster name.
    pub(super) name: SmolStr,
    /// Servers that were members, by seat.
    pub(super) members: Arc<BTreeMap<SmolStr, Member>>,
    /// The cluster of the last epoch, for as long as it is steady.
    pub(super) last: Option<Arc<Cluster>>,
    /// When all members last answered, if that is later than they say themselves.
    all_seen: Option<Timestamp>,
}

/// A member of a cluster, as the tracker remembers it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Member {
    /// The seat, which its successive processes share.
    pub seat: SmolStr,
    /// Name for display.
    pub name: SmolStr,
    /// Id of its last known process.
    pub id: SmolStr,
    /// Last known version.
    pub version: Option<SmolStr>,
    /// Start of the last epoch in which it answered.
    pub last_seen: Option<Timestamp>,
    /// URL of its monitoring port, if the collector used it.
    pub url: Option<SmolStr>,
    /// Client address.
    pub address: Option<SmolStr>,
    /// Whether another server has the same name. Then the seat was made from name and id.
    pub duplicate: bool,
}

impl RememberedCluster {
    pub(super) fn named(name: &str) -> Self {
        Self { key: name.into(), name: name.into(), ..Self::default() }
    }

    pub(super) fn members_mut(&mut self) -> &mut BTreeMap<SmolStr, Member> {
        Arc::make_mut(&mut self.members)
    }

    /// Something changed, so the cluster has to be put together again.
    pub(super) fn unsettle(&mut self) {
        self.last = None;
        if let Some(time) = self.all_seen.take() {
            self.members_mut().values_mut().for_each(|member| member.last_seen = Some(time));
        }
    }

    /// Updates the members from the components of this cluster, and returns the cluster of the
    /// epoch.
    pub(super) fn update(
        &mut self,
        census: &Census,
        components: &[&Component<'_>],
        time: Timestamp,
        first: bool,
    ) -> Arc<Cluster> {
        if let Some(last) = &self.last {
            self.all_seen = Some(time);
            return Arc::clone(last);
        }
        let mut cluster = Cluster { key: self.key.clone(), ..Cluster::default() };
        for component in components {
            cluster.answered.extend(component.answered.iter().copied().cloned());
            cluster.doubts.extend(component.doubts.iter().cloned());
        }
        cluster.answered.sort();
        cluster.has_routes = cluster.answered.iter().any(|id| census.routes.contains_key(id));
        self.assign_seats(census, &mut cluster, time, first);
        self.add_missing(census, &mut cluster, components);
        membership::judge(census, &mut cluster);
        let cluster = Arc::new(cluster);
        self.last = is_settled(&cluster).then(|| Arc::clone(&cluster));
        cluster
    }

    /// Finds the seat of each server that answered.
    fn assign_seats(
        &mut self,
        census: &Census,
        cluster: &mut Cluster,
        time: Timestamp,
        first: bool,
    ) {
        let mut taken: BTreeSet<SmolStr> = BTreeSet::new();
        let unseated = |id: &SmolStr| census.servers.get(id).is_some_and(|s| s.seat().is_none());
        let known = cluster.answered.iter().any(unseated).then(|| self.seats_by_id());
        let seat_of = |id: &str| known.as_ref().and_then(|seats| seats.get(id)).cloned();
        for id in &cluster.answered {
            let Some(server) = census.servers.get(id) else { continue };
            let mut seat =
                server.seat().cloned().unwrap_or_else(|| seat_of(id).unwrap_or_else(|| id.clone()));
            let duplicate = !taken.insert(seat.clone());
            if duplicate {
                cluster.shared_seats.insert(seat.clone());
                seat = format_smolstr!("{seat} ({id})");
            }
            cluster.seats.insert(id.clone(), seat.clone());
            let known = self.members.contains_key(&seat)
                || (server.name == server.id && self.members.contains_key(id));
            if !first && !known {
                cluster.newcomers.insert(seat.clone());
            }
            // The seat of a server without a name was its id until its address was known.
            if seat != *id {
                self.members_mut().remove(id);
            }
            let member = self
                .members_mut()
                .entry(seat)
                .or_insert_with_key(|seat| Member { seat: seat.clone(), ..Member::default() });
            member.update(server, duplicate, time);
        }
    }

    /// Divides the members that did not answer into silent and departed ones.
    fn add_missing(
        &mut self,
        census: &Census,
        cluster: &mut Cluster,
        components: &[&Component<'_>],
    ) {
        let present: BTreeSet<&SmolStr> = cluster.seats.values().collect();
        for (seat, (id, by)) in self.silent_peers(census, components) {
            if present.contains(&seat) {
                continue;
            }
            let member = self.members_mut().entry(seat.clone()).or_insert_with(|| Member {
                seat: seat.clone(),
                name: seat.clone(),
                ..Member::default()
            });
            member.id = id;
            cluster.silent.insert(seat.clone(), member.clone());
            cluster.named_by.insert(seat, by);
        }
        // If two servers share a name, the second one is forgotten as soon as it is missing. Its
        // next process would have another seat, so it would look lost forever.
        self.members_mut().retain(|seat, member| {
            !member.duplicate || present.contains(seat) || cluster.silent.contains_key(seat)
        });
        for (seat, member) in self.members.iter() {
            if present.contains(seat) || cluster.silent.contains_key(seat) {
                continue;
            }
            // Without any route list, only the counts of its peers can show that they dropped it.
            let is_dropped = cluster.has_routes || census.is_uncounted(&member.id);
            let missing = if is_dropped { &mut cluster.departed } else { &mut cluster.silent };
            missing.insert(seat.clone(), member.clone());
        }
    }

    /// Peers that did not answer, by seat: the id of each, and the names of the servers that list
    /// it.
    fn silent_peers(
        &self,
        census: &Census,
        components: &[&Component<'_>],
    ) -> BTreeMap<SmolStr, (SmolStr, Vec<SmolStr>)> {
        let mut peers: BTreeMap<SmolStr, (SmolStr, Vec<SmolStr>)> = BTreeMap::new();
        if components.iter().all(|component| component.silent.is_empty()) {
            return peers;
        }
        let known = self.seats_by_id();
        for (peer, by) in components.iter().flat_map(|component| &component.silent) {
            // A route list has no seats. Without a known id, the name is the seat.
            let seat = known.get(&peer.id).unwrap_or(&peer.name).clone();
            let (_, names) = peers.entry(seat).or_insert_with(|| (peer.id.clone(), Vec::new()));
            let servers = by.iter().filter_map(|id| census.servers.get(id));
            names.extend(servers.map(|server| server.name.clone()));
        }
        peers
    }

    /// The seat of a missing server: the one of its id, else its name.
    pub(super) fn seat_of(&self, id: &str, name: &str) -> SmolStr {
        self.members
            .iter()
            .find(|(_, member)| member.id == id)
            .map_or_else(|| name.into(), |(seat, _)| seat.clone())
    }

    /// The last seat of each server id.
    fn seats_by_id(&self) -> BTreeMap<SmolStr, SmolStr> {
        let members = self.members.iter().rev();
        members.map(|(seat, member)| (member.id.clone(), seat.clone())).into_map()
    }
}

/// Whether a cluster would be the same in a next epoch with the same replies.
fn is_settled(cluster: &Cluster) -> bool {
    cluster.membership_known
        && cluster.silent.is_empty()
        && cluster.departed.is_empty()
        && cluster.shared_seats.is_empty()
        && cluster.newcomers.is_empty()
}

impl Member {
    /// Updates the member from a server that answered.
    fn update(&mut self, server: &Server, duplicate: bool, time: Timestamp) {
        self.name.clone_from(&server.name);
        self.id.clone_from(&server.id);
        self.version = server.version.as_ref().map(|version| version.value.clone());
        self.url.clone_from(&server.url);
        self.address.clone_from(&server.address);
        self.last_seen = Some(time);
        self.duplicate = duplicate;
    }

    /// Whether its process tells the same as before.
    pub(super) fn is_as(&self, server: &Server) -> bool {
        let Self { seat, name, version, url, address, id: _, last_seen: _, duplicate: _ } = self;
        server.seat() == Some(seat)
            && (name, url, address) == (&server.name, &server.url, &server.address)
            && version.as_ref() == server.version.as_ref().map(|version| &version.value)
    }
}
