//! `JETSTREAM_024`: the message count of a stream has reached a threshold in its metadata.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::count::Counted;
use crate::kit::{Judged, ON_STREAMS, RowCheck, Seen, monitor, scan};
use crate::report::Severity;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_024",
    slug: "message-count",
    title: "the message count of a stream has reached a threshold in its metadata",
    severity: Severity::Critical,
    category: "Saturation",
    scan: scan::<MessageCount>().finds(Trouble::StreamSize).marks("messages"),
    page: include_str!("jetstream_024_message_count.md"),
    ..ON_STREAMS
};

struct MessageCount;

impl RowCheck for MessageCount {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] =
        &[stream::MESSAGES.declared(), stream::METADATA.declared()];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let counted = Counted {
            count: stream.get(stream::MESSAGES)?,
            unit: ("message", "messages"),
            warn: &monitor::MSGS_WARN,
            critical: &monitor::MSGS_CRITICAL,
            alone_is_most: false,
        };
        counted.judge(stream, at)
    }
}
