//! Members of a group that should agree and do not: for how long, whether a rollout explains it,
//! and whether it ended because members left.
//!
//! A check keeps one [`Disagreement`] per group. `V` is what a member has: a version, a set of
//! names.
//!
//! ```text
//! group.observe(cluster, &out.context);
//! if sides.len() > 1 {
//!     let lasting = group.lasting(&[sides], &out.context);
//!     out.finding(subject, draft(cluster, lasting));
//!     group.differ(values_by_seat);
//! } else if let Some((reason, hides)) = hidden_members(cluster) {
//!     out.unknown(subject, reason, hides);
//! } else {
//!     out.ok(subject, members);
//!     group.agree(&out.context);
//! }
//! ```

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::clusters::Cluster;
use nats_hindsight_model::order::Order as _;
use smol_str::SmolStr;

use crate::report::Sentence;
use crate::verdict::{EpochContext, millis_between};

/// What is remembered of a group since its members last agreed.
#[derive(Debug, Default)]
pub(crate) struct Disagreement<V = ()> {
    first_epoch: Option<usize>,
    last_agreed: Option<Timestamp>,
    /// The first epoch that showed the open difference.
    first_seen: Option<Timestamp>,
    /// From when on the members certainly differed.
    certain_since: Option<Timestamp>,
    /// What each member had when they last differed, by seat.
    differed: Option<BTreeMap<SmolStr, V>>,
    /// Seats that have been silent since they last answered.
    silent: BTreeSet<SmolStr>,
}

/// The members that have the same, by the oldest of them.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Side {
    /// Its age in milliseconds.
    pub(crate) age_ms: Option<i64>,
    /// Since when it certainly has what it has.
    pub(crate) since: Option<Timestamp>,
}

/// How long members have differed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lasting {
    /// Milliseconds as far as ages show.
    pub(crate) ms: Option<i64>,
    /// Milliseconds that are proven.
    pub(crate) at_least_ms: i64,
}

/// Whether a difference is being rolled out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// A member changed recently.
    Rolling,
    /// No member changed recently.
    Standing,
    /// The recording does not show when members changed.
    Unknown,
}

impl Stage {
    /// Its name in the report. Checks have their own word for `Standing`.
    pub(crate) const fn name(self, standing: &'static str) -> &'static str {
        match self {
            Self::Rolling => "rolling",
            Self::Standing => standing,
            Self::Unknown => "unknown",
        }
    }
}

/// Which servers have which value, from sides that are sorted by size, the largest first. The sentence begins with the
/// exceptions: `2.10.25 on a5, 2.14.6 on 4 servers`.
pub(crate) fn who_has_what<V: AsRef<str>>(sides: &[(V, Vec<&str>)]) -> Sentence {
    const SHOWN: usize = 3;
    let mut all = Sentence::default();
    for (rank, (value, servers)) in sides.iter().enumerate().take(SHOWN).rev() {
        let comma = if all.is_empty() { "" } else { ", " };
        all = all.text(comma).name(value.as_ref()).text(" on ");
        all = if rank == 0 && servers.len() > SHOWN {
            all.text(&format!("{} servers", servers.len()))
        } else {
            all.names(servers, SHOWN - 1)
        };
    }
    match sides.len().saturating_sub(SHOWN) {
        0 => all,
        more => all.text(&format!(", and {more} more")),
    }
}

impl Side {
    /// From the age and the beginning of each member.
    pub(crate) fn of(members: impl Iterator<Item = (Option<i64>, Option<Timestamp>)>) -> Self {
        members.fold(Self::default(), |side, (age_ms, since)| Self {
            age_ms: side.age_ms.max(age_ms),
            since: side.since.into_iter().chain(since).min(),
        })
    }
}

impl<V> Disagreement<V> {
    /// Begins an epoch of a group. Call it in every epoch in which some member answered.
    pub(crate) fn begin(&mut self, context: &EpochContext) {
        self.first_epoch.get_or_insert(context.epoch);
    }

    /// Begins an epoch of a cluster, and notes which of its members are silent.
    pub(crate) fn observe(&mut self, cluster: &Cluster, context: &EpochContext) {
        self.begin(context);
        for seat in cluster.seats.values() {
            self.silent.remove(seat);
        }
        self.silent.extend(cluster.silent.keys().cloned());
    }

    /// Whether this is the first epoch of the group.
    pub(crate) fn is_first(&self, context: &EpochContext) -> bool {
        self.first_epoch == Some(context.epoch)
    }

