//! `HINT_025`: the client of a consumer has stopped reading while messages pile up.

use jiff::SignedDuration;
use jiff::Timestamp;
use nats_hindsight_model::assets::{ConsumerRole, StreamRole};
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Hidden, Judged, Level, ON_CONSUMERS, Open, Outcome, RowCheck, Seen, consumer_clock,
    idle_ms, is_within_ack_wait, scan, unprocessed,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb, millis_between};
use crate::words::no_less_than;

pub(super) static CHECK: Check = Check {
    code: "HINT_025",
    slug: "worker-stopped",
    title: "the client of a consumer has stopped reading while messages pile up",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&STOPPED_FOR],
    scan: scan::<WorkerStopped>().misses_clients().finds(Trouble::NoClient),
    page: include_str!("hint_025_worker_stopped.md"),
    ..ON_CONSUMERS
};

static STOPPED_FOR: Threshold = Threshold::seconds(
    "stopped_for",
    120,
    "time without a client and a delivery after which it is reported",
);

struct WorkerStopped;

impl RowCheck for WorkerStopped {
    type Table = Consumer;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::PENDING.declared(),
        consumer::WAITING.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::DURABLE.declared(),
        consumer::PAUSED.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::MAX_ACK_PENDING.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        consumer::ACKED.declared(),
        consumer::ACKED_AT.declared(),
        consumer::ACK_WAIT.declared(),
        consumer::DELIVER_SUBJECT.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        let has_config = !seen.has_only_state();
        if !is_meant_to_be_read(&row, has_config)? {
            *past = Past::default();
            return Ok(Outcome::NotApplicable);
        }
        let (pending, now) = (row.get(consumer::PENDING)?, at.context.time);
        at.measure(seen.subject(), Reading::count("unprocessed messages", pending));
        let is_attended =
            row.get(consumer::WAITING)? > 0 || (has_config && row.get(consumer::PUSH_BOUND)?);
        past.note_activity(&row, is_attended, at)?;
        // A consumer at max_ack_pending cannot deliver, whatever its client does.
        let is_blocked = has_config
            && Level::of(row.get(consumer::ACK_PENDING)?, row.get(consumer::MAX_ACK_PENDING)?)
                .is_reached(100, &mut Open::default())
                == Some(true);
        if is_attended || is_blocked || pending == 0 {
            past.backlog = (pending == 0 && !is_attended).then_some(0);
            return Ok(Outcome::Ok);
        }
        let first = *past.backlog.get_or_insert(pending);
        let read = past.read.ok_or(Reason::HistoryShort)?;
        let stopped_ms = millis_between(read, now);
        if pending <= first || stopped_ms < at.settings.millis(&STOPPED_FOR) {
            return Ok(Outcome::Ok);
        }
        // A pull client has no request waiting while it works.
        let is_too_early = if has_config {
            is_within_ack_wait(&row) && row.get(consumer::DELIVER_SUBJECT)?.is_empty()
        } else {
            may_be_working(&row, at) || (stopped_ms < ORDERED_EXPIRES_MS && may_be_ordered(&row))
        };
        if is_too_early {
            return Err(Reason::HistoryShort.into());
        }
        let is_usual = stopped_ms / 2 < past.usual_pause_ms;
        stopped(stopped_ms, pending, is_usual, has_config)
            .since(read)
            .columns(Self::COLUMNS[..5].to_vec())
            .into()
    }
}

/// Without the configuration, a consumer that outlives its client is taken for a durable one.
fn is_meant_to_be_read(row: &Row<'_, Consumer>, has_config: bool) -> Result<bool, Hidden> {
    if has_config {
        return Ok(ConsumerRole::of(row)? == ConsumerRole::Durable && !row.get(consumer::PAUSED)?);
    }
    Ok(StreamRole::of(&row.above()) != StreamRole::Mqtt)
}

/// In-progress acks count as the last delivery, and move no counter.
fn may_be_working(row: &Row<'_, Consumer>, at: &Judging<'_>) -> bool {
    matches!(row.get(consumer::ACK_PENDING), Ok(1..))
        && idle_ms(row).is_some_and(|idle| idle < at.settings.millis(&STOPPED_FOR))
}

/// Client libraries give ordered consumers an `inactive_threshold` of up to five minutes.
const ORDERED_EXPIRES_MS: i64 = 360_000;

