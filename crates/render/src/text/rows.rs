//! The rows of findings on the first screen, with their timelines and their legend.

use super::canvas::{Canvas, Tone, wrap};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{
    Event, EventRow, Line, Mark, Piece, Report, Sentence, Severity, SystemReport,
};
use nats_hindsight_analyzer::words::severities;

/// Fewest warnings that are shown, however long the story is.
const LEAST: usize = 3;
/// Most rows that are only worth knowing.
const INFOS: usize = 6;
/// Most rows below the cause of an event.
const EFFECTS: usize = 6;

/// A row of the overview.
struct Row<'a> {
    id: &'a str,
    line: &'a Line,
    is_effect: bool,
    says: String,
    when: String,
}

impl<'a> Row<'a> {
    fn of(
        EventRow { ids, line, is_effect }: EventRow<'a>,
        system: &SystemReport,
        is_brief: bool,
    ) -> Self {
        let times = if line.times > 1 { format!(" ×{}", line.times) } else { String::new() };
        let id = ids.first().map_or("", String::as_str);
        let says = if is_brief { without_detail(&line.says) } else { line.says.to_string() };
        let when = crate::overview::when(line, system, |time| format!("≤{time}"));
        Self { id, line, is_effect, says: says + &times, when }
    }
}

/// The words and names before the colon that introduces the detail.
fn without_detail(says: &Sentence) -> String {
    let mut brief = String::new();
    for piece in says.pieces() {
        match piece {
            Piece::Text(text) if text.contains(": ") => {
                return brief + text.split(": ").next().unwrap_or_default();
            }
            Piece::Text(text) | Piece::Name(text) => brief.push_str(text),
        }
    }
    brief
}

/// Columns of the parts of a row.
struct Widths {
    id: usize,
    says: usize,
    marks: usize,
}

impl Widths {
    /// The sentences get what they need, and the timeline what they leave: a seventh of the line, or more.
    fn of(rows: &[Row<'_>], id: usize, epochs: usize, columns: usize) -> Self {
        let when = rows.iter().map(|row| plain::width(&row.when)).max().unwrap_or(0);
        let room = columns.saturating_sub(id + " W  ".len() + "  ".len() + "  ".len() + when);
        let epochs = if epochs < 2 { 0 } else { epochs };
        let says = rows.iter().map(|row| plain::width(&row.says) + row.indent()).max().unwrap_or(0);
        let says = says.min(room.saturating_sub(epochs.min(columns / 7)));
        // Lines that had to be wrapped may need less.
        let wrapped = |row: &Row<'_>| {
            let lines = wrap(&row.says, says.saturating_sub(row.indent()));
            lines.iter().map(|line| plain::width(line) + row.indent()).max().unwrap_or(0)
        };
        let says = rows.iter().map(wrapped).max().unwrap_or(0);
        Self { id, says, marks: epochs.min(room.saturating_sub(says)) }
    }
}

/// Draws rows as long as the page has no more than so many lines, and counts the others. Rows lose their details
/// before a warning is left out.
pub(super) fn draw_events(
    canvas: &mut Canvas,
    report: &Report,
    system: &SystemReport,
    lines: usize,
) {
    // One line is for the number of those that are left out.
    let room = lines.saturating_sub(canvas.lines() + 1);
    let lay_out = |is_brief: bool| {
        let rows = system.events.iter().flat_map(Event::each_row);
        let rows: Vec<Row<'_>> = rows.map(|row| Row::of(row, system, is_brief)).collect();
        let widths = Widths::of(&rows, report.id_length(), system.epochs.len(), canvas.columns());
        let (drawn, left) = choose(rows, &widths, room);
        (drawn, left, widths)
    };
    let full = lay_out(false);
    let is_crowded = full.1.iter().any(|severity| *severity > Severity::Info);
    let (drawn, left, widths) = if is_crowded { lay_out(true) } else { full };
    for row in &drawn {
        row.draw(canvas, &widths);
    }
    if !left.is_empty() {
        canvas.paragraph(0, &format!("… and {} more: --full", severities(&left)));
    }
    canvas.wrapped(0, Tone::Faint, &legend(&drawn, &widths));
}

