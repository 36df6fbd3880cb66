//! Where the clients of an account are, and what they send between clusters.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::tables::{AccountCounters, account::counters};
use smol_str::SmolStr;

use crate::kit::{Counted, Grown, Hidden, Seen, Share};
use crate::settings::Threshold;
use crate::verdict::{Judging, Reason};

pub(super) static RATE: Threshold =
    Threshold::bytes("rate", 100_000, "bytes per second over gateways from which it is reported");

pub(super) static WINDOW: Threshold =
    Threshold::seconds("window", 600, "time over which traffic is measured");

/// The connections of an account in each cluster, if it is in several.
pub(super) fn clients_by_cluster<'a>(
    seen: &Seen<'a, AccountCounters>,
) -> Result<Option<BTreeMap<&'a str, u64>>, Hidden> {
    let mut clusters: BTreeMap<&str, u64> = BTreeMap::new();
    for one in seen.servers()? {
        let count = clusters.entry(one.cluster()).or_default();
        *count = count.saturating_add(one.get(counters::CLIENTS)?);
    }
    Ok((clusters.len() > 1).then_some(clusters))
}

/// The counters of each server at the last look, and how they have grown.
#[derive(Default, PartialEq)]
pub(super) struct Traffic {
    last: BTreeMap<SmolStr, Vec<u64>>,
    share: Share,
}

impl Traffic {
    /// Adds the growth of `N` counters on some servers. `sums` makes the part and the whole of it.
    pub(super) fn add<'a, const N: usize>(
        &mut self,
        servers: impl Iterator<Item = &'a Counted>,
        counters: impl Fn(&Counted) -> Result<[u64; N], Hidden>,
        sums: impl Fn([u64; N]) -> (u64, u64),
        at: &Judging<'_>,
    ) -> Result<Grown, Hidden> {
        let mut grown = [0_u64; N];
        for one in servers {
            // Servers count bytes by the kind of connection from 2.11 on.
            let now = counters(one).map_err(|_| Reason::NotAsked)?;
            let before = self
                .last
                .insert(one.told.server().clone(), now.to_vec())
                .unwrap_or_else(|| now.to_vec());
            for ((sum, now), before) in grown.iter_mut().zip(now).zip(before) {
                *sum = sum.saturating_add(now.saturating_sub(before));
            }
        }
        self.share.add(sums(grown), (0, at.settings.millis(&WINDOW)), at.context.time)
    }
}
