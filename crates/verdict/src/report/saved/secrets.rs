//! Removes the secrets that releases before 0.3.0 quoted from their inputs.
//!
//! A quote is repeated in summaries, headlines and stories. So the quotes are first taken from the fields that say
//! what they are, and then replaced wherever they occur. All other text is masked like any message.

use std::borrow::Cow;
use std::collections::BTreeMap;

use aho_corasick::{AhoCorasick, MatchKind};
use nats_hindsight_model::intake::REPORTED_TROUBLE;
use nats_hindsight_model::logs::quotable_message;
use nats_hindsight_snapshot::secrets::{
    Content, nats_error, quotable, quotable_metadata, saved_user,
};
use serde_json::Value;

use crate::report::{Finding, Piece, Report, Subject};

/// The releases that did not pass all text through the gate.
const RELEASES: [&str; 2] = ["0.1.", "0.2."];

/// The fields that hold one name.
const NAMES: [&str; 9] = [
    "system",
    "cluster",
    "server",
    "account",
    "account_id",
    "stream",
    "consumer",
    "service",
    "path",
];

pub(super) fn removed(report: Report) -> Result<Report, String> {
    if !RELEASES.iter().any(|release| report.tool.starts_with(release)) {
        return Ok(report);
    }
    let Quotes { texts, users } = Quotes::of(&report);
    let finder = AhoCorasick::builder().match_kind(MatchKind::LeftmostLongest).build(texts.keys());
    let finder = finder.map_err(|error| error.to_string())?;
    let cleaner = Cleaner { finder, replacements: texts.into_values().collect(), users };
    let mut json = serde_json::to_value(report).map_err(|error| error.to_string())?;
    cleaner.clean("", &mut json);
    serde_json::from_value(json).map_err(|error| error.to_string())
}

/// What a report quotes and may not show, each with its replacement.
#[derive(Default)]
struct Quotes {
    texts: BTreeMap<String, String>,
    /// Users of saved replies, which may be tokens.
    users: BTreeMap<String, String>,
}

impl Quotes {
    fn of(report: &Report) -> Self {
        let mut quotes = Self::default();
        let troubles = report.problems.iter().filter(|problem| problem.kind == REPORTED_TROUBLE);
        for line in troubles.filter_map(|problem| quoted_line(&problem.text)) {
            quotes.add(line, &quotable(Content::Text, nats_error(line)));
        }
        for system in &report.systems {
            for line in system.logs.iter().flat_map(|log| &log.kinds) {
                quotes.add(&line.text, &quotable_message(&line.text));
            }
            system.findings.iter().for_each(|finding| quotes.add_finding(finding));
        }
        quotes
    }

    fn add(&mut self, quote: &str, replacement: &str) {
        if quote != replacement && !quote.is_empty() {
            self.texts.insert(quote.to_owned(), replacement.to_owned());
        }
    }

    fn add_finding(&mut self, finding: &Finding) {
        for fact in &finding.evidence {
            let Some(value) = fact.value.as_str() else { continue };
            if fact.endpoint == "LOG" {
                self.add(value, &quotable_message(value));
                self.add_errors(finding, value);
            } else if matches!(&finding.subject, Subject::User { user_id, .. } if user_id == value)
            {
                self.users.extend(saved_user(value).map(|hidden| (value.to_owned(), hidden)));
            }
        }
    }

    /// A sentence quotes an error without the words that its line begins with, perhaps from another line of that kind.
    fn add_errors(&mut self, finding: &Finding, line: &str) {
        let Some(opening) = line.split_inclusive(": ").next() else { return };
        for sentence in finding.first_said.iter().chain([&finding.says]) {
            let mut names =
                sentence.pieces().iter().filter(|piece| matches!(piece, Piece::Name(_)));
            if let Some(Piece::Name(error)) = names.next_back()
                && error.contains(' ')
                && *error != finding.subject.short_name()
                && let Some(safe) =
                    quotable_message(&[opening, error].concat()).strip_prefix(opening)
            {
                self.add(error, safe);
            }
        }
    }
}

/// The line in a sentence such as `"LINE". No reply came in time.`
fn quoted_line(sentence: &str) -> Option<&str> {
    let quote = sentence.trim_start_matches("The command failed with ").strip_prefix('"')?;
    quote.rsplit_once('"').map(|(line, _)| line)
}

struct Cleaner {
    finder: AhoCorasick,
    replacements: Vec<String>,
    users: BTreeMap<String, String>,
}

impl Cleaner {
    fn clean(&self, field: &str, value: &mut Value) {
        match value {
            Value::String(text) => {
                if let Cow::Owned(clean) = self.text(field, text) {
                    *text = clean;
                }
            }
            Value::Array(items) => items.iter_mut().for_each(|item| self.clean(field, item)),
            Value::Object(fields) => {
                // Evidence has the path of its value beside it.
                let path = fields.get("path").and_then(Value::as_str);
                let is_about_metadata = path.is_some_and(|path| path.ends_with("metadata"));
                for (name, value) in fields {
                    if is_about_metadata || name.ends_with("metadata") {
                        clean_metadata(value);
                    }
                    self.clean(name, value);
                }
            }
            _ => {}
        }
    }

    fn text<'a>(&self, field: &str, text: &'a str) -> Cow<'a, str> {
        if NAMES.contains(&field) {
            quotable(Content::Name, text)
        } else if let ("user" | "user_id" | "name" | "value", Some(user)) =
            (field, self.users.get(text))
        {
            user.clone().into()
        } else if self.finder.is_match(text) {
            self.finder.replace_all(text, &self.replacements).into()
        } else {
            quotable(Content::Text, text)
        }
    }
}

/// A change has a list of the old and the new metadata.
fn clean_metadata(metadata: &mut Value) {
    metadata.as_array_mut().into_iter().flatten().for_each(clean_metadata);
    for (key, value) in metadata.as_object_mut().into_iter().flatten() {
        if let Value::String(text) = value {
            *text = quotable_metadata(key, text).into_owned();
        }
    }
}
