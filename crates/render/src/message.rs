//! An entry of the catalogue of messages as Markdown, for `hindsight explain` and the generated pages.

use std::fmt::Write as _;

use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Sentence;
use nats_hindsight_messages::{Entry, Explanation, Part};

fn joined(parts: &[Part<'_>]) -> String {
    plain::shown(&parts.iter().map(|part| part.as_str()).collect::<String>())
}

fn capitalized(text: &str) -> String {
    // The name of an option or a program keeps its case.
    let is_name = text.split(' ').next().is_some_and(|word| word.contains(['_', '-', '.']));
    if is_name { text.to_owned() } else { Sentence::from(text).capitalized().to_string() }
}

/// An entry with all its wordings.
pub fn entry(entry: &Entry) -> String {
    let fill = |template: &str| joined(&Part::all(template, &|_| None));
    let forms: Vec<String> = entry
        .forms()
        .map(|form| format!("`{}`", plain::shown(form.trim()).replace('`', "'")))
        .collect();
    let forms =
        if forms.is_empty() { String::new() } else { format!(" Printed as {}.", forms.join(", ")) };
    format!(
        "## {}\n\n{}\n{}{forms}\n",
        capitalized(&fill(&entry.says)),
        advice(entry, &fill),
        facts(entry)
    )
}

/// One message with its values: what failed, why, and what to do about that cause.
pub fn explanation(known: &Explanation<'_, '_>) -> String {
    let says: Vec<String> =
        known.matches().map(|it| joined(&known.fill(it.entry, &it.entry.says))).collect();
    let mut text = format!("## {}\n\n", capitalized(&says.join(": ")));
    for other in known.matches().filter(|it| it.entry.name != known.advice().name) {
        let _ = writeln!(text, "{}\n", plain::shown(&other.entry.means));
    }
    text += &advice(known.advice(), &|template| joined(&known.fill(known.advice(), template)));
    let facts: Vec<String> = known.matches().map(|it| facts(it.entry)).collect();
    format!("{text}\n{}\n", facts.join("\n"))
}

fn advice(entry: &Entry, fill: &dyn Fn(&str) -> String) -> String {
    let mut text = format!(
        "{}\nUsual causes: {}\n\n",
        plain::shown(&entry.means),
        plain::shown(&entry.causes)
    );
    for (at, step) in entry.steps.iter().enumerate() {
        let command = match &entry.command {
            Some(command) if at == 0 => format!(
                ": `{}`",
                plain::shown(command)
                    .replace("{stream}", "STREAM")
                    .replace("{consumer}", "CONSUMER")
            ),
            _ => String::new(),
        };
        let _ = writeln!(text, "{}. {}{command}.", at + 1, capitalized(&fill(step)));
    }
    text
}

fn facts(entry: &Entry) -> String {
    let mut facts = vec![entry.severity().name().to_owned()];
    facts.extend(entry.codes.iter().map(|code| format!("API error {code}")));
    if entry.at_restarts {
        facts.push("normal during restarts".to_owned());
    }
    format!("`{}`: {}.", entry.name, facts.join(", "))
}
