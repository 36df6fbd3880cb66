//! `HINT_038`: why a consumer whose info or report was pasted does not deliver.

use nats_hindsight_model::assets::ConsumerRole;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream, stream};
use nats_hindsight_model::rows::{Declared, Row};

use super::delivery::{self, Client};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Hidden, Judged, ON_CONSUMERS, Outcome, RowCheck, SECOND_LOOK, Seen, idle_ms, is_idle,
    is_within_ack_wait, scan, unprocessed,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Suspicion, Verb};
use crate::words::{no_less_than, number, quantity};

pub(super) static CHECK: Check = Check {
    code: "HINT_038",
    slug: "consumer-not-delivering",
    title: "a pasted consumer is paused, has no client, matches nothing or has given up",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&ABSENT, &BACKLOG],
    scan: scan::<NotDelivering>().misses_clients().finds(Trouble::ConsumerStalled),
    page: include_str!("hint_038_consumer_not_delivering.md"),
    ..ON_CONSUMERS
};

static ABSENT: Threshold = Threshold::seconds(
    "absent",
    300,
    "time without a delivery after which a missing subscriber is a finding",
);

static BACKLOG: Threshold = Threshold::count(
    "backlog",
    100,
    "unprocessed messages, or acknowledged ones above the ack floor, that are mentioned",
);

/// A pull client has no request waiting between two fetches.
const BETWEEN_FETCHES_MS: i64 = 30_000;

/// A smaller backlog of a consumer that is delivering is taken for a burst, unless it lasts.
const BURST: u64 = 10_000;

const DEFAULT_MAX_ACK_PENDING: u64 = 1000;

const INFO: &str = "nats consumer info {stream} {consumer}";

struct NotDelivering;

impl RowCheck for NotDelivering {
    type Table = Consumer;
    /// Its unprocessed messages in the output before.
    type Past = Option<u64>;
    const TOLD_BY: &'static [&'static str] = &["CONSUMER_005", "HINT_012", "OPT_SYS_003"];
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::PENDING.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::REDELIVERED.declared(),
        consumer::PAUSED.declared(),
        consumer::WAITING.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::ACKED.declared(),
        consumer::ACKED_SEQ.declared(),
        consumer::ACK_WAIT.declared(),
        consumer::MAX_ACK_PENDING.declared(),
        consumer::MAX_DELIVER.declared(),
        consumer::DELIVER_SUBJECT.declared(),
        consumer::FILTER.declared(),
        consumer::FILTERS.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        stream::SUBJECTS.declared(),
        stream::SOURCES.declared(),
        stream::TRANSFORM.declared(),
        stream::RETENTION.declared(),
        stream::MESSAGES.declared(),
        stream::LAST_SEQ.declared(),
        stream::CONSUMERS.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, before: &mut Option<u64>, at: &Judging<'_>) -> Judged {
        // In a whole system these states are common, and other checks watch them over time.
        if !seen.attendance().is_pasted(seen.subject()) {
            return Ok(Outcome::NotApplicable);
        }
        let row = seen.row()?;
        if matches!(ConsumerRole::of(&row), Ok(ConsumerRole::MqttSession)) {
            return Ok(Outcome::NotApplicable);
        }
        if row.get(consumer::PAUSED).unwrap_or(false) {
            return paused(&row).into();
        }
        if let Some(bad) = unmatched(seen, &row) {
            return bad.into();
        }
        let pending = row.get(consumer::PENDING)?;
        let earlier = before.replace(pending);
        let is_unbound = Client::of(&row) == Client::NoSubscriber && pending > 0;
        if is_unbound && is_idle(&row, at.settings.millis(&ABSENT)) {
            return without_subscriber(&row).into();
        }
        if let (0, count @ 1..) = (pending, delivery::exhausted(&row)) {
            return given_up(count, row.get(consumer::MAX_DELIVER)?).into();
        }
        let is_catching_up = earlier.is_some_and(|earlier| pending < earlier);
        if is_catching_up {
            return Ok(Outcome::Ok);
        }
        // With two outputs, the check on `max_ack_pending` can tell a stall from work.
        if earlier.is_some() && pending > 0 && delivery::reached_ack_limit(&row).is_some() {
            return Ok(Outcome::NotApplicable);
        }
        let least = at.settings.count(&BACKLOG).max(1);
        let suspicion = at_ack_limit(&row, pending)
            .or_else(|| unattended(&row, pending))
            .or_else(|| unacknowledged(&row, least))
            .or_else(|| behind(&row, pending, least, earlier.is_some()))
            .or_else(|| left_over(seen, &row))
            .or_else(|| never_matched(seen, &row));
        match suspicion {
            Some(suspicion) => Err(Hidden::from(Reason::HistoryShort).suspecting(suspicion)),
            None => Ok(Outcome::Ok),
        }
    }
}

