//! What tells a stream or a consumer from another one of the same name.

use std::sync::Arc;

use jiff::Timestamp;
use smol_str::SmolStr;

use super::{Entity, Seen};

/// Which of all subjects of one name an epoch shows, and who reported it. All checks share it.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Incarnation {
    pub(super) identity: Option<Arc<Identity>>,
    /// Only for a subject that can be deleted.
    pub(super) speaker: Option<Arc<Speaker>>,
}

/// The process of the server that reported a subject.
#[derive(PartialEq, Eq)]
pub(super) struct Speaker {
    pub(super) name: SmolStr,
    pub(super) id: Option<SmolStr>,
}

impl Incarnation {
    /// If nothing changed it shares the values of `before`, so that further checks compare only their addresses.
    pub(super) fn of<'a, T: Entity>(seen: &Seen<'a, T>, before: &Self) -> &'a Self {
        seen.entries.incarnations[seen.at].get_or_init(|| {
            let speaker = match seen.told() {
                Ok(told) if T::CAN_BE_DELETED => Some(Arc::new(Speaker {
                    name: told.server.clone(),
                    id: seen.attendance().process(&told.server).cloned(),
                })),
                _ => None,
            };
            let now = Self { identity: T::identity(seen).map(Arc::new), speaker };
            if now == *before { before.clone() } else { now }
        })
    }

    /// Takes over what a later epoch shows. Equal values stay, because threads would contend for their reference counts.
    pub(super) fn update(&mut self, now: &Self) {
        if now.identity.is_some() && self.identity != now.identity {
            self.identity.clone_from(&now.identity);
        }
        if now.speaker.is_some() && self.speaker != now.speaker {
            self.speaker.clone_from(&now.speaker);
        }
    }
}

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
