//! `META_004`: writing down all streams and consumers takes long.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream};

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Verb};

pub(super) static CHECK: Check = Check {
    code: "META_004",
    slug: "meta-snapshot-slow",
    title: "the meta group takes long to write down all streams and consumers",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&SLOW, &VERY_SLOW],
    scan: scan::<MetaSnapshotSlow>(),
    page: include_str!("meta_004_meta_snapshot_slow.md"),
    ..ON_META_GROUPS
};

pub(super) static SLOW: Threshold =
    Threshold::seconds("slow", 5, "a snapshot that takes so long is slow");

static VERY_SLOW: Threshold =
    Threshold::seconds("very_slow", 30, "a snapshot that takes so long is critical");

struct MetaSnapshotSlow;

impl RowCheck for MetaSnapshotSlow {
    type Table = JetStream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        jetstream::META_SNAPSHOT.declared(),
        jetstream::META_SNAPSHOT_TOOK.declared(),
        jetstream::META_SNAPSHOT_AT.declared(),
    ];

    fn judge(seen: &Seen<'_, JetStream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        if row.get(jetstream::META_SNAPSHOT).is_err() {
            return Ok(Outcome::NotApplicable);
        }
        let took_ms = row.get(jetstream::META_SNAPSHOT_TOOK)? / 1_000_000;
        let is_over = |threshold| took_ms >= at.settings.count(threshold);
        if !is_over(&SLOW) {
            return Ok(Outcome::Ok);
        }
        let severity = if is_over(&VERY_SLOW) { Severity::Critical } else { Severity::Warning };
        let seconds = took_ms / 1000;
        let claim =
            Claim::new(Verb::BE, "slow to write snapshots", "look at the disk of its leader")
                .detail(format!("the last one took {seconds} s"))
                .then("delete streams and consumers that nobody uses");
        let summary = format!("the last snapshot of all streams and consumers took {seconds} s");
        Bad::new(severity, claim, summary).into()
    }
}
