//! `HINT_025`: the client of a consumer has stopped reading while messages pile up.

use jiff::SignedDuration;
use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream};

use crate::check::Check;
use crate::kit::{
    Bad, Judged, Level, ON_CONSUMERS, Open, Outcome, RowCheck, Seen, idle_ms, scan, unprocessed,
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
    scan: scan::<WorkerStopped>(),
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
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        if row.get(consumer::DURABLE)?.is_empty() || row.get(consumer::PAUSED)? {
            *past = Past::default();
            return Ok(Outcome::NotApplicable);
        }
        let (delivered, pending, now) =
            (row.get(consumer::DELIVERED)?, row.get(consumer::PENDING)?, at.context.time);
        at.measure(seen.subject(), Reading::count("unprocessed messages", pending));
        let has_moved = past.delivered.replace(delivered).is_some_and(|before| before < delivered);
        let is_attended = row.get(consumer::WAITING)? > 0 || row.get(consumer::PUSH_BOUND)?;
        if is_attended || has_moved {
            let idle = idle_ms(&row).filter(|_| !is_attended).map(SignedDuration::from_millis);
            past.read = Some(idle.and_then(|idle| now.checked_sub(idle).ok()).unwrap_or(now));
            past.backlog = None;
        }
        // A consumer at max_ack_pending cannot deliver, whatever its client does.
        let is_blocked =
            Level::of(row.get(consumer::ACK_PENDING)?, row.get(consumer::MAX_ACK_PENDING)?)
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
        let step = Phrase::from("check the application that reads from ")
            .subject()
            .text(": it may be running, but no longer pulls or subscribes");
        let claim = Claim::new(Verb::BE, "no longer read", step).run(Command::new("nats consumer info {stream} {consumer}"))
.then("if it is a batch job, declare its consumer under may_be_zero")
.detail(format!("no client for {}, {}", no_less_than(stopped_ms), unprocessed(pending)))
.afterwards(Phrase::from("to find the cause, read the logs of the clients of ").subject())
.concluded("a client was reading before, and since then the backlog has grown without a delivery");
        Bad::of(Severity::Warning, claim).since(read).columns(Self::COLUMNS[..5].to_vec()).into()
    }
}

#[derive(Default, PartialEq)]
struct Past {
    delivered: Option<u64>,
    /// When a client was last known to read.
    read: Option<Timestamp>,
    /// The unprocessed messages at the first look without a client.
    backlog: Option<u64>,
}
