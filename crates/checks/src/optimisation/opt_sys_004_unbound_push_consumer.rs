//! `OPT_SYS_004`: a push consumer has unprocessed messages and no subscriber.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream, stream};

use super::unused::{abandoned, is_meant_to_run, last_delivery};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Always, Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, consumer_clock, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Judging, millis_between};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_004",
    slug: "unbound-push-consumer",
    title: "a push consumer has unprocessed messages and no subscriber",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&ABSENT],
    scan: scan::<UnboundPushConsumer>().misses_clients().finds(Trouble::Idle).role(Role::Advice),
    page: include_str!("opt_sys_004_unbound_push_consumer.md"),
    ..ON_CONSUMERS
};

static ABSENT: Threshold =
    Threshold::seconds("absent", 300, "time without a subscriber after which it is reported");

struct UnboundPushConsumer;

impl RowCheck for UnboundPushConsumer {
    type Table = Consumer;
    type Past = Always;
    const TOLD_BY: &'static [&'static str] = &["HINT_038"];
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::PUSH_BOUND.declared(),
        consumer::PENDING.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::CREATED.declared(),
        consumer::DELIVER_SUBJECT.declared(),
        consumer::DURABLE.declared(),
        consumer::PAUSED.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
        stream::RETENTION.declared(),
        stream::BYTES.declared(),
        stream::MESSAGES.declared(),
        stream::REPLICAS.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, always: &mut Always, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        // Text of the `nats` tool does not say whether it is durable, but an ephemeral one would be gone by then.
        let should_run =
            is_meant_to_run(&row).unwrap_or_else(|_| !row.get(consumer::PAUSED).unwrap_or(false));
        if row.get(consumer::DELIVER_SUBJECT)?.is_empty() || !should_run {
            return Ok(Outcome::NotApplicable);
        }
        let is_unbound = !seen.reported(consumer::PUSH_BOUND)? && row.get(consumer::PENDING)? > 0;
        let (now, absent) = (consumer_clock(&row)?, at.settings.millis(&ABSENT));
        let watched = always.look(is_unbound, (absent, 2), at);
        let known =
            last_delivery(&row).filter(|last| is_unbound && millis_between(*last, now) >= absent);
        let since = if known.is_some() { known } else { watched? };
        since.map_or(Ok(Outcome::Ok), |since| {
            abandoned(seen, "without a subscriber", (since, now))?.into()
        })
    }
}
