//! A cluster and its members, as the tracker remembers them from earlier epochs.

use std::collections::{BTreeMap, BTreeSet};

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
    pub(super) members: BTreeMap<SmolStr, Member>,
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
        Self { key: name.into(), name: name.into(), members: BTreeMap::new() }
    }

    /// Updates the members from the components of this cluster, and returns the cluster of the
    /// epoch.
    pub(super) fn update(
        &mut self,
        census: &Census,
        components: &[&Component<'_>],
        time: Timestamp,
        first: bool,
    ) -> Cluster {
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
                self.members.remove(id);
            }
            let member = self
                .members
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
            let member = self.members.entry(seat.clone()).or_insert_with(|| Member {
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
        self.members.retain(|seat, member| {
            !member.duplicate || present.contains(seat) || cluster.silent.contains_key(seat)
        });
        for (seat, member) in &self.members {
            if present.contains(seat) || cluster.silent.contains_key(seat) {
                continue;
            }
            // Without any route list, nothing shows whether peers still list the member.
            let missing =
                if cluster.has_routes { &mut cluster.departed } else { &mut cluster.silent };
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

impl Member {
    /// Updates the member from a server that answered. Most fields do not change between epochs,
    /// and are not copied then.
    fn update(&mut self, server: &Server, duplicate: bool, time: Timestamp) {
        let set = |old: &mut SmolStr, new: &SmolStr| {
            if old != new {
                old.clone_from(new);
            }
        };
        let set_option = |old: &mut Option<SmolStr>, new: Option<&SmolStr>| {
            if old.as_ref() != new {
                *old = new.cloned();
            }
        };
        set(&mut self.name, &server.name);
        set(&mut self.id, &server.id);
        set_option(&mut self.version, server.version.as_ref().map(|version| &version.value));
        set_option(&mut self.url, server.url.as_ref());
        set_option(&mut self.address, server.address.as_ref());
        self.last_seen = Some(time);
        self.duplicate = duplicate;
    }
}
