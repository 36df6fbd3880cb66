//! What the checks on thresholds in the metadata of consumers share: each compares one number of a consumer, or the time since
//! something last happened.

use std::marker::PhantomData;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream};
use nats_hindsight_model::rows::{Column, Declared, Row};

use crate::kit::monitor::{Key, Watch};
use crate::kit::{Bad, Hidden, Judged, Outcome, Seen, consumer_clock};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb, millis_between};
use crate::words;
use crate::words::{no_less_than, quantity};

const INFO: &str = "nats consumer info {stream} {consumer}";

/// Servers log nothing about clients that are slow or gone.
pub(super) const CLIENT_LOGS: &str = "to find the cause, read the logs of the clients of ";

/// A number that is critical from a limit on.
pub(super) trait Number: 'static {
    const KEY: &'static Key;
    const COLUMN: Column<Consumer, u64>;
    /// What is counted, in the singular and the plural.
    const WHAT: (&'static str, &'static str);
    /// What to do, before and behind the name of the consumer.
    const STEP: [&'static str; 2];
}

/// Watches a number.
pub(super) struct Most<N>(PhantomData<N>);

impl<N: Number> Watch for Most<N> {
    type Of = Consumer;
    type Past = ();
    const KEY: &'static Key = N::KEY;
    const COLUMNS: &'static [&'static Declared] =
        &[N::COLUMN.declared(), consumer::METADATA.declared()];

    fn judge(seen: &Seen<'_, Consumer>, limit: u64, (): &mut (), at: &Judging<'_>) -> Judged {
        let number = seen.get(N::COLUMN)?;
        let (one, many) = N::WHAT;
        at.measure(seen.subject(), N::KEY.reading(many, number, limit));
        if number < limit {
            return Ok(Outcome::Ok);
        }
        let [before, behind] = N::STEP;
        let step = Phrase::from(before).subject().text(behind);
        let set = N::KEY.set_to(limit);
        let claim = Claim::new(Verb::HAVE, format!("too many {many}"), step)
            .run(Command::new(INFO))
            .detail(format!("{} ({set})", words::number(number)))
            .afterwards(Phrase::from(CLIENT_LOGS).subject());
        let summary = format!("the consumer has {}, and {set}", quantity(number, one, many));
        Bad::new(Severity::Critical, claim, summary).detail("limit", limit).into()
    }
}

/// A consumer is ready so soon after its server starts.
const START_MS: i64 = 1000;

/// Something that has to happen again within a limit.
pub(super) trait Event: 'static {
    const KEY: &'static Key;
    /// When it last happened.
    const AT: Column<Consumer, Timestamp>;
    /// What it is, in the singular.
    const WHAT: &'static str;
    /// The name of the time since then.
    const READING: &'static str;
    /// Whether it never happens with `ack_policy: none`.
    const NEEDS_ACKS: bool = false;
}

/// Watches the time since something last happened.
pub(super) struct Longest<E>(PhantomData<E>);

/// Where a consumer stood, and when something last happened to it.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Place {
    /// Deliveries, acknowledged ones, and those that wait.
    counts: [u64; 3],
    last: Option<Timestamp>,
}

