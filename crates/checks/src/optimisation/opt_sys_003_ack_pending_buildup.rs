//! `OPT_SYS_003`: a consumer is at or near `max_ack_pending`.

mod unknown_limit;

use jiff::Timestamp;
use nats_hindsight_model::assets::{ConsumerRole, effective};
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Bad, Hidden, Judged, ON_CONSUMERS, Outcome, RowCheck, SECOND_LOOK, Seen, idle_ms, is_idle,
    scan, unprocessed,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{
    Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb, millis_between,
};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_003",
    slug: "ack-pending-buildup",
    title: "a consumer is at or near max_ack_pending",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<AckPendingBuildup>()
        .finds(Trouble::ConsumerStalled)
        .role(Role::Advice)
        .marks("ack_pending"),
    page: include_str!("opt_sys_003_ack_pending_buildup.md"),
    ..ON_CONSUMERS
};

static SHARE: Threshold = Threshold::percent(
    "share",
    80,
    "share of max_ack_pending at which outstanding acks are reported",
);

/// Who allows no more than this keeps messages in order, and is at the limit nearly all the time.
const BY_DESIGN: u64 = 10;

/// Even such a consumer is suspect if it has delivered nothing for so long.
const IDLE_MS: i64 = 60_000;

/// The time that clients which have acknowledged before get for a full batch: the default `ack_wait`.
const BATCH_MS: i64 = 30_000;

/// Number of the columns that are evidence. The others tell work in progress from a stall.
const CITED: usize = 5;

struct AckPendingBuildup;

#[derive(Default, PartialEq)]
struct Past {
    at_limit: Option<AtLimit>,
    standstill: Option<unknown_limit::Standstill>,
}

impl RowCheck for AckPendingBuildup {
    type Table = Consumer;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::MAX_ACK_PENDING.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::PENDING.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::ACKED.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        consumer::DELIVERED.declared(),
        consumer::ACK_WAIT.declared(),
        consumer::REDELIVERED.declared(),
        consumer::PAUSED.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::WAITING.declared(),
    ];
    const TOLD_BY: &'static [&'static str] = &["CONSUMER_006"];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        if seen.has_only_state() {
            return unknown_limit::judge(&row, &mut past.standstill, at.context.time);
        }
        let past = &mut past.at_limit;
        let most = u64::try_from(row.get(consumer::MAX_ACK_PENDING)?).unwrap_or(0);
        if most == 0 || is_resting(&row) {
            *past = None;
            return Ok(Outcome::NotApplicable);
        }
        let (taken, waiting) = (row.get(consumer::ACK_PENDING)?, row.get(consumer::PENDING)?);
        let reading = Reading::count("outstanding acks", taken);
        at.measure(seen.subject(), reading.limit("max_ack_pending", most));
        let acks = || format!("{} of {}", number(taken), number(most));
        let share = u128::from(taken) * 100 / u128::from(most);
        let is_near = waiting > 0 && share >= u128::from(at.settings.count(&SHARE));
        let before = past.take();
        if !is_near {
            return Ok(Outcome::Ok);
        }
        *past = AtLimit::of(&row, before, at.context.time);
        let is_still = before.zip(*past).is_some_and(|(before, now)| {
            before.delivered_seq == now.delivered_seq && before.acked == now.acked
        });
        let is_usual = most <= BY_DESIGN || past.is_some_and(|now| now.has_progressed);
        let watched_ms = past.map_or(0, |now| millis_between(now.since, at.context.time));
        let is_working = is_working(&row, idle_ms(&row).unwrap_or(0).max(watched_ms), is_usual);
        if is_still && taken >= most && !is_working {
            return stalled(&acks(), waiting).columns(Self::COLUMNS[..CITED].to_vec()).into();
        } else if at.context.previous.is_none() {
            let is_at_limit =
                taken >= most && (most > BY_DESIGN || (!is_working && is_idle(&row, IDLE_MS)));
            return Err(Hidden::from(Reason::FirstEpoch)
                .suspecting(is_at_limit.then(|| at_limit(&acks(), waiting))));
        }
        if past.is_none() {
            Err(Reason::FieldUnseen.into())
        } else if most > BY_DESIGN {
            slow(&acks(), waiting, taken >= most).columns(Self::COLUMNS[..CITED].to_vec()).into()
        } else if before.is_none() && taken >= most && !is_working {
            // Only the next epoch shows whether it has stalled.
            Err(Reason::HistoryShort.into())
        } else {
            Ok(Outcome::Ok)
        }
    }
}

