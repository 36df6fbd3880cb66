//! Finds out which servers each epoch saw, so that epochs can be grouped by system.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::decode::replies;
use nats_hindsight_model::epoch::Tables;
use nats_hindsight_model::intake::{EpochIndex, Intake};
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::systems::{Identity, Process, processes};

use nats_hindsight_snapshot::{Endpoint, Endpoints};
use rayon::ThreadPool;
use rayon::prelude::*;

/// Identifies all epochs, in their order. A run of the collector records one system: if its first and
/// last epoch share a server, the epochs between them need not be read.
pub(super) fn epochs(intake: &Intake, pool: &ThreadPool) -> Vec<Identity> {
    let mut runs: BTreeMap<[&str; 3], Vec<usize>> = BTreeMap::new();
    for (at, epoch) in intake.epochs.iter().enumerate() {
        let head = &epoch.head;
        let run = [head.system.as_str(), head.collector.id.as_str(), head.run.id.as_str()];
        runs.entry(run).or_default().push(at);
    }
    let runs: Vec<Vec<usize>> = runs.into_values().collect();
    let identities: Vec<Vec<Identity>> =
        pool.install(|| runs.par_iter().map(|run| epochs_of_run(intake, run)).collect());
    let mut all: Vec<(usize, Identity)> =
        runs.into_iter().flatten().zip(identities.into_iter().flatten()).collect();
    all.order_by_key(|(at, _)| *at);
    all.into_iter().map(|(_, identity)| identity).collect()
}

fn epochs_of_run(intake: &Intake, run: &[usize]) -> Vec<Identity> {
    let read = |at: &usize| identity(&intake.epochs[*at]);
    let first = &intake.epochs[run[0]];
    if let Some(servers) = first.processes() {
        let known = |at: &usize| Identity {
            servers: Arc::clone(servers),
            ..without_servers(&intake.epochs[*at])
        };
        return run.iter().map(known).collect();
    }
    if first.is_saved() || first.is_from_metrics() {
        return saved_run(run.par_iter().map(read).collect());
    }
    let [first, between @ .., last] = run else { return run.iter().map(read).collect() };
    let (first, last) = rayon::join(|| read(first), || read(last));
    let ids: BTreeSet<&str> = first.servers.iter().map(|process| process.id.as_str()).collect();
    let is_one_system = !intake.epochs[run[0]].head.run.id.is_empty()
        && last.servers.iter().any(|process| ids.contains(process.id.as_str()));
    let between: Vec<Identity> = if is_one_system {
        let all: BTreeSet<Process> =
            first.servers.iter().chain(last.servers.iter()).cloned().collect();
        let servers: Arc<[Process]> = all.into_iter().collect();
        let with_servers = |at: &usize| Identity {
            servers: Arc::clone(&servers),
            ..without_servers(&intake.epochs[*at])
        };
        between.iter().map(with_servers).collect()
    } else {
        between.par_iter().map(read).collect()
    };
    [first].into_iter().chain(between).chain([last]).collect()
}

/// The intake has already found that these epochs are of one system, even if each shows another of its servers.
fn saved_run(identities: Vec<Identity>) -> Vec<Identity> {
    let all: BTreeSet<&Process> = identities.iter().flat_map(|one| one.servers.iter()).collect();
    let servers: Arc<[Process]> = all.into_iter().cloned().collect();
    identities.into_iter().map(|one| Identity { servers: Arc::clone(&servers), ..one }).collect()
}

/// Reads as few endpoints as possible: STATSZ is small and names most servers.
fn identity(index: &EpochIndex) -> Identity {
    let read = |endpoints: &[Endpoint]| servers(index, Endpoints::of(endpoints));
    let mut servers = read(&[Endpoint::STATSZ]);
    // The seat of a server without a name is its address, which only VARZ has.
    let nameless = servers.iter().any(|server| server.seat.1 == server.id);
    if nameless || servers.len() < index.expected_servers() {
        servers = read(&[Endpoint::STATSZ, Endpoint::VARZ]);
    }
    if servers.is_empty() {
        servers = read(SERVER_ENDPOINTS);
    }
    Identity { servers: servers.into(), ..without_servers(index) }
}

/// The part of an identity that is in the header of the epoch.
fn without_servers(index: &EpochIndex) -> Identity {
    let head = &index.head;
    Identity {
        label: head.system.clone(),
        label_set: head.system_set,
        collector: head.collector.id.clone(),
        sequence: head.run.sequence,
        start: head.start,
        uuid: index.uuid.clone(),
        servers: Arc::default(),
    }
}

fn servers(index: &EpochIndex, wanted: Endpoints) -> Vec<Process> {
    let epoch = replies(index, &|endpoint| wanted.contains(endpoint));
    processes(&Census::of(&Tables::new(&epoch, wanted)))
}
