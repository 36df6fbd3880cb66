//! What a check remembers of a long time, in a few numbers for each subject.
//!
//! | fold | answers |
//! |---|---|
//! | [`Still`] | has a counter stood still for a time? |
//! | [`Always`] | was a condition true at every look for a time? |
//! | [`Share`] | which part of what happened was bad? |
//! | [`Rising`] | does a gauge keep growing, apart from its bursts? |
//!
//! Each is `unknown` while the recording is too short to know.

use jiff::Timestamp;

use super::Hidden;
use crate::verdict::{Judging, Reason, millis_between};

/// Since when a counter has not moved. Missing epochs cost nothing, because the counter remembers them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Still {
    last: Option<(u64, Timestamp)>,
    /// Whether it is known to have moved at that time, and not only first seen.
    has_moved: bool,
}

impl Still {
    /// Returns since when it has been still, if that is `window_ms` or more. `known` is a time after which the reply
    /// says that it did not move.
    pub(crate) fn look(
        &mut self,
        (value, known): (u64, Option<Timestamp>),
        now: Timestamp,
        window_ms: i64,
    ) -> Result<Option<Timestamp>, Hidden> {
        let since = match self.last {
            Some((before, since)) if before == value => since,
            Some(_) => {
                self.has_moved = true;
                now
            }
            None => {
                self.has_moved = known.is_some();
                known.unwrap_or(now)
            }
        };
        self.last = Some((value, since));
        match millis_between(since, now) >= window_ms {
            true => Ok(Some(since)),
            false if self.has_moved => Ok(None),
            false => Err(Reason::HistoryShort.into()),
        }
    }
}

/// Since when a condition has been true at every look. A gauge remembers nothing, so a missed look begins it anew.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Always {
    last: Option<Timestamp>,
    /// The first of the looks in a row at which it was true, and their number.
    run: Option<(Timestamp, u32)>,
    was_otherwise: bool,
}

impl Always {
    /// Looks that it takes, unless a check says otherwise.
    pub(crate) const LOOKS: u32 = 5;

    /// Returns since when it has been true, if that is `window_ms` and `looks` or more.
    pub(crate) fn look(
        &mut self,
        is_so: bool,
        (window_ms, looks): (i64, u32),
        at: &Judging<'_>,
    ) -> Result<Option<Timestamp>, Hidden> {
        let now = at.context.time;
        if self.last != at.context.previous || self.is_after_pause(now) {
            *self = Self::default();
        }
        self.last = Some(now);
        self.was_otherwise |= !is_so;
        self.run = is_so
            .then(|| self.run.map_or((now, 1), |(since, count)| (since, count.saturating_add(1))));
        match self.run {
            Some((since, count)) if count >= looks && millis_between(since, now) >= window_ms => {
                Ok(Some(since))
            }
            _ if self.was_otherwise => Ok(None),
            _ => Err(Reason::HistoryShort.into()),
        }
    }

    /// The same for a condition that only has to be true in two epochs in a row.
    pub(crate) fn twice(&mut self, is_so: bool, at: &Judging<'_>) -> Result<bool, Hidden> {
        Ok(self.look(is_so, (0, 2), at)?.is_some())
    }

    /// Whether this step is more than three times the average of the run. Two steps have no usual length.
    fn is_after_pause(self, now: Timestamp) -> bool {
        let (Some((since, count @ 4..)), Some(last)) = (self.run, self.last) else { return false };
        millis_between(last, now) / 3 > millis_between(since, last) / i64::from(count - 1)
    }
}

/// How much two counters have grown together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Grown {
    pub(crate) part: u64,
    pub(crate) whole: u64,
    pub(crate) millis: i64,
}

impl Grown {
    pub(crate) fn percent(self) -> u64 {
        u64::try_from(u128::from(self.part) * 100 / u128::from(self.whole.max(1)))
            .unwrap_or(u64::MAX)
    }

    /// The part in each second.
    pub(crate) fn rate(self) -> u64 {
        self.part.saturating_mul(1000) / self.millis.unsigned_abs().max(1)
    }
}

/// Sums of growth that are judged when they are large enough, so that a quiet night neither cures nor accuses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Share {
    /// The part, the whole, and since when.
    sums: Option<(u64, u64, Timestamp)>,
    /// The last full sums, and when they were.
    full: Option<(Grown, Timestamp)>,
}

