//! `OPT_BALANCE_007`: the leader of a stream also leads most of its consumers.

use nats_hindsight_model::assets::effective;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Stream, consumer, stream};

use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Bad, Judged, ON_STREAMS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_007",
    slug: "stream-consumer-co-location",
    title: "the leader of a stream also leads most of its consumers",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&CONSUMERS],
    scan: scan::<StreamConsumerCoLocation>().finds(Trouble::LeaderSkew).role(Role::Advice),
    page: include_str!("opt_balance_007_stream_consumer_co_location.md"),
    ..ON_STREAMS
};

static CONSUMERS: Threshold =
    Threshold::count("consumers", 10, "replicated consumers from which a stream is judged");

struct StreamConsumerCoLocation;

impl RowCheck for StreamConsumerCoLocation {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::LEADER.declared(),
        stream::REPLICAS.declared(),
        stream::CONSUMERS.declared(),
        consumer::REPLICAS.declared(),
        consumer::GROUP.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let least = at.settings.count(&CONSUMERS);
        let replicas = stream.get(stream::REPLICAS)?;
        if replicas < 2 || stream.has_fewer_consumers(least)? {
            return Ok(Outcome::NotApplicable);
        }
        let mut consumers = stream.consumers()?;
        consumers.retain(|(_, one)| {
            effective::consumer_replicas(one).is_some_and(|replicas| replicas > 1)
                && one.text(consumer::GROUP).is_some()
        });
        let (leader, all) = (stream.get(stream::LEADER)?, consumers.len() as u64);
        if all < least {
            return Ok(Outcome::NotApplicable);
        }
        let led = consumers.iter().filter(|(told, _)| *told.server() == leader).count() as u64;
        if led * 2 <= all || led.saturating_mul(replicas) < all * 2 {
            return Ok(Outcome::Ok);
        }
        let step =
            Phrase::from("let ").name(&leader).text(" step down from some consumers of ").subject();
        let claim = Claim::new(Verb::HAVE, "most of its consumer leaders on its own leader", step)
            .run(Command::new("nats consumer report {stream}"))
            .detail(Phrase::from(format!("{} of {} on ", number(led), number(all))).name(&leader))
            .related(Relation::RunsOn, [stream.attendance().seat(&leader)]);
        Bad::of(Severity::Info, claim).detail("led", led).detail("replicated", all).into()
    }
}
