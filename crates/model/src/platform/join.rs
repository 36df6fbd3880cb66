//! Joins servers and service instances to pods. Every namespace has its `nats-0` and addresses are used again, so a
//! join needs times too.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};
use smol_str::SmolStr;

use super::pods::{EARLIER, LATER, is_run_of, server_container};
use super::{Instance, Kind, Node, Platform, Pod, Process, Run, Seen, Workload};
use crate::roster::ServiceKey;

/// How far the clocks of a server and of the node of a client may differ.
const SLACK: SignedDuration = SignedDuration::from_secs(5);

/// How a server or a service was joined, the surest way first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Sure {
    /// A server has the name of the pod, and started with its container.
    NameAndStart,
    /// An instance states the name of its pod.
    PodName,
    /// Another server of the cluster is proven to belong to the workload.
    Cluster,
    /// A connection has the address of the pod, during one of its runs.
    Address,
    /// The workload has the name of the service.
    Name,
}

impl Sure {
    /// The level of certainty, and the reason for it.
    pub const fn about(self) -> (&'static str, &'static str) {
        match self {
            Self::NameAndStart => ("proven", "joined by its name and start time"),
            Self::PodName => ("proven", "joined by the pod name that an instance states"),
            Self::Cluster => {
                ("concluded", "joined by its name and the other servers of its cluster")
            }
            Self::Address => ("concluded", "joined by the address and the time of a connection"),
            Self::Name => ("in_part", "joined by name"),
        }
    }
}

/// A server, and the name of its pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seat {
    pub cluster: SmolStr,
    pub server: SmolStr,
    pub pod: SmolStr,
    pub sure: Sure,
    /// The oldest first.
    pub processes: Vec<Process>,
}

/// A service that a workload runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Served {
    pub account: SmolStr,
    pub service: SmolStr,
    pub sure: Sure,
}

/// The workloads of one system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Joined {
    pub workloads: Vec<Workload>,
    /// The nodes that their pods and events name.
    pub nodes: BTreeMap<SmolStr, Node>,
    /// How many workloads are not joined.
    pub others: usize,
    /// Whether the objects have pods of servers, and none of them is one of this system.
    pub is_foreign: bool,
    /// The last epoch that the objects say anything about.
    pub epoch: usize,
    pub kinds: BTreeSet<Kind>,
    pub newest: Option<Timestamp>,
}

/// Joined workloads by their places in the view.
type Chosen = BTreeMap<usize, Workload>;

fn only<T: Ord>(all: impl Iterator<Item = T>) -> Option<T> {
    let mut all: BTreeSet<T> = all.collect();
    all.pop_first().filter(|_| all.is_empty())
}

impl Platform {
    /// Joins the workloads of a system whose last epoch has this number.
    pub fn join(&self, seen: &Seen, last_epoch: usize) -> Joined {
        let mut chosen = self.of_servers(seen);
        if chosen.is_empty() {
            // Text rarely has the times that prove a join. Its pods are judged, but they explain no server.
            let all = self.workloads.iter().enumerate();
            let printed = all.filter(|(_, it)| it.is_printed() && it.has_servers());
            chosen.extend(printed.map(|(at, workload)| (at, workload.clone())));
        }
        let is_foreign = chosen.is_empty()
            && !seen.processes.is_empty()
            && self.workloads.iter().any(Workload::has_servers);
        let index = Index::of(self);
        let mut services: BTreeMap<&ServiceKey, Vec<&Instance>> = BTreeMap::new();
        for ((key, _), instance) in &seen.instances {
            services.entry(key).or_default().push(instance);
        }
        for ((account, service), instances) in services {
            let mut joins: BTreeSet<_> =
                instances.iter().filter_map(|it| index.workload_of(it, is_foreign)).collect();
            if joins.is_empty() && !is_foreign {
                joins.extend(index.by_name(service, &instances).map(|at| (at, Sure::Name)));
            }
            let surest: BTreeMap<usize, Sure> = joins.into_iter().rev().collect();
            for (at, sure) in surest {
                let workload = chosen.entry(at).or_insert_with(|| self.workloads[at].clone());
                workload.services.push(Served {
                    account: account.clone(),
                    service: service.clone(),
                    sure,
                });
            }
        }
        let later = chosen.values().filter_map(first_unknown_epoch).min();
        Joined {
            is_foreign,
            ..self.with(chosen, later.map_or(last_epoch, |epoch| epoch.saturating_sub(1)))
        }
    }

    /// The workloads that run servers, where nothing shows NATS itself.
    pub fn alone(&self, last_epoch: usize) -> Joined {
        let of_servers =
            self.workloads.iter().enumerate().filter(|(_, workload)| workload.has_servers());
        self.with(of_servers.map(|(at, workload)| (at, workload.clone())).collect(), last_epoch)
    }

