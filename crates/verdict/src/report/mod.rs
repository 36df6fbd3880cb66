//! The report, version 1. Outputs render it and compute nothing.
//!
//! Fields are only added. Times are RFC 3339 in UTC with three decimals, and lists have a fixed order.
//! Apart from `inputs`, the `where` of problems and evidence, and saved documents that do not say where they
//! belong, nothing depends on the names of files or on how
//! recordings were split, concatenated or piped.
//!
//! `cargo xtask docs` makes `docs/report.schema.json` from these types. The comments here are the
//! descriptions there.

mod advice;
mod breakdown;
mod claim;
mod command;
mod coverage;
mod diagnosis;
mod digest;
mod finding;
mod heap;
mod logs;
mod measure;
mod overview;
mod phrase;
mod platform;
mod readiness;
mod saved;
mod sentence;
mod severity;
mod skipped;
mod source;
mod story;
mod subject;
mod system;
mod table;
mod unproven;
mod values;

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::intake;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use advice::{Family, Policy, Suggestion};
#[doc(hidden)]
pub use breakdown::{Breakdown, Contribution};
pub use claim::Advice;
pub use claim::{Certainty, Claim};
pub use command::{Command, Invocation};
#[doc(hidden)]
pub use coverage::is_gap;
pub use coverage::{BlindSpot, CheckTotals, CoverageGap, CoverageRow, Exception, Unknown, Unseen};
#[doc(hidden)]
pub use diagnosis::{CauseLink, Diagnosis, Precedent, Root, Trigger};
#[doc(hidden)]
pub use digest::digest;
pub use digest::fingerprint;
pub use finding::{Change, Closed, Evidence, Finding, Gap, Moment, Opened, VerdictRun};
#[doc(hidden)]
pub use heap::{HeapRow, HeapShare};
pub use logs::{LineCount, LogRow, UnknownLine};
#[doc(hidden)]
pub use measure::LimitStep;
pub use measure::{Amount, Contributor, Limit, Measure, Series, Unit};
pub use overview::EventRow;
pub use overview::{
    Event, Headline, Line, Mark, Pause, ServerHistory, ServerRun, ServiceHistory, ServiceRun,
};
#[doc(hidden)]
pub use phrase::Statement;
pub use phrase::{Phrase, Verb};
pub use platform::{Join, Placed, Platform, PodRow, PodRun};
#[doc(hidden)]
pub use readiness::Readiness;
pub use saved::Saved;
use saved::word::{self, Word};
pub use sentence::{Piece, Sentence};
pub use severity::Severity;
#[doc(hidden)]
pub use skipped::Skipped;
#[doc(hidden)]
pub use source::SourceCoverage;
pub use story::{Good, Step, Story};
pub use subject::Subject;
pub use system::{
    Link, LinkKind, Overview, Topology, TopologyCluster, TopologyLeaf, TopologyServer,
};
pub use table::{Flag, Rest, RowGroup, Table, TableRow, Tables};
pub use unproven::Unproven;
pub use values::{
    AccountValues, ConnectionValues, ConsumerValues, Replica, ServerValues, ServiceValues,
    StreamValues, Usage,
};

pub use intake::{FileState, Outcome};

/// Formats a time for a report.
pub fn rfc3339(time: Timestamp) -> String {
    format!("{time:.3}")
}

/// Groups consecutive epochs: first and last of each run.
pub fn runs(epochs: &BTreeSet<usize>) -> Vec<[usize; 2]> {
    let mut runs: Vec<[usize; 2]> = Vec::new();
    for epoch in epochs {
        match runs.last_mut() {
            Some(run) if run[1] + 1 == *epoch => run[1] = *epoch,
            _ => runs.push([*epoch, *epoch]),
        }
    }
    runs
}

/// The whole report.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Report {
    /// Always `nats-hindsight`.
    #[schemars(extend("const" = "nats-hindsight"))]
    #[serde(deserialize_with = "word::one")]
    pub report: Word,
    /// Version of this shape. The first number stays 1 as long as fields are only added.
    #[schemars(regex(pattern = r"^1\.[0-9]+$"))]
    #[serde(deserialize_with = "saved::version")]
    pub version: Word,
    /// Release of the tool.
    #[serde(deserialize_with = "word::one")]
    pub tool: Word,
    /// Digest of everything the checks declare.
    pub rules: String,
    /// All files and streams, whether they were read or not, sorted by digest, then path.
    pub inputs: Vec<Input>,
    /// One entry per system, sorted by label.
    pub systems: Vec<SystemReport>,
    /// Labels of the systems in the order in which to read them: worst first.
    #[serde(default)]
    pub worst_first: Vec<String>,
    /// Everything that was wrong with the input.
    pub problems: Vec<Problem>,
    /// Thresholds in force, by `CODE.key`.
    pub parameters: BTreeMap<String, String>,
    /// Configuration files used.
    pub config: Vec<ConfigUsed>,
}

