//! The first screen: the story, and one row for each finding.

use super::canvas::{COLUMNS, Canvas, Tone, wrap};
use super::{files, head, problems, story};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{
    Event, EventRow, Line, Mark, Report, Severity, SystemReport,
};
use nats_hindsight_analyzer::words::severities;

/// Lines of a screen. Rows of findings that do not fit are counted.
const LINES: usize = 40;
/// Fewest rows that are shown.
const LEAST: usize = 3;
/// Most rows that are only worth knowing.
const INFOS: usize = 6;
/// Most rows below the cause of an event.
const EFFECTS: usize = 6;
/// Most systems listed. Further ones are counted.
const SYSTEMS: usize = 30;
/// With more systems than this, each has one line.
const BRIEF: usize = 12;

/// The overview of a report on lines of so many columns. `style` adds bold and colour.
pub fn overview(report: &Report, style: bool, columns: usize) -> String {
    let canvas = || Canvas::new(style).with_columns(columns.max(COLUMNS));
    let mut problems = canvas();
    problems::first_problems(&mut problems, &report.problems, |uuid| {
        let mut epochs = report.systems.iter().flat_map(|system| &system.epochs);
        epochs.find(|epoch| epoch.uuid == uuid).map(|epoch| epoch.index)
    });
    let problems = problems.into_text();
    let mut canvas = canvas();
    match report.systems.as_slice() {
        [] => {
            head::draw(&mut canvas, report);
            files::files(&mut canvas, &report.inputs);
        }
        [system] => {
            let room = LINES.saturating_sub(problems.lines().count());
            draw_system(&mut canvas, report, system, room);
        }
        systems => draw_headlines(&mut canvas, report, systems),
    }
    canvas.into_text() + &problems
}

/// The first screen of one system as plain text.
pub fn first_screen(report: &Report, system: &SystemReport) -> String {
    let mut canvas = Canvas::new(false);
    draw_system(&mut canvas, report, system, LINES);
    canvas.into_text()
}

fn draw_system(canvas: &mut Canvas, report: &Report, system: &SystemReport, room: usize) {
    story::draw(canvas, system);
    let footer = wrap(&footer(report, system), canvas.columns());
    if !system.events.is_empty() {
        canvas.blank();
        // The legend and an empty line stand above the footer.
        draw_events(canvas, report, system, room.saturating_sub(footer.len() + 2));
    }
    canvas.blank();
    for line in footer {
        canvas.line(0, &[(Tone::Plain, &line)]);
    }
}

fn file_counts(report: &Report) -> Option<(&'static str, String)> {
    crate::files::counts(&report.inputs)
        .map(|counts| ("files", format!("{counts}; --full lists them")))
}

fn footer(report: &Report, system: &SystemReport) -> String {
    let files = crate::files::counts(&report.inputs).map(|counts| format!(" Files: {counts}."));
    let text = format!("{}.{}", crate::overview::recorded(system), files.unwrap_or_default());
    let Some(event) = system.events.first() else { return text };
    let id: String = event.root.chars().take(report.id_length()).collect();
    format!("{text} Details: --finding {id}, or --full.")
}

/// A row of the overview.
struct Row<'a> {
    id: &'a str,
    line: &'a Line,
    is_effect: bool,
    says: String,
    when: String,
}

