//! `OPT_SYS_003`: clients have nearly as many messages as they may, and acknowledge them slowly or not at all.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer};

use crate::check::Check;
use crate::kit::{Bad, Judged, ON_CONSUMERS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_003",
    slug: "ack-pending-buildup",
    title: "clients take messages and do not acknowledge them",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<AckPendingBuildup>(),
    page: include_str!("opt_sys_003_ack_pending_buildup.md"),
    ..ON_CONSUMERS
};

static SHARE: Threshold =
    Threshold::percent("share", 80, "unacknowledged messages, as a part of `max_ack_pending`");

/// Who allows no more than this keeps messages in order, and is at the limit nearly all the time.
const BY_DESIGN: u64 = 10;

struct AckPendingBuildup;

impl RowCheck for AckPendingBuildup {
    type Table = Consumer;
    /// The last message that was delivered and the last acknowledgement, while clients were near the limit.
    type Past = Option<(u64, u64)>;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::MAX_ACK_PENDING.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::PENDING.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::ACKED.declared(),
    ];
    const TOLD_BY: &'static [&'static str] = &["CONSUMER_006"];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        let most = u64::try_from(row.get(consumer::MAX_ACK_PENDING)?).unwrap_or(0);
        if most == 0 {
            return Ok(Outcome::NotApplicable);
        }
        let (taken, waiting) = (row.get(consumer::ACK_PENDING)?, row.get(consumer::PENDING)?);
        let share = u128::from(taken) * 100 / u128::from(most);
        let is_near = waiting > 0 && share >= u128::from(at.settings.count(&SHARE));
        let now = (row.get(consumer::DELIVERED_SEQ)?, row.get(consumer::ACKED)?);
        let before = std::mem::replace(past, is_near.then_some(now));
        if !is_near {
            return Ok(Outcome::Ok);
        } else if before == Some(now) && taken >= most {
            return stalled(detail(taken, waiting)).into();
        } else if at.context.previous.is_none() {
            return Err(Reason::FirstEpoch.into());
        }
        if most > BY_DESIGN { slow(detail(taken, waiting)).into() } else { Ok(Outcome::Ok) }
    }
}

fn detail(taken: u64, waiting: u64) -> String {
    format!("{taken} messages not acknowledged, {waiting} more waiting")
}

fn stalled(detail: String) -> Bad {
    let step = Phrase::from("find out why the clients of ").subject().text(" acknowledge nothing");
    let claim = Claim::new(Verb::BE, "stalled", step).detail(detail);
    let summary = "its clients have as many messages as they may, and acknowledged none since the \
                   epoch before; it delivers no other";
    Bad::new(Severity::Warning, claim, summary).kind("stalled")
}

fn slow(detail: String) -> Bad {
    let step = Phrase::from("start more clients of ").subject();
    let claim = Claim::new(Verb::HAVE, "clients that cannot keep up", step).detail(detail);
    let summary = "its clients have nearly as many messages as they may, and work on them";
    Bad::new(Severity::Info, claim, summary).kind("slow")
}
