//! What is kept of Kubernetes objects. A text that an object lacks is empty.

use std::collections::BTreeSet;
use std::sync::Arc;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

/// The kinds that are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Pod,
    StatefulSet,
    Deployment,
    ReplicaSet,
    Event,
    Node,
}

impl Kind {
    pub const ALL: [Self; 6] =
        [Self::Pod, Self::StatefulSet, Self::Deployment, Self::ReplicaSet, Self::Event, Self::Node];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Pod => "Pod",
            Self::StatefulSet => "StatefulSet",
            Self::Deployment => "Deployment",
            Self::ReplicaSet => "ReplicaSet",
            Self::Event => "Event",
            Self::Node => "Node",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }
}

/// The objects of one or more files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Objects {
    pub pods: Vec<Pod>,
    pub controllers: Vec<Controller>,
    /// Only those of an [`EventKind`].
    pub events: Vec<Event>,
    pub nodes: Vec<Node>,
    /// The kinds of which there was an object or a list.
    pub kinds: BTreeSet<Kind>,
    /// How many objects there were of any kind.
    pub count: usize,
    /// The newest time in them.
    pub newest: Option<Timestamp>,
}

/// What all objects have.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Meta {
    pub namespace: SmolStr,
    pub name: SmolStr,
    pub uid: SmolStr,
    pub created: Option<Timestamp>,
    pub deleted: Option<Timestamp>,
    /// The kind and the name of its controller.
    pub owner: Option<(SmolStr, SmolStr)>,
    /// The labels `app` and `app.kubernetes.io/name`.
    pub apps: [SmolStr; 2],
    pub component: SmolStr,
    /// The hash of its template.
    pub revision: SmolStr,
    /// The newest time in the object.
    pub newest: Option<Timestamp>,
    /// The file that has it.
    pub file: Arc<str>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pod {
    pub meta: Meta,
    pub node: SmolStr,
    pub host_network: bool,
    pub phase: SmolStr,
    pub reason: SmolStr,
    /// The resource that its node was low on.
    pub resource: SmolStr,
    pub start: Option<Timestamp>,
    pub ips: Vec<SmolStr>,
    pub conditions: Vec<Condition>,
    /// Init containers come last.
    pub containers: Vec<Container>,
    /// Present if it was read from text for people, in which an empty value is unknown.
    pub printed: Option<Printed>,
}

/// What only the text of `kubectl` says of a pod. A redacted copy has it under the key `printed`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Printed {
    pub form: Form,
    /// Seconds for which it has existed at least.
    pub age: Option<u64>,
    /// Seconds since its last restart.
    pub since_restart: Option<u64>,
}

/// The text that shows a pod, the least detailed first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Form {
    Events,
    Row,
    Description,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Container {
    pub name: SmolStr,
    /// As the spec has it.
    pub image: SmolStr,
    pub image_id: SmolStr,
    /// Its memory limit, such as `96Mi`.
    pub limit: SmolStr,
    pub is_init: bool,
    pub is_ready: bool,
    pub restarts: u64,
    /// Why it waits.
    pub waiting: SmolStr,
    /// At most two, the older one first.
    pub runs: Vec<Run>,
}

/// A process of a container, to the second.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Run {
    /// `state` or `lastState`.
    pub field: &'static str,
    pub started: Option<Timestamp>,
    pub finished: Option<Timestamp>,
    pub reason: SmolStr,
    /// Present once it has ended.
    pub exit_code: Option<i64>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Condition {
    pub name: SmolStr,
    pub is_true: bool,
    pub reason: SmolStr,
    pub since: Option<Timestamp>,
}

/// A `StatefulSet`, Deployment or `ReplicaSet`. Its status is left out while that is about an earlier generation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Controller {
    pub meta: Meta,
    pub kind: Kind,
    pub replicas: Option<u64>,
    pub is_paused: bool,
    pub is_on_delete: bool,
    pub partition: u64,
    /// The names and images of the containers in its template.
    pub images: Vec<(SmolStr, SmolStr)>,
    pub current_revision: SmolStr,
    pub update_revision: SmolStr,
    pub conditions: Vec<Condition>,
}

/// An event about a pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Event {
    pub meta: Meta,
    pub pod: SmolStr,
    pub pod_uid: SmolStr,
    pub container: SmolStr,
    pub reason: SmolStr,
    /// The resource or the probe that its message names.
    pub word: SmolStr,
    pub node: SmolStr,
    /// When it first and last happened.
    pub times: Vec<Timestamp>,
}

/// What an event says about its pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventKind {
    /// A failed probe ended a container.
    ProbeFailed,
    /// It was removed from its node.
    Removed,
    /// A volume or its sandbox could not be set up.
    SetupFailed,
    /// The cluster autoscaler or Karpenter provides a node for it.
    NodeRequested,
    /// The scheduler found no node for it.
    NotScheduled,
    /// A probe failed.
    Unhealthy,
}

impl Event {
    /// The reason of a drain, as in the condition `DisruptionTarget`.
    pub const DRAINED: &str = "EvictionByEvictionAPI";

    pub fn kind(&self) -> Option<EventKind> {
        match self.reason.as_str() {
            "Killing" if ["liveness", "startup"].contains(&self.word.as_str()) => {
                Some(EventKind::ProbeFailed)
            }
            // The controller gives the same reason when it cancels an eviction.
            "TaintManagerEviction" if self.word != "cancelled" => Some(EventKind::Removed),
            "Evicted" | "Preempted" | Self::DRAINED => Some(EventKind::Removed),
            "FailedAttachVolume" | "FailedMount" | "FailedCreatePodSandBox" => {
                Some(EventKind::SetupFailed)
            }
            "FailedScheduling" => Some(EventKind::NotScheduled),
            "Unhealthy" => Some(EventKind::Unhealthy),
            "TriggeredScaleUp" | "Nominated" => Some(EventKind::NodeRequested),
            _ => None,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Node {
    pub meta: Meta,
    pub architecture: SmolStr,
    pub conditions: Vec<Condition>,
}

impl Objects {
    /// How many objects are kept.
    pub const fn kept(&self) -> usize {
        self.pods.len() + self.controllers.len() + self.events.len() + self.nodes.len()
    }

    pub fn append(&mut self, mut other: Self) {
        self.pods.append(&mut other.pods);
        self.controllers.append(&mut other.controllers);
        self.events.append(&mut other.events);
        self.nodes.append(&mut other.nodes);
        self.kinds.append(&mut other.kinds);
        self.count = self.count.saturating_add(other.count);
        self.newest = self.newest.max(other.newest);
    }
}
