//! `HINT_012`: a consumer delivers nothing although messages and clients are waiting.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream};
use nats_hindsight_model::rows::{Declared, Row};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Grouped as _, Hidden, Judged, ON_CONSUMERS, Outcome, RowCheck, SECOND_LOOK, Seen,
    consumer_clock, is_idle, scan, unprocessed,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{
    Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb, millis_between,
};
use crate::words::duration_ms;

pub(super) static CHECK: Check = Check {
    code: "HINT_012",
    slug: "consumer-stuck",
    title: "a consumer delivers nothing although messages and clients are waiting",
    severity: Severity::Critical,
    category: "Health",
    thresholds: &[&STUCK_FOR],
    scan: scan::<ConsumerStuck>().finds(Trouble::ConsumerStalled).marks("unprocessed"),
    page: include_str!("hint_012_consumer_stuck.md"),
    ..ON_CONSUMERS
};

static STUCK_FOR: Threshold = Threshold::seconds(
    "stuck_for",
    30,
    "time without a delivery after which a consumer counts as stuck",
);

/// Number of the columns that are evidence. The others are read only for a single epoch.
const CITED: usize = 11;

/// A single epoch mentions a backlog of this size if no client has read from it for [`UNATTENDED_MS`].
const LARGE_BACKLOG: u64 = 10_000;

/// Pull clients have no request waiting between two fetches, so a short pause means nothing.
const UNATTENDED_MS: i64 = 600_000;

struct ConsumerStuck;

/// Where a consumer stood, and since when it delivered nothing although it could.
#[derive(Debug, PartialEq, Eq)]
struct Place {
    leader: SmolStr,
    delivered: u64,
    still_since: Option<Timestamp>,
    /// The last epoch in which it was heard.
    at: Timestamp,
}

impl RowCheck for ConsumerStuck {
    type Table = Consumer;
    type Past = Option<Place>;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::LEADER.declared(),
        consumer::DELIVERED.declared(),
        consumer::PENDING.declared(),
        consumer::WAITING.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::PAUSED.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::MAX_ACK_PENDING.declared(),
        consumer::RATE_LIMIT.declared(),
        consumer::REPLAY.declared(),
        consumer::PRIORITY.declared(),
        consumer::CREATED.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        consumer::FLOW_CONTROL.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Option<Place>, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        // A server without a cluster names no leader.
        let leader = row.get(consumer::LEADER).unwrap_or_default();
        let delivered = row.get(consumer::DELIVERED)?;
        if let Ok(pending) = row.get(consumer::PENDING) {
            at.measure(seen.subject(), Reading::count("unprocessed messages", pending));
        }
        let before = past.take();
        let (is_first, heard) = (before.is_none(), before.as_ref().map(|before| before.at));
        let stood =
            before.filter(|before| before.leader == leader && before.delivered == delivered);
        let since = stood.and_then(|before| before.still_since).unwrap_or(at.context.time);
        let could_deliver =
            could_deliver(&row).map_err(|hidden| hidden.suspecting(may_be_stuck(&row, at)))?;
        let still_since = could_deliver.then_some(since);
        *past = Some(Place { leader, delivered, still_since, at: at.context.time });
        let Some(since) = still_since else { return not_stuck(seen, &row, at) };
        let still_ms = millis_between(since, at.context.time);
        let unproven =
            |reason: Reason| Err(Hidden::from(reason).suspecting(may_be_stuck(&row, at)));
        if is_first {
            return unproven(Reason::FirstEpoch);
        } else if still_ms == 0 {
            // It may have moved and stood since it was last heard.
            // Between two epochs without a time, no duration is known either.
            let is_whole = heard == at.context.previous && heard != Some(at.context.time);
            return if is_whole { Ok(Outcome::Ok) } else { unproven(Reason::FirstEpoch) };
        } else if still_ms < at.settings.millis(&STUCK_FOR) {
            return unproven(Reason::HistoryShort);
        }
        let (pending, seconds) = (row.get(consumer::PENDING)?, still_ms / 1000);
        let bad = if row.get(consumer::FLOW_CONTROL).unwrap_or(false) {
            held_by_flow_control(pending, seconds)
        } else {
            stuck(pending, seconds, Consumer::configured(seen) > 1)
        };
        bad.columns(Self::COLUMNS[..CITED].to_vec()).into()
    }
}

/// Judges a consumer that has nothing to deliver, or no client to deliver it to.
fn not_stuck(seen: &Seen<'_, Consumer>, row: &Row<'_, Consumer>, at: &Judging<'_>) -> Judged {
    let pending = row.get(consumer::PENDING)?;
    if pending == 0 || row.get(consumer::WAITING)? > 0 || seen.reported(consumer::PUSH_BOUND)? {
        return Ok(Outcome::Ok);
    }
    let is_backlog = at.context.previous.is_none() && pending >= LARGE_BACKLOG;
    if is_backlog && is_unattended(row) && !row.get(consumer::PAUSED).unwrap_or_default() {
        let what = format!("{}, no waiting client and no recent delivery", unprocessed(pending));
        let suspicion = Suspicion::new(Verb::HAVE, what, SECOND_LOOK);
        return Err(Hidden::from(Reason::FirstEpoch).suspecting(suspicion));
    }
    Ok(Outcome::Ok)
}

