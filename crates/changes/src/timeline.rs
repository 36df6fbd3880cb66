//! What happened along a recording, in order.

use jiff::Timestamp;
use nats_hindsight_analyzer::Analysis;
use nats_hindsight_analyzer::engine::{self, Outcome, Progress};
use nats_hindsight_analyzer::report::{Finding, Sentence, SystemReport};
use nats_hindsight_analyzer::words::duration_ms;
use nats_hindsight_export::ExportError;
use nats_hindsight_model::intake::Intake;
use schemars::JsonSchema;
use serde::Serialize;

use crate::{Change, logged, pods};

/// Something that happened.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct Happened {
    /// The first epoch that shows it. It happened between that one and the one before. A server log gives
    /// the exact time instead.
    #[schemars(with = "String", extend("format" = "date-time"))]
    pub time: Timestamp,
    /// Label of the system.
    pub system: String,
    /// What happened, in one sentence.
    pub says: Sentence,
    /// More about it.
    #[serde(flatten)]
    pub what: Kind,
}

/// What kind of thing happened.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum Kind {
    /// A value changed, or something appeared or disappeared.
    Change(Change),
    /// A finding began.
    Opened {
        /// Id of the finding.
        finding: String,
        /// Code of the check.
        code: &'static str,
        /// Its worst severity.
        severity: &'static str,
        /// Whether it happened at one moment, like a restart. Its closing entry then tells a reader nothing.
        momentary: bool,
        /// Id of the finding of another check that says the same.
        told_by: Option<String>,
    },
    /// A finding ended.
    Closed {
        /// Id of the finding.
        finding: String,
        /// Code of the check.
        code: &'static str,
        /// `cured` or `ended`.
        how: &'static str,
    },
    /// Nothing was recorded for unusually long.
    Pause,
    /// A server logged a start, an end, a reload or an election.
    Logged {
        /// The kind of the line, as `docs/log-lines.md` names it.
        kind: &'static str,
        /// The server that logged it.
        server: String,
        /// `file:line`.
        #[serde(rename = "where")]
        place: String,
        /// The server by whose clock its time is; null if that is UTC.
        clock: Option<String>,
    },
    /// The container of a server or a service started or ended, by the clock of its node.
    Pod {
        /// `namespace/name`.
        pod: String,
        /// Why it ended, such as `OOMKilled`; null for a start.
        reason: Option<String>,
        /// Its exit code; null for a start.
        exit_code: Option<i64>,
    },
}

impl Kind {
    const fn rank(&self) -> u8 {
        match self {
            Self::Pause => 0,
            Self::Change(_) | Self::Logged { .. } | Self::Pod { .. } => 1,
            Self::Opened { .. } => 2,
            Self::Closed { .. } => 3,
        }
    }
}

/// Everything that happened in a recording, in order.
///
/// # Errors
/// If the threads cannot be started, or `progress` asks for no more.
pub fn timeline(
    intake: &Intake,
    judging: engine::Options,
    progress: &Progress<'_>,
) -> Result<Vec<Happened>, ExportError> {
    let threads = judging.threads;
    let outcome = Analysis::from(judging).with_changes().with_progress(progress).outcome(intake)?;
    let report = &outcome.report;
    let mut all: Vec<Happened> = report.systems.iter().flat_map(of_report).collect();
    all.extend(report.systems.iter().flat_map(pods::of));
    all.extend(engine::logs(intake, threads)?.iter().flat_map(logged::of));
    all.extend(of_changes(&outcome));
    // What changed comes before what it led to.
    all.sort_by(|a, b| (a.time, &a.system, a.what.rank()).cmp(&(b.time, &b.system, b.what.rank())));
    Ok(all)
}

/// Everything that changed in a recording, in order, without findings.
///
/// # Errors
/// If the threads cannot be started, or `progress` asks for no more.
pub fn changes(
    intake: &Intake,
    judging: engine::Options,
    progress: &Progress<'_>,
) -> Result<Vec<Happened>, ExportError> {
    let unjudged = Analysis::from(engine::Options { checks: Vec::new(), ..judging });
    Ok(of_changes(&unjudged.with_changes().with_progress(progress).outcome(intake)?))
}

/// The changes that an analysis listed, in order.
#[doc(hidden)]
pub fn of_changes(outcome: &Outcome) -> Vec<Happened> {
    let mut all = Vec::new();
    for (system, changes) in &outcome.changes {
        all.extend(changes.iter().map(|one| Happened {
            time: one.time,
            system: system.clone(),
            says: one.change.says(),
            what: Kind::Change(one.change.clone()),
        }));
    }
    all.sort_by_key(|one| one.time);
    all
}

/// What the report says of a system, with the moments.
fn of_report(system: &SystemReport) -> Vec<Happened> {
    let at = |time: &str, says: Sentence, what: Kind| {
        Some(Happened { time: time.parse().ok()?, system: system.system.clone(), says, what })
    };
    let opened = |finding: &Finding| {
        let (code, severity) = (finding.code, finding.worst_severity.as_str());
        let momentary = finding.momentary;
        let what = Kind::Opened {
            finding: finding.id.clone(),
            code,
            severity,
            momentary,
            told_by: finding.told_by.clone(),
        };
        at(
            finding.opened.moment.when(),
            finding.first_said.as_ref().unwrap_or(&finding.says).clone(),
            what,
        )
    };
    let closed = |finding: &Finding| {
        let closed = finding.closed.as_ref()?;
        let (code, how) = (finding.code, closed.how);
        let what = Kind::Closed { finding: finding.id.clone(), code, how };
        at(closed.moment.when(), finding.says.clone(), what)
    };
    let pause = |pause: &nats_hindsight_analyzer::report::Pause| {
        let says = format!("nothing was recorded for {}", duration_ms(pause.ms));
        at(&system.epochs.get(pause.before)?.time, Sentence::from(says.as_str()), Kind::Pause)
    };
    let findings = system.findings.iter();
    let all = findings.clone().filter_map(opened).chain(findings.filter_map(closed));
    all.chain(system.pauses.iter().filter_map(pause)).collect()
}
