//! Finds the kind of a message, and the values in it.
//!
//! The fixed words of a form are matched only at the start of a message, never inside it.

use std::sync::LazyLock;

use aho_corasick::{AhoCorasick, AhoCorasickKind, Anchored, Input, MatchKind, StartKind};
use memchr::memmem::Finder;
use nats_hindsight_snapshot::secrets::Content;

use super::catalogue::{CATALOGUE, Entry, Form, Writer};

/// The values of a message. Those that it lacks are empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Values<'a> {
    pub(super) account: &'a str,
    pub(super) stream: &'a str,
    pub(super) consumer: &'a str,
    pub(super) peer: &'a str,
    pub(super) class: &'a str,
    /// The entry of the catalogue of messages for the error at its end.
    pub(super) cause: &'static str,
    pub(super) is_debug: bool,
    pub(super) name: &'a str,
    pub(super) address: &'a str,
    pub(super) number: &'a str,
    pub(super) duration: &'a str,
    /// The words of the form that has matched.
    pub(super) words: &'static str,
    /// The length of the start of the message that has only these words, numbers, and names of accounts, streams
    /// and consumers.
    pub(super) typed: usize,
    /// What the rest can hold.
    pub(super) content: Content,
}

impl<'a> Values<'a> {
    fn set(&mut self, field: &str, value: &'a str) {
        *match field {
            "account" => &mut self.account,
            "stream" => &mut self.stream,
            "consumer" => &mut self.consumer,
            "peer" => &mut self.peer,
            "class" => &mut self.class,
            "name" | "text" => &mut self.name,
            "address" => &mut self.address,
            "number" => &mut self.number,
            "duration" => &mut self.duration,
            _ => return,
        } = value.trim_ascii();
    }
}

/// A form, taken apart.
struct Pattern {
    entry: &'static Entry,
    form: &'static Form,
    /// The words before the first value.
    head: &'static str,
    /// Each value with the words behind it. The last one may have none, and then takes the rest.
    fields: Vec<(&'static str, Finder<'static>)>,
}

impl Pattern {
    fn of(entry: &'static Entry, form: &'static Form) -> Self {
        let mut parts = form.words.split('{');
        let head = parts.next().unwrap_or_default();
        let fields = parts.filter_map(|part| part.split_once('}'));
        Self {
            entry,
            form,
            head,
            fields: fields.map(|(it, words)| (it, Finder::new(words))).collect(),
        }
    }

    fn values<'a>(&self, message: &'a str) -> Option<Values<'a>> {
        let Form { class, words, content, .. } = *self.form;
        let mut values =
            Values { class, words, content, typed: self.head.len(), ..Values::default() };
        let mut rest = message.get(self.head.len()..)?;
        let mut is_typed = true;
        for (field, words) in &self.fields {
            let length = words.needle().len();
            let end = if length == 0 { rest.len() } else { words.find(rest.as_bytes())? };
            let value = rest.get(..end)?;
            // Otherwise a form that begins with a number would match its words anywhere.
            if *field == "number" && !value.bytes().all(|it| it.is_ascii_digit() || it == b',') {
                return None;
            }
            values.set(field, value);
            rest = rest.get(end + length..)?;
            is_typed &=
                length > 0 && matches!(*field, "account" | "stream" | "consumer" | "number");
            if is_typed {
                values.typed += end + length;
            }
        }
        Some(values)
    }
}

struct Matcher {
    heads: AhoCorasick,
    patterns: Vec<Pattern>,
    /// For each head, the patterns that a message with this start may have, in the order of the catalogue.
    candidates: Vec<Vec<usize>>,
}

static MATCHER: LazyLock<Option<Matcher>> = LazyLock::new(|| {
    let forms =
        CATALOGUE.iter().flat_map(|entry| entry.forms.iter().map(move |form| (entry, form)));
    let patterns: Vec<Pattern> = forms.map(|(entry, form)| Pattern::of(entry, form)).collect();
    let heads = AhoCorasick::builder()
        .kind(Some(AhoCorasickKind::ContiguousNFA))
        .start_kind(StartKind::Anchored)
        .match_kind(MatchKind::LeftmostLongest)
        .build(patterns.iter().map(|pattern| pattern.head))
        .ok()?;
    let of_head = |longest: &Pattern| {
        (0..patterns.len()).filter(|at| longest.head.starts_with(patterns[*at].head)).collect()
    };
    Some(Matcher { heads, candidates: patterns.iter().map(of_head).collect(), patterns })
});

/// The first form of the catalogue that a message has, among those whose writer `may` have written it.
pub(super) fn find(
    message: &str,
    may: impl Fn(Writer) -> bool,
) -> Option<(&'static Entry, Values<'_>)> {
    let matcher = MATCHER.as_ref()?;
    let head = matcher.heads.find(Input::new(message).anchored(Anchored::Yes))?;
    let candidates =
        matcher.candidates[head.pattern().as_usize()].iter().map(|at| &matcher.patterns[*at]);
    candidates
        .filter(|pattern| may(pattern.form.writer))
        .find_map(|pattern| Some((pattern.entry, pattern.values(message)?)))
}

#[cfg(test)]
mod tests {
    use super::{CATALOGUE, Pattern, find};

    /// A form that an earlier one hides could never match.
    #[test]
    fn every_form_matches_a_line_of_its_own_words() {
        for entry in CATALOGUE {
            for form in entry.forms {
                let pattern = Pattern::of(entry, form);
                let values = pattern
                    .fields
                    .iter()
                    .map(|it| format!("1{}", String::from_utf8_lossy(it.1.needle())));
                let line = pattern.head.to_owned() + &values.collect::<String>();
                let (found, values) = find(&line, |writer| writer == form.writer).expect(&line);
                assert_eq!(found.name, entry.name, "{line}");
                assert!(form.class.is_empty() || values.class == form.class, "{line}");
            }
        }
    }

    #[test]
    fn words_inside_a_message_are_no_match() {
        assert!(find("Client said Starting nats-server", |_| true).is_none());
    }
}
