//! Links findings to the findings that explain them.

use std::collections::BTreeMap;

use nats_hindsight_model::order::IntoMap as _;

use crate::registry::Rules;
use crate::report::{Finding, Subject};

/// Positions of findings, by check and subject.
type Places<'a> = BTreeMap<(&'a str, &'a Subject), Vec<usize>>;

/// Sets `explained_by` where the claim of a finding names its cause, and `told_by` where another
/// check already reports the same.
pub(super) fn link(findings: &mut [Finding]) {
    let mut places = Places::new();
    for (at, finding) in findings.iter().enumerate() {
        places.entry((finding.code, &finding.subject)).or_default().push(at);
    }
    let told_by: BTreeMap<&str, &[&str]> =
        Rules::default().checks().iter().map(|check| (check.code, check.told_by())).into_map();
    let links: Vec<(Option<String>, Option<String>)> = findings
        .iter()
        .map(|finding| {
            let find =
                |code: &str, subject| at_that_time(findings, &places, finding, (code, subject));
            let mut causes = finding.claim.causes().iter();
            let cause = causes.find_map(|(code, subject)| find(code, subject));
            let told = told_by.get(finding.code).copied().unwrap_or_default().iter();
            (cause, told.copied().find_map(|code| find(code, &finding.subject)))
        })
        .collect();
    for (finding, (cause, told)) in findings.iter_mut().zip(links) {
        finding.explained_by = cause;
        finding.told_by = told;
    }
}

/// The id of the last finding of a check and subject that lasted at the same time as another one.
fn at_that_time(
    findings: &[Finding],
    places: &Places<'_>,
    finding: &Finding,
    of: (&str, &Subject),
) -> Option<String> {
    let candidates = places.get(&of)?.iter().map(|at| &findings[*at]);
    let overlapping = candidates.filter(|other| other.id != finding.id && overlap(finding, other));
    overlapping.max_by_key(|other| other.opened.moment.epoch).map(|other| other.id.clone())
}

/// Whether the brackets of two findings overlap.
fn overlap(a: &Finding, b: &Finding) -> bool {
    let (a, b) = (bracket(a), bracket(b));
    a.0 <= b.1 && b.0 <= a.1
}

/// The earliest epoch in which a finding may have begun, and the last one in which it may have
/// lasted.
fn bracket(finding: &Finding) -> (usize, usize) {
    let good = finding.opened.last_good.as_ref().map_or(0, |good| good.epoch);
    (good, finding.closed.as_ref().map_or(usize::MAX, |closed| closed.moment.epoch))
}
