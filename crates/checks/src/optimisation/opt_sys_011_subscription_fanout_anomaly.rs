//! `OPT_SYS_011`: one subject of an account has far more subscribers than the others.

use nats_hindsight_model::rows::tables::{AccountDetail, account::detail};
use nats_hindsight_model::rows::{Declared, Row};

use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Bad, Hidden, Judged, ON_ACCOUNTS, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_011",
    slug: "subscription-fanout-anomaly",
    title: "one subject of an account has far more subscribers than the others",
    severity: Severity::Info,
    category: "Consistency",
    thresholds: &[&TAKERS],
    scan: scan::<SubscriptionFanoutAnomaly>().finds(Trouble::HighCount).role(Role::Advice),
    page: include_str!("opt_sys_011_subscription_fanout_anomaly.md"),
    ..ON_ACCOUNTS
};

static TAKERS: Threshold =
    Threshold::count("takers", 1000, "subscribers of one subject at which it is reported");

struct SubscriptionFanoutAnomaly;

impl RowCheck for SubscriptionFanoutAnomaly {
    type Table = AccountDetail;
    /// Whether the last look found it.
    type Past = bool;
    const COLUMNS: &'static [&'static Declared] = &[
        detail::MAX_FANOUT.declared(),
        detail::AVG_FANOUT.declared(),
        detail::CACHED.declared(),
        detail::NAME.declared(),
    ];

    fn judge(account: &Seen<'_, AccountDetail>, missed: &mut bool, at: &Judging<'_>) -> Judged {
        if account.context().is_system {
            return Ok(Outcome::NotApplicable);
        }
        account.row()?;
        let mut worst = None;
        for (told, row) in account.rows() {
            let most = row.get(detail::MAX_FANOUT)?;
            if most >= at.settings.count(&TAKERS)
                && most as f64 >= 10.0 * others(&row)?
                && worst.as_ref().is_none_or(|(known, _)| most > *known)
            {
                worst = Some((most, told.facts(&row, &Self::COLUMNS[..2])));
            }
        }
        let Some((most, facts)) = worst else {
            // The numbers are from a cache of recent subjects, so they come and go.
            return if std::mem::take(missed) {
                Err(Reason::HistoryShort.into())
            } else {
                account.if_all_tell(Outcome::Ok)
            };
        };
        *missed = true;
        let step = Phrase::from("check whether the clients of ")
            .subject()
            .text(" that share a subject should be a queue group");
        let claim = Claim::new(Verb::HAVE, "a subject with a very large fan-out", step)
            .run(Command::new("nats server report connections --account={account_id} --sort=subs"))
            .detail(format!("{} subscribers", number(most)));
        Bad::of(Severity::Info, claim)
            .columns(Vec::new())
            .detail("max_fanout", most)
            .facts(facts)
            .into()
    }
}

/// The average fan-out of the other subjects. In a small cache the largest one makes most of the average.
fn others(row: &Row<'_, AccountDetail>) -> Result<f64, Hidden> {
    let cached = row.get(detail::CACHED)? as f64;
    Ok(row.get(detail::AVG_FANOUT)?.mul_add(cached, -(row.get(detail::MAX_FANOUT)? as f64))
        / (cached - 1.0).max(1.0))
}
