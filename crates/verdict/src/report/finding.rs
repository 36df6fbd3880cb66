//! Findings: when each began and ended, how it changed, and its evidence.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::claim::{Certainty, Claim};
use super::command::Invocation;
use super::diagnosis::Root;
use super::measure::Measure;
use super::saved;
use super::saved::word::{self, Word};
use super::sentence::Sentence;
use super::severity::Severity;
use super::subject::Subject;
use crate::internal::{Role, Trouble};
use crate::verdict::Why;

/// An interval of epochs in which a check found something wrong with a subject.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    /// Code of the check.
    #[serde(deserialize_with = "word::one")]
    pub code: Word,
    /// Slug of the check.
    #[serde(deserialize_with = "word::one")]
    pub slug: Word,
    /// Codes of other tools for what the check reports, such as `nats-audit:SERVER_008`.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "word::list")]
    pub aliases: Vec<Word>,
    /// Severity at the end of the interval.
    pub severity: Severity,
    /// Category of the check.
    #[serde(deserialize_with = "word::one")]
    pub category: Word,
    /// Its class of trouble, as `docs/causes.md` lists them; absent if its check declares none.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Trouble::is_other")]
    #[schemars(with = "String")]
    pub trouble: Trouble,
    /// The role of its check: `data_loss`, `advice`, `risk` or `advisory`; absent for an ordinary fault.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Role::is_fault")]
    #[schemars(with = "String")]
    pub role: Role,
    /// The cluster, server, service or user it is about.
    pub subject: Subject,
    /// Title of the check.
    #[serde(deserialize_with = "word::title")]
    pub title: Word,
    /// The finding in one short sentence, in the past if it is over.
    #[serde(default)]
    pub says: Sentence,
    /// What it said when it opened, in the present; absent if that is `says`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_said: Option<Sentence>,
    /// The finding in one sentence, which may say more.
    pub summary: String,
    /// How sure it is.
    #[serde(default = "Certainty::unstated")]
    pub sure: Certainty,
    /// What to do, the first step first.
    #[serde(rename = "do", default)]
    pub steps: Vec<Sentence>,
    /// The command of each step of `do`.
    #[serde(default)]
    pub commands: Vec<Invocation>,
    /// Why it matters, from the page of the check. Backticks enclose code. Only in a report with figures.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// The number that the check judges, over time. Only in a report with figures.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "saved::figure")]
    pub measure: Option<Measure>,
    /// Whether it happened at one moment, like a restart, instead of lasting.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub momentary: bool,
    /// Id of the finding that explains this one, such as the loss of its server.
    pub explained_by: Option<String>,
    /// Ids of further findings that share the blame with it, such as the loss of a second server.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also_explained_by: Vec<String>,
    /// The finding or trigger at the beginning of its chain of causes.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub root_cause: Option<Root>,
    /// The time by which its symptom had begun, if that was before it opened.
    #[doc(hidden)]
    #[serde(
        default,
        skip_serializing_if = "Option::is_none",
        deserialize_with = "saved::exact_time"
    )]
    pub onset: Option<String>,
    /// Whether it is more than info, was there all along, and did not get worse.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub background: bool,
    /// Id of the finding of another check that says the same.
    pub told_by: Option<String>,
    /// The server by whose clock its exact times are, if that clock cannot be compared with the others of the system.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock: Option<String>,
    /// When it began.
    pub opened: Opened,
    /// Last epoch in which it was seen.
    pub last_seen: Moment,
    /// When and how it ended; null if no epoch shows an end. Only if `last_seen` is the last epoch
    /// is it known to be still so.
    pub closed: Option<Closed>,
    /// Verdicts of the check on this subject in all epochs, with equal ones in a row as one run.
    #[serde(default)]
    pub verdicts: Vec<VerdictRun>,
    /// Epochs of the interval that could not be judged, and steps without a recording.
    pub gaps: Vec<Gap>,
    /// Number of earlier findings of this check about the same subject.
    pub flaps: usize,
    /// How it looked when it began, and each time its severity or key fields changed.
    pub changes: Vec<Change>,
    /// Fields of the check; its page describes them.
    #[schemars(with = "BTreeMap<String, Value>")]
    pub details: Value,
    /// The facts behind it.
    pub evidence: Vec<Evidence>,
    /// Number of facts left out, beyond the first fifty.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub omitted: usize,
    /// Worst severity it ever had.
    pub worst_severity: Severity,
    /// Digest of code and subject.
    pub fingerprint: String,
    /// Digest of fingerprint and opening epoch.
    pub id: String,
    /// What its sentences are made from.
    #[serde(skip, default = "Claim::unstated")]
    pub claim: Claim,
}

impl Finding {
    /// Whether the last epoch has the finding. One that is not closed may only have been out of sight
    /// since [`Self::last_seen`].
    pub fn is_current(&self) -> bool {
        // A log may end before the epoch that its last line counts for.
        let is_seen = |run: &VerdictRun| {
            run.1 == self.last_seen.epoch && (self.last_seen.at.is_none() || run.2 == "finding")
        };
        self.closed.is_none() && self.verdicts.last().is_none_or(is_seen)
    }

