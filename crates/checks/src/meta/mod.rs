//! Checks about the group of servers that places streams and consumers.

mod hint_028_renamed_peers;
mod meta_001_meta_peer_offline;
mod meta_002_meta_leader_disagreement;
pub(crate) mod meta_003_meta_leader_flapping;
pub(crate) mod meta_004_meta_snapshot_slow;
mod meta_005_meta_state_growth;
mod meta_006_meta_quorum_lost;
mod meta_007_meta_even_size;
mod meta_008_meta_pending_high;
mod meta_009_meta_size_decreased;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_028_renamed_peers::CHECK,
    &meta_001_meta_peer_offline::CHECK,
    &meta_002_meta_leader_disagreement::CHECK,
    &meta_003_meta_leader_flapping::CHECK,
    &meta_004_meta_snapshot_slow::CHECK,
    &meta_005_meta_state_growth::CHECK,
    &meta_006_meta_quorum_lost::CHECK,
    &meta_007_meta_even_size::CHECK,
    &meta_008_meta_pending_high::CHECK,
    &meta_009_meta_size_decreased::CHECK,
];
