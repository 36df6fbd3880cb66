//! `JETSTREAM_025`: a stream has more or fewer subjects than its owner wants.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::jetstream::count::Counted;
use crate::kit::{Judged, ON_STREAMS, RowCheck, Seen, monitor, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_025",
    slug: "subject-count",
    title: "a stream has more or fewer subjects than its owner wants",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<SubjectCount>(),
    page: include_str!("jetstream_025_subject_count.md"),
    ..ON_STREAMS
};

struct SubjectCount;

impl RowCheck for SubjectCount {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::SUBJECT_COUNT.declared(), stream::METADATA.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), _: &Judging<'_>) -> Judged {
        let counted = Counted {
            count: stream.get(stream::SUBJECT_COUNT)?,
            unit: "subjects",
            warn: &monitor::SUBJECTS_WARN,
            critical: &monitor::SUBJECTS_CRITICAL,
            alone_is_most: true,
        };
        counted.judge(stream)
    }
}
