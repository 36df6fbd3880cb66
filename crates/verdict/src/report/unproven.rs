//! Trouble that the input shows and cannot prove.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::saved::word::{self, Word};
use super::sentence::Sentence;
use super::subject::Subject;

/// What a single moment or a rounded value shows but cannot prove, such as a stream without a leader. It is not a
/// finding: the verdict is `unknown`. It rules out an all-clear.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Unproven {
    /// Code of the check that would report it.
    #[serde(deserialize_with = "word::one")]
    pub code: Word,
    /// What the input shows.
    pub says: Sentence,
    /// What would prove it.
    pub proof: Sentence,
    /// The last epoch that shows it.
    pub epoch: usize,
    /// Number of subjects.
    pub count: usize,
    /// The first twenty of them.
    pub subjects: Vec<Subject>,
}
