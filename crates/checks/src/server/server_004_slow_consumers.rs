//! `SERVER_004`: a server detected slow consumers.

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Cell, Column, Declared};

use super::links::Links;

use crate::check::Check;
use crate::internal::{self, Relation};
use crate::kit::{
    Bad, Counter, Ended, Frequency, HOUR_MS, Judged, ON_SERVER_LOAD, Outcome, PER_HOUR, RowCheck,
    Seen, Trouble, TroubleCounter, WINDOW, scan,
};
use crate::logged;
use crate::report::{Sentence, Severity, Subject};
use crate::server::steps::{find_in_log, search_log};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Suspicion, Verb, millis_between};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "SERVER_004",
    slug: "slow-consumers",
    title: "a server detected slow consumers",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&NEW, &WINDOW, &PER_HOUR],
    scan: scan::<SlowConsumers>()
        .and_logs(logged::clients::slow_consumers)
        .finds(internal::Trouble::SlowConsumer)
        .marks("slow_consumers")
        .marks_connections(Some("peak_pending")),
    page: include_str!("server_004_slow_consumers.md"),
    ..ON_SERVER_LOAD
};

pub(crate) static NEW: Threshold =
    Threshold::count("new", 1, "number of new slow consumers at which it is reported");

/// A single reply mentions this many slow consumers, unless that is less than one per day of uptime.
const MANY: u64 = 10;

const DAY_MS: i64 = 24 * HOUR_MS;

const LINKS: [Column<Server, u64>; 3] =
    [server::SLOW_ROUTES, server::SLOW_GATEWAYS, server::SLOW_LEAFS];

/// What the server logs for each of them.
const LOGGED: &str = "Slow Consumer Detected";

struct SlowConsumers;

#[derive(Default, PartialEq, Eq)]
struct Slow {
    all: TroubleCounter,
    links: Counter,
    /// The last epoch in which links were slow.
    links_slow_at: Option<Timestamp>,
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
        // Servers before 2.10 and the text of the `nats` tool have only the total.
        let is_split =
            matches!(server.row()?.cell(server::SLOW_CLIENTS.declared()), Cell::Unsigned(_));
        let links = server.sum(&LINKS).ok();
        let new_links = links.map(|links| past.links.growth(links, start));
        let count = server.get(server::SLOW_CONSUMERS)?;
        server.measure_growth(("new slow consumers", count), past.all.counter, 0, at);
        let trouble = past.all.trouble(count, start, Frequency::of(&NEW, at), at);
        let lasts = past.links_slow_at.is_some_and(|then| {
            Some(then) == at.context.previous
                || millis_between(then, at.context.time) <= at.settings.millis(&WINDOW)
        });
        if matches!(new_links, Some(Ok(1..))) {
            past.links_slow_at = Some(at.context.time);
        }
        let (ended, before) = (server.ended("Slow Consumer", at), std::mem::take(&mut past.who));
        // A client that is cut off counts again ten seconds later.
        let who = if ended.number() > 0 { ended } else { before };
        let trouble = trouble.map_err(|hidden| hidden.suspecting(since_start(count, start, at)));
        let Some(trouble) = trouble? else { return Ok(Outcome::Ok) };
        let bad = match new_links.and_then(Result::ok).or(links) {
            Some(1..) => of_links(server, trouble, lasts),
            _ if is_split || who.number() > 0 => of_clients(server, trouble, &who),
            _ => of_any(server, trouble),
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
    let what =
        format!("{} since startup", words::quantity(count, "slow consumer", "slow consumers"));
    let proof = "save `/varz` twice, a few minutes apart, to see whether `slow_consumers` grows; \
                 `/connz?state=closed` shows which clients were disconnected";
    (at.context.previous.is_none() && is_notable)
        .then(|| Suspicion::new(Verb::event("counted"), what, proof))
}

/// Neither the counters nor the closed connections show whether these were clients or links.
fn of_any(server: &Seen<'_, Server>, trouble: Trouble) -> Bad {
    let counted = trouble.counted("slow consumer", "slow consumers");
    let claim = Claim::new(Verb::event("detected"), counted.as_str(), search_log(LOGGED))
        .at_that_time()
        .run(closed_connections())
        .together("slow consumers")
        .related(Relation::Implicated, [Subject::clone(server.subject())]);
    let summary = format!(
        "the server detected {counted}; the input does not show whether on client \
         connections, routes, gateways or leaf nodes"
    );
    let columns = vec![server::SLOW_CONSUMERS.declared()];
    Bad::new(Severity::Warning, claim, summary).kind("unspecified").columns(columns)
}

/// Links stay up if anything was written. Everything behind them waited.
fn of_links(server: &Seen<'_, Server>, trouble: Trouble, lasts: bool) -> Bad {
    let severity = if lasts { Severity::Critical } else { Severity::Warning };
    let links = Links::of(server, LINKS);
    let connections = format!("{} connections", links.kind());
    let counted = trouble.counted("slow consumer event", "slow consumer events");
    let claim = links
        .claim(Verb::HAVE, format!("slow consumers on its {connections}"))
        .then(search_log(LOGGED))
        .at_that_time()
        .detail(counted.as_str())
        .afterwards(find_in_log(LOGGED));
    let summary = format!(
        "the server counted {counted}; slow {connections} delay all accounts that use them"
    );
    Bad::new(severity, claim, summary).kind("links").columns(LINKS.map(Column::declared).to_vec())
}

fn of_clients(server: &Seen<'_, Server>, trouble: Trouble, who: &Ended) -> Bad {
    let (names, counted) = (who.names(), trouble.counted("slow consumer", "slow consumers"));
    let disconnected = |step| Claim::new(Verb::event("disconnected"), counted.as_str(), step);
    let claim = if names.is_empty() {
        disconnected(search_log(LOGGED)).at_that_time()
    } else {
        let clients =
            Sentence::from(if names.len() == 1 { "client " } else { "clients " }).names(&names, 3);
        let step = Phrase::from("find out why ")
            .sentence(&clients)
            .text(" could not keep up with the message rate");
        disconnected(step).detail(Phrase::default().sentence(&clients))
    };
    let claim = claim
        .run(closed_connections())
        .then("move slow work out of the message handler, or spread the load over a queue group")
        .together("slow consumers")
        .related(Relation::Implicated, [Subject::clone(server.subject())]);
    let summary = format!("the server disconnected {counted} and dropped the pending messages");
    let columns = vec![server::SLOW_CONSUMERS.declared(), server::SLOW_CLIENTS.declared()];
    Bad::new(Severity::Warning, claim, summary)
        .kind("clients")
        .columns(columns)
        .detail("who", who.details())
}

/// The tool matches the reason in lower case.
fn closed_connections() -> Command {
    Command::new(
        "nats server report connections --host={server} --state=closed --closed-reason=slow",
    )
}
