//! `OPT_SYS_001`: a stream has no retention limits.

use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::tables::{Account, Stream, stream};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{
    Bad, Gain, Grouped as _, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan, stored_bytes,
};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_001",
    slug: "streams-without-limits",
    title: "a stream has no retention limits",
    severity: Severity::Info,
    category: "Saturation",
    scan: scan::<StreamsWithoutLimits>().finds(Trouble::NoLimits).role(Role::Advice),
    page: include_str!("opt_sys_001_streams_without_limits.md"),
    ..ON_STREAMS
};

/// A work queue or interest stream with fewer messages is drained by its consumers.
const BACKLOG: u64 = 1000;

struct StreamsWithoutLimits;

impl RowCheck for StreamsWithoutLimits {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::MAX_MSGS.declared(),
        stream::MAX_BYTES.declared(),
        stream::MAX_AGE.declared(),
        stream::MAX_MSGS_PER_SUBJECT.declared(),
        stream::SEALED.declared(),
        stream::BYTES.declared(),
        stream::REPLICAS.declared(),
        stream::STORAGE.declared(),
        stream::account::MAX_STORAGE.declared(),
        stream::account::MAX_MEMORY.declared(),
        stream::ALLOW_MSG_TTL.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        if stream.get(stream::SEALED)? || stream.role()?.holds_state() {
            return Ok(Outcome::NotApplicable);
        }
        let limits = [
            stream.get(stream::MAX_MSGS)?,
            stream.get(stream::MAX_BYTES)?,
            stream.get(stream::MAX_MSGS_PER_SUBJECT)?,
        ];
        if stream.get(stream::MAX_AGE)? > 0 || limits.iter().any(|limit| *limit > 0) {
            return Ok(Outcome::Ok);
        }
        let is_queue = matches!(stream.role()?, StreamRole::WorkQueue | StreamRole::Interest);
        let is_drained = is_queue && stream.get(stream::MESSAGES)? < BACKLOG;
        if is_drained || stream.get(stream::ALLOW_MSG_TTL).unwrap_or(false) {
            return Ok(Outcome::Ok);
        }
        let bytes = stream.get(stream::BYTES)?;
        at.measure(stream.subject(), Reading::bytes("stream size", bytes));
        let claim = claim(is_queue)
            // An inactive stream does not grow, so limits are the lesser question.
            .same_as("OPT_IDLE_002")
            .related(
                Relation::RunsOn,
                Stream::members(stream).iter().map(|name| stream.attendance().seat(name)),
            );
        let until = until(&stream.row()?);
        let gain = stored_bytes(&stream.row()?)?;
        let summary = format!(
            "the stream has no max_age, max_bytes or max_msgs; it holds {} and can grow until {until}",
            words::bytes(bytes)
        );
        Bad::new(Severity::Info, claim, summary).gain(gain, Gain::Bytes).into()
    }
}

fn claim(is_queue: bool) -> Claim {
    let claim = |step| Claim::new(Verb::HAVE, "no retention limits", step);
    if is_queue {
        let step = Phrase::from("set the discard policy of ").subject().text(
            " to new, and max_bytes above its current size. At the limit, publishers then get an error and no unprocessed message is lost",
        );
        return claim(step).run(Command::new("nats stream info {stream}"));
    }
    let step = Phrase::from("set max_age or max_bytes on ").subject().text(
        ". The command only previews a max_age of 30 days; applying it would delete older messages",
    );
    claim(step).run(Command::new("nats stream edit {stream} --max-age=30d --dry-run"))
}

/// What stops the growth of a stream without limits.
fn until(stream: &Row<'_, Stream>) -> &'static str {
    let in_memory = stream.get(stream::STORAGE).is_ok_and(|storage| storage == "memory");
    let limit = if in_memory { stream::account::MAX_MEMORY } else { stream::account::MAX_STORAGE };
    match stream.above::<Account>().get(limit) {
        Ok(u64::MAX) => "its servers are full",
        // JSZ has 0 for an account with tiered limits, and its tier may have none.
        Ok(0) | Err(_) => {
            "its servers are full, or its account reaches a storage limit, if it has one"
        }
        Ok(_) => "its account reaches its storage limit",
    }
}
