//! `HINT_011`: io.nats.monitor metadata of a stream or consumer has no effect.

use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, stream};
use nats_hindsight_model::rows::{Declared, Labels};
use serde_json::{Map, Value};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, monitor, scan_both};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_011",
    slug: "monitor-metadata-ineffective",
    title: "io.nats.monitor metadata of a stream or consumer has no effect",
    severity: Severity::Info,
    category: "Consistency",
    subject: "stream, consumer, server",
    scan: scan_both::<OfStreams, OfConsumers>().finds(Trouble::Configuration).role(Role::Advice),
    page: include_str!("hint_011_monitor_metadata_ineffective.md"),
    ..ON_STREAMS
};

const COLUMNS: &[&Declared] = &[
    stream::METADATA.declared(),
    stream::MIRROR.declared(),
    stream::SOURCES.declared(),
    consumer::METADATA.declared(),
];

struct OfStreams;

impl RowCheck for OfStreams {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = COLUMNS;

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), _: &Judging<'_>) -> Judged {
        // All replicas have the same configuration, so any of them can tell it.
        let row = stream.any_row()?;
        let metadata = row.get(stream::METADATA)?;
        let mut wrong = monitor::ineffective(&metadata, &monitor::OF_STREAMS);
        if row.get(stream::MIRROR)?.is_empty() && row.get(stream::SOURCES)?.is_empty() {
            let of_copies = [&monitor::LAG, &monitor::SEEN].into_iter();
            let set = of_copies.filter(|key| key.set_in(&metadata).is_some());
            wrong.extend(set.map(|key| (key.name(), "needs a mirror or sources")));
        }
        judged(&metadata, &wrong, stream::METADATA.declared())
    }
}

struct OfConsumers;

impl RowCheck for OfConsumers {
    type Table = Consumer;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = COLUMNS;

    fn judge(consumer: &Seen<'_, Consumer>, (): &mut (), _: &Judging<'_>) -> Judged {
        let metadata = consumer.get(consumer::METADATA)?;
        let wrong = monitor::ineffective(&metadata, &monitor::OF_CONSUMERS);
        judged(&metadata, &wrong, consumer::METADATA.declared())
    }
}

fn judged(metadata: &Labels, wrong: &[(&str, &str)], column: &'static Declared) -> Judged {
    let Some((key, why)) = wrong.first() else {
        let is_used = monitor::is_in(metadata);
        return Ok(if is_used { Outcome::Ok } else { Outcome::NotApplicable });
    };
    let step = Phrase::from("correct the io.nats.monitor keys in the metadata of ").subject();
    let full = |key: &str| format!("{}{key}", monitor::PREFIX);
    // The reasons are values of the details, which programs may compare, so only the sentences drop the backticks.
    let plain = |why: &str| why.replace('`', "");
    let claim = Claim::new(Verb::HAVE, "monitoring metadata without effect", step)
        .detail(Phrase::default().name(&full(key)).text(" ").text(&plain(why)));
    let all: Vec<String> =
        wrong.iter().map(|(key, why)| format!("{} {}", full(key), plain(why))).collect();
    let keys: Map<String, Value> =
        wrong.iter().map(|(key, why)| ((*key).to_owned(), (*why).into())).collect();
    Bad::new(Severity::Info, claim, all.join("; "))
        .columns(vec![column])
        .detail("ineffective", keys)
        .into()
}
