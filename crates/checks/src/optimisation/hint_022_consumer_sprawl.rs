//! `HINT_022`: a stream has many unused durable consumers with similar names.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, consumer, jetstream, stream};

use super::unused::{is_meant_to_run, last_delivery};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Gain, Judged, ON_STREAMS, Outcome, RowCheck, Seen, consumer_clock, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};
use crate::words::{family, quantity};

pub(super) static CHECK: Check = Check {
    code: "HINT_022",
    slug: "consumer-sprawl",
    title: "a stream has many unused durable consumers with similar names",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&CONSUMERS, &IDLE_AFTER],
    scan: scan::<ConsumerSprawl>().finds(Trouble::ConsumerLeak).role(Role::Advice),
    page: include_str!("hint_022_consumer_sprawl.md"),
    ..ON_STREAMS
};

static CONSUMERS: Threshold = Threshold::count(
    "consumers",
    100,
    "unused consumers of one family of names at which it is reported",
);

static IDLE_AFTER: Threshold = Threshold::seconds(
    "idle_after",
    86_400,
    "time without a delivery after which a consumer counts as unused",
);

struct ConsumerSprawl;

impl RowCheck for ConsumerSprawl {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::CONSUMERS.declared(),
        consumer::NAME.declared(),
        consumer::CREATED.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::DURABLE.declared(),
        consumer::PAUSED.declared(),
        consumer::WAITING.declared(),
        consumer::PUSH_BOUND.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let least = at.settings.count(&CONSUMERS);
        if stream.has_fewer_consumers(least)? {
            return Ok(Outcome::Ok);
        }
        let mut families: BTreeMap<String, Vec<_>> = BTreeMap::new();
        for (told, one) in stream.consumers()? {
            let now = consumer_clock(&one)?;
            let is_old = last_delivery(&one)
                .or(one.get(consumer::CREATED).ok())
                .is_some_and(|last| millis_between(last, now) >= at.settings.millis(&IDLE_AFTER));
            if is_old
                && is_meant_to_run(&one)?
                && one.get(consumer::WAITING)? == 0
                && !one.get(consumer::PUSH_BOUND)?
            {
                families.entry(family(&one.get(consumer::NAME)?)).or_default().push((told, one));
            }
        }
        let largest = families.into_iter().max_by_key(|(_, all)| all.len());
        let Some((name, all)) = largest.filter(|(_, all)| all.len() as u64 >= least) else {
            return Ok(Outcome::Ok);
        };
        let count = all.len() as u64;
        let step = Phrase::from("find the application that creates consumers named ")
            .name(&name)
            .text(", and give it one name or an inactive_threshold, after which an unused consumer is deleted and loses its position");
        let claim = Claim::new(
            Verb::HAVE,
            quantity(count, "unused durable consumer", "unused durable consumers"),
            step,
        )
        .run(Command::new("nats consumer report {stream}"))
        .together("many unused durable consumers")
        .detail(Phrase::from("named ").name(&name));
        let facts = all.iter().take(3).flat_map(|(told, one)| {
            told.facts(one, &[consumer::NAME.declared(), consumer::CREATED.declared()])
        });
        let severity = if count >= WARNING_FROM { Severity::Warning } else { Severity::Info };
        Bad::of(severity, claim)
            .detail("family", name)
            .gain(count, Gain::Consumers)
            .facts(facts)
            .into()
    }
}

const WARNING_FROM: u64 = 1000;
