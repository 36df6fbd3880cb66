//! Removes credentials from replies.
//!
//! It works on the bytes and replaces only the secret itself, so everything else stays as the
//! server sent it, including escapes and the order of fields. It does not need valid JSON: a cut or
//! damaged reply must not leak more than a whole one.

use std::borrow::Cow;
use std::ops::Range;

use memchr::memmem;
use ring::digest::{SHA512_256, digest};

use super::REDACTED;
use super::fields::{self, AUTHORIZED_USER, Secretive};
use crate::wire::{ANONYMOUS_USER, is_anonymous_user};
use crate::{Endpoint, hex};

/// Bytes of a digest that stand for a user: enough to tell a million users apart.
const DIGEST: usize = 8;

/// The key with which names of users are hidden. Without it, nobody can find a name by trying.
#[derive(Clone)]
pub struct UserKey(String);

impl UserKey {
    /// Saved replies come with no key, and their reports must be the same in every run.
    const OF_SAVED: Self = Self(String::new());

    /// A key of any length.
    pub fn new(key: String) -> Self {
        Self(key)
    }

    /// What stands in place of a user: the same for the same user, and nothing to read.
    fn hide(&self, user: &[u8]) -> Vec<u8> {
        // This hash cannot be continued, so it may simply begin with the key.
        let digest = digest(&SHA512_256, &[self.0.as_bytes(), &[0], user].concat());
        // `SERVER_007` needs to know that this client had no credentials.
        let start = if is_anonymous_user(user) { ANONYMOUS_USER } else { "[REDACTED " };
        format!("{start}{}]", hex(&digest.as_ref()[..DIGEST])).into_bytes()
    }
}

/// Paths name at most this many levels. Deeper fields are scrubbed too.
const DEPTH: usize = 64;

impl Secretive {
    /// The part of the value, without quotes, to replace.
    fn secret(self, value: &[u8]) -> Option<Range<usize>> {
        match self {
            Self::UserName(_) if value.is_empty() || is_public_nkey(value) => None,
            Self::UserName(_) | Self::Texts(_) => Some(0..value.len()),
            Self::JwtSignature(_) => {
                let dots: Vec<usize> =
                    (0..value.len()).filter(|&at| value.get(at) == Some(&b'.')).collect();
                match dots.as_slice() {
                    [_, second] => Some(second + 1..value.len()),
                    // Anything else under this name is hidden as a whole.
                    _ if value.is_empty() => None,
                    _ => Some(0..value.len()),
                }
            }
        }
        .filter(|range| !value[range.clone()].starts_with(b"[REDACTED"))
    }

    /// What stands in its place.
    fn replacement(self, secret: &[u8], key: &UserKey) -> Vec<u8> {
        match self {
            Self::UserName(_) => key.hide(&unescaped(secret)),
            Self::JwtSignature(_) | Self::Texts(_) => REDACTED.into(),
        }
    }
}

/// Whether this is a public user key: `U` and 55 characters of base32.
fn is_public_nkey(value: &[u8]) -> bool {
    value.len() == 56
        && value.first() == Some(&b'U')
        && value.iter().all(|byte| matches!(byte, b'A'..=b'Z' | b'2'..=b'7'))
}

/// Replaces credentials. Returns the new body and the paths of the fields concerned, each once, in
/// order of appearance; `None` if there was nothing to replace.
pub fn scrub(body: &[u8], fields: &[Secretive], key: &UserKey) -> Option<(Vec<u8>, Vec<String>)> {
    let mut scan = Scan { body, at: 0, stack: Vec::new(), depth: 0 };
    let mut out = Vec::new();
    let mut copied = 0;
    let mut paths: Vec<String> = Vec::new();
    while let Some(value) = scan.next_value() {
        let Some(field) = fields.iter().find(|field| field.key().as_bytes() == value.key) else {
            continue;
        };
        let text = body.get(value.span.clone()).unwrap_or_default();
        let Some(inside) = field.secret(text) else { continue };
        out.extend_from_slice(body.get(copied..value.span.start + inside.start)?);
        out.extend(field.replacement(text.get(inside.clone()).unwrap_or_default(), key));
        copied = value.span.start + inside.end;
        let path = scan.path((!value.listed).then_some(&value.key));
        if !paths.contains(&path) {
            paths.push(path);
        }
    }
    if paths.is_empty() {
        return None;
    }
    out.extend_from_slice(body.get(copied..)?);
    Some((out, paths))
}

