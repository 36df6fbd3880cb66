//! A reply as a reader gets it: the fields of the collector are parsed, the body is not.
//!
//! Bodies make up most of a snapshot. Most of them equal those of the epoch before, or are of no
//! interest to the reader, so each reader parses only what it needs.

use std::borrow::Cow;
use std::fmt;

use serde::Deserialize;
use serde_json::value::RawValue;

use super::parsed::Parsed;
use crate::Endpoint;
use crate::json;
use crate::lines::{FilterLine, PageLine, ReplyLine};

#[doc(hidden)]
pub use crate::renamed::reply::*;

/// Round-trip time of a reply whose arrival was not measured, as in an archive of `nats audit
/// gather`. Such a reply cannot be used to compare clocks.
pub const UNTIMED: u64 = u64::MAX;

/// A reply: the fields of [`ReplyLine`], with a body that is parsed on demand.
#[derive(Clone, Debug)]
pub struct Reply<'a> {
    /// The endpoint asked.
    pub endpoint: Endpoint,
    /// Subject of the request, or the URL path over HTTP.
    pub subject: Cow<'a, str>,
    /// Who sent it.
    pub source: Option<Cow<'a, str>>,
    /// Account of the connection that the request was sent over.
    pub account: Option<Cow<'a, str>>,
    /// Microseconds from the start of the epoch to the arrival.
    pub arrival_us: u64,
    /// Microseconds between request and reply, or [`UNTIMED`].
    pub rtt_us: u64,
    /// The body, if it is JSON.
    pub body: Option<Body<'a>>,
    /// Fields that few replies have.
    pub extra: Option<Box<ExtraFields>>,
}

/// Fields that few replies have.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExtraFields {
    /// The page that was requested, for a paged endpoint.
    pub page: Option<PageLine>,
    /// Restriction of the request.
    pub filter: Option<FilterLine>,
    /// Whether connections were requested without their subscriptions. The list then shows the
    /// account of a connection, but not what it subscribes to. Only in archives, never in
    /// snapshots.
    pub without_subscriptions: bool,
    /// Paths of the fields whose value was replaced by `[REDACTED]`.
    pub scrubbed: Vec<String>,
    /// The body in base64, if it is not JSON.
    pub body_base64: Option<String>,
}

impl ExtraFields {
    /// Puts the fields into a box; `None` if all have their default.
    pub fn boxed(self) -> Option<Box<Self>> {
        (self != Self::default()).then(|| Box::new(self))
    }
}

/// A body that is parsed on demand.
#[derive(Clone, Copy)]
pub struct Body<'a> {
    bytes: &'a [u8],
    /// The whole line, if the body was cut out of it without parsing.
    line: Option<&'a [u8]>,
}

impl fmt::Debug for Body<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Body").field(&self.text()).finish()
    }
}

impl<'a> Body<'a> {
    /// A body from its bytes, which should be one JSON value.
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, line: None }
    }

    /// A body that was cut out of a line without parsing it.
    pub(super) fn cut(bytes: &'a [u8], line: &'a [u8]) -> Self {
        Self { bytes, line: Some(line) }
    }

    /// The bytes of the body. If the line was not parsed and more fields follow the body, they are
    /// included. Equal bytes mean equal bodies.
    pub fn bytes(&self) -> &'a [u8] {
        self.bytes
    }

    /// Parses the body. Fails if it is not JSON, or not what `T` expects.
    pub fn parse<T: Deserialize<'a>>(&self) -> Result<T, serde_json::Error> {
        serde_json::from_slice(self.bytes).or_else(|error| match self.in_whole_line() {
            Some(raw) if raw.get().len() != self.bytes.len() => {
                serde_json::from_slice(raw.get().as_bytes())
            }
            _ => Err(error),
        })
    }

    /// Reads the body with a function of one's own, under the conditions of [`Self::parse`].
    ///
    /// # Errors
    /// Those of the function, and if the body is not UTF-8.
    pub fn read<T>(
        &self,
        read: impl Fn(&'a str) -> Result<T, serde_json::Error>,
    ) -> Result<T, serde_json::Error> {
        let text = json::utf8(self.bytes).map_or_else(|| std::str::from_utf8(self.bytes), Ok);
        let text = text.map_err(serde::de::Error::custom)?;
        read(text).or_else(|error| match self.in_whole_line() {
            Some(raw) if raw.get().len() != self.bytes.len() => read(raw.get()),
            _ => Err(error),
        })
    }

    /// The text of the body; `None` if it is not JSON.
    pub fn text(&self) -> Option<&'a str> {
        match self.in_whole_line() {
            Some(raw) => Some(raw.get()),
            None => serde_json::from_slice::<&RawValue>(self.bytes).ok().map(RawValue::get),
        }
    }

    /// Finds the body by parsing the whole line, which may have more fields behind it.
    fn in_whole_line(&self) -> Option<&'a RawValue> {
        match serde_json::from_slice(self.line?) {
            Ok(Parsed::Reply(line)) => line.body,
            _ => None,
        }
    }
}

