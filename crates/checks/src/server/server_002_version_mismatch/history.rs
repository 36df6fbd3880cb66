//! What led to a mix of versions: which seats changed, who joined, who left.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::census::Server;
use nats_hindsight_model::clusters::Cluster;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::version::direction;
use smol_str::SmolStr;

use super::Mix;
use crate::disagreement::{Disagreement, Lasting, Side, Stage};
use crate::verdict::{EpochContext, millis_between};

/// Changes count from the last epoch in which all agreed, so that last week's rollback does not
/// explain this week's mix. Only the memory of which versions ran before reaches further back.
#[derive(Default)]
pub(super) struct History {
    group: Disagreement<SmolStr>,
    seats: BTreeMap<SmolStr, SeatHistory>,
    /// Every version that each seat ever ran.
    ever: BTreeMap<SmolStr, BTreeSet<SmolStr>>,
    /// Every version that ever had the majority.
    majorities: BTreeSet<SmolStr>,
    /// Seats when all last agreed, else in the first epoch with certain members.
    complete: Option<BTreeSet<SmolStr>>,
    /// Version by seat in the previous epoch.
    previous: BTreeMap<SmolStr, SmolStr>,
    changes: Changes,
    /// The cluster in which all last agreed, if nothing more is to be learned of its processes.
    agreed: Option<Arc<Cluster>>,
}

/// What changed since all last agreed.
#[derive(Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "four independent facts, each asked for alone")]
struct Changes {
    up: bool,
    back: bool,
    any: bool,
    replaced_upward: bool,
}

/// One seat since all last agreed.
struct SeatHistory {
    version: SmolStr,
    changed: bool,
    appeared: bool,
    /// The first process on this version, and its start.
    process: SmolStr,
    start: Option<Timestamp>,
}

/// How a mix came about.
pub(super) struct Origin {
    pub(super) stage: Stage,
    pub(super) cause: &'static str,
    /// Names of the servers that brought another version, if the cause is `joined`.
    pub(super) joined: Vec<SmolStr>,
}

impl History {
    /// Takes an epoch in which no seat changed since all agreed, and says whether it is one.
    pub(super) fn still_agrees(&mut self, cluster: &Arc<Cluster>, context: &EpochContext) -> bool {
        let is_same = self.agreed.as_ref().is_some_and(|agreed| Arc::ptr_eq(agreed, cluster));
        if is_same {
            self.group.agree(context);
        }
        is_same
    }

    /// Takes the servers that answered.
    pub(super) fn observe(&mut self, mix: &Mix<'_>, context: &EpochContext) {
        self.group.observe(mix.cluster, context);
        for seat in &mix.cluster.shared_seats {
            self.seats.remove(seat);
        }
        let mut now: Vec<(&SmolStr, &SmolStr)> = Vec::new();
        for id in mix.cluster.seats.keys() {
            let Some(server) = mix.census.servers.get(id) else { continue };
            let (Some(seat), Some(version)) = (mix.seat(id), &server.version) else { continue };
            now.push((seat, &version.value));
            let appeared = !self.group.is_first(context) && mix.cluster.newcomers.contains(seat);
            self.follow_seat(seat, server, &version.value, appeared);
        }
        if !self.is_unchanged(&now) {
            self.replace_previous(mix, &now);
        }
        let majority = mix.majority().filter(|majority| !self.majorities.contains(*majority));
        self.majorities.extend(majority.map(SmolStr::new));
        let certain = mix.cluster.silent.is_empty() && mix.cluster.membership_known;
        if self.complete.is_none() && certain {
            self.complete = Some(mix.cluster.seats.values().cloned().collect());
        }
    }

    /// Whether seats and versions are those of the previous epoch. Most epochs are, and then
    /// nothing is copied.
    fn is_unchanged(&self, now: &[(&SmolStr, &SmolStr)]) -> bool {
        now.len() == self.previous.len()
            && now.iter().all(|(seat, version)| self.previous.get(*seat) == Some(*version))
    }

