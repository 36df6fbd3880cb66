//! `ACCOUNTS_006`: a connection is at or near the subscription limit of its account or user.
//!
//! No table fits, because that of accounts also gives verdicts on the system account and on silent servers, which are
//! no subjects of this check.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::rows::tables::AccountDetail;
use nats_hindsight_model::rows::tables::account::detail;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::{Declared, Row};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::wire::UserClaims;
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::kit::{
    AccountClients, Bad, Client, ClientLists, Hidden, Judged, Level, Open, Outcome,
    account_details, account_names, client_named, report,
};
use crate::logged;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Claim, Command, Fact, Judging, Phrase, Reading, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "ACCOUNTS_006",
    slug: "account-subscription-limit",
    title: "a connection is at or near the subscription limit of its account or user",
    severity: Severity::Warning,
    category: "Saturation",
    subject: "account",
    required: &[&[Endpoint::ACCOUNTZ_DETAIL], &[Endpoint::CONNZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&SHARE],
    scan: Scan::follow::<AccountSubscriptionLimit>()
        .and_logs(logged::clients::subscriptions_full)
        .finds(Trouble::HighCount)
        .marks("subscriptions"),
    page: include_str!("accounts_006_account_subscription_limit.md"),
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the subscription limit at which it is reported");

/// Most connections in the details.
const SHOWN: usize = 50;

struct AccountSubscriptionLimit;

/// The connections of each account that are nearest to their limit.
struct Facts {
    names: BTreeMap<SmolStr, SmolStr>,
    /// `None` for an account whose limit no reply can show.
    accounts: BTreeMap<SmolStr, Result<Option<Vec<Busy>>, Hidden>>,
    all_listed: Result<(), Hidden>,
}

/// A connection with a limit.
struct Busy {
    level: Level,
    subscriptions: u64,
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
        let subscribes = |client: &Client<'_>| Ok(client.get(open::SUBSCRIPTIONS)? > 0);
        let clients = AccountClients::of(&ClientLists::of(view), subscribes);
        let accounts = account_details(view).into_iter().map(|(id, told)| {
            let told = told.map_err(Hidden::from);
            let busy = told.and_then(|told| busiest(&told.row, clients.listed(&id)));
            (id, busy)
        });
        let all_listed = clients.all_listed();
        Facts { names: account_names(view), accounts: accounts.collect(), all_listed }
    }

    fn judge(before: &mut Self::State, facts: &Facts, out: &mut Judging<'_>) {
        facts.names.iter().for_each(|(id, name)| out.name_account(id, name));
        let share = out.settings.count(&SHARE);
        for (id, busy) in &facts.accounts {
            let subject = Arc::new(subjects::account(id));
            let judged = busy.as_ref().map_err(Hidden::clone).and_then(|busy| {
                let Some(busy) = busy else { return Ok(Outcome::NotApplicable) };
                if let Some(first) = busy.first() {
                    let reading = |used| Reading::count("subscriptions of one connection", used);
                    first.level.measured(&subject, (reading, "max_subscriptions"), out);
                }
                let open = before.entry(id.clone()).or_default();
                let is_near =
                    |one: &&Busy| one.level.is_reached(share, &mut Open(open.0)) == Some(true);
                let near: Vec<&Busy> = busy.iter().filter(is_near).collect();
                *open = Open(!near.is_empty());
                bad(&near)
                    .map_or_else(|| facts.all_listed.clone().map(|()| Outcome::Ok), Judged::from)
            });
            report(subject, judged, out);
        }
    }
}

/// The connections of an account that are nearest to their limit on each server, the nearest first.
fn busiest<'a>(
    account: &Row<'_, AccountDetail>,
    clients: impl Iterator<Item = Client<'a>>,
) -> Result<Option<Vec<Busy>>, Hidden> {
    if account.get(detail::DECODED).is_err() {
        return Ok(None);
    }
    let (of_account, mut limited) = (account.get(detail::MAX_SUBSCRIPTIONS)?, Vec::new());
    for client in clients {
        limited.extend(level(&client, of_account)?.map(|level| (level, client)));
    }
    let mut all = Vec::new();
    for of_server in limited.chunk_by_mut(|a, b| a.1.seat == b.1.seat) {
        of_server.sort_by_key(|(level, _)| Reverse(level.percent()));
        for (level, client) in of_server.iter().take(SHOWN) {
            let (name, server) = (client.get(open::NAME)?, client.server.clone());
            let fact = client.fact("subscriptions", open::SUBSCRIPTIONS.declared());
            let subscriptions = client.get(open::SUBSCRIPTIONS)?;
            all.push(Busy { level: *level, subscriptions, name, server, fact });
        }
    }
    all.sort_by_key(|one| Reverse(one.level.percent()));
    Ok(Some(all))
}

/// The level of a connection under the smaller of the limits of its account and its user; `None` without a limit.
fn level(client: &Client<'_>, of_account: i64) -> Result<Option<Level>, Hidden> {
    let of_user = UserClaims::of(&client.get(open::JWT)?).and_then(|claims| claims.nats?.subs);
    let limit = [Some(of_account), of_user].into_iter().flatten().filter(|limit| *limit > 0).min();
    let subscriptions = client.get(open::SUBSCRIPTIONS)?;
    Ok(limit.map(|limit| Level::of(subscriptions, limit)))
}

fn bad(busy: &[&Busy]) -> Option<Bad> {
    let first = busy.first()?;
    let client = |one: &Busy| client_named(&one.name).text(" on ").name(&one.server);
    let step = Phrase::from("check ")
        .sentence(&client(first))
        .text(" for leaked subscriptions, or use wildcards to subscribe to fewer subjects");
    let rows = busy.iter().take(SHOWN).map(|one| {
        json!({ "server": one.server, "name": one.name, "used": one.level.in_words("subscriptions") })
    });
    let place = if first.level.percent() < 100 { "near" } else { "at" };
    let used = first.level.of_limit("subscriptions");
    let parts = busy.iter().map(|one| (client(one), one.subscriptions));
    let claim = Claim::new(Verb::HAVE, format!("a connection {place} max_subscriptions"), step)
        .run(Command::new("nats server report connections --account={account_id} --sort=subs --top=10"))
        .then("if all of them are needed, raise the subscription limit in the account JWT or the user JWT")
        .detail(Phrase::from(format!("{used} for ")).sentence(&client(first)))
        .contributors("Clients with the most subscriptions", parts)
        .afterwards(Phrase::from("to find the cause, check what ").sentence(&client(first)).text(" subscribed to"));
    let summary = format!(
        "{} at or near the subscription limit, with up to {used}; the server rejects further \
         subscriptions and keeps the connection open",
        words::count(busy.len(), "connection is", "connections are"),
    );
    let bad =
        Bad::new(Severity::Warning, claim, summary).detail("connections", rows.collect::<Value>());
    Some(bad.facts(busy.iter().take(SHOWN).map(|one| one.fact.clone())))
}