/// Where a consumer stood while it was at or near its limit.
#[derive(Clone, Copy, PartialEq)]
struct AtLimit {
    delivered_seq: u64,
    acked: u64,
    delivered_at: Option<Timestamp>,
    /// The first epoch with this delivery. It stands in for the time of the delivery, which a restart loses.
    since: Timestamp,
    /// Whether acks or in-progress acks arrived during that time, as from a pool of workers that are all busy.
    has_progressed: bool,
}

impl AtLimit {
    fn of(row: &Row<'_, Consumer>, before: Option<Self>, now: Timestamp) -> Option<Self> {
        let (delivered_seq, acked) =
            (row.get(consumer::DELIVERED_SEQ).ok()?, row.get(consumer::ACKED).ok()?);
        let delivered_at = row.get(consumer::DELIVERED_AT).ok();
        let has_progressed = before.is_some_and(|before| {
            // Text of the `nats` tool rounds the time, so a small step proves nothing.
            let is_later = before
                .delivered_at
                .zip(delivered_at)
                .is_some_and(|(was, is)| millis_between(was, is) > 2000);
            let is_extended = is_later && before.delivered_seq == delivered_seq;
            before.has_progressed || before.acked < acked || is_extended
        });
        let same = before.filter(|before| {
            before.delivered_seq == delivered_seq && before.delivered_at == delivered_at
        });
        let since = same.map_or(now, |before| before.since);
        Some(Self { delivered_seq, acked, delivered_at, since, has_progressed })
    }
}

/// Whether it is not expected to deliver: it is paused, or belongs to an MQTT device that is offline.
fn is_resting(row: &Row<'_, Consumer>) -> bool {
    let is_session = matches!(ConsumerRole::of(row), Ok(ConsumerRole::MqttSession));
    row.get(consumer::PAUSED).unwrap_or(false)
        || (is_session && !row.get(consumer::PUSH_BOUND).unwrap_or(true))
}

/// Whether clients may be busy with their first attempt at the outstanding messages. They get all of `ack_wait` if
/// being at the limit is usual for them.
fn is_working(row: &Row<'_, Consumer>, held_ms: i64, is_usual: bool) -> bool {
    let count = |column| row.get(column).unwrap_or(0);
    // `num_redelivered` also counts older messages that reached max_deliver.
    let above_floor = count(consumer::DELIVERED).saturating_sub(count(consumer::ACKED));
    let may_have_redelivered = !matches!(row.get(consumer::REDELIVERED), Ok(0));
    let is_retrying = may_have_redelivered && above_floor > count(consumer::ACK_PENDING);
    let is_recent_batch = count(consumer::ACKED) > 0 && held_ms < BATCH_MS;
    let is_in_time = effective::ack_wait_ms(row).is_ok_and(|ack_wait| held_ms < ack_wait);
    is_in_time && !is_retrying && (is_usual || is_recent_batch)
}

const INFO: &str = "nats consumer info {stream} {consumer}";

/// `acks` is the number of outstanding acks with its limit: `20 of 20`.
fn at_limit(acks: &str, waiting: u64) -> Suspicion {
    let what = format!("at max_ack_pending ({acks}) with {}", unprocessed(waiting));
    Suspicion::new(Verb::BE, what, SECOND_LOOK)
}

fn stall() -> Claim {
    let step = Phrase::from("check why the clients of ")
        .subject()
        .text(" do not ack: they may be hung, failing or disconnected");
    Claim::new(Verb::BE, "stalled", step)
        .run(Command::new(INFO))
        .afterwards(Phrase::from("to find the cause, read the logs of the clients of ").subject())
}

fn stalled(acks: &str, waiting: u64) -> Bad {
    let waiting = unprocessed(waiting);
    let claim = stall().detail(format!("max_ack_pending reached ({acks}), {waiting}"));
    let summary = format!(
        "max_ack_pending is reached ({acks}) and the ack floor has not advanced since the previous snapshot; \
         {waiting} cannot be delivered"
    );
    Bad::new(Severity::Warning, claim, summary).kind("stalled")
}

fn slow(acks: &str, waiting: u64, is_at_limit: bool) -> Bad {
    let step = Phrase::from("add clients to ").subject().text(", or speed up their processing");
    let waiting = unprocessed(waiting);
    let what = if is_at_limit { "at max_ack_pending" } else { "near max_ack_pending" };
    let claim = Claim::new(Verb::BE, what, step)
        .run(Command::new(INFO))
        .detail(format!("{acks} outstanding acks, {waiting}"));
    let summary =
        format!("the clients do not keep up: the consumer is {what} ({acks}) and has {waiting}");
    Bad::new(Severity::Info, claim, summary).kind("slow")
}
