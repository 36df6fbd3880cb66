//! Splits a reply line into its fields and its body without parsing the body.
//!
//! The writer puts the body last, so the line can be cut in front of it. Most bodies equal those of
//! the epoch before or are of no interest to the reader, so parsing them here would be wasted.

use std::borrow::Cow;

use memchr::memmem;

use super::parsed::Parsed;
use super::reply::{Body, Reply};
use crate::Endpoint;
use crate::json::ascii_text;

/// How a reply line begins.
pub(super) const START: &[u8] = b"{\"reply\":{";

/// The key of the body. Inside a JSON string its quotes would be escaped, so this is always a key.
const KEY: &[u8] = b",\"body\":";

/// What closes a line behind its last field.
pub(super) const END: &[u8] = b"}}";

/// Texts that a line often shares with the line before it, and then need not be parsed again.
#[derive(Default)]
pub(super) struct PreviousLine<'a> {
    /// The bytes of the fields `endpoint` and `subject`.
    asked: &'a [u8],
    endpoint: Option<Endpoint>,
    subject: &'a str,
    /// The bytes of the field `account`.
    account_field: &'a [u8],
    account: Option<&'a str>,
}

/// Splits a reply line. `None` if only the JSON parser can find its body. The buffer `head` is
/// reused for every line.
pub(super) fn reply<'a>(
    line: &'a [u8],
    previous: &mut PreviousLine<'a>,
    head: &mut Vec<u8>,
) -> Option<Reply<'a>> {
    let fields = line.strip_prefix(START)?;
    let body = |bytes: &'a [u8]| {
        let bytes = bytes.strip_suffix(END)?;
        // As everywhere in a line, `null` means that the field is absent.
        Some((bytes != b"null").then(|| Body::cut(bytes, line)))
    };
    if let Some((reply, rest)) = usual_fields(fields, previous)
        && let Some(bytes) = rest.strip_prefix(KEY)
    {
        return Some(Reply { body: body(bytes)?, ..reply });
    }
    let at = memmem::find(line, KEY)?;
    let body = body(line.get(at + KEY.len()..)?)?;
    head.clear();
    head.extend_from_slice(line.get(..at)?);
    head.extend_from_slice(END);
    // If the head does not parse, the key was inside a nested value: the full parser has to do it.
    let Ok(Parsed::Reply(fields)) = serde_json::from_slice(head) else { return None };
    Some(Reply { body, ..Reply::without_body(fields) })
}

/// The fields in front of the body, if they are the usual ones in the order of the writer and their
/// texts are ASCII without escapes; and what follows them.
fn usual_fields<'a>(
    fields: &'a [u8],
    previous: &mut PreviousLine<'a>,
) -> Option<(Reply<'a>, &'a [u8])> {
    let mut rest = Rest(fields);
    if !rest.skip(previous.asked) {
        let endpoint = Endpoint::named(rest.text(b"\"endpoint\":\"")?);
        let subject = rest.text(b",\"subject\":\"")?;
        let asked = rest.passed(fields);
        *previous =
            PreviousLine { asked, endpoint: Some(endpoint), subject, ..PreviousLine::default() };
    }
    let (endpoint, subject) = (previous.endpoint.clone()?, previous.subject);
    let source = rest.text(b",\"source\":\"");
    let behind_source = rest.0;
    if !rest.skip(previous.account_field) {
        previous.account = rest.text(b",\"account\":\"");
        previous.account_field = rest.passed(behind_source);
    }
    let account = previous.account;
    let arrival_us = rest.number(b",\"arrival_us\":")?;
    let rtt_us = rest.number(b",\"rtt_us\":")?;
    let reply = Reply {
        endpoint,
        subject: Cow::Borrowed(subject),
        source: source.map(Cow::Borrowed),
        account: account.map(Cow::Borrowed),
        arrival_us,
        rtt_us,
        body: None,
        extra: None,
    };
    Some((reply, rest.0))
}

/// The fields that are not read yet.
struct Rest<'a>(&'a [u8]);

impl<'a> Rest<'a> {
    /// Skips fields that end with a quote and were read before; `false` if they are not next.
    fn skip(&mut self, fields: &[u8]) -> bool {
        match self.0.strip_prefix(fields) {
            Some(rest) if !fields.is_empty() => {
                self.0 = rest;
                true
            }
            _ => false,
        }
    }

    /// The part of `all` that was read.
    fn passed(&self, all: &'a [u8]) -> &'a [u8] {
        &all[..all.len() - self.0.len()]
    }

    /// Reads a text behind its key, up to the closing quote.
    fn text<const N: usize>(&mut self, key: &[u8; N]) -> Option<&'a str> {
        let behind = self.0.strip_prefix(key)?;
        let (text, rest) = behind.split_at_checked(ascii_text(behind)?)?;
        let text = std::str::from_utf8(text).ok()?;
        self.0 = rest.get(1..)?;
        Some(text)
    }

