//! `HINT_010`: a mirror or a sourcing stream has stopped following its source.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, source, stream};

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::jetstream::origin::{Known, copies_all, has_foreign_sequence, mirrored, missing};
use crate::jetstream::sourcing;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "HINT_010",
    slug: "mirror-not-following",
    title: "a mirror or a sourcing stream has stopped following its source",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<MirrorNotFollowing>().and_logs(logged::health::sources).finds(Trouble::Sourcing),
    page: include_str!("hint_010_mirror_not_following.md"),
    ..ON_STREAMS
};

/// Nanoseconds after which a mirror has lost contact. That is `JETSTREAM_015`.
pub(super) const CONTACT: i64 = 10_000_000_000;

struct MirrorNotFollowing;

impl RowCheck for MirrorNotFollowing {
    type Table = Stream;
    type Past = Known;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::MIRROR.declared(),
        stream::MIRROR_FILTER.declared(),
        stream::MIRROR_TRANSFORMS.declared(),
        stream::MIRROR_API.declared(),
        stream::MIRROR_ACTIVE.declared(),
        stream::CREATED.declared(),
        stream::MESSAGES.declared(),
        stream::FIRST_SEQ.declared(),
        stream::LAST_TS.declared(),
        stream::LAST_SEQ.declared(),
        stream::SOURCES.declared(),
        source::NAME.declared(),
        source::LAG.declared(),
        source::ACTIVE.declared(),
        source::FILTER.declared(),
        source::TRANSFORMS.declared(),
        source::EXTERNAL.declared(),
        stream::DUPLICATE_WINDOW.declared(),
    ];
    const SINCE_BEFORE: bool = true;

    fn judge(mirror: &Seen<'_, Stream>, place: &mut Known, at: &Judging<'_>) -> Judged {
        let row = mirror.row()?;
        if row.get(stream::MIRROR)?.is_empty() {
            return sourcing::judge(mirror, place);
        }
        let Some(origin) = mirrored(mirror)? else {
            if !copies_all(&row)? {
                return Ok(Outcome::NotApplicable);
            }
            // It is gone, or on a server that did not answer.
            let reason = if mirror.all_told() { Reason::NotSeen } else { Reason::ServerSilent };
            return Err(reason.into());
        };
        let now = (row.get(stream::LAST_SEQ)?, missing(&origin, &row)?);
        let before = place.replace(now);
        let is_ahead = now.0 > origin.get(stream::LAST_SEQ)?
            && row.get(stream::LAST_TS)? < origin.get(stream::CREATED)?;
        if is_ahead || has_foreign_sequence(&row)? {
            return another_source(&origin, at);
        }
        at.measure(mirror.subject(), Reading::count("missing messages", now.1));
        let Some((last, missed)) = before else {
            return Err(Reason::FirstEpoch.into());
        };
        if last != now.0 || missed == 0 || now.1 == 0 {
            return Ok(Outcome::Ok);
        }
        // Without contact it may catch up later.
        let in_contact = (0..CONTACT).contains(&row.get(stream::MIRROR_ACTIVE)?);
        if in_contact { stopped(mirror, &origin, now) } else { Err(Reason::HistoryShort.into()) }
    }
}

const MIRROR: Verb = Verb::state("no longer mirrors", "no longer mirror", "stopped mirroring");

fn another_source(origin: &Seen<'_, Stream>, at: &Judging<'_>) -> Judged {
    let name = origin.subject().short_name();
    let step = Phrase::from("back up the messages in ")
        .subject()
        .text(" that are still needed, then recreate the mirror, which deletes them");
    let claim = Claim::new(MIRROR, Phrase::default().name(name), step)
        .run(Command::new("nats stream info {stream}"))
        .detail("the source was deleted and recreated")
        .afterwards(Phrase::from("to find the cause, check who deleted and recreated ").name(name));
    let summary = format!(
        "the mirror holds messages of an earlier stream {name}, which was deleted and recreated"
    );
    // Other changes of the source explain nothing, so the link needs a recreation within the recording.
    let created = origin.get(stream::CREATED).ok();
    let is_new = created.zip(at.context.previous).is_some_and(|(created, before)| created > before);
    Bad::new(Severity::Warning, claim, summary)
        .related(Relation::Implicated, is_new.then(|| Subject::clone(origin.subject())))
        .kind("another_source")
        .facts(origin.facts(&origin.row()?, &[stream::CREATED.declared()]))
        .into()
}

fn stopped(
    mirror: &Seen<'_, Stream>,
    origin: &Seen<'_, Stream>,
    (last, missing): (u64, u64),
) -> Judged {
    let own = || Subject::clone(mirror.subject());
    let name = origin.subject().short_name();
    let step = Phrase::from("check the limits of ")
        .subject()
        .text(", then recreate the mirror with enough room. That loses the messages that its source no longer has");
    let (sequence, behind) = (number(last), quantity(missing, "message", "messages"));
    let claim = Claim::new(MIRROR, Phrase::default().name(name), step)
        .run(Command::new("nats stream info {stream}"))
        .detail(format!("stuck at sequence {sequence}, {behind} behind"))
        .afterwards("to find the cause, search the server logs for \"Error processing inbound mirror message\"")
.related(Relation::LimitedBy, [own()]);
    let summary = format!(
        "the mirror is in contact with {name} and {behind} behind, but its last sequence stays at {sequence}"
    );
    Bad::new(Severity::Warning, claim, summary)
        .kind("stopped")
        .detail("missing", missing)
        .facts(origin.facts(&origin.row()?, &[stream::LAST_SEQ.declared()]))
        .into()
}
