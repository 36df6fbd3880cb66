//! Takes a JSON document apart: the reply, and the server that sent it.
//!
//! [`split`] removes the envelope of a document of known kind, such as a page of an artifact.
//! [`saved`] finds replies in files that were saved by hand, and [`recognise`] finds the endpoint
//! of a reply by its content. File names are never used.
//!
//! Bodies are borrowed as text and not decoded. Deep nesting does no harm here: skipping a value
//! takes no stack, and the decoder has its own limit.

mod recognise;
pub mod saved;

use nats_hindsight_snapshot::json::{Cursor, parse_sound, utf8};
use nats_hindsight_snapshot::wire::{ApiError, BareReply, ServerIdentity};
use serde::de::Error as _;
use serde_json::value::RawValue;

pub(crate) use recognise::by_keys;
pub use recognise::recognise;

use crate::problem::Problem;

#[doc(hidden)]
pub use crate::renamed::document::*;

/// A document without its envelope.
#[derive(Clone, Debug)]
pub struct Document<'a> {
    /// The server that sent it; `None` without an envelope, as in replies over HTTP and in archives
    /// of natscli before 0.2.0.
    pub server: Option<ServerIdentity<'a>>,
    /// The reply; `None` if the envelope has none, or `null`.
    pub body: Option<&'a str>,
    /// Whether this is a reply of STATSZ, which has its own field in the envelope.
    pub is_statsz: bool,
    /// Why the server refused.
    pub error: Option<ApiError<'a>>,
}

impl<'a> Document<'a> {
    /// The server that sent the reply, according to its envelope or to the reply itself.
    pub fn sender(&self) -> ServerIdentity<'a> {
        self.server.clone().unwrap_or_else(|| self.body.map(sender_in).unwrap_or_default())
    }
}

/// The server that a reply without envelope names.
fn sender_in(body: &str) -> ServerIdentity<'_> {
    serde_json::from_str::<BareReply<'_>>(body).unwrap_or_default().into()
}

/// Takes a document apart. An object has an envelope if it has `server` and one of `data`, `statsz`
/// and `error`.
///
/// Fails if it is not JSON, or if its outermost object repeats a key, because readers would
/// disagree on its value.
pub fn split(bytes: &[u8]) -> Result<Document<'_>, Problem> {
    let bytes = without_byte_order_mark(bytes);
    let damaged = |error: serde_json::Error| {
        Problem::new("document_damaged", format!("cannot be read as JSON: {error}"))
    };
    // Most documents are sound objects, and one pass takes them apart.
    let object = utf8(bytes).map(|text| text.trim_matches(BLANKS));
    if let Some(object) = object.filter(|text| text.starts_with('{'))
        && let Ok(document) = split_object(object)
    {
        return Ok(document);
    }
    let whole: &RawValue = serde_json::from_slice(bytes).map_err(damaged)?;
    split_value(whole).map_err(damaged)
}

/// Takes a JSON value apart.
fn split_value(whole: &RawValue) -> Result<Document<'_>, serde_json::Error> {
    let whole = whole.get();
    if whole.starts_with('{') { split_object(whole) } else { Ok(bare(whole)) }
}

/// White space between JSON values.
const BLANKS: [char; 4] = [' ', '\t', '\n', '\r'];

/// A document without envelope.
fn bare(body: &str) -> Document<'_> {
    Document { server: None, body: Some(body), is_statsz: false, error: None }
}

/// Takes a JSON object apart.
fn split_object(whole: &str) -> Result<Document<'_>, serde_json::Error> {
    let parts = Parts::of(whole).map_err(serde_json::Error::custom)?;
    let reply = parts.data.is_some() || parts.statsz.is_some() || parts.error.is_some();
    let Some(server) = parts.server.filter(|server| reply && server.starts_with('{')) else {
        return Ok(bare(whole));
    };
    let is_statsz = parts.statsz.is_some() && parts.data.is_none();
    let body = parts.data.or(parts.statsz).filter(|body| *body != "null");
    let error = match parts.error {
        Some(error) => serde_json::from_str(error)?,
        None => None,
    };
    let server = parse_sound(server.as_bytes()).map_or_else(|| serde_json::from_str(server), Ok)?;
    Ok(Document { server: Some(server), body, is_statsz, error })
}

/// The fields of an envelope.
#[derive(Default)]
struct Parts<'a> {
    server: Option<&'a str>,
    data: Option<&'a str>,
    statsz: Option<&'a str>,
    error: Option<&'a str>,
}

impl<'a> Parts<'a> {
    fn of(object: &'a str) -> Result<Self, String> {
        let (mut parts, mut keys, mut why) = (Self::default(), recognise::Keys::default(), None);
        let mut json = Cursor::new(object);
        let read = json.object(|json, key| {
            let value = Some(json.raw()?);
            match &*keys.add(key.clone()).map_err(|repeated| why = Some(repeated)).ok()? {
                "server" => parts.server = value,
                "data" => parts.data = value,
                "statsz" => parts.statsz = value,
                "error" => parts.error = value,
                _ => {}
            }
            Some(())
        });
        let read = read.filter(|()| json.peek().is_none()).map(|()| parts);
        read.ok_or_else(|| {
            why.unwrap_or_else(|| format!("it is damaged at byte {}", json.position()))
        })
    }
}

/// Removes the byte order mark that some editors write in front of UTF-8.
fn without_byte_order_mark(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes)
}
