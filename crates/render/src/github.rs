//! Events as workflow commands, which GitHub Actions shows as annotations.

use std::collections::BTreeMap;

use super::file_line::FileLine;
use super::not_seen;
use super::row::{Entry, entries};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{Report, Severity};
use nats_hindsight_analyzer::words;

/// The runner keeps this many annotations of each level from a step, and only logs the others.
const PER_LEVEL: usize = 10;

/// The runner cuts a message after 4,096 characters. The rest is room for the last line of a summary.
const MESSAGE: usize = 4000;

const NOT_SEEN: &str = "Not seen";

struct Annotation {
    severity: Severity,
    title: &'static str,
    message: String,
    place: Option<FileLine>,
}

/// One command for each system of which something was not seen, then one for each row of an event,
/// open ones first. If a level has more than GitHub shows, its last command sums up the rest.
pub fn render(report: &Report) -> String {
    let missing = not_seen::lines(report).map(|message| Annotation {
        severity: Severity::Info,
        title: NOT_SEEN,
        message,
        place: None,
    });
    let mut events: Vec<Entry<'_>> = report.systems.iter().flat_map(entries).collect();
    events.sort_by_key(|entry| !entry.line.open);
    let mut all: Vec<Annotation> = missing.chain(events.iter().flat_map(annotations)).collect();
    let mut summaries = String::new();
    for severity in Severity::ALL.into_iter().rev() {
        let of_level = |one: &Annotation| one.severity == severity;
        if all.iter().filter(|one| of_level(one)).count() <= PER_LEVEL {
            continue;
        }
        let mut seen = 0;
        let beyond = all.extract_if(.., |one| {
            seen += usize::from(of_level(one));
            of_level(one) && seen >= PER_LEVEL
        });
        summaries.push_str(&summary(severity, &beyond.collect::<Vec<_>>()));
    }
    let single =
        |one: &Annotation| command(one.severity, one.title, one.place.as_ref(), &[&one.message]);
    all.iter().map(single).chain([summaries]).collect()
}

/// One for each line of a configuration file that the row is about, or else one without a place.
fn annotations(entry: &Entry<'_>) -> Vec<Annotation> {
    let Entry { system, line, id, count, subjects, times, places } = entry;
    let severity = line.severity.as_str();
    let findings = words::count(*count, "finding", "findings");
    let message = format!(
        "{} ({severity}, {subjects} of system {system}; {times}; {findings}, {id})",
        line.says
    );
    let at = |place| Annotation {
        severity: line.severity,
        title: line.code,
        message: message.clone(),
        place,
    };
    if places.is_empty() {
        return vec![at(None)];
    }
    places.iter().cloned().map(Some).map(at).collect()
}

/// Counts annotations by their title, and lists as many of them as fit.
fn summary(severity: Severity, rest: &[Annotation]) -> String {
    let mut counts: BTreeMap<(bool, &str), usize> = BTreeMap::new();
    for one in rest {
        *counts.entry((one.title != NOT_SEEN, one.title)).or_default() += 1;
    }
    let counts: Vec<String> =
        counts.iter().map(|((_, title), count)| format!("{title} ({count})")).collect();
    let mut lines = vec![counts.join(", ")];
    let mut length = lines[0].len();
    for (listed, one) in rest.iter().enumerate() {
        let line = plain::shown(&format!("{}: {}", one.title, one.message));
        length += line.len() + 1;
        if length > MESSAGE {
            lines.push(format!("{} not listed here; see --format markdown", rest.len() - listed));
            break;
        }
        lines.push(line);
    }
    command(severity, &format!("{} more", rest.len()), None, &lines)
}

fn command(
    severity: Severity,
    title: &str,
    place: Option<&FileLine>,
    lines: &[impl AsRef<str>],
) -> String {
    let level = match severity {
        Severity::Critical => "error",
        Severity::Warning => "warning",
        Severity::Info => "notice",
    };
    let lines: Vec<String> = lines.iter().map(|line| data(line.as_ref())).collect();
    let place = place
        .map(|it| format!("file={},line={},", property(&it.file), it.line))
        .unwrap_or_default();
    format!("::{level} {place}title={}::{}\n", property(title), lines.join("%0A"))
}

/// What follows the second `::`. A line break would begin another command.
fn data(text: &str) -> String {
    plain::shown(text).replace('%', "%25")
}

fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::{data, property};

    #[test]
    fn no_name_begins_a_command() {
        assert_eq!(data("a\n::error::b 100%"), "a\\n::error::b 100%25");
        assert_eq!(property("a,b:c"), "a%2Cb%3Ac");
    }
}
