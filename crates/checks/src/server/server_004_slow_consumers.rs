//! `SERVER_004`: a server cut off clients or links that read too slowly.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Cell, Column, Declared};

use crate::check::Check;
use crate::kit::{
    Bad, Counter, Ended, HOUR_MS, Judged, ON_SERVER_LOAD, Outcome, PER_HOUR, RowCheck, Seen,
    Trouble, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects::account;
use crate::verdict::{Claim, Judging, Phrase, Suspicion, Verb, millis_between};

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

/// A single reply mentions this many slow consumers, unless that is less than one per day of uptime.
const MANY: u64 = 10;

const DAY_MS: i64 = 24 * HOUR_MS;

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
        // Servers before 2.10 and the text of the `nats` tool have only the total.
        let is_split =
            matches!(server.row()?.cell(server::SLOW_CLIENTS.declared()), Cell::Unsigned(_));
        let links = server.sum(&links).ok();
        let new_links = links.map(|links| past.links.growth(links, start));
        let count = server.get(server::SLOW_CONSUMERS)?;
        let trouble = past.all.trouble(count, start, at.settings.count(&NEW), at);
        let lasts = std::mem::replace(&mut past.had_links, matches!(new_links, Some(Ok(1..))));
        let (ended, before) = (server.ended("Slow Consumer", at), std::mem::take(&mut past.who));
        // A client that is cut off counts again ten seconds later.
        let who = if ended.number() > 0 { ended } else { before };
        let trouble = trouble.map_err(|hidden| hidden.suspecting(since_start(count, start, at)));
        let Some(trouble) = trouble? else { return Ok(Outcome::Ok) };
        let bad = match new_links.and_then(Result::ok).or(links) {
            Some(1..) => of_links(server, trouble, lasts),
            _ if is_split || who.number() > 0 => of_clients(trouble, &who),
            _ => of_any(trouble),
        };
        past.who = who;
        trouble.count_in(bad).into()
    }
}

/// What a single reply shows: slow consumers that are certainly recent, or many of them.
fn since_start(count: u64, start: Timestamp, at: &Judging<'_>) -> Option<Suspicion> {
    let uptime_ms = millis_between(start, at.context.time);
    let days = u64::try_from(uptime_ms / DAY_MS).unwrap_or(0);
    let is_notable = uptime_ms < HOUR_MS || count >= MANY.max(days);
    let what = if count == 1 { "slow consumer" } else { "slow consumers" };
    let proof = "save `/varz` twice, a few minutes apart, to see whether `slow_consumers` grows; \
                 `/connz?state=closed` shows which clients were disconnected";
    (at.context.previous.is_none() && is_notable)
        .then(|| Suspicion::new(Verb::HAVE, format!("had {count} {what} since startup"), proof))
}

/// Neither the counters nor the closed connections show whether these were clients or links.
fn of_any(trouble: Trouble) -> Bad {
    let step = Phrase::from("look in the log of ").subject().text(" for Slow Consumer");
    let claim = Claim::new(Verb::HAVE, "slow consumers", step).detail(trouble.in_words());
    let summary =
        "clients or links to other servers read too slowly; the input does not show which";
    let columns = vec![server::SLOW_CONSUMERS.declared()];
    Bad::new(Severity::Warning, claim, summary).kind("unspecified").columns(columns)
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
