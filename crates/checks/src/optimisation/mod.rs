//! Checks about what could be better.

mod balance;
mod hint_022_consumer_sprawl;
mod hint_023_storage_runway;
mod opt_acct_001_account_storage_quota;
mod opt_acct_002_excessive_jwt_size;
mod opt_balance_001_uneven_leader_distribution;
mod opt_balance_002_connection_hotspot;
mod opt_balance_003_subscription_hotspot;
mod opt_balance_004_stream_replica_count_imbalance;
mod opt_balance_005_jetstream_storage_skew;
mod opt_balance_006_account_connection_concentration;
mod opt_balance_007_stream_consumer_co_location;
mod opt_balance_008_jetstream_storage_saturation_with_skew;
mod opt_cost_001_over_replicated_inactive_stream;
mod opt_cost_002_memory_storage_large_stream;
mod opt_cost_003_wasted_jetstream_memory_reservation;
mod opt_cost_004_uncompressed_large_stream;
mod opt_cost_005_wasted_jetstream_storage_reservation;
mod opt_idle_001_underutilized_server;
mod opt_idle_002_inactive_stream;
mod opt_idle_003_inactive_consumer;
mod opt_idle_004_drained_consumer;
mod opt_idle_005_inactive_account;
mod opt_idle_006_disconnected_users;
mod opt_idle_007_idle_client_connections;
mod opt_place_001_cross_cluster_stream_access;
mod opt_place_002_consumer_leader_not_co_located;
mod opt_place_003_high_gateway_traffic_ratio;
mod opt_place_004_gateway_interest_mode;
mod opt_sys_001_streams_without_limits;
mod opt_sys_002_high_consumer_redelivery;
mod opt_sys_003_ack_pending_buildup;
mod opt_sys_004_unbound_push_consumer;
mod opt_sys_005_route_pending_pressure;
mod opt_sys_006_leaf_compression_disabled;
mod opt_sys_007_raft_apply_lag;
mod opt_sys_008_unlimited_jetstream_account;
mod opt_sys_009_leaderless_raft_group;
mod opt_sys_010_raft_ipq_backpressure;
mod opt_sys_011_subscription_fanout_anomaly;
mod opt_sys_012_subscription_churn;
mod opt_sys_013_raft_sustained_catching_up;
mod opt_sys_014_gateway_pending_pressure;
mod opt_sys_015_consumer_ack_floor_divergence;
mod opt_sys_016_direct_gets_disabled;
mod opt_sys_017_leafnode_auto_compression_with_high_count;
mod opt_sys_018_high_interior_deletes;
mod opt_sys_019_large_deduplication_window;
mod opt_sys_020_kv_without_max_age;
mod opt_sys_021_r1_in_multi_node_cluster;
mod opt_sys_022_subscription_count_growth;
mod opt_sys_023_raft_wal_size_excessive;
mod opt_sys_024_workqueue_discard_new_with_aggressive_consumer;
mod opt_sys_026_raft_group_peer_count_mismatch;
mod placement;
mod reservation;
mod unused;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_022_consumer_sprawl::CHECK,
    &hint_023_storage_runway::CHECK,
    &opt_acct_001_account_storage_quota::CHECK,
    &opt_acct_002_excessive_jwt_size::CHECK,
    &opt_balance_001_uneven_leader_distribution::CHECK,
    &opt_balance_002_connection_hotspot::CHECK,
    &opt_balance_003_subscription_hotspot::CHECK,
    &opt_balance_004_stream_replica_count_imbalance::CHECK,
    &opt_balance_005_jetstream_storage_skew::CHECK,
    &opt_balance_006_account_connection_concentration::CHECK,
    &opt_balance_007_stream_consumer_co_location::CHECK,
    &opt_balance_008_jetstream_storage_saturation_with_skew::CHECK,
    &opt_cost_001_over_replicated_inactive_stream::CHECK,
    &opt_cost_002_memory_storage_large_stream::CHECK,
    &opt_cost_003_wasted_jetstream_memory_reservation::CHECK,
    &opt_cost_004_uncompressed_large_stream::CHECK,
    &opt_cost_005_wasted_jetstream_storage_reservation::CHECK,
    &opt_idle_001_underutilized_server::CHECK,
    &opt_idle_002_inactive_stream::CHECK,
    &opt_idle_003_inactive_consumer::CHECK,
    &opt_idle_004_drained_consumer::CHECK,
    &opt_idle_005_inactive_account::CHECK,
    &opt_idle_006_disconnected_users::CHECK,
    &opt_idle_007_idle_client_connections::CHECK,
    &opt_place_001_cross_cluster_stream_access::CHECK,
    &opt_place_002_consumer_leader_not_co_located::CHECK,
    &opt_place_003_high_gateway_traffic_ratio::CHECK,
    &opt_place_004_gateway_interest_mode::CHECK,
    &opt_sys_001_streams_without_limits::CHECK,
    &opt_sys_002_high_consumer_redelivery::CHECK,
    &opt_sys_003_ack_pending_buildup::CHECK,
    &opt_sys_004_unbound_push_consumer::CHECK,
    &opt_sys_005_route_pending_pressure::CHECK,
    &opt_sys_006_leaf_compression_disabled::CHECK,
    &opt_sys_007_raft_apply_lag::CHECK,
    &opt_sys_008_unlimited_jetstream_account::CHECK,
    &opt_sys_009_leaderless_raft_group::CHECK,
    &opt_sys_010_raft_ipq_backpressure::CHECK,
    &opt_sys_011_subscription_fanout_anomaly::CHECK,
    &opt_sys_012_subscription_churn::CHECK,
    &opt_sys_013_raft_sustained_catching_up::CHECK,
    &opt_sys_014_gateway_pending_pressure::CHECK,
    &opt_sys_015_consumer_ack_floor_divergence::CHECK,
    &opt_sys_016_direct_gets_disabled::CHECK,
    &opt_sys_017_leafnode_auto_compression_with_high_count::CHECK,
    &opt_sys_018_high_interior_deletes::CHECK,
    &opt_sys_019_large_deduplication_window::CHECK,
    &opt_sys_020_kv_without_max_age::CHECK,
    &opt_sys_021_r1_in_multi_node_cluster::CHECK,
    &opt_sys_022_subscription_count_growth::CHECK,
    &opt_sys_023_raft_wal_size_excessive::CHECK,
    &opt_sys_024_workqueue_discard_new_with_aggressive_consumer::CHECK,
    &opt_sys_026_raft_group_peer_count_mismatch::CHECK,
];
