//! Turns a report into an exit code.

use nats_hindsight_analyzer::report::{FileState, Finding, Input, Report, Severity, SystemReport};

use crate::sources;

/// The outcome of an analysis. If several apply, the first one counts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// Nothing could be judged.
    NotJudged(String),
    /// There is a finding at or above the severity of `--fail-on`.
    Findings,
    /// Coverage was required and is incomplete.
    Incomplete(String),
    /// None of the above.
    Passed,
}

impl Outcome {
    /// Evaluates a report. `severity` is `None` if findings do not count. `coverage` is `None` if it is
    /// not required, else the codes of the checks that the user named.
    pub(super) fn from_report(
        report: &Report,
        severity: Option<Severity>,
        open_only: bool,
        coverage: Option<&[&str]>,
    ) -> Self {
        if let Some(message) = not_judged(report) {
            return Self::NotJudged(message);
        }
        if severity.is_some_and(|severity| has_findings(report, severity, open_only)) {
            return Self::Findings;
        }
        if report.systems.iter().all(SystemReport::lacks_nats) {
            return Self::NotJudged(
                "found only Kubernetes objects; add a recording, an archive or server logs".into(),
            );
        }
        let missing = |named| {
            report
                .systems
                .iter()
                .find_map(|system| incomplete(system, named))
                .or_else(|| unread(report))
        };
        coverage.and_then(missing).map_or(Self::Passed, Self::Incomplete)
    }

    pub(super) fn code(&self) -> u8 {
        match self {
            Self::Passed => 0,
            Self::Findings => 1,
            Self::NotJudged(_) => 3,
            Self::Incomplete(_) => 4,
        }
    }

    /// The message for standard error. Findings need none: the report shows them.
    pub(super) fn message(&self) -> Option<&str> {
        match self {
            Self::NotJudged(message) | Self::Incomplete(message) => Some(message),
            Self::Findings | Self::Passed => None,
        }
    }
}

fn not_judged(report: &Report) -> Option<String> {
    if report.systems.iter().all(|system| system.epochs.is_empty()) {
        let problems = report.problems.len();
        return Some(sources::no_epoch(report.inputs.len() + problems).to_owned());
    }
    let evaluated = report
        .systems
        .iter()
        .flat_map(|system| &system.checks)
        .any(|check| check.ok + check.finding + check.not_applicable > 0);
    let shows_trouble = report.systems.iter().any(|system| {
        !system.unproven.is_empty() || system.lacks_state() || !system.logs.is_empty()
    });
    (!evaluated && !shows_trouble).then(|| {
        "no check had enough data; the report says what is missing and how to record it".into()
    })
}

fn has_findings(report: &Report, severity: Severity, open_only: bool) -> bool {
    let mut findings = report.systems.iter().flat_map(|system| &system.findings);
    findings.any(|finding| fails(finding, severity, open_only))
}

/// Whether a finding makes the exit code 1.
pub(super) fn fails(finding: &Finding, severity: Severity, open_only: bool) -> bool {
    if open_only {
        finding.closed.is_none() && finding.severity >= severity
    } else {
        finding.worst_severity >= severity
    }
}

/// A file with evidence that was not read whole.
fn unread(report: &Report) -> Option<String> {
    let mut files = report.inputs.iter().flat_map(Input::files);
    let file = files
        .find(|file| matches!(file.outcome.state, FileState::NotRead | FileState::PartlyRead))?;
    Some(format!("--require-coverage: {} was not read whole: {}", file.path, file.outcome))
}

/// What was asked for and is missing. For a check that the user named, all that it lacks counts.
fn incomplete(system: &SystemReport, named: &[&str]) -> Option<String> {
    if system.lacks_state() {
        return Some(format!(
            "--require-coverage: there are only {} of {}, and most checks need a recording",
            system.source_names(),
            system.system
        ));
    }
    if let Some(epoch) = system.epochs.iter().find(|epoch| !epoch.complete) {
        return Some(format!(
            "--require-coverage: epoch {} of {} is incomplete",
            epoch.index, system.system
        ));
    }
    let last = system.epochs.last()?.index;
    let mut unknowns =
        system.unknowns.iter().filter(|unknown| unknown.is_gap() || named.contains(&unknown.code));
    let blind = unknowns
        .find(|unknown| unknown.epochs.iter().any(|[from, to]| (*from..=*to).contains(&last)))?;
    Some(format!(
        "--require-coverage: {} cannot judge the last epoch of {}: {}",
        blind.code, system.system, blind.text
    ))
}
