//! Checks about the servers of a cluster beside each other, and their links.

mod cluster_001_memory_usage_outlier;
mod cluster_003_high_ha_assets;
mod cluster_004_cluster_name_whitespace;
mod cluster_005_route_count_low;
mod cluster_006_connection_churn_high;
mod cluster_007_gateway_disconnection;
mod cluster_008_gateway_config_mismatch;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &cluster_001_memory_usage_outlier::CHECK,
    &cluster_003_high_ha_assets::CHECK,
    &cluster_004_cluster_name_whitespace::CHECK,
    &cluster_005_route_count_low::CHECK,
    &cluster_006_connection_churn_high::CHECK,
    &cluster_007_gateway_disconnection::CHECK,
    &cluster_008_gateway_config_mismatch::CHECK,
];