    /// Reads a whole number behind its key.
    fn number<const N: usize>(&mut self, key: &[u8; N]) -> Option<u64> {
        let behind = self.0.strip_prefix(key)?;
        let (mut number, mut rest) = (0_u64, behind);
        while let [digit @ b'0'..=b'9', further @ ..] = rest {
            (number, rest) =
                (number.wrapping_mul(10).wrapping_add(u64::from(digit - b'0')), further);
        }
        // Nineteen digits always fit.
        if !(1..=19).contains(&(behind.len() - rest.len()))
            || matches!(behind, [b'0', b'0'..=b'9', ..])
        {
            return None;
        }
        self.0 = rest;
        Some(number)
    }
}

#[cfg(test)]
mod tests {
    use super::{PreviousLine, ascii_text, reply, usual_fields};
    use crate::format::Line;
    use crate::format::line::Lines;

    fn read(line: &str) -> Line<'_> {
        Lines::new(line.as_bytes(), 0, 1 << 20).next().unwrap()
    }

    #[test]
    fn a_line_is_split_without_parsing_its_body() {
        let line = r#"{"reply":{"endpoint":"VARZ","rtt_us":3,"body":{"a":[1,"}}"],"body":2}}}"#;
        let cut = reply(line.as_bytes(), &mut PreviousLine::default(), &mut Vec::new()).unwrap();
        assert_eq!(cut.rtt_us, 3);
        assert_eq!(cut.body.unwrap().bytes(), br#"{"a":[1,"}}"],"body":2}"#);
    }

    #[test]
    fn the_fast_path_reads_what_the_parser_reads() {
        for fields in [
            r#""endpoint":"VARZ","subject":"a.b","source":"N1","account":"APP","arrival_us":7,"rtt_us":0"#,
            r#""endpoint":"AURAZ","subject":"e","arrival_us":9999999999999999999,"rtt_us":10"#,
        ] {
            let (plain, rest) =
                usual_fields(fields.as_bytes(), &mut PreviousLine::default()).unwrap();
            assert_eq!(rest, b"");
            let plain = plain.line();
            let line = format!("{{{fields}}}");
            let parsed: crate::lines::ReplyLine<'_> = serde_json::from_str(&line).unwrap();
            assert_eq!(
                serde_json::to_string(&plain).unwrap(),
                serde_json::to_string(&parsed).unwrap()
            );
        }
        for odd in [
            r#""endpoint":"VARZ","subject":"a\u0041","arrival_us":7,"rtt_us":0"#,
            r#""endpoint":"VARZ","subject":"a","arrival_us":07,"rtt_us":0"#,
            r#""endpoint":"VARZ","subject":"a","arrival_us":7,"rtt_us":0.5"#,
            r#""endpoint":"VARZ","subject":"a","arrival_us":7,"rtt_us":0,"later":1"#,
            r#""endpoint":"VARZ","subject":"é","arrival_us":7,"rtt_us":0"#,
            r#""endpoint":"VARZ","subject":"a","arrival_us":18446744073709551616,"rtt_us":0"#,
            r#""subject":"a","endpoint":"VARZ","arrival_us":7,"rtt_us":0"#,
            "\"endpoint\":\"VARZ\",\"subject\":\"a\tb\",\"arrival_us\":7,\"rtt_us\":0",
        ] {
            let plain = usual_fields(odd.as_bytes(), &mut PreviousLine::default());
            assert!(plain.is_none_or(|(_, rest)| !rest.is_empty()), "{odd}");
        }
    }

    #[test]
    fn the_line_before_never_changes_what_a_line_says() {
        let line = |endpoint: &str, subject: &str, account: &str| {
            format!(
                r#"{{"reply":{{"endpoint":"{endpoint}","subject":"{subject}"{account},"arrival_us":1,"rtt_us":2,"body":{{}}}}}}"#
            )
        };
        let texts = ["VARZ", "VARZ2", "", "VAR", r"VARZ", "é"];
        let accounts = ["", r#","account":"APP""#, r#","account":"APP2""#, r#","account":"""#];
        let mut lines: Vec<String> = Vec::new();
        for (endpoint, subject) in texts.iter().flat_map(|a| texts.map(|b| (*a, b))) {
            lines.extend(accounts.map(|account| line(endpoint, subject, account)));
        }
        for (first, second) in lines.iter().flat_map(|a| lines.iter().map(move |b| (a, b))) {
            let both = format!("{first}\n{second}");
            let behind = Lines::new(both.as_bytes(), 0, 1 << 20).nth(1);
            let (Some(Line::Reply(behind)), Line::Reply(alone)) = (behind, read(second)) else {
                panic!("{both}")
            };
            assert_eq!(
                serde_json::to_string(&behind.line()).unwrap(),
                serde_json::to_string(&alone.line()).unwrap()
            );
        }
    }

    #[test]
    fn what_is_not_plain_is_found_at_every_position() {
        for length in 0..20 {
            for at in 0..length {
                for byte in 0..=u8::MAX {
                    for filling in [b' ', b'a', 0x7F] {
                        let mut text = vec![filling; length];
                        text[at] = byte;
                        text.push(b'"');
                        let wanted = match byte {
                            b'"' => Some(at),
                            b'\\' | 0..b' ' | 0x80.. => None,
                            _ => Some(length),
                        };
                        assert_eq!(ascii_text(&text), wanted, "{text:?}");
                    }
                }
            }
        }
    }
}
