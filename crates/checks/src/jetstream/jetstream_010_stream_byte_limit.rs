//! `JETSTREAM_010`: a stream is at or near `max_bytes`.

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
    code: "JETSTREAM_010",
    slug: "stream-byte-limit",
    title: "a stream is at or near max_bytes",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&NEAR],
    scan: scan::<StreamByteLimit>()
        .finds(Trouble::StreamFull)
        .or_by_kind(&[("near", Trouble::StreamFilling)])
        .marks("limit"),
    page: include_str!("jetstream_010_stream_byte_limit.md"),
    ..ON_STREAMS
};

static NEAR: Threshold =
    Threshold::percent("near", 90, "share of max_bytes at which it is reported");

struct StreamByteLimit;

impl RowCheck for StreamByteLimit {
    type Table = Stream;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::BYTES.declared(),
        stream::MAX_BYTES.declared(),
        stream::MESSAGES.declared(),
        stream::DISCARD.declared(),
        stream::RETENTION.declared(),
        stream::SEALED.declared(),
        stream::MIRROR.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let (used, most) = (stream.get(stream::BYTES)?, stream.get(stream::MAX_BYTES)?);
        // A refused message never fills the last bytes, so less room than one message is full.
        let average = used / stream.get(stream::MESSAGES)?.max(1);
        let room = u64::try_from(most).unwrap_or(0).saturating_sub(used);
        let (is_full, reading) = (room < average, |used| Reading::bytes("stream size", used));
        let limit = Limit { used, most, is_full, unit: "bytes", setting: "max_bytes", reading };
        limit.judge(stream, &NEAR, past, at)
    }
}
