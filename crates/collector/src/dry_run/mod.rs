//! Shows what a run would request, from whom, and about how many bytes it would receive.
//!
//! It sends only the few requests whose small answers show the size of the system, and writes
//! nothing.

mod estimate;
mod probe;

use std::collections::BTreeSet;

use nats_hindsight_snapshot::lines::{Cause, ConnectionLine};
use tokio::runtime;

use crate::connections::Connections;
use crate::expectations;
use crate::record::Clock;
use crate::run::CollectError;
use crate::settings::Settings;

pub use self::estimate::{PlannedRequests, Recipients};
use self::probe::Probe;

/// The plan of a run.
#[derive(Clone, Debug)]
pub struct DryRun {
    /// The connections, each with its state.
    pub connections: Vec<ConnectionLine>,
    /// Name and version of each server that answered.
    pub servers: Vec<(String, String)>,
    /// Names of servers that are expected but did not answer.
    pub missing: Vec<String>,
    /// Number of accounts.
    pub accounts: usize,
    /// Number of client connections on all servers.
    pub clients: u64,
    /// Number of streams and consumers on all servers. Each replica counts.
    pub assets: (u64, u64),
    /// Number of service instances that answered, if there are account connections.
    pub instances: Option<u64>,
    /// The requests to each endpoint.
    pub requests: Vec<PlannedRequests>,
    /// What went wrong, in the words of a real run.
    pub problems: Vec<String>,
}

/// Connects, measures the system, and returns the plan of a run with these settings.
pub fn dry_run(settings: &Settings) -> Result<DryRun, CollectError> {
    let runtime = runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    let planned = runtime.block_on(plan(settings));
    runtime.shutdown_timeout(std::time::Duration::from_millis(100));
    planned
}

async fn plan(settings: &Settings) -> Result<DryRun, CollectError> {
    let expects = expectations::load(settings)?;
    let mut connections = Connections::new(&settings.connections, false);
    let errors = connections.connect(&settings.timing).await;
    if !errors.is_empty() && errors.len() == settings.connections.len() && settings.http.is_empty()
    {
        return Err(CollectError::Connect(errors));
    }
    let clock = Clock::start();
    connections.identify(&clock, &settings.timing).await;
    let probe = Probe::at(&connections, settings, &clock).await;
    let known: BTreeSet<&String> = probe.servers.keys().collect();
    let missing = expects.servers.iter().filter(|server| !known.contains(&server.id));
    let mut problems: Vec<String> = errors.iter().map(ToString::to_string).collect();
    problems.extend(probe.problems.iter().cloned());
    let mut servers: Vec<(String, String)> =
        probe.servers.values().map(|one| (one.name.clone(), one.version.clone())).collect();
    servers.sort();
    let mut lines = connections.lines(&settings.http);
    for line in &mut lines {
        if let Some(note) = probe.dead_ports.get(&line.url) {
            line.state.clone_from(note);
            let unreachable = || format!("cannot reach {}", line.url);
            problems.push(Cause::of_note(note).map_or_else(unreachable, |_| note.clone()));
        }
    }
    Ok(DryRun {
        connections: lines,
        servers,
        missing: missing.map(|server| server.name.clone()).collect(),
        accounts: probe.accounts().len(),
        clients: probe.servers.values().map(|one| one.size.connections).sum(),
        assets: probe.assets(),
        instances: (!probe.instances.is_empty()).then(|| probe.instances.iter().sum()),
        requests: estimate::requests(&probe, settings, connections.count()),
        problems,
    })
}
