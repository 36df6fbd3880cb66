//! Tells the lines of an embedded server from those of the application that shares its logger.

use nats_hindsight_bundle::log::{Level, Line, Message, Origin, Scope};
use nats_hindsight_messages::{Catalogue, Setting};

use super::catalogue::{Kind, Writer};
use super::matcher;

/// With one of these, a line of a known kind needs no earlier line of a server.
const TERMS: [&str; 7] = [
    "nats-server",
    "JetStream",
    "eafnode",
    "to route",
    " > ",
    "system account",
    "Error listening on port: ",
];

/// What the lines so far have shown of an embedded server.
#[derive(Default)]
pub(crate) struct Embedded {
    has_logged: bool,
    is_starting: bool,
}

impl Embedded {
    /// Decides who wrote a line of a logger; `None` for any other line. That of a server then has a message and a
    /// level without a header, as it has in syslog.
    #[inline]
    pub(crate) fn attribute<'a>(&mut self, line: &Line<'a>) -> Option<Line<'a>> {
        let Origin::Logger { may_be_stderr } = line.origin else { return None };
        if self.is_of_server(line.message) {
            self.has_logged = true;
            return Some(Line { origin: Origin::Syslog, ..*line });
        }
        // Only a line without a level can be a part of a crash dump.
        let level = if may_be_stderr { None } else { Some(Level::Info) };
        Some(Line { origin: Origin::Bare, level, ..*line })
    }

    fn is_of_server(&mut self, message: &[u8]) -> bool {
        if Message::of(message).scope != Scope::Server {
            return true;
        }
        let text = String::from_utf8_lossy(message.trim_ascii());
        if let Some((entry, _)) = matcher::find(&text, |writer| matches!(writer, Writer::Server)) {
            // Applications also write `Version: 1.4`, `Server is ready` and `Can't start …`.
            let is_expected = match entry.kind {
                Kind::Banner => self.is_starting || (self.has_logged && message.starts_with(b"  ")),
                Kind::Fatal => self.is_starting,
                Kind::HealthFailed => self.has_logged && text.contains(": \""),
                _ => self.has_logged,
            };
            if matches!(entry.kind, Kind::Start | Kind::Ready) {
                self.is_starting = entry.kind == Kind::Start;
            }
            if is_expected || TERMS.iter().any(|term| text.contains(term)) {
                return true;
            }
        }
        // The first setting admits only distinctive forms, and the second only a whole message.
        [Setting::Anywhere, Setting::ServerLog].into_iter().all(|setting| {
            let found = Catalogue::built_in().search(&text, setting);
            found.first().is_some_and(|it| it.is_log && it.range.start == 0)
        })
    }
}
