//! `CONSUMER_004`: a stream removed messages before a consumer received them.

use nats_hindsight_model::assets::{StreamRole, effective};
use nats_hindsight_model::rows::tables::{
    Consumer, JetStream, Stream, consumer, jetstream, stream,
};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::interior_deletes;
use crate::kit::{Bad, Hidden, Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, idle_ms, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb, millis_between};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_004",
    slug: "consumer-missed-messages",
    title: "a stream removed messages before a consumer received them",
    severity: Severity::Critical,
    category: "Consistency",
    thresholds: &[&NEAR, &IN_USE],
    scan: scan::<ConsumerMissedMessages>().finds(Trouble::MessagesMissed),
    page: include_str!("consumer_004_consumer_missed_messages.md"),
    ..ON_CONSUMERS
};

static NEAR: Threshold = Threshold::percent(
    "near",
    90,
    "share of a limit at which a stream is assumed to discard messages",
);

static IN_USE: Threshold = Threshold::seconds(
    "in_use",
    3600,
    "time after its last delivery for which a consumer counts as in use",
);

const MISSED: &str = "missed messages";

struct ConsumerMissedMessages;

impl RowCheck for ConsumerMissedMessages {
    type Table = Consumer;
    type Past = Option<Progress>;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::PENDING.declared(),
        consumer::FILTER.declared(),
        consumer::FILTERS.declared(),
        consumer::WAITING.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::NOW.declared(),
        stream::FIRST_SEQ.declared(),
        stream::MESSAGES.declared(),
        stream::BYTES.declared(),
        stream::DISCARD.declared(),
        stream::MAX_MSGS.declared(),
        stream::MAX_BYTES.declared(),
        stream::MAX_AGE.declared(),
        stream::MAX_MSGS_PER_SUBJECT.declared(),
        stream::FIRST_TS.declared(),
        stream::LAST_TS.declared(),
        stream::CREATED.declared(),
        stream::RETENTION.declared(),
        stream::MIRROR_FILTER.declared(),
        stream::MIRROR_TRANSFORMS.declared(),
        stream::ALLOW_MSG_TTL.declared(),
        jetstream::NOW.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Option<Progress>, at: &Judging<'_>) -> Judged {
        let (row, stream) = (seen.row()?, seen.stream()?);
        let now = Progress {
            delivered: row.get(consumer::DELIVERED)?,
            pending: row.get(consumer::PENDING)?,
        };
        let before = past.replace(now);
        // Read to its end, a consumer stands one before the first message.
        let next = row.get(consumer::DELIVERED_SEQ)?.saturating_add(1);
        if seen.has_only_state() {
            return by_state(seen, next, before, at);
        }
        let passed_over = stream.get(stream::FIRST_SEQ)?.saturating_sub(next);
        if stream.get(stream::MAX_MSGS_PER_SUBJECT)? > 0 || !is_in_use(&row, at)? {
            return Ok(Outcome::NotApplicable);
        }
        // A purge moves consumers to the new first message. Expiry leaves them where they were.
        let has_expired = passed_over > 0 && may_have_expired(&stream)?;
        if !has_expired && !drops_by_itself(&stream, at.settings.count(&NEAR))? {
            at.measure(seen.subject(), Reading::count(MISSED, 0));
            return Ok(Outcome::Ok);
        }
        let is_filtered = !row.get(consumer::FILTER)?.is_empty()
            || !row.get(consumer::FILTERS)?.is_empty()
            || (passed_over > 0 && skips_sequences(&stream)?);
        let missed = if is_filtered {
            // It stands still as long as nothing matches, so its place proves nothing.
            let Some(before) = before else { return Err(Reason::FirstEpoch.into()) };
            let read = now.delivered.saturating_sub(before.delivered);
            before.pending.saturating_sub(read).saturating_sub(now.pending)
        } else {
            passed_over
        };
        at.measure(seen.subject(), Reading::count(MISSED, missed));
        if missed == 0 {
            return Ok(Outcome::Ok);
        }
        missed_messages(missed, seen).into()
    }
}

/// Without filters and policies, a loss shows only if every message of a full stream without gaps has been pending
/// twice, and the consumer stands before the first one. The replica beside the consumer is of the same moment.
fn by_state(
    seen: &Seen<'_, Consumer>,
    next: u64,
    before: Option<Progress>,
    at: &Judging<'_>,
) -> Judged {
    let row = seen.row()?;
    let stream = row.above::<Stream>();
    let (first, messages) = (stream.get(stream::FIRST_SEQ)?, stream.get(stream::MESSAGES)?);
    if first <= next {
        return Ok(Outcome::Ok);
    }
    let pending = row.get(consumer::PENDING)?.min(before.ok_or(Reason::FirstEpoch)?.pending);
    let is_lost = pending >= messages
        && interior_deletes(&stream)? == 0
        && !StreamRole::of(&stream).holds_state()
        && is_near_limit(&stream, at.settings.count(&NEAR))?
        && idle_ms(&row).is_some_and(|idle| idle < at.settings.millis(&IN_USE));
    if is_lost {
        missed_messages(first - next, seen).into()
    } else {
        Err(Reason::FieldUnseen.into())
    }
}

