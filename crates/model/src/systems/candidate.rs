//! A system while epochs are assigned to it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use smol_str::SmolStr;

use super::{Identity, Process, System};
use crate::order::Order as _;

/// Clocks of servers and collectors may differ by this much before a start counts as earlier.
const CLOCK_SLACK: SignedDuration = SignedDuration::from_mins(1);

/// Epochs of one system so far.
#[derive(Default)]
pub(super) struct Candidate {
    epochs: Vec<usize>,
    /// Ids of its servers.
    ids: BTreeSet<SmolStr>,
    /// When each seat last answered, without the last epoch.
    seats: BTreeMap<(SmolStr, SmolStr), Timestamp>,
    /// The servers of the last epoch, and its start. Epochs of one run share the list of servers,
    /// which is then added to `seats` only once.
    last: Option<(Arc<[Process]>, Timestamp)>,
    collectors: BTreeSet<String>,
}

/// Adds an epoch to the candidate it belongs to, or to a new one.
pub(super) fn assign(candidates: &mut Vec<Candidate>, identities: &[Identity], index: usize) {
    let identity = &identities[index];
    let found = if identity.servers.is_empty() {
        // No server answered, so the collector decides.
        candidates
            .iter()
            .position(|candidate| candidate.collectors.contains(&identity.collector))
            .or((!candidates.is_empty()).then_some(0))
    } else {
        with_same_server(candidates, identities, identity)
            .or_else(|| candidates.iter_mut().position(|candidate| candidate.continues(identity)))
    };
    let at = found.unwrap_or_else(|| {
        candidates.push(Candidate::default());
        candidates.len() - 1
    });
    candidates[at].add(identity, index);
}

/// The candidate that shares a server id with an epoch. If several do, each recorded a part of one
/// system, and they are merged.
fn with_same_server(
    candidates: &mut Vec<Candidate>,
    identities: &[Identity],
    identity: &Identity,
) -> Option<usize> {
    let first = candidates.iter().position(|candidate| candidate.shares_id(identity))?;
    let (mut at, mut merged) = (first + 1, false);
    while at < candidates.len() {
        if candidates[at].shares_id(identity) {
            let other = candidates.remove(at);
            candidates[first].merge(other);
            merged = true;
        } else {
            at += 1;
        }
    }
    if merged {
        let epochs = &mut candidates[first].epochs;
        epochs.order_by(|a, b| identities[*a].order().cmp(&identities[*b].order()));
    }
    Some(first)
}

impl Candidate {
    fn merge(&mut self, mut other: Self) {
        self.add_last_seats();
        other.add_last_seats();
        self.epochs.extend(other.epochs);
        self.ids.extend(other.ids);
        self.collectors.extend(other.collectors);
        for (seat, time) in other.seats {
            let last = self.seats.entry(seat).or_insert(time);
            *last = (*last).max(time);
        }
    }

    fn shares_id(&self, identity: &Identity) -> bool {
        identity.servers.iter().any(|process| self.ids.contains(&process.id))
    }

    /// Whether an epoch without a common server id can be a later one of the same system, after all
    /// servers were restarted: half of the seats are the same, and no process started while the one
    /// before it on its seat still answered.
    fn continues(&mut self, identity: &Identity) -> bool {
        self.add_last_seats();
        if self.seats.is_empty() {
            return true;
        }
        let mut shared: Vec<(&Process, Timestamp)> = identity
            .servers
            .iter()
            .filter_map(|process| Some((process, *self.seats.get(&process.seat)?)))
            .collect();
        if shared.is_empty() {
            shared = self.shared_by_name(identity);
        }
        let fewer = identity.servers.len().min(self.seats.len());
        shared.len() * 2 >= fewer
            && shared.iter().all(|(process, last_answer)| {
                process.start.is_none_or(|start| {
                    start.checked_add(CLOCK_SLACK).is_ok_and(|late| late >= *last_answer)
                })
            })
    }

    /// Shared seats without their cluster, which may have been renamed: that takes a restart of all
    /// its servers.
    fn shared_by_name<'a>(&self, identity: &'a Identity) -> Vec<(&'a Process, Timestamp)> {
        let mut names: BTreeMap<&str, Timestamp> = BTreeMap::new();
        for ((_, name), time) in &self.seats {
            let last = names.entry(name).or_insert(*time);
            *last = (*last).max(*time);
        }
        let servers = identity.servers.iter();
        servers.filter_map(|p| Some((p, *names.get(p.seat.1.as_str())?))).collect()
    }

    fn add(&mut self, identity: &Identity, index: usize) {
        self.epochs.push(index);
        self.collectors.insert(identity.collector.clone());
        if let Some((servers, time)) = &mut self.last
            && Arc::ptr_eq(servers, &identity.servers)
        {
            *time = identity.start;
            return;
        }
        self.add_last_seats();
        self.ids.extend(identity.servers.iter().map(|process| process.id.clone()));
        self.last = Some((Arc::clone(&identity.servers), identity.start));
    }

    fn add_last_seats(&mut self) {
        if let Some((servers, time)) = self.last.take() {
            self.seats.extend(servers.iter().map(|process| (process.seat.clone(), time)));
        }
    }

    pub(super) fn into_system(self, label: String, identities: &[Identity]) -> System {
        // An epoch without a header does not say who its collector is. If there is only one, it is
        // that one: damage must not look like a second collector.
        let mut tracks: Vec<String> = self.collectors.into_iter().collect();
        if let [unknown, _] = &tracks[..]
            && unknown.is_empty()
        {
            tracks.remove(0);
        }
        let epochs = self.epochs.into_iter().map(|index| {
            let collector = &identities[index].collector;
            (index, tracks.iter().position(|id| id == collector).unwrap_or(0))
        });
        System { label, epochs: epochs.collect(), tracks }
    }
}
