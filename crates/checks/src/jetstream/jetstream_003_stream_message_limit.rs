//! `JETSTREAM_003`: a stream is near its limit of messages, and that does harm.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use crate::check::Check;
use crate::jetstream::limit::Limit;
use crate::kit::{Judged, ON_STREAMS, Open, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_003",
    slug: "stream-message-limit",
    title: "a stream is near its limit of messages",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&NEAR],
    scan: scan::<StreamMessageLimit>(),
    page: include_str!("jetstream_003_stream_message_limit.md"),
    ..ON_STREAMS
};

static NEAR: Threshold =
    Threshold::percent("near", 90, "share of the limit from which on it is a finding");

struct StreamMessageLimit;

impl RowCheck for StreamMessageLimit {
    type Table = Stream;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::MESSAGES.declared(),
        stream::MAX_MSGS.declared(),
        stream::DISCARD.declared(),
        stream::RETENTION.declared(),
        stream::SEALED.declared(),
        stream::MIRROR.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let (used, most) = (stream.get(stream::MESSAGES)?, stream.get(stream::MAX_MSGS)?);
        let is_full = u64::try_from(most).is_ok_and(|most| used >= most);
        let limit = Limit { used, most, is_full, unit: "messages" };
        limit.judge(stream, &NEAR, open, at)
    }
}
