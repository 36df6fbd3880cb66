//! Checks about the connections of clients. Connections come and go, so their server is the subject.

mod conn_001_high_client_rtt;
mod conn_002_client_pending_pressure;
pub(crate) mod conn_003_connection_stopped;
mod probes;
pub(crate) mod reasons;
mod renewals;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &conn_001_high_client_rtt::CHECK,
    &conn_002_client_pending_pressure::CHECK,
    &conn_003_connection_stopped::CHECK,
];
