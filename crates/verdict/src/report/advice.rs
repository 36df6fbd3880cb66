//! What a row of advice adds to its sentence: the gain, and who is concerned.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::sentence::Sentence;

/// A row of findings that only say what could be better.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct Suggestion {
    /// The sum of `gain` in the details of its findings; null if they state none.
    pub gain: Option<u64>,
    /// The unit of that sum, as `gain_unit` in the details; empty without a gain.
    pub gain_unit: String,
    /// The gain in words.
    pub gains: Sentence,
    /// The largest families among the names of its subjects, if the row is a group.
    pub families: Vec<Family>,
    /// The families, and then the other names with the highest gain, in words.
    pub which: Sentence,
    /// Present if nearly all subjects of an account, stream or cluster have it.
    pub policy: Option<Policy>,
}

/// Names that differ only in numbers and ids.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct Family {
    /// The name with `*` for these.
    pub name: String,
    /// Number of subjects.
    pub count: usize,
}

/// Advice that applies to at least 90 % of ten or more subjects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct Policy {
    /// Number of subjects that were judged in the last epoch.
    pub judged: usize,
    /// The names of those that do not have it.
    pub exceptions: Vec<String>,
}
