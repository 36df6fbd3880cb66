//! The report as Markdown: a reply that can be pasted into a ticket, or the draft of a post-mortem.

use std::fmt::Write as _;

use crate::advice::{limits, suggestions, title};
use crate::incident::{Causes, Time};
use crate::overview::{recorded, when, whole};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Event, Piece, Report, Sentence, Step, SystemReport};
use nats_hindsight_analyzer::words::capital;

/// Most rows of findings; further ones are counted.
const ROWS: usize = 100;

/// For each system its headline, its story with a timeline and the steps, and a table of its findings.
pub fn render(report: &Report) -> String {
    let mut text = String::new();
    let find = |label: &String| report.systems.iter().find(|system| system.system == *label);
    for system in report.worst_first.iter().filter_map(find) {
        head(&mut text, system);
        story(&mut text, system);
        timeline(&mut text, system);
        if !system.story.steps.is_empty() {
            text.push_str("#### What to do\n\n");
        }
        steps(&mut text, &system.story.steps);
        findings(&mut text, system);
        basis(&mut text, system);
    }
    for problem in &report.problems {
        let place = problem.where_.as_ref().map(|place| format!(" in {}", code(place)));
        let _ = writeln!(
            text,
            "- **Problem with the input**{}: {}",
            place.unwrap_or_default(),
            code(&problem.text)
        );
    }
    if let Some(counts) = crate::files::counts(&report.inputs) {
        let _ = writeln!(text, "- **Files**: {counts}");
    }
    text
}

/// For each system what could be better, with the gain and the steps.
pub fn advice(report: &Report) -> String {
    let mut text = String::new();
    for system in &report.systems {
        let all = suggestions(system);
        let _ = writeln!(
            text,
            "### {}\n\nRecorded: {}.\n",
            title(all.len()),
            code_if_needed(&recorded(system))
        );
        for says in limits(system) {
            let _ = writeln!(text, "{}\n", prose(&says));
        }
        for (at, one) in all.iter().enumerate() {
            let _ = writeln!(text, "#### {}. {}\n", at + 1, prose(&one.says));
            for (label, says) in &one.parts {
                let _ = writeln!(text, "- **{}**: {}", capital(label), prose(says));
            }
            let _ = writeln!(text, "- **Check**: {}\n", code(one.code));
            steps(&mut text, &one.steps);
        }
    }
    text
}

fn head(text: &mut String, system: &SystemReport) {
    let headline = &system.headline;
    let _ = writeln!(text, "### {}\n", prose(&headline.says));
    if !headline.also.is_empty() {
        let _ = writeln!(text, "{}\n", prose(&headline.also));
    }
    if !system.overview.says.is_empty() {
        let _ = write!(text, "{}. ", prose(&system.overview.says));
    }
    let _ = writeln!(text, "Recorded: {}.\n", code_if_needed(&recorded(system)));
}

fn story(text: &mut String, system: &SystemReport) {
    let story = &system.story;
    let cause = if story.effect.is_empty() { "Finding" } else { "Cause" };
    let parts = [
        (cause, &story.cause),
        ("Meaning", &story.means),
        ("When", &story.began),
        ("Effect", &story.effect),
        ("Impact", &story.impact),
        ("Changed", &story.changed),
        ("At the end", &story.at_end),
        ("Certainty", &story.doubt),
        ("Also", &story.also),
        ("All along", &story.background),
    ];
    let told = parts.map(|(label, sentence)| (label, sentence.clone()));
    let unproven = system.unproven.iter().map(|one| {
        ("Unconfirmed", whole(&one.says).text(" To confirm it: ").then(&one.proof).text("."))
    });
    section(text, "What happened", told.into_iter().chain(unproven));
    section(
        text,
        "What looks good",
        story.good.iter().map(|it| (it.topic.as_str(), it.says.clone())),
    );
    section(text, "Worth knowing", story.notes.iter().map(|note| ("", whole(note))));
}

