//! `JETSTREAM_011`: a stream is near its limit of consumers.

use std::collections::BTreeSet;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, stream};
use smol_str::SmolStr;

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_STREAMS, Open, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "JETSTREAM_011",
    slug: "stream-consumer-limit",
    title: "a stream is near its limit of consumers",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&NEAR],
    scan: scan::<StreamConsumerLimit>(),
    page: include_str!("jetstream_011_stream_consumer_limit.md"),
    ..ON_STREAMS
};

static NEAR: Threshold =
    Threshold::percent("near", 90, "a stream with this share of its consumers is a finding");

struct StreamConsumerLimit;

impl RowCheck for StreamConsumerLimit {
    type Table = Stream;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] =
        &[stream::MAX_CONSUMERS.declared(), consumer::NAME.declared()];

    fn judge(stream: &Seen<'_, Stream>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let most = stream.any_row()?.get(stream::MAX_CONSUMERS)?;
        if most <= 0 {
            *open = Open::default();
            return Ok(Outcome::NotApplicable);
        }
        // Each server tells only the consumers of which it has a replica.
        let (replicas, missing) = stream.replicas();
        let consumers = replicas.iter().flat_map(|(_, row)| row.below::<Consumer>());
        let names = consumers.map(|row| row.get(consumer::NAME));
        let names: BTreeSet<SmolStr> = names.collect::<Result<_, _>>()?;
        let judged = Level::of(names.len() as u64, most).judge(&NEAR, open, at, |level| {
            let step = Phrase::from("remove consumers of ")
                .subject()
                .text(" that nobody uses, or raise max_consumers");
            let is_full = level.percent() >= 100;
            let what =
                if is_full { "at its limit of consumers" } else { "near its limit of consumers" };
            let claim =
                Claim::new(Verb::BE, what, step).detail(format!("{} of {most}", names.len()));
            Bad::new(Severity::Warning, claim, level.in_words("consumers"))
                .detail("consumers", names.len())
        });
        match (judged, missing) {
            (Ok(Outcome::Ok), Some(hidden)) => Err(hidden),
            (judged, _) => judged,
        }
    }
}
