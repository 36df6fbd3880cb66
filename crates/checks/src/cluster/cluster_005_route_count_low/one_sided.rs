//! Missing routes to a server that does not answer, because the requests would have to take that route.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::census::Census;
use smol_str::SmolStr;

use crate::kit::Pair;
use crate::verdict::millis_between;

/// The routes to a hung server go stale up to one ping interval apart, which is at most 30 s on a route.
const LASTING_MS: i64 = 40_000;

/// Since when a server has not listed a silent one that a peer of it lists, by their ids.
#[derive(Default)]
pub(super) struct OneSided(BTreeMap<Pair, Timestamp>);

impl OneSided {
    /// Adds an epoch, and returns the pairs that have been apart for long.
    pub(super) fn lasting(&mut self, census: &Census, now: Timestamp) -> Vec<Pair> {
        let before = std::mem::take(&mut self.0);
        // For each server, those that list a route to it.
        let mut listed_by: BTreeMap<&SmolStr, BTreeSet<&SmolStr>> = BTreeMap::new();
        for (id, peers) in &census.routes {
            for peer in peers {
                listed_by.entry(&peer.id).or_default().insert(id);
            }
        }
        for (silent, by) in listed_by.iter().filter(|(id, _)| !census.servers.contains_key(id)) {
            let peers = by.iter().filter_map(|id| census.routes.get(*id)).flatten();
            for peer in
                peers.filter(|it| census.routes.contains_key(&it.id) && !by.contains(&it.id))
            {
                let pair = [peer.id.clone(), (*silent).clone()];
                let since = before.get(&pair).copied().unwrap_or(now);
                self.0.insert(pair, since);
            }
        }
        self.0
            .iter()
            .filter(|(_, since)| millis_between(**since, now) >= LASTING_MS)
            .map(|(pair, _)| pair.clone())
            .collect()
    }
}
