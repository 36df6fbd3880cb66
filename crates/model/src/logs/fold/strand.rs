//! The lines of one label: their times, and the processes that they may belong to.

use nats_hindsight_bundle::log::{Line, Stamp, with_year_near};

use crate::logs::{SECOND, offset_between};

/// The time of a line that has none, until the end of its file shows what lies beside it.
pub(super) const NO_TIME: i64 = i64::MIN;

/// Most processes that write under one label at the same time.
const MAX_OPEN: usize = 64;

/// The time that a line may take to reach its wrapper.
const DELAY: i64 = 300 * SECOND;

const HALF_A_YEAR: u64 = 183 * 86_400 * SECOND.unsigned_abs();

/// The clock that a time is from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::logs) struct LineClock {
    /// How far it is ahead of UTC, if a wrapper shows that.
    pub(in crate::logs) offset: Option<i64>,
    pub(in crate::logs) lacks_year: bool,
    /// Whether it is that of the wrapper, because no line had a time of the server.
    is_wrapper: bool,
}

#[derive(Default)]
pub(super) struct Strand {
    /// The last line that had a time of the server and one of the wrapper.
    both: Option<(i64, Stamp)>,
    clock: LineClock,
    last: Option<i64>,
    /// The fragment of each process, the latest at the end.
    open: Vec<(Option<i64>, usize)>,
}

fn in_year_of(stamp: Stamp, time: Option<i64>) -> i64 {
    let far = time.filter(|time| !stamp.has_year && time.abs_diff(stamp.local) > HALF_A_YEAR);
    far.map_or(stamp.local, |time| with_year_near(stamp.local, time))
}

impl Strand {
    /// The time of a line on the clock of its server.
    pub(super) fn time(&mut self, line: &Line<'_>, is_doubtful: bool) -> (i64, LineClock) {
        let time = match (line.time.filter(|_| !is_doubtful), line.stamp) {
            (Some(time), None) => {
                self.clock = LineClock { offset: self.clock.offset, ..LineClock::default() };
                time
            }
            (Some(time), Some(stamp)) => {
                let offset =
                    stamp.offset.and_then(|it| offset_between(time, stamp.local - it, DELAY));
                let known = self.clock.offset.filter(|_| !self.clock.is_wrapper);
                self.clock = LineClock { offset: offset.or(known), ..LineClock::default() };
                self.both = Some((time, stamp));
                time
            }
            (None, Some(stamp)) => self.of_wrapper(stamp),
            (None, None) => return (NO_TIME, self.clock),
        };
        self.last = Some(time);
        (time, self.clock)
    }

    fn of_wrapper(&mut self, stamp: Stamp) -> i64 {
        let Some((time, earlier)) = self.both else {
            self.clock =
                LineClock { offset: stamp.offset, lacks_year: !stamp.has_year, is_wrapper: true };
            return in_year_of(stamp, self.last);
        };
        let shift = offset_between(time, in_year_of(earlier, Some(time)), DELAY);
        // A wrapper that writes whole seconds must not put a line before the one that it follows.
        let own = shift.map_or(time, |shift| in_year_of(stamp, Some(time)) + shift);
        if stamp.local == earlier.local { time } else { own }
    }

    /// The fragment that a line of this process continues. A line without a process id continues the latest one.
    pub(super) fn open(&self, pid: Option<i64>) -> Option<usize> {
        let is_of =
            |open: &&(Option<i64>, usize)| pid.is_none() || open.0.is_none() || open.0 == pid;
        self.open.iter().rfind(is_of).map(|(_, fragment)| *fragment)
    }

    /// Notes the fragment that the next line of this process continues, or that it continues none.
    pub(super) fn keep_open(&mut self, pid: Option<i64>, fragment: Option<usize>) {
        let latest = self.open.last().copied();
        if latest.is_some_and(|(of, at)| Some(at) == fragment && (pid.is_none() || of == pid)) {
            return;
        }
        if fragment.is_none() {
            // The lines that follow a start in this file are those of an earlier process.
            self.open.retain(|(of, _)| pid.is_some() && of.is_some() && *of != pid);
            return;
        }
        self.open.retain(|(of, _)| of.is_some() && *of != pid);
        if self.open.len() == MAX_OPEN {
            self.open.remove(0);
        }
        self.open.extend(fragment.map(|at| (pid, at)));
    }
}
