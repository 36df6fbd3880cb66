//! The epochs of a recording that a quick answer leaves out.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Sentence, SystemReport};

/// How many epochs `--quick` did not read. Nothing is known about them.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Skipped {
    /// Those before the first epoch that was read.
    pub earlier: usize,
    /// Those between the first and the last epoch that were read.
    pub between: usize,
    /// Those after the last epoch that was read.
    pub later: usize,
    /// Which epochs were read and which were not, in a sentence.
    pub says: Sentence,
}

impl SystemReport {
    /// Whether the recording goes on after the last epoch that was read.
    #[doc(hidden)]
    pub fn ends_early(&self) -> bool {
        self.skipped.as_ref().is_some_and(|skipped| skipped.later > 0)
    }
}
