//! Windows of one subject, and what the members of each version served in them.
//!
//! A counter means something only next to an earlier reading of the same process. So every number
//! here is a bound: what was certainly served in the window, and what can have been served at most.

#[cfg(test)]
mod properties;

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::order::IntoMap as _;

use smol_str::SmolStr;

use crate::disagreement::differed_since;
use crate::verdict::{EpochContext, millis_between};

/// Members that left and may return. More than this many are summed up.
const MAX_PAST: usize = 256;
/// Most versions in one window.
const MAX_VERSIONS: usize = 64;

/// Two counters that are read together: requests and errors, or messages in and out.
pub(super) type Pair = [u64; 2];

/// A reading of the counters of one process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Reading {
    /// Start of the process, as it reports it.
    pub(super) started: Timestamp,
    /// The counters.
    pub(super) counts: Pair,
}

/// A member of the subject as one epoch shows it.
#[derive(Clone, Debug)]
pub(super) struct Member {
    /// Id of the instance or server.
    pub(super) id: SmolStr,
    /// Its version.
    pub(super) version: SmolStr,
    /// When its process started at the earliest, by the collector's clock.
    pub(super) born: Option<Timestamp>,
    /// Since when it certainly runs.
    pub(super) there: Option<Timestamp>,
    /// Its counters.
    pub(super) reading: Option<Reading>,
    /// Client connections it holds; servers only.
    pub(super) connections: Option<u64>,
}

/// The windows of one subject in one track.
#[derive(Debug, Default)]
pub(super) struct Ledger {
    /// The last epoch with one version.
    last_ok: Option<Timestamp>,
    /// The members of that epoch, by id.
    before: BTreeMap<SmolStr, Option<Reading>>,
    window: Option<Window>,
}

/// The epochs in which more than one version ran.
#[derive(Debug)]
pub(super) struct Window {
    /// The last good epoch before it.
    floor: Option<Timestamp>,
    /// Two versions coexisted from here on, as far as starts show. A process that started later
    /// started in the window.
    since: Timestamp,
    /// They certainly did from here on.
    certain: Timestamp,
    /// The last epoch in which they did.
    last: Timestamp,
    /// The processes of that epoch, by id.
    present: BTreeMap<SmolStr, Process>,
    /// Processes that were there before, the one that left first at the front.
    past: Vec<(SmolStr, Process)>,
    /// Sums of the processes that were too many to keep, by version.
    folded: BTreeMap<SmolStr, Totals>,
    /// Processes that are in no sum, because there were too many versions.
    forgotten: usize,
    /// Most connections of a version in one epoch.
    peaks: BTreeMap<SmolStr, u64>,
}

/// One process in a window.
#[derive(Clone, Debug)]
struct Process {
    version: SmolStr,
    started: Option<Timestamp>,
    /// Whether it started inside the window, so that its whole counter counts.
    inside: bool,
    /// Its counters before the window can have opened.
    floor: Option<Pair>,
    /// What it certainly served in the window.
    least: Option<Pair>,
    /// Its last reading.
    last: Option<Pair>,
    /// Whether that reading is of the last epoch of the window.
    to_the_end: bool,
    /// Whether its counters shrank, so that a part is lost.
    shrank: bool,
    connections: Option<u64>,
}

/// What the members of one version served in a window.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Totals {
    /// Processes.
    pub(super) members: usize,
    /// Processes without any known number.
    pub(super) unknown: usize,
    /// Processes with only one known bound.
    pub(super) partly: usize,
    /// Certainly served; none if no process has this bound.
    pub(super) least: Option<Pair>,
    /// Served at most; none if a process lacks this bound.
    pub(super) most: Option<Pair>,
    /// Connections in the last epoch of the window; none if a member did not report them.
    pub(super) connections: Option<u64>,
    /// Most connections in one epoch.
    pub(super) connections_peak: Option<u64>,
}

/// A window in numbers.
#[derive(Debug)]
pub(super) struct Exposure {
    /// By version.
    pub(super) sides: BTreeMap<SmolStr, Totals>,
    /// Processes that are in no side.
    pub(super) forgotten: usize,
    /// Milliseconds the versions coexisted at least.
    pub(super) at_least_ms: i64,
    /// And at most, if a good epoch was recorded before.
    pub(super) at_most_ms: Option<i64>,
}

impl Ledger {
    pub(super) fn is_open(&self) -> bool {
        self.window.is_some()
    }

