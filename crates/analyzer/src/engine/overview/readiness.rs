//! With a target release, the headline begins with whether the system can move to it.

use super::caveat::joined;
use crate::report::{Headline, SystemReport};

pub(super) fn lead_headline(report: &mut SystemReport) {
    let Some(readiness) = &report.diagnosis.upgrade else { return };
    let headline = &mut report.headline;
    let said = headline.says.to_string();
    // An all-clear for the present would read like one for the move.
    headline.says = if said.starts_with(Headline::ALL_CLEAR) {
        readiness.says.clone()
    } else {
        joined(readiness.says.clone(), &headline.says)
    };
    headline.complete &= readiness.gaps.is_empty();
    headline.not_seen.splice(0..0, readiness.gaps.iter().cloned());
    report.story.good.clear();
    let cause = report.story.cause.to_string().to_lowercase();
    report.story.notes = readiness
        .notes
        .iter()
        .filter(|note| !cause.contains(&note.to_string().to_lowercase()))
        .cloned()
        .collect();
}
