//! `CONN_002`: a client has a large amount of pending data.

use std::cell::Cell;
use std::collections::BTreeSet;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{
    Bad, Entries, Judged, Level, Measured, ON_CLIENTS, Outcome, Programs, RowCheck, Seen,
    client_named, scan_processes,
};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CONN_002",
    slug: "client-pending-pressure",
    title: "a client has a large amount of pending data",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&PENDING],
    scan: scan_processes::<ClientPendingPressure>()
        .finds(Trouble::ClientPending)
        .marks_connections(Some("peak_pending")),
    page: include_str!("conn_002_client_pending_pressure.md"),
    ..ON_CLIENTS
};

static PENDING: Threshold =
    Threshold::bytes("pending", 1 << 20, "pending bytes of one client at which it is reported");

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
        let largest = Cell::new(0);
        let behind = Measured::of(clients, |client| {
            let (pending, id) = (client.get(open::PENDING)?, client.get(open::ID)?);
            largest.set(largest.get().max(pending));
            Ok((pending >= least).then_some((pending, id)))
        })?;
        let limit = server.get(server::MAX_PENDING).ok();
        if otherwise.is_ok() || largest.get() >= least {
            let reading = Reading::bytes("pending bytes of one client", largest.get());
            at.measure(server.subject(), reading.limit("max_pending", limit.unwrap_or(0)));
        }
        let Some((most, cid)) = behind.values().max() else { return otherwise };
        *past = behind.values().map(|(_, id)| id).collect();
        let stays = !before.is_disjoint(past);
        let (kind, severity) = match limit {
            Some(limit @ 1..) if most >= u64::div_ceil(limit, 2) => {
                ("near_limit", Severity::Warning)
            }
            _ if stays => ("stays", Severity::Warning),
            _ => ("passing", Severity::Info),
        };
        let programs = behind.programs(|_| true, ("bytes waiting", open::PENDING.declared()));
        let against = against(most, limit, least);
        let claim = claim(&programs, (most, cid), &against, past.len() - 1);
        Bad::new(severity, claim, summary(past.len(), most, &against, stays))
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

/// What the pending bytes are measured against: `54 % of max_pending 64 MiB`.
fn against(most: u64, limit: Option<u64>, threshold: u64) -> String {
    match limit {
        Some(limit @ 1..) => {
            let percent = Level::of(most, i64::try_from(limit).unwrap_or(i64::MAX)).percent();
            format!("{percent} % of max_pending {}", words::bytes(limit))
        }
        _ => format!("threshold {}", words::bytes(threshold)),
    }
}

/// Names the client with the most pending bytes. `others` are behind as well.
fn claim(
    programs: &Programs<(u64, u64)>,
    (most, cid): (u64, u64),
    against: &str,
    others: usize,
) -> Claim {
    let client = client_named(programs.names().first().copied().unwrap_or_default());
    let what = Phrase::from(format!("{} pending for ", words::bytes(most))).sentence(&client);
    let others = match others {
        0 => String::new(),
        others => {
            format!(", and {}", words::count(others, "more slow client", "more slow clients"))
        }
    };
    let step = Phrase::from("check why ")
        .sentence(&client)
        .text(" cannot keep up: a blocked message handler, too little CPU or a slow network");
    let inspect = Command::new("nats server request connections --name={server} --subscriptions");
    let parts = programs
        .worst()
        .map(|(name, (pending, cid))| (client_named(name).text(&format!(" (cid {cid})")), pending));
    let cause = Phrase::from("to find the cause, read the log of ")
        .sentence(&client)
        .text(", and search the log of ")
        .subject()
        .text(" for \"Slow Consumer\"");
    Claim::new(Verb::HAVE, what, step)
        .run(inspect.flag("--filter-cid", &cid.to_string()))
        .then("if the message rate is too high for one subscriber, spread it over a queue group")
        .together("slow clients with pending data")
        .detail(format!("cid {cid}, {against}{others}"))
        .contributors("Clients with the most pending bytes", parts)
        .afterwards(cause)
}

fn summary(number: usize, most: u64, against: &str, stays: bool) -> String {
    let clients = words::count(number, "client is", "clients are");
    let still = if stays { "still " } else { "" };
    format!(
        "{clients} {still}falling behind, with up to {} pending ({against})",
        words::bytes(most)
    )
}
