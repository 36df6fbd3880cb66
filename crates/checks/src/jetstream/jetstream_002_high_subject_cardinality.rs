//! `JETSTREAM_002`: a stream has very many subjects.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_002",
    slug: "high-subject-cardinality",
    title: "a stream has very many subjects",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SUBJECTS],
    scan: scan::<HighSubjectCardinality>(),
    page: include_str!("jetstream_002_high_subject_cardinality.md"),
    ..ON_STREAMS
};

static SUBJECTS: Threshold =
    Threshold::count("subjects", 1_000_000, "a stream with so many subjects is a finding");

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
        if subjects < many {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("look for ids or times in the subjects of ").subject();
        let claim =
            Claim::new(Verb::HAVE, "very many subjects", step).detail(format!("{subjects}"));
        let summary = format!("{subjects} subjects among {messages} messages");
        Bad::new(Severity::Warning, claim, summary).into()
    }
}