/// The stages of the incident of the headline, in the order in which they began.
fn timeline(text: &mut String, system: &SystemReport) {
    let causes = Causes::of(system);
    let Some(chain) = causes.chain() else { return };
    let mut entries: Vec<(Time<'_>, Sentence)> = Vec::new();
    for change in &chain.precedents {
        let says = whole(change.says()).text(" Nothing but the time links this to the incident.");
        entries.push((change.began(), says));
    }
    for stage in &chain.stages {
        let mut says = whole(&stage.says(system));
        match stage.cause {
            Some((cause, link)) => {
                for other in causes.beside(&chain.stages[cause], link) {
                    says = says.text(" Also because ").then(other.says()).text(".");
                }
            }
            None if chain.stages.len() > 1 => says = says.text(" This is the cause."),
            None => {}
        }
        if let Some(end) = stage.ended() {
            says = says.text(&format!(" Over {}.", end.words(system)));
        }
        entries.push((stage.began(), says));
    }
    // An effect may be seen before its cause is, so the root keeps its place.
    entries[chain.precedents.len() + 1..].sort_by_key(|(time, _)| time.millis);
    let _ = writeln!(text, "#### Timeline ({})\n", zone(system));
    for (time, says) in &entries {
        let _ = writeln!(text, "- **{}**: {}", escaped(&capital(&time.words(system))), prose(says));
    }
    text.push_str(if chain.is_cut {
        "\nFurther effects are among the findings below.\n\n"
    } else {
        "\n"
    });
}

const fn zone(system: &SystemReport) -> &'static str {
    if system.clock.is_some() { "zone not known" } else { "UTC" }
}

/// A list with a title, unless it is empty.
fn section<'a>(text: &mut String, title: &str, items: impl Iterator<Item = (&'a str, Sentence)>) {
    let item = |(label, says): (&str, Sentence)| match label {
        "" => format!("- {}\n", prose(&says)),
        _ => format!("- **{}**: {}\n", escaped(label), prose(&says)),
    };
    let items: String = items.filter(|(_, says)| !says.is_empty()).map(item).collect();
    if !items.is_empty() {
        let _ = writeln!(text, "#### {title}\n\n{items}");
    }
}

fn steps(text: &mut String, steps: &[Step]) {
    for (at, Step { says, run, .. }) in steps.iter().enumerate() {
        let _ = write!(text, "{}. {}", at + 1, prose(&whole(says)));
        if run.command.is_empty() {
            text.push_str("\n\n");
            continue;
        }
        let verb =
            if run.changes { "This command changes the system" } else { "This command only reads" };
        let account = match &run.account {
            Some(account) => format!("; run it in account {}", code(account)),
            None if run.system_account => "; run it in the system account".to_owned(),
            None => String::new(),
        };
        let line = run.line();
        let fence = "`".repeat(backticks(&line).max(2) + 1);
        let _ = writeln!(text, " {verb}{account}:\n\n   {fence}sh\n   {line}\n   {fence}\n");
    }
}

fn findings(text: &mut String, system: &SystemReport) {
    if system.events.is_empty() {
        return;
    }
    let zone = zone(system);
    let _ = write!(
        text,
        "#### Findings\n\n| Severity | Finding | When ({zone}) | Check | ID |\n|---|---|---|---|---|\n"
    );
    let rows = || system.events.iter().flat_map(Event::each_row);
    for row in rows().take(ROWS) {
        let line = row.line;
        let branch = if row.is_effect { "└ " } else { "" };
        let times = if line.times > 1 { format!(" ({} times)", line.times) } else { String::new() };
        let says = pieces(&line.says, in_cell);
        let _ = writeln!(
            text,
            "| {} | {branch}{says}{times} | {} | {} | {} |",
            line.severity.as_str(),
            escaped(&when(line, system, |time| time + " or earlier")),
            escaped(line.code),
            in_cell(row.ids.first().map_or("", String::as_str)),
        );
    }
    let _ = match rows().count().saturating_sub(ROWS) {
        0 => writeln!(text),
        more => writeln!(text, "\nThe full report has {more} more rows.\n"),
    };
}