/// Whether a consumer has gone without a delivery for long, or for all of a long life.
fn is_unattended(row: &Row<'_, Consumer>) -> bool {
    let age_ms =
        || Some(millis_between(row.get(consumer::CREATED).ok()?, consumer_clock(row).ok()?));
    let never_delivered = row.get(consumer::DELIVERED).is_ok_and(|delivered| delivered == 0);
    is_idle(row, UNATTENDED_MS)
        || (never_delivered && age_ms().is_some_and(|age| age >= UNATTENDED_MS))
}

/// What one epoch shows of a consumer that is stuck: its last delivery is old, although messages and clients wait.
fn may_be_stuck(row: &Row<'_, Consumer>, at: &Judging<'_>) -> Option<Suspicion> {
    let pending = row.get(consumer::PENDING).ok()?;
    let what = format!("{} and waiting clients, but no recent delivery", unprocessed(pending));
    let is_suspect = is_wanted(row).ok()? && is_idle(row, at.settings.millis(&STUCK_FOR));
    is_suspect.then(|| Suspicion::new(Verb::HAVE, what, SECOND_LOOK))
}

/// With flow control, the server waits until the client has read what was sent, however slowly it does that.
fn held_by_flow_control(pending: u64, seconds: i64) -> Bad {
    let step = Phrase::from("check that the subscriber of ")
        .subject()
        .text(" is still processing messages");
    let time = duration_ms(seconds.saturating_mul(1000));
    let claim = Claim::new(Verb::BE, "waiting for its client", step)
        .run(Command::new("nats consumer info {stream} {consumer}"))
        .detail(format!("no delivery for {time} under flow control, {}", unprocessed(pending)))
        .concluded(
            "it has a subscriber and uses flow control, whose state the server does not report",
        );
    Bad::of(Severity::Info, claim).kind("flow_control").detail("still_s", seconds)
}

fn stuck(pending: u64, seconds: i64, is_replicated: bool) -> Bad {
    let step = Phrase::from("confirm that the last delivered sequence of ")
        .subject()
        .text(" does not advance");
    let (time, pending) = (duration_ms(seconds.saturating_mul(1000)), unprocessed(pending));
    let claim = Claim::new(Verb::BE, "stuck", step)
        .run(Command::new("nats consumer info {stream} {consumer}"));
    let claim = if is_replicated {
        claim
            .then("elect a new consumer leader. This pauses delivery for a few seconds")
            .run(Command::new("nats consumer cluster step-down {stream} {consumer}").changing())
    } else {
        claim.then("recreate the consumer so that it starts after its ack floor. Messages that were acknowledged out of order are delivered again, and an interest stream drops those that no other consumer needs")
    };
    let claim = claim
        .then("keep this recording for a bug report to nats-server")
        .detail(format!("no delivery for {time}, despite waiting clients and {pending}"))
        .afterwards("to find the cause, search the server logs for \"new consumer leader\" and \"NO quorum\"")
        .concluded("in consecutive snapshots, messages and clients were waiting and the delivered count did not change");
    let summary = format!(
        "the consumer delivered nothing for {time}, although it had waiting clients and {pending}"
    );
    Bad::new(Severity::Critical, claim, summary).detail("still_s", seconds)
}

/// Whether messages wait, and so does a client that has room for them.
fn is_wanted(row: &Row<'_, Consumer>) -> Result<bool, Hidden> {
    let most = match row.get(consumer::MAX_ACK_PENDING) {
        // Without outstanding acks there is room under any limit.
        Err(_) if row.get(consumer::ACK_PENDING)? == 0 => 0,
        most => u64::try_from(most?).unwrap_or(0),
    };
    let has_room = most == 0 || row.get(consumer::ACK_PENDING)? < most;
    let has_client = row.get(consumer::WAITING)? > 0 || row.get(consumer::PUSH_BOUND)?;
    Ok(row.get(consumer::PENDING)? > 0 && has_client && has_room)
}

/// Whether messages are wanted, and nothing in the configuration holds them back.
fn could_deliver(row: &Row<'_, Consumer>) -> Result<bool, Hidden> {
    let is_held_back = || -> Result<bool, Hidden> {
        Ok(row.get(consumer::PAUSED)?
            || row.get(consumer::RATE_LIMIT)? > 0
            || row.get(consumer::REPLAY)? != "instant"
            || !matches!(row.get(consumer::PRIORITY)?.as_str(), "" | "none"))
    };
    Ok(is_wanted(row)? && !is_held_back()?)
}
