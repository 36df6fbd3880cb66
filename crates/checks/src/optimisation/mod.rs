//! Checks about what could be better.

mod opt_acct_001_account_storage_quota;
mod opt_idle_002_inactive_stream;
mod opt_sys_001_streams_without_limits;
mod opt_sys_003_ack_pending_buildup;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &opt_acct_001_account_storage_quota::CHECK,
    &opt_idle_002_inactive_stream::CHECK,
    &opt_sys_001_streams_without_limits::CHECK,
    &opt_sys_003_ack_pending_buildup::CHECK,
];