fn basis(text: &mut String, system: &SystemReport) {
    let headline = &system.headline;
    let not_seen = headline.not_seen.iter().map(whole);
    let not_seen = not_seen.reduce(|all, next| all.text(" ").then(&next)).unwrap_or_default();
    let items = [
        ("Looked at", headline.looked_at.clone()),
        ("Source", system.story.sources.clone()),
        ("Not seen", not_seen),
    ];
    section(text, "What this is based on", items.into_iter());
}

/// A sentence with its names as code, in which Markdown does nothing. Words may hold a value, too.
pub fn prose(sentence: &Sentence) -> String {
    pieces(sentence, code)
}

fn pieces(sentence: &Sentence, name: impl Fn(&str) -> String) -> String {
    let piece = |piece: &Piece| match piece {
        Piece::Text(text) => words(text, &name),
        Piece::Name(text) => name(text),
    };
    sentence.pieces().iter().map(piece).collect()
}

/// Words in which a pair of backticks encloses code.
fn words(text: &str, code: impl Fn(&str) -> String) -> String {
    let parts: Vec<&str> = text.split('`').collect();
    if parts.len().is_multiple_of(2)
        || parts.iter().skip(1).rev().skip(1).any(|part| part.is_empty())
    {
        return escaped(text);
    }
    let part = |(at, part): (usize, &&str)| if at % 2 == 1 { code(part) } else { escaped(part) };
    parts.iter().enumerate().map(part).collect()
}

/// Text in which Markdown does nothing. `_` within a word and `>` between spaces mean nothing to it, and stay readable.
fn escaped(text: &str) -> String {
    let chars: Vec<char> = plain::shown(text).chars().collect();
    let mut escaped = String::new();
    for (at, c) in chars.iter().enumerate() {
        let around = [at.checked_sub(1), Some(at + 1)].map(|at| chars.get(at?).copied());
        let is_between = |is: fn(char) -> bool| around.iter().all(|c| c.is_some_and(is));
        let is_markup = match c {
            '_' => !is_between(char::is_alphanumeric),
            '>' => !is_between(|c| c == ' '),
            _ => "\\`*[]<|&!#~".contains(*c),
        };
        if is_markup {
            escaped.push('\\');
        }
        escaped.push(*c);
    }
    escaped
}

/// Text that may hold a name, as code only if a renderer could make something of it.
fn code_if_needed(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || " ,:-".contains(c);
    if text.chars().all(is_plain) { text.to_owned() } else { code(text) }
}

/// Text as code. The fence is longer than any row of backticks in it.
fn code(text: &str) -> String {
    let text = plain::shown(text);
    let longest = backticks(&text);
    let fence = "`".repeat(longest + 1);
    let space = if longest > 0 || text.is_empty() { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}

/// Code in a table, which ends a cell at `|` even there.
fn in_cell(text: &str) -> String {
    code(text).replace('|', "\\|")
}

/// The length of the longest row of backticks.
fn backticks(text: &str) -> usize {
    text.split(|c| c != '`').map(str::len).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::{code, prose};

    #[test]
    fn names_cannot_leave_their_code() {
        assert_eq!(code("a"), "`a`");
        assert_eq!(code("a`` <b> | c"), "``` a`` <b> | c ```");
    }

    #[test]
    fn words_are_no_markup() {
        assert_eq!(prose(&"![x](y)\n<b>|_a_".into()), "\\!\\[x\\](y)\\\\n\\<b\\>\\|\\_a\\_");
    }

    #[test]
    fn settings_and_commands_stay_readable() {
        let text = "raise max_ack_pending of A > b; see `hindsight inspect`";
        assert_eq!(prose(&text.into()), text);
        assert_eq!(prose(&"a ` b".into()), "a \\` b");
    }
}
