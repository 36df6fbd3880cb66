//! Our own cases, one folder for each check.

use std::path::Path;

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Finding, Piece};
pub use nats_hindsight_cases::cases::*;

use crate::recording::Recording;
use crate::recording::times::minutes;

/// All cases there are, by path.
///
/// # Panics
/// If a file cannot be read.
pub fn all() -> Vec<Case> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("cases");
    find(&root).unwrap_or_else(|error| panic!("{error}"))
}

/// What all firing cases show that edit this epoch, one case after the other: a recording in which many
/// checks report.
///
/// # Panics
/// If a file is not a case, or an edit cannot be applied.
pub fn in_a_row(fixture: &str, epoch: usize) -> Recording {
    let mut all = Recording { epochs: Vec::new() };
    for case in self::all().into_iter().filter(|case| case.kind == "fires") {
        if case.edits_epoch() != Some((fixture.to_owned(), epoch)) {
            continue;
        }
        let mut next = case.recording();
        let from = next.epochs[0].header.start;
        let last = all.epochs.last().map_or(from, |epoch| epoch.header.start);
        for epoch in &mut next.epochs {
            epoch.later(last.duration_since(from) + minutes(1), all.epochs.len() as u64 + 1);
            all.epochs.push(epoch.clone());
        }
    }
    all
}

/// What a reader misses in a finding: a short sentence, a certainty, or a first step that changes nothing.
pub fn unclear(finding: &Finding) -> Option<String> {
    let says = finding.says.to_string();
    let texts = finding.says.pieces().iter().filter_map(|piece| match piece {
        Piece::Text(text) => Some(text.as_str()),
        Piece::Name(_) => None,
    });
    let words: String = texts.collect();
    let only_reads = finding.commands.first().is_none_or(|first| !first.changes);
    let is_clear = only_reads
        && !says.is_empty()
        && plain::width(&words) <= 110
        && !finding.sure.because.is_empty()
        && !finding.steps.is_empty()
        && finding.steps.iter().all(|step| !step.is_empty());
    let (code, steps) = (finding.code, &finding.steps);
    (!is_clear).then(|| format!("the claim of {code} is not clear: {says}; {steps:?}"))
}
