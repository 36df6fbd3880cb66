//! `OPT_SYS_015`: the ack floor of a consumer is stuck while it delivers on.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use crate::check::Check;
use crate::internal::{Relation, Role, Trouble};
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
    scan: scan::<ConsumerAckFloorDivergence>().finds(Trouble::AckFloorStuck).role(Role::Advice),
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
    type Past = Option<HeldFloor>;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::ACKED_SEQ.declared(),
        consumer::ACKED.declared(),
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::ACK_POLICY.declared(),
        consumer::REDELIVERED.declared(),
        consumer::MAX_DELIVER.declared(),
    ];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        // With another policy, no message above the floor is acknowledged.
        if !seen.has_only_state() && row.get(consumer::ACK_POLICY)? != "explicit" {
            return Ok(Outcome::NotApplicable);
        }
        let (floor, delivered) = (row.get(consumer::ACKED_SEQ)?, row.get(consumer::DELIVERED)?);
        let outstanding = row.get(consumer::ACK_PENDING)?;
        // Redeliveries inflate the one distance, and a filter the other.
        let above = delivered
            .saturating_sub(row.get(consumer::ACKED)?)
            .min(row.get(consumer::DELIVERED_SEQ)?.saturating_sub(floor));
        let acked = above.saturating_sub(outstanding);
        let before = past.take().filter(|before| before.floor == floor);
        if acked < at.settings.count(&BEHIND) {
            return Ok(Outcome::Ok);
        }
        let first = before.map_or(delivered, |before| before.delivered);
        let has_redelivered = row.get(consumer::REDELIVERED)? > 0;
        *past = Some(HeldFloor { floor, delivered: first, has_redelivered });
        if delivered == first {
            return Err(Reason::HistoryShort.into());
        }
        // The retry of some other message shows in one epoch, and one that keeps failing in all.
        let keeps_failing = has_redelivered && before.is_some_and(|before| before.has_redelivered);
        let (message, later) =
            (format!("a message after sequence {}", number(floor)), number(acked));
        let bad = if outstanding == 0 {
            if row.get(consumer::MAX_DELIVER)? <= 0 {
                return Err(Reason::Contradiction.into());
            }
            let detail =
                format!("{message} reached max_deliver, {later} later ones are acknowledged");
            let claim =
                stuck(floor).detail(detail).related(Relation::Implicated, seen.stream_subject());
            Bad::of(Severity::Warning, claim).kind("given_up")
        } else if keeps_failing {
            let detail = format!("{message} is never acknowledged, {later} later ones are");
            Bad::of(Severity::Warning, stuck(floor).detail(detail)).kind("poisoned")
        } else {
            let step = Phrase::from("if no job of ")
                .subject()
                .text(" should take this long, check the client that holds the message");
            let claim = Claim::new(Verb::HAVE, "a long-running message", step)
                .run(Command::new(INFO))
                .detail(format!("after sequence {floor}, with {later} later ones acknowledged"));
            Bad::of(Severity::Info, claim).kind("in_progress")
        };
        bad.detail("acknowledged_above", acked).into()
    }
}

/// An ack floor that is far behind.
#[derive(Clone, Copy, PartialEq)]
struct HeldFloor {
    floor: u64,
    /// The deliveries when it was first seen that far behind.
    delivered: u64,
    /// Whether a message was in redelivery in the last epoch.
    has_redelivered: bool,
}

const INFO: &str = "nats consumer info {stream} {consumer}";

fn stuck(floor: u64) -> Claim {
    let step = Phrase::from("find out why the clients of ")
        .subject()
        .text(&format!(" cannot process the first message after sequence {floor}"));
    Claim::new(Verb::HAVE, "a stuck ack floor", step).run(Command::new(INFO))
}
