//! `SERVER_003`: a server has high CPU usage.

use std::collections::BTreeMap;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{Server, server};

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, Counter, Judged, ON_SERVER_LOAD, Open, Outcome, RowCheck, Seen, scan};
use crate::report::{Breakdown, Severity};
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Reading, Unit, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "SERVER_003",
    slug: "high-cpu-usage",
    title: "a server has high CPU usage",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&SHARE],
    scan: scan::<HighCpuUsage>().finds(Trouble::CpuHigh).marks("cpu"),
    page: include_str!("server_003_high_cpu_usage.md"),
    ..ON_SERVER_LOAD
};

static SHARE: Threshold =
    Threshold::percent("share", 90, "share of the available cores at which it is reported");

struct HighCpuUsage;

#[derive(Default, PartialEq, Eq)]
struct Load {
    open: Open,
    connections: Counter,
    /// The messages that each connection has published, by its ID. Only kept during a finding.
    published: BTreeMap<u64, u64>,
}

impl RowCheck for HighCpuUsage {
    type Table = Server;
    type Past = Load;
    const COLUMNS: &'static [&'static Declared] = &[
        server::CPU.declared(),
        server::PROCESSORS.declared(),
        server::CORES.declared(),
        server::START.declared(),
        server::TOTAL_CONNECTIONS.declared(),
        open::KIND.declared(),
        open::ACCOUNT.declared(),
        open::NAME.declared(),
        open::IP.declared(),
        open::ID.declared(),
        open::IN_MSGS.declared(),
    ];
    const CLIENTS: bool = true;
    const OR_STATSZ: bool = true;

    fn judge(server: &Seen<'_, Server>, past: &mut Load, at: &Judging<'_>) -> Judged {
        let allowed = server.get(server::PROCESSORS);
        let processors = allowed.clone().or_else(|_| server.get(server::CORES))?;
        // One second of load is a spike as often as not, so the smallest value counts.
        let cpu = server.get(server::CPU)?;
        let second = server.statsz().and_then(|row| row.get(server::CPU).ok());
        let cpu = second.map_or(cpu, |second| second.min(cpu));
        let (count, start) = (server.get(server::TOTAL_CONNECTIONS), server.get(server::START));
        let new = count.and_then(|count| past.connections.growth(count, start?));
        let percent = cpu / processors.max(1) as f64;
        let lasts = past.open.0;
        let share = at.settings.count(&SHARE);
        let usage = Reading::new("CPU", Unit::Percent, percent);
        at.measure(server.subject(), usage.limit("threshold", share));
        if !past.open.reaches(percent, share) {
            past.published.clear();
            // `gomaxprocs` may be as low as 1. Servers that predate the field are judged by their cores.
            if cpu >= share as f64 && !server.predates(server::PROCESSORS.declared()) {
                allowed?;
            }
            return Ok(Outcome::Ok);
        }
        let severity = if lasts { Severity::Warning } else { Severity::Info };
        let step = Phrase::from("check whether the traffic on ")
            .subject()
            .text(" is expected, and whether clients keep reconnecting");
        let cores = words::quantity(processors, "core", "cores");
        let claim = Claim::new(Verb::HAVE, "high CPU usage", step)
            .breakdown(publishers(server, &mut past.published))
            .run(Command::new(
                "nats server report connections --host={server} --sort=in-msgs --top=10",
            ))
            .detail(format!("{percent:.0} % of {cores} (threshold {share} %)"))
            .afterwards(
                Phrase::from("to find the cause, check the message and connection rates of ")
                    .subject(),
            );
        let summary = format!(
            "cpu is {cpu:.0} %, which is {percent:.0} % of the {cores} available to the server"
        );
        let columns =
            [server::CPU.declared(), server::PROCESSORS.declared(), server::CORES.declared()];
        let bad = Bad::new(severity, claim, summary)
            .columns(columns.to_vec())
            .facts(server.facts_of_statsz(&[server::CPU.declared()]))
            .detail("cpu", cpu);
        // Logins are the usual surprise.
        match new {
            Ok(new) => bad.detail("new_connections", new).into(),
            Err(_) => bad.into(),
        }
    }
}

/// Who published since the previous epoch of the finding. Lifetime counts would blame the oldest connection.
fn publishers(server: &Seen<'_, Server>, published: &mut BTreeMap<u64, u64>) -> Breakdown {
    let before = std::mem::take(published);
    let all = server.per_application(|client| {
        let (id, count) = (client.row.get(open::ID).ok()?, client.row.get(open::IN_MSGS).ok()?);
        published.insert(id, count);
        if before.is_empty() {
            None
        } else {
            count.checked_sub(before.get(&id).copied().unwrap_or(0))
        }
    });
    Breakdown::new("Clients that published the most messages", all).of_sum(Unit::Count)
}
