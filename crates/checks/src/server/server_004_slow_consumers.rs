//! `SERVER_004`: a server cut off clients or links that read too slowly.

use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Column, Declared};

use crate::check::Check;
use crate::kit::{
    Bad, Counter, Ended, Judged, ON_SERVER_LOAD, Outcome, PER_HOUR, RowCheck, Seen, Trouble, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects::account;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_004",
    slug: "slow-consumers",
    title: "a server cut off clients or links that read too slowly",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&NEW, &PER_HOUR],
    scan: scan::<SlowConsumers>(),
    page: include_str!("server_004_slow_consumers.md"),
    ..ON_SERVER_LOAD
};

static NEW: Threshold = Threshold::count("new", 1, "new events that make a finding");

struct SlowConsumers;

#[derive(Default, PartialEq, Eq)]
struct Slow {
    all: Counter,
    links: Counter,
    /// Whether links were slow in the epoch before.
    had_links: bool,
    /// The clients that were cut off in the epoch before.
    who: Ended,
}

impl RowCheck for SlowConsumers {
    type Table = Server;
    type Past = Slow;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::SLOW_CONSUMERS.declared(),
        server::SLOW_CLIENTS.declared(),
        server::SLOW_ROUTES.declared(),
        server::SLOW_GATEWAYS.declared(),
        server::SLOW_LEAFS.declared(),
        closed::ACCOUNT.declared(),
        closed::NAME.declared(),
        closed::IP.declared(),
        closed::STOP.declared(),
        closed::REASON.declared(),
        closed::PENDING.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, past: &mut Slow, at: &Judging<'_>) -> Judged {
        let start = server.get(server::START)?;
        let links = [server::SLOW_ROUTES, server::SLOW_GATEWAYS, server::SLOW_LEAFS];
        let links = server.sum(&links)?;
        let new_links = past.links.growth(links, start);
        let count = server.get(server::SLOW_CONSUMERS)?;
        let trouble = past.all.trouble(count, start, at.settings.count(&NEW), at);
        let lasts = std::mem::replace(&mut past.had_links, matches!(new_links, Ok(1..)));
        let (ended, before) = (server.ended("Slow Consumer", at), std::mem::take(&mut past.who));
        // A client that is cut off counts again ten seconds later.
        let who = if ended.number() > 0 { ended } else { before };
        let Some(trouble) = trouble? else { return Ok(Outcome::Ok) };
        let bad = match new_links.unwrap_or(links) {
            0 => of_clients(trouble, &who),
            _ => of_links(server, trouble, lasts),
        };
        past.who = who;
        trouble.count_in(bad).into()
    }
}

/// Links stay up if anything was written. Everything behind them waited.
fn of_links(server: &Seen<'_, Server>, trouble: Trouble, lasts: bool) -> Bad {
    let severity = if lasts { Severity::Critical } else { Severity::Warning };
    let claim = server.trouble_with_links("slow links to other servers", trouble.in_words());
    let summary =
        "a connection to another server took no data for too long; all accounts behind it waited";
    let columns = [server::SLOW_ROUTES, server::SLOW_GATEWAYS, server::SLOW_LEAFS];
    let columns = columns.map(Column::declared).to_vec();
    Bad::new(severity, claim, summary).kind("links").columns(columns)
}

fn of_clients(trouble: Trouble, who: &Ended) -> Bad {
    let names = who.names();
    let step = if names.is_empty() {
        Phrase::from("look in the log of ").subject().text(" for Slow Consumer")
    } else {
        Phrase::from("find out why ").names(&names).text(" read so slowly")
    };
    let claim = Claim::new(Verb::HAVE, "slow clients", step).detail(trouble.in_words());
    let summary = "clients read too slowly, were cut off, and lost what they had not read";
    let columns = vec![server::SLOW_CONSUMERS.declared(), server::SLOW_CLIENTS.declared()];
    // `ACCOUNTS_002` tells of the accounts, if all of them are known.
    let accounts = who.accounts();
    let known = accounts.iter().filter(|_| !accounts.contains(""));
    let claim = claim.explained_by_any("ACCOUNTS_002", known.map(account));
    Bad::new(Severity::Warning, claim, summary)
        .kind("clients")
        .columns(columns)
        .detail("who", who.details())
}
