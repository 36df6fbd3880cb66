//! Takes a known line apart into its fixed words and its values, for a redacted copy.

use nats_hindsight_bundle::log::{Connection, Line, Link, Message, Scope};
use nats_hindsight_messages::{Catalogue, Field, Messages, Setting};
use nats_hindsight_snapshot::secrets::REDACTED;

use super::said::Said;
use crate::logs::catalogue::Kind;
use crate::logs::mask::{Segment, segments};
use crate::rows::Holds;

/// Gets each part of a message with what it holds; `None` for words of the catalogue and for counts.
pub type OnPiece<'a> = dyn FnMut(Option<Holds>, &str) + 'a;

/// Gets the lines of one log.
pub type OnLine<'a> = dyn FnMut(&Line<'_>) + 'a;

/// Gets the lines of each log while it is read. A text that turns out to be no log may be begun, too.
pub trait Copier: Sync {
    /// Begins a copy, and returns it with a number for [`Intake::copied_logs`](crate::intake::Intake::copied_logs).
    fn begin(&self) -> (usize, Box<OnLine<'_>>);
}

/// Gives the parts of a line to `each`. Returns `false`, and gives nothing, if the line is of no known kind.
pub fn pieces(line: &Line<'_>, each: &mut OnPiece<'_>) -> bool {
    let text = String::from_utf8_lossy(line.message);
    let mut rebuilt = String::new();
    let said = Said::of(line, text.trim_ascii(), &mut rebuilt);
    let mut safe = String::new();
    let said = if said.is_other(line, Messages::default()) {
        said.as_other(line, Catalogue::built_in(), &mut safe)
    } else {
        said
    };
    let Some(kind) = said.kind() else { return false };
    if kind == Kind::Unknown
        && Catalogue::built_in().search(said.text, Setting::ServerLog).is_empty()
    {
        return false;
    }
    scope(said.message, each);
    let mut parts = said.values.words.split('{');
    let head = parts.next().unwrap_or_default();
    each(None, head);
    let mut rest = said.text.get(head.len()..).unwrap_or_default();
    for (field, words) in parts.filter_map(|part| part.split_once('}')) {
        let end = if words.is_empty() { None } else { rest.find(words) };
        let (value, behind) = rest.split_at(end.unwrap_or(rest.len()));
        let (start, inner) = (value.len() - value.trim_ascii_start().len(), value.trim_ascii());
        each(None, &value[..start]);
        match holds(field, kind, said.values.class) {
            Some(Holds::Message) => by_fields(inner, each),
            holds => each(holds, inner),
        }
        each(None, &value[start + inner.len()..]);
        each(None, words);
        rest = behind.get(words.len()..).unwrap_or_default();
    }
    // The value of an option may be a password.
    let has_value = kind == Kind::OptionReloaded && !rest.is_empty();
    by_fields(if has_value { REDACTED } else { rest }, each);
    true
}

/// Keeps the words of the catalogue of messages in a text, so that a copy has the same explanation.
fn by_fields(text: &str, each: &mut OnPiece<'_>) {
    if text.is_empty() {
        return;
    }
    for (segment, part) in segments(text, &Catalogue::built_in().search(text, Setting::ServerLog)) {
        let holds = match segment {
            Segment::Fixed => None,
            Segment::Value(Field::Number) if part.matches('.').count() < 2 => None,
            Segment::Value(Field::Address | Field::Peer) => Some(Holds::Address),
            Segment::Value(
                Field::Account | Field::Stream | Field::Consumer | Field::Subject | Field::Name,
            ) => Some(Holds::Name),
            _ => Some(Holds::Message),
        };
        each(holds, part);
    }
}

fn holds(field: &str, kind: Kind, class: &str) -> Option<Holds> {
    Some(match (field, kind, class) {
        // The matcher has checked that it has only digits.
        ("number", ..) => return None,
        ("peer" | "address", ..) => Holds::Address,
        ("name", Kind::Banner, "version") => Holds::Version,
        ("name", Kind::Banner, "node") => Holds::Peer,
        ("name", Kind::AuthFailed | Kind::Permission, _) => Holds::User,
        ("name", Kind::OptionReloaded, _) | ("name", Kind::JsLimits, "memory" | "storage") => {
            Holds::Message
        }
        ("name" | "account" | "stream" | "consumer", ..) => Holds::Name,
        _ => Holds::Message,
    })
}

/// The connection, Raft group or file store that a message begins with.
fn scope(message: &str, each: &mut OnPiece<'_>) {
    let mut value = |before: &str, holds: Holds, value: &[u8], after: &str| {
        each(None, before);
        each(Some(holds), &String::from_utf8_lossy(value));
        each(None, after);
    };
    match Message::of(message.as_bytes()).scope {
        Scope::Server => {}
        Scope::Raft { node, group } => {
            value("RAFT [", Holds::Peer, node, " - ");
            value("", Holds::Name, group, "] ");
        }
        Scope::Store { stream } => value("Filestore [", Holds::Name, stream, "] "),
        Scope::Connection(Connection { link, address, id, client, login }) => {
            let kind = match link {
                Link::None => return each(None, "SYSTEM - "),
                Link::Client => "cid",
                Link::Route => "rid",
                Link::Gateway => "gid",
                Link::Leaf => "lid",
            };
            value("", Holds::Address, address, &format!(" - {kind}:{id} - "));
            let of_client = [(b':', Holds::Version), (b':', Holds::Message)];
            quoted(client, &of_client, Holds::Name, each);
            quoted(login, &[(b'/', Holds::Name), (b':', Holds::Message)], Holds::User, each);
        }
    }
}

/// `"v1.37.0:go:worker" - ` or `"APP/user:orders" - `: values that each end with a sign, and a last one.
fn quoted(mut text: &[u8], first: &[(u8, Holds)], last: Holds, each: &mut OnPiece<'_>) {
    if text.is_empty() {
        return;
    }
    each(None, "\"");
    let mut holds = last;
    for (number, (sign, own)) in first.iter().enumerate() {
        let Some(end) = memchr::memchr(*sign, text) else {
            holds = if number > 0 { *own } else { last };
            break;
        };
        each(Some(*own), &String::from_utf8_lossy(&text[..end]));
        each(None, char::from(*sign).encode_utf8(&mut [0; 4]));
        text = &text[end + 1..];
    }
    each(Some(holds), &String::from_utf8_lossy(text));
    each(None, "\" - ");
}
