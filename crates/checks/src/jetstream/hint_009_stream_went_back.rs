//! `HINT_009`: a stream lost its newest messages.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::jetstream::origin::has_foreign_sequence;
use crate::kit::{Bad, Hidden, Identity, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Reason, Suspicion, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_009",
    slug: "stream-went-back",
    title: "a stream lost its newest messages",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<StreamWentBack>(),
    page: include_str!("hint_009_stream_went_back.md"),
    ..ON_STREAMS
};

struct StreamWentBack;

/// The highest last sequence of a stream, and which stream it was. Servers before 2.9.7 do not tell that.
type Highest = Option<(Option<Identity>, u64)>;

impl RowCheck for StreamWentBack {
    type Table = Stream;
    type Past = Highest;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::CREATED.declared(),
        stream::RAFT_GROUP.declared(),
        stream::FIRST_SEQ.declared(),
        stream::LAST_SEQ.declared(),
        stream::MESSAGES.declared(),
        stream::STORAGE.declared(),
        stream::REPLICAS.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, highest: &mut Highest, _: &Judging<'_>) -> Judged {
        if has_foreign_sequence(&stream.row()?)? {
            return Ok(Outcome::NotApplicable);
        }
        let (identity, last) = (Identity::of(&stream.row()?).ok(), stream.get(stream::LAST_SEQ)?);
        let is_first = highest.is_none();
        // Another stream of the same name begins at 0.
        let is_same = |of: &Option<Identity>| {
            of.as_ref().zip(identity.as_ref()).map(|(of, now)| of.is_same(now))
        };
        let before = highest.take().filter(|(of, _)| is_same(of) != Some(false));
        if let Some((_, before)) =
            before.as_ref().filter(|(of, seq)| *seq > last && is_same(of).is_none())
        {
            let what = format!("gone back from sequence {before} to {last}");
            let proof = "`nats stream info` shows when it was created, and so whether it was recreated or lost messages";
            *highest = Some((identity, last));
            return Err(Hidden::from(Reason::FieldUnseen).suspecting(Suspicion::new(
                Verb::HAVE,
                what,
                proof,
            )));
        }
        let before = before.map(|(_, before)| before);
        *highest = Some((identity, before.unwrap_or(0).max(last)));
        let Some(before) = before.filter(|before| *before > last) else {
            return if is_first { Err(Reason::FirstEpoch.into()) } else { Ok(Outcome::Ok) };
        };
        let in_memory = stream.get(stream::STORAGE)? == "memory";
        let is_expected = in_memory && stream.get(stream::REPLICAS)? < 2;
        let step = if is_expected {
            Phrase::from("keep ").subject().text(" in files, or on several servers")
        } else {
            Phrase::from("check that the servers of ").subject().text(" keep their disks")
        };
        let lost = before - last;
        let claim = Claim::new(Verb::HAVE, "lost its newest messages", step)
            .detail(format!("the last was {before}, now it is {last}"));
        let summary = format!("its last sequence fell from {before} to {last}");
        let bad = Bad::new(Severity::Critical, claim, summary).detail("before", before);
        let bad = bad.detail("lost_at_least", lost);
        if is_expected { bad.milder() } else { bad }.into()
    }
}
