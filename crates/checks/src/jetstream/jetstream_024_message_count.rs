//! `JETSTREAM_024`: a stream has more or fewer messages than its owner wants.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::jetstream::count::Counted;
use crate::kit::{Judged, ON_STREAMS, RowCheck, Seen, monitor, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_024",
    slug: "message-count",
    title: "a stream has more or fewer messages than its owner wants",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<MessageCount>(),
    page: include_str!("jetstream_024_message_count.md"),
    ..ON_STREAMS
};

struct MessageCount;

impl RowCheck for MessageCount {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::MESSAGES.declared(), stream::METADATA.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), _: &Judging<'_>) -> Judged {
        let counted = Counted {
            count: stream.get(stream::MESSAGES)?,
            unit: "messages",
            warn: &monitor::MSGS_WARN,
            critical: &monitor::MSGS_CRITICAL,
            alone_is_most: false,
        };
        counted.judge(stream)
    }
}
