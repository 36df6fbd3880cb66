//! `ACCOUNTS_001`: an account is at or near its connection limit.

use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{AccountDetail, ClosedConnection, ClosedPage};
use nats_hindsight_model::rows::{Column, Declared, Row};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, Level, ON_ACCOUNTS, Open, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Fact, Judging, Phrase, Reading, Verb, millis_between};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_001",
    slug: "account-connection-limit",
    title: "an account is at or near its connection limit",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE, &RECENT],
    scan: scan::<AccountConnectionLimit>()
        .and_logs(logged::clients::account_full)
        .finds(Trouble::ConnectionLimit)
        .marks("max_connections"),
    page: include_str!("accounts_001_account_connection_limit.md"),
    ..ON_ACCOUNTS
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the connection limit at which it is reported");

static RECENT: Threshold =
    Threshold::seconds("recent", 600, "how long a rejected connection is reported");

/// The reason that servers give for a connection beyond the limit of its account.
const REFUSED: &str = "Maximum Account Connections Exceeded";

struct AccountConnectionLimit;

type Counted = Column<AccountDetail, u64>;
type Limit = Column<AccountDetail, i64>;

/// What is counted, its limit, its name and the name of the setting.
const LIMITS: [(Counted, Limit, &str, &str); 2] = [
    (detail::CLIENTS, detail::MAX_CLIENTS, "connections", "max_connections"),
    (detail::LEAFS, detail::MAX_LEAFS, "leafnode connections", "max_leafnodes"),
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
        open::KIND.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
    ];
    const CLIENTS: bool = true;

    fn judge(account: &Seen<'_, AccountDetail>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let (row, refused) = (account.row()?, refused(account, at));
        let clients = || account.most_connections(account.sum(detail::CLIENTS).unwrap_or(0));
        // Accounts in configuration files can have limits as well, and only a refused connection shows them.
        if account.context().is_system || row.get(detail::DECODED).is_err() {
            let is_refused = !refused.is_empty();
            return if is_refused {
                beyond(refused).breakdown(clients()).into()
            } else {
                account.if_ends_are_told()
            };
        }
        let (mut has_limit, mut fullest) = (false, None);
        for ((counted, limit, what, setting), open) in LIMITS.into_iter().zip(past) {
            let most = row.get(limit)?;
            // A limit of 0 allows nothing, so there is nothing that could be used up.
            has_limit |= most >= 0;
            let used = account.sum(counted)?;
            let level = Level::of(used, most);
            let reading = Reading::count(what, used).limit(setting, most.max(0).unsigned_abs());
            if level.is_reached(at.settings.count(&SHARE), open) != Some(true) {
                if most > 0 && fullest.is_none_or(|(percent, _)| percent < level.percent()) {
                    fullest = Some((level.percent(), reading));
                }
                continue;
            }
            at.measure(account.subject(), reading);
            let facts = account.facts_of_all(&[counted.declared()]);
            let bad = if refused.is_empty() {
                near(level, what, setting).columns(vec![limit.declared()])
            } else {
                beyond(refused)
            };
            let bad = if setting == "max_connections" { bad.breakdown(clients()) } else { bad };
            return bad.facts(facts).into();
        }
        if !has_limit {
            return Ok(Outcome::NotApplicable);
        }
        if let Some((_, reading)) = account.if_all_tell(fullest)? {
            at.measure(account.subject(), reading);
        }
        Ok(Outcome::Ok)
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
    let rejected = words::count(refused.len(), "connection", "connections");
    let claim = claim("at its connection limit", "max_connections")
        .detail(format!("{rejected} rejected ({REFUSED})"))
        .afterwards("to find the cause, search the server logs for \"maximum account active connections exceeded\"");
    let summary = format!("servers recently rejected {rejected} with {REFUSED}");
    Bad::new(Severity::Critical, claim, summary).kind("refused").columns(Vec::new()).facts(refused)
}

fn near(level: Level, what: &str, setting: &str) -> Bad {
    let place = match level.percent() {
        _ if level.is_exceeded() => "over",
        100.. => "at",
        _ => "near",
    };
    let limit = format!("{place} its {} limit", what.trim_end_matches('s'));
    let used = format!("{} % of {setting} ({})", level.percent(), level.of_limit(what));
    let claim = claim(&limit, setting).detail(used.as_str());
    Bad::new(Severity::Warning, claim, format!("the account uses {used}")).kind("near")
}

fn claim(what: &str, setting: &str) -> Claim {
    let step = Phrase::from("close the connections of ").subject().text(" that are not needed");
    let cause = Phrase::from("to find the cause, check which clients connected to ").subject();
    Claim::new(Verb::BE, what, step)
        .run(Command::new("nats server report connections --account={account_id}"))
        .then(format!(
            "if all of them are needed, raise {setting} in the account JWT or in the server configuration"
        ))
        .afterwards(cause)
}
