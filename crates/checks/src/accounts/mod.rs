//! Checks about accounts.

mod accounts_001_account_connection_limit;
pub(crate) mod accounts_002_account_slow_consumers;
mod accounts_003_inactive_jwt_import;
mod accounts_004_orphaned_export;
mod accounts_005_no_subscription_interest;
mod accounts_006_account_subscription_limit;
mod hint_014_account_expiring;
mod sharing;

pub(crate) use sharing::overlaps;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &accounts_001_account_connection_limit::CHECK,
    &accounts_002_account_slow_consumers::CHECK,
    &accounts_003_inactive_jwt_import::CHECK,
    &accounts_004_orphaned_export::CHECK,
    &accounts_005_no_subscription_interest::CHECK,
    &accounts_006_account_subscription_limit::CHECK,
    &hint_014_account_expiring::CHECK,
];
