//! The advice of a system as all formats of `hindsight advise` list it.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_analyzer::internal::Role;
use nats_hindsight_analyzer::registry;
use nats_hindsight_analyzer::report::{
    Event, Finding, Sentence, Severity, Step, SystemReport, Unknown,
};
use nats_hindsight_analyzer::words::count;

use crate::overview::whole;

/// The reasons for which a longer recording would let a check judge.
const TOO_SHORT: [&str; 2] = ["history_short", "first_epoch"];

/// One thing that could be better.
pub(crate) struct Item<'a> {
    pub(crate) says: Sentence,
    pub(crate) code: &'a str,
    /// Labels with their sentences.
    pub(crate) parts: Vec<(&'static str, Sentence)>,
    /// The steps for the subject with the highest gain.
    pub(crate) steps: Vec<Step>,
}

/// The advice that still applies at the end, in the order of the report.
pub(crate) fn suggestions(system: &SystemReport) -> Vec<Item<'_>> {
    let findings: BTreeMap<&str, &Finding> =
        system.findings.iter().map(|finding| (finding.id.as_str(), finding)).collect();
    let events =
        system.events.iter().filter(|event| event.lines.iter().all(|line| line.advice.is_some()));
    events.filter_map(|event| suggestion(event, findings.get(event.root.as_str())?)).collect()
}

fn suggestion<'a>(event: &'a Event, first: &Finding) -> Option<Item<'a>> {
    let (line, others) = event.lines.split_first().filter(|(line, _)| line.open)?;
    let advice = line.advice.as_ref()?;
    let also = others.iter().filter(|other| other.open).map(|other| ("also", whole(&other.says)));
    let parts = [("which", advice.which.clone()), ("gain", advice.gains.clone())];
    let step = |(at, says): (usize, &Sentence)| Step {
        says: says.clone(),
        run: first.commands.get(at).cloned().unwrap_or_default(),
        finding: None,
    };
    Some(Item {
        says: whole(&line.says),
        code: line.code,
        parts: parts.into_iter().chain(also).filter(|(_, says)| !says.is_empty()).collect(),
        steps: first.steps.iter().enumerate().map(step).collect(),
    })
}

/// The first line.
pub(crate) fn title(suggestions: usize) -> String {
    match suggestions {
        0 => "No suggestions.".to_owned(),
        1 => "1 suggestion.".to_owned(),
        several => format!("{several} suggestions, the largest gain first."),
    }
}

/// What this list does not show: what is worse, and what could not be judged.
pub(crate) fn limits(system: &SystemReport) -> Vec<Sentence> {
    let is_worse = |event: &&Event| event.lines.iter().any(|line| line.severity > Severity::Info);
    let worse = match system.events.iter().filter(is_worse).count() {
        0 => String::new(),
        all => format!(
            "`hindsight analyze` reports {}, which this list leaves out.",
            count(all, "problem", "problems")
        ),
    };
    let last = system.epochs.len().saturating_sub(1);
    let advising: BTreeSet<&str> = registry::all()
        .into_iter()
        .filter(|check| check.profile().role == Role::Advice)
        .map(|check| check.code)
        .collect();
    let at_end = system
        .unknowns
        .iter()
        .filter(|it| advising.contains(it.code) && it.epochs.iter().any(|[_, to]| *to == last));
    let (short, blind): (Vec<_>, Vec<_>) = at_end.partition(|it| TOO_SHORT.contains(&it.reason));
    let checks = |all: &[&Unknown], what: &str| {
        let codes: BTreeSet<&str> = all.iter().map(|it| it.code).collect();
        if codes.is_empty() {
            String::new()
        } else {
            format!("{} {what}.", count(codes.len(), "check", "checks"))
        }
    };
    let short = checks(&short, "would need a longer recording");
    let blind = checks(&blind, "lacked data, which `hindsight analyze --full` lists");
    let all = [system.headline.caveat.clone(), worse.into(), short.into(), blind.into()];
    let upgrade = system.diagnosis.upgrade.iter();
    let answer =
        upgrade.flat_map(|it| [it.says.clone()].into_iter().chain(it.gaps.iter().map(whole)));
    answer.chain(all).filter(|says| !says.is_empty()).collect()
}
