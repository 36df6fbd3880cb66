//! `JETSTREAM_013`: a stream replica reports more subjects than messages.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_013",
    slug: "subject-count-impossible",
    title: "a stream replica reports more subjects than messages",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<SubjectCountImpossible>().finds(Trouble::StoreDamaged),
    page: include_str!("jetstream_013_subject_count_impossible.md"),
    ..ON_STREAMS
};

struct SubjectCountImpossible;

impl RowCheck for SubjectCountImpossible {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::SUBJECT_COUNT.declared(), stream::MESSAGES.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), _: &Judging<'_>) -> Judged {
        let (replicas, missing) = stream.replicas();
        for (server, row) in replicas {
            let (subjects, messages) =
                (row.get(stream::SUBJECT_COUNT)?, row.get(stream::MESSAGES)?);
            if subjects <= messages {
                continue;
            }
            let step =
                Phrase::from("compare the replicas of ").subject().text(" to find a healthy one");
            let rebuild = Phrase::from("back up ")
                .subject()
                .text(", then rebuild the replica on ")
                .name(server)
                .text(" as `hindsight explain JETSTREAM_013` describes. Messages that only that replica has are lost");
            let counted = format!(
                "{} in {}",
                quantity(subjects, "subject", "subjects"),
                quantity(messages, "message", "messages")
            );
            let claim = Claim::new(
                Verb::HAVE,
                Phrase::from("a corrupt subject index on ").name(server),
                step,
            )
            .run(Command::new("nats server stream-check --stream={stream}"))
            .then(rebuild)
            .detail(counted.as_str())
            .afterwards(
                Phrase::from("to find the cause, look for a crash or a disk error in the log of ")
                    .name(server),
            );
            let summary = format!(
                "the replica on {server} reports {counted}, but every subject needs at least one message"
            );
            return Bad::new(Severity::Warning, claim, summary)
                .columns(Vec::new())
                .detail("server", server.as_str())
                .detail("subject_count", subjects)
                .detail("messages", messages)
                .facts(stream.facts_of(server, Self::COLUMNS))
                .into();
        }
        if stream.predates(stream::SUBJECT_COUNT.declared()) {
            stream.reported(stream::SUBJECT_COUNT)?;
        }
        missing.map_or(Ok(Outcome::Ok), Err)
    }
}