impl<E: Event> Watch for Longest<E> {
    type Of = Consumer;
    type Past = Option<Place>;
    const KEY: &'static Key = E::KEY;
    const COLUMNS: &'static [&'static Declared] = &[
        E::AT.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        consumer::CREATED.declared(),
        consumer::LEADER.declared(),
        consumer::LEADER_SINCE.declared(),
        consumer::DELIVERED.declared(),
        consumer::ACKED.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::PENDING.declared(),
        consumer::METADATA.declared(),
    ];

    fn judge(
        seen: &Seen<'_, Consumer>,
        limit_ns: u64,
        past: &mut Option<Place>,
        at: &Judging<'_>,
    ) -> Judged {
        let (row, limit_ms) =
            (seen.row()?, i64::try_from(limit_ns / 1_000_000).unwrap_or(i64::MAX));
        if E::NEEDS_ACKS && row.text(consumer::ACK_POLICY).is_some_and(|policy| policy == "none") {
            return Ok(Outcome::NotApplicable);
        }
        let now = consumer_clock(&row)?;
        let counts = [consumer::DELIVERED, consumer::ACKED, consumer::ACK_PENDING];
        let [delivered, acked, waiting] = counts.map(|column| row.get(column));
        let counts = [delivered?, acked?, waiting?];
        let before = past.take();
        let is_first = before.is_none();
        let has_moved = before.as_ref().is_some_and(|before| before.counts != counts);
        // A server that starts forgets the time, or puts its own start there. Where nothing has moved, the
        // earlier time is the right one.
        let earlier = before.filter(|_| !has_moved).and_then(|before| before.last);
        let told = row.get(E::AT).ok().filter(|last| !is_first || !is_start(seen, *last, now));
        let last = told.into_iter().chain(earlier).min();
        *past = Some(Place { counts, last });
        let silent_ms = match last {
            Some(last) => millis_between(last, now),
            None => at_least(seen, &row, now)?,
        };
        let silent_ns = u64::try_from(silent_ms).unwrap_or(0).saturating_mul(1_000_000);
        at.measure(seen.subject(), E::KEY.reading(E::READING, silent_ns, limit_ns));
        if silent_ms >= limit_ms {
            let messages = row.get(consumer::PENDING)?.saturating_add(counts[2]);
            return too_long::<E>(messages, (silent_ms, limit_ns), last.is_some()).into();
        }
        // What happened before a restart may be forgotten.
        if last.is_some() || has_moved { Ok(Outcome::Ok) } else { Err(Reason::Settling.into()) }
    }
}

/// Whether a time may be the start of the server that leads.
fn is_start(seen: &Seen<'_, Consumer>, last: Timestamp, now: Timestamp) -> bool {
    let age_ms =
        seen.get(consumer::LEADER).ok().and_then(|leader| seen.attendance().age_ms(&leader));
    age_ms.is_some_and(|age_ms| (millis_between(last, now) - age_ms).abs() < START_MS)
}

/// For how long it cannot have happened, if the leader does not know when it did: since the consumer was
/// created, since its leader leads, and since the server of the leader runs.
fn at_least(
    seen: &Seen<'_, Consumer>,
    row: &Row<'_, Consumer>,
    now: Timestamp,
) -> Result<i64, Hidden> {
    let created = millis_between(row.get(consumer::CREATED)?, now);
    let leads = row.get(consumer::LEADER_SINCE).ok().map(|since| millis_between(since, now));
    let leader = row.get(consumer::LEADER).unwrap_or_default();
    let runs = seen.attendance().age_ms(&leader);
    Ok([leads, runs].into_iter().flatten().fold(created, i64::min))
}

fn too_long<E: Event>(messages: u64, (silent_ms, limit_ns): (i64, u64), is_exact: bool) -> Bad {
    let (step, afterwards) = if messages > 0 {
        let step = Phrase::from("check that the clients of ")
            .subject()
            .text(" are running and ack their messages");
        (step, Phrase::from(CLIENT_LOGS).subject())
    } else {
        let step =
            Phrase::from("check the publishers, because no message is waiting for ").subject();
        (step, "to find the cause, read the logs of the publishers".into())
    };
    let (what, time, set) = (E::WHAT, no_less_than(silent_ms), E::KEY.set_to(limit_ns));
    let last = if is_exact { format!("last one {time} ago") } else { format!("none for {time}") };
    let claim = Claim::new(Verb::HAVE, format!("no recent {what}"), step)
        .run(Command::new(INFO))
        .detail(format!("{last} ({set})"))
        .afterwards(afterwards);
    let time = if is_exact { time } else { format!("at least {time}") };
    let waiting = match messages {
        0 => "no message is".to_owned(),
        _ => quantity(messages, "message is", "messages are"),
    };
    let summary = format!(
        "the consumer has had no {what} for {time} ({set}); {waiting} unprocessed or waiting for an ack"
    );
    Bad::new(Severity::Critical, claim, summary)
        .detail("silent_s", silent_ms / 1000)
        .detail("limit_s", limit_ns / 1_000_000_000)
}
