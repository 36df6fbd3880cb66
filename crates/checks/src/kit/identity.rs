//! What tells a stream or a consumer from another one of the same name.

use jiff::Timestamp;
use smol_str::SmolStr;

/// What tells a stream or a consumer from another one of the same name: its Raft group, and when it was
/// created.
///
/// The time alone proves nothing. Many clients create what they need at each start, and after the next
/// restart servers give the time of the last such request. What gets more replicas has a new group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Identity {
    created: Timestamp,
    group: Option<SmolStr>,
}

impl Identity {
    pub(super) fn new(created: Timestamp, group: Option<SmolStr>) -> Self {
        Self { created, group: group.filter(|group| !group.is_empty()) }
    }

    /// Whether it was deleted and created again since it was `before`. Without groups, only one
    /// process of one server can tell: the time of creation differs between replicas and restarts.
    pub(super) fn replaces(&self, before: &Self, same_process: bool) -> bool {
        !self.is_same(before) && (same_process || (self.group.is_some() && before.group.is_some()))
    }

    /// Whether both are the same. A server without a cluster tells no group.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.created == other.created || (self.group.is_some() && self.group == other.group)
    }
}