    fn replace_previous(&mut self, mix: &Mix<'_>, now: &[(&SmolStr, &SmolStr)]) {
        let now: BTreeMap<SmolStr, SmolStr> =
            now.iter().map(|(seat, version)| ((*seat).clone(), (*version).clone())).into_map();
        self.note_replacement(mix, &now);
        let changed = |seat: &SmolStr, version: &SmolStr| self.previous.get(seat) != Some(version);
        for (seat, version) in now.iter().filter(|(seat, version)| changed(seat, version)) {
            self.ever.entry(seat.clone()).or_default().insert(version.clone());
        }
        self.previous = now;
    }

    fn follow_seat(&mut self, seat: &SmolStr, server: &Server, version: &SmolStr, appeared: bool) {
        let Some(known) = self.seats.get_mut(seat) else {
            let new = SeatHistory {
                version: version.clone(),
                changed: false,
                appeared,
                process: server.id.clone(),
                start: server.start.as_ref().map(|start| start.value),
            };
            self.seats.insert(seat.clone(), new);
            return;
        };
        if known.version != *version {
            let ran_before = self.ever.get(seat).is_some_and(|ever| ever.contains(version));
            match direction(&known.version, version) {
                Some(Ordering::Less) => self.changes.up = true,
                Some(Ordering::Greater) => {
                    self.changes.back |= ran_before || self.majorities.contains(version);
                }
                _ => {}
            }
            self.changes.any = true;
            known.version = version.clone();
            known.changed = true;
            known.process = server.id.clone();
            known.start = server.start.as_ref().map(|start| start.value);
        } else if known.start.is_none() && known.process == server.id {
            known.start = server.start.as_ref().map(|start| start.value);
        }
    }

    /// A newcomer on a newer version replaces a member on an older one that left between the same
    /// two epochs.
    fn note_replacement(&mut self, mix: &Mix<'_>, now: &BTreeMap<SmolStr, SmolStr>) {
        let left: Vec<&SmolStr> = self
            .previous
            .iter()
            .filter(|(seat, _)| {
                !now.contains_key(*seat) && mix.cluster.departed.contains_key(*seat)
            })
            .map(|(_, version)| version)
            .collect();
        let replaced = now
            .iter()
            .filter(|(seat, _)| mix.cluster.newcomers.contains(*seat))
            .any(|(_, new)| left.iter().any(|old| direction(old, new) == Some(Ordering::Less)));
        self.changes.replaced_upward |= replaced;
    }

    /// Stage and cause of a mix.
    pub(super) fn origin(&self, mix: &Mix<'_>, recent_ms: i64, context: &EpochContext) -> Origin {
        let stage = self.stage(mix, recent_ms, context);
        let cause =
            if stage == Stage::Unknown { "undetermined" } else { self.cause(mix, recent_ms) };
        let joined = if cause == "joined" { self.joined(mix) } else { Vec::new() };
        let mut joined: Vec<SmolStr> = joined.into_iter().map(|id| mix.name(id).into()).collect();
        joined.sort_unstable();
        Origin { stage, cause, joined }
    }

    fn stage(&self, mix: &Mix<'_>, recent_ms: i64, context: &EpochContext) -> Stage {
        let oldest = mix.oldest_version();
        let newer = |version: &str| oldest.is_some_and(|oldest| version != oldest);
        let changes = mix.cluster.answered.iter().filter_map(|id| {
            let seat = self.seats.get(mix.seat(id)?)?;
            let changed = seat.changed || (seat.appeared && newer(&seat.version));
            let now = mix.census.servers.get(id).and_then(|server| server.now);
            let now = now.unwrap_or(context.time);
            changed.then(|| seat.start.map(|start| millis_between(start, now) <= recent_ms))
        });
        let young = || {
            let versions = mix.versions.iter().filter(|(version, _)| newer(version));
            let mut ages = versions.flat_map(|(_, ids)| ids).map(|id| mix.age_ms(id));
            ages.any(|age| age.is_none_or(|age| age < recent_ms))
        };
        self.group.stage(changes, young, context)
    }

