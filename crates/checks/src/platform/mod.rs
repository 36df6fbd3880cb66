//! What Kubernetes objects show: the causes of other findings, and the checks on what NATS cannot see.
//!
//! | module | has |
//! |---|---|
//! | `ends` | how the processes of a pod ended |
//! | `states` | what keeps a pod from running, and the images that run |
//! | `waits` | pods that wait for a node, a volume or a sidecar |
//! | `printed` | pods that the text of `kubectl` shows as failing, pending or not ready |
//! | `rollouts` | why versions stay mixed |
//! | `causes`, `explanation` | the cause of what NATS shows, and what that adds to a finding |
//! | `cause`, `kubectl` | its words, details, evidence and commands |

mod cause;
mod causes;
mod declared_memory;
mod ends;
mod explanation;
mod kubectl;
mod platform_001_pod_not_running;
mod platform_002_process_killed;
mod platform_003_one_tag_two_images;
mod platform_004_server_pod_at_risk;
mod printed;
mod rollouts;
mod states;
mod waits;

#[doc(hidden)]
pub use explanation::{Brackets, Explanation, Symptom, explain};
pub(crate) use states::memory_limit;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &platform_001_pod_not_running::CHECK,
    &platform_002_process_killed::CHECK,
    &platform_003_one_tag_two_images::CHECK,
    &platform_004_server_pod_at_risk::CHECK,
];
