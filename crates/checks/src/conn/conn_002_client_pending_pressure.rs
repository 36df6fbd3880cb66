//! `CONN_002`: much waits to be sent to a client.

use std::collections::BTreeSet;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::kit::{
    Bad, Entries, Judged, Measured, ON_CLIENTS, Outcome, RowCheck, Seen, scan_processes,
};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CONN_002",
    slug: "client-pending-pressure",
    title: "much waits to be sent to a client",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&PENDING],
    scan: scan_processes::<ClientPendingPressure>(),
    page: include_str!("conn_002_client_pending_pressure.md"),
    ..ON_CLIENTS
};

static PENDING: Threshold = Threshold::bytes("pending", 1 << 20, "bytes that wait for one client");

struct ClientPendingPressure;

impl RowCheck for ClientPendingPressure {
    type Table = Server;
    /// The ids of the connections for which too much waited in the epoch before.
    type Past = BTreeSet<u64>;
    const CLIENTS: bool = true;
    const COLUMNS: &'static [&'static Declared] = &[
        server::MAX_PENDING.declared(),
        open::ID.declared(),
        open::KIND.declared(),
        open::PENDING.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
    ];

    fn judge(server: &Seen<'_, Server>, past: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let (before, least) = (std::mem::take(past), at.settings.count(&PENDING).max(1));
        // One listed client proves a finding, but only a complete list rules one out.
        let (clients, otherwise) = match server.clients() {
            Ok(clients) => (clients, Ok(Outcome::Ok)),
            Err(hidden) => (server.some_clients(), Err(hidden)),
        };
        let behind = Measured::of(clients, |client| {
            let (pending, id) = (client.get(open::PENDING)?, client.get(open::ID)?);
            Ok((pending >= least).then_some((pending, id)))
        })?;
        let Some((most, _)) = behind.values().max() else { return otherwise };
        *past = behind.values().map(|(_, id)| id).collect();
        let (limit, stays) = (server.get(server::MAX_PENDING).ok(), !before.is_disjoint(past));
        let (kind, severity) = match limit {
            Some(limit @ 1..) if most >= u64::div_ceil(limit, 2) => {
                ("near_limit", Severity::Warning)
            }
            _ if stays => ("stays", Severity::Warning),
            _ => ("passing", Severity::Info),
        };
        let programs = behind.programs(|_| true, ("bytes waiting", open::PENDING.declared()));
        let step = Phrase::from("find out why ").names(&programs.names()).text(" cannot keep up");
        let claim = Claim::new(Verb::HAVE, "clients that read too slowly", step)
            .detail(format!("{} wait for one", words::bytes(most)))
            .explained_by("SERVER_004", Subject::clone(server.subject()));
        Bad::new(severity, claim, summary(past.len(), most, limit, stays))
            .kind(kind)
            .columns(Vec::new())
            .detail("connections", past.len())
            .detail("pending_bytes", most)
            .detail("max_pending", limit)
            .clients(&programs, "pending_bytes", |(pending, _)| pending)
            .into()
    }

    fn judge_lost(
        _: &Subject,
        _: &Entries<Server>,
        past: &mut Self::Past,
        _: &Judging<'_>,
    ) -> Option<Judged> {
        past.clear();
        None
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
