//! `OPT_IDLE_003`: a pull consumer has unprocessed messages and no client.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream, stream};

use super::unused::{abandoned, is_meant_to_run, last_delivery};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, Still, consumer_clock, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::Judging;

pub(super) static CHECK: Check = Check {
    code: "OPT_IDLE_003",
    slug: "inactive-consumer",
    title: "a pull consumer has unprocessed messages and no client",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&IDLE_AFTER],
    scan: scan::<InactiveConsumer>().misses_clients().finds(Trouble::Idle).role(Role::Advice),
    page: include_str!("opt_idle_003_inactive_consumer.md"),
    ..ON_CONSUMERS
};

static IDLE_AFTER: Threshold = Threshold::seconds(
    "idle_after",
    7 * 86_400,
    "time without a delivery after which a consumer counts as inactive",
);

struct InactiveConsumer;

impl RowCheck for InactiveConsumer {
    type Table = Consumer;
    type Past = Still;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::WAITING.declared(),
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

    fn judge(seen: &Seen<'_, Consumer>, still: &mut Still, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        if !is_meant_to_run(&row)? || !row.get(consumer::DELIVER_SUBJECT)?.is_empty() {
            return Ok(Outcome::NotApplicable);
        }
        let now = consumer_clock(&row)?;
        let since = still.look(
            (row.get(consumer::DELIVERED)?, last_delivery(&row)),
            now,
            at.settings.millis(&IDLE_AFTER),
        );
        if row.get(consumer::PENDING)? == 0 || row.get(consumer::WAITING)? > 0 {
            return Ok(Outcome::Ok);
        }
        since?.map_or(Ok(Outcome::Ok), |since| abandoned(seen, "inactive", (since, now))?.into())
    }
}