fn missed_messages(missed: u64, seen: &Seen<'_, Consumer>) -> Bad {
    let step = Phrase::from("speed up or add clients of ")
        .subject()
        .text(", or raise the limits of the stream");
    let messages = quantity(missed, "message", "messages");
    let claim = Claim::new(Verb::state("missed", "missed", "missed"), "messages", step)
        .run(Command::new("nats consumer info {stream} {consumer}"))
        .then("check which limit removes the messages: max_msgs, max_bytes, max_age or a per-message TTL")
        .run(Command::new("nats stream info {stream}"))
        .detail(format!("{messages} removed by stream limits before delivery"))
        .afterwards(Phrase::from("to find the cause, check for slow or stopped clients of ").subject());
    let summary =
        format!("the limits of the stream removed {messages} before the consumer delivered them");
    let columns = [stream::FIRST_SEQ.declared(), stream::MESSAGES.declared()];
    Bad::new(Severity::Critical, claim, summary)
        .detail("missed", missed)
        .facts(seen.stream_facts(&columns))
}

/// Whether somebody reads from a consumer, or did so a while ago.
fn is_in_use(row: &Row<'_, Consumer>, at: &Judging<'_>) -> Result<bool, Hidden> {
    let recent = |idle| idle < at.settings.millis(&IN_USE);
    Ok(row.get(consumer::WAITING)? > 0
        || row.get(consumer::PUSH_BOUND)?
        || idle_ms(row).is_some_and(recent))
}

/// How far a consumer was.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Progress {
    delivered: u64,
    pending: u64,
}

/// Whether the stream mirrors only some subjects. It keeps the sequences of its origin, so most of them never
/// had a message here.
fn skips_sequences(stream: &Row<'_, Stream>) -> Result<bool, Hidden> {
    let has_transforms = stream.get(stream::MIRROR_TRANSFORMS).is_ok();
    Ok(has_transforms || !stream.get(stream::MIRROR_FILTER)?.is_empty())
}

/// Whether the messages before the first one can have expired. After a burst they all expire at once, and the
/// stream is then empty or begins with a young message, far from every limit.
fn may_have_expired(stream: &Row<'_, Stream>) -> Result<bool, Hidden> {
    let max_age_ms = i64::try_from(stream.get(stream::MAX_AGE)? / 1_000_000).unwrap_or(i64::MAX);
    // With another retention, acknowledgements move the first message, too, and the replies about the stream and
    // the consumer are of different moments.
    let keeps_read = !effective::removes_acknowledged(stream)?;
    if keeps_read && stream.get(stream::ALLOW_MSG_TTL)? {
        return Ok(true);
    }
    let is_empty = stream.get(stream::MESSAGES)? == 0;
    if max_age_ms == 0 || !(is_empty || keeps_read) {
        return Ok(false);
    }
    let stored = stream.get(if is_empty { stream::LAST_TS } else { stream::CREATED })?;
    Ok(millis_between(stored, stream.above::<JetStream>().get(jetstream::NOW)?) >= max_age_ms)
}

/// Whether the stream is deleting its oldest messages because of a limit.
fn drops_by_itself(stream: &Row<'_, Stream>, near: u64) -> Result<bool, Hidden> {
    let (messages, max_age_ms) =
        (stream.get(stream::MESSAGES)?, stream.get(stream::MAX_AGE)? / 1_000_000);
    let is_full = is_near_limit(stream, near)?;
    let drops_old = stream.get(stream::DISCARD)? == "old";
    if max_age_ms == 0 || messages == 0 {
        return Ok(is_full && drops_old);
    }
    let now = stream.above::<JetStream>().get(jetstream::NOW)?;
    let age_ms = millis_between(stream.get(stream::FIRST_TS)?, now);
    Ok((is_full && drops_old) || is_near(u64::try_from(age_ms).unwrap_or(0), max_age_ms, near))
}

fn is_near_limit(stream: &Row<'_, Stream>, near: u64) -> Result<bool, Hidden> {
    let limit = |most: i64| u64::try_from(most).unwrap_or(0);
    Ok(is_near(stream.get(stream::MESSAGES)?, limit(stream.get(stream::MAX_MSGS)?), near)
        || is_near(stream.get(stream::BYTES)?, limit(stream.get(stream::MAX_BYTES)?), near))
}

fn is_near(used: u64, most: u64, percent: u64) -> bool {
    most > 0 && u128::from(used) * 100 >= u128::from(most) * u128::from(percent)
}
