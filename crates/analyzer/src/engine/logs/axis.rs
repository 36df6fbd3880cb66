//! Where an exact time lies among the epochs of a system.

use jiff::Timestamp;
use nats_hindsight_model::intake::UNKNOWN_TIME;
use nats_hindsight_model::logs::{Clock, SECOND, Scene, SystemLogs};

use crate::report::{EpochRow, Moment, digest, rfc3339};

/// Most slices, apart from the first and the last.
const SLICES: i64 = 58;

/// The lengths of a slice, in seconds. Beyond these, it is a number of days.
const ROUND: [i64; 15] = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 10_800, 21_600];
const DAY: i64 = 86_400;

pub(super) fn timestamp(micros: i64) -> Timestamp {
    Timestamp::from_microsecond(micros).unwrap_or(UNKNOWN_TIME)
}

/// A time of a report in the unit of logs.
pub(super) fn micros(time: &str) -> i64 {
    time.parse().map_or(0, Timestamp::as_microsecond)
}

/// What stands for the epochs of a system that has only logs: round slices of the time that these cover.
pub(in crate::engine) fn slices(logs: &SystemLogs) -> Vec<EpochRow> {
    let scene = &logs.scenes[0];
    let time_unknown = scene.clock == Clock::Missing;
    let (from, to) = if time_unknown { (0, 0) } else { scene.span() };
    let least = (to - from) / SLICES / SECOND + 1;
    let step =
        ROUND.into_iter().find(|step| *step >= least).unwrap_or((least / DAY + 1) * DAY) * SECOND;
    let round = (from.div_euclid(step) + 1..=to.div_euclid(step)).map(|number| number * step);
    let mut times: Vec<String> =
        [from].into_iter().chain(round).chain([to]).map(|it| rfc3339(timestamp(it))).collect();
    times.dedup();
    let row = |(index, time): (usize, String)| {
        let uuid = digest(&[&logs.label, &time]);
        let (from, collector) = (Some("log".to_owned()), String::new());
        EpochRow {
            index,
            time,
            time_unknown,
            from,
            collector,
            complete: false,
            digest: String::new(),
            uuid,
        }
    };
    times.into_iter().enumerate().map(row).collect()
}

pub(super) struct Axis {
    /// The time of each epoch, as the report has it and in microseconds.
    times: Vec<(String, i64)>,
    pub(super) is_sliced: bool,
    /// The clock of the epochs, if they have times.
    clock: Option<Clock>,
}

impl Axis {
    pub(super) fn of(epochs: &[EpochRow], logs: &SystemLogs) -> Self {
        let is_sliced = epochs.iter().any(|epoch| epoch.from.is_some());
        let clock = if is_sliced { logs.scenes[0].clock.clone() } else { Clock::Utc };
        let times = epochs.iter().map(|epoch| (epoch.time.clone(), micros(&epoch.time))).collect();
        Self {
            times,
            is_sliced,
            clock: epochs.iter().any(|epoch| !epoch.time_unknown).then_some(clock),
        }
    }

    /// Whether the times of a scene can be compared with those of the epochs.
    pub(super) fn has(&self, scene: &Scene) -> bool {
        self.clock.as_ref() == Some(&scene.clock)
    }

    pub(super) fn last(&self) -> usize {
        self.times.len().saturating_sub(1)
    }

    pub(super) fn time(&self, epoch: usize) -> i64 {
        self.times.get(epoch).map_or(0, |(_, time)| *time)
    }

    /// The first epoch that is not before a time, or else the last. The report has whole milliseconds.
    pub(super) fn epoch(&self, time: i64) -> usize {
        self.times
            .partition_point(|(_, epoch)| *epoch < time - time.rem_euclid(1000))
            .min(self.last())
    }

    pub(super) fn moment(&self, epoch: usize, at: Option<i64>) -> Moment {
        let time = self.times.get(epoch).map(|(time, _)| time.clone()).unwrap_or_default();
        Moment { epoch, time, at: at.map(|at| rfc3339(timestamp(at))) }
    }
}
