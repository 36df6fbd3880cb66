//! A table of servers, streams or the like in a terminal.

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Flag, Severity};
use nats_hindsight_analyzer::words::{is_unknown, second_beside};

use super::canvas::{Canvas, Tone};
use crate::tables::{Cell, Grid, Kind, replicas};

const GAP: &str = "  ";

/// Draws a table of the epoch at `time` in so many columns. Nothing in a cell is shortened: columns that do not fit are
/// left out, from the right.
pub fn grid(grid: &Grid<'_>, time: &str, style: bool, columns: usize) -> String {
    let mut canvas = Canvas::new(style).with_columns(usize::MAX);
    let rows = grid.lines.iter().map(|line| line.cells.iter().map(text).collect());
    let rows: Vec<Vec<String>> = rows.collect();
    let widths = grid.columns.iter().enumerate().map(|(at, column)| {
        rows.iter().map(|row| plain::width(&row[at])).fold(column.heading.len(), usize::max)
    });
    let mut widths: Vec<usize> = widths.collect();
    // The id of a connection means nothing without its server, which follows its name.
    let least = if grid.kind == Kind::Connections { 3 } else { 1 };
    while widths.len() > least && widths.iter().map(|it| GAP.len() + it).sum::<usize>() >= columns {
        widths.pop();
    }
    canvas.line(0, &[(Tone::Strong, &caption(grid, time, widths.len()))]);
    let mut draw = |mark: Option<&Flag>, cells: &mut dyn Iterator<Item = (Tone, &str)>| {
        let cells = cells.zip(&grid.columns).zip(&widths).map(|(((tone, text), column), width)| {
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
    for note in footnotes(grid, widths.len()) {
        foot.wrapped(0, Tone::Faint, &note);
    }
    canvas.into_text() + &foot.into_text()
}

fn caption(grid: &Grid<'_>, time: &str, shown: usize) -> String {
    let at = if is_unknown(time) {
        String::new()
    } else {
        format!(" at {} UTC", second_beside(time, ""))
    };
    let mut cells = grid.lines.iter().flat_map(|line| line.cells.iter().take(shown));
    let has_star = cells.any(|cell| cell.star || cell.replicas.iter().any(|it| it.leader));
    let star = grid.star.filter(|_| has_star).map(|star| format!(" (* {star})"));
    format!("{}{at}{}", grid.caption, star.unwrap_or_default())
}

fn footnotes(grid: &Grid<'_>, shown: usize) -> Vec<String> {
    let mut notes = Vec::new();
    if grid.lines.iter().any(|line| line.finding.is_some()) {
        notes.push("Findings: C critical, W warning, I info; lower case if resolved.".to_owned());
    }
    let dropped: Vec<&str> = grid.columns.iter().skip(shown).map(|it| it.heading).collect();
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
