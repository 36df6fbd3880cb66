//! What one description of a consumer shows of its deliveries. Any field may be missing from a paste.

use nats_hindsight_model::assets::effective;
use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, stream};
use smol_str::SmolStr;

use crate::accounts::overlaps;

/// Most pairs of a filter and a subject that are compared.
const MAX_PAIRS: usize = 10_000;

/// Whether a client is waiting for messages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Client {
    Waiting,
    NoSubscriber,
    NoPull,
    NotShown,
}

impl Client {
    pub(super) fn of(row: &Row<'_, Consumer>) -> Self {
        let (pulls, is_bound) = (row.get(consumer::WAITING), row.get(consumer::PUSH_BOUND));
        // The tool prints waiting pulls only for a pull consumer.
        let is_push =
            row.get(consumer::DELIVER_SUBJECT).map_or(pulls.is_err(), |to| !to.is_empty());
        match (pulls, is_bound) {
            (Ok(1..), _) | (_, Ok(true)) => Self::Waiting,
            (_, Ok(false)) if is_push => Self::NoSubscriber,
            (Ok(0), _) if !is_push => Self::NoPull,
            _ => Self::NotShown,
        }
    }
}

/// Whether messages are known to wait for a delivery or an ack.
pub(super) fn has_work(row: &Row<'_, Consumer>) -> bool {
    [consumer::PENDING, consumer::ACK_PENDING].into_iter().any(|it| matches!(row.get(it), Ok(1..)))
}

/// `max_ack_pending`, if the outstanding acks have reached it.
pub(super) fn reached_ack_limit(row: &Row<'_, Consumer>) -> Option<u64> {
    let limit = u64::try_from(row.get(consumer::MAX_ACK_PENDING).ok()?).ok()?;
    (limit > 0 && row.get(consumer::ACK_PENDING).ok()? >= limit).then_some(limit)
}

/// The least number of messages that reached `max_deliver`. Newer servers keep counting them as redelivered.
pub(crate) fn exhausted(row: &Row<'_, Consumer>) -> u64 {
    let counts = (row.get(consumer::REDELIVERED), row.get(consumer::ACK_PENDING));
    match (row.get(consumer::MAX_DELIVER), counts) {
        (Ok(1..), (Ok(redelivered), Ok(outstanding))) => redelivered.saturating_sub(outstanding),
        _ => 0,
    }
}

/// The delivered messages above the ack floor. Redeliveries inflate one distance, and a filter the other.
pub(super) fn above_floor(row: &Row<'_, Consumer>) -> Option<u64> {
    let count = |column| -> Option<u64> { row.get(column).ok() };
    let deliveries = count(consumer::DELIVERED)?.saturating_sub(count(consumer::ACKED)?);
    let sequences = count(consumer::DELIVERED_SEQ)?.saturating_sub(count(consumer::ACKED_SEQ)?);
    Some(deliveries.min(sequences))
}

/// The messages that a work queue or interest stream still has, although its only consumer was sent all of them.
pub(super) fn passed_and_kept(row: &Row<'_, Consumer>, of: &Row<'_, Stream>) -> Option<u64> {
    let filters = filters(row);
    let is_passed = effective::removes_acknowledged(of).ok()?
        && of.get(stream::CONSUMERS).ok()? == 1
        && (filters.is_empty() || filters == stored_subjects(of)?)
        && row.get(consumer::DELIVERED_SEQ).ok()? == of.get(stream::LAST_SEQ).ok()?;
    let messages = of.get(stream::MESSAGES).ok()?;
    (is_passed && messages > 0).then_some(messages)
}

/// The filter subjects that are shown.
pub(super) fn filters(row: &Row<'_, Consumer>) -> Vec<SmolStr> {
    let mut all = row.get(consumer::FILTERS).map(|all| all.to_vec()).unwrap_or_default();
    all.extend(row.get(consumer::FILTER).ok().filter(|filter| !filter.is_empty()));
    all
}

/// The subjects under which a stream stores new messages. Mirrors, sources and transforms bring others.
pub(super) fn stored_subjects(row: &Row<'_, Stream>) -> Option<Vec<SmolStr>> {
    let subjects = row.get(stream::SUBJECTS).ok()?;
    // Releases of the tool that cannot print a transform are older than the feature.
    let is_plain = row.get(stream::SOURCES).ok()?.is_empty()
        && row.get(stream::TRANSFORM).unwrap_or_default().is_empty();
    (is_plain && !subjects.is_empty()).then(|| subjects.to_vec())
}

/// Whether a message on one of the subjects may pass the filters.
pub(super) fn can_match(filters: &[SmolStr], subjects: &[SmolStr]) -> bool {
    filters.is_empty()
        || filters.len().saturating_mul(subjects.len()) > MAX_PAIRS
        || filters.iter().any(|filter| subjects.iter().any(|subject| overlaps(filter, subject)))
}
