//! Whether a system can move to another release.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Sentence;

/// The answer to `--target-release`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct Readiness {
    /// The release, with its patch number.
    pub target: String,
    /// `ready`, `blocked`, or `unknown` if nothing that could be checked blocks the move.
    pub answer: String,
    /// The answer in words.
    pub says: Sentence,
    /// What else the move does.
    pub notes: Vec<Sentence>,
    /// What could not be checked.
    pub gaps: Vec<Sentence>,
}
