//! Reads time series as Prometheus and compatible stores write them. Nothing here knows what a metric means.
//!
//! | module | reads |
//! |---|---|
//! | `json` | replies of the query API and the export of `VictoriaMetrics`, as a stream |
//! | `text` | the exposition format of `/metrics` and `/federate` |
//! | `form` | the start of a file, to tell which of these it is |

mod form;
mod json;
#[cfg(test)]
mod tests;
mod text;
mod window;

use std::borrow::Cow;

pub use form::{is_panel_csv, json_start, unpacked};
pub use json::read_json;
pub use text::{read_text, without_samples};

/// Most series of one file.
pub const MAX_SERIES: u64 = 500_000;

/// Most samples of one file. Prometheus returns no more by default.
pub const MAX_SAMPLES: u64 = 50_000_000;

/// Most labels of one series.
const MAX_LABELS: usize = 256;

/// The time of a sample that has none.
pub const NO_TIME: i64 = 0;

/// The label that holds the name of the metric.
pub const NAME: &str = "__name__";

/// One value of a series.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Sample {
    /// Milliseconds since 1970, or [`NO_TIME`].
    pub time: i64,
    pub value: f64,
}

/// The labels of a series, sorted by name. As in Prometheus, an empty label is the same as none.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Labels<'a>(Vec<(Cow<'a, str>, Cow<'a, str>)>);

impl<'a> Labels<'a> {
    pub fn get(&self, name: &str) -> Option<&str> {
        self.iter().find(|(label, _)| *label == name).map(|(_, value)| value)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (&**name, &**value))
    }

    fn add(&mut self, name: Cow<'a, str>, value: Cow<'a, str>) -> Option<()> {
        if !value.is_empty() {
            let at = self.0.partition_point(|(other, _)| *other < name);
            self.0.insert(at, (name, value));
        }
        (self.0.len() <= MAX_LABELS).then_some(())
    }
}

/// Takes the series of a file.
pub trait Receiver {
    /// Whether the samples of a series are worth parsing. It may be asked more than once.
    fn wants(&mut self, labels: &Labels<'_>) -> bool;
    /// Takes a wanted series. It has samples, their times ascend, and their values are finite.
    fn take(&mut self, labels: &Labels<'_>, samples: &[Sample]);
}

/// Why a file does not hold all that was asked for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shortfall {
    /// The store answered with an error of this type.
    Refused(String),
    /// The store warned that the result may be incomplete.
    Partial,
    /// The file ends early, or is damaged after this many bytes.
    Damaged(u64),
    /// A text holds a series twice, and nothing tells the scrapes apart.
    Repeated,
    /// It has more than [`MAX_SERIES`] or [`MAX_SAMPLES`].
    Limit,
}

/// What a file held.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// All series, wanted or not.
    pub series: u64,
    /// The samples of the wanted ones.
    pub samples: u64,
    pub shortfall: Option<Shortfall>,
}

impl Summary {
    /// Passes a series on, unless it exceeds a limit.
    fn deliver(&mut self, labels: &Labels<'_>, samples: &mut Vec<Sample>, to: &mut dyn Receiver) {
        /// The year 9000, which leaves room for arithmetic.
        const LATEST: i64 = 221_845_392_000_000;
        // Stale markers arrive as NaN.
        samples.retain(|sample| sample.value.is_finite() && (0..LATEST).contains(&sample.time));
        if !samples.is_sorted_by(|a, b| a.time < b.time) {
            samples.sort_by_key(|sample| sample.time);
            samples.dedup_by_key(|sample| sample.time);
        }
        self.series += 1;
        self.samples += samples.len() as u64;
        if self.series > MAX_SERIES || self.samples > MAX_SAMPLES {
            self.shortfall = Some(Shortfall::Limit);
        } else if !samples.is_empty() {
            to.take(labels, samples);
        }
    }
}

#[expect(clippy::cast_possible_truncation, reason = "it saturates, and such times are dropped")]
fn milliseconds(number: f64) -> i64 {
    (number + 0.5) as i64
}
