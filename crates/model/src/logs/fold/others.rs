//! Warnings and errors that have no kind of their own. The catalogue of messages explains them, as a whole or in part.

use nats_hindsight_bundle::log::{Level, Line, Message, Origin};
use nats_hindsight_messages::{Catalogue, Field, Messages, Setting};

use super::said::Said;
use crate::logs::catalogue::Kind;
use crate::logs::mask;
use crate::logs::matcher::Values;

/// How the debug lines begin that can be the only sign of a fault. They hold no payload.
const TELLING: [&str; 5] = [
    "Timed out of fast producer stall",
    "Not permitted to ",
    "Not current, ",
    "User JWT ",
    "Account JWT ",
];

/// Whether a line gives a time and nothing else, because lines of its level can hold payloads and credentials.
pub fn is_only_a_time(line: &Line<'_>) -> bool {
    match line.level {
        Some(Level::Trace) => true,
        // Nearly all debug lines are ruled out without parsing their connection.
        Some(Level::Debug)
            if !line.message.ends_with(b")")
                && memchr::memchr2(b'N', b'J', line.message).is_none() =>
        {
            true
        }
        Some(Level::Debug) => {
            let text = Message::of(line.message).text;
            !TELLING.iter().any(|words| text.starts_with(words.as_bytes()))
        }
        _ => false,
    }
}

impl Said<'_> {
    /// Whether it is a warning or an error of no kind. The journal may not give a level.
    pub(super) fn is_other(&self, line: &Line<'_>, messages: Messages) -> bool {
        self.entry.is_none()
            && match line.level {
                Some(level) => level != Level::Info,
                None => line.origin == Origin::Syslog && self.has_words_of_server(messages.get()),
            }
    }

    /// Whether its words show that a server wrote it, if its header does not.
    pub(super) fn has_words_of_server(&self, catalogue: &Catalogue) -> bool {
        let has_scope = self.text.len() < self.message.len();
        let found = catalogue
            .search(self.text, if has_scope { Setting::ServerLog } else { Setting::Anywhere });
        found.first().is_some_and(|it| it.range.start == 0 && (it.is_log || has_scope))
    }

    /// The same with what the catalogue knows of it. It is written anew into `safe`.
    pub(super) fn as_other<'b>(
        &self,
        line: &Line<'_>,
        catalogue: &'static Catalogue,
        safe: &'b mut String,
    ) -> Said<'b> {
        let scope = self.message.len() - self.text.len();
        let found = catalogue.search(self.text, Setting::ServerLog);
        let text = mask::by_fields(self.text, &found);
        *safe = [&self.message[..scope], &text].concat();
        let mut kind = Kind::Unknown;
        let mut values = Values {
            class: if line.level >= Some(Level::Error) { "error" } else { "warning" },
            is_debug: line.level == Some(Level::Debug),
            ..Values::default()
        };
        if !found.is_empty()
            && let Some(known) = catalogue.explain(&safe[scope..], Setting::ServerLog)
        {
            if known.operation.range.start == 0 {
                kind = Kind::Other;
            }
            values = Values {
                account: known.asset.account,
                stream: known.asset.stream,
                consumer: known.asset.consumer,
                class: &known.operation.entry.name,
                cause: known.cause.as_ref().map_or("", |cause| &cause.entry.name),
                duration: known.value(Field::Duration).unwrap_or_default(),
                ..values
            };
        }
        Said::with_scope(safe, Message::of(safe.as_bytes()), Some(kind.entry()), values)
    }
}
