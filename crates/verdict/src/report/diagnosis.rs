//! What started the trouble: triggers, and the links from causes to effects.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Invocation, Readiness, Sentence, Subject, saved};
use crate::internal::Trouble;

/// The causes of the findings of a system. An id is that of a finding or of a trigger.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct Diagnosis {
    /// What the event of the headline began with; null if there is none.
    pub root: Option<Root>,
    /// The triggers that have to do with a finding, and the latest other changes, in order.
    pub triggers: Vec<Trigger>,
    /// Causes with a path to their effects, in the right order in time.
    pub links: Vec<CauseLink>,
    /// Changes shortly before a problem, to which nothing but the time ties them.
    pub precedents: Vec<Precedent>,
    /// Ids of the warnings and critical findings that were there all along and did not get worse.
    pub background: Vec<String>,
    /// Whether the system can move to the release of `--target-release`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub upgrade: Option<Readiness>,
}

/// A finding or a trigger as a cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct Root {
    /// Its id.
    pub id: String,
    /// Its class, as `docs/causes.md` lists them.
    #[schemars(with = "String")]
    pub kind: Trouble,
    /// What it is about.
    pub subjects: Vec<Subject>,
    /// What happened, in a clause.
    pub says: Sentence,
}

/// Something that happened and is no finding, such as a rollout, a step in a rate or a cut link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct Trigger {
    #[serde(flatten)]
    pub what: Root,
    /// What shows it; may be empty.
    pub detail: Sentence,
    /// Whether it is planned work, whose expected effects are info.
    pub planned: bool,
    /// The last time at which it had not begun, if one is known.
    #[serde(
        default,
        skip_serializing_if = "Option::is_none",
        deserialize_with = "saved::exact_time"
    )]
    pub after: Option<String>,
    /// The time by which it had begun.
    #[serde(deserialize_with = "saved::time")]
    pub by: String,
    /// The time by which it was over; absent if nothing shows an end.
    #[serde(
        default,
        skip_serializing_if = "Option::is_none",
        deserialize_with = "saved::exact_time"
    )]
    pub until: Option<String>,
    /// The most messages that a consumer was behind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backlog: Option<u64>,
    /// What to do first if it is the root.
    #[serde(rename = "do")]
    pub step: Sentence,
    /// The command of that step.
    pub command: Invocation,
}

/// One step of a chain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct CauseLink {
    /// Id of the cause.
    pub cause: String,
    /// Id of the effect.
    pub effect: String,
    /// Where the cause lies as seen from the effect, such as `its stream`.
    pub relation: String,
    /// Whether the effect is the same fact as a check saw it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub restates: bool,
}

/// A change shortly before the onset of a problem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[doc(hidden)]
pub struct Precedent {
    /// The change.
    pub change: Root,
    /// Id of the root of the problem.
    pub before: String,
    /// Milliseconds between the first signs of the two; 0 if the same epoch shows both first.
    pub ms: i64,
}
