//! The report as Markdown, for a ticket.

use std::fmt::Write as _;

use super::row::{Entry, entries};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Piece, Report, Sentence, SystemReport};

/// The headline of each system, and a table of its events.
pub fn render(report: &Report) -> String {
    let mut text = String::new();
    let find = |label: &String| report.systems.iter().find(|system| system.system == *label);
    for system in report.worst_first.iter().filter_map(find) {
        draw(&mut text, system);
    }
    for problem in &report.problems {
        let place = problem.where_.as_ref().map(|place| format!(" in {}", code(place)));
        let _ = writeln!(
            text,
            "- Problem with the input{}: {}",
            place.unwrap_or_default(),
            code(&problem.text)
        );
    }
    if let Some(counts) = crate::files::counts(&report.inputs) {
        let _ = writeln!(text, "- Files: {counts}");
    }
    text
}

fn draw(text: &mut String, system: &SystemReport) {
    let headline = &system.headline;
    let _ = writeln!(text, "### {}\n\nSystem {}.", prose(&headline.says), code(&system.system));
    if !headline.also.is_empty() {
        let _ = writeln!(text, "{}", prose(&headline.also));
    }
    let _ = writeln!(text);
    let mut item = |label: &str, value: &str| {
        if !value.is_empty() {
            let _ = writeln!(text, "- **{label}**: {value}");
        }
    };
    item("Since", &prose(&headline.since));
    if let Some(sure) = &headline.sure {
        item("How sure", &format!("{}: {}", sure.level.replace('_', " "), code(&sure.because)));
    }
    item("Do first", &prose(&headline.first_step));
    for one in &system.unproven {
        item("Not proven", &format!("{}. To prove it: {}", prose(&one.says), prose(&one.proof)));
    }
    let not_seen: Vec<String> = headline.not_seen.iter().map(prose).collect();
    item("Not seen", &not_seen.join(". "));
    item("Judged", &prose(&headline.judged));
    let _ = writeln!(text);
    if system.events.is_empty() {
        return;
    }
    text.push_str(
        "| severity | check | finding | about | when | findings | id |\n|---|---|---|---|---|---|---|\n",
    );
    for entry in entries(system) {
        let Entry { line, id, count, subjects, times, .. } = entry;
        let (severity, says) = (line.severity.as_str(), prose(&line.says));
        let subjects = code(&subjects);
        let _ = writeln!(
            text,
            "| {severity} | {} | {says} | {subjects} | {times} | {count} | `{id}` |",
            line.code,
        );
    }
    let _ = writeln!(text);
}

/// A sentence with its names as code, in which Markdown does nothing. Words may hold a value, too.
pub fn prose(sentence: &Sentence) -> String {
    let escape = |c: char| match c {
        '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '>' | '|' | '&' | '!' | '#' | '~' => {
            format!("\\{c}")
        }
        c => c.to_string(),
    };
    let piece = |piece: &Piece| match piece {
        Piece::Text(text) => plain::shown(text).chars().map(escape).collect(),
        Piece::Name(name) => code(name),
    };
    sentence.pieces().iter().map(piece).collect()
}

/// Text as code. The fence is longer than any row of backticks in it. A table needs `|` escaped also
/// in code.
fn code(text: &str) -> String {
    let text = plain::shown(text).replace('|', "\\|");
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest + 1);
    let space = if longest > 0 || text.is_empty() { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}

#[cfg(test)]
mod tests {
    use super::{code, prose};

    #[test]
    fn names_cannot_leave_their_code() {
        assert_eq!(code("a"), "`a`");
        assert_eq!(code("a`` <b> | c"), "``` a`` <b> \\| c ```");
    }

    #[test]
    fn words_are_no_markup() {
        assert_eq!(prose(&"![x](y)\n<b>|".into()), "\\!\\[x\\](y)\\\\n\\<b\\>\\|");
    }
}
