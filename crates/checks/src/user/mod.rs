//! Checks about users.

mod hint_004_credentials_expiring;
mod user_001_bearer_token_user;
mod user_002_excessive_user_connections;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_004_credentials_expiring::CHECK,
    &user_001_bearer_token_user::CHECK,
    &user_002_excessive_user_connections::CHECK,
];