    /// Two versions run.
    pub(super) fn mixed(&mut self, members: &[Member], context: &EpochContext) -> Exposure {
        let window = self.window.get_or_insert_with(|| Window {
            floor: self.last_ok,
            since: since(members, |member| member.born, self.last_ok, context.time),
            certain: since(members, |member| member.there, self.last_ok, context.time),
            last: context.time,
            present: BTreeMap::new(),
            past: Vec::new(),
            folded: BTreeMap::new(),
            forgotten: 0,
            peaks: BTreeMap::new(),
        });
        window.record(members, &self.before, context.time);
        window.exposure(None)
    }

    /// The epoch cannot be judged. Returns the open window, which may last until now.
    pub(super) fn unknown(&self, context: &EpochContext) -> Option<Exposure> {
        let window = self.window.as_ref()?;
        let exposure = window.exposure(None);
        let at_most_ms = window.floor.map(|floor| millis_between(floor, context.time));
        Some(Exposure { at_most_ms, ..exposure })
    }

    /// At most one version runs. Returns the window that ended with that.
    pub(super) fn agreed(
        &mut self,
        members: &[Member],
        context: &EpochContext,
    ) -> Option<Exposure> {
        let after: BTreeMap<SmolStr, Option<Reading>> =
            members.iter().map(|member| (member.id.clone(), member.reading)).into_map();
        let exposure =
            self.window.take().map(|window| window.exposure(Some((&after, context.time))));
        self.last_ok = Some(context.time);
        self.before = after;
        exposure
    }
}

/// The versions of some members.
pub(super) fn versions(members: &[Member]) -> BTreeSet<&str> {
    members.iter().map(|member| member.version.as_str()).collect()
}

/// From when on two versions coexisted, given the beginning of each member.
fn since(
    members: &[Member],
    beginning: impl Fn(&Member) -> Option<Timestamp>,
    last_ok: Option<Timestamp>,
    now: Timestamp,
) -> Timestamp {
    let mut oldest: BTreeMap<&str, Timestamp> = BTreeMap::new();
    for member in members {
        let Some(begin) = beginning(member) else { continue };
        let first = oldest.entry(&member.version).or_insert(begin);
        *first = (*first).min(begin);
    }
    differed_since(oldest.into_values().collect(), last_ok, now)
}

impl Window {
    fn record(
        &mut self,
        members: &[Member],
        before: &BTreeMap<SmolStr, Option<Reading>>,
        now: Timestamp,
    ) {
        self.last = now;
        let mut absent = std::mem::take(&mut self.present);
        for member in members {
            let known = absent.remove(&member.id).or_else(|| self.returned(&member.id));
            let known = match known {
                Some(process) if process.is_of(member) => Some(process),
                Some(other) => {
                    self.past.push((member.id.clone(), other));
                    None
                }
                None => None,
            };
            let mut process = known.unwrap_or_else(|| self.enter(member, before));
            process.read(member);
            self.present.insert(member.id.clone(), process);
        }
        self.past.extend(absent);
        for (_, process) in &mut self.past {
            process.to_the_end = false;
        }
        self.fold();
        self.note_peaks();
    }

    /// The process of a member that was away for an epoch.
    fn returned(&mut self, id: &str) -> Option<Process> {
        let at = self.past.iter().rposition(|(past, _)| past == id)?;
        Some(self.past.remove(at).1)
    }

    fn enter(&self, member: &Member, before: &BTreeMap<SmolStr, Option<Reading>>) -> Process {
        let started = member.reading.map(|reading| reading.started);
        let earlier = before.get(&member.id).filter(|earlier| {
            let start = earlier.map(|reading| reading.started);
            start.is_none() || started.is_none() || start == started
        });
        let born_after = |at: Timestamp| member.born.is_some_and(|born| born >= at);
        let inside = earlier.is_none() && born_after(self.since);
        let floor = match earlier {
            Some(earlier) => earlier.map(|reading| reading.counts),
            None if inside || self.floor.is_some_and(born_after) => Some([0, 0]),
            None => None,
        };
        Process {
            version: member.version.clone(),
            started,
            inside,
            floor,
            least: None,
            last: None,
            to_the_end: false,
            shrank: false,
            connections: None,
        }
    }

    /// Sums up the oldest processes if too many left.
    fn fold(&mut self) {
        let surplus = self.past.len().saturating_sub(MAX_PAST);
        for (_, process) in self.past.drain(..surplus) {
            let room = self.folded.len() < MAX_VERSIONS;
            if room || self.folded.contains_key(&process.version) {
                let side = self.folded.entry(process.version.clone()).or_insert_with(Totals::none);
                side.add(&process, None);
            } else {
                self.forgotten += 1;
            }
        }
    }