impl Report {
    /// The version of the reports that this release writes.
    pub const VERSION: &'static str = "1.3";

    /// The findings whose id starts like this.
    pub fn findings_with(&self, start: &str) -> Vec<&Finding> {
        let all = self.systems.iter().flat_map(|system| &system.findings);
        all.filter(|finding| finding.id.starts_with(start)).collect()
    }

    /// The number of characters that tell all ids apart, at least four.
    pub fn id_length(&self) -> usize {
        let all = self.systems.iter().flat_map(|system| &system.findings);
        let mut ids: Vec<&str> = all.map(|finding| finding.id.as_str()).collect();
        ids.sort_unstable();
        ids.dedup();
        let shared = |pair: &[&str]| {
            let both = pair[0].bytes().zip(pair[1].bytes());
            both.take_while(|(a, b)| a == b).count()
        };
        ids.windows(2).map(|pair| shared(pair) + 1).max().unwrap_or(0).max(4)
    }
}

/// One file or stream, and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Input {
    /// `sha256:…` of its bytes.
    pub digest: String,
    /// Path as given, or as found in a given directory.
    pub path: String,
    /// `snapshot`, `archive` and so on.
    pub kind: String,
    /// What it was read as, or why it was not read.
    #[serde(flatten, deserialize_with = "saved::outcome")]
    pub outcome: Outcome,
    /// The files in it, if it is an archive of other inputs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub entries: Vec<Input>,
}

impl Input {
    /// The files that it stands for: those in it, at any depth, or else the input itself.
    pub fn files(&self) -> Vec<&Self> {
        let own = (self.kind != "bundle" || self.outcome.state != FileState::Read).then_some(self);
        own.into_iter().chain(self.entries.iter().flat_map(Self::files)).collect()
    }
}

impl From<&intake::Input> for Input {
    fn from(input: &intake::Input) -> Self {
        Self {
            digest: input.digest.clone(),
            path: input.path.clone(),
            kind: input.kind.to_owned(),
            outcome: input.outcome.clone(),
            entries: input.entries.iter().map(Self::from).collect(),
        }
    }
}

/// A configuration file that was used.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ConfigUsed {
    /// Path as given.
    pub path: String,
    /// `sha256:…` of its bytes.
    pub digest: String,
}

/// Something wrong with the input. Only the part that it names is lost.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Problem {
    /// Stable name of the kind of problem.
    pub kind: String,
    /// One sentence.
    pub text: String,
    /// File, and offset or line.
    #[serde(rename = "where", skip_serializing_if = "Option::is_none")]
    pub where_: Option<String>,
    /// UUID of the epoch concerned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<String>,
    /// Label of the system concerned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub system: Option<String>,
}

impl Problem {
    /// A problem with a system, or with the whole recording.
    #[doc(hidden)]
    pub fn new(kind: &str, text: String, system: Option<&str>) -> Self {
        let system = system.map(str::to_owned);
        Self { kind: kind.to_owned(), text, where_: None, epoch: None, system }
    }

    /// A problem that was met while reading the input.
    pub fn of_input(problem: &intake::Problem, system: Option<&str>) -> Self {
        Self {
            where_: problem.where_.clone(),
            epoch: problem.epoch.clone(),
            ..Self::new(problem.kind, problem.text.clone(), system)
        }
    }
}

