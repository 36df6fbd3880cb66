//! What earlier epochs told of servers, by name.

use std::collections::BTreeSet;

use nats_hindsight_model::names::peer_id;
use smol_str::{SmolStr, format_smolstr};

use super::attendance::Attendance;

/// What the epochs so far told of servers.
#[derive(Debug, Default)]
pub(crate) struct History {
    /// Every server that was named.
    names: BTreeSet<SmolStr>,
    /// Servers that left in lame duck mode and have not answered since.
    away: BTreeSet<SmolStr>,
}

/// Of a sequence that has not begun.
pub(super) static NONE: History = History { names: BTreeSet::new(), away: BTreeSet::new() };

impl History {
    pub(crate) fn next_epoch(&mut self, attendance: &Attendance) {
        // Both are in order, and mostly the same.
        let mut known = self.names.iter();
        if !attendance.names().all(|name| known.any(|other| other == name)) {
            self.names.extend(attendance.names().cloned());
        }
        self.away.extend(attendance.lame_ducks().iter().cloned());
        self.away.retain(|name| !attendance.answered(name));
    }

    /// Whether a server left in lame duck mode, as it should, and is not back yet.
    pub(super) fn is_away(&self, server: &str) -> bool {
        self.away.contains(server)
    }

    /// The name of a member. A leader that has not met a server since its own start writes the id of the
    /// peer in place of the name.
    pub(super) fn name_of(&self, told: &SmolStr) -> SmolStr {
        let unnamed = told.strip_prefix("Server name unknown");
        let id = unnamed.and_then(|rest| rest.split_once("peerID: ")?.1.strip_suffix(')'));
        let Some(id) = id else { return told.clone() };
        let known = self.names.iter().find(|name| peer_id(name) == id);
        known.cloned().unwrap_or_else(|| format_smolstr!("peer {id}"))
    }
}

#[cfg(test)]
mod tests {
    use super::History;

    #[test]
    fn a_peer_without_a_name_is_found_by_its_id() {
        let history = History { names: ["a1".into(), "a2".into()].into(), ..History::default() };
        let name = |text: &str| history.name_of(&text.into()).to_string();
        assert_eq!(name("a3"), "a3");
        assert_eq!(name("Server name unknown at this time (peerID: xXtnewpY)"), "a1");
        assert_eq!(name("Server name unknown at this time (peerID: 1Fnvk8Zh)"), "peer 1Fnvk8Zh");
    }
}