    /// The epoch by which it had begun. An event may add up what happened in several epochs in a row.
    #[doc(hidden)]
    pub const fn began_by(&self) -> &Moment {
        if self.momentary && self.opened.moment.at.is_none() {
            &self.last_seen
        } else {
            &self.opened.moment
        }
    }

    /// Severity at the end while it is open, else the worst it had.
    #[doc(hidden)]
    pub fn weight(&self) -> Severity {
        if self.closed.is_none() { self.severity } else { self.worst_severity }
    }

    /// Severity in one of its epochs.
    pub fn severity_at(&self, epoch: usize) -> Severity {
        let until = self.changes.partition_point(|change| change.moment.epoch <= epoch);
        self.changes[..until].last().map_or(self.severity, |change| change.severity)
    }

    /// What findings of one event have in common, such as all services of a server that was lost.
    /// `group` and `lasting_at_least_s` mean the same in the details of every check.
    pub fn group(&self) -> Option<&Value> {
        self.details.get("group").filter(|group| group.is_object())
    }

    /// How long it has lasted for certain, if the check knows of a time before the first epoch.
    pub fn lasting_at_least_ms(&self) -> Option<i64> {
        let seconds = self.details.get("lasting_at_least_s")?.as_i64()?;
        Some(seconds.saturating_mul(1_000))
    }

    /// All details but the duration.
    pub fn details_without_duration(&self) -> Map<String, Value> {
        let mut details = self.details.as_object().cloned().unwrap_or_default();
        details.remove("lasting_s");
        details.remove("lasting_at_least_s");
        details
    }
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(count: &usize) -> bool {
    *count == 0
}

/// When a finding began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Opened {
    /// First epoch with the finding.
    #[serde(flatten)]
    pub moment: Moment,
    /// The previous epoch, if its verdict was `ok`. The finding began between the two.
    pub last_ok: Option<Moment>,
    /// The last epoch before it with the verdict `ok`, also if others lie between.
    pub last_good: Option<Moment>,
    /// Whether it may have begun at any earlier time, because the previous epoch was not judged `ok`.
    pub at_or_before: bool,
}

/// When and how a finding ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Closed {
    /// First epoch without the finding.
    #[serde(flatten)]
    pub moment: Moment,
    /// `cured` or `ended`.
    #[serde(deserialize_with = "word::one")]
    pub how: Word,
    /// The previous epoch, if it had the finding. The finding ended between the two.
    pub last_bad: Option<Moment>,
    /// What ended it, in words; left out for a plain cure.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub because: String,
}

/// A point of the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Moment {
    /// Index of the epoch.
    pub epoch: usize,
    /// Start of that epoch.
    #[serde(deserialize_with = "saved::time")]
    pub time: String,
    /// The exact time, if a server log gives it. The epoch is then the first one that is not earlier, or else the last.
    #[serde(
        default,
        skip_serializing_if = "Option::is_none",
        deserialize_with = "saved::exact_time"
    )]
    pub at: Option<String>,
}

impl Moment {
    /// The exact time if it is known, and else the start of the epoch.
    pub fn when(&self) -> &str {
        self.at.as_ref().unwrap_or(&self.time)
    }
}

/// Equal verdicts in a row: first epoch, last epoch, and `ok`, `finding`, `unknown`,
/// `not_applicable`, `not_judged` (the check gave no verdict on the subject) or `omitted` (more than
/// the two hundred runs around the finding).
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
pub struct VerdictRun(pub usize, pub usize, #[serde(deserialize_with = "word::one")] pub Word);

/// Epochs of an open finding that could not be judged, or a step in which nothing was recorded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Gap {
    /// First epoch that could not be judged, or the last epoch before the step.
    pub from: usize,
    /// Last epoch that could not be judged, or the first epoch after the step.
    pub to: usize,
    /// Stable name of the reason; `not_recorded` for a step.
    pub reason: String,
}

impl Gap {
    /// The reason in one sentence.
    pub fn text(&self) -> &str {
        Why::by_name(&self.reason).map_or(&self.reason, |why| why.text())
    }
}

/// What a finding looked like from an epoch on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Change {
    /// Epoch of the change.
    #[serde(flatten)]
    pub moment: Moment,
    /// Severity from this epoch on.
    pub severity: Severity,
    /// The key fields of the finding from this epoch on.
    #[serde(deserialize_with = "word::fields")]
    pub face: BTreeMap<Word, Value>,
}

/// A recorded value that a finding rests on. `docs/reports.md` says how to find it in the recording.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Evidence {
    /// Name of the fact.
    pub name: String,
    /// Its value as recorded; null if nothing is at the path.
    pub value: Value,
    /// Epoch that recorded it.
    pub epoch: usize,
    /// Endpoint that was asked, or `LOG` for a line of a server log.
    pub endpoint: String,
    /// The server or service instance that answered, or that was asked.
    pub source: String,
    /// Path to the value; `file:line` in a log.
    pub path: String,
    /// `file:line` of the value, if it is from a log, a saved reply or output of the `nats` tool.
    #[serde(rename = "where", skip_serializing_if = "Option::is_none")]
    pub where_: Option<String>,
}
