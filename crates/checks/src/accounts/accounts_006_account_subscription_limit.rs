//! `ACCOUNTS_006`: a connection has nearly as many subscriptions as its account allows.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{AccountDetail, Connection};
use nats_hindsight_model::rows::{Declared, Missing, Row};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::wire::UserClaims;
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::conn::{ListedServer, Told, open_connections};
use crate::kit::{Level, Open, account_details, account_names};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Citation, Claim, Fact, FindingDraft, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_006",
    slug: "account-subscription-limit",
    title: "a connection has nearly as many subscriptions as its account allows",
    severity: Severity::Warning,
    category: "Saturation",
    subject: "account",
    required: &[&[Endpoint::ACCOUNTZ_DETAIL], &[Endpoint::CONNZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&SHARE],
    scan: Scan::follow::<AccountSubscriptionLimit>(),
    page: include_str!("accounts_006_account_subscription_limit.md"),
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "used share of the limit from which on it is a finding");

/// Most connections in the details.
const SHOWN: usize = 50;

struct AccountSubscriptionLimit;

/// The limits of accounts, and the connections of each server that are nearest to theirs.
struct Facts {
    names: BTreeMap<SmolStr, SmolStr>,
    limits: BTreeMap<SmolStr, Result<Option<i64>, Reason>>,
    servers: Vec<ListedServer<BTreeMap<SmolStr, Vec<Busy>>>>,
}

/// A connection with a limit.
#[derive(Clone)]
struct Busy {
    level: Level,
    name: SmolStr,
    server: SmolStr,
    fact: Fact,
}

impl Follow for AccountSubscriptionLimit {
    type Facts = Facts;
    /// The accounts with a finding in the epoch before.
    type State = BTreeMap<SmolStr, Open>;
    const COLUMNS: &'static [&'static Declared] = &[
        detail::DECODED.declared(),
        detail::MAX_SUBSCRIPTIONS.declared(),
        open::ID.declared(),
        open::KIND.declared(),
        open::NAME.declared(),
        open::ACCOUNT.declared(),
        open::JWT.declared(),
        open::SUBSCRIPTIONS.declared(),
    ];

    fn observe(view: &View<'_>) -> Facts {
        let limits = account_details(view).into_iter().map(|(id, reply)| {
            let limit = reply.and_then(|told| limit(&told.row).map_err(|_| Reason::FieldUnseen));
            (id, limit)
        });
        let limits: BTreeMap<SmolStr, Result<Option<i64>, Reason>> = limits.into_map();
        let servers = open_connections(view, |clients| {
            let mut busy: BTreeMap<SmolStr, Vec<Busy>> = BTreeMap::new();
            for told in clients {
                if told.row.get(open::SUBSCRIPTIONS)? == 0 {
                    continue;
                }
                let account = view.account_of(told.server_id, &told.row);
                let account = account.ok_or(Missing { column: open::ACCOUNT.declared() })?;
                if let Some(Ok(Some(limit))) = limits.get(&account) {
                    busy.entry(account).or_default().extend(connection(&told, *limit)?);
                }
            }
            for all in busy.values_mut() {
                all.order_by_key(|one| std::cmp::Reverse(one.level.percent()));
                all.truncate(SHOWN);
            }
            Ok(busy)
        });
        Facts { names: account_names(view), limits, servers }
    }

    fn judge(before: &mut Self::State, facts: &Facts, out: &mut Judging<'_>) {
        let silent =
            facts.servers.iter().filter_map(|s| Some((s.told.as_ref().err()?, &s.subject)));
        let mut hidden: BTreeMap<Reason, Vec<Subject>> = BTreeMap::new();
        for (reason, subject) in silent {
            hidden.entry(*reason).or_default().push(subject.clone());
        }
        facts.names.iter().for_each(|(id, name)| out.name_account(id, name));
        for (id, limit) in &facts.limits {
            let subject = subjects::account(id);
            match limit {
                Ok(Some(_)) => {}
                Ok(None) => {
                    out.not_applicable(subject);
                    continue;
                }
                Err(reason) => {
                    out.unknown(subject, *reason, Vec::new());
                    continue;
                }
            }
            let listed =
                facts.servers.iter().filter_map(|server| server.told.as_ref().ok()?.get(id));
            let mut busy: Vec<&Busy> = listed.flatten().collect();
            busy.order_by_key(|one| std::cmp::Reverse(one.level.percent()));
            let open = before.entry(id.clone()).or_default();
            let share = out.settings.count(&SHARE);
            let was_open = open.0;
            busy.retain(|one| one.level.is_reached(share, &mut Open(was_open)) == Some(true));
            *open = Open(!busy.is_empty());
            match (draft(&busy), hidden.first_key_value()) {
                (Some(draft), _) => out.finding(subject, draft),
                (None, Some((reason, by))) => out.unknown(subject, *reason, by.clone()),
                (None, None) => out.ok(subject, []),
            }
        }
    }
}

/// The limit of an account, for one connection; `None` where no reply can show it.
fn limit(row: &Row<'_, AccountDetail>) -> Result<Option<i64>, Missing> {
    match row.get(detail::DECODED) {
        Ok(()) => row.get(detail::MAX_SUBSCRIPTIONS).map(Some),
        Err(_) => Ok(None),
    }
}

/// A connection and the smaller one of the limits of its account and its user; `None` without a limit.
fn connection(told: &Told<'_, Connection>, of_account: i64) -> Result<Option<Busy>, Missing> {
    let row = &told.row;
    let of_user = UserClaims::of(&row.get(open::JWT)?).and_then(|claims| claims.nats?.subs);
    let limits = [Some(of_account), of_user].into_iter().flatten();
    let Some(limit) = limits.filter(|limit| *limit > 0).min() else { return Ok(None) };
    let subscriptions = row.get(open::SUBSCRIPTIONS)?;
    let reply = Citation::data(Endpoint::CONNZ, told.server, told.bare);
    let path = row.path_of(open::SUBSCRIPTIONS.declared());
    Ok(Some(Busy {
        level: Level::of(subscriptions, limit),
        name: row.get(open::NAME)?,
        server: told.server.into(),
        fact: reply.fact("subscriptions", subscriptions, path),
    }))
}

fn draft(busy: &[&Busy]) -> Option<FindingDraft> {
    let first = busy.first()?;
    let names: BTreeSet<&str> = busy.iter().map(|one| &*one.name).collect();
    let names: Vec<&str> = names.into_iter().filter(|name| !name.is_empty()).collect();
    let step = Phrase::from("let ").names(&names).text(" subscribe to fewer, wider subjects");
    let rows = busy.iter().take(SHOWN).map(|one| {
        json!({ "server": one.server, "name": one.name, "used": one.level.in_words("subscriptions") })
    });
    Some(FindingDraft {
        severity: Severity::Warning,
        claim: Claim::new(Verb::HAVE, "a connection near its limit", step)
            .detail(first.level.in_words("subscriptions")),
        summary:
            "beyond the limit a subscription is refused, and the connection lives on without it"
                .to_owned(),
        key_fields: BTreeMap::new(),
        details: json!({ "connections": rows.collect::<Vec<Value>>() }),
        evidence: busy.iter().take(SHOWN).map(|one| one.fact.clone()).collect(),
        members: BTreeSet::new(),
    })
}
