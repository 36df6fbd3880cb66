//! Checks about services.

mod hint_002_single_instance;
mod hint_026_service_failing;
mod service_001_version_mismatch;
mod service_002_down;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_002_single_instance::CHECK,
    &hint_026_service_failing::CHECK,
    &service_001_version_mismatch::CHECK,
    &service_002_down::CHECK,
];
