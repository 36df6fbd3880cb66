//! `HINT_021`: a work queue or interest stream holds messages that no consumer will get.

use jiff::Timestamp;
use nats_hindsight_model::assets::{StreamRole, effective};
use nats_hindsight_model::rows::tables::{
    Consumer, JetStream, Stream, consumer, jetstream, stream,
};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::consumer::exhausted;
use crate::internal::{Relation, Trouble};
use crate::kit::{
    Bad, Hidden, Judged, Level, ON_STREAMS, Open, Outcome, RowCheck, Seen, ToldRow, scan,
};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb, millis_between};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "HINT_021",
    slug: "stranded-work",
    title: "a work queue or interest stream holds messages that no consumer will get",
    severity: Severity::Warning,
    category: "Health",

    scan: scan::<StrandedWork>().finds(Trouble::Stranded),
    page: include_str!("hint_021_stranded_work.md"),
    ..ON_STREAMS
};

struct StrandedWork;

impl RowCheck for StrandedWork {
    type Table = Stream;
    /// Its first sequence, if it seemed to have stranded messages.
    type Past = Option<u64>;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::PENDING.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::MAX_DELIVER.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::ACKED_AT.declared(),
        stream::RETENTION.declared(),
        stream::MESSAGES.declared(),
        stream::BYTES.declared(),
        stream::FIRST_SEQ.declared(),
        stream::LAST_TS.declared(),
        stream::CONSUMERS.declared(),
        stream::DISCARD.declared(),
        stream::MAX_MSGS.declared(),
        stream::MAX_BYTES.declared(),
        jetstream::NOW.declared(),
        consumer::REDELIVERED.declared(),
        consumer::ACKED_SEQ.declared(),
        consumer::FILTER.declared(),
        consumer::FILTERS.declared(),
        stream::SUBJECTS.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, before: &mut Option<u64>, at: &Judging<'_>) -> Judged {
        let row = stream.row()?;
        let role = stream.role()?;
        if !effective::removes_acknowledged(&row)? || role == StreamRole::Mqtt {
            return Ok(Outcome::NotApplicable);
        }
        let (earlier, messages) = (before.take(), row.get(stream::MESSAGES)?);
        if messages == 0 {
            return Ok(Outcome::Ok);
        }
        let (consumers, mut wanted) = (stream.consumers()?, 0_u64);
        for (_, one) in &consumers {
            wanted = wanted
                .saturating_add(one.get(consumer::PENDING)?)
                .saturating_add(one.get(consumer::ACK_PENDING)?);
        }
        let mut stranded = messages.saturating_sub(wanted);
        let given_up = consumers.iter().map(|(_, one)| exhausted(one)).max().unwrap_or(0);
        // A schedule is a stored message that no consumer wants, and no reply counts the schedules.
        if role == StreamRole::Schedules && stranded > 0 {
            if given_up == 0 {
                return Ok(Outcome::NotApplicable);
            }
            stranded = stranded.min(given_up);
        }
        at.measure(stream.subject(), Reading::count("stranded messages", stranded));
        if stranded == 0 {
            return Ok(Outcome::Ok);
        }
        // The rows are from several servers and moments. Stranded messages hold the first sequence, and those in flight do not.
        let first = row.get(stream::FIRST_SEQ)?;
        *before = Some(first);
        let is_passed = |(_, one): &(_, Row<'_, Consumer>)| {
            one.get(consumer::DELIVERED_SEQ).is_ok_and(|it| it >= first)
        };
        // A long job holds the first sequence as well.
        let may_hold_first = |(_, one): &(_, Row<'_, Consumer>)| {
            one.get(consumer::ACK_PENDING).is_ok_and(|outstanding| outstanding > 0)
                && one.get(consumer::ACKED_SEQ).is_ok_and(|floor| floor < first)
        };
        let is_lasting = earlier == Some(first)
            && (given_up > 0 || !consumers.iter().any(may_hold_first))
            && (consumers.is_empty() || consumers.iter().any(is_passed));
        if !is_lasting && !is_quiet(&row, &consumers)? {
            return Err(Reason::HistoryShort.into());
        }
        let facts = consumers
            .iter()
            .take(CITED)
            .flat_map(|(told, one)| told.facts(one, &Self::COLUMNS[..3]));
        finding(stream, &consumers, stranded)?.detail("stranded", stranded).facts(facts).into()
    }
}

