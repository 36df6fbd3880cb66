//! `CONN_002`: much waits to be sent to a client.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Server as ServerTable, server};
use nats_hindsight_model::rows::{Declared, Missing};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use super::programs::{Group, Programs};
use super::servers::{Server, open_connections};
use crate::check::{Check, Follow, Scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, FindingDraft, Judging, Phrase, Verb, with_rows};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CONN_002",
    slug: "client-pending-pressure",
    title: "much waits to be sent to a client",
    severity: Severity::Warning,
    category: "Performance",
    subject: "server",
    required: &[&[Endpoint::CONNZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&PENDING],
    scan: Scan::follow::<ClientPendingPressure>(),
    page: include_str!("conn_002_client_pending_pressure.md"),
};

static PENDING: Threshold = Threshold::bytes("pending", 1 << 20, "bytes that wait for one client");

struct ClientPendingPressure;

/// Bytes that wait for a connection, and its id.
type Waiting = (u64, u64);

/// The connections of a server to which something waits to be sent.
struct Backlog {
    clients: Programs<Waiting>,
    /// Bytes at which the server cuts a client off.
    limit: Option<u64>,
}

impl Follow for ClientPendingPressure {
    type Facts = Vec<Server<Backlog>>;
    /// The connections for which too much waited in the epoch before, by the id of their server.
    type State = BTreeMap<SmolStr, BTreeSet<u64>>;
    const COLUMNS: &'static [&'static Declared] = &[
        server::MAX_PENDING.declared(),
        open::ID.declared(),
        open::KIND.declared(),
        open::PENDING.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
    ];

    fn observe(view: &View<'_>) -> Self::Facts {
        let limits: BTreeMap<&str, u64> = view
            .rows::<ServerTable>()
            .filter_map(|(id, _, row)| Some((id, row.get(server::MAX_PENDING).ok()?)))
            .into_map();
        let backlogs = open_connections(view, |clients| {
            let waiting: Result<Vec<Waiting>, Missing> = clients
                .iter()
                .map(|told| Ok((told.row.get(open::PENDING)?, told.row.get(open::ID)?)))
                .collect();
            let behind = clients.into_iter().zip(waiting?).filter(|(_, waiting)| waiting.0 > 0);
            let clients = Programs::of(behind, ("bytes waiting", open::PENDING.declared()));
            Ok(Backlog { clients, limit: None })
        });
        let with_limit = |mut server: Server<Backlog>| {
            if let Ok(backlog) = &mut server.told {
                backlog.limit = limits.get(server.id.as_str()).copied();
            }
            server
        };
        backlogs.into_iter().map(with_limit).collect()
    }

    fn judge(before: &mut Self::State, servers: &Self::Facts, out: &mut Judging<'_>) {
        let mut now = BTreeMap::new();
        for server in servers {
            let subject = server.subject.clone();
            let backlog = match &server.told {
                Ok(backlog) => backlog,
                Err(reason) => {
                    out.unknown(subject, *reason, Vec::new());
                    continue;
                }
            };
            let least = out.settings.count(&PENDING).max(1);
            let behind = backlog.clients.all().filter(|waiting| waiting.0 >= least);
            let behind: BTreeSet<u64> = behind.map(|waiting| waiting.1).collect();
            if behind.is_empty() {
                out.ok(subject, []);
                continue;
            }
            let stays = before.get(&server.id).is_some_and(|ids| !ids.is_disjoint(&behind));
            out.finding(subject, draft(server, backlog, (least, stays)));
            now.insert(server.id.clone(), behind);
        }
        *before = now;
    }
}

fn draft(server: &Server<Backlog>, backlog: &Backlog, (least, stays): (u64, bool)) -> FindingDraft {
    let of = |group: &Group<Waiting>| group.all.iter().filter(|one| one.0 >= least).count();
    let groups: Vec<&Group<Waiting>> =
        backlog.clients.worst.iter().filter(|group| of(group) > 0).collect();
    let number = backlog.clients.all().filter(|one| one.0 >= least).count();
    let most = backlog.clients.all().map(|one| one.0).max().unwrap_or_default();
    let is_near = backlog.limit.is_some_and(|limit| limit > 0 && most >= limit.div_ceil(2));
    let kind = if is_near {
        "near_limit"
    } else if stays {
        "stays"
    } else {
        "passing"
    };
    let names: Vec<&str> = groups.iter().map(|group| group.program.name()).collect();
    let step = Phrase::from("find out why ").names(&names).text(" cannot keep up");
    let claim = Claim::new(Verb::HAVE, "clients that read too slowly", step)
        .detail(format!("{} wait for one", words::bytes(most)))
        .explained_by("SERVER_004", server.subject.clone());
    let rows = groups.iter().map(|group| {
        let mut row = group.program.row(of(group));
        let worst = group.all.iter().map(|one| one.0).max();
        row.insert("pending_bytes".to_owned(), worst.into());
        row.into()
    });
    let details = json!({
        "kind": kind, "connections": number, "pending_bytes": most, "max_pending": backlog.limit,
    });
    FindingDraft {
        severity: if kind == "passing" { Severity::Info } else { Severity::Warning },
        claim,
        summary: summary(number, most, backlog.limit, stays),
        key_fields: BTreeMap::from([("kind", kind.into())]),
        details: with_rows(details, [("clients", rows.collect())]),
        evidence: groups.iter().map(|group| group.worst.clone()).collect(),
        members: BTreeSet::new(),
    }
}

fn summary(number: usize, most: u64, limit: Option<u64>, stays: bool) -> String {
    let clients = words::count(number, "client reads", "clients read");
    let most = words::bytes(most);
    let limit =
        limit.map_or_else(String::new, |limit| format!(" of at most {}", words::bytes(limit)));
    let since = if stays { ", as in the epoch before" } else { "" };
    format!("{clients} too slowly: up to {most}{limit} wait{since}")
}
