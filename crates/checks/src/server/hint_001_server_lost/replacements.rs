//! Servers that may have taken the place of members that went.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::census::Census;
use nats_hindsight_model::clusters::Cluster;
use nats_hindsight_model::order::IntoMap as _;
use smol_str::SmolStr;

/// The key of a cluster and the name of a seat in it.
pub(super) type SeatKey = (SmolStr, SmolStr);

/// Which members went and came, along the epochs of one track.
#[derive(Default)]
pub(super) struct Replacements {
    /// Members of the previous epoch, by cluster.
    before: BTreeMap<SmolStr, BTreeSet<SmolStr>>,
    /// Seats that answer in this epoch, by cluster.
    answering: BTreeMap<SmolStr, BTreeSet<SmolStr>>,
    /// The newcomer that took the place of a lost member, by the seat of the lost one.
    replaced: BTreeMap<SeatKey, SmolStr>,
    /// Lost members that may be the same seat as a server that came.
    maybe_back: BTreeSet<SeatKey>,
}

impl Replacements {
    /// Compares an epoch of a cluster with the previous one.
    pub(super) fn observe(&mut self, cluster: &Cluster, census: &Census) {
        self.answering.insert(cluster.key.clone(), cluster.seats.values().cloned().collect());
        self.pair_newcomers(cluster, census);
        self.pair_unnamed(cluster, census);
    }

    /// Keeps the members for the next epoch.
    pub(super) fn remember(&mut self, cluster: &Cluster) {
        let known = cluster.seats.values().chain(cluster.silent.keys()).cloned();
        self.before.insert(cluster.key.clone(), known.collect());
    }

    /// A server answers from this seat, so it is certainly not another one.
    pub(super) fn answered(&mut self, key: &SeatKey) {
        self.maybe_back.remove(key);
    }

    /// Whether a lost member may be the same seat as a server that came.
    pub(super) fn may_be_back(&self, key: &SeatKey) -> bool {
        self.maybe_back.contains(key)
    }

    /// The newcomer that took the place of a lost member, if it still answers.
    pub(super) fn replaced_by(&self, key: &SeatKey, cluster: &Cluster) -> Option<&SmolStr> {
        let answering = self.answering.get(&cluster.key)?;
        self.replaced.get(key).filter(|by| answering.contains(*by))
    }

    /// A newcomer that appears in the epoch in which a member goes took the place of this member.
    /// Each newcomer takes one place, preferably that of a member with its address.
    fn pair_newcomers(&mut self, cluster: &Cluster, census: &Census) {
        let Some(before) = self.before.get(&cluster.key) else { return };
        let addresses: BTreeMap<&SmolStr, Option<&SmolStr>> = cluster
            .seats
            .iter()
            .filter(|(_, seat)| cluster.newcomers.contains(*seat))
            .map(|(id, seat)| (seat, census.servers.get(id).and_then(|s| s.address.as_ref())))
            .into_map();
        let mut free: BTreeSet<&SmolStr> = addresses.keys().copied().collect();
        let mut by_address: BTreeMap<Option<&SmolStr>, BTreeSet<&SmolStr>> = BTreeMap::new();
        for (newcomer, address) in addresses.iter().filter(|(_, address)| address.is_some()) {
            by_address.entry(*address).or_default().insert(newcomer);
        }
        for (seat, member) in cluster.departed.iter().filter(|(seat, _)| before.contains(*seat)) {
            let same = by_address.get(&member.address.as_ref()).and_then(BTreeSet::first);
            let Some(newcomer) = same.or(free.first()).copied() else { return };
            free.remove(newcomer);
            if let Some(there) = by_address.get_mut(&addresses[newcomer]) {
                there.remove(newcomer);
            }
            self.replaced.insert((cluster.key.clone(), seat.clone()), newcomer.clone());
        }
    }

    /// The seat of a server without a name is its address. If one such server goes and another one
    /// comes, and an address is missing, the two may be the same seat.
    fn pair_unnamed(&mut self, cluster: &Cluster, census: &Census) {
        let before = self.before.get(&cluster.key);
        let is_new = |seat: &SmolStr| before.is_some_and(|before| !before.contains(seat));
        let answering = cluster.seats.iter().filter(|(id, seat)| {
            let server = census.servers.get(id);
            server.is_some_and(|s| s.name == s.id && s.address.is_none()) && is_new(seat)
        });
        let listed = cluster.silent.iter().filter(|(seat, member)| {
            member.id == **seat && member.address.is_none() && is_new(seat)
        });
        let addressless_came = answering.count() + listed.count() > 0;
        let unnamed_came = cluster.seats.iter().any(|(id, seat)| {
            census.servers.get(id).is_some_and(|s| s.name == s.id) && is_new(seat)
        });
        for (seat, member) in &cluster.departed {
            let unnamed = member.name == member.id || member.id == *seat;
            let may_be = addressless_came || (member.address.is_none() && unnamed_came);
            if unnamed && may_be {
                self.maybe_back.insert((cluster.key.clone(), seat.clone()));
            }
        }
    }
}
