//! The start of a message, which says what it is about: a connection, a Raft group or a file store.
//!
//! Clients choose their names, so the fixed words of a message are only ever matched behind this part.

use memchr::memmem;

use super::stamp::{digits, number};

/// The kind of a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Link {
    /// The message is about no connection, or about one inside the server.
    #[default]
    None,
    Client,
    Route,
    Gateway,
    Leaf,
}

/// `127.0.0.1:47868 - cid:9 - "v1.37.0:go:billing" - "APP/user:app" - `.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Connection<'a> {
    pub link: Link,
    pub address: &'a [u8],
    pub id: u64,
    /// Version, language and name of the client.
    pub client: &'a [u8],
    /// Account and user.
    pub login: &'a [u8],
}

/// What a message is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope<'a> {
    Server,
    Connection(Connection<'a>),
    /// The node is a digest of the name of the server.
    Raft {
        node: &'a [u8],
        group: &'a [u8],
    },
    Store {
        stream: &'a [u8],
    },
}

/// A message without its start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Message<'a> {
    pub scope: Scope<'a>,
    pub text: &'a [u8],
}

/// The text up to a byte, and what follows that byte.
fn until(text: &[u8], end: u8) -> Option<(&[u8], &[u8])> {
    memchr::memchr(end, text).map(|at| (&text[..at], &text[at + 1..]))
}

impl<'a> Message<'a> {
    pub fn of(message: &'a [u8]) -> Self {
        let message = message.trim_ascii_start();
        let (scope, text) = connection(message)
            .or_else(|| raft(message))
            .or_else(|| store(message))
            .unwrap_or((Scope::Server, message));
        Self { scope, text: text.trim_ascii_start() }
    }

    /// Whether this line of a trace is the first of a payload that the server did not quote. That happens if the name
    /// of the client has a `%`, because the name becomes a part of the format.
    pub(super) fn begins_payload(&self, is_trace: bool) -> bool {
        let Scope::Connection(connection) = self.scope else { return false };
        let arrows: [&[u8]; 3] = [b"<<-", b"->>", b"<->"];
        let has_arrow = |text| arrows.iter().any(|arrow| memmem::find(text, arrow).is_some());
        let is_usual = arrows.iter().any(|arrow| self.text.starts_with(arrow));
        !is_usual
            && (is_trace || has_arrow(connection.client) || self.text.starts_with(b"\""))
            && memmem::find(self.text, b"%!").is_none()
    }
}

fn connection(message: &[u8]) -> Option<(Scope<'_>, &[u8])> {
    let (address, rest) = until(message, b' ')?;
    let rest = rest.strip_prefix(b"- ")?;
    if [&b"SYSTEM"[..], b"JETSTREAM", b"ACCOUNT"].contains(&address) {
        return Some((Scope::Connection(Connection::default()), rest));
    }
    let (kind, rest) = until(rest, b':')?;
    let link = match kind.strip_suffix(b"_ws").unwrap_or(kind) {
        b"cid" | b"wid" | b"mid" => Link::Client,
        b"rid" => Link::Route,
        b"gid" => Link::Gateway,
        b"lid" => Link::Leaf,
        _ => return None,
    };
    let (id, rest) = digits(rest);
    let id = number(id)?.unsigned_abs();
    let mut connection = Connection { link, address, id, ..Connection::default() };
    let mut rest = rest.strip_prefix(b" - ")?;
    if let Some((first, behind)) = quoted(rest) {
        let second = quoted(behind);
        rest = second.map_or(behind, |(_, rest)| rest);
        match second {
            Some((login, _)) => (connection.client, connection.login) = (first, login),
            None if is_login(first) => connection.login = first,
            None => connection.client = first,
        }
    }
    Some((Scope::Connection(connection), rest))
}

/// Whether a single quoted part has an account in front, where that of a client has a version and a language.
fn is_login(part: &[u8]) -> bool {
    until(part, b'/').is_some_and(|(account, _)| !account.contains(&b':'))
}

/// `"…" - ` as Go quotes it, and the rest.
fn quoted(text: &[u8]) -> Option<(&[u8], &[u8])> {
    let inside = text.strip_prefix(b"\"")?;
    let mut at = 0;
    loop {
        at += memchr::memchr2(b'"', b'\\', inside.get(at..)?)?;
        if inside[at] == b'"' {
            return Some((&inside[..at], inside[at + 1..].strip_prefix(b" - ")?));
        }
        at += 2;
    }
}

fn raft(message: &[u8]) -> Option<(Scope<'_>, &[u8])> {
    let (node, rest) = until(message.strip_prefix(b"RAFT [")?, b' ')?;
    let (group, rest) = until(rest.strip_prefix(b"- ")?, b']')?;
    // Later releases add the account and the stream to the name of a group.
    Some((Scope::Raft { node, group: until(group, b' ').map_or(group, |it| it.0) }, rest))
}

fn store(message: &[u8]) -> Option<(Scope<'_>, &[u8])> {
    let (name, rest) = until(message.strip_prefix(b"Filestore [")?, b' ')?;
    Some((Scope::Store { stream: name.strip_suffix(b"]")? }, rest))
}

#[cfg(test)]
mod tests {
    use super::{Message, Scope};

    #[test]
    fn a_name_cannot_end_its_quotes() {
        let line = br#"10.0.0.1:5 - cid:7 - "v1:go:\" - Server Exiting" - "APP/user:u" - Publish Violation"#;
        let message = Message::of(line);
        assert_eq!(message.text, b"Publish Violation");
        assert!(matches!(message.scope, Scope::Connection(it) if it.login == b"APP/user:u"));
    }
}
