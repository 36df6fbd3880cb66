//! `CONN_003`: a server rejected or lost client connections.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::{closed, closed_page};
use nats_hindsight_model::rows::tables::{ClosedConnection, Server};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::reasons::{Ending, ending};
use crate::check::Check;
use crate::kit::{
    Bad, Client, Hidden, Judged, Measured, ON_CLIENTS, Outcome, Programs, RowCheck, Seen,
    scan_processes,
};
use crate::logged;
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CONN_003",
    slug: "connection-stopped",
    title: "a server rejected or lost client connections",
    severity: Severity::Warning,
    category: "Errors",
    required: &[&[Endpoint::CONNZ_CLOSED]],
    thresholds: &[&LEAST, &RECENT],
    scan: scan_processes::<ConnectionStopped>().and_logs(logged::clients::rejected),
    page: include_str!("conn_003_connection_stopped.md"),
    ..ON_CLIENTS
};

pub(crate) static LEAST: Threshold = Threshold::count(
    "least",
    10,
    "connections closed for one reason at which it is reported; for some reasons one is enough",
);

static RECENT: Threshold = Threshold::seconds(
    "recent",
    600,
    "in the first snapshot, how far back closed connections are counted",
);

/// Most programs that are listed.
const LISTED: usize = 50;

struct ConnectionStopped;

type Closed<'a> = Client<'a, ClosedConnection>;

/// What is remembered of the last epoch that had the list of a server.
#[derive(Default, PartialEq)]
struct Past {
    /// The clock of the server.
    now: Option<Timestamp>,
    /// The reason of its finding, with the number of connections since that finding began.
    total: Option<(SmolStr, usize)>,
}

impl RowCheck for ConnectionStopped {
    type Table = Server;
    type Past = Past;
    const COLUMNS: &'static [&'static Declared] = &[
        closed_page::NOW.declared(),
        closed_page::ROWS.declared(),
        closed_page::LIMIT.declared(),
        closed::KIND.declared(),
        closed::STOP.declared(),
        closed::REASON.declared(),
        closed::ACCOUNT.declared(),
        closed::NAME.declared(),
        closed::IP.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let (page, closed) = server.closed()?;
        let stops = closed.iter().map(|one| one.get(closed::STOP));
        let stops: Vec<Timestamp> = stops.collect::<Result<_, _>>()?;
        let by_reason = by_reason(closed)?;
        let is_full = page.get(closed_page::ROWS)? >= page.get(closed_page::LIMIT)?;
        // Early recordings have the first connections instead of the last ones.
        if is_full && stops.first() < stops.last() {
            return Err(Reason::ConnectionsIncomplete.into());
        }
        let now = page.get(closed_page::NOW)?;
        let since = past.now.replace(now).unwrap_or_else(|| first_look(now, at));
        let is_cut = is_full && stops.iter().min().is_some_and(|oldest| *oldest > since);
        let (found, all) = found(by_reason, since, at)?;
        at.measure(server.subject(), Reading::count("rejected or lost connections", all as u64));
        let before = past.total.take();
        past.total = found.first().map(|first| {
            let before = before.filter(|(reason, _)| *reason == first.reason);
            (
                first.reason.clone(),
                before.map_or(0, |(_, total)| total).saturating_add(first.number),
            )
        });
        let total = past.total.as_ref().map_or(0, |(_, total)| *total);
        match bad(&found, (total, is_cut), server.subject()) {
            Some(bad) => bad.into(),
            None if is_cut => Err(Reason::ConnectionsIncomplete.into()),
            None => Ok(Outcome::Ok),
        }
    }
}

/// Names what explains that most connections ended: an account that expired or is full, a server that is full, or
/// one that hung or was lost.
fn explained(claim: Claim, server: &Subject, first: &Found) -> Claim {
    let accounts = || first.programs.accounts().into_iter().map(subjects::account);
    match first.reason.as_str() {
        "Read Error" | "Write Error" => claim.explained_by("HINT_001", server.clone()),
        "Maximum Connections Exceeded" => claim.explained_by("SERVER_011", server.clone()),
        "Maximum Account Connections Exceeded" => {
            claim.explained_by_any("ACCOUNTS_001", accounts())
        }
        "Authentication Expired" => claim.explained_by_any("HINT_014", accounts()),
        _ => claim,
    }
}

