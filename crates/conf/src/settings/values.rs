//! Turns single values into the typed values that may leave the reader.

use std::collections::HashMap;

use super::table::{Key, Scalar};
use super::{Reader, text};
use crate::syntax::{Data, Node};
use crate::{FlawKind, HoleKind, Place, Secret, Url, Value};

const SCHEMES: [&str; 12] = [
    "nats",
    "nats-route",
    "nats-routes",
    "route",
    "nats-leaf",
    "leaf",
    "nats-gateway",
    "tls",
    "ws",
    "wss",
    "http",
    "https",
];

/// Numbers the secrets of the whole input.
#[derive(Default)]
pub(crate) struct Secrets {
    numbers: HashMap<Vec<u8>, u32>,
}

impl Secrets {
    fn number(&mut self, text: &[u8]) -> Secret {
        let next = u32::try_from(self.numbers.len()).unwrap_or(u32::MAX);
        let number = *self.numbers.entry(text.to_vec()).or_insert(next);
        if matches!(text, [b'$', b'2', b'a' | b'b' | b'x' | b'y', b'$', ..]) {
            Secret::Bcrypt(number)
        } else {
            Secret::Plain(number)
        }
    }
}

impl Reader<'_> {
    pub(super) fn scalar(&mut self, key: &Key, node: &Node) -> Value {
        if let Data::Text(text) = &node.data {
            if key.takes(Scalar::Url) {
                return match self.url(key, text.trim(), &node.place) {
                    Value::Url(_) if self.cut_urls.contains(text) => Value::Withheld,
                    value => value,
                };
            }
            if self.stands_in(key, text, &node.place) {
                return Value::Unknown;
            }
        }
        for &scalar in &key.scalars {
            let value = match (scalar, &node.data) {
                (Scalar::Any, _) => Some(Value::Withheld),
                (Scalar::Switch, Data::Bool(on)) => Some(Value::Switch(*on)),
                (Scalar::Number | Scalar::Listen, Data::Integer { value, .. }) => {
                    Some(Value::Number(*value))
                }
                (Scalar::Bytes, Data::Integer { value, .. }) => Some(Value::Bytes(*value)),
                (Scalar::Seconds, Data::Integer { value, has_suffix }) => {
                    if *has_suffix && *value != 0 {
                        self.flaw(
                            FlawKind::SizeAsDuration { seconds: *value },
                            &key.path,
                            &node.place,
                        );
                    }
                    Some(Value::Nanoseconds(value.saturating_mul(1_000_000_000)))
                }
                (Scalar::Fraction, Data::Float(seconds)) => {
                    Some(Value::Nanoseconds(text::nanoseconds(*seconds)))
                }
                (_, Data::Text(text)) => self.string(scalar, text),
                _ => None,
            };
            if let Some(value) = value {
                return value;
            }
        }
        self.wrong_type(key.expected(), &key.path, &node.place);
        Value::Unknown
    }

    /// Whether the text is a placeholder or an unexpanded variable, which is then recorded.
    pub(super) fn stands_in(&mut self, key: &Key, text: &str, place: &Place) -> bool {
        let is_placeholder = if key.takes(Scalar::Subject) {
            text::is_placeholder_subject(text)
        } else {
            text::is_placeholder(text)
        };
        if is_placeholder {
            self.hole(HoleKind::Placeholder, place);
            return true;
        }
        let is_variable = match key.scalars.first() {
            Some(Scalar::Subject | Scalar::Opaque) => false,
            Some(Scalar::Secret) => text::is_variable(text),
            _ => text::has_variable(text.rsplit('@').next().unwrap_or(text)),
        };
        if is_variable {
            self.flaw(FlawKind::UnexpandedVariable, &key.path, place);
        }
        is_variable
    }

    fn string(&mut self, scalar: Scalar, text: &str) -> Option<Value> {
        let word = |words: &str| {
            words
                .split_whitespace()
                .find(|it| it.eq_ignore_ascii_case(text))
                .map(|it| Value::Word(it.into()))
        };
        Some(match scalar {
            Scalar::Enabled if word("enabled enable").is_some() => Value::Switch(true),
            Scalar::Enabled if word("disabled disable").is_some() => Value::Switch(false),
            Scalar::Size => Value::Bytes(text::size(text)?),
            Scalar::Duration => Value::Nanoseconds(text::duration(text)?),
            Scalar::Only(words) => word(words)?,
            Scalar::Word(words) => word(words).unwrap_or(Value::Withheld),
            Scalar::Listen => {
                let (host, port) = text.rsplit_once(':')?;
                if host.contains(':') && !host.starts_with('[') {
                    return None;
                }
                Value::Number(port.parse().ok()?)
            }
            Scalar::Host => text::host(text).map_or(Value::Withheld, |it| Value::Host(it.into())),
            Scalar::Address => address(text).map_or(Value::Withheld, Value::Url),
            Scalar::Secret => Value::Secret(self.secrets.number(text.as_bytes())),
            Scalar::Name if text::may_leave_as_name(text) => Value::Name(text.into()),
            Scalar::Path if text::may_leave_as_name(text) => Value::Path(text.into()),
            Scalar::Subject if text::may_leave(text) => Value::Subject(text.into()),
            Scalar::Name | Scalar::Path | Scalar::Subject | Scalar::Text | Scalar::Opaque => {
                Value::Withheld
            }
            _ => return None,
        })
    }

    pub(super) fn url(&mut self, key: &Key, text: &str, place: &Place) -> Value {
        let (scheme, rest) = text.split_once("://").unwrap_or(("", text));
        // Everything up to the last `@` may be a password, even if it contains `/` or `#`.
        let (login, rest) = rest.rsplit_once('@').unwrap_or(("", rest));
        let (user, password) = login.split_once(':').unwrap_or((login, ""));
        let mut is_readable = !text.contains(char::is_control) && !scheme.is_empty();
        let [user, password] = [user, password].map(|part| {
            if part.is_empty() {
                return None;
            }
            if text::is_placeholder(part) {
                self.hole(HoleKind::Placeholder, place);
            } else if text::is_variable(part) {
                self.flaw(FlawKind::UnexpandedVariable, &key.path, place);
            } else if let Some(decoded) = text::unescape(part) {
                return Some(self.secrets.number(&decoded));
            } else {
                is_readable = false;
            }
            Some(Secret::Unknown)
        });
        if self.stands_in(key, rest, place) {
            return Value::Unknown;
        }
        // The server accepts any scheme, but only a known one is certain not to be a secret.
        let scheme =
            SCHEMES.into_iter().find(|it| it.eq_ignore_ascii_case(scheme)).unwrap_or_default();
        let has_default_port = key.path.starts_with("leafnodes.");
        match rest.split('/').next().and_then(address) {
            // Without a port, it may be the middle of a password whose end a shell or YAML took for a comment.
            Some(url)
                if !login.is_empty()
                    && url.port.is_none()
                    && !(has_default_port && url.host.contains('.')) =>
            {
                Value::Withheld
            }
            Some(url) if is_readable => {
                Value::Url(Url { scheme: scheme.into(), user, password, ..url })
            }
            _ => Value::Withheld,
        }
    }
}

fn address(text: &str) -> Option<Url> {
    let (host, port) = match text.rsplit_once(':') {
        Some((host, port)) if !text.ends_with(']') => (host, Some(port.parse().ok()?)),
        _ => (text, None),
    };
    let host = if host.is_empty() && port.is_some() { "" } else { text::host(host)? };
    Some(Url { scheme: "".into(), host: host.into(), port, user: None, password: None })
}
