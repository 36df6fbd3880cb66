//! The Kubernetes objects that belong to a system.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::subject::Subject;

/// What Kubernetes objects show of a system. Workloads that are not joined are only counted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct Platform {
    /// The kinds of which the input has objects or a list.
    pub kinds: Vec<String>,
    /// The kinds that are read and that it lacks.
    pub missing: Vec<String>,
    /// The newest time in the objects. They were saved then or later.
    pub newest: Option<String>,
    /// The last epoch that they say anything about.
    pub epoch: usize,
    /// Whether they have pods of servers, and none of them is one of this system.
    pub foreign: bool,
    /// Number of workloads that are not joined.
    pub other_workloads: usize,
    /// Which workload runs which server or service.
    pub joins: Vec<Join>,
    /// The pods of these workloads.
    pub pods: Vec<PodRow>,
}

/// A server or a service, and a workload that runs it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct Join {
    /// The server or the service.
    pub subject: Option<Subject>,
    /// `namespace/name`.
    pub workload: String,
    /// The pod of a server, which may be gone.
    pub pod: Option<String>,
    /// `proven`, `concluded` or `in_part`.
    pub sure: String,
    /// How they were joined.
    pub because: String,
}

/// A pod, by the container of its server or service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct PodRow {
    /// `namespace/name`.
    pub pod: String,
    /// `namespace/name` of its workload.
    pub workload: String,
    /// Its node; empty if it has none.
    pub node: String,
    /// The image, as the pod writes it.
    pub image: String,
    /// The digest of the image that runs; empty if the status has none.
    pub digest: String,
    /// The memory limit, as the pod writes it; empty without one.
    pub memory_limit: String,
    /// Restarts of the container.
    pub restarts: u64,
    /// Whether the container is ready.
    pub ready: bool,
    /// Why the container waits or the pod has failed, or else its phase.
    pub state: String,
    /// The last two processes of the container, the older one first.
    pub runs: Vec<PodRun>,
}

/// A process of a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct PodRun {
    /// When it started, to the second.
    pub started: Option<String>,
    /// When it ended.
    pub finished: Option<String>,
    /// Why, such as `OOMKilled`; empty while it runs.
    pub reason: String,
    /// Its exit code.
    pub exit_code: Option<i64>,
}

/// Where a server or a service runs, in a row of a table.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct Placed {
    /// Its pods.
    pub pods: Vec<String>,
    /// Their nodes.
    pub nodes: Vec<String>,
    /// Their images.
    pub images: Vec<String>,
    /// The sum of their restarts.
    pub restarts: u64,
}

impl Platform {
    /// The pods of a server or a service.
    pub fn pods_of(&self, subject: &Subject) -> Vec<&PodRow> {
        let joins: Vec<&Join> =
            self.joins.iter().filter(|join| join.subject.as_ref() == Some(subject)).collect();
        self.pods.iter().filter(|pod| joins.iter().any(|join| join.has(pod))).collect()
    }
}

impl Join {
    /// Whether a pod runs its server or service.
    pub fn has(&self, pod: &PodRow) -> bool {
        self.workload == pod.workload && self.pod.as_ref().is_none_or(|own| *own == pod.pod)
    }
}
