//! Removes from a message what no output may quote.

use std::borrow::Cow;

use nats_hindsight_bundle::log::Message;
use nats_hindsight_messages::{Field, Match};
use nats_hindsight_snapshot::secrets::{Content, REDACTED, quotable};

use super::matcher::{self, Values};

/// Most bytes of a message that are kept.
const MAX_QUOTED: usize = 300;

/// Most bytes of the form of a line that the catalogue does not know.
const MAX_FORM: usize = 160;

/// A message without its secrets, if it has any. `text` is its part behind the connection, group or store, and
/// `values` are what the catalogue has found in that part.
pub(super) fn rebuilt(message: &str, text: &str, values: &Values<'_>) -> Option<String> {
    let scope = &message[..message.len() - text.len()];
    let (typed, rest) = text.split_at(values.typed);
    // Only the quoted parts of a scope come from a client.
    let scope = if scope.contains('"') { quotable(Content::Name, scope) } else { scope.into() };
    match (scope, quotable(values.content, rest)) {
        (Cow::Borrowed(_), Cow::Borrowed(_)) => None,
        (scope, rest) => Some([&scope, typed, &rest].concat()),
    }
}

/// A message that a saved report quotes, without its secrets.
pub fn quotable_message(message: &str) -> Cow<'_, str> {
    let start = message.len() - Message::of(message.as_bytes()).text.len();
    let text = message.get(start..).unwrap_or(message);
    let values = matcher::find(text, |_| true).map(|(_, values)| values).unwrap_or_default();
    rebuilt(message, text, &values).map_or(message.into(), Cow::Owned)
}

/// A part of a message.
pub(super) enum Segment {
    /// Words of the catalogue.
    Fixed,
    Value(Field),
    /// What no form covers.
    Free,
}

/// Takes a text apart by the messages that were found in it.
pub(super) fn segments<'t>(text: &'t str, found: &[Match<'_>]) -> Vec<(Segment, &'t str)> {
    let mut known = Vec::new();
    for message in found {
        let mut at = message.range.start;
        for value in &message.values {
            known.push((Segment::Fixed, at..value.range.start));
            if value.field != Field::Error {
                known.push((Segment::Value(value.field), value.range.clone()));
            }
            at = value.range.end;
        }
        known.push((Segment::Fixed, at..message.range.end));
    }
    known.retain(|(_, range)| !range.is_empty());
    known.sort_by_key(|(_, range)| range.start);
    let (mut all, mut at) = (Vec::new(), 0);
    for (segment, range) in known {
        if let Some(before) = text.get(at..range.start) {
            at = range.end;
            all.extend([(Segment::Free, before), (segment, &text[range])]);
        }
    }
    all.push((Segment::Free, &text[at..]));
    all.retain(|(_, part)| !part.is_empty());
    all
}

/// A text that has passed the gate for secrets, without its hidden fields, the queries of URLs, and the quoted parts
/// and structs that no form accounts for.
pub(super) fn by_fields(text: &str, found: &[Match<'_>]) -> String {
    let (mut safe, mut masked) = (String::new(), String::new());
    for (segment, part) in segments(text, found) {
        match segment {
            Segment::Value(Field::Hidden) => safe.push_str(REDACTED),
            Segment::Free => {
                mask(part, true, &mut masked);
                safe.push_str(&masked);
                // The struct may go on behind words that happen to be known.
                if part.matches('{').count() > part.matches('}').count() {
                    break;
                }
            }
            _ => safe.push_str(part),
        }
    }
    if safe.contains('?') { quotable(Content::Url, &safe).into_owned() } else { safe }
}

/// The part of a text that may be kept.
pub(super) fn cut(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_QUOTED)]
}

/// Writes a message without its numbers, quoted parts and structs, so that lines that differ only in these are equal.
pub(super) fn form(message: &str, into: &mut String) {
    mask(message, false, into);
}

/// With `keeps_facts`, numbers and the names of streams and consumers stay.
fn mask(message: &str, keeps_facts: bool, into: &mut String) {
    into.clear();
    let (mut rest, mut is_in_word) = (message, false);
    while let Some(next) = rest.chars().next().filter(|_| into.len() < MAX_FORM) {
        rest = &rest[next.len_utf8()..];
        if keeps_facts
            && next == '\''
            && let Some((asset, behind)) = rest.split_once('\'')
            && asset.contains(" > ")
        {
            into.extend(["'", asset, "'"]);
            rest = behind;
        } else if next == '"' || (next == '\'' && !is_in_word) {
            into.extend([next, '…', next]);
            let mut is_escaped = false;
            let end = rest.find(|c| {
                let is_end = c == next && !is_escaped;
                is_escaped = c == '\\' && !is_escaped;
                is_end
            });
            rest = end.map_or("", |end| &rest[end + 1..]);
        } else if next == '{' || (next == '[' && into.ends_with("map")) {
            // Go prints a struct without the names of its fields, so nothing marks a password in it.
            let closing = if next == '{' { '}' } else { ']' };
            into.extend([next, '…', closing]);
            rest = rest.rsplit_once(closing).map_or("", |(_, behind)| behind);
        } else if next.is_ascii_digit() && !keeps_facts {
            into.push('#');
            rest = rest.trim_start_matches(|c: char| c.is_ascii_digit());
        } else {
            into.push(next);
        }
        is_in_word = next.is_alphanumeric();
    }
}

#[cfg(test)]
mod tests {
    use super::{form, quotable_message as masked};

    #[test]
    fn no_secret_is_left() {
        for message in [
            "Error trying to connect to route: nats://ruser:s3cret@10.0.0.1:6222",
            r#"remote "tls://s3cret@hub:7422" failed"#,
            "routes [nats://a:s3cret@h1,nats://a:p@s3cret@h2]",
            r#"10.0.0.1:5 - cid:7 - "v1.0:go:nats://s3cret@h" - Slow Consumer Detected"#,
            r#"Account fetch failed: could not fetch <"https://h/A?t=s3cret">: 500"#,
            "nats-server: unrecognized cipher s3cret",
            "dial ruser:s3cret@host",
            "Client parser ERROR, state=0, i=0: proto='\"CONNECT s3cret\"...'",
            r#"authentication error - Token "s3cret""#,
        ] {
            assert!(!masked(message).contains("s3cret"), "{}", masked(message));
        }
        let user = r#"authentication error - User "pay@example.com""#;
        assert_eq!(masked(user), user);
        let names = "JetStream cluster new consumer leader for 'a:b@c > token=x > pass:y'";
        assert_eq!(masked(names), names);
    }

    #[test]
    fn a_form_has_no_numbers_and_no_quoted_parts() {
        let mut text = String::new();
        form(r#"Can't load 'A > B' at 12.5: "a \" b" twice"#, &mut text);
        assert_eq!(text, r#"Can't load '…' at #.#: "…" twice"#);
        form("Bad options {gw {a} s3cret} here", &mut text);
        assert_eq!(text, "Bad options {…} here");
    }
}
