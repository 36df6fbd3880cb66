//! `OPT_BALANCE_002`: a server has far more connections than its peers.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Server, server};

use super::balance::{Members, SETTLE_AFTER, is_hot};
use crate::check::Check;
use crate::internal::{Role, Trouble};
use crate::kit::{Judged, ON_SERVERS, Open, Outcome, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};
use crate::words::number;

pub(super) static CHECK: Check = Check {
    code: "OPT_BALANCE_002",
    slug: "connection-hotspot",
    title: "a server has far more connections than its peers",
    severity: Severity::Info,
    category: "Saturation",
    thresholds: &[&FACTOR, &LEAST, &SETTLE_AFTER],
    scan: scan::<ConnectionHotspot>().finds(Trouble::ConnectionSkew).role(Role::Advice),
    page: include_str!("opt_balance_002_connection_hotspot.md"),
    ..ON_SERVERS
};

static FACTOR: Threshold =
    Threshold::percent("factor", 200, "share of the average at which a server is reported");

static LEAST: Threshold =
    Threshold::count("least", 100, "connections above the average that it takes");

struct ConnectionHotspot;

impl RowCheck for ConnectionHotspot {
    type Table = Server;
    type Past = Open;
    const COLUMNS: &'static [&'static Declared] = &[
        server::CONNECTIONS.declared(),
        server::START.declared(),
        server::NOW.declared(),
        server::JETSTREAM.declared(),
        open::KIND.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
    ];
    const CLIENTS: bool = true;

    fn judge(seen: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let Some(members) = Members::of(seen, false, at)? else {
            return Ok(Outcome::NotApplicable);
        };
        let connections = |one: &Seen<'_, Server>| one.get(server::CONNECTIONS);
        let (own, average) = (connections(seen)?, members.average(connections)?);
        if !is_hot((own, average), [&FACTOR, &LEAST], open, at) {
            return Ok(Outcome::Ok);
        }
        let step = Phrase::from("check that the clients of ")
            .subject()
            .text(" know all servers, then rebalance them");
        let claim = Claim::new(Verb::HAVE, "far more connections than its peers", step)
            .breakdown(seen.most_connections(own))
            .run(Command::new("nats server report connections --host={server}"))
            .detail(format!("{}, against an average of {}", number(own), number(average)));
        members.compare(connections)?.finding(claim).into()
    }
}
