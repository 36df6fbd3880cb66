//! `OPT_SYS_015`: the ack floor of a consumer is stuck while it delivers on.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_015",
    slug: "consumer-ack-floor-divergence",
    title: "the ack floor of a consumer is stuck while it delivers on",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&BEHIND],
    scan: scan::<ConsumerAckFloorDivergence>(),
    page: include_str!("opt_sys_015_consumer_ack_floor_divergence.md"),
    ..ON_CONSUMERS
};

static BEHIND: Threshold = Threshold::count(
    "behind",
    100,
    "acknowledged messages above the ack floor at which it is reported",
);

struct ConsumerAckFloorDivergence;

impl RowCheck for ConsumerAckFloorDivergence {
    type Table = Consumer;
    /// The ack floor, and the deliveries when it was first seen far behind.
    type Past = Option<(u64, u64)>;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::ACKED_SEQ.declared(),
        consumer::ACKED.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::ACK_POLICY.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        if row.get(consumer::ACK_POLICY)? != "explicit" {
            return Ok(Outcome::NotApplicable);
        }
        let (floor, delivered) = (row.get(consumer::ACKED_SEQ)?, row.get(consumer::DELIVERED)?);
        let outstanding = row.get(consumer::ACK_PENDING)?;
        // Redeliveries inflate the one distance, and a filter the other.
        let above = delivered
            .saturating_sub(row.get(consumer::ACKED)?)
            .min(row.get(consumer::DELIVERED_SEQ)?.saturating_sub(floor));
        let acked = above.saturating_sub(outstanding);
        let before = past.take().filter(|(was, _)| *was == floor);
        if acked < at.settings.count(&BEHIND) {
            return Ok(Outcome::Ok);
        }
        let (_, first) = *past.insert(before.unwrap_or((floor, delivered)));
        if delivered == first {
            return Err(Reason::HistoryShort.into());
        }
        let (kind, why) = if outstanding > 0 {
            ("poisoned", "is never acknowledged")
        } else {
            ("given_up", "reached max_deliver")
        };
        let step = Phrase::from("find out why the clients of ")
            .subject()
            .text(&format!(" cannot process the first message after sequence {floor}"));
        let claim = Claim::new(Verb::HAVE, "a stuck ack floor", step)
            .run(Command::new("nats consumer info {stream} {consumer}"))
            .detail(
                format!(
                    "a message after sequence {} {why}, {} later ones are",
                    number(floor),
                    number(acked)
                ) + if outstanding > 0 { "" } else { " acknowledged" },
            )
            .explained_by_any("HINT_021", seen.stream_subject().filter(|_| outstanding == 0));
        Bad::of(Severity::Warning, claim).kind(kind).detail("acknowledged_above", acked).into()
    }
}
