//! Makes findings for the report from intervals.

use std::collections::BTreeMap;

use serde_json::Value;

use super::intervals::{Interval, Intervals};
use crate::aliases;
use crate::check::Check;
use crate::report::{
    Change, Evidence, Finding, Moment, Opened, Sentence, Severity, Subject, VerdictRun, digest,
    fingerprint,
};
use crate::verdict::{Claim, Fact};

/// Most facts in one finding.
pub(super) const MAX_EVIDENCE: usize = 50;

/// Most runs of verdicts in one finding. A subject that flaps has many findings, and each lists the
/// verdicts of all epochs.
const MAX_RUNS: usize = 200;

/// The epochs that findings are about.
pub(super) struct Epochs<'a> {
    /// How many there are.
    pub(super) count: usize,
    /// The UUID of each in which a finding opened.
    pub(super) uuid: &'a dyn Fn(usize) -> Option<&'a str>,
}

/// The findings of one check about one subject.
pub(super) fn findings(
    intervals: Intervals,
    check: &'static Check,
    subject: &Subject,
    epochs: &Epochs<'_>,
) -> Vec<Finding> {
    let (intervals, verdicts) = intervals.finish();
    let verdicts = over_all_epochs(verdicts, epochs.count);
    let fingerprint = fingerprint(check.code, subject);
    let finding = |(flaps, Interval { open, closed }): (usize, Interval)| {
        let opening = open.opened.moment.epoch;
        let last_seen = open.last_seen.epoch;
        let facts = open.draft.evidence;
        Finding {
            code: check.code,
            slug: check.slug,
            aliases: aliases::of(check.code),
            severity: open.severity,
            category: check.category,
            subject: subject.clone(),
            title: check.title,
            says: Sentence::default(),
            first_said: None,
            first_claim: Some(open.first_claim),
            summary: open.draft.summary,
            sure: open.draft.claim.certainty(0),
            steps: Vec::new(),
            commands: Vec::new(),
            why: None,
            measure: None,
            momentary: open.draft.claim.is_event(),
            explained_by: None,
            also_explained_by: Vec::new(),
            told_by: None,
            claim: open.draft.claim,
            clock: None,
            opened: open.opened,
            last_seen: open.last_seen,
            closed,
            verdicts: around(&verdicts, opening),
            gaps: open.gaps,
            flaps,
            changes: open.changes,
            details: open.draft.details,
            omitted: facts.len().saturating_sub(MAX_EVIDENCE),
            evidence: facts
                .into_iter()
                .take(MAX_EVIDENCE)
                .map(|fact| evidence(fact, last_seen))
                .collect(),
            worst_severity: open.worst,
            id: digest(&[&fingerprint, (epochs.uuid)(opening).unwrap_or_default()]),
            fingerprint: fingerprint.clone(),
        }
    };
    intervals.into_iter().map(finding).collect()
}

/// The first paragraph of that section on the page of a check.
pub(super) fn why_it_matters(page: &str) -> Option<String> {
    let (_, section) = page.split_once("## Why it matters")?;
    let lines = section.trim_start().lines().take_while(|line| !line.trim().is_empty());
    Some(lines.map(str::trim).collect::<Vec<_>>().join(" "))
}

fn evidence(fact: Fact, epoch: usize) -> Evidence {
    Evidence {
        name: fact.name.to_owned(),
        value: fact.value,
        epoch: fact.epoch.unwrap_or(epoch),
        endpoint: fact.endpoint,
        source: fact.source,
        path: fact.path,
        where_: None,
    }
}

/// Extends the runs so that they cover every epoch. If the check gave no verdict on the subject in an
/// epoch, the previous run goes on. Before the first verdict and after the last one, nothing was judged.
fn over_all_epochs(mut runs: Vec<VerdictRun>, epochs: usize) -> Vec<VerdictRun> {
    for at in 1..runs.len() {
        runs[at - 1].1 = runs[at].0 - 1;
    }
    if let Some(first) = runs.first().map(|run| run.0).filter(|first| *first > 0) {
        runs.insert(0, VerdictRun(0, first - 1, "not_judged"));
    }
    if let Some(last) = runs.last().map(|run| run.1).filter(|last| last + 1 < epochs) {
        runs.push(VerdictRun(last + 1, epochs - 1, "not_judged"));
    }
    runs
}

/// The runs nearest to an epoch. If there are too many, one run on each side stands for the others.
pub(super) fn around(runs: &[VerdictRun], epoch: usize) -> Vec<VerdictRun> {
    let at = runs.partition_point(|run| run.1 < epoch);
    let from = at.saturating_sub(MAX_RUNS / 2);
    let to = runs.len().min(from + MAX_RUNS);
    let omitted =
        |runs: &[VerdictRun]| Some(VerdictRun(runs.first()?.0, runs.last()?.1, "omitted"));
    let (before, after) = (omitted(&runs[..from]), omitted(&runs[to..]));
    before.into_iter().chain(runs[from..to].iter().copied()).chain(after).collect()
}

/// What a check found in a log or in Kubernetes objects, and not in epochs.
pub(super) struct Outside {
    pub(super) subject: Subject,
    pub(super) kind: &'static str,
    pub(super) severity: Severity,
    pub(super) claim: Claim,
    pub(super) details: Value,
    pub(super) evidence: Vec<Evidence>,
    pub(super) opened: Moment,
    pub(super) last_seen: Moment,
    pub(super) verdicts: Vec<VerdictRun>,
}

/// An open finding without its id.
pub(super) fn of_outside(check: &'static Check, outside: Outside, with_figures: bool) -> Finding {
    let Outside { subject, kind, severity, claim, details, evidence, opened, last_seen, verdicts } =
        outside;
    Finding {
        code: check.code,
        slug: check.slug,
        aliases: aliases::of(check.code),
        severity,
        category: check.category,
        fingerprint: fingerprint(check.code, &subject),
        subject,
        title: check.title,
        says: Sentence::default(),
        first_said: None,
        first_claim: Some(Box::new(claim.clone())),
        summary: String::new(),
        sure: claim.certainty(0),
        steps: Vec::new(),
        commands: Vec::new(),
        why: why_it_matters(check.page).filter(|_| with_figures),
        measure: None,
        momentary: claim.is_event(),
        explained_by: None,
        also_explained_by: Vec::new(),
        told_by: None,
        claim,
        clock: None,
        verdicts,
        gaps: Vec::new(),
        flaps: 0,
        changes: vec![Change {
            moment: opened.clone(),
            severity,
            face: BTreeMap::from([("kind", kind.into())]),
        }],
        opened: Opened { moment: opened, last_ok: None, last_good: None, at_or_before: false },
        last_seen,
        closed: None,
        details,
        evidence,
        omitted: 0,
        worst_severity: severity,
        id: String::new(),
    }
}
