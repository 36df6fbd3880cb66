//! The tables of the page.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use nats_hindsight_analyzer::registry;
use nats_hindsight_render::markdown::prose;

use crate::parity::altered::Altered;
use crate::parity::conformance::Case;
use crate::parity::reasons::{self, Reason};
use crate::parity::stock::{self, Answer, Outcome};
use crate::parity::{Cell, Folder};

/// Most events in a cell. The first ones matter most.
const EVENTS: usize = 3;

fn table(head: &[&str], rows: impl Iterator<Item = Vec<String>>) -> String {
    let mut text = format!("| {} |\n|{}\n", head.join(" | "), "---|".repeat(head.len()));
    for row in rows {
        let _ = writeln!(text, "| {} |", row.join(" | "));
    }
    text
}

/// What was wrong in each scenario, and what both found.
pub(super) fn happened(folders: &[Folder]) -> String {
    let newest = folders.iter().filter(|folder| !folder.name.contains('/'));
    let rows =
        newest.map(|folder| vec![folder.truth.clone(), they_found(folder), we_found(folder)]);
    table(&["what happened", "`nats audit analyze`", "Hindsight"], rows)
}

/// Each stock check that found something, and in how many archives.
fn they_found(folder: &Folder) -> String {
    let mut found: BTreeMap<&str, (Outcome, usize, &Answer)> = BTreeMap::new();
    for Cell { theirs, .. } in folder.cells.iter().filter(|cell| cell.theirs.outcome.is_finding()) {
        let row = found.entry(theirs.check.code()).or_insert((theirs.outcome, 0, theirs));
        *row = (row.0.max(theirs.outcome), row.1 + 1, theirs);
    }
    let line = |(outcome, count, answer): (Outcome, usize, &Answer)| {
        format!("{outcome}: {} ({count} of {})", answer.name, folder.archives)
    };
    lines(&found.into_values().map(line).collect::<Vec<_>>())
}

/// The events that a reader sees first. Advice on costs is another matter.
fn we_found(folder: &Folder) -> String {
    let first = folder.events.iter().filter_map(|event| event.lines.first());
    let all: Vec<_> = first.filter(|line| !line.code.starts_with("OPT_")).collect();
    let shown = all.iter().take(EVENTS);
    let mut text: Vec<String> =
        shown.map(|line| format!("{}: {}", line.severity.as_str(), prose(&line.says))).collect();
    if all.len() > EVENTS {
        text.push(format!("{} more", all.len() - EVENTS));
    }
    lines(&text)
}

fn lines(lines: &[String]) -> String {
    if lines.is_empty() { "nothing".to_owned() } else { lines.join("<br>") }
}

/// What both say about archives that lack something.
pub(super) fn altered(all: &[Altered]) -> String {
    let rows = all.iter().filter(|altered| !altered.waits()).map(|altered| {
        let answers = stock::read(&stock::of_altered(altered));
        let theirs = answers.iter().find(|answer| answer.check.name == altered.asked);
        let theirs = theirs.map_or_else(String::new, |answer| {
            let found = answer.examples.iter().map(|example| format!("<br>{example}"));
            format!("{} {}{}", answer.name, answer.outcome, found.collect::<String>())
        });
        vec![altered.about.to_owned(), theirs, altered.ours().says]
    });
    table(&["the archive", "`nats audit analyze`", "Hindsight"], rows)
}

/// The examples of the stock tool's own tests to which we say something else.
pub(super) fn cases(cases: &[Case], reasons: &[Reason]) -> String {
    let rows = cases.iter().filter(|case| !case.agrees()).map(|case| {
        let why = reasons.iter().find(|reason| case.why.as_ref() == Some(&reason.name));
        let (theirs, ours) = (case.theirs.to_string(), case.ours.to_string());
        vec![code(case.check.code()), case.input.clone(), theirs, ours, link(why)]
    });
    table(&["check", "example", "`nats audit analyze`", "Hindsight", "why"], rows)
}