/// What the output shows of the backlog, the acks and the last delivery.
fn numbers(row: &Row<'_, Consumer>) -> String {
    let mut parts = Vec::new();
    parts.extend(row.get(consumer::PENDING).map(unprocessed));
    if let Ok(acks @ 1..) = row.get(consumer::ACK_PENDING) {
        parts.push(quantity(acks, "outstanding ack", "outstanding acks"));
    }
    if let Ok(again @ 1..) = row.get(consumer::REDELIVERED) {
        parts.push(format!("{} redelivered", number(again)));
    }
    if let Some(idle @ 1000..) = idle_ms(row) {
        parts.push(format!("last delivery {} ago", no_less_than(idle)));
    } else if matches!(row.get(consumer::DELIVERED), Ok(0)) {
        parts.push("no delivery yet".to_owned());
    }
    if parts.is_empty() { "its state is not shown".to_owned() } else { parts.join(", ") }
}

fn paused(row: &Row<'_, Consumer>) -> Bad {
    let step = Phrase::from("check until when ").subject().text(" is paused, and who paused it");
    let claim = Claim::new(Verb::BE, "paused", step)
        .run(Command::new(INFO))
        .then("if the pause is no longer needed, resume delivery")
        .run(Command::new("nats consumer resume {stream} {consumer}").changing())
        .detail(numbers(row));
    let is_drained = matches!(row.get(consumer::PENDING), Ok(0));
    Bad::of(if is_drained { Severity::Info } else { Severity::Warning }, claim).kind("paused")
}

fn unmatched(seen: &Seen<'_, Consumer>, row: &Row<'_, Consumer>) -> Option<Bad> {
    let subjects = delivery::stored_subjects(&seen.stream().ok()?)?;
    let filters = delivery::filters(row);
    // Messages may be left from subjects that the stream had earlier.
    if delivery::has_work(row) || delivery::can_match(&filters, &subjects) {
        return None;
    }
    let step = Phrase::from("correct the filter of ").subject().text(", or the stream's subjects");
    let claim = Claim::new(Verb::HAVE, "a filter that matches no subject of the stream", step)
        .run(Command::new("nats stream subjects {stream}"))
        .detail(Phrase::default().names(&filters).text(" against ").names(&subjects));
    let facts = seen.stream_facts(&[stream::SUBJECTS.declared()]);
    Some(Bad::of(Severity::Warning, claim).kind("unmatched").facts(facts))
}

fn without_subscriber(row: &Row<'_, Consumer>) -> Bad {
    let step = Phrase::from("check that the client of ")
        .subject()
        .text(" is running, and subscribes to its deliver subject with the right queue group");
    let claim =
        Claim::new(Verb::HAVE, "no subscriber", step).run(Command::new(INFO)).detail(numbers(row));
    Bad::of(Severity::Warning, claim).kind("no_subscriber")
}

fn given_up(count: u64, attempts: i64) -> Bad {
    let step = Phrase::from("find out why the clients of ")
        .subject()
        .text(" did not acknowledge them within ack_wait");
    let what = format!("given up on {}", quantity(count, "message", "messages"));
    let claim = Claim::new(Verb::HAVE, what, step)
        .run(Command::new(INFO))
        .then("once the cause is fixed, publish those that were not processed again")
        .together("given up on messages")
        .detail(format!("max_deliver ({attempts}) was reached, and nothing else is pending"));
    Bad::of(Severity::Warning, claim).kind("given_up")
}

fn suspect(row: &Row<'_, Consumer>, verb: Verb, what: &str) -> Suspicion {
    Suspicion::new(verb, format!("{what} ({})", numbers(row)), SECOND_LOOK)
}

