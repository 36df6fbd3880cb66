//! `SERVER_011`: a server is near or at `max_connections`.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::version;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, Level, ON_SERVERS, Open, RowCheck, Seen, scan};
use crate::logged;
use crate::report::Severity;
use crate::server::steps::{find_in_log, with_reload};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "SERVER_011",
    slug: "connection-count-high",
    title: "a server is near or at max_connections",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<ConnectionCountHigh>()
        .and_logs(logged::clients::server_full)
        .finds(Trouble::ConnectionLimit)
        .or_by_kind(&[("accept_error", Trouble::AcceptFailed)])
        .marks("connections"),
    page: include_str!("server_011_connection_count_high.md"),
    ..ON_SERVERS
};

static SHARE: Threshold =
    Threshold::percent("share", 80, "share of max_connections at which it is reported");

/// Since then `max_connections: 0` and `-1` mean that nobody may connect. Before they meant the default and
/// no limit. VARZ shows -1 for both.
const NOBODY_SINCE: (u64, u64, u64) = (2, 12, 5);

const REJECT: Verb = Verb::state("rejects", "reject", "rejected");

struct ConnectionCountHigh;

impl RowCheck for ConnectionCountHigh {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::CONNECTIONS.declared(),
        server::MAX_CONNECTIONS.declared(),
        closed::ACCOUNT.declared(),
        closed::NAME.declared(),
        closed::IP.declared(),
        closed::STOP.declared(),
        closed::REASON.declared(),
        closed::PENDING.declared(),
        open::KIND.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
    ];
    const CLIENTS: bool = true;

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let (used, most) = (server.get(server::CONNECTIONS)?, server.get(server::MAX_CONNECTIONS)?);
        let version = server.context().version.as_deref().unwrap_or_default();
        if most < 0 && version::generation(&[NOBODY_SINCE], version).is_some() {
            return closed_to_all(server).into();
        }
        let refused = server.ended("Maximum Connections Exceeded", at).number();
        let connections = (|used| Reading::count("connections", used), "max_connections");
        let level = Level::of(used, most).measured(server.subject(), connections, at);
        level.judge(&SHARE, open, at, |level| {
            let used = format!("{} ({} %)", level.of_limit("connections"), level.percent());
            if refused == 0 {
                let claim =
                    too_many(server, Verb::BE, "near max_connections").detail(used.as_str());
                let summary = format!("the server is near max_connections: {used}");
                return Bad::new(Severity::Warning, claim, summary).kind("near");
            }
            let rejected = format!("{used}, {} rejected", words::number(refused));
            let claim =
                too_many(server, REJECT, "clients at max_connections").detail(rejected.as_str());
            let summary = format!(
                "the server reached max_connections: {rejected} with Maximum Connections Exceeded"
            );
            Bad::new(Severity::Critical, claim, summary).kind("refuses").detail("refused", refused)
        })
    }
}

fn too_many(server: &Seen<'_, Server>, verb: Verb, what: &str) -> Claim {
    let step = Phrase::from("check whether an application leaks connections to ").subject();
    let claim = Claim::new(verb, what, step)
        .breakdown(server.most_connections(server.get(server::CONNECTIONS).unwrap_or(0)))
        .run(Command::new("nats server report connections --host={server}"))
        .afterwards(
            Phrase::from("to find the cause, check which applications opened connections to ")
                .subject(),
        )
        .then(
            "if all are needed, raise max_connections and reload, which also applies any \
             other edits to the configuration",
        );
    with_reload(claim, &server.context().id)
}

fn closed_to_all(server: &Seen<'_, Server>) -> Bad {
    let step = Phrase::from("check max_connections in the configuration of ").subject();
    let claim = Claim::new(REJECT, "all clients", step)
        .run(Command::new("nats server request variables --name={server}"))
        .detail("max_connections is 0 or -1")
        .afterwards(find_in_log("maximum connections exceeded"))
        .then(
            "unless that is intended, remove the setting and reload, which also applies any \
             other edits to the configuration",
        );
    let summary = "since 2.12.5, a max_connections of 0 or -1 rejects all clients; in earlier \
         versions it meant the default or no limit";
    Bad::new(Severity::Warning, with_reload(claim, &server.context().id), summary).kind("nobody")
}
