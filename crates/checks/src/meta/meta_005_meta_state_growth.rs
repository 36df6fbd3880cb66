//! `META_005`: the meta group has many streams and consumers to keep.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, jetstream};

use super::meta_004_meta_snapshot_slow::SLOW;
use crate::check::Check;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Verb};

pub(super) static CHECK: Check = Check {
    code: "META_005",
    slug: "meta-state-growth",
    title: "the meta group keeps many streams and consumers",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&ASSETS, &SLOW],
    scan: scan::<MetaStateGrowth>(),
    page: include_str!("meta_005_meta_state_growth.md"),
    ..ON_META_GROUPS
};

static ASSETS: Threshold =
    Threshold::count("assets", 5000, "so many replicas of streams and consumers are many");

struct MetaStateGrowth;

impl RowCheck for MetaStateGrowth {
    type Table = JetStream;
    /// How many there were in the first epoch in which all members answered.
    type Past = Option<u64>;
    const COLUMNS: &'static [&'static Declared] = &[
        jetstream::STREAMS.declared(),
        jetstream::CONSUMERS.declared(),
        jetstream::META_SNAPSHOT_TOOK.declared(),
    ];

    fn judge(seen: &Seen<'_, JetStream>, past: &mut Option<u64>, at: &Judging<'_>) -> Judged {
        let (mut streams, mut consumers, mut took_ms) = (0_u64, 0_u64, 0);
        for member in &seen.context().told {
            let row = member.row()?;
            streams = streams.saturating_add(row.get(jetstream::STREAMS)?);
            consumers = consumers.saturating_add(row.get(jetstream::CONSUMERS)?);
            took_ms = took_ms.max(row.get(jetstream::META_SNAPSHOT_TOOK)? / 1_000_000);
        }
        let all = streams.saturating_add(consumers);
        let silent = seen.silent_members().next().map(|name| seen.attendance().hidden_by(name));
        let first = if silent.is_none() { *past.get_or_insert(all) } else { past.unwrap_or(all) };
        if all < at.settings.count(&ASSETS) {
            return silent.map_or(Ok(Outcome::Ok), Err);
        }
        let has_grown = all.saturating_mul(2) >= first.saturating_mul(3);
        let is_slow = took_ms >= at.settings.count(&SLOW);
        let severity = if has_grown || is_slow { Severity::Warning } else { Severity::Info };
        let step = "find clients that make a stream or consumer for each request";
        let claim = Claim::new(Verb::HAVE, "many streams and consumers", step)
            .detail(format!("{all} replicas of them"));
        let summary = format!("{streams} replicas of streams and {consumers} of consumers");
        Bad::new(severity, claim, summary)
            .detail("streams", streams)
            .detail("consumers", consumers)
            .detail("first", first)
            .into()
    }
}
