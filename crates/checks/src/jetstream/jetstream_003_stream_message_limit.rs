//! `JETSTREAM_003`: a stream is at or near `max_msgs`.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, stream};

use super::limit::Past;
use crate::check::Check;
use crate::internal::Trouble;
use crate::jetstream::limit::Limit;
use crate::kit::{Judged, ON_STREAMS, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Judging, Reading};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_003",
    slug: "stream-message-limit",
    title: "a stream is at or near max_msgs",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&NEAR],
    scan: scan::<StreamMessageLimit>()
        .finds(Trouble::StreamFull)
        .or_by_kind(&[("near", Trouble::StreamFilling)])
        .marks("limit"),
    page: include_str!("jetstream_003_stream_message_limit.md"),
    ..ON_STREAMS
};

static NEAR: Threshold =
    Threshold::percent("near", 90, "share of max_msgs at which it is reported");

struct StreamMessageLimit;

impl RowCheck for StreamMessageLimit {
    type Table = Stream;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::MESSAGES.declared(),
        stream::MAX_MSGS.declared(),
        stream::DISCARD.declared(),
        stream::RETENTION.declared(),
        stream::SEALED.declared(),
        stream::MIRROR.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let (used, most) = (stream.get(stream::MESSAGES)?, stream.get(stream::MAX_MSGS)?);
        let is_full = u64::try_from(most).is_ok_and(|most| used >= most);
        let reading = |used| Reading::count("messages", used);
        let limit = Limit { used, most, is_full, unit: "messages", setting: "max_msgs", reading };
        limit.judge(stream, &NEAR, past, at)
    }
}