impl Share {
    /// Adds what has grown since the last look. Returns the sums that last reached `least` and `window_ms`, for at most
    /// three times as long as they took.
    pub(crate) fn add(
        &mut self,
        (part, whole): (u64, u64),
        (least, window_ms): (u64, i64),
        now: Timestamp,
    ) -> Result<Grown, Hidden> {
        let (parts, wholes, since) = self.sums.unwrap_or((0, 0, now));
        let grown = Grown {
            part: parts.saturating_add(part),
            whole: wholes.saturating_add(whole),
            millis: millis_between(since, now),
        };
        self.sums = Some((grown.part, grown.whole, since));
        if grown.whole >= least && grown.millis >= window_ms.max(1) {
            *self = Self { sums: Some((0, 0, now)), full: Some((grown, now)) };
        }
        let stands =
            |(grown, at): &(Grown, Timestamp)| millis_between(*at, now) / 3 <= grown.millis;
        self.full.filter(stands).map(|(grown, _)| grown).ok_or_else(|| Reason::HistoryShort.into())
    }
}

/// The lowest values of a gauge in the last thirds of a window. A burst leaves them where they were.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Rising {
    /// Three finished thirds and the running one, each with its beginning.
    thirds: [Option<(Timestamp, u64)>; 4],
}

/// How a gauge rose from the first of three thirds to the last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rise {
    pub(crate) from: u64,
    pub(crate) to: u64,
    pub(crate) since: Timestamp,
    pub(crate) millis: i64,
}

impl Rise {
    pub(crate) fn reaches(self, least: u64, percent: u64) -> bool {
        let growth = self.to - self.from;
        growth >= least && u128::from(growth) * 100 >= u128::from(self.from) * u128::from(percent)
    }
}

impl Rising {
    /// Returns the rise, if each of the last three thirds was higher than the one before and the gauge has not fallen since.
    pub(crate) fn look(
        &mut self,
        value: u64,
        window_ms: i64,
        now: Timestamp,
    ) -> Result<Option<Rise>, Hidden> {
        match &mut self.thirds[3] {
            Some((begun, lowest)) if millis_between(*begun, now) < window_ms / 3 => {
                *lowest = value.min(*lowest);
            }
            _ => self.thirds = [self.thirds[1], self.thirds[2], self.thirds[3], Some((now, value))],
        }
        let [Some((since, from)), Some((_, middle)), Some((last, to)), _] = self.thirds else {
            return Err(Reason::HistoryShort.into());
        };
        let rise = Rise { from, to, since, millis: millis_between(since, last) };
        Ok((from < middle && middle < to && to <= value).then_some(rise))
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::{Rising, Share, Still};

    fn at(second: i64) -> Timestamp {
        Timestamp::from_second(second).unwrap()
    }

    #[test]
    fn a_counter_is_still_from_its_last_movement() {
        let mut still = Still::default();
        let looks = [(5, 0), (5, 9), (5, 10), (6, 11), (6, 20), (6, 21)];
        let said = looks.map(|(value, now)| still.look((value, None), at(now), 10_000).ok());
        assert_eq!(
            said,
            [None, None, Some(Some(at(0))), Some(None), Some(None), Some(Some(at(11)))]
        );
    }

    #[test]
    fn a_share_stands_for_three_times_as_long_as_it_took() {
        let mut share = Share::default();
        let looks = [(0, 0, 0), (5, 60, 5), (15, 40, 10), (0, 0, 40), (0, 0, 41)];
        let said = looks.map(|(part, whole, now)| {
            share.add((part, whole), (100, 0), at(now)).ok().map(super::Grown::percent)
        });
        assert_eq!(said, [None, None, Some(20), Some(20), None]);
    }

    #[test]
    fn neither_a_burst_nor_one_step_is_a_rise() {
        let rises = |values: [u64; 7]| {
            let mut rising = Rising::default();
            let said = (0..).zip(values).map(|(now, value)| rising.look(value, 6000, at(now)));
            said.collect::<Vec<_>>().pop().unwrap().unwrap().is_some()
        };
        assert!(rises([1, 2, 3, 4, 5, 6, 7]));
        assert!(!rises([1, 9, 1, 19, 1, 29, 1]) && !rises([1, 1, 9, 9, 9, 9, 9]));
    }
}
