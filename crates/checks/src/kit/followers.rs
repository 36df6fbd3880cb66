//! A Raft group whose leader does not report the state of its peers. Its members are the servers that have reported
//! it, and a member is in contact while it names the leader.

use std::collections::BTreeMap;

use jiff::Timestamp;
use smol_str::SmolStr;

use super::entries::Seen;
use super::group::{Group, Grouped, Silent};
use super::hidden::Hidden;
use super::member::SILENT_AFTER;
use crate::verdict::{Judging, Reason, millis_between};

/// The leader that each reporting server names.
pub(crate) type NamedLeaders<'a> = BTreeMap<&'a SmolStr, Option<&'a SmolStr>>;

/// What is remembered of such a group.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Followers {
    /// Each member, and since when it has reported the group without naming the leader.
    members: BTreeMap<SmolStr, Option<Timestamp>>,
    /// Whether an epoch has shown all members.
    pub(super) is_whole: bool,
    /// The size of the meta group at the last two looks. A removed peer may be read just before its removal.
    meta_sizes: [Option<u64>; 2],
    leader: SmolStr,
    looked: Option<Timestamp>,
}

impl Followers {
    /// `is_single` says that the group is known to have had one member so far.
    pub(super) fn new(is_single: bool) -> Self {
        Self { is_whole: is_single, ..Self::default() }
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &SmolStr> {
        self.members.keys()
    }

    pub(super) fn size<T: Grouped>(&self, seen: &Seen<'_, T>) -> u64 {
        let least = if self.is_whole { 0 } else { T::configured(seen) };
        T::told(seen).0.unwrap_or(least).max(self.members.len() as u64)
    }

    /// Whether a majority names one leader that is not known to be gone.
    pub(super) fn agree<T: Grouped>(&self, seen: &Seen<'_, T>, at: &Judging<'_>) -> bool {
        let mut counts: BTreeMap<&SmolStr, u64> = BTreeMap::new();
        for leader in T::named_leaders(seen).into_values().flatten() {
            *counts.entry(leader).or_default() += 1;
        }
        let half = self.size(seen) / 2;
        counts
            .iter()
            .any(|(leader, count)| *count > half && !seen.attendance().is_gone(leader, None, at))
    }

    /// The group of this leader. It fails if members that are neither in contact nor silent decide the verdict.
    pub(super) fn group<T: Grouped>(
        &mut self,
        seen: &Seen<'_, T>,
        leader: &SmolStr,
        at: &Judging<'_>,
    ) -> Result<Group, Hidden> {
        let (named, now) = (T::named_leaders(seen), at.context.time);
        self.update_members(seen, &named, at);
        let is_same_term = self.leader == *leader && self.looked == at.context.previous;
        (self.leader, self.looked) = (leader.clone(), Some(now));
        let (mut heard, mut silent, mut missing) = (0, Vec::new(), Vec::new());
        for (name, apart) in &mut self.members {
            let since = apart.take().filter(|_| is_same_term).unwrap_or(now);
            match named.get(name) {
                Some(Some(own)) if *own == leader => heard += 1,
                // Servers are read at different moments, so one epoch may show both sides of an election.
                Some(_) => {
                    *apart = Some(since);
                    if millis_between(since, now) >= at.settings.millis(&SILENT_AFTER).max(1) {
                        silent.push(name);
                    }
                }
                None if seen.attendance().is_gone(name, None, at) => silent.push(name),
                None => missing.push(seen.attendance().seat(name)),
            }
        }
        let silent: Vec<_> =
            silent.into_iter().map(|name| Silent { name: name.clone(), for_ms: 0 }).collect();
        let size = self.size(seen);
        let (needed, unshown) = (size / 2 + 1, size - heard - silent.len() as u64);
        if unshown > 0 && (silent.is_empty() || heard < needed) {
            let reason =
                if missing.is_empty() { Reason::FieldUnseen } else { Reason::ServerSilent };
            return Err(Hidden::behind_all(reason, missing));
        }
        let facts =
            if silent.is_empty() { Vec::new() } else { seen.facts(&seen.row()?, &[T::LEADER]) };
        Ok(Group {
            size,
            needed,
            heard,
            unshown,
            silent,
            has_contact: false,
            is_silence_certain: true,
            facts,
        })
    }

    /// After a group was moved or scaled, or a peer was removed, a missing server may be no member any more.
    fn update_members<T: Grouped>(
        &mut self,
        seen: &Seen<'_, T>,
        named: &NamedLeaders<'_>,
        at: &Judging<'_>,
    ) {
        let (attendance, before) = (seen.attendance(), self.members.len());
        for name in named.keys() {
            self.members.entry((*name).clone()).or_default();
        }
        let missing = || self.members.keys().filter(|name| !named.contains_key(name));
        let has_changed = if let (Some(size), _) = T::told(seen) {
            self.members.len() as u64 > size
        } else {
            (self.is_whole && self.members.len() > before)
                || missing().any(|name| attendance.has_all_replicas(name, at))
                || (attendance.meta_size.is_some()
                    && self.meta_sizes.iter().any(|was| *was > attendance.meta_size))
        };
        if has_changed {
            self.is_whole &= missing().all(|name| !attendance.was_skipped(name));
            self.members.retain(|name, _| named.contains_key(name));
        }
        if attendance.meta_size.is_some() {
            self.meta_sizes = [self.meta_sizes[1], attendance.meta_size];
        }
        self.is_whole |= named.len() as u64 >= T::configured(seen);
    }
}
