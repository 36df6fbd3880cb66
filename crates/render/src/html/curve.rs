//! A series as a line on the time axis: the curve of a finding, and the sparkline of a table cell.
//!
//! Lines are drawn in a nested SVG that stretches to any width. Text and dots stay outside it, in percent.

use std::fmt::Write as _;

use maud::{Markup, html};

use super::axis::{Axis, percent};
use super::inline::colour;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Amount, Measure, Series, Unit};

/// Height of a curve in pixels, and the room above its highest value, where the name of the limit stands.
pub(super) const HEIGHT: f64 = 120.0;
const HEADROOM: f64 = 20.0;
/// A changed limit of more than so many times the peak is drawn above the scale, because it would flatten the curve.
const FAR_ABOVE: f64 = 4.0;
/// Room for the label of a limit: its width in percent, and its height in pixels.
const LABEL: (f64, f64) = (40.0, 14.0);
/// Width and height of a sparkline in pixels.
const SPARK: (f64, f64) = (56.0, 16.0);

/// Turns epochs and values into coordinates. The range of values always includes zero.
struct Plot<'a> {
    axis: &'a Axis,
    width: f64,
    /// The coordinates of the greatest and the least value.
    rows: (f64, f64),
    low: f64,
    high: f64,
}

impl<'a> Plot<'a> {
    fn new(
        axis: &'a Axis,
        width: f64,
        rows: (f64, f64),
        values: impl Iterator<Item = f64>,
    ) -> Self {
        let (low, high) =
            values.fold((0.0_f64, 0.0_f64), |(low, high), value| (low.min(value), high.max(value)));
        Self { axis, width, rows, low, high }
    }

    fn x(&self, epoch: usize) -> f64 {
        (self.axis.at(epoch) * self.width / 100.0).round()
    }

    fn y(&self, value: f64) -> f64 {
        let (top, bottom) = self.rows;
        let share = (value - self.low) / (self.high - self.low).max(f64::MIN_POSITIVE);
        (bottom - share * (bottom - top)).round()
    }

    /// A path with a line for each run. A run of one point becomes a dot through the round cap of the line.
    fn line(&self, series: &Series) -> String {
        series.runs.iter().filter(|run| !run.is_empty()).map(|run| self.run(run) + "h0").collect()
    }

    /// The same, closed along zero.
    fn area(&self, series: &Series) -> String {
        let mut path = String::new();
        for run in &series.runs {
            if let [(first, _), .., _] = run.as_slice() {
                let _ = write!(path, "{}V{}H{}z", self.run(run), self.y(0.0), self.x(*first));
            }
        }
        path
    }

    fn run(&self, run: &[(usize, Amount)]) -> String {
        let mut points: Vec<String> = run
            .iter()
            .map(|(epoch, value)| format!("{},{}", self.x(*epoch), self.y(value.0)))
            .collect();
        points.dedup();
        format!("M{}", points.join(" "))
    }
}

pub(super) fn values(series: &Series) -> impl Iterator<Item = f64> {
    series.runs.iter().flatten().map(|(_, value)| value.0)
}

/// The last epoch with a value, and that value.
pub(super) fn last(series: &Series) -> Option<(usize, Amount)> {
    series.runs.iter().flatten().next_back().copied()
}

/// The stretches without a line: between two runs, and after the last one.
fn gaps(series: &Series, axis: &Axis) -> Vec<[usize; 2]> {
    let ends = series.runs.iter().filter_map(|run| Some(run.last()?.0));
    let starts = series.runs.iter().filter_map(|run| Some(run.first()?.0)).skip(1);
    let starts = starts.chain([axis.epochs() - 1]);
    ends.zip(starts).filter(|(end, start)| end < start).map(<[usize; 2]>::from).collect()
}