    /// Whether a rollout explains the difference. `changes` says of each member that changed since
    /// all agreed whether it did so recently, or nothing if its time is not known. `young` says
    /// whether a member may have changed just before the first epoch; no recording shows that.
    pub(crate) fn stage(
        &self,
        changes: impl IntoIterator<Item = Option<bool>>,
        young: impl FnOnce() -> bool,
        context: &EpochContext,
    ) -> Stage {
        let mut in_doubt = false;
        for recent in changes {
            match recent {
                Some(true) => return Stage::Rolling,
                Some(false) => {}
                None => in_doubt = true,
            }
        }
        if in_doubt || (self.is_first(context) && young()) {
            Stage::Unknown
        } else {
            Stage::Standing
        }
    }

    /// How long the members have differed, given the sides of each respect in which they do. The
    /// respect that has lasted longest counts.
    pub(crate) fn lasting(&mut self, respects: &[Vec<Side>], context: &EpochContext) -> Lasting {
        let (now, last_agreed) = (context.time, self.last_agreed);
        let certain_since = *self.certain_since.get_or_insert_with(|| {
            let sinces = respects.iter().map(|sides| {
                let oldest = sides.iter().filter_map(|side| side.since).collect();
                differed_since(oldest, last_agreed, now)
            });
            sinces.min().unwrap_or(now)
        });
        let at_least_ms = millis_between(certain_since, now);
        let by_age = respects.iter().map(|sides| {
            let ages = sides.iter().filter_map(|side| side.age_ms).collect();
            differed_for_ms(ages, last_agreed, self.first_seen, now)
        });
        let ms = by_age.max().flatten().map(|ms| ms.max(at_least_ms));
        self.first_seen.get_or_insert(now);
        Lasting { ms, at_least_ms }
    }

    /// Remembers what each member has while they differ, by seat.
    pub(crate) fn differ(&mut self, values: BTreeMap<SmolStr, V>) {
        self.differed = Some(values);
    }

    /// The members that left since they differed, if no other member changed: then the difference
    /// ended because they left. `keeps` says whether a seat still has what it had, or nothing if it
    /// left.
    pub(crate) fn leavers(
        &self,
        keeps: impl Fn(&SmolStr, &V) -> Option<bool>,
    ) -> Option<Vec<&SmolStr>> {
        let mut left = Vec::new();
        for (seat, value) in self.differed.as_ref()? {
            match keeps(seat, value) {
                Some(true) => {}
                Some(false) => return None,
                None => left.push(seat),
            }
        }
        Some(left)
    }

    /// How members went, in words. One that did not answer before it went stopped responding.
    pub(crate) fn how_they_left(&self, left: &[&SmolStr]) -> String {
        let named = |(was_silent, how): (bool, &str)| {
            let seats = left.iter().filter(|seat| self.silent.contains(**seat) == was_silent);
            let names: Vec<&str> = seats.map(|seat| seat.as_str()).collect();
            (!names.is_empty()).then(|| format!("{} {how}", names.join(", ")))
        };
        let ways = [(true, "stopped responding"), (false, "left or became unreachable")];
        ways.into_iter().filter_map(named).collect::<Vec<_>>().join("; ")
    }

