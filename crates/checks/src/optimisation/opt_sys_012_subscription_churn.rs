//! `OPT_SYS_012`: the clients of an account subscribe and unsubscribe at a high rate.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{AccountDetail, account::detail};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Judged, ON_ACCOUNTS, Outcome, RowCheck, Seen, scan};
use crate::report::{Severity, Unit};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb, millis_between};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_012",
    slug: "subscription-churn",
    title: "the clients of an account subscribe and unsubscribe at a high rate",
    severity: Severity::Info,
    category: "Errors",
    thresholds: &[&RATE],
    scan: scan::<SubscriptionChurn>().finds(Trouble::HighCount).role(Role::Advice),
    page: include_str!("opt_sys_012_subscription_churn.md"),
    ..ON_ACCOUNTS
};

static RATE: Threshold = Threshold::per_second(
    "rate",
    1000,
    "added and removed subscriptions per second at which it is reported",
);

struct SubscriptionChurn;

impl RowCheck for SubscriptionChurn {
    type Table = AccountDetail;
    /// The changes that each server had counted, and when.
    type Past = BTreeMap<SmolStr, (u64, Timestamp)>;
    const COLUMNS: &'static [&'static Declared] = &[
        detail::INSERTS.declared(),
        detail::REMOVES.declared(),
        detail::NOW.declared(),
        detail::NAME.declared(),
    ];

    fn judge(
        account: &Seen<'_, AccountDetail>,
        before: &mut Self::Past,
        at: &Judging<'_>,
    ) -> Judged {
        if account.context().is_system {
            return Ok(Outcome::NotApplicable);
        }
        account.row()?;
        let (earlier, mut fastest) = (std::mem::take(before), None);
        for (told, row) in account.rows() {
            let (count, now) = (
                row.get(detail::INSERTS)?.saturating_add(row.get(detail::REMOVES)?),
                row.get(detail::NOW)?,
            );
            before.insert(told.server().clone(), (count, now));
            // A smaller count is that of a new process.
            let rate = |(was, then): &(u64, Timestamp)| {
                count
                    .checked_sub(*was)?
                    .saturating_mul(1000)
                    .checked_div(millis_between(*then, now).unsigned_abs())
            };
            fastest = fastest.max(earlier.get(told.server()).and_then(rate));
        }
        let (rate, most) = (fastest.ok_or(Reason::FirstEpoch)?, at.settings.count(&RATE));
        at.measure(
            account.subject(),
            Reading::new("subscription changes", Unit::PerSecond, rate as f64)
                .limit("threshold", most),
        );
        if rate < most {
            return account.if_all_tell(Outcome::Ok);
        }
        let step = Phrase::from("find the clients of ")
            .subject()
            .text(" that subscribe for each request, and let them share an inbox");
        let claim = Claim::new(Verb::HAVE, "high subscription churn", step)
            .run(Command::new("nats server report connections --account={account_id} --sort=subs"))
            .detail(format!("{} changes per second", number(rate)));
        Bad::of(Severity::Info, claim)
            .columns(Vec::new())
            .detail("rate", rate)
            .facts(account.facts_of_all(&Self::COLUMNS[..2]))
            .into()
    }
}