/// A reply that somebody else saved or gathered, without the credentials that the collector removes.
pub fn saved_reply<'a>(endpoint: &Endpoint, body: &'a [u8]) -> Cow<'a, [u8]> {
    let fields = fields::of_endpoint(endpoint);
    // Most lists of connections were requested without `auth`, and they are large.
    if !fields.iter().any(|field| memmem::find(body, field.key().as_bytes()).is_some()) {
        return body.into();
    }
    scrub(body, fields, &UserKey::OF_SAVED).map_or(body.into(), |(body, _)| body.into())
}

/// What [`saved_reply`] puts in place of a user, if it hides that user.
pub fn saved_user(user: &str) -> Option<String> {
    AUTHORIZED_USER.secret(user.as_bytes())?;
    String::from_utf8(UserKey::OF_SAVED.hide(user.as_bytes())).ok()
}

/// A string that is the value of a key, or an element of a list under a key.
struct Value {
    key: Vec<u8>,
    /// Whether it is an element of a list.
    listed: bool,
    /// Position without the quotes.
    span: Range<usize>,
}

enum Container {
    /// The key in front of it, if any.
    Object(Option<Vec<u8>>),
    Array(Option<Vec<u8>>),
}

/// Scans JSON for strings, colons and brackets.
struct Scan<'a> {
    body: &'a [u8],
    at: usize,
    stack: Vec<Container>,
    depth: usize,
}

impl Scan<'_> {
    fn next_value(&mut self) -> Option<Value> {
        let mut key: Option<Vec<u8>> = None;
        loop {
            match *self.body.get(self.at)? {
                b'"' => {
                    let span = self.string();
                    if let Some(key) = key.take() {
                        return Some(Value { key, span, listed: false });
                    }
                    if self.is_key() {
                        key = Some(unescaped(self.body.get(span).unwrap_or_default()));
                    } else if let Some(Container::Array(Some(list))) = self.stack.last() {
                        return Some(Value { key: list.clone(), span, listed: true });
                    }
                    continue;
                }
                b'{' => self.open(Container::Object(key.take())),
                b'[' => self.open(Container::Array(key.take())),
                b'}' | b']' => self.close(),
                b',' => key = None,
                _ => {}
            }
            self.at += 1;
        }
    }

    fn open(&mut self, container: Container) {
        self.depth += 1;
        if self.stack.len() < DEPTH {
            self.stack.push(container);
        }
    }

    fn close(&mut self) {
        if self.depth <= DEPTH {
            self.stack.pop();
        }
        self.depth = self.depth.saturating_sub(1);
    }

    /// Reads the string that starts here and moves behind it. Returns its position without quotes.
    fn string(&mut self) -> Range<usize> {
        let start = self.at + 1;
        let mut end = start;
        loop {
            match self.body.get(end) {
                Some(b'\\') => end += 2,
                Some(b'"') | None => break,
                Some(_) => end += 1,
            }
        }
        let end = end.min(self.body.len());
        self.at = (end + 1).min(self.body.len());
        start..end
    }

    /// Whether the string just read is a key: a colon follows it.
    fn is_key(&self) -> bool {
        let rest = self.body.get(self.at..).unwrap_or_default();
        rest.iter().find(|byte| !byte.is_ascii_whitespace()) == Some(&b':')
    }

    /// Path of the current position, ending in `key`. A list is named by its own key.
    fn path(&self, key: Option<&Vec<u8>>) -> String {
        let mut path = String::new();
        let mut name = |key: &[u8]| {
            if !path.is_empty() {
                path.push('.');
            }
            path.push_str(&String::from_utf8_lossy(key));
        };
        let mut parts: Vec<(Vec<u8>, bool)> = Vec::new();
        for container in &self.stack {
            match container {
                Container::Object(Some(key)) => parts.push((key.clone(), false)),
                Container::Array(Some(key)) => parts.push((key.clone(), true)),
                Container::Object(None) | Container::Array(None) => {}
            }
        }
        for (part, list) in &parts {
            let mut text = part.clone();
            if *list {
                text.extend_from_slice(b"[]");
            }
            name(&text);
        }
        if let Some(key) = key {
            name(key);
        }
        path
    }
}

