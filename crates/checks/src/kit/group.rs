//! Raft groups: which members are silent, and whether enough are left to decide.

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Peer;
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entity, Seen};
use super::followers::NamedLeaders;
use super::hidden::Hidden;
use super::member::{Member, SILENT_AFTER};
use crate::verdict::{Fact, Judging, Reason};

/// A subject that is kept by a Raft group.
pub(crate) trait Grouped: Entity {
    /// The table of its members.
    type Peer: Peer;
    /// The columns that tell of the group.
    const GROUP: &'static [&'static Declared];
    /// The column that names the leader.
    const LEADER: &'static Declared;
    /// What a member is called.
    const MEMBER: &'static str = "replica";
    /// Name of the leader, and since when it leads if that is told.
    fn leader(seen: &Seen<'_, Self>) -> Result<(SmolStr, Option<Timestamp>), Hidden>;
    /// The leader that each of its servers names.
    fn named_leaders<'a>(seen: &Seen<'a, Self>) -> NamedLeaders<'a>;

    /// The members that any server names.
    fn members(seen: &Seen<'_, Self>) -> Vec<SmolStr>;
    /// How many members the group should have.
    fn configured(seen: &Seen<'_, Self>) -> u64;
    /// How many members count for the quorum, whether anybody has ever seen them or not, and how many have
    /// to agree. Servers tell it of the meta group only.
    fn told(_: &Seen<'_, Self>) -> (Option<u64>, Option<u64>) {
        (None, None)
    }
    /// The members that no server has seen, of a group without a leader.
    fn never_seen(_: &Seen<'_, Self>) -> Vec<SmolStr> {
        Vec::new()
    }
    /// How many members answered, if the `nats` tool asked all of them and found too few.
    fn answered(_: &Seen<'_, Self>) -> Option<u64> {
        None
    }
    /// Cites the size of a group without a leader.
    fn size_facts(_: &Seen<'_, Self>) -> Vec<Fact> {
        Vec::new()
    }
    /// Whether its members tell that it never had a leader.
    fn is_new(_: &Seen<'_, Self>) -> bool {
        false
    }
}

/// A group as its leader sees it.
pub(crate) struct Group {
    /// How many members it has, the leader included.
    pub(crate) size: u64,
    /// How many members have to agree.
    pub(crate) needed: u64,
    /// How many members the leader hears, itself included.
    pub(crate) heard: u64,
    /// How many members a saved document leaves out.
    pub(crate) unshown: u64,
    /// The members that the leader does not hear.
    pub(crate) silent: Vec<Silent>,
    /// Whether every member has a time of last contact.
    pub(super) has_contact: bool,
    /// Whether a silent member is offline or has a time of last contact, and not only an `active` of 0.
    pub(super) is_silence_certain: bool,
    /// Evidence for the silent members.
    pub(crate) facts: Vec<Fact>,
}

/// A member that the leader does not hear.
pub(crate) struct Silent {
    pub(crate) name: SmolStr,
    /// For how long at least.
    pub(crate) for_ms: i64,
}

impl Group {
    /// The group in the row of its leader, who has led for at least `leads_ms`.
    pub(super) fn of<T: Grouped<Peer = P>, P: Peer>(
        seen: &Seen<'_, T>,
        leads_ms: i64,
        had_contact: bool,
        at: &Judging<'_>,
    ) -> Result<Self, Hidden> {
        let after_ms = at.settings.millis(&SILENT_AFTER);
        let (mut listed, mut heard, mut unshown) = (0, 1, 0);
        let (mut silent, mut facts) = (Vec::new(), Vec::new());
        // `active` is also 0 for a member that answers while the reply is written (`clusterInfo`). It means "never"
        // only if this leader had no contact before either.
        let is_overdue = leads_ms >= after_ms && !had_contact;
        let mut has_contact = true;
        let mut is_silence_certain = false;
        for row in seen.row()?.below::<P>() {
            listed += 1;
            if row.get(P::NAME).is_err() {
                unshown += 1;
                continue;
            }
            let member = Member::of(&row)?;
            let answered = || seen.attendance().answered(&seen.name_of(&member.name));
            has_contact &= member.active_ns > 0;
            if !member.is_silent(is_overdue, answered, after_ms) {
                heard += 1;
                continue;
            }
            is_silence_certain |= member.offline || member.active_ns > 0;
            let columns = [P::CURRENT.declared(), P::OFFLINE.declared(), P::ACTIVE.declared()];
            facts.extend(seen.facts(&row, &columns));
            silent.push(Silent {
                name: seen.name_of(&member.name),
                for_ms: member.silent_ms(leads_ms),
            });
        }
        if (listed == 0 && T::configured(seen) > 1) || (unshown > 0 && silent.is_empty()) {
            return Err(Reason::FieldUnseen.into());
        }
        silent.order_by(|a, b| a.name.cmp(&b.name));
        let (told, needed) = T::told(seen);
        let size = told.unwrap_or(0).max(listed + 1);
        Ok(Self {
            size,
            needed: needed.unwrap_or(size / 2 + 1),
            heard,
            unshown,
            silent,
            has_contact,
            is_silence_certain,
            facts,
        })
    }

    /// The names of the members that the leader does not hear.
    pub(crate) fn names(&self) -> Vec<SmolStr> {
        self.silent.iter().map(|silent| silent.name.clone()).collect()
    }
}

/// Why a group without a leader that answers cannot be judged: the named leader did not tell its row,
/// or none is named.
pub(super) fn without_leader<'a>(
    named: impl IntoIterator<Item = &'a SmolStr>,
    attendance: &Attendance,
) -> Hidden {
    let named: BTreeSet<&SmolStr> = named.into_iter().collect();
    if named.is_empty() {
        return Reason::Electing.into();
    }
    let by = named.into_iter().map(|name| attendance.seat(name)).collect();
    Hidden::behind_all(Reason::ServerSilent, by)
}

/// Whether the leader's row says of no peer whether it is current. A paste has no rows of other servers to go by.
pub(super) fn lacks_peer_state<T: Grouped>(seen: &Seen<'_, T>) -> bool {
    seen.row()
        .is_ok_and(|row| row.below::<T::Peer>().all(|peer| peer.get(T::Peer::CURRENT).is_err()))
        && !seen.attendance().is_pasted(seen.subject())
        && !T::named_leaders(seen).is_empty()
}
