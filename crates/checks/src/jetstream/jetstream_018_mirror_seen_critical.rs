//! `JETSTREAM_018`: a source has not been seen within the seen-critical threshold of a stream.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Stream;

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::jetstream_015_mirror_silent::silent;
use crate::jetstream::origin::{self, Known};
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Judged, ON_STREAMS, Seen, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_018",
    slug: "mirror-seen-critical",
    title: "a source has not been seen within the seen-critical threshold of a stream",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<Watched<MirrorSeen>>().finds(Trouble::Sourcing),
    page: include_str!("jetstream_018_mirror_seen_critical.md"),
    ..ON_STREAMS
};

struct MirrorSeen;

impl Watch for MirrorSeen {
    type Of = Stream;
    type Past = Known;
    const KEY: &'static Key = &monitor::SEEN;
    const COLUMNS: &'static [&'static Declared] = origin::COLUMNS;

    fn judge(
        stream: &Seen<'_, Stream>,
        limit_ns: u64,
        known: &mut Known,
        at: &Judging<'_>,
    ) -> Judged {
        silent(stream, known, (limit_ns, Some(Self::KEY)), at)
    }
}