/// How often both agree on each question.
pub(super) fn questions(cells: &[&Cell], reasons: &[Reason]) -> String {
    let mut of_check: BTreeMap<&str, Vec<&Cell>> = BTreeMap::new();
    for cell in cells {
        of_check.entry(cell.theirs.check.code()).or_default().push(cell);
    }
    let rows = of_check.into_values().map(|cells| {
        let Answer { check, name, .. } = &cells[0].theirs;
        let here =
            registry::of_alias(check).into_iter().map(|c| format!("[{0}](checks/{0}.md)", c.code));
        let same = cells.iter().filter(|cell| cell.agrees()).count();
        let others: BTreeSet<String> =
            cells.iter().flat_map(|cell| reasons::of(cell, reasons)).map(letter).collect();
        vec![
            format!("`{}` {name}", check.code()),
            here.collect::<Vec<_>>().join(", "),
            format!("{same} of {}", cells.len()),
            others.into_iter().collect::<Vec<_>>().join(", "),
        ]
    });
    table(&["`nats audit analyze`", "Hindsight", "same result", "causes of differences"], rows)
}

/// One sign for each answer about each archive.
pub(super) fn folders(folders: &[Folder], reasons: &[Reason]) -> String {
    let codes = folders.first().into_iter().flat_map(|folder| folder.of_archive(0));
    let codes: Vec<&str> = codes.map(|cell| cell.theirs.check.code()).collect();
    let width = folders.iter().map(|folder| folder.name.len()).max().unwrap_or_default() + 1;
    let indent = " ".repeat(width + 4);
    let mut text = format!("```text\n{indent}{}\n{indent}{}\n", families(&codes), numbers(&codes));
    for folder in folders {
        let lines: Vec<String> = (0..folder.archives)
            .map(|epoch| {
                let signs = folder.of_archive(epoch).map(|cell| sign(cell, reasons));
                grouped(&codes, signs)
            })
            .collect();
        let mut from = 0;
        for alike in lines.chunk_by(|a, b| a == b) {
            let last = from + alike.len() - 1;
            let which = if last > from { format!("{from}-{last}") } else { from.to_string() };
            let _ = writeln!(text, "{:width$}{which:<4}{}", folder.name, alike[0]);
            from = last + 1;
        }
    }
    text + "```\n"
}

/// What both say, in one character.
fn sign(cell: &Cell, reasons: &[Reason]) -> char {
    match reasons::of(cell, reasons).first() {
        Some(reason) => reason.map_or('?', |reason| reason.letter),
        None => match cell.theirs.outcome {
            Outcome::Pass => '.',
            Outcome::Skip => '-',
            Outcome::Warn | Outcome::Fail => '!',
        },
    }
}

/// Characters with a blank between two families of checks.
fn grouped(codes: &[&str], signs: impl Iterator<Item = char>) -> String {
    let mut text = String::new();
    for (at, sign) in signs.enumerate() {
        if at > 0 && family(codes[at]) != family(codes[at - 1]) {
            text.push(' ');
        }
        text.push(sign);
    }
    text
}

fn family(code: &str) -> &str {
    code.split('_').next().unwrap_or(code)
}

/// The names of the families, each as long as its number of checks.
fn families(codes: &[&str]) -> String {
    let all = codes.chunk_by(|a, b| family(a) == family(b));
    let names = all.map(|checks| format!("{0:<1$.1$}", family(checks[0]), checks.len()));
    names.collect::<Vec<_>>().join(" ")
}

fn numbers(codes: &[&str]) -> String {
    grouped(codes, codes.iter().filter_map(|code| code.chars().last()))
}

fn code(text: &str) -> String {
    format!("`{text}`")
}

/// The letter of a reason, with a link to its section.
fn letter(reason: Option<&Reason>) -> String {
    reason.map_or_else(missing, |reason| format!("[{}](#{})", reason.letter, reason.anchor()))
}

/// The title of a reason, with a link to its section.
fn link(reason: Option<&Reason>) -> String {
    reason.map_or_else(missing, |reason| format!("[{}](#{})", reason.title, reason.anchor()))
}

/// No page with this passes the tests.
fn missing() -> String {
    "**no reason**".to_owned()
}
