//! Goes through the lines of a text, and counts each different error.

use std::collections::BTreeMap;

use nats_hindsight_messages::{Catalogue, MAX_TEXT, Severity};

use super::command::Attempt;
use super::marker::is_tool_error;
use super::{Action, Identity, MAX_ERRORS, Quote, QuotedError, passage, quote};
use crate::reading::{Other, Reading, Remark, RemarkKind};

/// After this many bytes of a text, only lines with one of the terms are searched.
const SEARCHED_IN_FULL: usize = 4 << 20;
const TERMS: [&str; 6] = ["nats", "NATS", "Nats", "etStream", "etstream", "err_code"];

/// Most streams and consumers for which one error is kept, so that it leaves room for others.
const MAX_SUBJECTS: usize = 20;

/// Our own outputs, checks and catalogues quote errors, and have one of these.
const OWN_SIGNS: [&str; 9] = [
    "HINT_0",
    "SERVER_0",
    "JETSTREAM_0",
    "META_0",
    "CLUSTER_0",
    "\"nats-hindsight",
    "Usual causes",
    "[[message]]",
    "[[expect]]",
];

/// Lines whose words users choose.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Section {
    Text,
    /// A message that `nats sub` and similar commands print. A blank line ends its headers, and a second one its body.
    Payload {
        has_blank: bool,
    },
    /// The line after an operation of the protocol.
    ProtocolPayload,
    /// The entries below a key with this indentation.
    Metadata(usize),
}

pub(crate) struct Search<'a> {
    /// It is not called for a text that has only replies.
    catalogue: &'a dyn Fn() -> &'static Catalogue,
    errors: BTreeMap<Identity, QuotedError>,
    attempt: Attempt,
    /// The latest error, which the frames below it may say more about.
    pending: Option<Quote>,
    section: Section,
    dropped_at: Option<u32>,
}

impl<'a> Search<'a> {
    pub(crate) fn new(catalogue: &'a dyn Fn() -> &'static Catalogue) -> Self {
        Self {
            catalogue,
            errors: BTreeMap::new(),
            attempt: Attempt::default(),
            pending: None,
            section: Section::Text,
            dropped_at: None,
        }
    }

    /// Adds the errors to a reading. `parts` is the text around its JSON documents, each with its first line.
    pub(crate) fn run(mut self, parts: &[(u32, &str)], reading: &mut Reading) {
        let is_own = reading.others.contains(&Other::OwnOutput)
            || parts.iter().any(|(_, part)| OWN_SIGNS.iter().any(|sign| part.contains(sign)));
        let mut blocks = reading.blocks.iter().peekable();
        let mut replies = std::mem::take(&mut reading.refusals).into_iter().peekable();
        let mut searched = 0;
        for (text, number) in
            parts.iter().flat_map(|(first, part)| part.lines().zip(*first..=u32::MAX))
        {
            searched += text.len();
            while blocks.next_if(|block| *block.end() < number).is_some() {}
            let is_in_block = blocks.peek().is_some_and(|block| block.contains(&number));
            if is_in_block || is_own && !text.starts_with("nats: error: ") {
                self.attempt = Attempt::default();
            } else if searched <= SEARCHED_IN_FULL || TERMS.iter().any(|it| text.contains(it)) {
                self.line(number, &text[..text.floor_char_boundary(MAX_TEXT)]);
            }
            while let Some(reply) = replies.next_if(|it| it.line <= number) {
                self.reply(&reply);
            }
        }
        replies.for_each(|reply| self.reply(&reply));
        self.flush();
        reading.errors = self.errors.into_values().collect();
        reading.errors.sort_by_key(|error| error.quote.line);
        if let Some(line) = self.dropped_at {
            let text = format!(
                "The text has more than {MAX_ERRORS} different errors, or one error for more than {MAX_SUBJECTS} streams or consumers; the rest is not listed."
            );
            reading.remarks.push(Remark { kind: RemarkKind::Limit, line, text });
        }
    }