/// Whether it watches a bucket, or has a NUID in its name as the ordered consumers of client libraries do.
fn may_be_ordered(row: &Row<'_, Consumer>) -> bool {
    let is_nuid =
        |part: &str| part.len() == 22 && part.bytes().all(|it| it.is_ascii_alphanumeric());
    StreamRole::of(&row.above()).holds_state()
        || row.text(consumer::NAME).is_some_and(|name| name.split('_').any(is_nuid))
}

fn stopped(stopped_ms: i64, pending: u64, is_usual: bool, has_config: bool) -> Bad {
    let step = Phrase::from("check the application that reads from ")
        .subject()
        .text(": it may be running, but no longer pulls or subscribes");
    let what = if is_usual { "read only at intervals" } else { "no longer read" };
    let because = "a client was reading before, and since then the backlog has grown without a delivery or an ack";
    let claim = Claim::new(Verb::BE, what, step)
        .run(Command::new("nats consumer info {stream} {consumer}"))
        .then("if it is a batch job, declare its consumer under may_be_zero")
        .detail(format!("no client for {}, {}", no_less_than(stopped_ms), unprocessed(pending)))
        .afterwards(Phrase::from("to find the cause, read the logs of the clients of ").subject())
        .concluded(because);
    let claim = if has_config {
        claim
    } else {
        claim.concluded("its backlog grew without a delivery or an ack; the input does not show whether it is paused")
    };
    Bad::of(if is_usual { Severity::Info } else { Severity::Warning }, claim)
}

#[derive(Default, PartialEq)]
struct Past {
    counters: Option<Counters>,
    /// When a client was last known to read.
    read: Option<Timestamp>,
    /// The unprocessed messages at the first look without a client.
    backlog: Option<u64>,
    /// The last activity before a pause in which messages were seen waiting.
    paused_since: Option<Timestamp>,
    /// When a client last came back from such a pause.
    resumed: Option<Timestamp>,
    /// The length of that pause, or 0 if the client then stayed for longer: a batch job mostly rests.
    usual_pause_ms: i64,
}

#[derive(Clone, Copy, PartialEq)]
struct Counters {
    delivered: u64,
    acked: u64,
    outstanding: u64,
}

impl Past {
    fn note_activity(
        &mut self,
        row: &Row<'_, Consumer>,
        is_attended: bool,
        at: &Judging<'_>,
    ) -> Result<(), Hidden> {
        let now = at.context.time;
        let counters = Counters {
            delivered: row.get(consumer::DELIVERED)?,
            acked: row.get(consumer::ACKED)?,
            outstanding: row.get(consumer::ACK_PENDING)?,
        };
        // Without `created`, only its deliveries show that a consumer was recreated.
        if row.get(consumer::CREATED).is_err()
            && self.counters.is_some_and(|it| it.delivered > counters.delivered)
        {
            *self = Self::default();
        }
        // A restart resets the reported times, so only the counters prove activity.
        let has_moved = self.counters.replace(counters).is_some_and(|before| {
            before.delivered < counters.delivered
                || before.acked < counters.acked
                || before.outstanding > counters.outstanding
        });
        let active = if is_attended { now } else { last_activity(row, now).unwrap_or(now) };
        if !is_attended && !has_moved {
            if row.get(consumer::PENDING)? > 0 {
                self.paused_since.get_or_insert(self.read.unwrap_or(active));
            }
            return Ok(());
        }
        let pause_ms = self.paused_since.take().map_or(0, |since| millis_between(since, active));
        if pause_ms >= at.settings.millis(&STOPPED_FOR) / 2 {
            (self.resumed, self.usual_pause_ms) = (Some(active), pause_ms);
        } else if self.resumed.is_some_and(|resumed| {
            millis_between(resumed, active) > self.usual_pause_ms.min(LONGEST_BATCH_MS)
        }) {
            self.usual_pause_ms = 0;
        }
        (self.read, self.backlog) = (Some(active), None);
        Ok(())
    }
}

/// A client that reads for longer than this is expected to stay, however long it was away before.
const LONGEST_BATCH_MS: i64 = 600_000;

/// The last delivery or ack, or else the creation, on the clock of the recording.
fn last_activity(row: &Row<'_, Consumer>, now: Timestamp) -> Option<Timestamp> {
    let last = match row.get(consumer::DELIVERED).ok()? {
        0 => row.get(consumer::CREATED).ok()?,
        _ => row.get(consumer::DELIVERED_AT).ok().max(row.get(consumer::ACKED_AT).ok())?,
    };
    let idle_ms = millis_between(last, consumer_clock(row).ok()?);
    now.checked_sub(SignedDuration::from_millis(idle_ms)).ok()
}
