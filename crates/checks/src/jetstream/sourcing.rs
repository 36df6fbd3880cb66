//! `HINT_010` for a stream with sources: it reports no lag, and lacks the newer messages of one of them.

use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::{Source, Stream, source, stream};

use super::hint_010_mirror_not_following::CONTACT;
use super::origin::{Known, sources};
use crate::internal::Relation;
use crate::kit::{Bad, Hidden, Judged, Outcome, Seen};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Phrase, Reason, Verb, millis_between};

/// The two streams may be led by servers whose clocks differ.
const CLOCK_TOLERANCE_MS: i64 = 500;

/// `before` has its last sequence if it lacked messages in the epoch before, and else 0 for the messages.
pub(super) fn judge(copy: &Seen<'_, Stream>, before: &mut Known) -> Judged {
    let row = copy.row()?;
    let (last, mut is_judged, mut ahead) = (row.get(stream::LAST_SEQ)?, false, None);
    let mut lacks_origin = false;
    for one in sources(&row)? {
        let takes_part = !one.get(source::FILTER)?.is_empty()
            || one.get(source::TRANSFORMS).is_ok()
            || one.get(source::EXTERNAL).is_ok();
        let Some(origin) = copy.sibling(None, &one.get(source::NAME)?).filter(|_| !takes_part)
        else {
            lacks_origin |= !takes_part && !copy.all_told();
            continue;
        };
        // A duplicate window drops the messages whose ids came from another source before.
        if row.get(stream::DUPLICATE_WINDOW)? > 0 && !is_new_since_last_copy(&row, &origin)? {
            continue;
        }
        is_judged = true;
        // A copy stores a message later than its origin did.
        let tolerance_ms =
            if is_new_since_last_copy(&row, &origin)? { 0 } else { CLOCK_TOLERANCE_MS };
        let is_newer = origin.get(stream::MESSAGES)? > 0
            && millis_between(row.get(stream::LAST_TS)?, origin.get(stream::LAST_TS)?)
                > tolerance_ms;
        // A copy that has nothing yet may be meant to start later.
        if is_newer
            && last > 0
            && one.get(source::LAG)? == 0
            && (0..CONTACT).contains(&one.get(source::ACTIVE)?)
        {
            ahead = Some((origin, one));
        }
    }
    if !is_judged {
        return if copy.all_told() || row.get(stream::SOURCES)?.is_empty() {
            Ok(Outcome::NotApplicable)
        } else {
            Err(Reason::ServerSilent.into())
        };
    }
    let earlier = before.replace((last, ahead.is_some().into()));
    let Some((origin, one)) = ahead else {
        return if lacks_origin { Err(Reason::ServerSilent.into()) } else { Ok(Outcome::Ok) };
    };
    if earlier != Some((last, 1)) {
        return Err(Reason::HistoryShort.into());
    }
    finding(copy, &origin, &one)
}

/// Whether a source was created after the stream stored its last message. One that is merely younger than the stream
/// may have been added later, and not recreated.
fn is_new_since_last_copy(
    copy: &Row<'_, Stream>,
    origin: &Seen<'_, Stream>,
) -> Result<bool, Hidden> {
    Ok(origin.row()?.get(stream::CREATED).ok() > Some(copy.get(stream::LAST_TS)?))
}

fn finding(copy: &Seen<'_, Stream>, origin: &Seen<'_, Stream>, one: &Row<'_, Source>) -> Judged {
    let (name, row) = (origin.subject().short_name(), copy.row()?);
    let is_recreated = origin.get(stream::CREATED).ok() > row.get(stream::CREATED).ok();
    let step = Phrase::from("remove the source ")
        .name(name)
        .text(" from ")
        .subject()
        .text(", and add it again with a start time. Messages before that time are skipped, and later ones may be copied twice");
    let why = if is_recreated {
        "the source was recreated, and its sequences start again"
    } else {
        "it reports no lag, but lacks the newest messages"
    };
    let claim = Claim::new(
        Verb::state("no longer sources", "no longer source", "stopped sourcing"),
        Phrase::default().name(name),
        step,
    )
    .run(Command::new("nats stream info {stream}"))
    .detail(why)
    .concluded("the source has had newer messages for two snapshots, and none arrived");
    Bad::of(Severity::Warning, claim)
        .related(Relation::Implicated, is_recreated.then(|| Subject::clone(origin.subject())))
        .kind("source_ignored")
        .columns(vec![stream::LAST_SEQ.declared(), stream::LAST_TS.declared()])
        .facts(copy.facts(one, &[source::LAG.declared()]))
        .facts(
            origin.facts(&origin.row()?, &[stream::LAST_TS.declared(), stream::CREATED.declared()]),
        )
        .into()
}
