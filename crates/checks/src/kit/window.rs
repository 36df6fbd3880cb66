//! Thresholds on counts that do not depend on how often a system is recorded.
//!
//! A threshold is reached if the span between any two epochs has enough events within the window, or the same rate
//! for longer. More epochs only add spans, so recording more often never finds less.

use std::collections::VecDeque;

use jiff::Timestamp;

use crate::settings::Threshold;
use crate::verdict::{Judging, millis_between};

/// The time that the count of a check refers to.
pub(crate) static WINDOW: Threshold = Threshold::seconds(
    "window",
    60,
    "time within which the count has to be reached; over a longer time, the same rate",
);

/// At least so many events within a time. If one is enough, the time does not matter.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Frequency {
    pub(crate) least: u64,
    pub(crate) window_ms: i64,
}

impl Frequency {
    pub(crate) const ONCE: Self = Self { least: 1, window_ms: 0 };

    /// A threshold of a check that also declares [`WINDOW`].
    pub(crate) fn of(least: &Threshold, at: &Judging<'_>) -> Self {
        Self { least: at.settings.count(least), window_ms: at.settings.millis(&WINDOW) }
    }

    /// How many events this rate gives in a time.
    pub(crate) fn expected_in(self, millis: i64) -> u64 {
        let scaled = u128::from(self.least) * u128::from(millis.max(0).unsigned_abs());
        let window = u128::from(self.window_ms.max(1).unsigned_abs());
        u64::try_from(scaled.div_ceil(window)).unwrap_or(u64::MAX)
    }

    fn is_reached_by(self, events: Events) -> bool {
        if self.least <= 1 {
            return events.count > 0;
        }
        events.count >= self.least.max(self.expected_in(events.millis()))
    }

    fn is_exceeded_by(self, events: Events) -> bool {
        i128::from(events.count) * i128::from(self.window_ms)
            > i128::from(self.least) * i128::from(events.millis())
    }
}

/// What was counted in a span of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Events {
    pub(crate) from: Timestamp,
    to: Timestamp,
    pub(crate) count: u64,
    /// A second count of the same span, such as all requests beside the failed ones.
    pub(crate) beside: u64,
}

impl Events {
    pub(crate) fn between(from: Timestamp, to: Timestamp, count: u64) -> Self {
        Self { from: from.min(to), to, count, beside: 0 }
    }

    pub(crate) fn beside(self, beside: u64) -> Self {
        Self { beside, ..self }
    }

    pub(crate) fn millis(self) -> i64 {
        millis_between(self.from, self.to)
    }

    fn followed_by(self, later: Self) -> Self {
        Self {
            from: self.from,
            to: later.to,
            count: self.count.saturating_add(later.count),
            beside: self.beside.saturating_add(later.beside),
        }
    }
}

/// A threshold that is reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Excess {
    /// The events that last reached it.
    pub(crate) events: Events,
    /// All that reached it since it was last not reached: the number for the whole finding.
    pub(crate) total: u64,
}

/// The events of one subject that have not reached the threshold yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Window {
    /// Those within the window, the oldest first.
    recent: VecDeque<Events>,
    /// Those before it, from where on they were above the rate.
    older: Option<Events>,
    /// Those that have reached the threshold since the last verdict.
    reached: Option<Events>,
    /// The last verdict.
    open: Option<Excess>,
}

impl Window {
    /// Adds what a counter has grown by since the previous epoch, and judges it.
    pub(crate) fn look(&mut self, new: Events, frequency: Frequency) -> Option<Excess> {
        self.add(new, frequency);
        self.judge(new.to, frequency)
    }

    /// Adds events, in the order of time.
    pub(crate) fn add(&mut self, new: Events, frequency: Frequency) {
        if let Some(reached) = &mut self.reached {
            *reached = reached.followed_by(new);
            return;
        }
        self.recent.push_back(new);
        self.advance(new.to, frequency);
        let recent = self.recent.iter().copied().reduce(Events::followed_by);
        let all = self.older.into_iter().chain(recent).reduce(Events::followed_by);
        self.reached =
            [Some(new), recent, all].into_iter().flatten().find(|it| frequency.is_reached_by(*it));
        if self.reached.is_some() {
            self.recent.clear();
            self.older = None;
        }
    }

