//! Checks about leaf nodes, as the servers that accepted them see them.

pub(crate) mod hint_013_leaf_lost;
mod leaf_001_leafnode_name_whitespace;
mod leaf_002_high_leaf_rtt;
mod leaf_003_leafnode_subscription_count_high;

use crate::check::Check;

/// The family.
pub const CHECKS: &[&Check] = &[
    &hint_013_leaf_lost::CHECK,
    &leaf_001_leafnode_name_whitespace::CHECK,
    &leaf_002_high_leaf_rtt::CHECK,
    &leaf_003_leafnode_subscription_count_high::CHECK,
];
