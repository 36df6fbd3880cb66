//! What was checked and what was asked: without these numbers, "no finding" means nothing.

use super::canvas::{Canvas, Tone};
use crate::subject::{name, name_or_short_key};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{CheckTotals, CoverageGap, CoverageRow, Exception};
use nats_hindsight_analyzer::settings::BASELINE;
use nats_hindsight_analyzer::words::{epochs, first_of};

/// Targets listed before the rest is only counted.
const TARGETS: usize = 6;

pub(super) fn exceptions(canvas: &mut Canvas, exceptions: &[Exception]) {
    if exceptions.is_empty() {
        return;
    }
    let (known, allowed): (Vec<_>, Vec<_>) =
        exceptions.iter().partition(|exception| exception.kind == BASELINE);
    if !known.is_empty() {
        let text = format!("{} findings are in the baseline and no worse.", known.len());
        canvas.heading("Known before");
        canvas.line(2, &[(Tone::Plain, &text)]);
    }
    if !allowed.is_empty() {
        canvas.heading("Allowed by the configuration");
    }
    for exception in allowed {
        let text = format!(
            " {}: {}, {}",
            exception.kind.replace('_', " "),
            name(&exception.subject),
            epochs(&exception.epochs)
        );
        canvas.paragraph(2, &format!("{}{text}", exception.code));
        canvas.labelled(4, "reason", &exception.reason);
    }
}

pub(super) fn totals(canvas: &mut Canvas, checks: &[CheckTotals]) {
    if checks.is_empty() {
        return;
    }
    canvas.heading("Checked (one subject in one epoch counts once)");
    let head = format!(
        "{} {:>8} {:>8} {:>8} {:>8} {:>8}",
        plain::pad("check", 14),
        "subjects",
        "ok",
        "finding",
        "unknown",
        "n/a"
    );
    canvas.line(2, &[(Tone::Faint, &head)]);
    for check in checks {
        let row = format!(
            "{} {:>8} {:>8} {:>8} {:>8} {:>8}",
            plain::pad(check.code, 14),
            check.subjects,
            check.ok,
            check.finding,
            check.unknown,
            check.not_applicable
        );
        canvas.line(2, &[(Tone::Plain, &row)]);
    }
}

/// Endpoints with gaps one by one, and the others in one paragraph.
pub(super) fn coverage(canvas: &mut Canvas, rows: &[CoverageRow]) {
    if rows.is_empty() {
        return;
    }
    canvas.heading("Coverage (requests)");
    let (complete, with_gaps): (Vec<&CoverageRow>, Vec<&CoverageRow>) =
        rows.iter().partition(|row| row.gaps.is_empty());
    let widest = with_gaps.iter().map(|row| plain::width(&row.endpoint)).max().unwrap_or(0);
    for row in with_gaps {
        let text = format!("{} asked, {} complete", row.asked, row.ok);
        let name = plain::pad(&row.endpoint, widest.clamp(13, 23) + 1);
        canvas.line(2, &[(Tone::Strong, &name), (Tone::Plain, &text)]);
        for gap in &row.gaps {
            canvas.labelled(6, "", &gap_in_words(gap));
        }
    }
    if !complete.is_empty() {
        let endpoints: Vec<String> =
            complete.iter().map(|row| format!("{} {}", row.endpoint, row.asked)).collect();
        canvas.paragraph(2, &format!("complete: {}", endpoints.join(", ")));
    }
}

fn gap_in_words(gap: &CoverageGap) -> String {
    let status = gap.status.replace('_', " ");
    let text = format!("{} {status}, {}", gap.count, epochs(&gap.epochs));
    if gap.targets.is_empty() {
        return text;
    }
    let names: Vec<String> = gap.targets.iter().map(|target| name_or_short_key(target)).collect();
    format!("{text}: {}", first_of(&names, TARGETS))
}
