//! `SERVER_011`: a server accepts few more connections.

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::closed;
use nats_hindsight_model::rows::tables::{Server, server};
use nats_hindsight_model::version;

use crate::check::Check;
use crate::kit::{Bad, Judged, Level, ON_SERVERS, Open, RowCheck, Seen, scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_011",
    slug: "connection-count-high",
    title: "a server accepts few more connections",
    severity: Severity::Warning,
    category: "Saturation",
    thresholds: &[&SHARE],
    scan: scan::<ConnectionCountHigh>(),
    page: include_str!("server_011_connection_count_high.md"),
    ..ON_SERVERS
};

static SHARE: Threshold =
    Threshold::percent("share", 80, "share of the limit from which on it is a finding");

/// Since then `max_connections: 0` and `-1` mean that nobody may connect. Before they meant the default and
/// no limit. VARZ shows -1 for both.
const NOBODY_SINCE: (u64, u64, u64) = (2, 12, 5);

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
    ];

    fn judge(server: &Seen<'_, Server>, open: &mut Open, at: &Judging<'_>) -> Judged {
        let (used, most) = (server.get(server::CONNECTIONS)?, server.get(server::MAX_CONNECTIONS)?);
        let version = server.context().version.as_deref().unwrap_or_default();
        if most < 0 && version::generation(&[NOBODY_SINCE], version).is_some() {
            return closed_to_all().into();
        }
        let refused = server.ended("Maximum Connections Exceeded", at).number();
        Level::of(used, most).judge(&SHARE, open, at, |level| {
            let step = Phrase::from("find the program with most connections to ")
                .subject()
                .text(", or raise max_connections");
            let claim = Claim::new(Verb::HAVE, "few connections left", step.clone())
                .detail(format!("{} % used", level.percent()));
            let bad = Bad::new(Severity::Warning, claim, level.in_words("connections"));
            if refused == 0 {
                return bad.kind("near");
            }
            let claim = Claim::new(Verb::HAVE, "no connections left", step)
                .detail(format!("{refused} refused"));
            let summary =
                format!("{}; further clients were refused", level.in_words("connections"));
            Bad::new(Severity::Critical, claim, summary).kind("refuses").detail("refused", refused)
        })
    }
}

fn closed_to_all() -> Bad {
    let step = Phrase::from("remove max_connections from the configuration of ").subject();
    let claim =
        Claim::new(Verb::BE, "closed to all clients", step).detail("max_connections is 0 or -1");
    let summary = "max_connections of 0 or -1 means nobody since 2.12.5; before, it was the default or no limit";
    Bad::new(Severity::Warning, claim, summary).kind("nobody")
}