    /// All members agree: what led to a difference counts from here on.
    pub(crate) fn agree(&mut self, context: &EpochContext) {
        self.last_agreed = Some(context.time);
        self.first_seen = None;
        self.certain_since = None;
        self.differed = None;
        self.silent.clear();
    }
}

/// What more than half of the members have, from how many have what.
pub(crate) fn majority<V>(sides: impl Iterator<Item = (V, usize)> + Clone) -> Option<V> {
    let all: usize = sides.clone().map(|(_, count)| count).sum();
    let mut sides = sides;
    sides.find(|(_, count)| count * 2 > all).map(|(value, _)| value)
}

/// Milliseconds that two sides have existed next to each other as far as ages show: the age of the
/// younger one, from the greatest age on each side. This is never longer than since the members
/// last agreed, because what is older was elsewhere then, and never shorter than since the
/// difference was first seen.
fn differed_for_ms(
    mut ages: Vec<i64>,
    last_agreed: Option<Timestamp>,
    first_seen: Option<Timestamp>,
    now: Timestamp,
) -> Option<i64> {
    ages.sort_unstable_by(|a, b| b.cmp(a));
    let by_age = ages.get(1).copied();
    let capped = match (by_age, last_agreed) {
        (Some(age), Some(agreed)) => Some(age.min(millis_between(agreed, now))),
        (age, _) => age,
    };
    capped.max(first_seen.map(|seen| millis_between(seen, now)))
}

/// From when on two sides certainly existed next to each other, if the difference is first seen
/// `now`: since the oldest member of the second side is there. One that is older than the last
/// agreement was elsewhere then, and proves nothing.
pub(crate) fn differed_since(
    mut oldest: Vec<Timestamp>,
    last_agreed: Option<Timestamp>,
    now: Timestamp,
) -> Timestamp {
    oldest.order();
    let second = oldest.get(1).copied();
    second.filter(|at| *at <= now && last_agreed.is_none_or(|agreed| *at >= agreed)).unwrap_or(now)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: i64 = 86_400_000;

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    fn epoch(epoch: usize, second: i64) -> EpochContext {
        EpochContext {
            epoch,
            time: at(second),
            previous: None,
            confirm_after_ms: 0,
            header_lost: false,
        }
    }

    fn seats(names: [&str; 3], value: u8) -> BTreeMap<SmolStr, u8> {
        names.into_iter().map(|name| (name.into(), value)).collect()
    }

    #[test]
    fn exceptions_are_named_first_and_a_large_majority_is_counted() {
        let mut sides = vec![("new", vec!["a1", "a2", "a3", "a4"]), ("old", vec!["a5"])];
        assert_eq!(who_has_what(&sides).to_string(), "old on a5, new on 4 servers");
        sides[0].1.truncate(2);
        sides.extend([("x", vec!["a6"]), ("y", vec!["a7"])]);
        assert_eq!(
            who_has_what(&sides).to_string(),
            "x on a6, old on a5, new on a1 and a2, and 1 more"
        );
    }

    #[test]
    fn a_difference_lasts_since_the_younger_side_came() {
        assert_eq!(differed_for_ms(vec![90 * DAY, 41 * DAY], None, None, at(0)), Some(41 * DAY));
        assert_eq!(differed_for_ms(vec![90 * DAY], None, None, at(0)), None);
        // All agreed a minute ago, so it cannot have lasted for days.
        let agreed = Some(at(0));
        assert_eq!(differed_for_ms(vec![90 * DAY, 41 * DAY], agreed, None, at(60)), Some(60_000));
        // A restart makes ages small, but the difference was seen before.
        assert_eq!(differed_for_ms(vec![9, 5], agreed, Some(at(20)), at(60)), Some(40_000));
    }

    #[test]
    fn a_difference_is_certain_since_the_second_side_came() {
        assert_eq!(differed_since(vec![at(5), at(1)], None, at(60)), at(5));
        assert_eq!(differed_since(vec![at(5)], None, at(60)), at(60));
        assert_eq!(differed_since(vec![at(5), at(30)], Some(at(20)), at(60)), at(30));
        // All agreed since, so the second side was elsewhere when it started.
        assert_eq!(differed_since(vec![at(5), at(6)], Some(at(20)), at(60)), at(60));
        // A clock that is ahead.
        assert_eq!(differed_since(vec![at(5), at(90)], None, at(60)), at(60));
    }

    #[test]
    fn what_is_proven_once_is_not_taken_back_by_a_restart() {
        let mut group = Disagreement::<u8>::default();
        let side = |age_ms, since| Side { age_ms: Some(age_ms), since: Some(at(since)) };
        let first = group.lasting(&[vec![side(90_000, 10), side(40_000, 60)]], &epoch(0, 100));
        assert_eq!((first.ms, first.at_least_ms), (Some(40_000), 40_000));
        let second = group.lasting(&[vec![side(95_000, 10), side(1_000, 104)]], &epoch(1, 105));
        assert_eq!((second.ms, second.at_least_ms), (Some(45_000), 45_000));
    }

    #[test]
    fn a_recent_change_is_a_rollout_and_a_change_without_a_time_leaves_doubt() {
        let mut group = Disagreement::<u8>::default();
        group.begin(&epoch(3, 0));
        let stage = |changes: &[Option<bool>], young, at| {
            group.stage(changes.iter().copied(), || young, &epoch(at, 0))
        };
        assert_eq!(stage(&[None, Some(true)], false, 4), Stage::Rolling);
        assert_eq!(stage(&[None, Some(false)], false, 4), Stage::Unknown);
        assert_eq!(stage(&[Some(false)], true, 4), Stage::Standing);
        assert_eq!(stage(&[], true, 3), Stage::Unknown, "nobody saw what led to the first epoch");
    }

    #[test]
    fn a_difference_ends_with_its_members_only_if_no_other_one_changed() {
        let mut group = Disagreement::default();
        assert_eq!(group.leavers(|_, _| None), None, "there was no difference");
        group.differ(seats(["a1", "a2", "a3"], 1));
        group.silent.insert("a3".into());
        let left = group.leavers(|seat, value| (seat == "a1").then_some(*value == 1)).unwrap();
        assert_eq!(
            group.how_they_left(&left),
            "a3 stopped responding; a2 left or became unreachable"
        );
        assert_eq!(group.leavers(|seat, _| (seat == "a1").then_some(false)), None);
    }
}
