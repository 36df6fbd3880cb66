//! How a check judges the Kubernetes workloads of a system.

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_model::platform::{Joined, Workload};
use serde_json::Value;

use crate::report::{Evidence, Severity};
use crate::settings::CheckSettings;
use crate::verdict::Claim;

/// The endpoint of evidence from a Kubernetes object.
pub const KUBERNETES: &str = "KUBERNETES";

/// Judges one workload. It is a pure function, like the rest of a check. `None` is `unknown`.
pub type PlatformRule = fn(&Workload, &Beside<'_>) -> Option<Vec<Observed>>;

/// How a process ended, by the full name of its pod and the time.
pub type EndKey = (String, Option<Timestamp>);

/// What a check sees besides the workload.
pub struct Beside<'a> {
    pub joined: &'a Joined,
    /// The ends that are the cause of another finding.
    pub told: &'a BTreeSet<EndKey>,
    /// The latest time that the objects or their epoch show.
    pub now: Timestamp,
    pub settings: CheckSettings<'a>,
}

/// A finding about a workload.
pub struct Observed {
    pub kind: &'static str,
    pub severity: Severity,
    pub claim: Claim,
    /// The detail `platform`.
    pub details: Value,
    pub evidence: Vec<Evidence>,
}
