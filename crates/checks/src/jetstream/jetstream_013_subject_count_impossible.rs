//! `JETSTREAM_013`: a replica counts more subjects than messages.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_013",
    slug: "subject-count-impossible",
    title: "a replica of a stream counts more subjects than messages",
    severity: Severity::Warning,
    category: "Consistency",
    scan: scan::<SubjectCountImpossible>(),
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
            let step = Phrase::from("back up ")
                .subject()
                .text(", then rebuild its replica on ")
                .name(server)
                .text(" as `hindsight explain JETSTREAM_013` describes");
            let claim = Claim::new(Verb::HAVE, "a damaged index of subjects", step)
                .detail(Phrase::from("on ").name(server));
            let summary = format!("{server} counts {subjects} subjects among {messages} messages");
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
