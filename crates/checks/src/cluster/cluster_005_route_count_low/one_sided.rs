//! Missing routes to a server that does not answer, because the requests would have to take that route.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::census::Census;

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
        for peers in census.routes.values() {
            for silent in peers.iter().filter(|peer| !census.servers.contains_key(&peer.id)) {
                let lacks_it = |id| {
                    census.routes.get(id).is_some_and(|own| own.iter().all(|it| it.id != silent.id))
                };
                for peer in peers.iter().filter(|peer| lacks_it(&peer.id)) {
                    let pair = [peer.id.clone(), silent.id.clone()];
                    let since = before.get(&pair).copied().unwrap_or(now);
                    self.0.insert(pair, since);
                }
            }
        }
        self.0
            .iter()
            .filter(|(_, since)| millis_between(**since, now) >= LASTING_MS)
            .map(|(pair, _)| pair.clone())
            .collect()
    }
}
