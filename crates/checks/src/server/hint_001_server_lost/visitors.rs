//! Servers that joined a cluster with a version of their own. One that soon leaves again may never have belonged to
//! it, so nobody should be told to bring it back.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::census::Census;
use nats_hindsight_model::clusters::{Cluster, Member};

use super::replacements::SeatKey;
use crate::verdict::millis_between;

/// A server that has answered for longer than this is a member like any other.
const VISIT_MS: i64 = 3_600_000;

/// When each such server joined.
#[derive(Default)]
pub(super) struct Visitors(BTreeMap<SeatKey, Timestamp>);

impl Visitors {
    pub(super) fn observe(&mut self, cluster: &Cluster, census: &Census, now: Timestamp) {
        let version = |id| Some(&census.servers.get(id)?.version.as_ref()?.value);
        let others = cluster.seats.iter().filter(|(_, seat)| !cluster.newcomers.contains(*seat));
        let others: BTreeSet<_> = others.filter_map(|(id, _)| version(id)).collect();
        for (id, seat) in cluster.seats.iter().filter(|(_, seat)| cluster.newcomers.contains(*seat))
        {
            if version(id).is_some_and(|own| !others.is_empty() && !others.contains(&own)) {
                self.0.insert((cluster.key.clone(), seat.clone()), now);
            }
        }
    }

    /// Whether a missing member was last seen soon after it joined.
    pub(super) fn has(&self, cluster: &Cluster, member: &Member) -> bool {
        let joined = self.0.get(&(cluster.key.clone(), member.seat.clone()));
        joined
            .zip(member.last_seen)
            .is_some_and(|(joined, left)| millis_between(*joined, left) <= VISIT_MS)
    }
}
