//! Checks about streams, and the servers that keep them.

mod api;
pub(crate) mod api_accounts;
mod at_limit;
mod count;
mod hint_005_stream_replica_offline;
mod hint_009_stream_went_back;
mod hint_010_mirror_not_following;
mod hint_011_monitor_metadata_ineffective;
mod hint_017_stream_under_replicated;
mod hint_021_stranded_work;
mod hint_024_streams_vanished;
mod hint_027_consumers_pile_up;
mod hint_034_mqtt_sessions_offline;
mod jetstream_001_stream_replica_lag;
mod jetstream_002_high_subject_cardinality;
mod jetstream_003_stream_message_limit;
mod jetstream_004_js_api_request_rate_high;
mod jetstream_005_js_api_pending_high;
mod jetstream_007_js_memory_critical;
mod jetstream_008_stream_quorum_lost;
mod jetstream_009_js_api_error_rate_high;
mod jetstream_010_stream_byte_limit;
mod jetstream_011_stream_consumer_limit;
mod jetstream_012_js_storage_promised;
mod jetstream_013_subject_count_impossible;
mod jetstream_014_replica_divergence;
mod jetstream_015_mirror_silent;
mod jetstream_016_js_storage_critical;
mod jetstream_017_mirror_lag_critical;
mod jetstream_018_mirror_seen_critical;
mod jetstream_019_min_sources;
mod jetstream_020_max_sources;
mod jetstream_021_peer_expect;
mod jetstream_022_peer_lag_critical;
mod jetstream_023_peer_seen_critical;
mod jetstream_024_message_count;
mod jetstream_025_subject_count;
mod kept;
mod late;
mod limit;
mod origin;
mod sourcing;

pub(crate) use jetstream_014_replica_divergence::interior_deletes;
pub(crate) use kept::needed_level;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_005_stream_replica_offline::CHECK,
    &hint_009_stream_went_back::CHECK,
    &hint_010_mirror_not_following::CHECK,
    &hint_011_monitor_metadata_ineffective::CHECK,
    &hint_017_stream_under_replicated::CHECK,
    &hint_021_stranded_work::CHECK,
    &hint_024_streams_vanished::CHECK,
    &hint_027_consumers_pile_up::CHECK,
    &hint_034_mqtt_sessions_offline::CHECK,
    &jetstream_001_stream_replica_lag::CHECK,
    &jetstream_002_high_subject_cardinality::CHECK,
    &jetstream_003_stream_message_limit::CHECK,
    &jetstream_004_js_api_request_rate_high::CHECK,
    &jetstream_005_js_api_pending_high::CHECK,
    &jetstream_007_js_memory_critical::CHECK,
    &jetstream_008_stream_quorum_lost::CHECK,
    &jetstream_009_js_api_error_rate_high::CHECK,
    &jetstream_010_stream_byte_limit::CHECK,
    &jetstream_011_stream_consumer_limit::CHECK,
    &jetstream_012_js_storage_promised::CHECK,
    &jetstream_013_subject_count_impossible::CHECK,
    &jetstream_014_replica_divergence::CHECK,
    &jetstream_015_mirror_silent::CHECK,
    &jetstream_016_js_storage_critical::CHECK,
    &jetstream_017_mirror_lag_critical::CHECK,
    &jetstream_018_mirror_seen_critical::CHECK,
    &jetstream_019_min_sources::CHECK,
    &jetstream_020_max_sources::CHECK,
    &jetstream_021_peer_expect::CHECK,
    &jetstream_022_peer_lag_critical::CHECK,
    &jetstream_023_peer_seen_critical::CHECK,
    &jetstream_024_message_count::CHECK,
    &jetstream_025_subject_count::CHECK,
];
