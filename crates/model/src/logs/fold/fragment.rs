//! The lines of one process, as far as they follow each other in one file.

use nats_hindsight_bundle::log::{Level, Line, Order, Origin};
use smol_str::SmolStr;

use super::said::Said;
use super::strand::{LineClock, NO_TIME};
use crate::logs::SECOND;
use crate::logs::burst::{Burst, Place};
use crate::logs::catalogue::Kind;
use crate::logs::mask::cut;
use crate::logs::scene::Banner;
use crate::logs::stacks::{Dump, InferredVersion};

const MINUTE: i64 = 60 * SECOND;

/// Why a line does not continue a fragment of its process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    /// The clock went back by up to an hour, as it does at the end of summer time.
    SetBack,
    /// It is out of order, or on another clock.
    Other,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub(in crate::logs) struct Fragment {
    /// Its place among the labels of its file.
    pub(in crate::logs) label: usize,
    pub(in crate::logs) pid: Option<i64>,
    pub(in crate::logs) banner: Banner,
    /// The earliest line of its banner, which stands in for `Starting nats-server` if that line is lost.
    pub(in crate::logs) banner_line: Option<Place>,
    /// Whether its banner has a second name.
    pub(in crate::logs) has_two_names: bool,
    pub(in crate::logs) clock: LineClock,
    /// Whether the clock was set back just before it.
    pub(in crate::logs) is_set_back: bool,
    /// If this is false, its times only keep the order of its lines.
    pub(in crate::logs) has_time: bool,
    pub(in crate::logs) from: i64,
    pub(in crate::logs) to: i64,
    /// The time of the line that was added last, and the number of the first one.
    edge: i64,
    line: u64,
    pub(in crate::logs) lines: u64,
    /// Its warnings and errors that the catalogue lacks.
    pub(in crate::logs) unknown: u64,
    /// Whether nats-server certainly wrote one of its lines, and whether one is of a known kind.
    pub(in crate::logs) is_server: bool,
    pub(in crate::logs) has_known: bool,
    /// Whether it has a line of the level `INF` that `grep` for trouble and starts would have dropped.
    pub(in crate::logs) has_info: bool,
    /// How many lines have said that some trouble is over.
    pub(super) cures: u64,
    pub(in crate::logs) bursts: Vec<Burst>,
    pub(in crate::logs) dumps: Vec<Dump>,
    pub(in crate::logs) inferred_version: Option<InferredVersion>,
}

/// Whether the server writes this line only at its start. It also names its cluster later.
fn is_banner(said: &Said<'_>) -> bool {
    said.kind() == Some(Kind::Banner) && said.values.class != "cluster"
}

impl Fragment {
    pub(super) fn new(label: usize, clock: LineClock, is_set_back: bool) -> Self {
        Self { label, clock, is_set_back, from: NO_TIME, to: NO_TIME, ..Self::default() }
    }

    pub(super) fn step(&self, (time, clock): (i64, LineClock), order: Order) -> Option<Step> {
        if time == NO_TIME || !self.has_time {
            return None;
        }
        let back = if order == Order::OldestFirst { self.edge - time } else { time - self.edge };
        if clock == self.clock && back <= MINUTE {
            return None;
        }
        let is_an_hour = clock == self.clock && (10 * MINUTE..=61 * MINUTE).contains(&back);
        Some(if is_an_hour { Step::SetBack } else { Step::Other })
    }

    /// Whether a banner without its first line separates a line from this fragment. In a container, the next process
    /// has the same id.
    pub(super) fn is_across_lost_start(
        &self,
        said: Option<&Said<'_>>,
        time: i64,
        order: Order,
    ) -> bool {
        let Some(said) = said else { return false };
        let is_apart =
            |other: i64| time == NO_TIME || time.abs_diff(other) >= SECOND.unsigned_abs();
        if order == Order::NewestFirst {
            return !matches!(said.kind(), Some(Kind::Start | Kind::Banner))
                && self.banner_line.as_ref().is_some_and(|line| is_apart(line.time));
        }
        let is_starting = || {
            self.banner.id.is_none()
                && (self.banner_line.is_some()
                    || self.bursts.first().is_some_and(|it| it.kind == Kind::Start))
        };
        is_banner(said) && is_apart(self.from) && !is_starting()
    }

    pub(super) fn note_banner_line(&mut self, said: &Said<'_>, time: i64, line: u64, order: Order) {
        if is_banner(said) && (self.banner_line.is_none() || order == Order::NewestFirst) {
            self.banner_line = Some(Place { time, line, text: cut(said.message).to_owned() });
        }
    }

    pub(super) fn count(&mut self, pid: Option<i64>, (time, clock): (i64, LineClock), line: u64) {
        self.pid = self.pid.or(pid);
        self.line = if self.lines == 0 { line } else { self.line };
        self.lines += 1;
        if time == NO_TIME {
            return;
        }
        if !self.has_time {
            (self.has_time, self.clock, self.from) = (true, clock, time);
        }
        (self.from, self.to, self.edge) = (self.from.min(time), self.to.max(time), time);
    }

