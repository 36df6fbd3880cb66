//! The overview of a system: the headline, its findings as events, and what ran when.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::advice::Suggestion;
use super::claim::Certainty;
use super::finding::Moment;
use super::saved::word::{self, Word};
use super::sentence::Sentence;
use super::severity::Severity;

/// What to know first about a system.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Headline {
    /// The first line: the cause of the worst event and then its effects, together with what `caveat` says.
    pub says: Sentence,
    /// Known servers that are missing at the end, and large parts of the system that could not be
    /// checked. Empty if there are none: only then is a report without findings an all-clear.
    #[serde(default)]
    pub caveat: Sentence,
    /// The next event, and how many more there are.
    pub also: Sentence,
    /// Severity of what it says; null if nothing is wrong.
    pub severity: Option<Severity>,
    /// Whether no epoch shows that it is over. `since` says whether the last epoch still has it.
    pub open: bool,
    /// When it began, and whether it is over.
    pub since: Sentence,
    /// How sure it is; null if nothing is wrong.
    pub sure: Option<Certainty>,
    /// The first step.
    #[serde(rename = "do")]
    pub first_step: Sentence,
    /// What the recording does not show and could change the answer, one sentence each.
    pub not_seen: Vec<Sentence>,
    /// Whether all epochs are complete, no judgement is missing, and there is no `caveat` and no `range`.
    /// Only then nothing wrong is good news.
    pub complete: bool,
    /// What was recorded.
    pub looked_at: Sentence,
    /// How much was judged.
    pub judged: Sentence,
}

impl Headline {
    /// How `says` begins if it is an all-clear.
    pub const ALL_CLEAR: &'static str = "No problems found";
}

/// Findings with one cause. Read events in their order, and the lines of an event in theirs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Event {
    /// Id of the finding that explains the others.
    pub root: String,
    /// Ids of findings that read alike, such as those of all services of a lost server. The first
    /// of each row stands for it.
    pub rows: Vec<Vec<String>>,
    /// What to show for each row.
    pub lines: Vec<Line>,
    /// How many of the first rows are causes; the others are effects.
    #[serde(default = "one_cause")]
    pub causes: usize,
}

/// Before version 1.2, the first row of an event was its only cause.
const fn one_cause() -> usize {
    1
}

/// A row of an event, as outputs lay it out.
pub struct EventRow<'a> {
    /// Ids of its findings.
    pub ids: &'a [String],
    /// What it says.
    pub line: &'a Line,
    /// Whether it stands below its cause.
    pub is_effect: bool,
}

impl Line {
    /// Whether the last epoch has its findings.
    pub fn is_current(&self) -> bool {
        self.open && self.last_seen.is_none()
    }
}

impl Event {
    /// Its causes, and then its effects.
    pub fn each_row(&self) -> impl Iterator<Item = EventRow<'_>> {
        let rows = self.rows.iter().zip(&self.lines).enumerate();
        rows.map(|(at, (ids, line))| EventRow { ids, line, is_effect: at >= self.causes })
    }
}

/// A row of an event: findings that say the same of their subjects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Line {
    /// One sentence about all of them.
    pub says: Sentence,
    /// Code of their check.
    #[serde(deserialize_with = "word::one")]
    pub code: Word,
    /// Severity at the end if open, else the worst it had.
    pub severity: Severity,
    /// Whether no epoch shows that it is over.
    pub open: bool,
    /// Whether it happened at one moment, like a restart, instead of lasting.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub momentary: bool,
    /// When it was last seen, if it is open and the last epoch could not judge it; otherwise null.
    pub last_seen: Option<Moment>,
    /// How often it happened to each subject; 1 if that differs.
    pub times: usize,
    /// When it last began. If that was at several times, this is the first of them.
    pub since: Moment,
    /// The last good epoch before that; null if it may have begun at any earlier time.
    pub last_good: Option<Moment>,
    /// When it last ended.
    pub until: Option<Moment>,
    /// What is known of each epoch: the worst of all subjects.
    pub marks: Vec<Mark>,
    /// Present if its findings only say what could be better.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<Suggestion>,
}

/// Epochs of which the same is known: first epoch, last epoch, and `critical`, `warning`, `info`,
/// `unknown` or `ok` (also if there was nothing to judge).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Mark(pub usize, pub usize, #[serde(deserialize_with = "word::one")] pub Word);

/// What happened to a server, by its seat.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServerHistory {
    /// Name of its cluster.
    pub cluster: String,
    /// Its name.
    pub server: String,
    /// Epochs in which nothing changed.
    pub runs: Vec<ServerRun>,
}

/// Epochs in which a server did not change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServerRun {
    /// First epoch.
    pub from: usize,
    /// Last epoch.
    pub to: usize,
    /// `seen`, `silent` (peers or the collector expect it) or `gone`.
    #[serde(deserialize_with = "word::one")]
    pub state: Word,
    /// Version, if it was seen.
    pub version: Option<String>,
    /// Number of its process, from 1. A restart adds one.
    pub process: usize,
}

/// What happened to a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServiceHistory {
    /// Account, by name if one is known.
    pub account: String,
    /// Name of the service.
    pub service: String,
    /// Epochs in which nothing changed.
    pub runs: Vec<ServiceRun>,
}

/// Epochs in which the instances of a service did not change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServiceRun {
    /// First epoch.
    pub from: usize,
    /// Last epoch.
    pub to: usize,
    /// `seen`, `silent` (listed but not answering), `none` or `unknown`.
    #[serde(deserialize_with = "word::one")]
    pub state: Word,
    /// Number of instances by version; an empty version if replies do not have it.
    pub instances: BTreeMap<String, usize>,
}

/// A step between two epochs that is much longer than the others. Nothing is known of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Pause {
    /// The last epoch before it.
    pub after: usize,
    /// The first epoch after it.
    pub before: usize,
    /// Its length in milliseconds.
    pub ms: i64,
}
