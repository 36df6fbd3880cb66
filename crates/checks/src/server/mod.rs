//! Checks about servers and the clusters they form.

mod health;
mod hint_001_server_lost;
mod hint_003_clock_skew;
mod hint_006_certificate_expiring;
mod hint_007_memory_limit_near;
mod hint_008_disk_waiting;
mod hint_018_start_refused;
mod hint_019_store_damaged;
pub(crate) mod hint_020_server_stalls;
pub(crate) mod hint_035_logged_error;
mod hint_037_goroutine_dump;
mod links;
pub(crate) mod server_001_connection_readiness_failure;
pub(crate) mod server_002_version_mismatch;
mod server_003_high_cpu_usage;
pub(crate) mod server_004_slow_consumers;
mod server_005_jetstream_memory_pressure;
mod server_006_jetstream_domain_whitespace;
mod server_007_authentication_not_required;
pub(crate) mod server_008_server_restarted;
mod server_010_high_route_rtt;
mod server_011_connection_count_high;
mod server_012_stale_connections;
pub(crate) mod server_013_stalled_clients;
mod server_014_jetstream_subsystem_unhealthy;
pub(crate) mod server_015_stream_recovery_failure;
mod server_016_account_resolution_failure;
mod server_017_jetstream_storage_pressure;
mod server_018_high_gateway_rtt;
mod server_019_jetstream_storage_vs_configured_limit;
mod skew_001_settings_skew;
pub(crate) mod steps;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_001_server_lost::CHECK,
    &hint_003_clock_skew::CHECK,
    &hint_006_certificate_expiring::CHECK,
    &hint_007_memory_limit_near::CHECK,
    &hint_008_disk_waiting::CHECK,
    &hint_018_start_refused::CHECK,
    &hint_019_store_damaged::CHECK,
    &hint_020_server_stalls::CHECK,
    &hint_035_logged_error::CHECK,
    &hint_037_goroutine_dump::CHECK,
    &server_001_connection_readiness_failure::CHECK,
    &server_002_version_mismatch::CHECK,
    &server_003_high_cpu_usage::CHECK,
    &server_004_slow_consumers::CHECK,
    &server_005_jetstream_memory_pressure::CHECK,
    &server_006_jetstream_domain_whitespace::CHECK,
    &server_007_authentication_not_required::CHECK,
    &server_008_server_restarted::CHECK,
    &server_010_high_route_rtt::CHECK,
    &server_011_connection_count_high::CHECK,
    &server_012_stale_connections::CHECK,
    &server_013_stalled_clients::CHECK,
    &server_014_jetstream_subsystem_unhealthy::CHECK,
    &server_015_stream_recovery_failure::CHECK,
    &server_016_account_resolution_failure::CHECK,
    &server_017_jetstream_storage_pressure::CHECK,
    &server_018_high_gateway_rtt::CHECK,
    &server_019_jetstream_storage_vs_configured_limit::CHECK,
    &skew_001_settings_skew::CHECK,
];
