//! The processes of servers and the instances of services that a system has had, as far as a join needs them.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::SmolStr;

use crate::census::SERVER_ENDPOINTS;
use crate::decode::{DecodeCache, load};
use crate::intake::EpochIndex;
use crate::logs::{Clock, SystemLogs};
use crate::roster::ServiceKey;
use crate::rows::Layout;
use crate::rows::tables::{Server, server};
use crate::view::{JoinCache, View};

const SERVICE_ENDPOINTS: [Endpoint; 3] =
    [Endpoint::SRV_PING, Endpoint::SRV_INFO, Endpoint::SRV_STATS];

/// One life of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    pub cluster: SmolStr,
    pub server: SmolStr,
    /// Where it listens, if it has no name.
    pub(super) host: Option<SmolStr>,
    pub start: Timestamp,
    /// Its last reply or line, by its own clock.
    pub last: Timestamp,
    /// The first and the last epoch with a reply of it.
    pub epochs: Option<[usize; 2]>,
    pub version: Option<SmolStr>,
    /// `GOMEMLIMIT`, which is 0 without one; `None` if the server does not report it.
    pub memory_limit: Option<u64>,
    pub max_memory_store: Option<u64>,
}

/// An instance of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Instance {
    /// The name of its connection, and the values of its metadata.
    pub(super) names: Vec<SmolStr>,
    pub(super) ip: Option<SmolStr>,
    pub(super) start: Timestamp,
    pub(super) last: Timestamp,
}

/// What a system has had.
#[derive(Debug, Default)]
pub struct Seen {
    /// By cluster, name and start.
    pub(super) processes: BTreeMap<(SmolStr, SmolStr, Timestamp), Process>,
    /// By service and id.
    pub(super) instances: BTreeMap<(ServiceKey, SmolStr), Instance>,
}

impl Seen {
    /// What one epoch shows.
    pub fn in_epoch(index: &EpochIndex, number: usize) -> Self {
        let wanted: Endpoints = SERVER_ENDPOINTS
            .iter()
            .chain(&SERVICE_ENDPOINTS)
            .chain([&Endpoint::ACCOUNTZ])
            .collect();
        let layout =
            Layout::new([server::MEMORY_LIMIT.declared(), server::JS_MAX_MEMORY.declared()]);
        let cache = DecodeCache::default().for_epochs(1).with_layout(layout);
        let (epoch, joins) =
            (load(index, &|endpoint| wanted.contains(endpoint), &cache).0, JoinCache::default());
        let (view, mut seen) = (View::new(&epoch, wanted, &joins), Self::default());
        let rows: BTreeMap<&str, _> = view.rows::<Server>().map(|(id, _, row)| (id, row)).collect();
        for (id, one) in view.census().members() {
            let Some(start) = one.start.as_ref().map(|start| start.value) else { continue };
            let row = rows.get(id.as_str());
            let is_unnamed = one.name == *id || Some(&one.name) == one.address.as_ref();
            let host =
                one.address.as_ref().filter(|_| is_unnamed).and_then(|it| it.rsplit_once(':'));
            seen.add(Process {
                cluster: one.cluster.clone().unwrap_or_else(|| one.name.clone()),
                server: one.name.clone(),
                host: host.map(|(host, _)| host.trim_matches(['[', ']']).into()),
                start,
                last: one.now.unwrap_or(start),
                epochs: Some([number; 2]),
                version: one.version.as_ref().map(|version| version.value.clone()),
                memory_limit: row.and_then(|row| row.get(server::MEMORY_LIMIT).ok()),
                max_memory_store: row
                    .and_then(|row| row.get(server::JS_MAX_MEMORY).ok()?.try_into().ok()),
            });
        }
        for (key, service) in &view.roster().services {
            for (id, one) in &service.instances {
                let (link, last) = (one.connection.as_deref(), index.head.start);
                let names = one
                    .metadata
                    .values()
                    .map(SmolStr::from)
                    .chain(link.and_then(|it| it.name.clone()));
                let start = link.and_then(|it| it.start).or(one.started).unwrap_or(last);
                let instance = Instance {
                    names: names.collect(),
                    ip: link.and_then(|it| it.ip.clone()),
                    start,
                    last,
                };
                seen.instances.insert((key.clone(), id.clone()), instance);
            }
        }
        seen
    }

    /// The processes whose start a log shows. A clock in another zone than UTC then matches no pod.
    pub fn in_logs(logs: &SystemLogs) -> Self {
        let mut seen = Self::default();
        for server in logs
            .scenes
            .iter()
            .filter(|scene| scene.clock != Clock::Missing)
            .flat_map(|scene| &scene.servers)
        {
            for run in server.runs.iter().filter(|run| run.has_start) {
                let [Ok(start), Ok(last)] = [run.from, run.to].map(Timestamp::from_microsecond)
                else {
                    continue;
                };
                let (cluster, version) = (
                    server.cluster.as_ref().unwrap_or(&server.name).clone(),
                    run.banner.version.clone(),
                );
                seen.add(Process {
                    cluster,
                    server: server.name.clone(),
                    host: None,
                    start,
                    last,
                    epochs: None,
                    version,
                    memory_limit: None,
                    max_memory_store: None,
                });
            }
        }
        seen
    }

    fn add(&mut self, process: Process) {
        let key = (process.cluster.clone(), process.server.clone(), process.start);
        let first = self.processes.get(&key).and_then(|known| known.epochs);
        let epochs = first
            .zip(process.epochs)
            .map(|([first, _], [_, last])| [first, last])
            .or(process.epochs);
        self.processes.insert(key, Process { epochs, ..process });
    }

    /// Adds what later epochs show.
    #[must_use]
    pub fn then(mut self, later: Self) -> Self {
        for process in later.processes.into_values() {
            self.add(process);
        }
        for (key, instance) in later.instances {
            // An epoch without its connection knows less of it.
            let known = self.instances.remove(&key).filter(|_| instance.ip.is_none());
            self.instances
                .insert(key, Instance { last: instance.last, ..known.unwrap_or(instance) });
        }
        self
    }
}