/// The curve of a finding against its limit. `word` is its severity, and `marks` are drawn over it.
pub(super) fn of_finding(measure: &Measure, word: &str, axis: &Axis, marks: &Markup) -> Markup {
    let series = &measure.series;
    let plot = plot_of(measure, axis);
    let label = format!("{} over time", plain::shown(&measure.name));
    html! {
        svg class="bar curve" width="100%" height=(HEIGHT + 8.0) role="img" aria-label=(label) {
            @for (from, to) in axis.spans(gaps(series, axis)) {
                rect x=(percent(from)) width=(percent(to - from)) height=(HEIGHT) fill="url(#hatch)" opacity=".6" {}
            }
            @for value in levels(measure, &plot) {
                @let y = plot.y(value);
                line x2="100%" y1=(y) y2=(y) class="line" stroke=(colour("line")) {}
                text class="level" x="-8" y=(y + 4.0) text-anchor="end" {
                    @if value == 0.0 { "0" } @else { (measure.unit.words(Amount(value))) }
                }
            }
            svg height=(HEIGHT) viewBox=(format!("0 0 1000 {HEIGHT}")) preserveAspectRatio="none" overflow="visible" {
                @if axis.has_dots() {
                    path d=(plot.grid()) class="line" stroke=(colour("line")) vector-effect="non-scaling-stroke" {}
                    path d=(plot.area(series)) class=(word) fill=(colour(word)) opacity=".1" {}
                }
                path d=(plot.line(series)) class=(format!("trace {word}")) fill="none" stroke=(colour(word))
                    stroke-width=(if axis.has_dots() { "2" } else { "1.25" }) stroke-linecap="round" stroke-linejoin="round" vector-effect="non-scaling-stroke" {}
            }
            (marks)
            @if measure.limit_steps.is_empty() { (steady_limit(measure, &plot)) } @else { (stepped_limit(measure, &plot)) }
            @if axis.has_dots() {
                g class=(word) fill=(colour(word)) {
                    @for (epoch, value) in series.runs.iter().flatten() {
                        circle cx=(percent(axis.at(*epoch))) cy=(plot.y(value.0)) r="3" {}
                    }
                }
            }
            @for (from, to) in axis.spans(series.unseen.iter().copied()) {
                rect class="ink unseen" x=(percent(from)) width=(percent(to - from)) y=(HEIGHT + 3.0) height="5" fill=(colour("ink")) {}
            }
        }
    }
}

/// A plot with room for the values of a measure and for its limits.
fn plot_of<'a>(measure: &Measure, axis: &'a Axis) -> Plot<'a> {
    let peak = values(&measure.series).fold(0.0, f64::max);
    let steps = measure.limit_steps.iter().filter_map(|step| step.limit.as_ref());
    let (near, far): (Vec<f64>, Vec<f64>) = steps
        .chain(&measure.limit)
        .map(|limit| limit.value.0)
        .partition(|limit| measure.limit_steps.is_empty() || *limit <= peak * FAR_ABOVE);
    let top = if far.is_empty() { HEADROOM } else { 2.0 * HEADROOM };
    Plot::new(axis, 1000.0, (top, HEIGHT), values(&measure.series).chain(near))
}

fn steady_limit(measure: &Measure, plot: &Plot<'_>) -> Markup {
    let Some(limit) = &measure.limit else { return html! {} };
    let y = plot.y(limit.value.0);
    // Before the first value, there may have been another limit or none.
    let first = measure.series.runs.iter().flatten().next().map_or(0, |(epoch, _)| *epoch);
    let (x, anchor) = if first > 0 { ("98%", "end") } else { plot.free_side(&measure.series, y) };
    html! {
        line x1=(percent(plot.axis.at(first).min(97.0))) x2="100%" y1=(y) y2=(y) class="ink" stroke=(colour("ink")) stroke-width="1.5" stroke-dasharray="5 4" {}
        text class="limit" x=(x) y=(y - 6.0) text-anchor=(anchor) { (plain::shown(&limit.setting)) " " (measure.unit.words(limit.value)) }
    }
}

/// A limit that changed. The line is missing while there was none, and a step has a label if there is room for it.
fn stepped_limit(measure: &Measure, plot: &Plot<'_>) -> Markup {
    let (mut path, mut labels) = (String::new(), Vec::new());
    let mut taken: Vec<(f64, f64)> = Vec::new();
    let mut pen = 'M';
    for (at, step) in measure.limit_steps.iter().enumerate() {
        let Some(limit) = &step.limit else {
            pen = 'M';
            continue;
        };
        let end = measure.limit_steps.get(at + 1).map_or(plot.axis.epochs(), |next| next.epoch);
        let is_off_scale = limit.value.0 > plot.high;
        let y = if is_off_scale { HEADROOM } else { plot.y(limit.value.0) };
        let _ = write!(path, "{pen}{},{y}H{}", plot.x(step.epoch), plot.x(end));
        pen = 'L';
        let from = plot.axis.at(step.epoch);
        let (x, anchor, left) = if from + LABEL.0 > 100.0 {
            (plot.axis.at(end) - 1.0, "end", plot.axis.at(end) - LABEL.0)
        } else {
            (from + 1.0, "start", from)
        };
        if taken.iter().all(|it| (it.0 - left).abs() >= LABEL.0 || (it.1 - y).abs() >= LABEL.1) {
            taken.push((left, y));
            labels.push(html! {
                text class="limit" x=(percent(x)) y=(y - 6.0) text-anchor=(anchor) {
                    (plain::shown(&limit.setting)) " " (measure.unit.words(limit.value))
                    @if is_off_scale { " (off scale)" }
                }
            });
        }
    }
    html! {
        svg height=(HEIGHT) viewBox=(format!("0 0 1000 {HEIGHT}")) preserveAspectRatio="none" overflow="visible" {
            path d=(path) class="ink stepped" fill="none" stroke=(colour("ink")) stroke-width="1.5" stroke-dasharray="5 4"
                vector-effect="non-scaling-stroke" {}
        }
        @for label in labels { (label) }
    }
}

