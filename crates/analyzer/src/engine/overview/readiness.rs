//! With a target release, the headline begins with whether the system can move to it.

use nats_hindsight_checks::readiness::notes_besides;

use super::caveat::joined;
use super::story::told_as_cause;
use super::told::Told;
use crate::report::{Sentence, SystemReport};

/// What else the move does, apart from what the story begins with.
pub(super) fn notes(report: &SystemReport, events: &[Told<'_>]) -> Vec<Sentence> {
    if report.diagnosis.upgrade.is_none() {
        return Vec::new();
    }
    notes_besides(report, &told_as_cause(events))
}

pub(super) fn lead_headline(report: &mut SystemReport, notes: Vec<Sentence>) {
    let Some(readiness) = &report.diagnosis.upgrade else { return };
    let headline = &mut report.headline;
    // An all-clear for the present would read like one for the move.
    headline.says = if headline.severity.is_none() && headline.caveat.is_empty() {
        readiness.says.clone()
    } else {
        joined(readiness.says.clone(), &headline.says)
    };
    headline.complete &= readiness.gaps.is_empty();
    headline.not_seen.splice(0..0, readiness.gaps.iter().cloned());
    report.story.good.clear();
    report.story.notes = notes;
}
