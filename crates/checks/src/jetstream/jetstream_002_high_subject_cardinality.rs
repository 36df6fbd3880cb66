//! `JETSTREAM_002`: a stream has a very high number of subjects.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, how_to_shrink, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::{number, quantity};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_002",
    slug: "high-subject-cardinality",
    title: "a stream has a very high number of subjects",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SUBJECTS],
    scan: scan::<HighSubjectCardinality>().finds(Trouble::HighCount),
    page: include_str!("jetstream_002_high_subject_cardinality.md"),
    ..ON_STREAMS
};

static SUBJECTS: Threshold = Threshold::count(
    "subjects",
    1_000_000,
    "number of distinct subjects at which a stream is reported",
);

struct HighSubjectCardinality;

impl RowCheck for HighSubjectCardinality {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::SUBJECT_COUNT.declared(), stream::MESSAGES.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let (messages, many) = (stream.get(stream::MESSAGES)?, at.settings.count(&SUBJECTS));
        let subjects = match stream.reported(stream::SUBJECT_COUNT) {
            // A stream cannot have more subjects than messages.
            Err(_) if messages < many => return Ok(Outcome::Ok),
            subjects => subjects?,
        };
        at.measure(stream.subject(), Reading::count("subjects", subjects).limit("threshold", many));
        if subjects < many {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("check whether the subjects of ")
            .subject()
            .text(" contain IDs or timestamps");
        let (subjects, many) = (quantity(subjects, "subject", "subjects"), number(many));
        let claim = Claim::new(Verb::HAVE, "high subject cardinality", step)
            .run(Command::new("nats stream info {stream}"))
            .then(how_to_shrink(stream.role()?))
            .detail(format!("{subjects} (threshold {many})"))
            .afterwards(
                Phrase::from("to find the cause, check which subjects were published to ")
                    .subject(),
            );
        let summary = format!(
            "the stream has {subjects} in {} (threshold {many})",
            quantity(messages, "message", "messages")
        );
        Bad::new(Severity::Warning, claim, summary).into()
    }
}
