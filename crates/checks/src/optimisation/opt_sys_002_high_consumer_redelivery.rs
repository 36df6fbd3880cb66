//! `OPT_SYS_002`: a consumer redelivers many of its messages.

use nats_hindsight_model::rows::tables::{Consumer, consumer};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{
    Always, Bad, Hidden, Judged, ON_CONSUMERS, Open, Outcome, RowCheck, Seen, Share, scan,
};
use crate::report::{Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words::{duration_ms, number};

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_002",
    slug: "high-consumer-redelivery",
    title: "a consumer redelivers many of its messages",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&SHARE, &LEAST],
    scan: scan::<HighConsumerRedelivery>().finds(Trouble::Redelivery).role(Role::Advice),
    page: include_str!("opt_sys_002_high_consumer_redelivery.md"),
    ..ON_CONSUMERS
};

static SHARE: Threshold = Threshold::percent(
    "share",
    10,
    "share of redeliveries among the deliveries at which it is reported",
);

static LEAST: Threshold = Threshold::count("least", 100, "deliveries that are judged together");

struct HighConsumerRedelivery;

impl RowCheck for HighConsumerRedelivery {
    type Table = Consumer;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        consumer::DELIVERED.declared(),
        consumer::DELIVERED_SEQ.declared(),
        consumer::REDELIVERED.declared(),
        consumer::ACK_PENDING.declared(),
        consumer::ACK_WAIT.declared(),
        consumer::MAX_DELIVER.declared(),
        consumer::ACK_POLICY.declared(),
        consumer::FILTER.declared(),
        consumer::FILTERS.declared(),
    ];
    const TOLD_BY: &'static [&'static str] = &["CONSUMER_011"];

    fn judge(seen: &Seen<'_, Consumer>, past: &mut Past, at: &Judging<'_>) -> Judged {
        let row = seen.row()?;
        let detail = if seen.has_only_state() {
            // A filter can only hide redeliveries from the sequences, so either sign is proof.
            match (past.among_deliveries(seen, at), past.among_outstanding(&row, at)) {
                (Ok(Some(detail)), _) => Some(detail),
                (_, other) => other?,
            }
        } else if row.get(consumer::ACK_POLICY)? == "none" {
            return Ok(Outcome::NotApplicable);
        } else if row.get(consumer::FILTER)?.is_empty() && row.get(consumer::FILTERS)?.is_empty() {
            past.among_deliveries(seen, at)?
        } else {
            past.among_outstanding(&row, at)?
        };
        let Some(detail) = detail else { return Ok(Outcome::Ok) };
        let wait =
            row.get(consumer::ACK_WAIT).map(|ns| (ns / 1_000_000).try_into().unwrap_or(i64::MAX));
        let wait = wait.map(|ms| format!(" of {}", duration_ms(ms))).unwrap_or_default();
        let step = Phrase::from("check whether the clients of ")
            .subject()
            .text(&format!(" fail, or take longer than its ack_wait{wait}"));
        let claim = Claim::new(
            Verb::state("redelivers", "redeliver", "redelivered"),
            "many messages",
            step,
        )
        .run(Command::new("nats consumer info {stream} {consumer}"))
        .detail(detail)
        .afterwards(Phrase::from("to find the cause, read the logs of the clients of ").subject());
        Bad::of(Severity::Warning, claim).into()
    }
}

/// Fewest outstanding acks from which a filtered consumer is judged.
const OUTSTANDING: u64 = 10;

#[derive(Default, PartialEq)]
struct Past {
    /// Deliveries and the last delivered stream sequence at the last look.
    delivered: Option<(u64, u64)>,
    share: Share,
    open: Open,
    always: Always,
}

impl Past {
    fn among_deliveries(
        &mut self,
        seen: &Seen<'_, Consumer>,
        at: &Judging<'_>,
    ) -> Result<Option<String>, Hidden> {
        let row = seen.row()?;
        let now = (row.get(consumer::DELIVERED)?, row.get(consumer::DELIVERED_SEQ)?);
        // A consumer that went back was recreated or reset, and its deliveries are first ones.
        let before = self.delivered.replace(now).filter(|before| before.1 <= now.1).unwrap_or(now);
        let (all, first) = (now.0.saturating_sub(before.0), now.1.saturating_sub(before.1));
        let grown = self.share.add(
            (all.saturating_sub(first), all),
            (at.settings.count(&LEAST), 0),
            at.context.time,
        )?;
        let threshold = at.settings.count(&SHARE);
        at.measure(
            seen.subject(),
            Reading::new("redeliveries", Unit::Percent, grown.percent() as f64)
                .limit("threshold", threshold),
        );
        let is_high = self.open.reaches(grown.percent() as f64, threshold) && grown.part > 0;
        Ok(is_high.then(|| format!("{} of {} deliveries", number(grown.part), number(grown.whole))))
    }

    /// A filter leaves gaps in the stream sequence, so only the messages in redelivery now can be counted.
    fn among_outstanding(
        &mut self,
        row: &Row<'_, Consumer>,
        at: &Judging<'_>,
    ) -> Result<Option<String>, Hidden> {
        let (again, outstanding) =
            (row.get(consumer::REDELIVERED)?, row.get(consumer::ACK_PENDING)?);
        let is_high = self
            .always
            .twice(outstanding >= OUTSTANDING && again >= outstanding.div_ceil(2), at)?;
        Ok(is_high.then(|| {
            format!(
                "{} of {} outstanding acks",
                number(again.min(outstanding)),
                number(outstanding)
            )
        }))
    }
}