    fn cause(&self, mix: &Mix<'_>, recent_ms: i64) -> &'static str {
        if self.changes.back {
            "rollback"
        } else if self.changes.up || self.changes.replaced_upward {
            "upgrade"
        } else if !self.changes.any && !self.joined(mix).is_empty() {
            "joined"
        } else if !self.changes.any && is_forgotten(mix, recent_ms) {
            "forgotten"
        } else {
            "undetermined"
        }
    }

    /// Ids of the odd servers, if none of them was there when all last agreed.
    fn joined<'a>(&self, mix: &Mix<'a>) -> Vec<&'a str> {
        let Some(complete) = &self.complete else { return Vec::new() };
        let is_new =
            |id: &&str| mix.cluster.seats.get(*id).is_some_and(|seat| !complete.contains(seat));
        if mix.majority().is_some() {
            let outliers = mix.outliers();
            return if outliers.iter().all(is_new) { outliers } else { Vec::new() };
        }
        mix.versions.values().filter(|ids| ids.iter().all(is_new)).flatten().copied().collect()
    }

    /// How long the mix has lasted.
    pub(super) fn lasting(&mut self, mix: &Mix<'_>, context: &EpochContext) -> Lasting {
        let age = |id: &&str| {
            let server = mix.census.servers.get(id)?;
            Some((server.age_ms, server.started_at(context.time)))
        };
        let sides = mix.versions.values().map(|ids| Side::of(ids.iter().filter_map(age)));
        self.group.differ(self.previous.clone());
        self.group.lasting(&[sides.collect()], context)
    }

    /// Says who left, if a mix is over only because servers left: no other member changed its
    /// version, and no newcomer replaced one.
    pub(super) fn over_because(&self, mix: &Mix<'_>) -> Option<String> {
        let replaced = mix.cluster.newcomers.iter().any(|seat| self.previous.contains_key(seat));
        if replaced && self.changes.replaced_upward {
            return None;
        }
        let left = self.group.leavers(|seat, version| Some(self.previous.get(seat)? == version))?;
        (!left.is_empty()).then(|| self.group.how_they_left(&left))
    }

    /// All servers run one version: changes count from here on.
    pub(super) fn agree(&mut self, mix: &Mix<'_>, context: &EpochContext) {
        self.group.agree(context);
        self.changes = Changes::default();
        let has_starts = self.seats.values().all(|seat| seat.start.is_some());
        self.agreed = has_starts.then(|| Arc::clone(mix.cluster));
        let seats = &mix.cluster.seats;
        let same = |complete: &BTreeSet<SmolStr>| {
            complete.len() == seats.len() && seats.values().all(|seat| complete.contains(seat))
        };
        if !self.complete.as_ref().is_some_and(same) {
            self.complete = Some(seats.values().cloned().collect());
        }
        // Seats that are away keep their history: one that returns on another version has changed
        // it.
        for seat in self.seats.values_mut() {
            seat.changed = false;
            seat.appeared = false;
        }
    }
}

/// Whether there is a majority, and all other servers run older versions and started long before
/// it.
fn is_forgotten(mix: &Mix<'_>, recent_ms: i64) -> bool {
    let Some(majority) = mix.majority() else { return false };
    let ages = |ids: &[&str]| -> Option<Vec<i64>> { ids.iter().map(|id| mix.age_ms(id)).collect() };
    let Some(newest) = mix.versions.get(majority).and_then(|ids| ages(ids)) else { return false };
    let outliers = mix.outliers();
    let older = outliers
        .iter()
        .filter_map(|id| mix.version(id))
        .all(|version| direction(version, majority) == Some(Ordering::Less));
    let Some(odd) = ages(&outliers) else { return false };
    older && odd.iter().min() >= newest.iter().max().map(|age| age + recent_ms).as_ref()
}
