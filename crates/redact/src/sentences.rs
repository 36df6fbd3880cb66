//! Our own sentences about the trouble that an input reports. Their words stay, and only their values are replaced.

use nats_hindsight_messages::{Catalogue, Field, Setting};
use nats_hindsight_model::intake::{Quote, QuotedError};

use crate::redactor::Redactor;
use crate::words::{is_fixed, is_quantity};

const FORMS: &str = include_str!("sentences.txt");

/// A part of a sentence.
#[derive(Clone, Copy)]
pub(crate) enum Part<'a> {
    /// Our own words, or counts.
    Fixed(&'a str),
    Name(&'a str),
    /// Names between commas. A reason may follow each after a colon.
    Names(&'a str),
    Error(&'a str),
}

/// The parts of a sentence. One of no known form is taken for text from the input.
pub(crate) fn parts(sentence: &str) -> Vec<Part<'_>> {
    let known = FORMS
        .lines()
        .filter(|line| !line.starts_with('#'))
        .find_map(|form| parts_by(form, sentence));
    known.unwrap_or_else(|| parts_of_error(sentence, Catalogue::built_in()))
}

/// The fixed words of the messages in a quoted error, their values, and the text between them.
fn parts_of_error<'a>(text: &'a str, catalogue: &Catalogue) -> Vec<Part<'a>> {
    let (mut parts, mut at) = (Vec::new(), 0);
    for found in catalogue.search(text, Setting::Nats) {
        let Some(before) = text.get(at..found.range.start) else { continue };
        parts.push(Part::Error(before));
        at = found.range.start;
        for value in &found.values {
            parts.push(Part::Fixed(&text[at..value.range.start]));
            let content = &text[value.range.clone()];
            parts.push(match value.field {
                _ if content == "…" => Part::Fixed(content),
                Field::Number | Field::Duration if is_quantity(content, usize::MAX) => {
                    Part::Fixed(content)
                }
                Field::Account
                | Field::Stream
                | Field::Consumer
                | Field::Subject
                | Field::Peer
                | Field::Name
                | Field::Path => Part::Name(content),
                _ => Part::Error(content),
            });
            at = value.range.end;
        }
        parts.push(Part::Fixed(&text[at..found.range.end]));
        at = found.range.end;
    }
    parts.push(Part::Error(&text[at..]));
    parts
}

fn parts_by<'a>(form: &'a str, sentence: &'a str) -> Option<Vec<Part<'a>>> {
    let mut fields = form.split('{').peekable();
    let head = fields.next()?;
    let (mut parts, mut rest) = (vec![Part::Fixed(head)], sentence.strip_prefix(head)?);
    while let Some((field, words)) = fields.next().and_then(|it| it.split_once('}')) {
        let value;
        (value, rest) = match fields.peek() {
            Some(_) => rest.split_once(words)?,
            None => (rest.strip_suffix(words)?, ""),
        };
        let stays = |term| is_fixed(term) || is_quantity(term, usize::MAX);
        parts.push(match field {
            "count" if value.split(' ').all(stays) => Part::Fixed(value),
            "name" => Part::Name(value),
            "names" => Part::Names(value),
            _ => Part::Error(value),
        });
        parts.push(Part::Fixed(words));
    }
    rest.is_empty().then_some(parts)
}

fn in_backticks(text: &str) -> Option<&str> {
    text.strip_prefix('`')?.strip_suffix('`')
}

impl Redactor {
    pub(crate) fn sentence(&self, sentence: &str) -> String {
        self.joined(parts(sentence))
    }

    pub(crate) fn quote(&self, QuotedError { quote, catalogue }: &QuotedError) -> Quote {
        Quote {
            text: self.joined(parts_of_error(&quote.text, catalogue)),
            stream: self.name(&quote.stream),
            consumer: self.name(&quote.consumer),
            ..*quote
        }
    }

    fn joined(&self, parts: Vec<Part<'_>>) -> String {
        let entry = |entry: &str| match (in_backticks(entry), entry.split_once(": ")) {
            (Some(name), _) => format!("`{}`", self.name(name)),
            (None, Some((name, reason))) => format!("{}: {}", self.name(name), self.error(reason)),
            // Names of streams and consumers have no spaces, so this is the rest of a reason.
            (None, None) if entry.contains(' ') => self.error(entry),
            (None, None) => self.name(entry),
        };
        let replaced = |part| match part {
            Part::Fixed(words) => words.to_owned(),
            Part::Name(name) => self.name(name),
            Part::Names(names) => names.split(", ").map(entry).collect::<Vec<_>>().join(", "),
            Part::Error(text) => self.error(text),
        };
        parts.into_iter().map(replaced).collect()
    }
}
