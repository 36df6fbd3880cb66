//! Finds the times that a recording covers. It shows more than metrics, so it wins there.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::decode;
use crate::intake::EpochIndex;

/// A step of so many times the usual one is a pause in a recording.
const PAUSE_STEPS: i64 = 5;

/// Consecutive epochs of a recording, or one archive.
pub(super) struct Recorded {
    /// In milliseconds.
    pub(super) time: RangeInclusive<i64>,
    /// The ids of the servers in its first and its last epoch.
    pub(super) servers: BTreeSet<SmolStr>,
}

/// `epochs` are in order. Saved replies show too little to replace a scrape.
pub(super) fn recorded(epochs: &[EpochIndex]) -> Vec<Recorded> {
    let mut runs: BTreeMap<&str, Vec<&EpochIndex>> = BTreeMap::new();
    for epoch in epochs.iter().filter(|epoch| !epoch.is_saved()) {
        let run = &epoch.head.run.id;
        runs.entry(if run.is_empty() { &epoch.uuid } else { run }).or_default().push(epoch);
    }
    let step =
        |a: &EpochIndex, b: &EpochIndex| b.start().as_millisecond() - a.start().as_millisecond();
    let mut all = Vec::new();
    for run in runs.values() {
        let mut steps: Vec<i64> = run.windows(2).map(|two| step(two[0], two[1])).collect();
        steps.sort_unstable();
        let usual = steps.get(steps.len() / 2).copied().unwrap_or(0);
        for part in run.chunk_by(|a, b| step(a, b) <= usual * PAUSE_STEPS) {
            let (first, last) = (part[0], part[part.len() - 1]);
            let end = last.totals.as_ref().map_or(last.start(), |totals| totals.end);
            all.push(Recorded {
                time: first.start().as_millisecond()..=end.as_millisecond(),
                servers: [first, last].into_iter().flat_map(servers).collect(),
            });
        }
    }
    all
}

fn servers(epoch: &EpochIndex) -> Vec<SmolStr> {
    let epoch =
        decode::replies(epoch, &|endpoint| [Endpoint::VARZ, Endpoint::STATSZ].contains(endpoint));
    epoch.sightings.iter().map(|sighting| sighting.server.id.clone()).collect()
}
