//! `JETSTREAM_019`: a stream has fewer sources than its min-sources threshold.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, source, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::count::differs;
use crate::jetstream::origin::{listed, sources};
use crate::kit::monitor::{self, Key, Watch, Watched};
use crate::kit::{Judged, ON_STREAMS, Outcome, Seen, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_019",
    slug: "min-sources",
    title: "a stream has fewer sources than its min-sources threshold",
    severity: Severity::Critical,
    category: "Health",
    scan: scan::<Watched<MinSources>>().finds(Trouble::Configuration),
    page: include_str!("jetstream_019_min_sources.md"),
    ..ON_STREAMS
};

struct MinSources;

impl Watch for MinSources {
    type Of = Stream;
    type Past = ();
    const KEY: &'static Key = &monitor::MIN_SOURCES;
    const COLUMNS: &'static [&'static Declared] =
        &[stream::METADATA.declared(), stream::SOURCES.declared(), source::NAME.declared()];

    fn judge(stream: &Seen<'_, Stream>, limit: u64, (): &mut (), at: &Judging<'_>) -> Judged {
        let sources = sources(&stream.row()?)?;
        let count = sources.len() as u64;
        at.measure(stream.subject(), Self::KEY.reading("sources", count, limit));
        if count >= limit {
            return Ok(Outcome::Ok);
        }
        listed(stream, &sources, differs(("source", "sources"), count, (Self::KEY, limit))).into()
    }
}
