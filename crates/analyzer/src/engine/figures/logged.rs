//! The tables of a system of which there are only logs: its servers, and the streams and consumers that lines name.

use std::collections::BTreeMap;

use nats_hindsight_checks::{logged_asset, logged_server};
use nats_hindsight_model::logs::{Kind, Server, SystemLogs};

use super::flags::Flags;
use super::rank::{self, Ranked};
use crate::report::{
    ConsumerValues, Finding, Replica, ServerValues, StreamValues, Subject, Table, TableRow, Tables,
};

/// The tables as the lines up to a time show them. A log proves no list to be complete.
pub(in crate::engine) fn tables_of_logs(
    logs: &SystemLogs,
    findings: &[Finding],
    epoch: usize,
    until: i64,
) -> Tables {
    let flags = Flags::of(findings, epoch);
    let mut leaders: BTreeMap<Subject, Vec<Replica>> =
        flags.subjects().map(|it| (it.clone(), Vec::new())).collect();
    for (server, burst) in logs.scenes.iter().flat_map(|scene| scene.bursts(Kind::Leader)) {
        if burst.first.time <= until {
            let leader =
                Replica { server: server.name.to_string(), leader: true, ..Replica::default() };
            let is_running = server.runs[burst.run].to >= until.min(server.to);
            leaders.insert(
                logged_asset(server, &burst.about),
                is_running.then_some(leader).into_iter().collect(),
            );
        }
    }
    let (mut streams, mut consumers) = (Vec::new(), Vec::new());
    for (subject, replicas) in leaders {
        match subject {
            Subject::Stream { .. } => streams
                .push(flags.row(subject, StreamValues { replicas, ..StreamValues::default() })),
            Subject::Consumer { .. } => consumers
                .push(flags.row(subject, ConsumerValues { replicas, ..ConsumerValues::default() })),
            _ => {}
        }
    }
    let servers = logs.scenes.iter().flat_map(|scene| &scene.servers);
    let servers =
        servers.filter_map(|server| Some(flags.row(logged_server(server), values(server, until)?)));
    Tables {
        epoch,
        servers: table(servers.collect()),
        streams: table(streams),
        consumers: table(consumers),
        ..Tables::default()
    }
}

/// The uptime is that at the last line of the process.
fn values(server: &Server, until: i64) -> Option<ServerValues> {
    let run = server.runs.iter().rfind(|run| run.from <= until)?;
    let uptime_us = u64::try_from(run.to.min(until) - run.from).unwrap_or(0);
    Some(ServerValues {
        version: run.banner.version.as_ref().map(ToString::to_string),
        uptime_ns: run.has_start.then(|| uptime_us.saturating_mul(1000)),
        ..ServerValues::default()
    })
}

fn table<V: Ranked>(rows: Vec<TableRow<V>>) -> Option<Table<V>> {
    (!rows.is_empty()).then(|| rank::table(rows, true, true))
}