impl<'a> Reply<'a> {
    /// A reply from a completely parsed line.
    pub(super) fn parsed(line: ReplyLine<'a>) -> Self {
        let body = line.body.map(|raw| Body { bytes: raw.get().as_bytes(), line: None });
        Self { body, ..Self::without_body(line) }
    }

    pub(super) fn without_body(line: ReplyLine<'_>) -> Self {
        Self {
            endpoint: line.endpoint,
            subject: Cow::Owned(line.subject),
            source: line.source.map(Cow::Owned),
            account: line.account.map(Cow::Owned),
            arrival_us: line.arrival_us,
            rtt_us: line.rtt_us,
            body: None,
            extra: ExtraFields {
                page: line.page,
                filter: line.filter,
                without_subscriptions: false,
                scrubbed: line.scrubbed,
                body_base64: line.body_base64,
            }
            .boxed(),
        }
    }

    /// The line without its body.
    pub fn line(&self) -> ReplyLine<'static> {
        let owned = |text: &Option<Cow<'_, str>>| text.clone().map(Cow::into_owned);
        let ExtraFields { page, filter, scrubbed, body_base64, .. } =
            self.extra.as_deref().cloned().unwrap_or_default();
        ReplyLine {
            endpoint: self.endpoint.clone(),
            subject: self.subject.clone().into_owned(),
            source: owned(&self.source),
            account: owned(&self.account),
            arrival_us: self.arrival_us,
            rtt_us: self.rtt_us,
            page,
            filter,
            scrubbed,
            body: None,
            body_base64,
        }
    }

    /// The page that was requested, for a paged endpoint.
    pub fn page(&self) -> Option<PageLine> {
        self.extra.as_ref()?.page
    }

    /// Restriction of the request.
    pub fn filter(&self) -> Option<&FilterLine> {
        self.extra.as_ref()?.filter.as_ref()
    }

    /// Whether connections were requested without their subscriptions.
    pub fn without_subscriptions(&self) -> bool {
        self.extra.as_ref().is_some_and(|extra| {
            extra.without_subscriptions
                || extra.scrubbed.iter().any(|it| it == crate::lines::NO_SUBSCRIPTIONS)
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use crate::format::Line;
    use crate::format::line::Lines;

    fn read(line: &str) -> Line<'_> {
        Lines::new(line.as_bytes(), 0, 1 << 20).next().unwrap()
    }

    fn body(line: &str) -> Option<Value> {
        let Line::Reply(reply) = read(line) else { panic!("{line}") };
        let body = reply.body?;
        let value: Value = body.parse().unwrap();
        assert_eq!(value, serde_json::from_str::<Value>(body.text().unwrap()).unwrap());
        Some(value)
    }

    #[test]
    fn fields_in_any_order_give_the_same_body() {
        let wanted: Value = serde_json::json!({"x": 1, "body": 2});
        for line in [
            r#"{"reply":{"endpoint":"VARZ","body":{"x":1,"body":2}}}"#,
            r#"{"reply":{"endpoint":"VARZ","body":{"x":1,"body":2},"later":{"a":1}}}"#,
            r#"{"reply":{"body":{"x":1,"body":2},"endpoint":"VARZ"}}"#,
            r#"{"reply":{"endpoint":"VARZ","page":{"offset":0,"limit":1,"body":5},"body":{"x":1,"body":2}}}"#,
            r#"{"reply":{"endpoint":"VARZ","body":{"x":1,"body":2}},"later":{"a":{}}}"#,
            r#"{ "reply" : {"endpoint":"VARZ","body": {"x":1,"body":2} } }"#,
        ] {
            assert_eq!(body(line).as_ref(), Some(&wanted), "{line}");
        }
    }

    #[test]
    fn the_key_inside_a_string_is_not_the_key() {
        let line = r#"{"reply":{"endpoint":"VARZ","subject":"a,\"body\":1","body":{"x":1}}}"#;
        assert_eq!(body(line), Some(serde_json::json!({"x": 1})));
    }

    #[test]
    fn a_reply_without_a_json_body_has_none() {
        assert_eq!(body(r#"{"reply":{"endpoint":"VARZ","body_base64":"AA=="}}"#), None);
        assert_eq!(body(r#"{"reply":{"endpoint":"VARZ"}}"#), None);
        assert_eq!(body(r#"{"reply":{"endpoint":"VARZ","body":null}}"#), None);
    }

    #[test]
    fn a_body_that_is_not_json_cannot_be_parsed() {
        let line = r#"{"reply":{"endpoint":"VARZ","body":{"x":}}}"#;
        let Line::Reply(reply) = read(line) else { panic!("{line}") };
        let body = reply.body.unwrap();
        assert!(body.parse::<Value>().is_err());
        assert_eq!(body.text(), None);
    }

    #[test]
    fn a_line_that_is_cut_off_is_malformed() {
        for line in [r#"{"reply":{"endpoint":"VARZ","body":{"x":1"#, r#"{"reply":{"endpoint""#] {
            assert!(matches!(read(line), Line::Malformed { .. }), "{line}");
        }
    }
}
