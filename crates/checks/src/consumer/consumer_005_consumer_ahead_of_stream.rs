//! `CONSUMER_005`: a consumer is ahead of its stream.

use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, jetstream, stream};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Hidden, Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, idle_ms, scan};
use crate::logged;
use crate::report::Severity;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "CONSUMER_005",
    slug: "consumer-ahead-of-stream",
    title: "a consumer is ahead of its stream",
    severity: Severity::Critical,
    category: "Consistency",
    scan: scan::<ConsumerAheadOfStream>()
        .and_logs(logged::health::consumer_ahead)
        .finds(Trouble::ConsumerAhead),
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
        jetstream::CONFIG.declared(),
        stream::REPLICAS.declared(),
        stream::LAST_SEQ.declared(),
        stream::MESSAGES.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Option<u64>, at: &Judging<'_>) -> Judged {
        let (row, stream) = (seen.row()?, seen.stream()?);
        let (place, last) = (row.get(consumer::DELIVERED_SEQ)?, stream.get(stream::LAST_SEQ)?);
        let before = past.take();
        // The leader of the stream may have been read long before. The replica beside the consumer was read with it.
        let beside =
            row.above::<Stream>().get(stream::LAST_SEQ).ok().filter(|_| seen.has_only_state());
        let last = last.max(beside.unwrap_or(0));
        let has_delivered = row.get(consumer::DELIVERED).is_ok_and(|delivered| delivered > 0);
        let ahead = if has_delivered { place.saturating_sub(last) } else { 0 };
        at.measure(seen.subject(), Reading::count("sequences ahead of the stream", ahead));
        // A consumer that starts at a later message stands there before it delivers anything.
        if place <= last || row.get(consumer::DELIVERED)? == 0 || is_delivering(&row) {
            return Ok(Outcome::Ok);
        }
        *past = Some(place);
        if before != Some(place) && seen.has_only_state() {
            return Err(Reason::HistoryShort.into());
        }
        let (at_sequence, end) = (number(place), number(last));
        if before != Some(place) && !is_empty(&stream)? && !seen.is_told_with_stream() {
            let what = format!("at sequence {at_sequence}, ahead of a stream that ends at {end}");
            let proof = "run `nats consumer info`, and `nats stream info` after it; the stream may have grown in between";
            return Err(Hidden::from(Reason::FirstEpoch).suspecting(Suspicion::new(
                Verb::BE,
                what,
                proof,
            )));
        }
        let step = Phrase::from("save the configuration of ")
            .subject()
            .text(" and recreate the consumer, or it may skip new messages. This loses its position, so processed messages may be delivered again");
        let claim = Claim::new(Verb::BE, "ahead of its stream", step)
            .run(Command::new("nats consumer info {stream} {consumer} --json"))
            .then("find out how the stream lost messages, for example through a store_dir that is not on a persistent volume")
            .run(Command::new("nats stream info {stream}"))
            .detail(format!("delivered up to sequence {at_sequence}, last sequence of the stream {end}"))
            .afterwards("to find the cause, search the server logs for \"Starting restore for stream\"");
        let summary = format!(
            "the consumer has delivered up to stream sequence {at_sequence}, but the stream ends at {end}"
        );
        let columns = [stream::LAST_SEQ.declared(), stream::MESSAGES.declared()];
        Bad::new(Severity::Critical, claim, summary)
            .detail("ahead", place - last)
            .facts(seen.stream_facts(&columns))
            .into()
    }
}

fn is_delivering(row: &Row<'_, Consumer>) -> bool {
    idle_ms(row).is_some_and(|idle| idle < TRAFFIC_MS)
}

fn is_empty(stream: &Row<'_, Stream>) -> Result<bool, Hidden> {
    Ok(stream.get(stream::LAST_SEQ)? == 0 || stream.get(stream::MESSAGES)? == 0)
}
