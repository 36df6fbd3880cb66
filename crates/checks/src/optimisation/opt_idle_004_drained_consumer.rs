//! `OPT_IDLE_004`: a consumer of an inactive stream has nothing left to process.

use nats_hindsight_model::assets::{ConsumerRole, StreamRole};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream, stream};

use super::unused::is_unwritten;
use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Bad, Gain, Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, idle_ms, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_IDLE_004",
    slug: "drained-consumer",
    title: "a consumer of an inactive stream has nothing left to process",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&IDLE_AFTER],
    scan: scan::<DrainedConsumer>().finds(Trouble::Idle).role(Role::Advice),
    page: include_str!("opt_idle_004_drained_consumer.md"),
    ..ON_CONSUMERS
};

static IDLE_AFTER: Threshold = Threshold::seconds(
    "idle_after",
    30 * 86_400,
    "time without a new message after which a stream counts as inactive",
);

struct DrainedConsumer;

impl RowCheck for DrainedConsumer {
    type Table = Consumer;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::PENDING.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::DURABLE.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        stream::LAST_TS.declared(),
        stream::CREATED.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, (): &mut (), at: &Judging<'_>) -> Judged {
        let (row, stream, limit) = (seen.row()?, seen.stream()?, at.settings.millis(&IDLE_AFTER));
        if ConsumerRole::of(&row)? != ConsumerRole::Durable || StreamRole::of(&stream).holds_state()
        {
            return Ok(Outcome::NotApplicable);
        }
        let has_work = row.get(consumer::PENDING)? > 0 || row.get(consumer::ACK_PENDING)? > 0;
        if has_work
            || !is_unwritten(&stream, limit)?
            || idle_ms(&row).is_some_and(|idle| idle < limit)
        {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("check whether any application still needs ").subject();
        let claim = Claim::new(Verb::BE, "drained", step)
            .run(Command::new("nats consumer info {stream} {consumer}"))
            .detail("it has processed everything, and its stream gets no new messages")
            .related(Relation::Implicated, seen.stream_subject());
        Bad::of(Severity::Info, claim)
            .gain(1, Gain::Consumers)
            .facts(seen.stream_facts(&[stream::LAST_TS.declared()]))
            .into()
    }
}
