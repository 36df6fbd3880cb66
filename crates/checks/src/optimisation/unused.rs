//! Consumers that nobody uses.

use jiff::Timestamp;
use nats_hindsight_model::assets::{ConsumerRole, effective};
use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::{
    Consumer, JetStream, Stream, consumer, jetstream, stream,
};

use crate::internal::Relation;
use crate::kit::{Bad, Gain, Hidden, Seen, unprocessed};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Phrase, Verb, millis_between};
use crate::words::{family, no_less_than};

/// Whether a consumer is durable and not paused. Ephemeral consumers remove themselves, and MQTT sessions may be offline.
pub(super) fn is_meant_to_run(row: &Row<'_, Consumer>) -> Result<bool, Hidden> {
    let is_durable =
        matches!(ConsumerRole::of(row)?, ConsumerRole::Durable | ConsumerRole::Sourcing);
    Ok(is_durable && !row.get(consumer::PAUSED)?)
}

/// The time after which a consumer certainly delivered nothing. A restart can only make it later.
pub(super) fn last_delivery(row: &Row<'_, Consumer>) -> Option<Timestamp> {
    let created = || {
        row.get(consumer::CREATED)
            .ok()
            .filter(|_| row.get(consumer::DELIVERED).is_ok_and(|it| it == 0))
    };
    row.get(consumer::DELIVERED_AT).ok().or_else(created)
}

/// The finding that a consumer has had no client since a time. A work queue or interest stream keeps every message for it.
pub(super) fn abandoned(
    seen: &Seen<'_, Consumer>,
    what: &str,
    (since, now): (Timestamp, Timestamp),
) -> Result<Bad, Hidden> {
    let (own, pending) = (seen.row()?.above::<Stream>(), seen.get(consumer::PENDING)?);
    // A pasted stream is filed under its own leader, or is not in the input at all.
    let stream =
        if own.get(stream::RETENTION).is_ok() { own } else { seen.stream().unwrap_or(own) };
    let holds_back = effective::removes_acknowledged(&stream).unwrap_or(false);
    let step = Phrase::from("check whether any application still needs ").subject();
    let held = if holds_back { ", which the stream must keep" } else { "" };
    let claim = Claim::new(Verb::BE, what, step)
        .run(Command::new("nats consumer info {stream} {consumer}"))
        .then(remedy(&seen.row()?, &stream))
        .detail(format!(
            "no delivery for {}, {}{held}",
            no_less_than(millis_between(since, now)),
            unprocessed(pending)
        ))
        .same_as("HINT_025");
    if holds_back {
        let held = u128::from(stream.get(stream::BYTES)?) * u128::from(pending)
            / u128::from(stream.get(stream::MESSAGES)?.max(pending).max(1));
        let held =
            u64::try_from(held).unwrap_or(u64::MAX).saturating_mul(stream.get(stream::REPLICAS)?);
        return Ok(Bad::of(Severity::Warning, claim).since(since).gain(held, Gain::Bytes));
    }
    let name = seen.subject().short_name();
    let claim =
        claim.related(Relation::Implicated, seen.stream_subject().filter(|_| family(name) != name));
    Ok(Bad::of(Severity::Info, claim).since(since))
}

/// What to do about a consumer without a client, and what deleting it would lose.
fn remedy(row: &Row<'_, Consumer>, of: &Row<'_, Stream>) -> String {
    let resume = match ConsumerRole::of(row) {
        Ok(ConsumerRole::Sourcing) => "reconnect the mirror or source that reads through it",
        _ => "start its client",
    };
    let loss = match of.get(stream::RETENTION).as_deref() {
        Ok("interest") => "also removes the messages that no other consumer needs",
        Ok(_) => "loses its position in the stream",
        Err(_) => "loses its position, and on an interest stream its messages",
    };
    format!("{resume}. If that was retired, delete the consumer, which {loss}")
}

/// Whether a stream has stored no message for this long. `OPT_IDLE_002` also asks whether it is read.
pub(super) fn is_unwritten(row: &Row<'_, Stream>, for_ms: i64) -> Result<bool, Hidden> {
    let written = row.get(stream::LAST_TS)?;
    let last = row.get(stream::CREATED).map_or(written, |created| created.max(written));
    Ok(millis_between(last, row.above::<JetStream>().get(jetstream::NOW)?) >= for_ms)
}
