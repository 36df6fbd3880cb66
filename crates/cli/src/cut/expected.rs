//! Decides whether the report of a cut shows the same findings as that of its input.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::report::{Finding, Report, Severity, Subject};

use super::findings;

/// What a finding is about. Unlike its id, this does not depend on the epochs and logs around it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Topic {
    code: &'static str,
    subject: Subject,
}

impl Topic {
    fn of(finding: &Finding) -> Self {
        Self { code: finding.code, subject: finding.subject.clone() }
    }
}

/// What a cut must preserve of a finding.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Signature {
    topic: Topic,
    severity: Severity,
    kind: String,
    pod_reason: String,
    causes: BTreeSet<Topic>,
}

impl Signature {
    fn of(finding: &Finding, report: &Report) -> Self {
        Self {
            topic: Topic::of(finding),
            severity: finding.worst_severity,
            kind: finding.details["kind"].to_string(),
            pod_reason: finding.details["platform"]["reason"].to_string(),
            causes: causes(finding, report).map(Topic::of).collect(),
        }
    }
}

/// The findings that explain one.
pub(super) fn causes<'a>(
    finding: &'a Finding,
    report: &'a Report,
) -> impl Iterator<Item = &'a Finding> {
    let ids = finding.explained_by.iter().chain(&finding.also_explained_by);
    ids.filter_map(|id| findings(report).find(|cause| cause.id == *id))
}

/// Whether the reader of a report is told the same, including counts and durations. What is ongoing must stay so,
/// but a past event may be the last thing in a cut.
fn reads_alike(one: &Finding, other: &Finding) -> bool {
    one.says == other.says
        && one.severity == other.severity
        && (other.is_current() || !one.is_current())
        && one.sure.level == other.sure.level
        && one.opened.moment.at == other.opened.moment.at
}

/// The findings that a cut has to show, and the report that they are from.
pub(super) struct Expected<'a> {
    pub(super) report: &'a Report,
    pub(super) findings: Vec<&'a Finding>,
}

/// How another report compares.
pub(super) struct Comparison<'a, 'b> {
    /// The expected findings that it lacks, or has with another severity or cause.
    pub(super) lost: Vec<&'a Finding>,
    /// Its counterparts of the others.
    pub(super) kept: Expected<'b>,
    is_reworded: bool,
}

impl<'a> Expected<'a> {
    pub(super) fn compare<'b>(&self, report: &'b Report) -> Comparison<'a, 'b> {
        let mut unmatched: BTreeMap<Signature, Vec<&Finding>> = BTreeMap::new();
        for finding in findings(report) {
            unmatched.entry(Signature::of(finding, report)).or_default().push(finding);
        }
        let kept = Expected { report, findings: Vec::new() };
        let mut result = Comparison { lost: Vec::new(), kept, is_reworded: false };
        for finding in &self.findings {
            let similar = unmatched.entry(Signature::of(finding, self.report)).or_default();
            if similar.is_empty() {
                result.lost.push(finding);
                continue;
            }
            let alike = similar.iter().position(|other| reads_alike(finding, other));
            result.is_reworded |= alike.is_none();
            result.kept.findings.push(similar.remove(alike.unwrap_or(0)));
        }
        result
    }

    /// Whether less evidence still gives the findings word for word. It must not raise a false alarm either, as when
    /// a restart looks like a crash without the lines of the shutdown.
    pub(super) fn is_met_by(&self, report: &Report) -> bool {
        let mut worst: BTreeMap<Topic, Severity> = BTreeMap::new();
        for finding in findings(self.report) {
            let known = worst.entry(Topic::of(finding)).or_insert(Severity::Info);
            *known = finding.worst_severity.max(*known);
        }
        let is_known = |it: &Finding| {
            it.worst_severity <= worst.get(&Topic::of(it)).copied().unwrap_or(Severity::Info)
        };
        let comparison = self.compare(report);
        comparison.lost.is_empty() && !comparison.is_reworded && findings(report).all(is_known)
    }
}
