//! `CONSUMER_005`: a consumer stands behind the end of its stream.

use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, jetstream, stream};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::kit::{Bad, Hidden, Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, idle_ms, scan};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Reason, Suspicion, Verb};

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_005",
    slug: "consumer-ahead-of-stream",
    title: "a consumer stands behind the end of its stream",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<ConsumerAheadOfStream>(),
    page: include_str!("consumer_005_consumer_ahead_of_stream.md"),
    ..ON_CONSUMERS
};

/// The leaders of a stream and of its consumer are asked at different moments, up to so many milliseconds
/// apart. What was delivered between them is traffic.
const TRAFFIC_MS: i64 = 5000;

struct ConsumerAheadOfStream;

impl RowCheck for ConsumerAheadOfStream {
    type Table = Consumer;
    /// Where it stood, if that was ahead.
    type Past = Option<u64>;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        stream::LAST_SEQ.declared(),
        stream::MESSAGES.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Option<u64>, _: &Judging<'_>) -> Judged {
        let (row, stream) = (seen.row()?, seen.stream()?);
        let (place, last) = (row.get(consumer::DELIVERED_SEQ)?, stream.get(stream::LAST_SEQ)?);
        let before = past.take();
        // A consumer that starts at a later message stands there before it delivers anything.
        if place <= last || row.get(consumer::DELIVERED)? == 0 || is_delivering(&row) {
            return Ok(Outcome::Ok);
        }
        *past = Some(place);
        if before != Some(place) && !is_empty(&stream)? {
            let what = format!("at sequence {place}, ahead of a stream that ends at {last}");
            let proof = "run `nats consumer info`, and `nats stream info` after it; the stream may have grown in between";
            return Err(Hidden::from(Reason::FirstEpoch).suspecting(Suspicion::new(
                Verb::BE,
                what,
                proof,
            )));
        }
        let step = Phrase::from("make ").subject().text(" anew, or it skips new messages");
        let claim = Claim::new(Verb::BE, "ahead of its stream", step)
            .detail(format!("at {place}, the stream ends at {last}"))
            .then("find out how the stream lost its messages: a container without a volume?");
        let summary = format!("it delivered up to message {place}, and the stream ends at {last}");
        let columns = [stream::LAST_SEQ.declared(), stream::MESSAGES.declared()];
        Bad::new(Severity::Critical, claim, summary)
            .detail("ahead", place - last)
            .facts(seen.stream_facts(&columns))
            .explained_by(seen.stream_subject().map(|stream| ("HINT_009", stream)))
            .into()
    }
}

fn is_delivering(row: &Row<'_, Consumer>) -> bool {
    idle_ms(row).is_some_and(|idle| idle < TRAFFIC_MS)
}

fn is_empty(stream: &Row<'_, Stream>) -> Result<bool, Hidden> {
    Ok(stream.get(stream::LAST_SEQ)? == 0 || stream.get(stream::MESSAGES)? == 0)
}
