//! The verdicts of the checks on a recording, in a form that a case can compare with a table.

use std::collections::BTreeMap;

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::engine::{self, Options, VerdictRow};
use nats_hindsight_analyzer::releases::Release;
use nats_hindsight_analyzer::report::{
    BlindSpot, Change, Finding, Problem, Report, Subject, Unknown,
};
use nats_hindsight_analyzer::settings::{Setting, Settings};
use nats_hindsight_analyzer::{Analysis, registry};
use nats_hindsight_model::intake::Intake;
use serde_json::Value;

use crate::recording::Recording;

/// The judgement of a recording.
#[derive(Debug)]
pub struct Judged {
    /// The report.
    pub report: Report,
    /// Every verdict.
    pub log: Vec<VerdictRow>,
    /// The checks that ran.
    pub checks: Vec<&'static Check>,
}

/// Thresholds in milliseconds, as `CODE.key`.
pub type Thresholds<'a> = &'a [(&'a str, i64)];

/// Thresholds as arguments of `hindsight analyze`.
pub fn as_arguments(thresholds: Thresholds<'_>) -> Vec<String> {
    let set = |(name, millis): &(&str, i64)| ["--set".to_owned(), format!("{name}={millis}ms")];
    thresholds.iter().flat_map(set).collect()
}

/// The checks that have tests in code. All others have only cases, so tests in code need not run
/// them, and a new check changes nothing there.
pub const TESTED_IN_CODE: [&str; 10] = [
    "HINT_001",
    "HINT_002",
    "HINT_003",
    "HINT_004",
    "SERVER_002",
    "SERVICE_001",
    "SERVICE_002",
    "SKEW_001",
    "SKEW_002",
    "SKEW_003",
];

/// Judges a recording by the checks that are [`TESTED_IN_CODE`], with the default settings but for
/// some thresholds.
pub fn judge(recording: &Recording, thresholds: Thresholds<'_>) -> Judged {
    judge_with(recording, settings(thresholds))
}

/// Judges a recording by some checks.
///
/// # Panics
/// If there is no such check, or the engine cannot start its threads.
pub fn judge_by(codes: &[&str], recording: &Recording, settings: Settings) -> Judged {
    let check = |code: &&str| match registry::find(code) {
        Ok(check) => check,
        Err(similar) => panic!("there is no check {code}; similar: {similar:?}"),
    };
    let checks = codes.iter().map(check).collect();
    judge_opened(&recording.open(), Options { checks, settings, ..Options::default() })
}

/// Settings with these thresholds, and defaults otherwise.
///
/// # Panics
/// If a threshold is not named `CODE.key`.
pub fn settings(thresholds: Thresholds<'_>) -> Settings {
    let mut settings = Settings::default();
    for (name, millis) in thresholds {
        let Some((code, key)) = name.split_once('.') else { panic!("{name} is no threshold") };
        settings.thresholds.insert((code.to_owned(), key.to_owned()), Setting::Duration(*millis));
    }
    settings
}

/// Judges a recording by the checks that are [`TESTED_IN_CODE`].
pub fn judge_with(recording: &Recording, settings: Settings) -> Judged {
    judge_by(&TESTED_IN_CODE, recording, settings)
}

/// Judges a recording by all checks.
pub fn judge_by_all(recording: &Recording) -> Judged {
    judge_opened(&recording.open(), Options::default())
}

/// Judges an open recording.
///
/// # Panics
/// If the engine cannot start its threads.
pub fn judge_opened(intake: &Intake, options: Options) -> Judged {
    judge_move(intake, options, None)
}

/// The same with a target release.
pub(crate) fn judge_move(intake: &Intake, options: Options, target: Option<Release>) -> Judged {
    // Recordings here are small, and tests already run in parallel.
    let options = Options { threads: Some(1), keep_verdicts: true, ..options };
    let checks = options.checks.clone();
    match Analysis::from(options).with_target_release(target).outcome(intake) {
        Ok(engine::Outcome { report, verdicts: mut log, .. }) => {
            log.sort();
            Judged { report, log, checks }
        }
        Err(error) => panic!("{error}"),
    }
}

/// Name of a subject as the tests write it: `A`, `A/a1`, `APP/orders`.
pub fn subject_name(subject: &Subject) -> String {
    match subject {
        Subject::Cluster { cluster } => cluster.to_string(),
        Subject::Server { cluster, server } => format!("{cluster}/{server}"),
        Subject::LeafNode { leaf } => leaf.to_string(),
        Subject::Service { account_id, service, .. } => format!("{account_id}/{service}"),
        Subject::User { account_id, user_id, .. } => format!("{account_id}/{user_id}"),
        Subject::Gateway { cluster, remote } => format!("{cluster}>{remote}"),
        Subject::Stream { account_id, stream, .. } => format!("{account_id}/{stream}"),
        Subject::Consumer { account_id, stream, consumer, .. } => {
            format!("{account_id}/{stream}/{consumer}")
        }
        Subject::Account { account_id, .. } => account_id.to_string(),
        Subject::MetaGroup { domain } => format!("meta group {domain}").trim_end().to_owned(),
        Subject::Workload { workload } => workload.to_string(),
        Subject::Other => String::new(),
    }
}

/// First epoch of a finding, the good epoch before it, and the epoch and manner of its end.
pub type Span = (usize, Option<usize>, Option<(usize, &'static str)>);

/// When a finding was open.
///
/// # Panics
/// If it has no good epoch before it and yet claims to know when it began.
pub fn span(finding: &Finding) -> Span {
    let last_ok = finding.opened.last_ok.as_ref().map(|moment| moment.epoch);
    assert_eq!(finding.opened.at_or_before, last_ok.is_none());
    (finding.opened.moment.epoch, last_ok, closed(finding))
}

/// When and how a finding closed.
pub fn closed(finding: &Finding) -> Option<(usize, &'static str)> {
    finding.closed.as_ref().map(|closed| (closed.moment.epoch, closed.how))
}

/// How a finding changed: epoch, severity, and the text of one of its key fields.
pub fn changes<'a>(finding: &'a Finding, key: &str) -> Vec<(usize, &'a str, &'a str)> {
    let text = |change: &'a Change| change.face.get(key).and_then(Value::as_str);
    let changes = finding.changes.iter();
    changes
        .map(|change| {
            let text = text(change).unwrap_or_default();
            (change.moment.epoch, change.severity.as_str(), text)
        })
        .collect()
}

/// The blind spots of one group of unknowns. The report counts those of all checks together.
fn blind_spots(unknown: &Unknown) -> Vec<BlindSpot> {
    let epochs: usize = unknown.epochs.iter().map(|[from, to]| to - from + 1).sum();
    let spot = |by: Option<&Subject>| BlindSpot {
        reason: unknown.reason,
        by: by.cloned(),
        text: unknown.text.clone(),
        cure: unknown.cure.clone(),
        epochs: unknown.epochs.clone(),
        checks: vec![unknown.code],
        judgements: unknown.count * epochs,
        count: unknown.count,
        subjects: unknown.subjects.clone(),
    };
    if unknown.hides.is_empty() {
        return vec![spot(None)];
    }
    unknown.hides.iter().map(|by| spot(Some(by))).collect()
}

/// Kind of a subject as checks declare it: `cluster`, `leaf node`.
pub fn subject_kind(subject: &Subject) -> &'static str {
    subject.kind()
}

/// The entries of one check.
fn of_check<T: Clone>(all: &[T], is_own: impl Fn(&&T) -> bool) -> Vec<T> {
    all.iter().filter(is_own).cloned().collect()
}

impl Judged {
    /// The parts of the report that each check wrote, as reports of their own. They leave out
    /// coverage and problems, which belong to no single check.
    pub fn parts(&self) -> BTreeMap<&'static str, Report> {
        let mut common = self.report.clone();
        common.problems.clear();
        for system in &mut common.systems {
            system.findings.clear();
            system.unknowns.clear();
            system.blind.clear();
            system.exceptions.clear();
            system.unseen.clear();
            system.unproven.clear();
            system.checks.clear();
            system.coverage.clear();
        }
        self.checks
            .iter()
            .map(|check| (check.code, self.part(common.clone(), check.code)))
            .collect()
    }

    /// Fills in what one check wrote.
    fn part(&self, common: Report, code: &str) -> Report {
        let mut part = common;
        part.parameters.retain(|key, _| key.starts_with(&format!("{code}.")));
        for (part, whole) in part.systems.iter_mut().zip(&self.report.systems) {
            part.findings = of_check(&whole.findings, |finding| finding.code == code);
            part.unknowns = of_check(&whole.unknowns, |unknown| unknown.code == code);
            part.blind = part.unknowns.iter().flat_map(blind_spots).collect();
            part.exceptions = of_check(&whole.exceptions, |exception| exception.code == code);
            part.unseen = of_check(&whole.unseen, |unseen| unseen.code == code);
            part.unproven = of_check(&whole.unproven, |unproven| unproven.code == code);
            part.checks = of_check(&whole.checks, |totals| totals.code == code);
        }
        part
    }

    /// The verdicts of each check.
    pub fn log_by_check(&self) -> BTreeMap<&'static str, Vec<&VerdictRow>> {
        let mut all: BTreeMap<&'static str, Vec<&VerdictRow>> = BTreeMap::new();
        for row in &self.log {
            all.entry(row.code).or_default().push(row);
        }
        all
    }

    fn assert_ran(&self, code: &str) {
        let ran = self.checks.iter().any(|check| check.code == code);
        assert!(ran, "{code} did not run: name it in `judge_by`");
    }

    /// Verdicts of one check on one subject, one word per epoch: `ok`, `finding`,
    /// `unknown(reason)`, `not_applicable`, or `-` without a verdict.
    ///
    /// # Panics
    /// If the check did not run.
    pub fn verdicts(&self, code: &str, subject: &str) -> Vec<String> {
        self.assert_ran(code);
        let epochs: usize = self.report.systems.iter().map(|system| system.epochs.len()).sum();
        let mut words = vec!["-".to_owned(); epochs];
        for row in self.log.iter().filter(|r| r.code == code && subject_name(&r.subject) == subject)
        {
            words[row.epoch] = match row.reason {
                Some(reason) => format!("{}({reason})", row.verdict),
                None => row.verdict.to_owned(),
            };
        }
        words
    }

    /// Names of the blind spots that keep a check from judging in an epoch.
    pub fn hidden_by(&self, code: &str, epoch: usize) -> Vec<String> {
        let unknowns = self.report.systems.iter().flat_map(|system| &system.unknowns);
        let here = unknowns.filter(|unknown| {
            let mut epochs = unknown.epochs.iter();
            unknown.code == code && epochs.any(|[from, to]| (*from..=*to).contains(&epoch))
        });
        here.flat_map(|unknown| unknown.hides.iter().map(subject_name)).collect()
    }

    /// Names of all subjects with a verdict of this check.
    pub fn subjects(&self, code: &str) -> Vec<String> {
        let mut names: Vec<String> =
            self.log.iter().filter(|r| r.code == code).map(|r| subject_name(&r.subject)).collect();
        names.sort();
        names.dedup();
        names
    }

    /// Findings of one check on one subject, in the order in which they opened.
    ///
    /// # Panics
    /// If the check did not run.
    pub fn findings(&self, code: &str, subject: &str) -> Vec<&Finding> {
        self.assert_ran(code);
        let mut findings: Vec<&Finding> = self
            .report
            .systems
            .iter()
            .flat_map(|system| &system.findings)
            .filter(|finding| finding.code == code && subject_name(&finding.subject) == subject)
            .collect();
        findings.sort_by_key(|finding| finding.opened.moment.epoch);
        findings
    }

    /// The only finding of one check on one subject.
    ///
    /// # Panics
    /// If there is none, or more than one.
    pub fn finding(&self, code: &str, subject: &str) -> &Finding {
        let findings = self.findings(code, subject);
        assert_eq!(findings.len(), 1, "{code} on {subject}: {findings:#?}");
        findings[0]
    }

    /// All findings, as (code, subject).
    pub fn all_findings(&self) -> Vec<(String, String)> {
        let all = self.report.systems.iter().flat_map(|system| &system.findings);
        let mut all: Vec<(String, String)> =
            all.map(|f| (f.code.to_owned(), subject_name(&f.subject))).collect();
        all.sort();
        all
    }

    /// Problems of one kind.
    pub fn problems(&self, kind: &str) -> Vec<&Problem> {
        self.report.problems.iter().filter(|problem| problem.kind == kind).collect()
    }
}
