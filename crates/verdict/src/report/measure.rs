//! Numbers over time.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize, Serializer};

use super::sentence::Sentence;
use super::subject::Subject;
use crate::words::{bytes, duration_ms, number};

/// A number in its base unit. It is written without a fraction if it has none.
#[derive(Clone, Copy, Debug, Default, PartialEq, PartialOrd, Deserialize, JsonSchema)]
pub struct Amount(pub f64);

impl Amount {
    /// The number rounded down, within the range of `u64`.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the cast saturates"
    )]
    pub fn whole(self) -> u64 {
        self.0 as u64
    }
}

impl Serialize for Amount {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.0.fract() == 0.0 && self.0 >= 0.0 {
            serializer.serialize_u64(self.whole())
        } else {
            serializer.serialize_f64(self.0)
        }
    }
}

/// The base unit of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Unit {
    /// Things that are counted.
    Count,
    /// Bytes.
    Bytes,
    /// Nanoseconds.
    Nanoseconds,
    /// Percent.
    Percent,
    /// Things that are counted, per second.
    PerSecond,
}

impl Unit {
    /// A number of this unit in words: `6,000`, `977 KiB`, `29 ms`, `95 %`, `2.5/s`.
    pub fn words(self, amount: Amount) -> String {
        let sign = if amount.0 < 0.0 { "-" } else { "" };
        let size = Amount(amount.0.abs());
        let whole = size.whole();
        let plain = || {
            if size.0 < 10.0 && size.0.fract() >= 0.05 {
                format!("{:.1}", size.0)
            } else {
                number(whole)
            }
        };
        let text = match self {
            Self::Count => plain(),
            Self::Bytes => bytes(whole),
            Self::Nanoseconds if (1..1_000_000).contains(&whole) => format!("{} µs", whole / 1_000),
            Self::Nanoseconds => duration_ms(i64::try_from(whole / 1_000_000).unwrap_or(i64::MAX)),
            Self::Percent => format!("{whole} %"),
            Self::PerSecond => format!("{}/s", plain()),
        };
        format!("{sign}{text}")
    }
}

/// A number over time. A long series is thinned to the least and the greatest value of each stretch of epochs, so no
/// peak is lost.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Series {
    /// Lines of points, each an epoch and a value. Nothing is known between two lines.
    pub runs: Vec<Vec<(usize, Amount)>>,
    /// First and last epoch of each stretch in which at least one epoch has no value.
    pub unseen: Vec<[usize; 2]>,
}

/// The number that a finding is about.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Measure {
    /// What is measured, such as `file storage`.
    pub name: String,
    /// Its unit.
    pub unit: Unit,
    /// The last value that was seen.
    pub last: Amount,
    /// The change per second between the last two values; null if there is only one.
    pub per_second: Option<Amount>,
    /// What it is held against.
    pub limit: Option<Limit>,
    /// The limits that it had, in order, at most the last 32; absent if the limit never changed.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub limit_steps: Vec<LimitStep>,
    /// Its values over time.
    pub series: Series,
    /// What `contributors` are, such as `Largest streams`; empty if there are none.
    pub contributors_title: String,
    /// The largest parts of it, at most three.
    pub contributors: Vec<Contributor>,
}

/// A limit of the server, or a threshold of a check.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Limit {
    /// Name of the setting, such as `max_file_store`, or `threshold`.
    pub setting: String,
    /// Its value, in the unit of the measure.
    pub value: Amount,
}

/// The limit of a measure from an epoch on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct LimitStep {
    /// The first epoch that shows it.
    pub epoch: usize,
    /// The limit; null if there was none.
    pub limit: Option<Limit>,
}

/// A part of a measured number.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Contributor {
    /// Its name.
    pub says: Sentence,
    /// The same as a subject; null for a connection.
    pub subject: Option<Subject>,
    /// Its share, in the unit of the measure.
    pub value: Amount,
}