impl<'a> Row<'a> {
    fn of(EventRow { ids, line, is_effect }: EventRow<'a>, system: &SystemReport) -> Self {
        let times = if line.times > 1 { format!(" ×{}", line.times) } else { String::new() };
        let id = ids.first().map_or("", String::as_str);
        let when = crate::overview::when(line, system, |time| format!("≤{time}"));
        Self { id, line, is_effect, says: format!("{}{times}", line.says), when }
    }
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

/// Draws rows as long as the page has no more than so many lines, and counts the others.
fn draw_events(canvas: &mut Canvas, report: &Report, system: &SystemReport, lines: usize) {
    let rows = system.events.iter().flat_map(Event::each_row);
    let rows: Vec<Row<'_>> = rows.map(|row| Row::of(row, system)).collect();
    let widths = Widths::of(&rows, report.id_length(), system.epochs.len(), canvas.columns());
    let mut left = Vec::new();
    let (mut infos, mut effects, mut is_full) = (0, 0, false);
    let mut drawn = Vec::new();
    for row in &rows {
        let severity = row.line.severity;
        infos += usize::from(severity == Severity::Info);
        effects = if row.is_effect { effects + 1 } else { 0 };
        let says = wrap(&row.says, widths.says.saturating_sub(row.indent()));
        // One line is for the number of those that are left out. A long story does not crowd out all rows.
        is_full |= canvas.lines() + says.len() >= lines && drawn.len() >= LEAST;
        if is_full || effects > EFFECTS || (severity == Severity::Info && infos > INFOS) {
            left.push(severity);
        } else {
            row.draw(canvas, &widths, &says);
            drawn.push(row);
        }
    }
    if !left.is_empty() {
        canvas.paragraph(0, &format!("… and {} more: --full", severities(&left)));
    }
    canvas.wrapped(0, Tone::Faint, &legend(&drawn, &widths));
}

/// What the signs in these rows mean.
fn legend(rows: &[&Row<'_>], widths: &Widths) -> String {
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

    fn draw(&self, canvas: &mut Canvas, widths: &Widths, says: &[String]) {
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

const fn letter(severity: Severity) -> char {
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

/// The headline of each system, the worst first.
fn draw_headlines(canvas: &mut Canvas, report: &Report, systems: &[SystemReport]) {
    let find = |label: &String| systems.iter().find(|system| system.system == *label);
    let widest = systems.iter().map(|system| plain::width(&system.system)).max().unwrap_or(0);
    let is_open = |system: &&SystemReport| {
        system.headline.open
            && system.events.iter().flat_map(|event| &event.lines).any(Line::is_current)
    };
    let all = crate::overview::systems(&systems.iter().collect::<Vec<_>>());
    let open = systems.iter().filter(is_open).count();
    let title = format!("{all}, {open} with something open at the end");
    canvas.wrapped(0, Tone::Strong, &title);
    canvas.blank();
    let most = if systems.len() > BRIEF { 1 } else { usize::MAX };
    for system in report.worst_first.iter().filter_map(find).take(SYSTEMS) {
        draw_headline(canvas, system, widest.min(24), most);
    }
    canvas.rest(systems.len(), SYSTEMS, "systems");
    canvas.blank();
    if let Some((label, text)) = file_counts(report) {
        canvas.labelled(0, label, &text);
    }
    canvas.paragraph(0, "One of them: --system NAME. All findings: --full.");
}

/// The name of a system in so many columns, and its headline in so many lines.
fn draw_headline(canvas: &mut Canvas, system: &SystemReport, columns: usize, lines: usize) {
    let headline = &system.headline;
    let letter = match headline.severity {
        Some(Severity::Info) if !headline.caveat.is_empty() => '?',
        Some(severity) => letter(severity),
        None if headline.complete => '.',
        None => '?',
    };
    let beside = columns + "  W  ".len();
    let room = canvas.columns().saturating_sub(beside);
    let mut says = wrap(&headline.says.to_string(), room);
    if says.len() > lines {
        says = wrap(&headline.says.to_string(), room.saturating_sub(" …".len()));
        says.truncate(lines);
        says.iter_mut().skip(lines - 1).for_each(|last| last.push_str(" …"));
    }
    for (at, line) in says.iter().enumerate() {
        if at > 0 {
            canvas.line(beside, &[(Tone::Plain, line)]);
            continue;
        }
        let name = plain::pad(&system.system, columns) + "  ";
        let tone = headline.severity.map_or(Tone::Faint, Tone::Of);
        let says = format!("  {line}");
        canvas.line(0, &[(Tone::Strong, &name), (tone, &letter.to_string()), (Tone::Plain, &says)]);
    }
}
