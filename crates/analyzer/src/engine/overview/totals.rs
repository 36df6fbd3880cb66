//! How much was recorded and how much was checked, for the full report.

use crate::report::{CheckTotals, Sentence, Subject, SystemReport};
use crate::words::count;

/// Most checks that are named because they had nothing to check.
const IDLE: usize = 3;

pub(super) fn looked_at(report: &SystemReport, assets: &[Subject]) -> Sentence {
    if let Some(source) = report.sources.first().filter(|source| !source.shows_state) {
        return source.extent.as_str().into();
    }
    let of_kind = |kind: &str| {
        let number = assets.iter().filter(|subject| subject.kind() == kind).count();
        (number > 0).then(|| count(number, kind, &format!("{kind}s")))
    };
    let mut parts: Vec<String> = ["stream", "consumer"].into_iter().filter_map(of_kind).collect();
    if parts.is_empty() {
        parts.push(count(report.servers.len(), "server", "servers"));
    }
    if !report.services.is_empty() {
        parts.push(count(report.services.len(), "service", "services"));
    }
    let epochs = count(report.epochs.len(), "epoch", "epochs");
    format!("{} in {epochs}", parts.join(" and ")).into()
}

pub(super) fn judged(report: &SystemReport) -> Sentence {
    let total = |of: fn(&CheckTotals) -> usize| -> usize { report.checks.iter().map(of).sum() };
    let (ok, finding) = (total(|check| check.ok), total(|check| check.finding));
    let busy = report.checks.iter().filter(|check| check.subjects > 0).count();
    let verdicts = count(ok + finding, "verdict", "verdicts");
    let mut text = format!("{verdicts} by {}", count(busy, "check", "checks"));
    if finding > 0 {
        text = format!("{text}, {finding} of them findings");
    }
    let why = report.blind.iter().find(|blind| blind.is_gap());
    if let (missing @ 1.., Some(why)) = (missing(report), why) {
        text = format!("{text}. {missing} more lacked data, mostly because {}", why.text);
    }
    let idle: Vec<&str> =
        report.checks.iter().filter(|check| check.subjects == 0).map(|check| check.code).collect();
    match idle.as_slice() {
        [] => text.into(),
        others if report.lacks_state() => format!(
            "{text}. The {} decide nothing for {} checks",
            report.source_names(),
            others.len()
        )
        .into(),
        few if few.len() <= IDLE => {
            format!("{text}. {} had nothing to check", few.join(", ")).into()
        }
        many => format!("{text}. {} checks had nothing to check", many.len()).into(),
    }
}

/// The checks that ran, if most of the built-in ones did not: `SERVER_003`, or `12 of 114 checks`.
pub(super) fn selection(report: &SystemReport) -> Option<String> {
    let all = crate::registry::all().len();
    match report.checks.as_slice() {
        ran if ran.len() * 2 >= all => None,
        [only] => Some(only.code.to_owned()),
        ran => Some(format!("{} of {all} checks", ran.len())),
    }
}

/// Verdicts that lack something that was asked for.
pub(super) fn missing(report: &SystemReport) -> usize {
    let gaps = report.unknowns.iter().filter(|unknown| unknown.is_gap());
    let epochs = |runs: &[[usize; 2]]| runs.iter().map(|[from, to]| to - from + 1).sum::<usize>();
    gaps.map(|unknown| unknown.count * epochs(&unknown.epochs)).sum()
}