    /// The objects of some workloads, given as `namespace/name`, with their events and nodes.
    #[must_use]
    pub fn restricted_to(&self, names: &[String]) -> Self {
        let named = self.workloads.iter().filter(|it| names.contains(&it.full_name()));
        let Joined { mut workloads, nodes, kinds, newest, .. } =
            self.with(named.cloned().enumerate().collect(), 0);
        let events = workloads.iter_mut().flat_map(|it| std::mem::take(&mut it.events)).collect();
        Self { workloads, events, nodes: nodes.into_values().collect(), kinds, newest }
    }

    fn with(&self, chosen: Chosen, epoch: usize) -> Joined {
        let mut workloads: Vec<Workload> = chosen.into_values().collect();
        for workload in &mut workloads {
            let own = self
                .events
                .iter()
                .filter(|it| it.meta.namespace == workload.namespace && workload.may_own(&it.pod));
            workload.events = own.cloned().collect();
        }
        let named = workloads.iter().flat_map(|it| {
            it.pods.iter().map(|pod| &pod.node).chain(it.events.iter().map(|event| &event.node))
        });
        let named: BTreeSet<&SmolStr> = named.collect();
        let nodes = self.nodes.iter().filter(|node| named.contains(&node.meta.name));
        Joined {
            nodes: nodes.map(|node| (node.meta.name.clone(), node.clone())).collect(),
            others: self.workloads.len() - workloads.len(),
            workloads,
            is_foreign: false,
            epoch,
            kinds: self.kinds.clone(),
            newest: self.newest,
        }
    }

    fn of_servers(&self, seen: &Seen) -> Chosen {
        let pods = self
            .workloads
            .iter()
            .enumerate()
            .flat_map(|(at, it)| it.pods.iter().map(move |pod| (at, pod)));
        let pods: Vec<_> =
            pods.filter_map(|(at, pod)| Some((at, pod, &server_container(pod)?.runs))).collect();
        let mut seats: BTreeMap<(&SmolStr, &SmolStr), Vec<Process>> = BTreeMap::new();
        for process in seen.processes.values() {
            seats.entry((&process.cluster, &process.server)).or_default().push(process.clone());
        }
        let proof = |process: &Process| {
            let fitting = pods.iter().filter(|(_, pod, runs)| {
                is_named(process, pod) && runs.iter().any(|run| lasts_through(run, process))
            });
            only(fitting.map(|(at, pod, _)| (*at, &pod.meta.name)))
        };
        let mut chosen = Chosen::new();
        seats.retain(|(cluster, server), processes| {
            let Some((at, pod)) = processes.iter().rev().find_map(proof) else { return true };
            let seat = Seat {
                cluster: (*cluster).clone(),
                server: (*server).clone(),
                pod: pod.clone(),
                sure: Sure::NameAndStart,
                processes: processes.clone(),
            };
            chosen.entry(at).or_insert_with(|| self.workloads[at].clone()).servers.push(seat);
            false
        });
        for ((cluster, server), processes) in seats {
            let seat = chosen
                .values_mut()
                .find_map(|workload| Some((workload.seat(cluster, server)?, workload)));
            if let Some((seat, workload)) = seat {
                workload.servers.push(Seat { processes, ..seat });
            }
        }
        chosen
    }
}

fn is_named(process: &Process, pod: &Pod) -> bool {
    process.host.as_ref().map_or_else(
        || !pod.meta.name.is_empty() && process.server.ends_with(pod.meta.name.as_str()),
        |host| pod.ips.contains(host),
    )
}

fn lasts_through(run: &Run, process: &Process) -> bool {
    is_run_of(run, process.start)
        && run.finished.is_none_or(|end| process.last.duration_since(end) <= EARLIER)
}

/// The first epoch with a server that started later than its pod knows.
fn first_unknown_epoch(workload: &Workload) -> Option<usize> {
    let of_seat = |seat: &Seat| {
        let pod = workload.pod(&seat.pod)?;
        let known = server_container(pod)?
            .runs
            .iter()
            .filter_map(|run| run.started)
            .chain(pod.meta.created)
            .max()?;
        let later =
            seat.processes.iter().filter(|process| process.start.duration_since(known) > LATER);
        later.filter_map(|process| Some(process.epochs?[0])).min()
    };
    workload.servers.iter().filter_map(of_seat).min()
}

impl Workload {
    /// The seat of a server, also of one that never answered or whose pod is gone.
    pub fn seat(&self, cluster: &str, server: &str) -> Option<Seat> {
        let peers = || self.servers.iter().filter(|seat| seat.cluster == cluster);
        let concluded = || {
            let prefix = peers().find_map(|seat| seat.server.strip_suffix(seat.pod.as_str()))?;
            let pod = server.strip_prefix(prefix).filter(|pod| self.may_own(pod))?;
            Some(Seat {
                cluster: cluster.into(),
                server: server.into(),
                pod: pod.into(),
                sure: Sure::Cluster,
                processes: Vec::new(),
            })
        };
        peers().find(|seat| seat.server == server).cloned().or_else(concluded)
    }
}

