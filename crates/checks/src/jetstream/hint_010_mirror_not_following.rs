//! `HINT_010`: a mirror does not follow its origin, and will not catch up by itself.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::jetstream::origin::{Known, copies_all, has_foreign_sequence, mirrored, missing};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_010",
    slug: "mirror-not-following",
    title: "a mirror does not follow its origin",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<MirrorNotFollowing>(),
    page: include_str!("hint_010_mirror_not_following.md"),
    ..ON_STREAMS
};

/// Nanoseconds after which a mirror has lost contact. That is `JETSTREAM_015`.
const CONTACT: i64 = 10_000_000_000;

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
    ];
    const SINCE_BEFORE: bool = true;

    fn judge(mirror: &Seen<'_, Stream>, place: &mut Known, _: &Judging<'_>) -> Judged {
        let row = mirror.row()?;
        if row.get(stream::MIRROR)?.is_empty() {
            return Ok(Outcome::NotApplicable);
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
            return another_source(&origin);
        }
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

fn another_source(origin: &Seen<'_, Stream>) -> Judged {
    let name = origin.subject().short_name();
    let step =
        Phrase::from("delete ").subject().text(" and make it anew, if its old messages may go");
    let claim = Claim::new(Verb::DO_NOT, "follow its origin", step)
        .detail(Phrase::default().name(name).text(" was deleted and made anew"));
    let summary = format!("it has messages of an earlier {name}; this one is younger");
    Bad::new(Severity::Warning, claim, summary)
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
    let step = Phrase::from("raise the limits of ").subject().text(", then make it anew");
    let claim = Claim::new(Verb::DO_NOT, "follow its origin", step)
        .detail(format!("it stopped at {last} and lacks {missing} messages"))
        .explained_by("JETSTREAM_003", own())
        .explained_by("JETSTREAM_010", own());
    let summary =
        format!("it has stood at {last} since the epoch before and lacks {missing} messages");
    Bad::new(Severity::Warning, claim, summary)
        .kind("stopped")
        .detail("missing", missing)
        .facts(origin.facts(&origin.row()?, &[stream::LAST_SEQ.declared()]))
        .into()
}
