//! `OPT_IDLE_002`: a stream is inactive.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{
    Consumer, JetStream, Stream, consumer, jetstream, stream,
};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Bad, Gain, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan, stored_bytes};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb, millis_between};
use crate::words::no_less_than;

pub(super) static CHECK: Check = Check {
    code: "OPT_IDLE_002",
    slug: "inactive-stream",
    title: "a stream is inactive",
    severity: Severity::Info,
    category: "Health",
    thresholds: &[&IDLE_AFTER],
    scan: scan::<InactiveStream>().finds(Trouble::Idle).role(Role::Advice),
    page: include_str!("opt_idle_002_inactive_stream.md"),
    ..ON_STREAMS
};

static IDLE_AFTER: Threshold = Threshold::seconds(
    "idle_after",
    30 * 86_400,
    "time without a new message after which a stream counts as inactive",
);

const DAY_MS: i64 = 86_400_000;

struct InactiveStream;

impl RowCheck for InactiveStream {
    type Table = Stream;
    type Past = Reads;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::CREATED.declared(),
        stream::LAST_TS.declared(),
        stream::SEALED.declared(),
        stream::MESSAGES.declared(),
        stream::BYTES.declared(),
        stream::REPLICAS.declared(),
        stream::MIRROR.declared(),
        stream::SOURCES.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_AT.declared(),
        jetstream::NOW.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, reads: &mut Reads, at: &Judging<'_>) -> Judged {
        if stream.get(stream::SEALED)? || stream.role()?.holds_state() {
            return Ok(Outcome::NotApplicable);
        }
        let (row, limit) = (stream.row()?, at.settings.millis(&IDLE_AFTER));
        let whole: Row<'_, JetStream> = row.above();
        let now = whole.get(jetstream::NOW)?;
        // A stream that was never written to tells the year 1.
        let written = row.get(stream::LAST_TS)?;
        let last = match row.get(stream::CREATED) {
            // Servers before 2.9.7 do not report `created`.
            Err(_) if written > Timestamp::UNIX_EPOCH => written,
            created => written.max(created?),
        };
        let idle_ms = millis_between(last, now);
        let nanoseconds = |ms: i64| u64::try_from(ms).unwrap_or(0).saturating_mul(1_000_000);
        let reading = Reading::nanoseconds("time since the last message", nanoseconds(idle_ms));
        at.measure(stream.subject(), reading.limit("threshold", nanoseconds(limit)));
        let is_read = reads.moved_within(&row, now, limit);
        if idle_ms < limit || is_read == Some(true) {
            return Ok(Outcome::Ok);
        }
        if is_read.is_none() {
            return Err(Reason::HistoryShort.into());
        }
        idle(stream, last, idle_ms)
    }
}

fn idle(stream: &Seen<'_, Stream>, last: Timestamp, idle_ms: i64) -> Judged {
    let step = Phrase::from("check whether any application still needs ").subject();
    let is_empty = stream.get(stream::MESSAGES)? == 0;
    let state = if is_empty { "empty, " } else { "" };
    let time = match idle_ms / DAY_MS {
        0 => no_less_than(idle_ms),
        days => no_less_than(days * DAY_MS),
    };
    let claim = Claim::new(Verb::BE, "inactive", step)
        .run(Command::new("nats stream info {stream}"))
        .detail(format!("{state}no new message for {time}"));
    // A mirror is idle because its source is.
    let (mirror, sources) = (stream.get(stream::MIRROR)?, stream.get(stream::SOURCES)?);
    let origins = Some(&mirror).filter(|name| !name.is_empty()).into_iter().chain(sources.iter());
    let origins = origins.filter_map(|name| stream.sibling(None, name));
    let origins = origins.map(|origin| Subject::clone(origin.subject()));
    let claim = claim.related(Relation::Origin, origins);
    let gain = stored_bytes(&stream.row()?)?;
    let since = last.strftime("%Y-%m-%d %H:%M:%S");
    let summary = format!(
        "the stream has received no message for {time}, since {since} UTC, and no consumer was seen to read from it"
    );
    Bad::new(Severity::Info, claim, summary).gain(gain, Gain::Bytes).into()
}

/// What consumers read from a stream.
#[derive(Debug, Default, PartialEq, Eq)]
struct Reads {
    delivered: Option<u64>,
    moved: Option<Timestamp>,
}

impl Reads {
    /// Whether a consumer has read within this time; `None` if that is not known. After a restart,
    /// servers give the time of the restart as that of the last delivery, so only an old one proves
    /// anything.
    fn moved_within(&mut self, row: &Row<'_, Stream>, now: Timestamp, limit: i64) -> Option<bool> {
        let read = || {
            row.below::<Consumer>().filter(|one| one.get(consumer::DELIVERED).is_ok_and(|n| n > 0))
        };
        let delivered = read().filter_map(|one| one.get(consumer::DELIVERED).ok()).sum();
        if self.delivered.replace(delivered).is_some_and(|before| before != delivered) {
            self.moved = Some(now);
        }
        if self.moved.is_some_and(|moved| millis_between(moved, now) < limit) {
            return Some(true);
        }
        let is_recent = |at: Timestamp| millis_between(at, now) < limit;
        let is_unclear = read().any(|one| one.get(consumer::DELIVERED_AT).is_ok_and(is_recent));
        (!is_unclear).then_some(false)
    }
}
