//! Finds the errors of NATS in text that is not a server's log: prose, stack traces, the logs of applications and the
//! output of the `nats` tool.
//!
//! `search` goes through the lines, `passage` takes the parts of a line that may hold an error, `marker` finds the
//! signs that NATS wrote such a part, and `quote` keeps only the words of the error.

mod command;
mod marker;
mod passage;
mod quote;
mod search;

use nats_hindsight_messages::{Asset, Catalogue, Explanation, Match, Setting, Specificity};
use nats_hindsight_snapshot::secrets::{Content, quotable};
use serde::{Deserialize, Serialize};

pub(crate) use marker::is_tool_error;
pub(crate) use search::Search;

/// Most different errors of one text.
pub const MAX_ERRORS: usize = 200;

/// Most bytes of a quote or a name.
pub const MAX_QUOTE: usize = 1_000;

/// An error in a text, as redacted copies and cuts also store it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Quote {
    /// The words of NATS and the values in them, without the rest of the line.
    pub text: String,
    /// Its code in the JetStream API.
    pub code: Option<u16>,
    /// Where it first occurs.
    pub line: u32,
    pub count: u32,
    /// The first line of the command or stack trace that it belongs to, or else its own.
    pub failure: u32,
    /// What the command before it names. These are empty if it names nothing.
    pub stream: String,
    pub consumer: String,
    pub action: Action,
}

/// What the client was doing, where that changes the meaning of an error.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Action {
    /// It published to a stream.
    Publish,
    /// It asked a consumer for messages.
    Pull,
    #[default]
    #[serde(other)]
    Unknown,
}

/// A quote, with the catalogue that explains it.
#[derive(Clone)]
pub struct QuotedError {
    pub quote: Quote,
    pub catalogue: &'static Catalogue,
}

/// General errors that mean something more specific during an action: the entry, the action, and the other entry.
const NARROWED: [(&str, Action, &str); 2] = [
    ("no_responders", Action::Publish, "no_stream_response"),
    ("request_timeout", Action::Pull, "no_message_received"),
];

impl QuotedError {
    /// Passes the texts of a quote through the gate for secrets, and limits their length.
    pub fn new(mut quote: Quote, catalogue: &'static Catalogue) -> Self {
        for text in [&mut quote.text, &mut quote.stream, &mut quote.consumer] {
            *text = quotable(Content::Text, text).into_owned();
            text.truncate(text.floor_char_boundary(MAX_QUOTE));
        }
        Self { quote, catalogue }
    }

    /// `None` if the catalogue has neither its words nor its code.
    pub fn explanation(&self) -> Option<Explanation<'static, '_>> {
        let Quote { text, code, action, .. } = &self.quote;
        let by_code = code.and_then(|code| self.catalogue.with_code(code));
        // One code stands for many reasons, so the server's own words say more.
        let is_exact = |found: &Match<'_>| {
            found.entry.family.starts_with("api")
                || !found.entry.codes.is_empty()
                || found.entry.specificity == Specificity::Cause
        };
        let mut explanation = match self.catalogue.explain(text, Setting::Nats) {
            Some(by_words) if by_code.is_none() || by_words.matches().any(is_exact) => by_words,
            _ => {
                let operation =
                    Match { entry: by_code?, range: 0..0, values: Vec::new(), is_log: false };
                Explanation { text, operation, cause: None, asset: Asset::default() }
            }
        };
        for (general, during, specific) in NARROWED {
            if *action == during
                && explanation.advice().name == general
                && let Some(entry) = self.catalogue.named(specific)
            {
                explanation.operation.entry = entry;
                explanation.cause = None;
            }
        }
        let asset = &mut explanation.asset;
        if asset.stream.is_empty() {
            asset.stream = &self.quote.stream;
        }
        if asset.consumer.is_empty() && asset.stream == self.quote.stream {
            asset.consumer = &self.quote.consumer;
        }
        Some(explanation)
    }

    /// What it has in common with its repetitions.
    pub fn identity(&self) -> Identity {
        let Quote { text, code, stream, consumer, .. } = &self.quote;
        let Some(explanation) = self.explanation() else {
            let message =
                code.map_or_else(|| text.replace(char::is_numeric, ""), |it| it.to_string());
            return Identity {
                message,
                account: String::new(),
                stream: stream.clone(),
                consumer: consumer.clone(),
            };
        };
        let Asset { account, stream, consumer } = explanation.asset;
        Identity {
            message: explanation.advice().name.clone(),
            account: account.into(),
            stream: stream.into(),
            consumer: consumer.into(),
        }
    }
}

/// Which error it is, and what it is about. A name that is not known is empty.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Identity {
    pub message: String,
    pub account: String,
    pub stream: String,
    pub consumer: String,
}

impl PartialEq for QuotedError {
    fn eq(&self, other: &Self) -> bool {
        self.quote == other.quote
    }
}

impl Eq for QuotedError {}

impl std::fmt::Debug for QuotedError {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.quote.fmt(formatter)
    }
}
