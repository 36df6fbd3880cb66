//! The time axis that findings, servers and services share.

use std::collections::BTreeSet;

use jiff::Timestamp;

use nats_hindsight_analyzer::report::SystemReport;

/// A pause longer than this many usual steps is drawn as if it were as long.
const LONGEST_STEP: i64 = 6;

/// With more epochs than this, dots and grid lines would touch each other.
const DOTS: usize = 90;
/// Most long steps that a script gets to know.
const LONG_STEPS: usize = 200;
/// Least width of a shape, in percent.
pub(super) const NARROWEST: f64 = 0.3;

/// Where each epoch stands, in percent of the width.
pub(super) struct Axis {
    at: Vec<f64>,
    /// Times of the epochs in milliseconds.
    times: Vec<i64>,
    /// Epochs after which time was cut.
    cut: Vec<usize>,
    /// Id of the lines that all bars share.
    grid: String,
}

impl Axis {
    /// The axis of a system. `number` tells the systems of a page apart.
    pub(super) fn of(system: &SystemReport, number: usize) -> Self {
        let time = |text: &str| text.parse::<Timestamp>().map_or(0, Timestamp::as_millisecond);
        let times: Vec<i64> = system.epochs.iter().map(|epoch| time(&epoch.time)).collect();
        let steps: Vec<i64> = times.windows(2).map(|pair| (pair[1] - pair[0]).max(1)).collect();
        let pauses: BTreeSet<usize> = system.pauses.iter().map(|pause| pause.after).collect();
        Self { times, grid: format!("grid-{number}"), ..Self::with_pauses(&steps, &pauses) }
    }

    /// The axis of epochs with so many milliseconds between them.
    #[cfg(test)]
    pub(super) fn of_steps(steps: &[i64]) -> Self {
        Self::with_pauses(steps, &BTreeSet::new())
    }

    /// The steps after the epochs in `pauses` show nothing, so together they get at most a fifth of the width.
    fn with_pauses(steps: &[i64], pauses: &BTreeSet<usize>) -> Self {
        let mut sorted = steps.to_vec();
        sorted.sort_unstable();
        let usual = sorted.get(sorted.len() / 2).copied().unwrap_or(1);
        let longest = usual.saturating_mul(LONGEST_STEP);
        let mut drawn: Vec<i64> = steps.iter().map(|step| (*step).min(longest)).collect();
        let recorded = drawn.iter().enumerate().filter(|(at, _)| !pauses.contains(at));
        let recorded: i64 = recorded.map(|(_, step)| step).sum();
        let widest = (recorded / 4 / i64::try_from(pauses.len().max(1)).unwrap_or(i64::MAX)).max(1);
        for (_, step) in drawn.iter_mut().enumerate().filter(|(at, _)| pauses.contains(at)) {
            *step = widest.min(*step);
        }
        let mut sums = vec![0];
        sums.extend(drawn.iter().scan(0, |sum, step| {
            *sum += step;
            Some(*sum)
        }));
        let whole = sums.last().copied().unwrap_or_default().max(1) as f64;
        Self {
            at: sums.into_iter().map(|sum: i64| sum as f64 * 100.0 / whole).collect(),
            times: Vec::new(),
            cut: (0..steps.len()).filter(|at| steps[*at] > drawn[*at]).collect(),
            grid: String::new(),
        }
    }

    /// Whether each epoch has a dot and a line of its own.
    pub(super) fn has_dots(&self) -> bool {
        self.at.len() <= DOTS
    }

    /// Whether there is only one epoch, and so no time to draw.
    pub(super) fn is_moment(&self) -> bool {
        self.at.len() < 2
    }

    /// The places of stretches of epochs, which are in order. Each is wide enough to be seen, and those that touch
    /// are one, so that their number is bounded.
    pub(super) fn spans(&self, stretches: impl IntoIterator<Item = [usize; 2]>) -> Vec<(f64, f64)> {
        merged(stretches.into_iter().map(|[first, last]| (self.at(first), self.at(last))))
    }

    /// Id of the lines behind all bars.
    pub(super) fn grid(&self) -> &str {
        &self.grid
    }

    /// Places and times between which time runs evenly, so that a script can tell the time at any place.
    pub(super) fn scale(&self) -> String {
        if self.cut.len() > LONG_STEPS {
            return String::new();
        }
        let ends = self.cut.iter().flat_map(|epoch| [*epoch, epoch + 1]);
        let epochs = std::iter::once(0).chain(ends).chain(self.times.len().checked_sub(1));
        let point = |epoch: usize| format!("{:.2} {}", self.at(epoch), self.times[epoch]);
        epochs.filter(|epoch| *epoch < self.times.len()).map(point).collect::<Vec<_>>().join(",")
    }

    /// The place of an epoch.
    pub(super) fn at(&self, epoch: usize) -> f64 {
        self.at.get(epoch).or(self.at.last()).copied().unwrap_or_default()
    }

    /// The place of a time in milliseconds. One outside the recording is at the nearer end.
    pub(super) fn at_time(&self, millis: i64) -> f64 {
        let next = self.times.partition_point(|time| *time < millis);
        let (Some(before), Some(end)) = (next.checked_sub(1), self.times.get(next)) else {
            return self.at(next);
        };
        let start = self.times[before];
        let share = ((millis - start) as f64 / (end - start).max(1) as f64).clamp(0.0, 1.0);
        self.at(before) + share * (self.at(next) - self.at(before))
    }

    pub(super) fn epochs(&self) -> usize {
        self.at.len()
    }

    /// Epochs whose time fits on the axis: the first, the last, and some between.
    pub(super) fn labels(&self) -> Vec<usize> {
        let mut labels = vec![0];
        let last = self.epochs() - 1;
        for epoch in 1..last {
            let before = labels.last().map_or(0.0, |label| self.at(*label));
            if self.at(epoch) - before > 19.0 && 100.0 - self.at(epoch) > 19.0 {
                labels.push(epoch);
            }
        }
        if last > 0 {
            labels.push(last);
        }
        labels
    }
}

/// Widens stretches between places, which are in order, until they can be seen, and joins those that touch.
pub(super) fn merged(stretches: impl IntoIterator<Item = (f64, f64)>) -> Vec<(f64, f64)> {
    let mut spans: Vec<(f64, f64)> = Vec::new();
    for (from, to) in stretches {
        let from = from.min(100.0 - NARROWEST);
        let to = to.max(from + NARROWEST);
        match spans.last_mut() {
            Some((_, end)) if from <= *end => *end = end.max(to),
            _ => spans.push((from, to)),
        }
    }
    spans
}

/// A number of percent with at most one decimal.
pub(super) fn percent(value: f64) -> String {
    format!("{}%", (value * 10.0).round() / 10.0)
}

#[cfg(test)]
mod tests {
    use super::Axis;

    #[test]
    fn a_pause_leaves_the_room_to_what_was_recorded() {
        let axis = Axis::with_pauses(&[4_000, 4_000, 20_000], &[2].into());
        assert_eq!((axis.at, axis.cut), (vec![0.0, 40.0, 80.0, 100.0], vec![2]));
    }

    #[test]
    fn every_stretch_is_visible_and_their_number_is_bounded() {
        let axis = Axis::of_steps(&vec![1; 10_000]);
        assert_eq!(axis.spans([[5_000, 5_000]]), [(50.0, 50.3)]);
        assert_eq!(axis.spans((0..5_000).map(|at| [at * 2; 2])).len(), 1);
    }
}
