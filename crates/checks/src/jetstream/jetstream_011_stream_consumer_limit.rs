//! `JETSTREAM_011`: a stream is at or near `max_consumers`.

use std::collections::BTreeSet;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{
    Consumer, JetStream, Stream, consumer, jetstream, stream,
};
use smol_str::SmolStr;

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_STREAMS, Open, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_011",
    slug: "stream-consumer-limit",
    title: "a stream is at or near max_consumers",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&NEAR],
    scan: scan::<StreamConsumerLimit>(),
    page: include_str!("jetstream_011_stream_consumer_limit.md"),
    ..ON_STREAMS
};

static NEAR: Threshold =
    Threshold::percent("near", 90, "share of max_consumers at which it is reported");

struct StreamConsumerLimit;

impl RowCheck for StreamConsumerLimit {
    type Table = Stream;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        stream::MAX_CONSUMERS.declared(),
        consumer::NAME.declared(),
        jetstream::DEFAULT_MAX_CONSUMERS.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let row = stream.any_row()?;
        let most = match row.get(stream::MAX_CONSUMERS)? {
            own @ 1.. => own,
            _ => row.above::<JetStream>().get(jetstream::DEFAULT_MAX_CONSUMERS)?,
        };
        if most <= 0 {
            *open = Open::default();
            return Ok(Outcome::NotApplicable);
        }
        // Each server tells only the consumers of which it has a replica.
        let (replicas, missing) = stream.replicas();
        let consumers = replicas.iter().flat_map(|(_, row)| row.below::<Consumer>());
        let names = consumers.map(|row| row.get(consumer::NAME));
        let names: BTreeSet<SmolStr> = names.collect::<Result<_, _>>()?;
        let consumers = (|used| Reading::count("consumers", used), "max_consumers");
        let level = Level::of(names.len() as u64, most).measured(stream.subject(), consumers, at);
        let judged = level.judge(&NEAR, open, at, |level| {
            let step = Phrase::from("find unused consumers of ").subject().text(" and delete them");
            let what = if level.percent() >= 100 { "at max_consumers" } else { "near max_consumers" };
            let used = level.of_limit("consumers");
            let claim = Claim::new(Verb::BE, what, step)
                .run(Command::new("nats consumer report {stream}"))
                .detail(used.as_str())
                .afterwards(Phrase::from("to find the cause, check which applications created consumers on ").subject());
            let summary = format!("the stream has {used} that max_consumers allows; at the limit, new consumers are rejected");
            Bad::new(Severity::Warning, claim, summary)
                .detail("consumers", names.len())
        });
        match (judged, missing) {
            (Ok(Outcome::Ok), Some(hidden)) => Err(hidden),
            (judged, _) => judged,
        }
    }
}
