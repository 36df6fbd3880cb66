//! `OPT_SYS_019`: a busy stream has a long duplicate window.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{JetStream, Stream, jetstream, stream};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};
use crate::words::{duration_ms, quantity};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_019",
    slug: "large-deduplication-window",
    title: "a busy stream has a long duplicate window",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&IDS],
    scan: scan::<LargeDeduplicationWindow>().finds(Trouble::Configuration).role(Role::Advice),
    page: include_str!("opt_sys_019_large_deduplication_window.md"),
    ..ON_STREAMS
};

static IDS: Threshold = Threshold::count(
    "ids",
    1_000_000,
    "messages within the duplicate window at which it is reported",
);

struct LargeDeduplicationWindow;

impl RowCheck for LargeDeduplicationWindow {
    type Table = Stream;
    /// A last sequence of the stream, and when it was that.
    type Past = Option<(u64, Timestamp)>;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::DUPLICATE_WINDOW.declared(),
        stream::FIRST_SEQ.declared(),
        stream::FIRST_TS.declared(),
        stream::LAST_SEQ.declared(),
        stream::MESSAGES.declared(),
        stream::MIRROR.declared(),
        stream::SEALED.declared(),
        jetstream::NOW.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, before: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        if row.get(stream::SEALED)? || !row.get(stream::MIRROR)?.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        let window_ms = row.get(stream::DUPLICATE_WINDOW)? / 1_000_000;
        if window_ms <= DEFAULT_MS {
            return Ok(Outcome::Ok);
        }
        let (last, now) =
            (row.get(stream::LAST_SEQ)?, row.above::<JetStream>().get(jetstream::NOW)?);
        // The rate is that of a whole window, so that a burst does not count as if it lasted.
        let stored = (row.get(stream::FIRST_SEQ)?.saturating_sub(1), row.get(stream::FIRST_TS)?);
        let is_recent = |(sequence, since): &(u64, Timestamp)| {
            *sequence <= last && millis_between(*since, now).unsigned_abs() / 2 <= window_ms
        };
        let (sequence, since) =
            *before.insert(before.filter(is_recent).unwrap_or(if row.get(stream::MESSAGES)? > 0 {
                stored
            } else {
                (last, now)
            }));
        let span_ms = millis_between(since, now).unsigned_abs().max(window_ms);
        let ids = u64::try_from(
            u128::from(last.saturating_sub(sequence)) * u128::from(window_ms) / u128::from(span_ms),
        )
        .unwrap_or(u64::MAX);
        if ids < at.settings.count(&IDS) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("shorten the duplicate window of ")
            .subject()
            .text(" to the time in which publishers retry");
        let window = duration_ms(window_ms.try_into().unwrap_or(i64::MAX));
        let claim = Claim::new(Verb::HAVE, "a long duplicate window", step)
            .run(Command::new("nats stream info {stream}"))
            .detail(format!(
                "{window}, with up to {} in memory",
                quantity(ids, "message id", "message ids")
            ));
        Bad::of(Severity::Info, claim).detail("ids", ids).into()
    }
}

/// The default window of the server.
const DEFAULT_MS: u64 = 120_000;
