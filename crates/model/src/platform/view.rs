//! The objects of all inputs, each once, by the workloads that own them.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_bundle::platform::Objects;
use smol_str::SmolStr;

use super::join::{Seat, Served};
use super::pods::{ordinal, qualified, server_container};
use super::{Container, Controller, Event, Kind, Meta, Node, Pod};

/// What the inputs show of Kubernetes.
#[derive(Debug, PartialEq, Eq)]
pub struct Platform {
    /// By namespace and name.
    pub(super) workloads: Vec<Workload>,
    pub(super) events: Vec<Event>,
    pub(super) nodes: Vec<Node>,
    pub kinds: BTreeSet<Kind>,
    /// The objects were saved at this time or later.
    pub newest: Option<Timestamp>,
}

/// A `StatefulSet`, a Deployment or whatever else owns pods, or a pod that nothing owns.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Workload {
    pub namespace: SmolStr,
    pub name: SmolStr,
    pub kind: SmolStr,
    /// Its own object, which a dump lacks for a `StatefulSet`.
    pub object: Option<Controller>,
    /// The oldest first.
    pub replica_sets: Vec<Controller>,
    /// By name. Of several with one name, the newest comes last.
    pub pods: Vec<Pod>,
    /// The events about its pods, also about those that are gone. Only a joined workload has them.
    pub events: Vec<Event>,
    pub servers: Vec<Seat>,
    pub services: Vec<Served>,
}

/// Of several objects with one `uid`, the one with the newest time inside counts.
fn distinct<T: Ord>(mut all: Vec<T>, meta: fn(&T) -> &Meta) -> Vec<T> {
    all.sort_unstable_by(|a, b| {
        meta(a).uid.cmp(&meta(b).uid).then_with(|| (meta(b).newest, b).cmp(&(meta(a).newest, a)))
    });
    all.dedup_by(|later, first| meta(later).uid == meta(first).uid);
    all.sort_by(|a, b| (&meta(a).name, meta(a).created).cmp(&(&meta(b).name, meta(b).created)));
    all
}

/// The kind and the name of the workload of a pod or a `ReplicaSet`. The name of a `ReplicaSet` is that of its
/// Deployment and a hash.
fn owner(meta: &Meta, own: Kind) -> (SmolStr, SmolStr) {
    let (kind, name) = meta.owner.clone().unwrap_or_else(|| (own.name().into(), meta.name.clone()));
    let deployment =
        name.strip_suffix(meta.revision.as_str()).and_then(|rest| rest.strip_suffix('-'));
    match deployment.filter(|_| kind == Kind::ReplicaSet.name()) {
        Some(name) => (Kind::Deployment.name().into(), name.into()),
        None => (kind, name),
    }
}

impl Platform {
    pub(crate) fn of(files: Vec<Objects>) -> Option<Self> {
        let mut all = files.into_iter().reduce(|mut all, next| {
            all.append(next);
            all
        })?;
        super::printed::merge(&mut all);
        let mut workloads: BTreeMap<_, Workload> = BTreeMap::new();
        for object in distinct(all.controllers, |it| &it.meta) {
            let is_part = object.kind == Kind::ReplicaSet;
            let (kind, name) = if is_part {
                owner(&object.meta, object.kind)
            } else {
                (object.kind.name().into(), object.meta.name.clone())
            };
            let workload =
                workloads.entry((object.meta.namespace.clone(), name, kind)).or_default();
            if is_part {
                workload.replica_sets.push(object);
            } else {
                workload.object = Some(object);
            }
        }
        for pod in distinct(all.pods, |it| &it.meta) {
            let (kind, name) = owner(&pod.meta, Kind::Pod);
            workloads.entry((pod.meta.namespace.clone(), name, kind)).or_default().pods.push(pod);
        }
        let named = |((namespace, name, kind), mut workload): (_, Workload)| {
            workload.replica_sets.sort_by_key(|set| set.meta.created);
            Workload { namespace, name, kind, ..workload }
        };
        (all.count > 0).then(|| Self {
            workloads: workloads.into_iter().map(named).collect(),
            events: distinct(all.events, |it| &it.meta),
            nodes: distinct(all.nodes, |it| &it.meta),
            kinds: all.kinds,
            newest: all.newest,
        })
    }
}

impl Platform {
    /// All workloads, events and nodes, whether they are joined or not. Only a redacted copy may pass them on.
    pub fn all(&self) -> (&[Workload], &[Event], &[Node]) {
        (&self.workloads, &self.events, &self.nodes)
    }
}

impl Workload {
    /// `namespace/name`.
    pub fn full_name(&self) -> String {
        qualified(&self.namespace, &self.name)
    }

    /// `namespace/pod`.
    pub fn full_name_of(&self, pod: &str) -> String {
        qualified(&self.namespace, pod)
    }

    /// Whether only the text of `kubectl` shows its pods.
    pub fn is_printed(&self) -> bool {
        !self.pods.is_empty() && self.pods.iter().all(|pod| pod.printed.is_some())
    }

    pub fn is(&self, kind: Kind) -> bool {
        self.kind == kind.name()
    }

    /// The present pod of a name.
    pub fn pod(&self, name: &str) -> Option<&Pod> {
        self.pods.iter().rfind(|pod| pod.meta.name == name)
    }

    /// Whether a pod has or had this name.
    pub(super) fn may_own(&self, pod: &str) -> bool {
        let of_set = pod
            .rsplit_once('-')
            .is_some_and(|(set, _)| self.replica_sets.iter().any(|it| it.meta.name == set));
        of_set
            || self.pod(pod).is_some()
            || (self.is(Kind::StatefulSet) && ordinal(&self.name, pod).is_some())
    }

    pub(super) fn has_servers(&self) -> bool {
        self.pods.iter().any(|pod| server_container(pod).is_some())
    }

    /// The container of the server or of the service. How another one ended says nothing about these.
    pub fn main<'a>(&self, pod: &'a Pod) -> Option<&'a Container> {
        let own = || pod.containers.iter().filter(|container| !container.is_init);
        let names =
            self.services.iter().map(|it| &it.service).chain([&self.name]).chain(&pod.meta.apps);
        let named =
            || names.into_iter().find_map(|name| own().find(|container| container.name == *name));
        let server =
            server_container(pod).filter(|_| self.services.is_empty() || !self.servers.is_empty());
        // Meshes put their proxy in front.
        server
            .or_else(named)
            .or_else(|| own().find(|it| !it.name.ends_with("-proxy")))
            .or_else(|| own().next())
    }
}