/// Everything about one system.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct SystemReport {
    /// Label.
    pub system: String,
    /// What to know first.
    #[serde(default)]
    pub headline: Headline,
    /// The event of the headline from cause to effect, and what to do about it.
    #[serde(default)]
    pub story: Story,
    /// What started the trouble.
    #[doc(hidden)]
    #[serde(default)]
    pub diagnosis: Diagnosis,
    /// Findings in the order in which to read them.
    #[serde(default)]
    pub events: Vec<Event>,
    /// The kinds of evidence that were judged, and what each can show.
    #[doc(hidden)]
    #[serde(default)]
    pub sources: Vec<SourceCoverage>,
    /// Epochs in the order of the timeline.
    pub epochs: Vec<EpochRow>,
    /// Runs of the epochs that the report covers, if a time range leaves out others.
    /// Empty if the range contains no epoch of this system; absent if it leaves out none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub range: Option<Vec<[usize; 2]>>,
    /// The epochs that `--quick` left out of `epochs`; absent if all were read.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub skipped: Option<Skipped>,
    /// Findings, worst and newest first.
    pub findings: Vec<Finding>,
    /// Trouble that the input shows and cannot prove, the most severe first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unproven: Vec<Unproven>,
    /// Judgements that are missing, grouped by check.
    pub unknowns: Vec<Unknown>,
    /// The same judgements, grouped by what causes them to be missing; the cause of most comes first.
    #[serde(default)]
    pub blind: Vec<BlindSpot>,
    /// Findings that the configuration allows.
    pub exceptions: Vec<Exception>,
    /// Facts that were missing although a verdict was reached.
    pub unseen: Vec<Unseen>,
    /// How many judgements each selected check made.
    pub checks: Vec<CheckTotals>,
    /// What ran on each seat of a server, and when.
    #[serde(default)]
    pub servers: Vec<ServerHistory>,
    /// How many instances each service had, and when.
    #[serde(default)]
    pub services: Vec<ServiceHistory>,
    /// Unusually long steps between two epochs.
    #[serde(default)]
    pub pauses: Vec<Pause>,
    /// Requests to each endpoint, and how they went.
    pub coverage: Vec<CoverageRow>,
    /// The logs of its servers.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub logs: Vec<LogRow>,
    /// The most frequent warnings and errors in these logs that are of no known kind.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown_lines: Vec<UnknownLine>,
    /// The latest heap profile of each server, the largest heap first.
    #[doc(hidden)]
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub heaps: Vec<HeapRow>,
    /// What Kubernetes objects show of it; absent if the input has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub platform: Option<Platform>,
    /// The server by whose clock all times are, if only logs were read and their zone is not known. Such times are
    /// written as if that clock showed UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock: Option<String>,
    /// What the system consists of.
    #[serde(default)]
    pub overview: Overview,
    /// Its clusters, leaf nodes and links. Only in a report with figures.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "saved::figure")]
    pub topology: Option<Topology>,
    /// Its servers, streams and other parts, ranked. Only in a report with figures.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "saved::figure")]
    pub tables: Option<Tables>,
    /// The rows that the first incident with a resolved problem affected, in its worst epoch: at most 8 of each
    /// table, without series. Only in a report with figures.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "saved::figure")]
    pub worst_moment: Option<Tables>,
}

impl SystemReport {
    /// The time of the last epoch; empty if there is none.
    pub fn end(&self) -> &str {
        self.epochs.last().map_or("", |epoch| epoch.time.as_str())
    }

    /// Whether there is no recording, and slices of the logs stand for epochs.
    pub fn has_only_logs(&self) -> bool {
        self.epochs.first().is_some_and(|epoch| epoch.from.is_some())
    }

    /// Whether the input has nothing but Kubernetes objects. [`Self::has_only_logs`] is true then, too.
    pub fn has_only_platform(&self) -> bool {
        self.epochs.first().is_some_and(|epoch| epoch.from.as_deref() == Some("kubernetes"))
    }

    /// What follows a time to say on which clock it is.
    pub fn zone(&self) -> String {
        self.clock
            .as_ref()
            .map_or_else(|| "UTC".to_owned(), |server| format!("by the clock of {server}"))
    }
}

/// One epoch of a system.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct EpochRow {
    /// Position in the timeline, from 0.
    pub index: usize,
    /// UUID.
    pub uuid: String,
    /// Start; `1970-01-01T00:00:00.000Z` if `time_unknown` is true.
    #[serde(deserialize_with = "saved::time")]
    pub time: String,
    /// Whether no document of the epoch says when it was made.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub time_unknown: bool,
    /// `log` if it is a slice of the time that logs cover. It then ends at its `time`, and no collector made it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Id of the collector.
    pub collector: String,
    /// Whether the recording is whole and every request got all expected answers.
    pub complete: bool,
    /// Digest of the stored frames in order.
    pub digest: String,
}
