//! `ACCOUNTS_001`: an account has nearly as many connections as it may have.

use std::cmp::Ordering;

use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::{AccountDetail, ClosedConnection, ClosedPage};
use nats_hindsight_model::rows::{Column, Declared, Row};

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_ACCOUNTS, Open, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Fact, Judging, Phrase, Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_001",
    slug: "account-connection-limit",
    title: "an account has nearly as many connections as it may have",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE, &RECENT],
    scan: scan::<AccountConnectionLimit>(),
    page: include_str!("accounts_001_account_connection_limit.md"),
    ..ON_ACCOUNTS
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "used share of the limit from which on it is a finding");

static RECENT: Threshold =
    Threshold::seconds("recent", 600, "a refused connection counts for this long");

/// The reason that servers give for a connection beyond the limit of its account.
const REFUSED: &str = "Maximum Account Connections Exceeded";

struct AccountConnectionLimit;

type Counted = Column<AccountDetail, u64>;
type Limit = Column<AccountDetail, i64>;

/// What is counted, its limit, and its name.
const LIMITS: [(Counted, Limit, &str); 2] = [
    (detail::CLIENTS, detail::MAX_CLIENTS, "connections"),
    (detail::LEAFS, detail::MAX_LEAFS, "leaf connections"),
];

impl RowCheck for AccountConnectionLimit {
    type Table = AccountDetail;
    type Past = [Open; 2];
    const COLUMNS: &'static [&'static Declared] = &[
        detail::DECODED.declared(),
        detail::CLIENTS.declared(),
        detail::MAX_CLIENTS.declared(),
        detail::LEAFS.declared(),
        detail::MAX_LEAFS.declared(),
        closed::ID.declared(),
        closed::ACCOUNT.declared(),
        closed::REASON.declared(),
        closed::STOP.declared(),
    ];

    fn judge(account: &Seen<'_, AccountDetail>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let (row, refused) = (account.row()?, refused(account, at));
        // Accounts in configuration files can have limits as well, and only a refused connection shows them.
        if account.context().is_system || row.get(detail::DECODED).is_err() {
            let is_refused = !refused.is_empty();
            return if is_refused { beyond(refused).into() } else { account.if_ends_are_told() };
        }
        let mut has_limit = false;
        for ((counted, limit, what), open) in LIMITS.into_iter().zip(past) {
            let most = row.get(limit)?;
            // A limit of 0 allows nothing, so there is nothing that could be used up.
            has_limit |= most >= 0;
            let used = account.sum(counted)?;
            let level = Level::of(used, most);
            if level.is_reached(at.settings.count(&SHARE), open) != Some(true) {
                continue;
            }
            let facts = account.facts_of_all(&[counted.declared()]);
            let bad = if refused.is_empty() {
                near(level, (used, most), what).columns(vec![limit.declared()])
            } else {
                beyond(refused)
            };
            return bad.facts(facts).into();
        }
        if has_limit { account.if_all_tell(Outcome::Ok) } else { Ok(Outcome::NotApplicable) }
    }
}

/// Connections that were refused a short time ago because the account had enough.
fn refused(account: &Seen<'_, AccountDetail>, at: &Judging<'_>) -> Vec<Fact> {
    let since_ms = at.recent_ms(&RECENT);
    let is_refused = |row: &Row<'_, ClosedConnection>| {
        let stop = row.get(closed::STOP).ok();
        row.get(closed::REASON).is_ok_and(|reason| reason == REFUSED)
            && row.get(closed::ACCOUNT).is_ok_and(|of| of == account.id())
            && stop.is_some_and(|stop| millis_between(stop, at.context.time) <= since_ms)
    };
    let pages = account.context().closed.iter();
    let rows = pages.flat_map(|told| {
        let page = told.read::<ClosedPage>().ok();
        let rows = page.into_iter().flat_map(|page| page.below::<ClosedConnection>());
        rows.filter(is_refused).map(move |row| (told, row))
    });
    rows.flat_map(|(told, row)| told.facts(&row, &[closed::REASON.declared()])).collect()
}

fn beyond(refused: Vec<Fact>) -> Bad {
    let number = refused.len();
    let step = Phrase::from("raise the limit of ").subject().text(", or end connections");
    let claim = Claim::new(Verb::HAVE, "reached its limit of connections", step)
        .detail(format!("{number} refused"));
    let summary = format!("servers refused so many connections a short time ago: {number}");
    Bad::new(Severity::Critical, claim, summary).kind("refused").columns(Vec::new()).facts(refused)
}

fn near(level: Level, (used, most): (u64, i64), what: &str) -> Bad {
    let step =
        Phrase::from("raise the limit of ").subject().text(", or find out who needs so many");
    let what_is = match i64::try_from(used).unwrap_or(i64::MAX).cmp(&most) {
        Ordering::Less => format!("nearly as many {what} as allowed"),
        Ordering::Equal => format!("as many {what} as allowed"),
        Ordering::Greater => format!("more {what} than allowed"),
    };
    let claim = Claim::new(Verb::HAVE, what_is, step).detail(level.in_words(what));
    Bad::new(Severity::Warning, claim, level.in_words(what)).kind("near")
}
