//! `OPT_COST_001`: an inactive stream has three or more replicas.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, Stream, consumer, jetstream, stream};

use super::unused::is_unwritten;
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Gain, Judged, ON_STREAMS, Outcome, RowCheck, Seen, idle_ms, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_COST_001",
    slug: "over-replicated-inactive-stream",
    title: "an inactive stream has three or more replicas",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&IDLE_AFTER],
    scan: scan::<OverReplicatedInactiveStream>().finds(Trouble::StreamDesign).role(Role::Advice),
    page: include_str!("opt_cost_001_over_replicated_inactive_stream.md"),
    ..ON_STREAMS
};

static IDLE_AFTER: Threshold = Threshold::seconds(
    "idle_after",
    30 * 86_400,
    "time without a new message after which a stream counts as inactive",
);

struct OverReplicatedInactiveStream;

impl RowCheck for OverReplicatedInactiveStream {
    type Table = Stream;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        stream::REPLICAS.declared(),
        stream::BYTES.declared(),
        stream::LAST_TS.declared(),
        stream::CREATED.declared(),
        stream::SEALED.declared(),
        consumer::DELIVERED_AT.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
    ];

    fn judge(stream: &Seen<'_, Stream>, (): &mut (), at: &Judging<'_>) -> Judged {
        let (row, limit) = (stream.row()?, at.settings.millis(&IDLE_AFTER));
        if stream.get(stream::SEALED)? || stream.role()?.holds_state() {
            return Ok(Outcome::NotApplicable);
        }
        let replicas = row.get(stream::REPLICAS)?;
        let is_read =
            || row.below::<Consumer>().any(|it| idle_ms(&it).is_some_and(|idle| idle < limit));
        if replicas < 3 || !is_unwritten(&row, limit)? || is_read() {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("if ")
            .subject()
            .text(" must be kept, back it up and reduce it to one replica. It is then offline whenever that server is, and is lost with its storage");
        let claim = Claim::new(Verb::HAVE, format!("{replicas} replicas without traffic"), step)
            .run(Command::new("nats stream info {stream}"))
            .together("replicas without traffic");
        Bad::of(Severity::Info, claim)
            .gain(row.get(stream::BYTES)?.saturating_mul(replicas - 1), Gain::Bytes)
            .into()
    }
}