    fn note_peaks(&mut self) {
        let mut now: BTreeMap<&str, u64> = BTreeMap::new();
        for process in self.present.values() {
            let Some(connections) = process.connections else { continue };
            let sum = now.entry(&process.version).or_default();
            *sum = sum.saturating_add(connections);
        }
        for (version, sum) in now {
            if self.peaks.len() < MAX_VERSIONS || self.peaks.contains_key(version) {
                let peak = self.peaks.entry(version.into()).or_default();
                *peak = (*peak).max(sum);
            }
        }
    }

    /// The window in numbers. Once it is over, `after` has the members and the time of the epoch
    /// that ended it.
    fn exposure(
        &self,
        after: Option<(&BTreeMap<SmolStr, Option<Reading>>, Timestamp)>,
    ) -> Exposure {
        let mut sides = self.folded.clone();
        let past = self.past.iter().map(|(id, process)| (id, process));
        for (id, process) in past.chain(&self.present) {
            let end = match after {
                Some((after, _)) => process.after(after.get(id).copied().flatten()),
                None => process.last.filter(|_| process.to_the_end),
            };
            let side = sides.entry(process.version.clone()).or_insert_with(Totals::none);
            side.add(process, end);
        }
        for (version, side) in &mut sides {
            side.connections_peak = self.peaks.get(version).copied();
            side.connections = self.connections(version);
        }
        let end = after.map_or(self.last, |(_, end)| end);
        Exposure {
            sides,
            forgotten: self.forgotten,
            at_least_ms: millis_between(self.certain, self.last),
            at_most_ms: self.floor.map(|floor| millis_between(floor, end)),
        }
    }

    fn connections(&self, version: &str) -> Option<u64> {
        let mut side = self.present.values().filter(|process| process.version == version);
        side.try_fold(0, |sum: u64, process| Some(sum.saturating_add(process.connections?)))
    }
}

impl Process {
    /// Whether a member may be this process: version and start are the same where both are known.
    fn is_of(&self, member: &Member) -> bool {
        let started = member.reading.map(|reading| reading.started);
        let same = self.started.is_none() || started.is_none() || self.started == started;
        same && self.version == member.version
    }

    fn read(&mut self, member: &Member) {
        self.connections = member.connections;
        self.to_the_end = member.reading.is_some();
        let Some(Reading { started, counts }) = member.reading else { return };
        self.started = Some(started);
        match self.last.replace(counts) {
            None if self.inside => self.least = Some(counts),
            None => {}
            Some(last) => match less(counts, last) {
                Some(served) => self.least = Some(plus(self.least.unwrap_or_default(), served)),
                None => self.shrank = true,
            },
        }
    }

    /// Its counters in the epoch after the window, if the process is still the same.
    fn after(&self, reading: Option<Reading>) -> Option<Pair> {
        let reading = reading.filter(|reading| self.started == Some(reading.started))?;
        less(reading.counts, self.last?).map(|_| reading.counts)
    }

    /// What it can have served at most, given its counters at the end.
    fn most(&self, end: Option<Pair>) -> Option<Pair> {
        if self.shrank { None } else { less(end?, self.floor?) }
    }
}

impl Totals {
    /// The sum of no processes: certainly nothing was served.
    fn none() -> Self {
        Self { most: Some([0, 0]), ..Self::default() }
    }

    fn add(&mut self, process: &Process, end: Option<Pair>) {
        let most = process.most(end);
        self.members += 1;
        self.unknown += usize::from(process.least.is_none() && most.is_none());
        self.partly += usize::from(process.least.is_none() != most.is_none());
        if let Some(least) = process.least {
            self.least = Some(plus(self.least.unwrap_or_default(), least));
        }
        self.most = self.most.zip(most).and_then(|(sum, most)| {
            Some([sum[0].checked_add(most[0])?, sum[1].checked_add(most[1])?])
        });
    }
}

/// The sum, or the largest number if it does not fit.
fn plus(one: Pair, other: Pair) -> Pair {
    [one[0].saturating_add(other[0]), one[1].saturating_add(other[1])]
}

/// The difference of two readings; none if a counter shrank.
fn less(later: Pair, earlier: Pair) -> Option<Pair> {
    Some([later[0].checked_sub(earlier[0])?, later[1].checked_sub(earlier[1])?])
}
