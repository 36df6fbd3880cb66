//! The first screen: what is wrong, since when, how sure, what to do first, and what was not seen.

use super::canvas::{COLUMNS, Canvas, Tone, wrap};
use super::{files, head, problems};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{
    Event, EventRow, Headline, Line, Mark, Report, Severity, SystemReport, Unproven,
};
use nats_hindsight_analyzer::words::{count, is_unknown, minute_beside, severities, time_range};

/// Lines of a screen. Rows of findings that do not fit are counted.
const LINES: usize = 40;
/// Most rows that are only worth knowing.
const INFOS: usize = 6;
/// Most rows below the cause of an event.
const EFFECTS: usize = 6;
/// Most rows of what is not proven.
const UNPROVEN: usize = 3;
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

fn draw_system(canvas: &mut Canvas, report: &Report, system: &SystemReport, room: usize) {
    let headline = &system.headline;
    let tone = headline.severity.filter(|_| headline.open).map_or(Tone::Strong, Tone::Of);
    canvas.wrapped(0, tone, &headline.says.to_string());
    if !headline.also.is_empty() {
        canvas.paragraph(0, &headline.also.to_string());
    }
    canvas.blank();
    for (label, text) in
        rows(headline).into_iter().chain(unproven(system)).chain(file_counts(report))
    {
        canvas.labelled(0, label, &text);
    }
    let footer = wrap(&footer(report, system), canvas.columns());
    if !system.events.is_empty() {
        canvas.blank();
        // An empty line stands above the footer.
        draw_events(canvas, report, system, room.saturating_sub(footer.len() + 1));
    }
    canvas.blank();
    for line in footer {
        canvas.line(0, &[(Tone::Plain, &line)]);
    }
}

/// The rows below the headline, each with its label.
fn rows(headline: &Headline) -> Vec<(&'static str, String)> {
    let not_seen: Vec<String> = headline.not_seen.iter().map(ToString::to_string).collect();
    let not_seen = ("not seen", not_seen.join(". "));
    let Some(sure) = &headline.sure else {
        let (looked, judged) = (headline.looked_at.to_string(), headline.judged.to_string());
        let step = ("do first", headline.first_step.to_string());
        let rows = [("looked", looked), ("judged", judged), step, not_seen];
        return rows.into_iter().filter(|(_, text)| !text.is_empty()).collect();
    };
    let level = sure.level.replace('_', " ");
    vec![
        ("since", headline.since.to_string()),
        ("sure", format!("{level}: {}", sure.because)),
        ("do first", headline.first_step.to_string()),
        not_seen,
    ]
}

/// What is not proven, as far as the headline does not name it.
fn unproven(system: &SystemReport) -> impl Iterator<Item = (&'static str, String)> {
    let is_told = |one: &&Unproven| {
        system.headline.first_step == one.proof && system.unproven.first() == Some(one)
    };
    let others: Vec<&Unproven> = system.unproven.iter().filter(|one| !is_told(one)).collect();
    let more =
        (others.len() > UNPROVEN).then(|| format!("and {} more: --full", others.len() - UNPROVEN));
    let rows = others.into_iter().take(UNPROVEN).map(|one| one.says.to_string()).chain(more);
    rows.enumerate().map(|(at, text)| (if at == 0 { "unproven" } else { "" }, text))
}

fn file_counts(report: &Report) -> Option<(&'static str, String)> {
    crate::files::counts(&report.inputs)
        .map(|counts| ("files", format!("{counts}; --full lists them")))
}

fn footer(report: &Report, system: &SystemReport) -> String {
    let text = match (system.epochs.first(), system.epochs.last()) {
        (Some(first), Some(last)) => {
            let epochs = count(system.epochs.len(), "epoch", "epochs");
            format!("{}, {epochs}", time_range(&first.time, &last.time))
        }
        _ => "no epoch".to_owned(),
    };
    let text = format!("{}, {text}.", plain::cut(&system.system, 40));
    let Some(event) = system.events.first() else { return text };
    let id: String = event.root.chars().take(report.id_length()).collect();
    format!("{text} One in full: --finding {id}. All: --full.")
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
    fn of(EventRow { ids, line, is_effect }: EventRow<'a>, end: &str) -> Self {
        let times = if line.times > 1 { format!(" ×{}", line.times) } else { String::new() };
        let id = ids.first().map_or("", String::as_str);
        Self { id, line, is_effect, says: format!("{}{times}", line.says), when: when(line, end) }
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
    let end = system.epochs.last().map_or("", |epoch| epoch.time.as_str());
    let rows = system.events.iter().flat_map(Event::each_row);
    let rows: Vec<Row<'_>> = rows.map(|row| Row::of(row, end)).collect();
    let widths = Widths::of(&rows, report.id_length(), system.epochs.len(), canvas.columns());
    let mut left = Vec::new();
    let (mut infos, mut effects, mut is_full) = (0, 0, false);
    for row in &rows {
        let severity = row.line.severity;
        infos += usize::from(severity == Severity::Info);
        effects = if row.is_effect { effects + 1 } else { 0 };
        let says = wrap(&row.says, widths.says.saturating_sub(row.indent()));
        // One line is for the number of those that are left out.
        is_full |= canvas.lines() + says.len() >= lines;
        if is_full || effects > EFFECTS || (severity == Severity::Info && infos > INFOS) {
            left.push(severity);
        } else {
            row.draw(canvas, &widths, &says);
        }
    }
    if !left.is_empty() {
        canvas.paragraph(0, &format!("… and {} more: --full", severities(&left)));
    }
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

/// When it last ended, was last seen, or last began if it is open.
fn when(line: &Line, end: &str) -> String {
    if is_unknown(&line.since.time) {
        return if line.until.is_some() { "over" } else { "" }.to_owned();
    }
    if let Some(until) = &line.until {
        return format!("until {}", minute_beside(&until.time, end));
    }
    if let Some(seen) = &line.last_seen {
        return format!("last seen at {}", minute_beside(&seen.time, end));
    }
    let earlier = if line.last_good.is_none() { "≤" } else { "" };
    format!("since {earlier}{}", minute_beside(&line.since.time, end))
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
