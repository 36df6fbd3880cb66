//! What could not be judged, and what was judged although a fact was missing.

use super::canvas::{Canvas, Tone};
use crate::subject::name;
use nats_hindsight_analyzer::report::{BlindSpot, Subject, Unproven, Unseen};
use nats_hindsight_analyzer::words::{count, epochs, first_of};

/// Names listed before the rest is only counted.
const NAMES: usize = 6;
/// Causes listed before the rest is only counted.
const CAUSES: usize = 20;

/// Judgements that are missing, by cause. One silent server is one entry, however many checks it affects.
pub(super) fn missing(canvas: &mut Canvas, causes: &[BlindSpot]) {
    if causes.is_empty() {
        return;
    }
    canvas.heading("Not known");
    for cause in causes.iter().take(CAUSES) {
        let by = cause.by.as_ref().map_or_else(String::new, |by| format!(": {}", name(by)));
        let text = format!("{}{by} ({})", cause.text, epochs(&cause.epochs));
        canvas.wrapped(2, Tone::Strong, &text);
        let missing = count(cause.judgements, "verdict", "verdicts");
        let checks: Vec<String> = cause.checks.iter().map(ToString::to_string).collect();
        canvas.labelled(4, "missing", &format!("{missing} of {}", first_of(&checks, NAMES)));
        subjects(canvas, &cause.subjects, cause.count);
        canvas.labelled(4, "to do", &cause.cure);
    }
    canvas.rest(causes.len(), CAUSES, "in the JSON report");
}

/// Facts that were missing although a verdict was reached.
pub(super) fn unseen(canvas: &mut Canvas, unseen: &[Unseen]) {
    if unseen.is_empty() {
        return;
    }
    canvas.heading("Judged without");
    for fact in unseen {
        let text = format!(
            " {}, {}, {}",
            fact.facet.replace('_', " "),
            count(fact.count, "subject", "subjects"),
            epochs(&fact.epochs)
        );
        canvas.line(2, &[(Tone::Strong, fact.code), (Tone::Plain, &text)]);
        subjects(canvas, &fact.subjects, fact.count);
    }
}

/// The first few subjects, and how many more there are.
fn subjects(canvas: &mut Canvas, subjects: &[Subject], count: usize) {
    let names: Vec<String> = subjects.iter().take(NAMES).map(name).collect();
    let more = count.saturating_sub(names.len());
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    canvas.labelled(4, "about", &format!("{}{more}", names.join(", ")));
}

/// What the input shows and cannot prove, each with what would prove it.
pub(super) fn unproven(canvas: &mut Canvas, all: &[Unproven]) {
    if all.is_empty() {
        return;
    }
    canvas.heading("Shown but not proven");
    for one in all {
        canvas.paragraph(2, &format!("{} ({})", one.says.capitalized(), one.code));
        canvas.labelled(4, "to prove", &one.proof.to_string());
    }
}
