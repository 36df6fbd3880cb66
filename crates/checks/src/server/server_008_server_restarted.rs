//! `SERVER_008`: a server restarted.

mod claim;
mod kinds;

use jiff::Timestamp;
use nats_hindsight_model::events::Unbroken;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Hidden, Judged, ON_SERVER_LOAD, Outcome, RowCheck, Seen, scan};
use crate::logged;
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Judging, millis_between};

pub(super) static CHECK: Check = Check {
    code: "SERVER_008",
    slug: "server-restarted",
    title: "a server restarted",
    severity: Severity::Warning,
    category: "Change",
    thresholds: &[&LOOP, &ROLLING],
    scan: scan::<ServerRestarted>()
        .and_logs(logged::restarts::restarted)
        .finds(Trouble::Restart)
        .or_by_kind(&[("loop", Trouble::RestartLoop)])
        .marks("uptime_ns"),
    page: include_str!("server_008_server_restarted.md"),
    ..ON_SERVER_LOAD
};

pub(crate) static LOOP: Threshold =
    Threshold::seconds("loop", 3600, "three restarts within this time are a restart loop");

static ROLLING: Threshold = Threshold::seconds(
    "rolling",
    3600,
    "restarts of half of a cluster within this time are a rolling restart",
);

/// A time to the second.
const SECONDS: &str = "%Y-%m-%d %H:%M:%S";

struct ServerRestarted;

/// The processes of one server.
#[derive(Debug, Default, PartialEq, Eq)]
struct Runs {
    /// The first epoch in which it was seen.
    since: Option<Timestamp>,
    last: Option<Run>,
    /// The last epoch in which it answered anything.
    answered: Option<Timestamp>,
    /// The epochs that first showed another process.
    restarts: Vec<Timestamp>,
    listened: Unbroken,
}

/// One process, as it was last seen.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Run {
    id: SmolStr,
    version: Option<SmolStr>,
    start: Timestamp,
    digest: Option<SmolStr>,
    connections: Option<u64>,
    memory: Option<u64>,
    memory_limit: Option<u64>,
    seen: Timestamp,
    /// Whether it announced that it leaves.
    leaves: bool,
}

impl RowCheck for ServerRestarted {
    type Table = Server;
    type Past = Runs;
    const COLUMNS: &'static [&'static Declared] = &[
        server::START.declared(),
        server::CONFIG_DIGEST.declared(),
        server::CONNECTIONS.declared(),
        server::MEMORY.declared(),
        server::MEMORY_LIMIT.declared(),
    ];
    const OR_STATSZ: bool = true;
    const SINCE_BEFORE: bool = true;

    fn judge(server: &Seen<'_, Server>, runs: &mut Runs, at: &Judging<'_>) -> Judged {
        runs.listened.next_epoch(server.attendance().listening);
        let was_there = runs.answered.is_some() && runs.answered == at.context.previous;
        // An epoch that skipped the server reports no outage that would stand for the restart.
        if server.answered() || (was_there && server.attendance().was_skipped(server.name())) {
            runs.answered = Some(at.context.time);
        }
        let now = Run::of(server, at)?;
        let since = *runs.since.get_or_insert(at.context.time);
        let Some(before) = runs.last.replace(now.clone()) else {
            return kinds::first_epoch(server, &now);
        };
        if before.start == now.start {
            return Ok(Outcome::Ok);
        }
        runs.count(at);
        let Some((kind, severity)) = runs.kind(server, (since, &before), &now, at) else {
            return Ok(Outcome::Ok);
        };
        // HINT_001 tells of a server that was away, and of its return.
        if !was_there && kind != "loop" {
            return Ok(Outcome::Ok);
        }
        let claim = claim::restarted(server, kind, now.start, &runs.restarts, at);
        let [now, earlier] = [now.start, before.start].map(|start| start.strftime(SECONDS));
        let summary = format!(
            "the server restarted at {now} UTC; the previous process had been running \
             since {earlier} UTC"
        );
        before.last_seen(Bad::new(severity, claim, summary).kind(kind)).into()
    }
}

impl Run {
    fn of(server: &Seen<'_, Server>, at: &Judging<'_>) -> Result<Self, Hidden> {
        let (row, process) = (server.row()?, server.context());
        Ok(Self {
            id: process.id.clone(),
            version: process.version.clone(),
            start: row.get(server::START)?,
            digest: row.get(server::CONFIG_DIGEST).ok(),
            connections: row.get(server::CONNECTIONS).ok(),
            memory: row.get(server::MEMORY).ok(),
            memory_limit: row.get(server::MEMORY_LIMIT).ok().filter(|limit| *limit > 0),
            seen: at.context.time,
            leaves: server.attendance().said_farewell(&process.id),
        })
    }

    /// What it was like when it was last seen, in the details of a finding.
    fn last_seen(&self, bad: Bad) -> Bad {
        bad.columns(vec![server::START.declared()])
            .noting(|it| it.previous_start = Some(self.start))
            .detail("start_before", self.start.to_string())
            .detail("connections_before", self.connections)
            .detail("memory_before", self.memory)
            .detail("memory_limit_before", self.memory_limit)
    }
}

impl Runs {
    fn count(&mut self, at: &Judging<'_>) {
        let (now, limit) = (at.context.time, at.settings.millis(&LOOP));
        self.restarts.retain(|restart| millis_between(*restart, now) <= limit);
        self.restarts.push(now);
    }
}
