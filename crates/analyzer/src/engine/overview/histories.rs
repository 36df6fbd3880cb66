//! What ran when: the servers and services of a system over all epochs.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::roster::{Roster, Service, ServiceKey};
use smol_str::SmolStr;

use crate::report::{ServerHistory, ServerRun, ServiceHistory, ServiceRun};
use crate::verdict::EpochContext;

/// The servers and services of one epoch, as seen by the check that declares the most endpoints for
/// them.
#[derive(Default)]
pub(crate) struct Joins {
    pub(crate) census: Option<Arc<TrackedCensus>>,
    pub(crate) roster: Option<Arc<Roster>>,
}

/// Histories under construction. They grow with changes, not with epochs.
#[derive(Default)]
pub(crate) struct Histories {
    /// By track.
    trackers: BTreeMap<usize, ClusterTracker>,
    /// By cluster.
    servers: BTreeMap<SmolStr, Seats>,
    services: BTreeMap<ServiceKey, Vec<ServiceRun>>,
}

#[derive(Default)]
struct Seats {
    all: BTreeMap<SmolStr, Seat>,
    /// The cluster that was added last, and its epoch.
    last: Option<(Arc<Cluster>, usize)>,
}

#[derive(Default)]
struct Seat {
    /// Id of the process that holds it.
    id: SmolStr,
    process: usize,
    runs: Vec<ServerRun>,
}

impl Histories {
    /// Adds an epoch. `verdict` gives the verdict on the presence of a service that has no
    /// instance.
    pub(crate) fn add(
        &mut self,
        track: usize,
        joins: &Joins,
        context: &EpochContext,
        verdict: impl Fn(&ServiceKey) -> Option<&'static str>,
    ) {
        if let Some(census) = &joins.census {
            self.add_servers(track, census, context);
        }
        if let Some(roster) = &joins.roster {
            self.add_services(roster, context.epoch, verdict);
        }
    }

    fn add_servers(&mut self, track: usize, census: &TrackedCensus, context: &EpochContext) {
        let tracker = self.trackers.entry(track).or_default();
        for cluster in &tracker.next_epoch(census, context.time).all {
            let Seats { all: seats, last } = self.servers.entry(cluster.key.clone()).or_default();
            if let Some((before, epoch)) = last.replace((Arc::clone(cluster), context.epoch))
                && Arc::ptr_eq(&before, cluster)
            {
                let runs = seats.values_mut().filter_map(|seat| seat.runs.last_mut());
                runs.filter(|run| run.to == epoch).for_each(|run| run.to = context.epoch);
                continue;
            }
            for (id, seat) in &cluster.seats {
                let server = census.servers.get(id);
                let version = server.and_then(|server| server.version.as_ref());
                let seat = seats.entry(seat.clone()).or_default();
                seat.seen(context.epoch, id, version.map(|version| version.value.as_str()));
            }
            for (members, state) in [(&cluster.silent, "silent"), (&cluster.departed, "gone")] {
                for seat in members.keys() {
                    seats.entry(seat.clone()).or_default().add(context.epoch, state, None);
                }
            }
        }
    }

    fn add_services(
        &mut self,
        roster: &Roster,
        epoch: usize,
        verdict: impl Fn(&ServiceKey) -> Option<&'static str>,
    ) {
        for (key, service) in &roster.services {
            if service.instances.is_empty() && !self.services.contains_key(key) {
                continue;
            }
            let (state, instances) = match instances(service) {
                Some(seen) => seen,
                None => (absent(verdict(key)), BTreeMap::new()),
            };
            add_run(self.services.entry(key.clone()).or_default(), epoch, state, instances);
        }
        for (key, runs) in &mut self.services {
            if !roster.services.contains_key(key) {
                add_run(runs, epoch, absent(verdict(key)), BTreeMap::new());
            }
        }
    }

    pub(crate) fn servers(&self) -> Vec<ServerHistory> {
        let history = |cluster: &SmolStr, (seat, held): (&SmolStr, &Seat)| ServerHistory {
            cluster: cluster.to_string(),
            server: seat.to_string(),
            runs: held.runs.clone(),
        };
        let clusters = self.servers.iter();
        clusters
            .flat_map(|(cluster, seats)| seats.all.iter().map(|s| history(cluster, s)))
            .collect()
    }

    pub(crate) fn services(&self, names: &BTreeMap<SmolStr, SmolStr>) -> Vec<ServiceHistory> {
        let history =
            |((account, service), runs): (&ServiceKey, &Vec<ServiceRun>)| ServiceHistory {
                account: names.get(account).unwrap_or(account).to_string(),
                service: service.to_string(),
                runs: runs.clone(),
            };
        self.services.iter().map(history).collect()
    }
}

impl Seat {
    fn seen(&mut self, epoch: usize, id: &SmolStr, version: Option<&str>) {
        if self.id != *id {
            self.id = id.clone();
            self.process += 1;
        }
        self.add(epoch, "seen", version);
    }

    fn add(&mut self, epoch: usize, state: &'static str, version: Option<&str>) {
        match self.runs.last_mut() {
            Some(run)
                if run.state == state
                    && run.process == self.process
                    && run.version.as_deref() == version =>
            {
                run.to = epoch;
            }
            _ => self.runs.push(ServerRun {
                from: epoch,
                to: epoch,
                state,
                version: version.map(str::to_owned),
                process: self.process,
            }),
        }
    }
}

fn add_run(
    runs: &mut Vec<ServiceRun>,
    epoch: usize,
    state: &'static str,
    instances: BTreeMap<String, usize>,
) {
    match runs.last_mut() {
        Some(run) if run.state == state && run.instances == instances => run.to = epoch,
        _ => runs.push(ServiceRun { from: epoch, to: epoch, state, instances }),
    }
}

/// The instances of a service by version; `None` if there are none.
fn instances(service: &Service) -> Option<(&'static str, BTreeMap<String, usize>)> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for (version, count) in &service.totals.versions {
        *counts.entry(version.as_deref().unwrap_or_default()).or_default() += count;
    }
    let state = if service.answers() || service.requests.is_empty() { "seen" } else { "silent" };
    let counts = counts.into_iter().map(|(version, count)| (version.to_owned(), count));
    (!service.instances.is_empty()).then(|| (state, counts.into_map()))
}

/// The state of a service without an instance, by the verdict of the check for that.
fn absent(verdict: Option<&'static str>) -> &'static str {
    if verdict == Some("finding") { "none" } else { "unknown" }
}
