//! Checks about services.

mod hint_002_single_instance;
mod service_001_version_mismatch;
mod service_002_down;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_002_single_instance::CHECK,
    &service_001_version_mismatch::CHECK,
    &service_002_down::CHECK,
];
