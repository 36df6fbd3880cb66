//! What one line says.

use nats_hindsight_bundle::log::{Connection, Level, Line, Link, Message, Origin, Scope};
use nats_hindsight_messages::{Catalogue, Setting, Severity};
use nats_hindsight_snapshot::secrets::is_error_word;

use crate::logs::catalogue::{Entry, Kind, Writer};
use crate::logs::mask;
use crate::logs::matcher::{self, Values};
use crate::rows::span;

/// A message with its kind and its values.
pub(super) struct Said<'a> {
    /// The whole message, and the part behind its connection, group or store.
    pub(super) message: &'a str,
    pub(super) text: &'a str,
    pub(super) entry: Option<&'static Entry>,
    pub(super) values: Values<'a>,
    pub(super) link: Link,
    /// Id of its connection.
    pub(super) connection: Option<u64>,
    /// The Raft node that wrote it.
    pub(super) node: &'a str,
}

/// A part of a message that was cut at ASCII characters.
fn text(part: &[u8]) -> &str {
    str::from_utf8(part).unwrap_or_default()
}

const fn link_of(scope: Scope<'_>) -> Link {
    if let Scope::Connection(connection) = scope { connection.link } else { Link::None }
}

impl<'a> Said<'a> {
    /// What a message says, without its secrets. If it has any, it is written anew into `rebuilt`.
    pub(super) fn of(line: &Line<'_>, message: &'a str, rebuilt: &'a mut String) -> Self {
        // A ticket may quote standard error.
        let message =
            if line.origin == Origin::Bare { message.trim_start_matches("> ") } else { message };
        let said = Self::parse(line, message, is_plausible);
        let is_quoted = said.entry.is_some()
            || (line.level != Some(Level::Info) && line.origin != Origin::Bare);
        if is_quoted && let Some(safe) = mask::rebuilt(message, said.text, &said.values) {
            *rebuilt = safe;
            // What made it plausible may be hidden now.
            return Self::parse(line, rebuilt, |_, _| said.entry.is_some());
        }
        said
    }

    fn parse(line: &Line<'_>, message: &'a str, accepts: impl Fn(Kind, &str) -> bool) -> Self {
        let parts = Message::of(message.as_bytes());
        let (scope, link) = (parts.scope, link_of(parts.scope));
        let rest = message.get(message.len() - parts.text.len()..).unwrap_or_default();
        let may = |writer| match (writer, line.origin) {
            (Writer::Supervisor, origin) => origin == Origin::Supervisor,
            (Writer::Stderr, Origin::Bare | Origin::Syslog) => {
                scope == Scope::Server && line.level.is_none()
            }
            (Writer::Stderr, _) | (_, Origin::Bare | Origin::Supervisor) => false,
            (Writer::Server, _) => link != Link::Client,
            (Writer::Connection, _) => true,
        };
        let found = matcher::find(rest, may).filter(|(entry, _)| accepts(entry.kind, rest));
        let is_fatal = line.level == Some(Level::Fatal) && line.origin != Origin::Unsure;
        let entry =
            if is_fatal { Some(Kind::Fatal.entry()) } else { found.map(|(entry, _)| entry) };
        let mut values = found.map(|(_, values)| values).unwrap_or_default();
        if is_fatal {
            values = Values { typed: values.typed, content: values.content, ..Values::default() };
        }
        Self::with_scope(message, parts, entry, values)
    }

    /// Adds to the values of a message what its connection, Raft group or file store says.
    pub(super) fn with_scope(
        message: &'a str,
        parts: Message<'a>,
        entry: Option<&'static Entry>,
        values: Values<'a>,
    ) -> Self {
        let (scope, link) = (parts.scope, link_of(parts.scope));
        let rest = message.get(message.len() - parts.text.len()..).unwrap_or_default();
        let mut said =
            Self { message, text: rest, entry, values, link, connection: None, node: "" };
        match scope {
            _ if entry.is_none() => {}
            Scope::Server => {}
            Scope::Connection(connection) => said.add(connection),
            Scope::Raft { node, group } => {
                (said.node, said.values.stream) = (text(node), text(group));
            }
            Scope::Store { stream } => said.values.stream = text(stream),
        }
        // The value of an option may be a password.
        if said.kind() == Some(Kind::OptionReloaded) {
            let end = message.find(said.values.name).map_or(0, |at| at + said.values.name.len());
            said.message = &message[..end];
        }
        said
    }

    fn add(&mut self, connection: Connection<'a>) {
        let (account, user) = text(connection.login).split_once('/').unwrap_or_default();
        let values = &mut self.values;
        (values.address, self.connection) = (text(connection.address), Some(connection.id));
        if values.name.is_empty() {
            let name =
                text(connection.client).splitn(3, ':').nth(2).filter(|name| !name.is_empty());
            values.name = name.or(user.split_once(':').map(|(_, user)| user)).unwrap_or_default();
        }
        // Other kinds are counted by server and reason, or a thousand accounts with one line each would be no burst.
        let is_of_account = |it: &Entry| matches!(it.kind, Kind::SlowConsumer | Kind::AccountLimit);
        if self.entry.is_some_and(is_of_account) {
            let named = values.account.split('/').next().filter(|named| !named.is_empty());
            values.account = named.unwrap_or(account);
        }
    }

    pub(super) fn kind(&self) -> Option<Kind> {
        self.entry.map(|entry| entry.kind)
    }

    /// Whether it is from a program that writes the same header: NATS Streaming, or the exporter for Prometheus.
    pub(super) fn is_foreign(&self) -> bool {
        ["STREAM: ", "Prometheus exporter "].iter().any(|words| self.message.starts_with(words))
    }

    /// Its attempt or count, or its duration in milliseconds.
    pub(super) fn number(&self) -> u64 {
        let digits = self.values.number.bytes().filter(u8::is_ascii_digit);
        let number = digits
            .fold(0_u64, |sum, it| sum.saturating_mul(10).saturating_add(u64::from(it - b'0')));
        let duration =
            Some(self.values.duration).filter(|it| !it.is_empty()).and_then(|it| span(it, &[]));
        duration.map_or(number, |duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX))
    }
}

fn is_plausible(kind: Kind, message: &str) -> bool {
    match kind {
        // Only an application panics with the error of a client library.
        Kind::CrashDump => !message.contains(" nats: "),
        Kind::ConfigRefused => is_refusal(message),
        _ => true,
    }
}

/// The server also prints its version and the result of `--test` behind its name, and people write it in prose.
fn is_refusal(message: &str) -> bool {
    let signs = [
        ".conf:",
        ".json:",
        "rror",
        "nvalid",
        "unknown field",
        "no such file",
        "must ",
        "require",
        "can not",
        "cannot",
    ];
    let has_place = || message.split(':').filter(|part| part.parse::<u32>().is_ok()).count() >= 2;
    let text = message.trim_start_matches("nats-server: ");
    let has_words_of_server = || {
        let mut words = text.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty());
        let found = Catalogue::built_in().search(text, Setting::ServerLog);
        found.iter().any(|it| it.range.start == 0 && it.entry.severity() > Severity::Info)
            || (text.split(' ').count() > 3
                && !text.contains(" is valid")
                && words.all(is_error_word))
    };
    has_place() || signs.iter().any(|sign| message.contains(sign)) || has_words_of_server()
}
