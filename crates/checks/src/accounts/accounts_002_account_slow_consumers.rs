//! `ACCOUNTS_002`: clients of an account read too slowly and were cut off.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::AccountCounters;
use nats_hindsight_model::rows::tables::account::counters;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::check::Check;
use crate::kit::{
    Bad, Counter, Judged, ON_ACCOUNTS, Outcome, PER_HOUR, RowCheck, Seen, Trouble, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_002",
    slug: "account-slow-consumers",
    title: "clients of an account read too slowly and were cut off",
    severity: Severity::Warning,
    category: "Performance",
    required: &[&[Endpoint::ACCOUNT_STATZ]],
    thresholds: &[&NEW, &PER_HOUR],
    scan: scan::<AccountSlowConsumers>(),
    page: include_str!("accounts_002_account_slow_consumers.md"),
    ..ON_ACCOUNTS
};

static NEW: Threshold = Threshold::count("new", 1, "new events that make a finding");

struct AccountSlowConsumers;

impl RowCheck for AccountSlowConsumers {
    type Table = AccountCounters;
    /// The counter of each server.
    type Past = BTreeMap<SmolStr, Counter>;
    const COLUMNS: &'static [&'static Declared] =
        &[counters::ID.declared(), counters::SLOW_CONSUMERS.declared()];

    fn judge(
        account: &Seen<'_, AccountCounters>,
        past: &mut Self::Past,
        at: &Judging<'_>,
    ) -> Judged {
        let (mut all, mut hidden, mut facts): (Option<Trouble>, _, _) = (None, None, Vec::new());
        for (told, start) in &account.context().servers {
            let row = told.read::<AccountCounters>()?;
            let count = row.get(counters::SLOW_CONSUMERS)?;
            let start = start.ok_or(Reason::FieldUnseen)?;
            match past.entry(told.server().clone()).or_default().trouble(count, start, 1, at) {
                Ok(Some(trouble)) => {
                    facts.extend(told.facts(&row, &[counters::SLOW_CONSUMERS.declared()]));
                    all = Some(all.map_or(trouble, |known| known.and(trouble)));
                }
                Ok(None) => {}
                Err(why) => hidden = Some(why),
            }
        }
        let least = at.settings.count(&NEW);
        match (all.filter(|trouble| trouble.count >= least), hidden) {
            (Some(trouble), _) => trouble.count_in(bad(trouble).facts(facts)).into(),
            (None, Some(hidden)) => Err(hidden),
            (None, None) => account.if_all_tell(Outcome::Ok),
        }
    }
}

fn bad(trouble: Trouble) -> Bad {
    let step = Phrase::from("find the clients of ").subject().text(" that read too slowly");
    let claim = Claim::new(Verb::HAVE, "slow clients", step).detail(trouble.in_words());
    let summary =
        "clients of the account read too slowly, were cut off, and lost what they had not read";
    Bad::new(Severity::Warning, claim, summary).columns(Vec::new())
}