    /// Notes what a line says of the process. Returns whether it also belongs into a burst.
    pub(super) fn note(&mut self, line: &Line<'_>, said: &Said<'_>) -> bool {
        let (kind, values) = (said.kind(), &said.values);
        let is_telling = kind == Some(Kind::ConfigRefused);
        self.is_server |= is_telling || !matches!(line.origin, Origin::Bare | Origin::Supervisor);
        self.has_known |= kind.is_some_and(|kind| kind != Kind::Unknown);
        let is_info =
            line.level.map_or(line.origin == Origin::Syslog, |level| level == Level::Info);
        self.has_info |= is_info && kind != Some(Kind::Start);
        if self.banner.node.is_none() && !said.node.is_empty() {
            self.banner.node = Some(said.node.into());
        }
        let value = || Some(SmolStr::from(cut(values.name))).filter(|value| !value.is_empty());
        let banner = &mut self.banner;
        let (field, value) = match (kind, values.class) {
            (Some(Kind::Banner), "version") => {
                banner.version = banner.version.take().or(value());
                return true;
            }
            (Some(Kind::Banner), "name") => {
                self.has_two_names |= banner.name.as_ref().is_some_and(|name| name != values.name);
                (&mut banner.name, value())
            }
            (Some(Kind::Banner), "id") => (&mut banner.id, value()),
            (Some(Kind::Banner), "cluster") => (&mut banner.cluster, value()),
            (Some(Kind::JsLimits), "domain") => (&mut banner.domain, value()),
            (Some(Kind::ConfigFile), _) => (&mut banner.digest, value()),
            (Some(Kind::Listening), "client") => {
                (&mut banner.clients, Some(cut(values.address).into()))
            }
            (Some(Kind::Listening), "route") => {
                (&mut banner.routes, Some(cut(values.address).into()))
            }
            (Some(Kind::Advice), "temporary store") => return true,
            // Only the lack of file storage is of interest.
            (Some(Kind::JsLimits), "storage") => return values.name.trim() == "0 B",
            (Some(Kind::Advice), "cluster name") => {
                banner.has_random_cluster = true;
                return false;
            }
            (
                Some(
                    Kind::Banner | Kind::JsLimits | Kind::Listening | Kind::Rotated | Kind::Advice,
                )
                | None,
                _,
            ) => {
                return false;
            }
            _ => return true,
        };
        *field = field.take().or(value);
        false
    }

    pub(in crate::logs) fn change_times(&mut self, change: impl Fn(i64) -> i64) {
        (self.from, self.to) = (change(self.from), change(self.to));
        self.bursts.iter_mut().for_each(|burst| burst.change_times(&change));
    }

    /// When its process started, or was refused its start, if it shows that.
    pub(in crate::logs) fn start(&self) -> Option<i64> {
        let begins = |burst: &&Burst| matches!(burst.kind, Kind::Start | Kind::ConfigRefused);
        self.bursts.iter().find(begins).map(|burst| burst.first.time)
    }
}

/// Puts the lines of each burst into the order of time, and gives a time to those that have none: that of the line
/// before them. Where no line has a time, the order of the lines stands for it.
pub(super) fn settle(fragments: &mut [Fragment], labels: usize, order: Order) {
    let is_forward = order == Order::OldestFirst;
    let mut oldest_first: Vec<&mut Fragment> = fragments.iter_mut().collect();
    if !is_forward {
        oldest_first.reverse();
    }
    let mut before: Vec<Option<(i64, LineClock)>> = vec![None; labels];
    for fragment in oldest_first.iter().rev().filter(|fragment| fragment.has_time) {
        // Lines at the top of a file come before its first time.
        before[fragment.label] = Some((fragment.from - 2, fragment.clock));
    }
    for fragment in oldest_first {
        if let Some((time, clock)) = before[fragment.label].filter(|_| !fragment.has_time) {
            (fragment.has_time, fragment.clock) = (true, clock);
            (fragment.from, fragment.to) = (time + 1, time + 1);
        }
        let (has_time, to) = (fragment.has_time, fragment.to);
        if has_time {
            before[fragment.label] = Some((to, fragment.clock));
        } else {
            fragment.from = fragment.line.cast_signed();
            fragment.to = fragment.from;
        }
        for burst in &mut fragment.bursts {
            if let Some(later) = burst.later.as_mut().filter(|_| !is_forward) {
                std::mem::swap(&mut burst.first, later);
            }
            for place in [Some(&mut burst.first), burst.later.as_mut()].into_iter().flatten() {
                if place.time == NO_TIME {
                    place.time = if has_time { to } else { place.line.cast_signed() };
                    fragment.to = fragment.to.max(place.time);
                }
            }
        }
    }
}