    /// Whether the events since the last verdict reached the threshold, or are on their way to reach it again.
    pub(crate) fn judge(&mut self, now: Timestamp, frequency: Frequency) -> Option<Excess> {
        self.open = match self.reached.take() {
            Some(events) => {
                let before = self.open.map_or(0, |open| open.total);
                Some(Excess { events, total: before.saturating_add(events.count) })
            }
            None => self.open.filter(|open| self.continues(open.events, now, frequency)),
        };
        self.open
    }

    /// Ends the finding, so that the next one has its own total.
    pub(crate) fn close(&mut self) {
        self.open = None;
    }

    /// Moves the events that began before the window out of it.
    fn advance(&mut self, now: Timestamp, frequency: Frequency) {
        while let Some(&first) = self.recent.front() {
            let is_recent = millis_between(first.from, now) <= frequency.window_ms;
            if is_recent && (first.count > 0 || self.older.is_some()) {
                break;
            }
            // Only a span of at least the window can do without older events that are below the rate.
            self.older =
                self.older.filter(|it| frequency.is_exceeded_by(Events { to: first.from, ..*it }));
            self.recent.pop_front();
            if let Some(older) = &mut self.older {
                *older = older.followed_by(first);
            } else if first.count > 0 {
                self.older = Some(first);
            }
        }
    }

    /// Keeps a steady flow in one finding: it has half the rate, and no pause of twice the usual length.
    fn continues(&self, reached: Events, now: Timestamp, frequency: Frequency) -> bool {
        let elapsed_ms = millis_between(reached.to, now);
        let pause_ms =
            2 * reached.millis() / i64::try_from(reached.count.max(1)).unwrap_or(i64::MAX);
        let last = self.recent.iter().rfind(|it| it.count > 0).map_or(reached.to, |it| it.to);
        let count = self.recent.iter().fold(0_u64, |sum, it| sum.saturating_add(it.count));
        frequency.least > 1
            && elapsed_ms < frequency.window_ms
            && millis_between(last, now) <= pause_ms
            && count.saturating_mul(2) >= frequency.expected_in(elapsed_ms - pause_ms)
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::{Events, Frequency, Window};

    const TEN_A_MINUTE: Frequency = Frequency { least: 10, window_ms: 60_000 };

    /// The verdict after each step, which is its seconds and its events.
    fn verdicts(steps: &[(i64, u64)]) -> Vec<bool> {
        let (mut window, mut now) = (Window::default(), 0);
        let at = |second| Timestamp::from_second(second).unwrap();
        let look = |&(seconds, count): &(i64, u64)| {
            now += seconds;
            window.look(Events::between(at(now - seconds), at(now), count), TEN_A_MINUTE).is_some()
        };
        steps.iter().map(look).collect()
    }

    fn joined(steps: &[(i64, u64)]) -> (i64, u64) {
        (steps.iter().map(|it| it.0).sum(), steps.iter().map(|it| it.1).sum())
    }

    #[test]
    fn a_steady_flow_is_one_finding() {
        let said = verdicts(&[(2, 1), (2, 0)].repeat(100));
        assert!(!said[..18].contains(&true) && !said[18..].contains(&false), "{said:?}");
    }

    #[test]
    fn a_burst_is_over_in_the_next_epoch() {
        assert_eq!(verdicts(&[(30, 5000), (30, 1), (30, 1)]), [true, false, false]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 2000, ..ProptestConfig::default() })]

        #[test]
        fn more_epochs_find_it_no_later(steps in vec((1..50_i64, 0..6_u64), 1..40), every in 2..8_usize) {
            let fewer: Vec<_> = steps.chunks(every).map(joined).collect();
            if let Some(found) = verdicts(&fewer).iter().position(|is| *is) {
                prop_assert!(verdicts(&steps).iter().take((found + 1) * every).any(|is| *is));
            }
        }

        #[test]
        fn it_opens_with_the_first_span_that_has_enough(steps in vec((1..70_i64, 0..7_u64), 1..30)) {
            let has_enough = |(seconds, count): (i64, u64)| count * 6 >= seconds.max(60).unsigned_abs();
            let first = (0..steps.len()).find(|&to| (0..=to).any(|from| has_enough(joined(&steps[from..=to]))));
            prop_assert_eq!(verdicts(&steps).iter().position(|is| *is), first);
        }
    }
}
