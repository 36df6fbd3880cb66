//! Divides the observations of a system into scrape intervals, with at most one of each server.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smol_str::SmolStr;

use super::observations::{Observation, Server, Sign};

/// The interval if no target was scraped twice.
const DEFAULT_INTERVAL_MS: i64 = 60_000;

/// The cluster and the name of a server.
pub(super) type Seat = (Option<SmolStr>, SmolStr);

/// One scrape interval.
#[derive(Debug, Default)]
pub(super) struct Round {
    pub(super) start: i64,
    pub(super) end: i64,
    /// Sorted by seat.
    pub(super) observations: Vec<Arc<Observation>>,
    /// Known servers that did not answer, sorted by seat.
    pub(super) absent: Vec<Absent>,
}

/// A known server without an answer.
#[derive(Clone, Debug)]
pub(super) struct Absent {
    pub(super) server: Arc<Server>,
    pub(super) last_seen: Option<i64>,
    /// Whether the server itself was silent. Otherwise this is a gap in the metrics.
    pub(super) is_silent: bool,
}

impl Server {
    pub(super) fn seat(&self) -> Seat {
        (self.cluster.clone(), self.name.clone())
    }
}

impl Round {
    pub(super) fn answered(&self) -> impl Iterator<Item = &Arc<Observation>> {
        self.observations.iter().filter(|it| it.sign == Sign::Answered)
    }

    pub(super) fn of_seat(&self, seat: &Seat) -> Option<&Arc<Observation>> {
        self.observations
            .get(self.observations.binary_search_by_key(seat, |it| it.server.seat()).ok()?)
    }

    pub(super) fn is_partial(&self) -> bool {
        self.observations.iter().any(|it| it.is_partial)
    }

    /// Whether the same processes answer under the same meta leader.
    fn is_like(&self, other: &Self) -> bool {
        let state =
            |it: &Arc<Observation>| (it.server.id.clone(), it.meta_leader.clone(), it.remotes);
        self.answered().map(state).eq(other.answered().map(state))
    }

    /// One successful scrape outweighs the failure of another replica.
    fn of(observations: Vec<Observation>) -> Self {
        let mut best: BTreeMap<Seat, Observation> = BTreeMap::new();
        let rank = |it: &Observation| (it.sign, it.is_partial, !it.is_proven);
        for observation in observations {
            let seat = observation.server.seat();
            if best.get(&seat).is_none_or(|known| rank(&observation) < rank(known)) {
                best.insert(seat, observation);
            }
        }
        let times = || best.values().map(|it| it.time);
        let (start, end) = (times().min().unwrap_or(0), times().max().unwrap_or(0));
        Self {
            start,
            end,
            observations: best.into_values().map(Arc::new).collect(),
            absent: Vec::new(),
        }
    }
}

/// The usual time between two scrapes of a target.
pub(super) fn interval(all: &[Observation]) -> i64 {
    let mut last: BTreeMap<&str, i64> = BTreeMap::new();
    let mut steps = Vec::new();
    for observation in all {
        let before = last.insert(&observation.server.target.key, observation.time);
        steps.extend(before.map(|before| observation.time - before).filter(|step| *step > 0));
    }
    steps.sort_unstable();
    steps.get(steps.len() / 2).copied().unwrap_or(DEFAULT_INTERVAL_MS)
}

/// A round ends before a target is scraped again, or when the interval is over.
pub(super) fn divide(all: Vec<Observation>, interval: i64) -> Vec<Round> {
    let (mut rounds, mut current) = (Vec::new(), Vec::<Observation>::new());
    let mut scraped = BTreeMap::new();
    for observation in all {
        let target = &observation.server.target;
        let is_again = scraped.get(target).is_some_and(|time| *time != observation.time);
        if is_again
            || current.first().is_some_and(|first| observation.time - first.time >= interval)
        {
            rounds.push(Round::of(std::mem::take(&mut current)));
            scraped.clear();
        }
        scraped.insert(Arc::clone(target), observation.time);
        current.push(observation);
    }
    // The range of a query usually ends within an interval. The servers whose turn had not come are not missing.
    let last = Round::of(current);
    let is_due = |it: &Arc<Observation>| {
        last.of_seat(&it.server.seat()).is_none() && it.time + interval + interval / 10 > last.end
    };
    let is_cut = rounds.last().is_some_and(|before: &Round| before.observations.iter().any(is_due));
    if !is_cut {
        rounds.push(last);
    }
    rounds
}

/// Keeps at most so many rounds: those around each change, and others at even distances.
pub(super) fn thin(rounds: &mut Vec<Round>, most: usize) {
    if rounds.len() <= most {
        return;
    }
    let changes = (1..rounds.len()).filter(|at| !rounds[*at].is_like(&rounds[at - 1]));
    let mut kept: BTreeSet<usize> =
        changes.rev().flat_map(|at| [at - 1, at]).take(most / 2).collect();
    let left = most - kept.len();
    kept.extend((0..rounds.len()).rev().step_by(rounds.len().div_ceil(left.max(1))).take(left));
    let mut at = 0..;
    rounds.retain(|_| at.next().is_some_and(|at| kept.contains(&at)));
}