    fn reply(&mut self, reply: &Quote) {
        self.found(quote::of_reply(&reply.text, reply.code, (self.catalogue)()), reply.line);
    }

    fn line(&mut self, number: u32, text: &str) {
        if text.trim().is_empty() {
            self.section = match self.section {
                Section::Payload { has_blank: false } => Section::Payload { has_blank: true },
                Section::Metadata(indent) => Section::Metadata(indent),
                _ => Section::Text,
            };
            return;
        }
        if self.is_chosen_by_users(text) {
            return;
        }
        self.attempt.advance(number, text, &text.to_ascii_lowercase());
        if let Some(pending) = &mut self.pending
            && pending.failure == self.attempt.line
            && pending.action == Action::Unknown
        {
            pending.action = self.attempt.action;
        }
        // The tool prints mistakes in its arguments without its name.
        let named = (self.attempt.is_command && text.starts_with("error: "))
            .then(|| format!("nats: {text}"));
        let text = named.as_deref().unwrap_or(text);
        passage::split(text, &mut |passage| {
            if let Some(quote) = quote::find(passage, (self.catalogue)()) {
                self.found(quote, number);
                self.attempt.failed(text.contains("nats: error: "));
            }
        });
    }

    fn is_chosen_by_users(&mut self, text: &str) -> bool {
        let line = text.trim_start();
        let indent = text.len() - line.len();
        let goes_on = match self.section {
            Section::Text => false,
            Section::ProtocolPayload => {
                self.section = Section::Text;
                return true;
            }
            Section::Payload { .. } => {
                !line.starts_with(['$', '`']) && !is_tool_error(line) && !line.contains(">>> ")
            }
            Section::Metadata(outer) => indent > outer,
        };
        let is_message = line.starts_with('[')
            && ["] Received ", "] Subject: ", "] subj: "].iter().any(|it| line.contains(it));
        self.section = if is_message || line == "Data:" {
            Section::Payload { has_blank: false }
        } else if goes_on {
            self.section
        } else if line.starts_with("PUB ") || line.starts_with("MSG ") {
            Section::ProtocolPayload
        } else if ["\"metadata\": {", "metadata:", "Metadata:"].contains(&line.trim_end()) {
            Section::Metadata(indent)
        } else {
            Section::Text
        };
        self.section != Section::Text
    }

    fn found(&mut self, quote: Quote, line: u32) {
        self.flush();
        let Attempt { line: first, stream, consumer, action, .. } = self.attempt.clone();
        let failure = if first == 0 { line } else { first };
        self.pending = Some(Quote { line, count: 1, failure, stream, consumer, action, ..quote });
    }

    fn flush(&mut self) {
        let Some(quote) = self.pending.take() else { return };
        let error = QuotedError::new(quote, (self.catalogue)());
        if error.explanation().is_some_and(|it| it.severity() == Severity::Harmless) {
            return;
        }
        let identity = error.identity();
        if let Some(known) = self.errors.get_mut(&identity) {
            let is_repeated = known.quote.failure != error.quote.failure;
            known.quote.count = known.quote.count.saturating_add(is_repeated.into());
            known.quote.code = known.quote.code.or(error.quote.code);
            // A ticket often names an error in prose, and then shows it with its values.
            if values(&error) > values(known) {
                known.quote = Quote { count: known.quote.count, ..error.quote };
            }
        } else if self.errors.len() < MAX_ERRORS
            && self.errors.keys().filter(|it| it.message == identity.message).count() < MAX_SUBJECTS
        {
            self.errors.insert(identity, error);
        } else {
            self.dropped_at.get_or_insert(error.quote.line);
        }
    }
}

fn values(error: &QuotedError) -> usize {
    error.explanation().map_or(0, |it| it.matches().map(|found| found.values.len()).sum())
}