fn at_ack_limit(row: &Row<'_, Consumer>, pending: u64) -> Option<Suspicion> {
    if let Some(limit) = delivery::reached_ack_limit(row) {
        let what = format!("at its max_ack_pending of {}", number(limit));
        let is_held_up = pending > 0 || !is_within_ack_wait(row);
        return is_held_up.then(|| suspect(row, Verb::BE, &what));
    }
    // A report has no column for the limit.
    let is_at_default = row.get(consumer::MAX_ACK_PENDING).is_err()
        && matches!(row.get(consumer::ACK_PENDING), Ok(DEFAULT_MAX_ACK_PENDING));
    is_at_default.then(|| suspect(row, Verb::BE, "at the default max_ack_pending"))
}

fn unattended(row: &Row<'_, Consumer>, pending: u64) -> Option<Suspicion> {
    let may_be_working =
        is_within_ack_wait(row) || idle_ms(row).is_some_and(|idle| idle < BETWEEN_FETCHES_MS);
    let is_overdue = idle_ms(row).is_some() && delivery::has_work(row);
    let what = match Client::of(row) {
        Client::NoSubscriber if delivery::has_work(row) => "no subscriber",
        Client::NoPull if !may_be_working && (pending > 0 || is_overdue) => "no client pulling",
        _ => return None,
    };
    Some(suspect(row, Verb::HAVE, what))
}

fn unacknowledged(row: &Row<'_, Consumer>, least: u64) -> Option<Suspicion> {
    let outstanding @ 1.. = row.get(consumer::ACK_PENDING).ok()? else { return None };
    if delivery::above_floor(row).is_some_and(|above| above.saturating_sub(outstanding) >= least) {
        let floor = number(row.get(consumer::ACKED_SEQ).ok()?);
        let delivered = number(row.get(consumer::DELIVERED_SEQ).ok()?);
        let what = format!("its ack floor at sequence {floor}, far behind delivery at {delivered}");
        return Some(suspect(row, Verb::HAVE, &what));
    }
    let is_retrying = row.get(consumer::REDELIVERED).ok()? > outstanding / 2;
    is_retrying.then(|| suspect(row, Verb::BE, "redelivering messages that get no ack"))
}

fn behind(
    row: &Row<'_, Consumer>,
    pending: u64,
    least: u64,
    has_lasted: bool,
) -> Option<Suspicion> {
    let is_delivering = idle_ms(row).is_some_and(|idle| idle < BETWEEN_FETCHES_MS);
    if is_delivering && !has_lasted && pending < BURST {
        return None;
    }
    let is_late = pending > 0 && is_idle(row, BETWEEN_FETCHES_MS) && !is_within_ack_wait(row);
    (pending >= least || is_late).then(|| suspect(row, Verb::BE, "behind"))
}

/// Older servers stop counting a message when it reaches `max_deliver`, so only what it leaves behind shows it.
fn left_over(seen: &Seen<'_, Consumer>, row: &Row<'_, Consumer>) -> Option<Suspicion> {
    let attempts = row.get(consumer::MAX_DELIVER).unwrap_or(0);
    if delivery::has_work(row) || attempts < 0 {
        return None;
    }
    let kept = seen.stream().ok().and_then(|stream| delivery::passed_and_kept(row, &stream));
    let sign = match (kept, row.get(consumer::REDELIVERED)) {
        (Some(kept), _) if attempts > 0 => format!("{} left in the stream", number(kept)),
        (_, Ok(again @ 1..)) => format!("{} redelivered", number(again)),
        _ if attempts > 0 && delivery::above_floor(row)? > 0 => {
            format!("ack floor held at sequence {}", number(row.get(consumer::ACKED_SEQ).ok()?))
        }
        _ => return None,
    };
    let what = format!("given up on messages at max_deliver ({sign}, none outstanding)");
    let proof =
        "check the client's log for failed messages, or watch the MAX_DELIVERIES advisories";
    Some(Suspicion::new(Verb::HAVE, what, proof))
}

fn never_matched(seen: &Seen<'_, Consumer>, row: &Row<'_, Consumer>) -> Option<Suspicion> {
    let filters = delivery::filters(row);
    let is_compared = seen.stream().is_ok_and(|stream| stream.get(stream::SUBJECTS).is_ok());
    let is_unused = row.get(consumer::DELIVERED).ok()? == 0 && !delivery::has_work(row);
    if filters.is_empty() || is_compared || !is_unused {
        return None;
    }
    let what = Phrase::from("a filter that has matched no message so far: ").names(&filters);
    let proof = "add the output of `nats stream info`, to compare the filter with its subjects";
    Some(Suspicion::new(Verb::HAVE, what, proof))
}
