//! Checks about what somebody changed.

mod change_001_config_reload_detected;
mod change_002_jetstream_domain_changed;
mod change_003_account_added_or_removed;
mod change_004_stream_configuration_changed;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &change_001_config_reload_detected::CHECK,
    &change_002_jetstream_domain_changed::CHECK,
    &change_003_account_added_or_removed::CHECK,
    &change_004_stream_configuration_changed::CHECK,
];
