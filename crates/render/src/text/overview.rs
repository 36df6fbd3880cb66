//! The first screen: the story, and one row for each finding.

use super::canvas::{COLUMNS, Canvas, Tone, wrap};
use super::rows::{draw_events, letter};
use super::{files, problems, story};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Event, Line, Report, Severity, SystemReport};
use nats_hindsight_analyzer::words::at_the_end;
use nats_hindsight_model::intake::REPORTED_TROUBLE;

/// Lines of a screen. Rows of findings that do not fit are counted.
const LINES: usize = 40;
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
            canvas.wrapped(0, Tone::Strong, &nothing_to_check(report));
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

/// The headline of an input without an epoch. An error that it quotes is then all that it says.
fn nothing_to_check(report: &Report) -> String {
    let nothing =
        "Nothing could be checked, because the input has no monitoring data that can be read.";
    match report.problems.iter().find(|problem| problem.kind == REPORTED_TROUBLE) {
        Some(trouble) => format!("{} The input has no other monitoring data.", trouble.text),
        None => nothing.to_owned(),
    }
}

/// The first screen of one system as plain text.
pub fn first_screen(report: &Report, system: &SystemReport) -> String {
    let mut canvas = Canvas::new(false);
    draw_system(&mut canvas, report, system, LINES);
    canvas.into_text()
}

fn draw_system(canvas: &mut Canvas, report: &Report, system: &SystemReport, room: usize) {
    story::draw(canvas, system);
    let footer = footer(report, system, canvas.columns());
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

/// The lines below the rows. They break between sentences.
fn footer(report: &Report, system: &SystemReport, columns: usize) -> Vec<String> {
    let files = crate::files::counts(&report.inputs).map(|counts| format!("Files: {counts}."));
    let id = |event: &Event| event.root.chars().take(report.id_length()).collect::<String>();
    let details =
        system.events.first().map(|it| format!("Details: --finding {}, or --full.", id(it)));
    let mut lines = wrap(&format!("{}.", crate::overview::recorded(system)), columns);
    for sentence in files.into_iter().chain(details) {
        match lines.last_mut() {
            Some(last) if plain::width(last) + sentence.len() < columns => {
                *last = format!("{last} {sentence}");
            }
            _ => lines.push(sentence),
        }
    }
    lines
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
    let end = at_the_end(systems.iter().any(SystemReport::ends_early));
    let title = format!("{all}, {open} with something open {end}");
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