/// The rows that fit so many lines, and the severities of the others. Information gets the room that is left.
fn choose<'a>(
    rows: Vec<Row<'a>>,
    widths: &Widths,
    mut room: usize,
) -> (Vec<Row<'a>>, Vec<Severity>) {
    let mut is_drawn = vec![false; rows.len()];
    for is_info in [false, true] {
        let (mut taken, mut effects, mut has_cause) = (0, 0, false);
        for (at, row) in rows.iter().enumerate() {
            effects = if row.is_effect { effects + 1 } else { 0 };
            // The cause of a warning stands above it, however mild it is itself.
            let next = rows.get(at + 1).filter(|next| next.is_effect && !row.is_effect);
            let severity =
                next.map_or(row.line.severity, |next| next.line.severity.max(row.line.severity));
            if (severity == Severity::Info) == is_info
                && effects <= EFFECTS
                && (has_cause || !row.is_effect)
            {
                let lines = row.wrapped(widths).len();
                let is_owed = !is_info && taken < LEAST;
                if (lines > room && !is_owed) || (is_info && taken == INFOS) {
                    room = 0;
                    break;
                }
                (is_drawn[at], room, taken) = (true, room.saturating_sub(lines), taken + 1);
            }
            has_cause = if row.is_effect { has_cause } else { is_drawn[at] };
        }
    }
    let (drawn, left): (Vec<_>, Vec<_>) = rows.into_iter().zip(is_drawn).partition(|(_, is)| *is);
    let left = left.iter().map(|(row, _)| row.line.severity).collect();
    (drawn.into_iter().map(|(row, _)| row).collect(), left)
}

/// What the signs in these rows mean.
fn legend(rows: &[Row<'_>], widths: &Widths) -> String {
    let marks: String = rows.iter().map(|row| timeline(&row.line.marks, widths.marks)).collect();
    let has = |sign: char| {
        marks.contains(sign) || rows.iter().any(|row| letter(row.line.severity) == sign)
    };
    let signs = [
        (has('C'), "C critical"),
        (has('W'), "W warning"),
        (has('i'), "i info"),
        (has('.'), ". ok"),
        (has('?'), "? unknown"),
        (rows.iter().any(|row| row.is_effect), "└ effect"),
        (rows.iter().any(|row| row.when.contains('≤')), "≤ or earlier"),
        (rows.iter().any(|row| row.line.times > 1), "× times"),
    ];
    let used: Vec<&str> =
        signs.iter().filter(|(is_used, _)| *is_used).map(|(_, sign)| *sign).collect();
    used.join(", ")
}

impl Row<'_> {
    /// Columns before its sentence.
    fn indent(&self) -> usize {
        if self.is_effect { 2 } else { 0 }
    }

    fn wrapped(&self, widths: &Widths) -> Vec<String> {
        wrap(&self.says, widths.says.saturating_sub(self.indent()))
    }

    fn draw(&self, canvas: &mut Canvas, widths: &Widths) {
        let says = self.wrapped(widths);
        let id: String = self.id.chars().take(widths.id).collect();
        let letter = letter(self.line.severity).to_string();
        let first = says.first().map_or("", String::as_str);
        let branch = if self.is_effect { "└ " } else { "" };
        let mut pieces = vec![
            (Tone::Faint, format!("{id} ")),
            (Tone::Of(self.line.severity), letter),
            (Tone::Plain, format!("  {}  ", plain::pad(&format!("{branch}{first}"), widths.says))),
        ];
        if widths.marks > 0 {
            let marks = plain::pad(&timeline(&self.line.marks, widths.marks), widths.marks);
            pieces.push((Tone::Plain, marks + "  "));
        }
        if !self.when.is_empty() {
            pieces.push((Tone::Faint, self.when.clone()));
        }
        let pieces: Vec<(Tone, &str)> =
            pieces.iter().map(|(tone, text)| (*tone, text.as_str())).collect();
        canvas.line(0, &pieces);
        for further in says.iter().skip(1) {
            canvas.line(widths.id + " W  ".len() + self.indent(), &[(Tone::Plain, further)]);
        }
    }
}

pub(super) const fn letter(severity: Severity) -> char {
    match severity {
        Severity::Critical => 'C',
        Severity::Warning => 'W',
        Severity::Info => 'i',
    }
}

/// One character for one epoch, or for several of which it shows the worst.
fn timeline(marks: &[Mark], columns: usize) -> String {
    let Some(last) = marks.last().filter(|_| columns > 0) else { return String::new() };
    let step = (last.1 + 1).div_ceil(columns);
    let rank = |mark: &Mark| match mark.2 {
        "critical" => (4, 'C'),
        "warning" => (3, 'W'),
        "info" => (2, 'i'),
        "unknown" => (1, '?'),
        _ => (0, '.'),
    };
    let worst = |from: usize| {
        let here = marks.iter().filter(|mark| mark.0 < from + step && mark.1 >= from);
        here.map(rank).max().map_or('.', |(_, character)| character)
    };
    (0..=last.1).step_by(step).map(worst).collect()
}
