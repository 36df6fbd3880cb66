//! `JETSTREAM_025`: the subject count of a stream has reached a threshold in its metadata.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::count::Counted;
use crate::kit::{Judged, ON_STREAMS, RowCheck, Seen, monitor, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_025",
    slug: "subject-count",
    title: "the subject count of a stream has reached a threshold in its metadata",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<SubjectCount>().finds(Trouble::StreamSize),
    page: include_str!("jetstream_025_subject_count.md"),
    ..ON_STREAMS
};

struct SubjectCount;

impl RowCheck for SubjectCount {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::SUBJECT_COUNT.declared(), stream::METADATA.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let counted = Counted {
            count: stream.get(stream::SUBJECT_COUNT)?,
            unit: ("subject", "subjects"),
            warn: &monitor::SUBJECTS_WARN,
            critical: &monitor::SUBJECTS_CRITICAL,
            alone_is_most: true,
        };
        counted.judge(stream, at)
    }
}
