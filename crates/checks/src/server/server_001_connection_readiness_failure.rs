//! `SERVER_001`: a server is not ready for connections.

use jiff::Timestamp;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Health;

use super::health::{About, FAULTS, faults};
use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, ON_HEALTH, Outcome, RowCheck, Seen, YOUNG, scan};
use crate::logged;
use crate::report::Severity;
use crate::server::steps::find_in_log;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb, millis_between};

pub(super) static CHECK: Check = Check {
    code: "SERVER_001",
    slug: "connection-readiness-failure",
    title: "a server is not ready for connections",
    severity: Severity::Info,
    category: "Health",
    thresholds: &[&STARTING, &YOUNG],
    scan: scan::<ConnectionReadinessFailure>()
        .and_logs(logged::startup::slow)
        .finds(Trouble::NotReady),
    page: include_str!("server_001_connection_readiness_failure.md"),
    ..ON_HEALTH
};

pub(crate) static STARTING: Threshold =
    Threshold::seconds("starting", 600, "startup time after which it is a warning");

struct ConnectionReadinessFailure;

impl RowCheck for ConnectionReadinessFailure {
    type Table = Health;
    /// The first epoch in which it was not ready.
    type Past = Option<Timestamp>;
    const COLUMNS: &'static [&'static Declared] = &FAULTS;

    fn judge(server: &Seen<'_, Health>, since: &mut Self::Past, at: &Judging<'_>) -> Judged {
        let faults = faults(server, About::Connection)?;
        let Some(fault) = faults.first() else {
            *since = None;
            return Ok(Outcome::Ok);
        };
        let lasts_ms = millis_between(*since.get_or_insert(at.context.time), at.context.time);
        let age_ms = server.context().age_ms.unwrap_or_default();
        // One that leaves closes its port for clients first, and its routes last.
        let leaves = age_ms >= at.settings.millis(&YOUNG) && !fault.text.contains("route");
        let (kind, what, logged) = if leaves {
            ("leaving", "shutting down", "Entering lame duck mode")
        } else {
            ("starting", "not ready for connections", "Server is ready")
        };
        let is_long =
            lasts_ms.max(if leaves { 0 } else { age_ms }) >= at.settings.millis(&STARTING);
        let severity = if is_long { Severity::Warning } else { Severity::Info };
        let step = Phrase::from("check the health of ")
            .subject()
            .text(&format!(" again, and whether the log shows \"{logged}\""));
        let claim = Claim::new(Verb::BE, what, step)
            .run(Command::new("nats server report health --host={server}"))
            .detail(Phrase::default().name(&fault.text))
            .afterwards(find_in_log(logged));
        Bad::new(severity, claim, fault.text.as_str())
            .kind(kind)
            .detail("error", fault.text.as_str())
            .columns(Vec::new())
            .facts(fault.facts.clone())
            .into()
    }
}
