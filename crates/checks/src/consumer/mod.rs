//! Checks about consumers.

mod consumer_001_consumer_replica_offline;
mod consumer_002_consumer_replica_lag;
mod consumer_003_consumer_quorum_lost;
mod consumer_004_consumer_missed_messages;
mod consumer_005_consumer_ahead_of_stream;
mod consumer_006_consumer_outstanding_ack;
mod consumer_007_consumer_waiting;
mod consumer_008_consumer_unprocessed;
mod consumer_009_consumer_last_delivery;
mod consumer_010_consumer_last_ack;
mod consumer_011_consumer_redelivery;
mod consumer_012_consumer_pinned;
mod delivery;
mod hint_012_consumer_stuck;
mod hint_025_worker_stopped;
mod hint_038_consumer_not_delivering;
mod limits;

pub(crate) use delivery::exhausted;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &consumer_001_consumer_replica_offline::CHECK,
    &consumer_002_consumer_replica_lag::CHECK,
    &consumer_003_consumer_quorum_lost::CHECK,
    &consumer_004_consumer_missed_messages::CHECK,
    &consumer_005_consumer_ahead_of_stream::CHECK,
    &consumer_006_consumer_outstanding_ack::CHECK,
    &consumer_007_consumer_waiting::CHECK,
    &consumer_008_consumer_unprocessed::CHECK,
    &consumer_009_consumer_last_delivery::CHECK,
    &consumer_010_consumer_last_ack::CHECK,
    &consumer_011_consumer_redelivery::CHECK,
    &consumer_012_consumer_pinned::CHECK,
    &hint_012_consumer_stuck::CHECK,
    &hint_025_worker_stopped::CHECK,
    &hint_038_consumer_not_delivering::CHECK,
];
