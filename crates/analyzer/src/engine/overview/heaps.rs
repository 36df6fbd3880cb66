//! What the first screen says of heap profiles.

use super::caveat::joined;
use crate::report::{HeapRow, Severity, SystemReport};

/// Most profiles that get a note.
const NOTES: usize = 3;

/// Every archive has profiles, so only a heap of this size is worth a note that nobody asked for.
const NOTABLE_BYTES: u64 = 512 << 20;

/// Whoever sends a profile asks about memory. The largest heap is the headline if nothing else has an answer.
pub(super) fn tell(report: &mut SystemReport) {
    let is_answer = report.lacks_state()
        && report.headline.severity.is_none()
        && report.diagnosis.upgrade.is_none();
    let (headline, story) = (&mut report.headline, &mut report.story);
    let mut rows = report.heaps.iter();
    if is_answer && let Some(row) = rows.next() {
        headline.says = joined(row.says.capitalized().text("."), &headline.says);
        story.steps.splice(0..0, row.steps.iter().cloned());
        story.steps.truncate(super::plan::STEPS);
        headline.first_step = story.steps.first().map(|it| it.says.clone()).unwrap_or_default();
        headline.not_seen.push("a profile names no streams or clients, and shows only the heap in use, often less than half of the resident memory".into());
    }
    let is_calm = headline.severity <= Some(Severity::Info);
    let is_wanted = |row: &&HeapRow| {
        let is_told = story
            .steps
            .iter()
            .filter_map(|it| it.finding.as_ref())
            .any(|id| row.findings.contains(id));
        !is_told && (!row.gathered || (is_calm && row.sampled_bytes >= NOTABLE_BYTES))
    };
    let notes: Vec<_> = rows.filter(is_wanted).take(NOTES).map(|row| row.says.clone()).collect();
    story.notes.extend(notes);
}
