//! Finds replies that were saved by hand, from a monitoring port or from the output of `nats req`.
//!
//! This module is frozen: it stays as it was released, for programs that use it. Hindsight itself reads such files
//! with a reader that also removes wrapping and repairs damaged JSON.

use std::borrow::Cow;

use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::wire::{ApiError, ServerIdentity};
use serde_json::value::RawValue;

use super::{recognise, sender_in, split_value, without_byte_order_mark};
use crate::problem::{Problem, Problems};

/// One reply.
#[derive(Clone, Debug)]
pub struct Reply<'a> {
    /// Its endpoint; `None` only for errors, which look the same for all endpoints.
    pub endpoint: Option<Endpoint>,
    /// The server that sent it, according to the envelope or to the reply itself.
    pub server: ServerIdentity<'a>,
    /// The server's clock: `now` of the reply, or the time in the envelope.
    pub time: Option<Timestamp>,
    /// The reply without its envelope; `None` for an error.
    pub body: Option<&'a str>,
    /// Why the server refused.
    pub error: Option<ApiError<'a>>,
    /// Offset in bytes.
    pub offset: u64,
}

/// Everything found in a text.
#[derive(Clone, Debug, Default)]
pub struct Replies<'a> {
    /// Replies, in the order of the text.
    pub replies: Vec<Reply<'a>>,
    /// Number of JSON values that are not replies of NATS.
    pub others: u64,
    /// Number of lines that are not JSON, such as the log lines of `nats req`.
    pub lines: u64,
    /// What could not be read.
    pub problems: Vec<Problem>,
}

/// Converts UTF-16, which Windows tools save, to UTF-8.
pub fn to_utf8(bytes: &[u8]) -> Cow<'_, [u8]> {
    let wide = |from: fn([u8; 2]) -> u16| {
        let units = bytes[2..].as_chunks::<2>().0.iter().map(|unit| from(*unit));
        let text: String =
            char::decode_utf16(units).map(|unit| unit.unwrap_or('\u{fffd}')).collect();
        Cow::Owned(text.into_bytes())
    };
    match bytes {
        [0xff, 0xfe, ..] => wide(u16::from_le_bytes),
        [0xfe, 0xff, ..] => wide(u16::from_be_bytes),
        _ => Cow::Borrowed(without_byte_order_mark(bytes)),
    }
}

/// Finds every reply in a text. It may hold one value, several in a row or in an array, and other
/// lines in between. Limits `max_entries` and `max_search` apply.
pub fn find<'a>(text: &'a [u8], limits: &Limits) -> Replies<'a> {
    let mut search = Search { found: Replies::default(), problems: Problems::default() };
    let (mut at, mut wasted) = (0, 0);
    let max_wasted = limits.max_search.max((text.len() as u64).saturating_mul(4));
    while let Some(rest) = text.get(at..).filter(|rest| !rest.is_empty()) {
        let blank = rest.iter().take_while(|byte| byte.is_ascii_whitespace()).count();
        if blank > 0 {
            at += blank;
            continue;
        }
        if !matches!(rest[0], b'{' | b'[') {
            search.found.lines += 1;
            at += line_length(rest);
            continue;
        }
        if search.found.replies.len() as u64 >= limits.max_entries || wasted > max_wasted {
            let text = "contains more than limits `max_entries` and `max_search` allow; the rest \
                        is not read";
            search.problems.add(Problem::new("limit", text).at(at as u64));
            break;
        }
        let mut values = serde_json::Deserializer::from_slice(rest).into_iter::<&RawValue>();
        match values.next() {
            Some(Ok(value)) => {
                search.value(value, at as u64);
                at += values.byte_offset();
            }
            Some(Err(error)) => {
                let text = format!("contains invalid JSON: {error}");
                search.problems.add(Problem::new("document_damaged", text).at(at as u64));
                wasted += rest.len() as u64;
                at += line_length(rest);
            }
            None => break,
        }
    }
    Replies { problems: search.problems.finish(), ..search.found }
}

/// Length of a line, including its line break.
fn line_length(rest: &[u8]) -> usize {
    memchr::memchr(b'\n', rest).map_or(rest.len(), |end| end + 1)
}

struct Search<'a> {
    found: Replies<'a>,
    problems: Problems,
}

impl<'a> Search<'a> {
    /// Handles a value, or each value of an array.
    fn value(&mut self, value: &'a RawValue, offset: u64) {
        if !value.get().starts_with('[') {
            self.object(value, offset);
            return;
        }
        let Ok(values) = serde_json::from_str::<Vec<&'a RawValue>>(value.get()) else { return };
        for inner in values {
            let within = inner.get().as_ptr() as usize - value.get().as_ptr() as usize;
            self.object(inner, offset + within as u64);
        }
    }

    fn object(&mut self, value: &'a RawValue, offset: u64) {
        if !value.get().starts_with('{') {
            self.found.others += 1;
            return;
        }
        match reply(value, offset) {
            Ok(Some(reply)) => self.found.replies.push(reply),
            Ok(None) => self.found.others += 1,
            Err(error) => {
                let text = format!("contains a document that cannot be read: {error}");
                self.problems.add(Problem::new("document_damaged", text).at(offset));
            }
        }
    }
}

fn reply(value: &RawValue, offset: u64) -> Result<Option<Reply<'_>>, serde_json::Error> {
    let document = split_value(value)?;
    let object = document.body.filter(|body| body.starts_with('{'));
    let recognised = object.map(recognise).transpose()?.flatten();
    let endpoint = if document.is_statsz { Some(Endpoint::STATSZ) } else { recognised };
    if endpoint.is_none() && document.error.is_none() {
        return Ok(None);
    }
    let own = object.map(sender_in).unwrap_or_default();
    let time = |server: &ServerIdentity<'_>| server.time.as_deref()?.parse().ok();
    let time = time(&own).or_else(|| document.server.as_ref().and_then(time));
    let server = document.server.unwrap_or(own);
    Ok(Some(Reply { endpoint, server, time, body: document.body, error: document.error, offset }))
}
