//! A number over any number of epochs, in bounded memory. No peak, dip or gap is lost.

use crate::report::{Amount, Pause, Series};

/// Columns of the curve of a finding.
pub(crate) const CURVE: usize = 300;

/// An epoch and a value.
type Point = (usize, f64);

/// The values of a number. Epochs are split into columns of equal width, which doubles whenever there would be too
/// many. A column keeps its least and its greatest value.
#[derive(Clone, Debug, Default)]
pub(crate) struct Thinned {
    /// A column is two to the power of this many epochs wide.
    shift: u32,
    columns: Vec<Column>,
    first: Option<Point>,
    last: Option<Point>,
}

#[derive(Clone, Copy, Debug)]
struct Column {
    /// The first and the last epoch with a value.
    epochs: [usize; 2],
    samples: usize,
    low: Point,
    high: Point,
}

impl Column {
    fn merge(&mut self, later: &Self) {
        self.epochs[1] = later.epochs[1];
        self.samples += later.samples;
        if later.low.1 < self.low.1 {
            self.low = later.low;
        }
        if later.high.1 > self.high.1 {
            self.high = later.high;
        }
    }
}

impl Thinned {
    /// Adds the value of a later epoch, and keeps at most so many columns.
    pub(crate) fn push(&mut self, epoch: usize, value: f64, most: usize) {
        if !value.is_finite() || self.last.is_some_and(|(last, _)| epoch <= last) {
            return;
        }
        let point = (epoch, value);
        self.first.get_or_insert(point);
        self.last = Some(point);
        let next = Column { epochs: [epoch; 2], samples: 1, low: point, high: point };
        match self.columns.last_mut() {
            Some(last) if last.epochs[0] >> self.shift == epoch >> self.shift => last.merge(&next),
            _ => self.columns.push(next),
        }
        while self.columns.len() > most.max(2) {
            self.widen();
        }
    }

    fn widen(&mut self) {
        self.shift += 1;
        let shift = self.shift;
        self.columns.dedup_by(|later, earlier| {
            let is_same = earlier.epochs[0] >> shift == later.epochs[0] >> shift;
            if is_same {
                earlier.merge(later);
            }
            is_same
        });
    }

    /// The first epoch with a value, and that value.
    pub(crate) const fn first(&self) -> Option<Point> {
        self.first
    }

    /// The last epoch with a value, and that value.
    pub(crate) const fn last(&self) -> Option<Point> {
        self.last
    }

    /// The series in a recording of so many epochs. A column without a value breaks the line, and so does a pause.
    pub(crate) fn series(&self, epochs: usize, pauses: &[Pause]) -> Series {
        let mut series = Series::default();
        let mut before: Option<usize> = None;
        for column in &self.columns {
            let [from, to] = column.epochs;
            if let Some(before) = before.filter(|before| before + 1 < from) {
                add_unseen(&mut series, [before + 1, from - 1]);
            }
            if column.samples <= to - from {
                add_unseen(&mut series, [from, to]);
            }
            if before.is_none_or(|before| (before >> self.shift) + 1 < from >> self.shift) {
                series.runs.push(Vec::new());
            }
            let ends = [self.first, self.last].into_iter().flatten();
            let ends = ends.filter(|(epoch, _)| (from..=to).contains(epoch));
            let mut points: Vec<Point> = ends.chain([column.low, column.high]).collect();
            points.sort_by_key(|(epoch, _)| *epoch);
            points.dedup_by_key(|(epoch, _)| *epoch);
            for point in points {
                add_point(&mut series, point, pauses);
            }
            before = Some(to);
        }
        if let Some(last) = before.filter(|last| last + 1 < epochs) {
            add_unseen(&mut series, [last + 1, epochs - 1]);
        }
        series
    }
}

/// `pauses` are in order.
fn add_point(series: &mut Series, (epoch, value): Point, pauses: &[Pause]) {
    let previous = series.runs.last().and_then(|run| run.last()).map(|(epoch, _)| *epoch);
    let next_pause = previous.and_then(|at| pauses.get(pauses.partition_point(|it| it.after < at)));
    match series.runs.last_mut() {
        Some(run) if next_pause.is_none_or(|pause| pause.before > epoch) => {
            run.push((epoch, Amount(value)));
        }
        _ => series.runs.push(vec![(epoch, Amount(value))]),
    }
}

fn add_unseen(series: &mut Series, [from, to]: [usize; 2]) {
    match series.unseen.last_mut() {
        Some(last) if last[1] + 1 >= from => last[1] = to,
        _ => series.unseen.push([from, to]),
    }
}

#[cfg(test)]
mod tests {
    use super::{CURVE, Thinned};
    use crate::report::{Amount, Pause};

    #[test]
    fn thinning_keeps_a_peak_a_dip_and_a_gap_of_one_epoch() {
        for at in (1..9_000).step_by(331) {
            let mut thinned = Thinned::default();
            for epoch in (0..10_000).filter(|epoch| *epoch != at + 700) {
                let value = if epoch == at { 99.0 } else { f64::from(u8::from(epoch != at + 1)) };
                thinned.push(epoch, value, CURVE);
            }
            let series = thinned.series(10_000, &[]);
            let points = series.runs.concat();
            assert!(points.len() <= 2 * CURVE + 2);
            assert!(
                points.contains(&(at, Amount(99.0))) && points.contains(&(at + 1, Amount(0.0)))
            );
            assert_eq!((points[0].0, points[points.len() - 1].0), (0, 9_999));
            assert!(matches!(series.unseen[..], [[from, to]] if (from..=to).contains(&(at + 700))));
        }
    }

    #[test]
    fn a_missing_value_and_a_pause_break_the_line() {
        let mut thinned = Thinned::default();
        for epoch in [0, 1, 3, 4, 5] {
            thinned.push(epoch, 1.0, CURVE);
        }
        let series = thinned.series(7, &[Pause { after: 4, before: 5, ms: 60_000 }]);
        let epochs = |run: &Vec<(usize, Amount)>| run.iter().map(|point| point.0).collect();
        let runs: Vec<Vec<usize>> = series.runs.iter().map(epochs).collect();
        assert_eq!(runs, [vec![0, 1], vec![3, 4], vec![5]]);
        assert_eq!(series.unseen, [[2, 2], [6, 6]]);
    }
}
