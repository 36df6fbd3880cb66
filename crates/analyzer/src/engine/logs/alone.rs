//! What a report says of a system of which there are only logs.

use std::collections::BTreeSet;

use nats_hindsight_model::logs::{Server, SystemLogs};

use super::axis::Axis;
use crate::report::{Overview, Sentence, ServerHistory, ServerRun, Subject, SystemReport};

/// Most servers and versions that are named.
const NAMED: usize = 3;

pub(super) fn describe(report: &mut SystemReport, logs: &SystemLogs, axis: &Axis) {
    let servers = logs.scenes.iter().flat_map(|scene| &scene.servers);
    let clusters: BTreeSet<String> =
        servers.clone().filter_map(|it| Some(it.cluster.as_ref()?.to_string())).collect();
    let mut overview = Overview { epoch: Some(axis.last()), partial: true, ..Overview::default() };
    for version in servers
        .clone()
        .filter_map(|it| it.runs.iter().rev().find_map(|run| run.banner.version.as_ref()))
    {
        *overview.versions.entry(version.to_string()).or_default() += 1;
    }
    let names: BTreeSet<&str> =
        servers.map(|it| it.name.as_str()).filter(|it| !Subject::is_stand_in(it)).collect();
    let (names, versions): (Vec<_>, Vec<_>) =
        (names.into_iter().collect(), overview.versions.keys().collect());
    let of =
        Sentence::from(if names.len() > 1 { "logs of " } else { "log of " }).names(&names, NAMED);
    let of = if names.is_empty() { "logs without the name of a server".into() } else { of };
    let part = if versions.is_empty() { of } else { of.text(" on ").names(&versions, NAMED) };
    overview.says = match clusters.first().filter(|_| clusters.len() == 1) {
        Some(cluster) => Sentence::from("Cluster ").name(cluster).text(": ").then(&part),
        None => part.capitalized(),
    };
    report.overview =
        Overview { parts: vec![part], clusters: clusters.into_iter().collect(), ..overview };
    let aligned =
        logs.scenes.iter().filter(|scene| axis.has(scene)).flat_map(|scene| &scene.servers);
    report.servers =
        aligned.filter(|server| !server.is_mixed).map(|server| history(server, axis)).collect();
}

/// Of several processes in one slice, the last one stands for it.
fn history(server: &Server, axis: &Axis) -> ServerHistory {
    let mut runs: Vec<ServerRun> = Vec::new();
    for (at, run) in server.runs.iter().enumerate() {
        let from = axis.epoch(run.from);
        runs.retain(|earlier| earlier.from < from);
        runs.last_mut().into_iter().for_each(|earlier| earlier.to = earlier.to.min(from - 1));
        let version = run.banner.version.as_ref().map(ToString::to_string);
        runs.push(ServerRun {
            from,
            to: axis.epoch(run.to),
            state: "seen",
            version,
            process: at + 1,
        });
    }
    let cluster = server.cluster.as_ref().unwrap_or(&server.name).to_string();
    ServerHistory { cluster, server: server.name.to_string(), runs }
}
