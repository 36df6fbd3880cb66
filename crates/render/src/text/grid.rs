//! A table of servers, streams or the like in a terminal.

use std::cmp::Reverse;

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Flag, Severity};
use nats_hindsight_analyzer::words::{is_unknown, second_beside};

use super::canvas::{Canvas, Tone};
use crate::tables::{Cell, Grid, Kind, replicas};

const GAP: &str = "  ";

/// Draws a table of the epoch at `time` in so many columns. Nothing in a cell is shortened: columns that do not fit are
/// left out.
pub fn grid(grid: &Grid<'_>, time: &str, style: bool, columns: usize) -> String {
    let mut canvas = Canvas::new(style).with_columns(usize::MAX);
    let rows = grid.lines.iter().map(|line| line.cells.iter().map(text).collect());
    let rows: Vec<Vec<String>> = rows.collect();
    let widths = grid.columns.iter().enumerate().map(|(at, column)| {
        rows.iter().map(|row| plain::width(&row[at])).fold(column.heading.len(), usize::max)
    });
    let widths: Vec<usize> = widths.collect();
    let shown = fitting(grid, &rows, &widths, columns);
    canvas.line(0, &[(Tone::Strong, &caption(grid, time, &shown))]);
    let mut draw = |mark: Option<&Flag>, cells: &mut dyn Iterator<Item = (Tone, &str)>| {
        let cells =
            cells.zip(&grid.columns).zip(&widths).zip(&shown).filter(|(_, is_shown)| **is_shown);
        let cells = cells.map(|(cell, _)| cell).map(|(((tone, text), column), width)| {
            let fill = " ".repeat(width - plain::width(text));
            let parts = if column.right { [GAP, &fill, text] } else { [GAP, text, &fill] };
            (tone, parts.concat())
        });
        let mut pieces = vec![(tone(mark), letter(mark).to_string())];
        pieces.extend(cells);
        while pieces.last().is_some_and(|(_, text)| text.trim().is_empty()) {
            pieces.pop();
        }
        canvas.line(0, &pieces.iter().map(|(tone, text)| (*tone, &**text)).collect::<Vec<_>>());
    };
    if !rows.is_empty() {
        draw(None, &mut grid.columns.iter().map(|column| (Tone::Faint, column.heading)));
    }
    for (line, texts) in grid.lines.iter().zip(&rows) {
        let tones = line.cells.iter().map(|cell| tone(cell.finding));
        draw(line.finding, &mut tones.zip(texts.iter().map(String::as_str)));
    }
    let mut foot = Canvas::new(style).with_columns(columns.max(20));
    for note in footnotes(grid, &shown) {
        foot.wrapped(0, Tone::Faint, &note);
    }
    canvas.into_text() + &foot.into_text()
}

/// Which columns are shown. Those without any value go first, then those at the right, and last those that a finding
/// is about.
fn fitting(grid: &Grid<'_>, rows: &[Vec<String>], widths: &[usize], columns: usize) -> Vec<bool> {
    // The id of a connection means nothing without its server, which follows its name.
    let least = if grid.kind == Kind::Connections { 3 } else { 1 };
    let worth = |at: usize| {
        let is_marked = grid
            .lines
            .iter()
            .any(|line| line.cells.get(at).is_some_and(|cell| cell.finding.is_some()));
        let has_value = |row: &Vec<String>| !["", "?"].contains(&row[at].as_str());
        (is_marked, rows.iter().any(has_value), Reverse(at))
    };
    let mut spare: Vec<usize> = (least..widths.len()).collect();
    spare.sort_by_cached_key(|at| worth(*at));
    let mut shown = vec![true; widths.len()];
    let mut used: usize = widths.iter().map(|width| GAP.len() + width).sum();
    for at in spare {
        if used >= columns {
            shown[at] = false;
            used -= GAP.len() + widths[at];
        }
    }
    shown
}

fn caption(grid: &Grid<'_>, time: &str, shown: &[bool]) -> String {
    let at = if is_unknown(time) {
        String::new()
    } else {
        format!(" at {} UTC", second_beside(time, ""))
    };
    let mut cells = grid
        .lines
        .iter()
        .flat_map(|line| line.cells.iter().zip(shown))
        .filter_map(|(cell, is_shown)| is_shown.then_some(cell));
    let has_star = cells.any(|cell| cell.star || cell.replicas.iter().any(|it| it.leader));
    let star = grid.star.filter(|_| has_star).map(|star| format!(" (* {star})"));
    format!("{}{at}{}", grid.caption, star.unwrap_or_default())
}

fn footnotes(grid: &Grid<'_>, shown: &[bool]) -> Vec<String> {
    let mut notes = Vec::new();
    if grid.lines.iter().any(|line| line.finding.is_some()) {
        notes.push("Findings: C critical, W warning, I info; lower case if resolved.".to_owned());
    }
    let dropped: Vec<&str> = grid
        .columns
        .iter()
        .zip(shown)
        .filter_map(|(it, is_shown)| (!is_shown).then_some(it.heading))
        .collect();
    if !dropped.is_empty() {
        let dropped = dropped.join(", ");
        notes.push(format!("No room for {dropped}: set COLUMNS, or use --format csv."));
    }
    notes
}

fn text(cell: &Cell<'_>) -> String {
    let value = format!("{}{}", cell.text, if cell.star { "*" } else { "" });
    // Only storage is hard to hold against its limit at a glance.
    let is_size = cell.note.ends_with('B') && !cell.text.ends_with('%');
    let percent = cell.percent.filter(|_| is_size).map(|percent| format!(", {percent}%"));
    let note = format!("{}{}", cell.note, percent.unwrap_or_default());
    let parts = [value, note, replicas(cell.replicas)].into_iter();
    parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
}

fn tone(flag: Option<&Flag>) -> Tone {
    flag.filter(|flag| flag.open).map_or(Tone::Plain, |flag| Tone::Of(flag.severity))
}

fn letter(flag: Option<&Flag>) -> char {
    let Some(flag) = flag else { return ' ' };
    let letter = match flag.severity {
        Severity::Critical => 'C',
        Severity::Warning => 'W',
        Severity::Info => 'I',
    };
    if flag.open { letter } else { letter.to_ascii_lowercase() }
}
