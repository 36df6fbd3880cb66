//! `META_004`: snapshots of the meta group are slow.

use nats_hindsight_model::rows::tables::{JetStream, jetstream};
use nats_hindsight_model::rows::{Cell, Declared};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Reading, Verb};
use crate::words::duration_ms;

pub(super) static CHECK: Check = Check {
    code: "META_004",
    slug: "meta-snapshot-slow",
    title: "snapshots of the meta group are slow",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&SLOW, &VERY_SLOW],
    scan: scan::<MetaSnapshotSlow>().and_logs(logged::meta::slow_snapshot).finds(Trouble::DiskSlow),
    page: include_str!("meta_004_meta_snapshot_slow.md"),
    ..ON_META_GROUPS
};

pub(crate) static SLOW: Threshold =
    Threshold::seconds("slow", 5, "duration of a meta snapshot at which it counts as slow");

pub(crate) static VERY_SLOW: Threshold =
    Threshold::seconds("very_slow", 30, "duration of a meta snapshot at which it is critical");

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
        let column = jetstream::META_SNAPSHOT.declared();
        let is_old = seen.version().is_some() && seen.predates(column);
        if *row.cell(column) == Cell::Absent || (is_old && *row.cell(column) != Cell::Block) {
            return Ok(Outcome::NotApplicable);
        }
        row.get(jetstream::META_SNAPSHOT)?;
        let took_ns = row.get(jetstream::META_SNAPSHOT_TOOK)?;
        let slow_ns = at.settings.count(&SLOW).saturating_mul(1_000_000);
        let reading = Reading::nanoseconds("meta snapshot duration", took_ns);
        at.measure(seen.subject(), reading.limit("threshold", slow_ns));
        let took_ms = took_ns / 1_000_000;
        let is_over = |threshold| took_ms >= at.settings.count(threshold);
        if !is_over(&SLOW) {
            return Ok(Outcome::Ok);
        }
        let severity = if is_over(&VERY_SLOW) { Severity::Critical } else { Severity::Warning };
        let took = format!(
            "took {} (threshold {})",
            duration_ms(i64::try_from(took_ms).unwrap_or(i64::MAX)),
            duration_ms(at.settings.millis(&SLOW))
        );
        let step = "check the disk latency and the CPU load of the meta leader";
        let claim = Claim::new(Verb::HAVE, "slow snapshots", step)
            .run(Command::new("nats server report jetstream"))
            .then(
                "look for unused streams and consumers, because every snapshot includes them. Deleting one loses its messages or its position",
            )
            .detail(format!("the last one {took}"))
            .afterwards("to find the cause, search the log of the meta leader for \"Metalayer\"");
        let summary =
            format!("the last meta snapshot of all stream and consumer assignments {took}");
        Bad::new(severity, claim, summary).into()
    }
}
