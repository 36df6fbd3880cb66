//! The story of a system: one event from cause to effect, and what to do about it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::command::Invocation;
use super::sentence::Sentence;

/// What happened, in whole sentences without ids, codes or epochs. A part that does not apply is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Story {
    /// What the event of the headline began with.
    pub cause: Sentence,
    /// When that was; empty if the input shows only one moment.
    pub began: Sentence,
    /// What followed from it.
    pub effect: Sentence,
    /// What the message that it began with means, and its usual causes.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Sentence::is_empty")]
    pub means: Sentence,
    /// What applications felt, and for how long.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Sentence::is_empty")]
    pub impact: Sentence,
    /// What changed shortly before it, without a link to it.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Sentence::is_empty")]
    pub changed: Sentence,
    /// What was wrong all along, if the event is new.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Sentence::is_empty")]
    pub background: Sentence,
    /// What happened independently of it.
    pub also: Sentence,
    /// The state of the event at the end of the recording.
    pub at_end: Sentence,
    /// Why the cause is not certain; empty if servers report it.
    pub doubt: Sentence,
    /// What checks confirmed, if there is no warning and nothing critical.
    pub good: Vec<Good>,
    /// Facts that are no finding but worth knowing.
    pub notes: Vec<Sentence>,
    /// The replies that the event rests on, such as `varz and jsz of a3`.
    pub sources: Sentence,
    /// What to do, in order: at most three steps. The command of the first only reads.
    pub steps: Vec<Step>,
}

/// A part of the system whose checks passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Good {
    /// The part, such as `Replicas`.
    pub topic: String,
    /// What holds for it.
    pub says: Sentence,
}

/// A step of the story.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Step {
    /// What to do.
    pub says: Sentence,
    /// Its command.
    #[serde(flatten)]
    pub run: Invocation,
    /// Id of the finding that it is about; null if it is about the input.
    pub finding: Option<String>,
}
