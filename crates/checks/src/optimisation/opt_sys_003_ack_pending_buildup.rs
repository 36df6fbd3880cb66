//! `OPT_SYS_003`: a consumer is at or near `max_ack_pending`.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Consumer, consumer, jetstream};

use crate::check::Check;
use crate::kit::{
    Bad, Hidden, Judged, ON_CONSUMERS, Outcome, RowCheck, SECOND_LOOK, Seen, is_idle, scan,
    unprocessed,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Suspicion, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_003",
    slug: "ack-pending-buildup",
    title: "a consumer is at or near max_ack_pending",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<AckPendingBuildup>(),
    page: include_str!("opt_sys_003_ack_pending_buildup.md"),
    ..ON_CONSUMERS
};

static SHARE: Threshold = Threshold::percent(
    "share",
    80,
    "share of max_ack_pending at which outstanding acks are reported",
);

/// Who allows no more than this keeps messages in order, and is at the limit nearly all the time.
const BY_DESIGN: u64 = 10;

/// Even such a consumer is suspect if it has delivered nothing for so long.
const IDLE_MS: i64 = 60_000;

/// Number of the columns that are evidence. The others are read only for a single epoch.
const CITED: usize = 5;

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
        consumer::DELIVERED_AT.declared(),
        consumer::NOW.declared(),
        jetstream::NOW.declared(),
    ];
    const TOLD_BY: &'static [&'static str] = &["CONSUMER_006"];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        let most = u64::try_from(row.get(consumer::MAX_ACK_PENDING)?).unwrap_or(0);
        if most == 0 {
            return Ok(Outcome::NotApplicable);
        }
        let (taken, waiting) = (row.get(consumer::ACK_PENDING)?, row.get(consumer::PENDING)?);
        let reading = Reading::count("outstanding acks", taken);
        at.measure(seen.subject(), reading.limit("max_ack_pending", most));
        let acks = || format!("{} of {}", number(taken), number(most));
        let share = u128::from(taken) * 100 / u128::from(most);
        let is_near = waiting > 0 && share >= u128::from(at.settings.count(&SHARE));
        let now = row.get(consumer::DELIVERED_SEQ).ok().zip(row.get(consumer::ACKED).ok());
        let before = std::mem::replace(past, now.filter(|_| is_near));
        if !is_near {
            return Ok(Outcome::Ok);
        } else if now.is_some() && before == now && taken >= most {
            return stalled(&acks(), waiting).columns(Self::COLUMNS[..CITED].to_vec()).into();
        } else if at.context.previous.is_none() {
            let is_at_limit = taken >= most && (most > BY_DESIGN || is_idle(&row, IDLE_MS));
            return Err(Hidden::from(Reason::FirstEpoch)
                .suspecting(is_at_limit.then(|| at_limit(&acks(), waiting))));
        }
        if now.is_none() {
            Err(Reason::FieldUnseen.into())
        } else if most > BY_DESIGN {
            slow(&acks(), waiting, taken >= most).columns(Self::COLUMNS[..CITED].to_vec()).into()
        } else {
            Ok(Outcome::Ok)
        }
    }
}

const INFO: &str = "nats consumer info {stream} {consumer}";

/// `acks` is the number of outstanding acks with its limit: `20 of 20`.
fn at_limit(acks: &str, waiting: u64) -> Suspicion {
    let what = format!("at max_ack_pending ({acks}) with {}", unprocessed(waiting));
    Suspicion::new(Verb::BE, what, SECOND_LOOK)
}

fn stalled(acks: &str, waiting: u64) -> Bad {
    let step = Phrase::from("check why the clients of ")
        .subject()
        .text(" do not ack: they may be hung, failing or disconnected");
    let waiting = unprocessed(waiting);
    let claim = Claim::new(Verb::BE, "stalled", step)
        .run(Command::new(INFO))
        .detail(format!("max_ack_pending reached ({acks}), {waiting}"))
        .afterwards(Phrase::from("to find the cause, read the logs of the clients of ").subject());
    let summary = format!(
        "max_ack_pending is reached ({acks}) and the ack floor has not advanced since the previous snapshot; \
         {waiting} cannot be delivered"
    );
    Bad::new(Severity::Warning, claim, summary).kind("stalled")
}

fn slow(acks: &str, waiting: u64, is_at_limit: bool) -> Bad {
    let step = Phrase::from("add clients to ").subject().text(", or speed up their processing");
    let waiting = unprocessed(waiting);
    let what = if is_at_limit { "at max_ack_pending" } else { "near max_ack_pending" };
    let claim = Claim::new(Verb::BE, what, step)
        .run(Command::new(INFO))
        .detail(format!("{acks} outstanding acks, {waiting}"));
    let summary =
        format!("the clients do not keep up: the consumer is {what} ({acks}) and has {waiting}");
    Bad::new(Severity::Info, claim, summary).kind("slow")
}
