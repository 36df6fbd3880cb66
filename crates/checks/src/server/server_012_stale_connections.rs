//! `SERVER_012`: a server closed stale connections.

use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Column, Declared};

use super::links::Links;

use crate::check::Check;
use crate::internal;
use crate::kit::{
    Bad, Counter, Frequency, Judged, ON_SERVER_LOAD, Outcome, PER_HOUR, RowCheck, Seen, Trouble,
    TroubleCounter, WINDOW, scan,
};
use crate::logged;
use crate::report::Severity;
use crate::server::steps::search_log;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_012",
    slug: "stale-connections",
    title: "a server closed stale connections",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&NEW, &WINDOW, &SHARE, &PER_HOUR],
    scan: scan::<StaleConnections>()
        .and_logs(logged::links::stale)
        .finds(internal::Trouble::StaleConnection),
    page: include_str!("server_012_stale_connections.md"),
    ..ON_SERVER_LOAD
};

static NEW: Threshold =
    Threshold::count("new", 10, "minimum number of new stale client connections");

static SHARE: Threshold =
    Threshold::percent("share", 1, "minimum share of the client connections that went stale");

const LINKS: [Column<Server, u64>; 3] =
    [server::STALE_ROUTES, server::STALE_GATEWAYS, server::STALE_LEAFS];

/// The reason with which the server closes them.
const REASON: &str = "Stale Connection";

struct StaleConnections;

#[derive(Default, PartialEq, Eq)]
struct Stale {
    all: Counter,
    links: TroubleCounter,
    clients: TroubleCounter,
}

impl RowCheck for StaleConnections {
    type Table = Server;
    type Past = Stale;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::CONNECTIONS.declared(),
        server::STALE_CONNECTIONS.declared(),
        server::STALE_CLIENTS.declared(),
        server::STALE_ROUTES.declared(),
        server::STALE_GATEWAYS.declared(),
        server::STALE_LEAFS.declared(),
    ];
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, past: &mut Stale, at: &Judging<'_>) -> Judged {
        let Some(count) = server.since_2_12(server::STALE_CONNECTIONS)? else {
            return Ok(Outcome::NotApplicable);
        };
        let start = server.get(server::START)?;
        if let Ok(new) = past.all.growth(count, start) {
            at.measure(server.subject(), Reading::count("new stale connections", new));
        }
        let links = past.links.trouble(server.sum(&LINKS)?, start, Frequency::ONCE, at);
        let few = server.get(server::CONNECTIONS)?.saturating_mul(at.settings.count(&SHARE)) / 100;
        let least = at.settings.count(&NEW).max(few);
        let often = Frequency { least, window_ms: at.settings.millis(&WINDOW) };
        let clients = past.clients.trouble(server.get(server::STALE_CLIENTS)?, start, often, at);
        if let Ok(Some(links)) = links {
            return of_links(server, links).into();
        }
        match clients? {
            Some(clients) => of_clients(clients).into(),
            None => links.map(|_| Outcome::Ok),
        }
    }
}

/// A server hung, or something on the way swallows packets.
fn of_links(server: &Seen<'_, Server>, trouble: Trouble) -> Bad {
    let links = Links::of(server, LINKS);
    let one = format!("stale {} connection", links.kind());
    let many = format!("{one}s");
    let counted = trouble.counted(&one, &many);
    let claim = links
        .claim(Verb::event("closed"), counted.as_str())
        .then(search_log(REASON))
        .at_that_time()
        .together(many);
    let summary =
        format!("the server closed {counted} because the other end stopped answering pings");
    let columns = LINKS.map(Column::declared).to_vec();
    trouble.count_in(Bad::new(Severity::Warning, claim, summary).kind("links").columns(columns))
}

fn of_clients(trouble: Trouble) -> Bad {
    let step = Phrase::from("check whether a firewall or load balancer in front of ")
        .subject()
        .text(" drops idle connections");
    let counted = trouble.counted("stale client connection", "stale client connections");
    let claim = Claim::new(Verb::event("closed"), counted.as_str(), step)
        .run(Command::new(
            "nats server report connections --host={server} --state=closed --closed-reason=stale",
        ))
        .together("stale client connections");
    let summary =
        format!("the server closed {counted} because the clients stopped answering pings");
    let columns = vec![server::STALE_CLIENTS.declared(), server::CONNECTIONS.declared()];
    trouble.count_in(Bad::new(Severity::Warning, claim, summary).kind("clients").columns(columns))
}