/// Time without a new message, a delivery or an ack after which the numbers of several servers agree.
const QUIET_MS: i64 = 2000;

/// Most consumers that are cited.
const CITED: usize = 10;

type Consumers<'a> = [(&'a ToldRow, Row<'a, Consumer>)];

fn is_quiet(row: &Row<'_, Stream>, consumers: &Consumers<'_>) -> Result<bool, Hidden> {
    let active = consumers.iter().flat_map(|(_, one)| {
        [consumer::DELIVERED_AT, consumer::ACKED_AT].map(|it| one.get(it).ok())
    });
    let last = active.flatten().fold(row.get(stream::LAST_TS)?, Timestamp::max);
    Ok(millis_between(last, row.above::<JetStream>().get(jetstream::NOW)?) >= QUIET_MS)
}

/// Whether there is evidence that a consumer gave up on messages: it counts them, or it reads all subjects, is past
/// the first message, and has made enough deliveries for that.
fn has_given_up(row: &Row<'_, Consumer>, stream: &Row<'_, Stream>) -> Result<bool, Hidden> {
    if exhausted(row) > 0 {
        return Ok(true);
    }
    let Ok(attempts @ 1..) = u64::try_from(row.get(consumer::MAX_DELIVER)?) else {
        return Ok(false);
    };
    let filter = row.get(consumer::FILTER)?;
    let reads_all = row.get(consumer::FILTERS)?.is_empty()
        && (filter.is_empty() || *stream.get(stream::SUBJECTS)? == [filter]);
    let (delivered, reached) = (row.get(consumer::DELIVERED)?, row.get(consumer::DELIVERED_SEQ)?);
    let has_retried = delivered > 0 && delivered.saturating_sub(reached) >= attempts - 1;
    Ok(reads_all && has_retried && reached >= stream.get(stream::FIRST_SEQ)?)
}

fn finding(
    stream: &Seen<'_, Stream>,
    consumers: &Consumers<'_>,
    stranded: u64,
) -> Result<Bad, Hidden> {
    let row = stream.row()?;
    let gives_up = |(_, one): &&(_, Row<'_, Consumer>)| has_given_up(one, &row).unwrap_or(false);
    let (kind, why, step) = match consumers.iter().find(gives_up) {
        Some((_, one)) => (
            "given_up",
            Phrase::from("they reached max_deliver of ").name(&one.get(consumer::NAME)?),
            "read the oldest messages of ",
        ),
        None if consumers.is_empty() => {
            ("no_consumer", "it has no consumer".into(), "create a consumer for ")
        }
        None => (
            "unmatched",
            "no consumer will deliver them".into(),
            "check the filters and max_deliver of the consumers against the subjects left in ",
        ),
    };
    let count = quantity(stranded, "stranded message", "stranded messages");
    let claim = Claim::new(Verb::HAVE, count, Phrase::from(step).subject())
        .run(Command::new("nats stream subjects {stream}"))
        .together("stranded messages")
        .detail(why)
        .related(Relation::DrainedBy, [Subject::clone(stream.subject())]);
    let claim = if consumers.is_empty() {
        claim
    } else if stream.role()? == StreamRole::Schedules {
        claim.then("once the cause is fixed, publish the failed messages again. Leave the schedules in place: removing one cancels it")
    } else {
        claim.then("once the cause is fixed, publish them again and remove the originals. A message that is only removed is never processed")
    };
    let is_at = |used, limit| {
        Ok::<_, Hidden>(
            Level::of(stream.get(used)?, stream.get(limit)?).is_reached(FULL, &mut Open::default())
                == Some(true),
        )
    };
    let is_full = stream.get(stream::DISCARD)? == "new"
        && (is_at(stream::MESSAGES, stream::MAX_MSGS)? || is_at(stream::BYTES, stream::MAX_BYTES)?);
    let severity = match kind {
        "no_consumer" => Severity::Info,
        _ if is_full => Severity::Critical,
        _ => Severity::Warning,
    };
    let cited =
        [stream::RETENTION.declared(), stream::MESSAGES.declared(), stream::FIRST_SEQ.declared()];
    Ok(Bad::of(severity, claim).kind(kind).columns(cited.to_vec()))
}

/// Percent of a limit at which a stream counts as full.
const FULL: u64 = 99;