/// Resolves the escapes in a text, so that `"jw\u0074"` is recognised as `jwt`.
fn unescaped(text: &[u8]) -> Vec<u8> {
    if !text.contains(&b'\\') {
        return text.to_vec();
    }
    let quoted = [b"\"", text, b"\""].concat();
    serde_json::from_slice::<String>(&quoted).map_or_else(|_| text.to_vec(), String::into_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIELDS: &[Secretive] =
        &[Secretive::UserName("authorized_user"), Secretive::JwtSignature("jwt")];

    fn scrubbed_with(body: &str, key: &str) -> (String, Vec<String>) {
        scrub(body.as_bytes(), FIELDS, &UserKey::new(key.to_owned())).map_or_else(
            || (body.to_owned(), Vec::new()),
            |(bytes, paths)| (String::from_utf8_lossy(&bytes).into_owned(), paths),
        )
    }

    fn scrubbed(body: &str) -> (String, Vec<String>) {
        scrubbed_with(body, "key")
    }

    fn hidden(user: &str) -> String {
        String::from_utf8_lossy(&UserKey::new("key".to_owned()).hide(user.as_bytes())).into_owned()
    }

    #[test]
    fn a_user_looks_the_same_everywhere_and_different_under_another_key() {
        let of =
            |name: &str, key| scrubbed_with(&format!(r#"{{"authorized_user":"{name}"}}"#), key).0;
        assert_eq!(of("orders", "a"), of("\\u006frders", "a"), "however it is escaped");
        assert_ne!(of("orders", "a"), of("billing", "a"));
        assert_ne!(of("orders", "a"), of("orders", "b"));
        assert_eq!(hidden("orders"), "[REDACTED 62492ab96f936902]", "as in earlier recordings");
    }

    #[test]
    fn only_the_value_is_replaced() {
        let body = r#"{"data":{"connections":[{"cid":1,"authorized_user" : "s\"ecret","x":"\u003e"},{"authorized_user":"b"}]}}"#;
        let (out, paths) = scrubbed(body);
        assert_eq!(
            out,
            format!(
                r#"{{"data":{{"connections":[{{"cid":1,"authorized_user" : "{}","x":"\u003e"}},{{"authorized_user":"{}"}}]}}}}"#,
                hidden(r#"s"ecret"#),
                hidden("b")
            )
        );
        assert_eq!(paths, ["data.connections[].authorized_user"]);
    }

    #[test]
    fn a_public_nkey_stays_and_a_seed_does_not() {
        let public = format!(r#"{{"authorized_user":"U{}"}}"#, "A".repeat(55));
        assert_eq!(scrubbed(&public).0, public);
        let seed = format!(r#"{{"authorized_user":"SU{}"}}"#, "A".repeat(56));
        let shown = scrubbed(&seed).0;
        assert!(
            shown.starts_with(r#"{"authorized_user":"[REDACTED "#) && shown.len() < 60,
            "{shown}"
        );
    }

    #[test]
    fn a_jwt_loses_its_signature() {
        let (out, paths) = scrubbed(r#"{"jwt":"head.body.sign-_x","a":"jwt"}"#);
        assert_eq!(out, r#"{"jwt":"head.body.[REDACTED]","a":"jwt"}"#);
        assert_eq!(paths, ["jwt"]);
    }

    #[test]
    fn each_argument_of_a_command_line_is_replaced() {
        let body =
            r#"{"data":{"cmdline":["nats-server","--pass","x"],"memstats":{"Alloc":1},"a":["b"]}}"#;
        let out =
            scrub(body.as_bytes(), &[Secretive::Texts("cmdline")], &UserKey::new(String::new()));
        let redacted = r#"{"data":{"cmdline":["[REDACTED]","[REDACTED]","[REDACTED]"],"memstats":{"Alloc":1},"a":["b"]}}"#;
        let (bytes, paths) = out.unwrap_or_default();
        assert_eq!(String::from_utf8_lossy(&bytes), redacted);
        assert_eq!(paths, ["data.cmdline[]"]);
    }

    #[test]
    fn escaped_keys_and_damaged_json_leak_nothing() {
        assert_eq!(scrubbed(r#"{"jw\u0074":"a.b.c"}"#).0, r#"{"jw\u0074":"a.b.[REDACTED]"}"#);
        assert_eq!(
            scrubbed(r#"]]{"authorized_user":"tok"#).0,
            format!(r#"]]{{"authorized_user":"{}"#, hidden("tok"))
        );
    }

    #[test]
    fn values_that_look_like_keys_are_left_alone() {
        for body in [
            r#"{"a":"authorized_user","b":"x"}"#,
            r#"["authorized_user","x"]"#,
            r#"{"authorized_user":null,"b":"x"}"#,
            r#"{"authorized_user":"","b":["x"]}"#,
        ] {
            assert_eq!(scrubbed(body), (body.to_owned(), Vec::new()));
        }
    }

    #[test]
    fn deep_nesting_is_scrubbed() {
        let deep = format!("{}{}", "[".repeat(100_000), r#"{"authorized_user":"tok"}"#);
        let user = format!(r#"{{"authorized_user":"{}"}}"#, hidden("tok"));
        assert!(scrubbed(&deep).0.ends_with(&user));
    }
}
