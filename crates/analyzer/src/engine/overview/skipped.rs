//! A report on an excerpt of a recording says which epochs were read, and gives no all-clear for the others.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::intake::EpochIndex;

use super::caveat::joined;
use super::range::span;
use crate::report::{Severity, Skipped, SystemReport, rfc3339};
use crate::verdict::Reason;
use crate::words::count;

/// What was left out around the epochs of one system, if anything.
pub(in crate::engine) fn skipped_around(read: &[&EpochIndex]) -> Option<Skipped> {
    let by_label: BTreeMap<_, _> = read.iter().map(|it| (&it.head.system, it.skipped())).collect();
    let starts: BTreeSet<_> = by_label.into_values().flatten().copied().collect();
    let times = read.iter().map(|epoch| epoch.start());
    let (first, last) = (times.clone().min()?, times.max()?);
    let end = last.max(*starts.last()?);
    let earlier = starts.iter().filter(|start| **start < first).count();
    let later = starts.iter().filter(|start| **start > last).count();
    let between = starts.len() - earlier - later;
    let parts = [(earlier, "before"), (between, "in between"), (later, "after")].into_iter();
    let parts = parts.filter(|(epochs, _)| *epochs > 0);
    let parts: Vec<String> = parts.map(|(epochs, place)| format!("{epochs} {place}")).collect();
    let were = |epochs: usize| if epochs == 1 { "was" } else { "were" };
    let says = format!(
        "Only {} of {} {} read, {}; the {} {} skipped.",
        read.len(),
        count(read.len() + starts.len(), "epoch", "epochs"),
        were(read.len()),
        span(&rfc3339(first), (first < last).then(|| rfc3339(last)).as_deref(), &rfc3339(end)),
        parts.join(" and the "),
        were(starts.len()),
    );
    Some(Skipped { earlier, between, later, says: says.into() })
}

/// A check that lacks history must not ask for a longer recording if that history was only skipped.
pub(super) fn correct_reasons(report: &mut SystemReport) {
    if report.skipped.as_ref().is_none_or(|skipped| skipped.earlier == 0) {
        return;
    }
    let by_check = report.unknowns.iter_mut().map(|it| (it.reason, &mut it.text, &mut it.cure));
    let by_cause = report.blind.iter_mut().map(|it| (it.reason, &mut it.text, &mut it.cure));
    for (reason, text, cure) in by_check.chain(by_cause) {
        if [Reason::FirstEpoch.name(), Reason::HistoryShort.name()].contains(&reason) {
            "the check needs earlier epochs, which were skipped".clone_into(text);
            "run the command without --quick".clone_into(cure);
        }
    }
}

pub(super) fn limit_headline(report: &mut SystemReport) {
    let Some(Skipped { says, .. }) = &report.skipped else { return };
    let when = if report.range.is_some() { "at the selected time" } else { "in that part" };
    let headline = &mut report.headline;
    headline.says = match headline.severity {
        None if headline.caveat.is_empty() => {
            says.clone().text(&format!(" No problem was found {when}."))
        }
        Some(Severity::Info) if headline.caveat.is_empty() => joined(says.clone(), &headline.says),
        _ => joined(headline.says.clone(), says),
    };
    headline.caveat = joined(headline.caveat.clone(), says);
    headline.not_seen.insert(0, "problems in skipped epochs, or that take longer to show".into());
    headline.complete = false;
    report.story.good.clear();
}
