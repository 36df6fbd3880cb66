//! `HINT_014`: an account JWT, activation token or operator JWT expires soon.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::tables::account::{declared, detail};
use nats_hindsight_model::rows::tables::server::operator;
use nats_hindsight_model::rows::tables::{AccountDetail, DeclaredImport, Operator, Server};
use nats_hindsight_model::rows::{Column, Declared, Row, Table};
use nats_hindsight_snapshot::wire::UserClaims;
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, CRITICAL_WITHIN, EXPIRING_WITHIN, Hidden, Judged, ON_ACCOUNTS, Outcome, RowCheck, Seen,
    ToldRow, URGENT_WITHIN, scan, urgency, valid_until,
};
use crate::report::{Severity, rfc3339};
use crate::verdict::{Claim, Command, Fact, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "HINT_014",
    slug: "account-expiring",
    title: "an account JWT, activation token or operator JWT expires soon",
    severity: Severity::Warning,
    category: "Health",
    thresholds: &[&EXPIRING_WITHIN, &URGENT_WITHIN, &CRITICAL_WITHIN],
    scan: scan::<AccountExpiring>().finds(Trouble::Expiry).marks("expires"),
    page: include_str!("hint_014_account_expiring.md"),
    ..ON_ACCOUNTS
};

struct AccountExpiring;

impl RowCheck for AccountExpiring {
    type Table = AccountDetail;
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        detail::NOW.declared(),
        detail::DECODED.declared(),
        detail::EXPIRES.declared(),
        declared::SUBJECT.declared(),
        declared::TOKEN.declared(),
        operator::NAME.declared(),
        operator::EXPIRES.declared(),
    ];

    fn judge(account: &Seen<'_, AccountDetail>, (): &mut (), at: &Judging<'_>) -> Judged {
        let row = account.row()?;
        if row.get(detail::DECODED).is_err() {
            return Ok(Outcome::NotApplicable);
        }
        let now = row.get(detail::NOW)?;
        let mut soon = Vec::new();
        for (end, fact) in ends(account)? {
            let left_ms = end.at.as_millisecond() - now.as_millisecond();
            soon.extend(urgency(left_ms, at).map(|severity| (left_ms, severity, end, fact)));
        }
        soon.order_by(|one, other| one.2.cmp(&other.2));
        let Some((left_ms, severity, first, _)) = soon.first() else {
            // Only VARZ shows when the operator expires.
            let lacks_operator = account.context().is_system && account.context().varz.is_empty();
            return if lacks_operator {
                Err(Reason::SettingsUnseen.into())
            } else {
                Ok(Outcome::Ok)
            };
        };
        let rows = soon.iter().map(|(.., end, _)| {
            json!({ "what": end.what, "name": end.name, "expires": rfc3339(end.at) })
        });
        let rows: Vec<Value> = rows.collect();
        bad(first, *left_ms, *severity)
            .columns(Vec::new())
            .facts(soon.iter().map(|(.., fact)| fact.clone()))
            .detail("expiring", rows)
            .into()
    }
}

/// Something that ends.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct End {
    at: Timestamp,
    /// `account`, `import` or `operator`.
    what: &'static str,
    name: SmolStr,
}

/// All that the account depends on and that ends, each once, with the place where that stands.
fn ends(account: &Seen<'_, AccountDetail>) -> Result<BTreeMap<End, Fact>, Hidden> {
    let mut all = BTreeMap::new();
    let mut add = |what, name: SmolStr, seconds: i64, fact: Option<Fact>| {
        // A time that no calendar holds counts as never.
        let at = Some(seconds).filter(|at| *at > 0).and_then(|at| Timestamp::from_second(at).ok());
        if let (Some(at), Some(fact)) = (at, fact) {
            all.entry(End { at, what, name }).or_insert(fact);
        }
    };
    for (told, row) in account.rows() {
        let (exp, name) = (row.get(detail::EXPIRES)?, account.shown_name());
        add("account", name, exp, fact(told, &row, detail::EXPIRES));
        for import in row.below::<DeclaredImport>() {
            let (subject, token) = (import.get(declared::SUBJECT)?, import.get(declared::TOKEN)?);
            let exp = UserClaims::of(&token).and_then(|claims| claims.exp).unwrap_or_default();
            let path = import.path_of(declared::TOKEN.declared()) + ".exp";
            let reply = told.citation(import.endpoint());
            add("import", subject, exp, Some(reply.fact("token exp", exp, path)));
        }
    }
    // Without the operator no server trusts any account.
    let servers = account.context().varz.iter().filter(|_| account.context().is_system);
    for told in servers {
        let server: Row<'_, Server> = told.read()?;
        for row in server.below::<Operator>() {
            let (name, exp) = (row.get(operator::NAME)?, row.get(operator::EXPIRES)?);
            add("operator", name, exp, fact(told, &row, operator::EXPIRES));
        }
    }
    Ok(all)
}

fn fact<T: Table>(told: &ToldRow, row: &Row<'_, T>, column: Column<T, i64>) -> Option<Fact> {
    told.facts(row, &[column.declared()]).pop()
}

fn bad(end: &End, left_ms: i64, severity: Severity) -> Bad {
    let is_over = left_ms <= 0;
    let (state, when) = if is_over { ("expired", "expired") } else { ("expiring", "expires") };
    let account = Command::new("nats server request accounts --account={account_id}");
    let (token, of, step, command) = match end.what {
        "import" => (
            "activation token",
            Phrase::from("import ").name(&end.name).text(", "),
            Phrase::from("get a new activation token for ")
                .name(&end.name)
                .text(" from the exporting account, and push the updated JWT of ")
                .subject(),
            account,
        ),
        "operator" => (
            "operator JWT",
            Phrase::from("operator ").name(&end.name).text(", "),
            Phrase::from("renew the JWT of operator ")
                .name(&end.name)
                .text(", and put it into the configuration of every server"),
            Command::new("nats server request variables"),
        ),
        _ => (
            "JWT",
            Phrase::default(),
            Phrase::from("renew the JWT of ")
                .subject()
                .text(", and push it to the account resolver"),
            account,
        ),
    };
    let mut claim = Claim::new(Verb::HAVE, format!("an {state} {token}"), step)
        .run(command)
        .detail(of.text(&valid_until(end.at)))
        .afterwards(format!("to find the cause, check why the {token} was not renewed"));
    if end.what == "account" {
        claim = claim
            .then("to extend it by a year, edit the account and run nsc push; this needs a signing key of the operator")
            .run(Command::new("nsc edit account --name={account} --expiry=1y").changing());
    }
    let summary = format!("the {token} of {} {} {when} at {}", end.what, end.name, rfc3339(end.at));
    Bad::new(severity, claim, summary).kind(state)
}