impl Plot<'_> {
    /// Where a label just above this height crosses the fewest points: its place and its anchor.
    fn free_side(&self, series: &Series, y: f64) -> (&'static str, &'static str) {
        let points = series.runs.iter().flatten();
        let near = points.filter(|(_, value)| (y - HEADROOM..y).contains(&self.y(value.0)));
        let within = |from: f64, to: f64| {
            near.clone().filter(|(epoch, _)| (from..to).contains(&self.axis.at(*epoch))).count()
        };
        if within(0.0, 35.0) > within(65.0, 99.0) { ("98%", "end") } else { ("1%", "start") }
    }

    /// A path with an upright line for each epoch.
    fn grid(&self) -> String {
        (0..self.axis.epochs()).fold(String::new(), |mut path, epoch| {
            let _ = write!(path, "M{},0V{HEIGHT}", self.x(epoch));
            path
        })
    }
}

/// The values that get a line and a label: zero, the limit or the peak, and half of it, as far as they have room.
fn levels(measure: &Measure, plot: &Plot<'_>) -> Vec<f64> {
    let limit = measure.limit.as_ref().map(|limit| limit.value.0);
    let top =
        limit.filter(|limit| (plot.high / 2.0..=plot.high).contains(limit)).unwrap_or(plot.high);
    let half = Some(top / 2.0).filter(|half| measure.unit != Unit::Count || half.fract() == 0.0);
    let mut levels = vec![0.0];
    for value in [top, plot.high, plot.low].into_iter().chain(half) {
        if levels.iter().all(|level| (plot.y(*level) - plot.y(value)).abs() >= 24.0) {
            levels.push(value);
        }
    }
    levels
}

/// The course of a number in a table, hatched where it was not seen. `word` is a severity, or `ink`.
pub(super) fn sparkline(series: &Series, word: &str, axis: &Axis) -> Markup {
    let (width, height) = SPARK;
    let plot = Plot::new(axis, width, (2.0, height - 1.0), values(series));
    let mut unseen = gaps(series, axis);
    unseen.extend(&series.unseen);
    unseen.sort_unstable();
    html! {
        svg class="spark" width=(width) height=(height) aria-hidden="true" {
            @for (from, to) in axis.spans(unseen) {
                rect x=(percent(from)) width=(percent((to - from).max(2.0))) height=(height) fill="url(#hatch)" {}
            }
            @if axis.has_dots() { path d=(plot.area(series)) class=(word) fill=(colour(word)) opacity=".12" {} }
            path d=(plot.line(series)) class=(word) fill="none" stroke=(colour(word)) {}
            @if let Some((epoch, value)) = last(series) {
                circle cx=(plot.x(epoch)) cy=(plot.y(value.0)) r="2" class=(word) fill=(colour(word)) {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Amount, Axis, Plot, Series, gaps, values};

    fn series(runs: &[&[(usize, f64)]]) -> Series {
        let run =
            |run: &&[(usize, f64)]| run.iter().map(|(at, value)| (*at, Amount(*value))).collect();
        Series { runs: runs.iter().map(run).collect(), unseen: Vec::new() }
    }

    #[test]
    fn a_line_starts_from_zero_and_does_not_cross_a_gap() {
        let axis = Axis::of_steps(&[1, 1, 1, 1]);
        let series = series(&[&[(0, 50.0), (1, 100.0)], &[(3, 75.0)]]);
        let plot = Plot::new(&axis, 100.0, (0.0, 100.0), values(&series));
        assert_eq!(plot.line(&series), "M0,50 25,0h0M75,25h0");
        assert_eq!(plot.area(&series), "M0,50 25,0V100H0z");
        assert_eq!(gaps(&series, &axis), [[1, 3], [3, 4]]);
    }

    #[test]
    fn zeros_and_negative_values_stay_inside_the_plot() {
        let axis = Axis::of_steps(&[1]);
        for (points, line) in
            [([(0, 0.0), (1, 0.0)], "M0,10 10,10h0"), ([(0, -4.0), (1, 4.0)], "M0,10 10,0h0")]
        {
            let series = series(&[&points]);
            assert_eq!(Plot::new(&axis, 10.0, (0.0, 10.0), values(&series)).line(&series), line);
        }
    }
}
