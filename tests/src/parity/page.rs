//! The page in `docs` that compares both tools.

mod tables;

use nats_hindsight_analyzer::{aliases, registry};

use super::reasons::{self, Reason};
use super::{Cell, altered, conformance, folders, stock};

/// The page without its tables.
const TEMPLATE: &str = include_str!("page.md");

/// The page in Markdown.
pub fn page() -> String {
    let (folders, reasons, cases) = (folders(), reasons::all(), conformance::cases());
    let cells: Vec<&Cell> = folders.iter().flat_map(|folder| &folder.cells).collect();
    let same = cells.iter().filter(|cell| cell.agrees()).count();
    let alike = cases.iter().filter(|case| case.agrees()).count();
    let archives: usize = folders.iter().map(|folder| folder.archives).sum();
    let parts = [
        ("@ARCHIVES@", archives.to_string()),
        ("@STOCK@", aliases::ALL.len().to_string()),
        ("@CHECKS@", registry::all().len().to_string()),
        ("@VERSION@", stock::version()),
        ("@HAPPENED@", tables::happened(&folders)),
        ("@ANSWERS@", cells.len().to_string()),
        ("@SAME@", same.to_string()),
        ("@KINDS@", reasons.len().to_string()),
        ("@REASONS@", sections(&cells, &reasons)),
        ("@ALTERED@", tables::altered(&altered::ALL)),
        ("@CASES@", format!("{alike} of {}", cases.len())),
        ("@CONFORMANCE@", tables::cases(&cases, &reasons)),
        ("@QUESTIONS@", tables::questions(&cells, &reasons)),
        ("@FOLDERS@", tables::folders(&folders, &reasons)),
    ];
    parts.iter().fold(TEMPLATE.to_owned(), |page, (mark, text)| page.replace(mark, text.trim_end()))
}

/// A section for each reason, with the answers that it explains.
fn sections(cells: &[&Cell], reasons: &[Reason]) -> String {
    let section = |reason: &Reason| {
        let explained = |cell: &&&Cell| {
            reasons::of(cell, reasons).iter().flatten().any(|of| of.name == reason.name)
        };
        let explained: Vec<&&Cell> = cells.iter().filter(explained).collect();
        let example = explained.first().map(|cell| in_words(cell, explained.len()));
        let text = reason.text.trim();
        format!("### {}\n\n{text}\n\n{}", reason.heading(), example.unwrap_or_default())
    };
    reasons.iter().map(section).collect()
}

/// An answer that stands for several like it.
fn in_words(cell: &Cell, count: usize) -> String {
    let Cell { folder, theirs, ours, .. } = cell;
    let (code, outcome, word) = (theirs.check.code(), theirs.outcome, ours.word());
    format!(
        "Results affected: {count}. For example, `{code}` in `{folder}` is {outcome} there and {word} here.\n\n"
    )
}
