//! One system as it was known at the end of one epoch, for comparisons.

use std::sync::OnceLock;

use nats_hindsight_model::intake::Intake;
use nats_hindsight_model::systems::System;

use super::by_subject::BySubject;
use super::judge::Job;
use super::numbers::Numbers;
use super::options::{Checks, Options, Request};
use super::{EngineError, Progress, logs, pool};
use crate::report::{Finding, SystemReport, fingerprint};

/// What each check has said of each subject.
#[doc(hidden)]
pub struct Verdicts {
    pub(super) checks: Checks,
    pub(super) numbers: Numbers,
    pub(super) intervals: Vec<BySubject>,
}

impl Verdicts {
    /// What the check of a finding says of its subject in the last epoch, whose index this is.
    pub fn on(&self, finding: &Finding, last: usize) -> Option<&'static str> {
        let check = self.checks.iter().position(|check| check.code == finding.code)?;
        verdict_on(finding, &self.intervals[check], &self.numbers, last)
    }
}

/// The finding may come from another recording.
pub(super) fn verdict_on(
    finding: &Finding,
    intervals: &BySubject,
    numbers: &Numbers,
    last: usize,
) -> Option<&'static str> {
    let is_same =
        |number| fingerprint(finding.code, numbers.subject(number)) == finding.fingerprint;
    intervals.iter().find(|(number, _)| is_same(*number))?.1.verdict_in(last)
}

/// Judges the first epochs of a system, with its logs and Kubernetes objects.
///
/// # Errors
/// If the threads cannot be started, or `progress` asks for no more.
#[doc(hidden)]
pub fn first_epochs(
    intake: &Intake,
    system: &System,
    count: usize,
    options: &Options,
    progress: &Progress<'_>,
) -> Result<(SystemReport, Verdicts), EngineError> {
    let logs = logs(intake, options.threads)?;
    let job = Job {
        intake,
        options,
        request: Request::default(),
        checks: &options.selected(),
        pool: &pool(options.threads)?,
        progress,
        configurations: OnceLock::new(),
        unread: &OnceLock::new(),
        logs: &|| &logs,
        // A quoted error has no time, so it is no part of an earlier moment.
        has_one_system: &|| false,
    };
    let judged = job.judge(system, count, &mut 0)?;
    Ok((judged.report, judged.last_verdicts))
}
