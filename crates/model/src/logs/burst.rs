//! Lines that say the same, folded into one.

use std::sync::Arc;

use nats_hindsight_bundle::log::{Link, Message, Scope};
use nats_hindsight_messages::{Catalogue, Explanation, Messages, Setting};
use smol_str::SmolStr;

use super::catalogue::Kind;
use super::tally::Tally;

/// One line of a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Place {
    pub time: i64,
    /// Its number, from 1.
    pub line: u64,
    /// Its message, cut and without secrets.
    pub text: String,
}

impl Place {
    /// Its message behind the connection, Raft group or store that it begins with.
    #[doc(hidden)]
    pub fn without_scope(&self) -> &str {
        str::from_utf8(Message::of(self.text.as_bytes()).text).unwrap_or_default()
    }
}

/// What a line names. A part that it does not name is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct About {
    pub account: SmolStr,
    /// A stream, or the Raft group that a line begins with.
    pub stream: SmolStr,
    pub consumer: SmolStr,
    /// Another server or cluster, by its name or its address.
    pub peer: SmolStr,
}

/// Lines of one process, kind and subject with little time between them.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Burst {
    pub kind: Kind,
    /// Which of the forms of its kind it has, or the reason that it gives.
    pub class: SmolStr,
    /// The kind of the connection that it is about.
    pub link: Link,
    pub about: About,
    /// The path of its file.
    pub file: Arc<str>,
    /// The place of its process among the runs of its server.
    pub run: usize,
    pub first: Place,
    /// Absent if there is only one line.
    pub(super) later: Option<Place>,
    /// Its lines. The server limits some to one a second, so more may have happened.
    pub count: u64,
    /// The largest number in them: an attempt, a count, or a duration in milliseconds.
    pub most: u64,
    /// The clients, users, options or errors that they name.
    pub names: Tally,
    pub addresses: Tally,
    /// Id and address of the connection of one line, with its time.
    pub(super) connection: Option<Box<(u64, SmolStr, i64)>>,
    /// Whether it has debug lines without a kind of their own, which healthy servers write too.
    #[doc(hidden)]
    pub is_debug: bool,
    pub(super) cause: &'static str,
    pub(super) messages: Messages,
}

/// What a catalogue knows of one message of a server, which may begin with a connection, a Raft group or a store.
#[doc(hidden)]
pub fn explain_message<'c, 't>(
    message: &'t str,
    catalogue: &'c Catalogue,
) -> Option<Explanation<'c, 't>> {
    let parts = Message::of(message.trim_start_matches("nats-server: ").as_bytes());
    let mut known = catalogue.explain(str::from_utf8(parts.text).ok()?, Setting::ServerLog)?;
    if let Scope::Store { stream } = parts.scope
        && known.asset.stream.is_empty()
    {
        known.asset.stream = str::from_utf8(stream).ok()?;
    }
    Some(known)
}

impl Burst {
    /// What the catalogue of messages knows of its first line.
    #[doc(hidden)]
    pub fn explanation(&self) -> Option<Explanation<'static, '_>> {
        explain_message(&self.first.text, self.messages.get())
    }

    /// The name of the error that its lines end with, if they have no kind of their own.
    #[doc(hidden)]
    pub const fn cause(&self) -> &'static str {
        self.cause
    }

    /// Its last line.
    pub fn last(&self) -> &Place {
        self.later.as_ref().unwrap_or(&self.first)
    }

    /// The time from its first line to its last.
    pub fn duration(&self) -> i64 {
        self.last().time - self.first.time
    }

    pub(super) fn change_times(&mut self, change: impl Fn(i64) -> i64) {
        for place in [Some(&mut self.first), self.later.as_mut()].into_iter().flatten() {
            place.time = change(place.time);
        }
        if let Some(connection) = &mut self.connection {
            connection.2 = change(connection.2);
        }
    }

    /// What bursts have in common that say the same.
    pub(super) fn key(&self) -> (Kind, &About, &str, Link) {
        (self.kind, &self.about, &self.class, self.link)
    }
}
