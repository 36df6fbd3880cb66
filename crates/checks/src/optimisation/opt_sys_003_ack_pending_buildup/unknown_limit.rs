//! A stall where the input lacks `max_ack_pending`: a client asks for messages, and gets no new ones.

use jiff::Timestamp;
use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use super::{BY_DESIGN, IDLE_MS, number, stall};
use crate::kit::{Bad, Judged, Outcome, idle_ms, unprocessed};
use crate::report::Severity;
use crate::verdict::{Reason, millis_between};

/// The time that clients get for their messages, if no redelivery shows that `ack_wait` has passed.
const WORK_MS: i64 = 120_000;

/// A time without a new delivery and without an ack.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Standstill {
    delivered_seq: u64,
    outstanding: u64,
    /// The deliveries when it began.
    delivered: u64,
    since: Timestamp,
    is_reported: bool,
}

pub(super) fn judge(
    row: &Row<'_, Consumer>,
    past: &mut Option<Standstill>,
    time: Timestamp,
) -> Judged {
    let (outstanding, pending) = (row.get(consumer::ACK_PENDING)?, row.get(consumer::PENDING)?);
    let (delivered, delivered_seq) =
        (row.get(consumer::DELIVERED)?, row.get(consumer::DELIVERED_SEQ)?);
    let before = past.take();
    if outstanding == 0 || pending == 0 {
        return Ok(Outcome::Ok);
    }
    let same =
        before.filter(|it| it.delivered_seq == delivered_seq && it.outstanding == outstanding);
    let still = past.insert(same.unwrap_or(Standstill {
        delivered_seq,
        outstanding,
        delivered,
        since: time,
        is_reported: false,
    }));
    let still_ms = millis_between(still.since, time);
    let is_retrying = delivered > still.delivered && still_ms >= IDLE_MS;
    // In-progress acks count as the last delivery.
    let is_overdue = outstanding > BY_DESIGN && still_ms.min(idle_ms(row).unwrap_or(0)) >= WORK_MS;
    still.is_reported |=
        is_retrying || (is_overdue && matches!(row.get(consumer::WAITING), Ok(1..)));
    if !still.is_reported {
        let is_over = before.is_some_and(|it| it.is_reported);
        return if is_over { Ok(Outcome::Ok) } else { Err(Reason::FieldUnseen.into()) };
    }
    let claim = stall()
        .detail(format!("outstanding acks stay at {}, {}", number(outstanding), unprocessed(pending)))
        .concluded("its clients got no new message and acknowledged none; the input does not show max_ack_pending");
    Bad::of(Severity::Warning, claim).kind("stalled").into()
}
