//! Numbers that grow until the process ends.

use jiff::Timestamp;

use super::{Bad, Events, Frequency, Hidden, Window};
use crate::settings::Threshold;
use crate::verdict::{Judging, Reason, millis_between};
use crate::words::quantity;

/// How often something has to have happened to be told in the first epoch.
pub(crate) static PER_HOUR: Threshold = Threshold::count(
    "per_hour",
    1,
    "no epoch before shows what is new: so many per hour since the start of the process are info",
);

pub(crate) const HOUR_MS: i64 = 3_600_000;

/// A counter of a process in the last epoch that had it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Counter {
    last: Option<(u64, Timestamp)>,
}

/// A counter of something that should not happen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct TroubleCounter {
    pub(crate) counter: Counter,
    /// The last epoch that had it.
    seen: Option<Timestamp>,
    window: Window,
    /// The first epoch that had it, if that was not the first of the recording and it was above zero.
    found_running: Option<Timestamp>,
}

/// How often something happened that should not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Trouble {
    /// How often.
    pub(crate) count: u64,
    /// The same together with the epochs before, as far as each had trouble: the number for the whole finding.
    pub(crate) total: u64,
    /// Whether that is since the start of the process, because there is no epoch before.
    pub(crate) since_start: bool,
}

impl Counter {
    /// How much is new since the epoch before. All that another process counted is new.
    pub(crate) fn growth(&mut self, count: u64, process_start: Timestamp) -> Result<u64, Hidden> {
        match self.last.replace((count, process_start)) {
            None => Err(Reason::FirstEpoch.into()),
            Some((before, start)) if start == process_start => Ok(count.saturating_sub(before)),
            // A new process never starts earlier, but a start that was derived from an uptime may seem to.
            Some((before, start)) if process_start < start && count >= before => Ok(count - before),
            Some(_) => Ok(count),
        }
    }
}

impl TroubleCounter {
    /// What is new, if that is frequent enough. In the first epoch an old
    /// process that counted much is in trouble as well.
    pub(crate) fn trouble(
        &mut self,
        count: u64,
        process_start: Timestamp,
        frequency: Frequency,
        at: &Judging<'_>,
    ) -> Result<Option<Trouble>, Hidden> {
        let (least, now) = (frequency.least.max(1), at.context.time);
        if self.seen.is_none() && at.context.previous.is_some() && count > 0 {
            self.found_running = Some(now);
        }
        let before = self.seen.replace(now).unwrap_or(now);
        match self.counter.growth(count, process_start) {
            Ok(new) => {
                let excess = self.window.look(Events::between(before, now, new), frequency);
                // What it had counted by then may belong to the same window.
                let is_recent = |then| millis_between(then, now) < frequency.window_ms;
                let may_be_enough =
                    new > 0 && count >= least && self.found_running.is_some_and(is_recent);
                if excess.is_none() && may_be_enough {
                    return Err(Reason::HistoryShort.into());
                }
                Ok(excess.map(|it| Trouble {
                    count: it.events.count,
                    total: it.total,
                    since_start: false,
                }))
            }
            // So few are not enough, whenever they happened.
            Err(_) if count < least => Ok(None),
            Err(hidden) => {
                let age_ms = millis_between(process_start, at.context.time);
                let often = is_often(count, at.settings.count(&PER_HOUR), age_ms);
                often
                    .then_some(Some(Trouble { count, total: count, since_start: true }))
                    .ok_or(hidden)
            }
        }
    }
}

fn is_often(count: u64, per_hour: u64, age_ms: i64) -> bool {
    let expected = i128::from(per_hour) * i128::from(age_ms);
    age_ms >= HOUR_MS && i128::from(count) * i128::from(HOUR_MS) >= expected
}

impl Trouble {
    /// What happened on two servers.
    pub(crate) fn and(self, other: Self) -> Self {
        Self {
            count: self.count.saturating_add(other.count),
            total: self.total.saturating_add(other.total),
            since_start: self.since_start && other.since_start,
        }
    }

    /// `1 slow consumer`, or `7 slow consumers since it started` if no earlier epoch shows what is new.
    pub(crate) fn counted(self, one: &str, many: &str) -> String {
        let since = if self.since_start { " since it started" } else { "" };
        format!("{}{since}", quantity(self.total, one, many))
    }

    /// Adds the number to the finding. Nobody knows when it happened if that is since the start, so
    /// the finding is info then.
    pub(crate) fn count_in(self, bad: Bad) -> Bad {
        if self.since_start {
            return bad.detail("since_start", self.count).kind("since_start").milder();
        }
        bad.detail("new", self.count)
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::{Counter, HOUR_MS, is_often};

    #[test]
    fn a_restart_hides_nothing() {
        let (old, new) = (Timestamp::UNIX_EPOCH, Timestamp::MAX);
        let mut counter = Counter::default();
        assert!(counter.growth(5, old).is_err());
        assert_eq!(counter.growth(7, old).unwrap(), 2);
        assert_eq!(counter.growth(3, new).unwrap(), 3);
    }

    #[test]
    fn a_longer_uptime_is_not_a_restart() {
        let mut counter = Counter::default();
        assert!(counter.growth(5, Timestamp::UNIX_EPOCH).is_err());
        assert_eq!(counter.growth(5, Timestamp::MIN).unwrap(), 0);
    }

    #[test]
    fn a_process_has_to_be_an_hour_old_to_be_judged_by_its_average() {
        assert!(is_often(1, 1, HOUR_MS));
        assert!(!is_often(100, 1, HOUR_MS - 1));
        assert!(is_often(48, 2, 24 * HOUR_MS));
        assert!(!is_often(47, 2, 24 * HOUR_MS));
    }
}