/// The time from which on connections count if the server was not heard before.
fn first_look(now: Timestamp, out: &Judging<'_>) -> Timestamp {
    let recent = out.settings.millis(&RECENT);
    let since_ms =
        if out.context.previous.is_some() { out.context.since_previous_ms() } else { recent };
    now.checked_sub(SignedDuration::from_millis(since_ms)).unwrap_or(Timestamp::MIN)
}

/// The clients by the reason for which they ended, and behind them the leaf connections that the server refused.
/// Those that it lost are `HINT_013`.
fn by_reason(all: Vec<Closed<'_>>) -> Result<BTreeMap<SmolStr, Vec<Closed<'_>>>, Hidden> {
    let is_refused_leaf = |one: &Closed<'_>| {
        let ending = one.row.text(closed::REASON).and_then(|reason| ending(reason));
        one.row.text(closed::KIND).is_some_and(|kind| kind == "Leafnode")
            && ending.is_some_and(|ending| ending.is_of_leafs)
    };
    let (clients, others): (Vec<_>, Vec<_>) = all.into_iter().partition(Client::is_client);
    let mut by_reason: BTreeMap<SmolStr, Vec<Closed<'_>>> = BTreeMap::new();
    for one in clients.into_iter().chain(others.into_iter().filter(is_refused_leaf)) {
        by_reason.entry(one.get(closed::REASON)?).or_default().push(one);
    }
    Ok(by_reason)
}

/// Connections that ended for one reason since the epoch before.
struct Found {
    reason: SmolStr,
    ending: Ending,
    number: usize,
    programs: Programs<Timestamp>,
}

/// What is worth a finding, the worst first, and how many connections ended badly, below the threshold too.
fn found(
    by_reason: BTreeMap<SmolStr, Vec<Closed<'_>>>,
    since: Timestamp,
    at: &Judging<'_>,
) -> Result<(Vec<Found>, usize), Hidden> {
    let least = usize::try_from(at.settings.count(&LEAST)).unwrap_or(usize::MAX);
    let (mut found, mut in_all) = (Vec::new(), 0);
    for (reason, all) in by_reason {
        let Some(ending) = ending(&reason) else { continue };
        let new =
            Measured::of(all, |one| Ok(Some(one.get(closed::STOP)?).filter(|at| *at > since)))?;
        let number = new.values().count();
        in_all += number;
        if number >= if ending.one_is_enough { 1 } else { ending.enough.unwrap_or(least).max(1) } {
            let programs = new.programs(|_| true, ("reason", closed::REASON.declared()));
            found.push(Found { reason, ending, number, programs: programs.most_first() });
        }
    }
    found.sort_by_key(|found| Reverse((found.ending.severity, found.number)));
    Ok((found, in_all))
}

/// `total` counts the connections since the finding began; there may be more if the list is cut.
fn claim(first: &Found, (total, is_cut): (usize, bool)) -> Claim {
    let ((did, one), ending) = (first.ending.did, first.ending);
    let (many, at_least) = (format!("{one}s"), if is_cut { "at least " } else { "" });
    let what = format!("{at_least}{}", words::quantity(total as u64, one, &many));
    let claim = Claim::new(Verb::event(did), what, ending.step(&first.programs.distinct_names()))
        .run(Command::new("nats server report connections --host={server} --state=closed"))
        .together(many)
        .detail(Phrase::default().name(&first.reason));
    match ending.logged {
        Some(text) => {
            let log =
                Phrase::from("search the log of ").subject().text(&format!(" for \"{text}\""));
            claim.then(log).at_that_time()
        }
        None => claim,
    }
}

fn bad(found: &[Found], (total, is_cut): (usize, bool), server: &Subject) -> Option<Bad> {
    let first = found.first()?;
    let claim = claim(first, (total, is_cut));
    let each = found.iter().map(|one| {
        format!("{} with {}", words::count(one.number, "connection", "connections"), one.reason)
    });
    let summary = format!("the server closed {}", words::first_of(&each.collect::<Vec<_>>(), 4));
    let rows = found.iter().flat_map(|one| one.programs.rows("reason", |_| json!(one.reason)));
    let reasons = found.iter().map(|one| (one.reason.as_str(), one.number));
    let bad = Bad::new(first.ending.severity, explained(claim, server, first), summary)
        .key("reason", &first.reason)
        .detail("reasons", reasons.collect::<Value>())
        .detail("at_least", is_cut)
        .detail("clients", rows.take(LISTED).collect::<Value>())
        .facts(found.iter().flat_map(|one| one.programs.facts()).take(LISTED));
    Some(bad)
}
