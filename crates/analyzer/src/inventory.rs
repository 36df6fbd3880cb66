//! What should be there: clusters with their servers, and services.

pub use nats_hindsight_verdict::inventory::{Inventory, ListedCluster, ListedService};

use crate::checks;

/// Whether a check compares a system with its inventory. Without one such a check does not run.
pub fn is_compared_by(code: &str) -> bool {
    checks::inventory::CHECKS.iter().any(|check| check.code == code)
}