impl Joined {
    /// The workload and the seat of a server.
    pub fn seat(&self, cluster: &str, server: &str) -> Option<(&Workload, Seat)> {
        self.workloads.iter().find_map(|workload| Some((workload, workload.seat(cluster, server)?)))
    }

    /// The workloads that run a service, each with how it was joined.
    pub fn of_service(&self, account: &str, service: &str) -> Vec<(&Workload, Sure)> {
        let own = |it: &&Served| it.account == account && it.service == service;
        self.workloads
            .iter()
            .filter_map(|workload| Some((workload, workload.services.iter().find(own)?.sure)))
            .collect()
    }
}

/// Pods with the places of their workloads, so that a join takes linear time.
#[derive(Default)]
struct Index<'a> {
    by_name: BTreeMap<&'a str, Vec<(usize, &'a Pod)>>,
    by_ip: BTreeMap<&'a str, Vec<(usize, &'a Pod)>>,
    /// Workloads with their times of creation, by the names of their `ReplicaSets`.
    sets: BTreeMap<&'a str, Vec<(usize, Option<Timestamp>)>>,
    /// The same by their own names and labels.
    apps: BTreeMap<&'a str, Vec<(usize, Option<Timestamp>)>>,
}

impl<'a> Index<'a> {
    fn of(view: &'a Platform) -> Self {
        let mut index = Self::default();
        for (at, workload) in view.workloads.iter().enumerate() {
            for pod in &workload.pods {
                index.by_name.entry(&pod.meta.name).or_default().push((at, pod));
                for ip in pod.ips.iter().filter(|_| !pod.host_network) {
                    index.by_ip.entry(ip).or_default().push((at, pod));
                }
            }
            for set in &workload.replica_sets {
                index.sets.entry(&set.meta.name).or_default().push((at, set.meta.created));
            }
            let metas = || {
                workload
                    .object
                    .iter()
                    .chain(&workload.replica_sets)
                    .map(|it| &it.meta)
                    .chain(workload.pods.iter().map(|it| &it.meta))
            };
            let created = metas().filter_map(|meta| meta.created).min();
            let names: BTreeSet<&SmolStr> =
                metas().flat_map(|meta| &meta.apps).chain([&workload.name]).collect();
            for name in names.into_iter().filter(|_| !workload.has_servers()) {
                index.apps.entry(name).or_default().push((at, created));
            }
        }
        index
    }

    fn workload_of(&self, instance: &Instance, is_foreign: bool) -> Option<(usize, Sure)> {
        let is_older = |time: Option<Timestamp>| {
            time.is_some_and(|time| time.duration_since(instance.start) <= SLACK)
        };
        let covers = |run: &Run| {
            is_older(run.started)
                && run.finished.is_none_or(|end| instance.last.duration_since(end) <= SLACK)
        };
        let is_running = |pod: &Pod| pod.containers.iter().flat_map(|it| &it.runs).any(covers);
        let names = || instance.names.iter().map(SmolStr::as_str);
        let present = names().filter_map(|name| self.by_name.get(name)).flatten();
        // The pods of a `StatefulSet` have the same names on any day.
        let present = present.filter(|(_, pod)| {
            is_older(pod.meta.created)
                && !(is_foreign
                    && pod.meta.owner.as_ref().is_some_and(|(kind, _)| kind == "StatefulSet"))
        });
        let gone = names()
            .filter_map(|name| self.sets.get(name.rsplit_once('-')?.0))
            .flatten()
            .filter(|(_, created)| !is_foreign && is_older(*created));
        let by_name = only(present.map(|(at, _)| *at)).or_else(|| only(gone.map(|(at, _)| *at)));
        let by_address = || {
            let pods = self.by_ip.get(instance.ip.as_deref().filter(|_| !is_foreign)?)?;
            only(
                pods.iter()
                    .filter(|(_, pod)| is_running(pod))
                    .map(|(at, pod)| (*at, &pod.meta.uid)),
            )
        };
        by_name.map(|at| (at, Sure::PodName)).or_else(|| Some((by_address()?.0, Sure::Address)))
    }

    /// The only workload with the name of a service that is older than its instances.
    fn by_name(&self, service: &str, instances: &[&Instance]) -> Option<usize> {
        let first = instances.iter().map(|instance| instance.start).min()?;
        let older = self
            .apps
            .get(service)?
            .iter()
            .filter(|(_, created)| created.is_some_and(|it| it.duration_since(first) <= SLACK));
        only(older.map(|(at, _)| *at))
    }
}
