//! `SERVER_012`: connections fell silent and were closed.

use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::rows::{Column, Declared};

use crate::check::Check;
use crate::kit::{
    Bad, Counter, Judged, ON_SERVER_LOAD, Outcome, PER_HOUR, RowCheck, Seen, Trouble, scan,
};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_012",
    slug: "stale-connections",
    title: "connections fell silent and were closed",
    severity: Severity::Warning,
    category: "Errors",
    thresholds: &[&NEW, &SHARE, &PER_HOUR],
    scan: scan::<StaleConnections>(),
    page: include_str!("server_012_stale_connections.md"),
    ..ON_SERVER_LOAD
};

static NEW: Threshold = Threshold::count("new", 10, "fewer new events of clients are no finding");

static SHARE: Threshold =
    Threshold::percent("share", 1, "a smaller share of the clients is no finding");

struct StaleConnections;

#[derive(Default, PartialEq, Eq)]
struct Stale {
    links: Counter,
    clients: Counter,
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
        if server.since_2_12(server::STALE_CONNECTIONS)?.is_none() {
            return Ok(Outcome::NotApplicable);
        }
        let start = server.get(server::START)?;
        let links = [server::STALE_ROUTES, server::STALE_GATEWAYS, server::STALE_LEAFS];
        let links = past.links.trouble(server.sum(&links)?, start, 1, at);
        let few = server.get(server::CONNECTIONS)?.saturating_mul(at.settings.count(&SHARE)) / 100;
        let least = at.settings.count(&NEW).max(few);
        let clients = past.clients.trouble(server.get(server::STALE_CLIENTS)?, start, least, at);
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
    let claim = server.trouble_with_links("links that fell silent", trouble.in_words());
    let summary = "another server did not answer pings, so the connection to it was closed";
    let columns = [server::STALE_ROUTES, server::STALE_GATEWAYS, server::STALE_LEAFS];
    let columns = columns.map(Column::declared).to_vec();
    trouble.count_in(Bad::new(Severity::Warning, claim, summary).kind("links").columns(columns))
}

fn of_clients(trouble: Trouble) -> Bad {
    let step = Phrase::from("look for a firewall or a load balancer between ")
        .subject()
        .text(" and its clients that drops idle connections");
    let claim = Claim::new(Verb::HAVE, "clients that fell silent", step).detail(trouble.in_words());
    let summary = "clients did not answer pings, so their connections were closed";
    let columns = vec![server::STALE_CLIENTS.declared(), server::CONNECTIONS.declared()];
    trouble.count_in(Bad::new(Severity::Warning, claim, summary).kind("clients").columns(columns))
}
