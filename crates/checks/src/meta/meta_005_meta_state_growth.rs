//! `META_005`: the meta group manages a large number of streams and consumers.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Account, JetStream, Stream, jetstream, stream};

use super::meta_004_meta_snapshot_slow::SLOW;
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_META_GROUPS, Outcome, RowCheck, Seen, scan};
use crate::report::{Breakdown, Sentence, Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Reading, Reason, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "META_005",
    slug: "meta-state-growth",
    title: "the meta group manages a large number of streams and consumers",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&ASSETS, &SLOW],
    scan: scan::<MetaStateGrowth>().finds(Trouble::HighCount),
    page: include_str!("meta_005_meta_state_growth.md"),
    ..ON_META_GROUPS
};

static ASSETS: Threshold = Threshold::count(
    "assets",
    5000,
    "number of stream and consumer replicas at which it is reported",
);

struct MetaStateGrowth;

impl RowCheck for MetaStateGrowth {
    type Table = JetStream;
    /// How many there were in the first epoch in which all members answered.
    type Past = Option<u64>;
    const COLUMNS: &'static [&'static Declared] = &[
        jetstream::STREAMS.declared(),
        jetstream::CONSUMERS.declared(),
        jetstream::META_SNAPSHOT_TOOK.declared(),
        stream::NAME.declared(),
        stream::CONSUMERS.declared(),
    ];

    fn judge(seen: &Seen<'_, JetStream>, past: &mut Option<u64>, at: &Judging<'_>) -> Judged {
        let (mut streams, mut consumers, mut took_ms) = (0_u64, 0_u64, 0);
        for member in &seen.context().told {
            let row = member.row()?;
            streams = streams.saturating_add(row.get(jetstream::STREAMS)?);
            consumers = consumers.saturating_add(row.get(jetstream::CONSUMERS)?);
            // The duration only raises the severity.
            took_ms = took_ms.max(row.get(jetstream::META_SNAPSHOT_TOOK).unwrap_or(0) / 1_000_000);
        }
        let all = streams.saturating_add(consumers);
        let silent = seen.silent_members().next().map(|name| seen.attendance().hidden_by(name));
        let silent =
            silent.or_else(|| seen.has_unnamed_members().then(|| Reason::ServerSilent.into()));
        let first = if silent.is_none() { *past.get_or_insert(all) } else { past.unwrap_or(all) };
        let most = at.settings.count(&ASSETS);
        if silent.is_none() || all >= most {
            let reading = Reading::count("stream and consumer replicas", all);
            at.measure(seen.subject(), reading.limit("threshold", most));
        }
        if all < most {
            return silent.map_or(Ok(Outcome::Ok), Err);
        }
        let has_grown = all.saturating_mul(2) >= first.saturating_mul(3);
        let is_slow = took_ms >= at.settings.count(&SLOW);
        let severity = if has_grown || is_slow { Severity::Warning } else { Severity::Info };
        let step = "look for applications that create a stream or consumer per request. With inactive_threshold, the server deletes an idle consumer and its position";
        let grown = if has_grown && first < all {
            format!(", up from {}", number(first))
        } else {
            String::new()
        };
        let replicas = format!("{} replicas{grown} (threshold {})", number(all), number(most));
        let claim = Claim::new(Verb::HAVE, "a large number of streams and consumers", step)
            .run(Command::new("nats server report jetstream"))
            .breakdown(by_stream(seen).of_total(Unit::Count, all))
            .detail(replicas.as_str())
            .afterwards("to find the cause, check which applications created streams or consumers");
        let summary = format!(
            "the servers hold {replicas}: {} of streams and {} of consumers",
            number(streams),
            number(consumers)
        );
        Bad::new(severity, claim, summary)
            .detail("streams", streams)
            .detail("consumers", consumers)
            .detail("first", first)
            .into()
    }
}

/// Each replica of a stream counts with its consumers. Streams of one name in several accounts count together.
fn by_stream(seen: &Seen<'_, JetStream>) -> Breakdown {
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    for member in seen.context().told.iter().filter_map(|it| it.row().ok()) {
        for row in member.below::<Account>().flat_map(|account| account.below::<Stream>()) {
            let Some(name) = row.text(stream::NAME) else { continue };
            let count = counts.entry(name).or_default();
            *count =
                count.saturating_add(row.get(stream::CONSUMERS).unwrap_or(0)).saturating_add(1);
        }
    }
    let counts = counts.into_iter().map(|(name, count)| (Sentence::default().name(name), count));
    Breakdown::new("Streams with the most replicas and consumers", counts)
}
