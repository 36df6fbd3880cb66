//! Reads text as people paste or attach it: replies of servers, JetStream API responses and output of the `nats`
//! tool, with prompts, prose and markup around them.
//!
//! `unwrap` removes what terminals, mail and browsers add, and keeps every line at its number. `json` finds the JSON
//! in the result and repairs it, `recognise` decides what each value is, and `tool` reads the text output of `nats`.
//! `others` names what is left, and `missed` notices evidence that no reader took. Every step takes linear time.

mod embedded;
mod found;
mod json;
mod missed;
mod others;
mod reading;
mod recognise;
mod renderings;
mod tree;
mod unwrap;

use nats_hindsight_snapshot::format::Limits;

use found::Found;
pub use reading::{Body, Document, Kind, Other, Poll, Reading, Remark, RemarkKind};
pub use tree::{Node, Rounded, Value};

/// Most bytes of JSON that become a tree, which takes about ten times as much memory.
pub const MAX_TREE: usize = 32 << 20;

/// Most levels of objects and lists in a tree.
pub const MAX_DEPTH: usize = 64;

/// Most remarks about one text. One more says that there were too many.
pub const MAX_REMARKS: usize = 1000;

/// A line that was joined to the one before it. It keeps the numbers of later lines, and unlike a blank line it does
/// not separate two outputs.
pub(crate) const JOINED_LINE: &str = "\r\n";

/// Reads a file of text in any encoding. Limit `max_entries` applies to the number of documents.
pub fn read(bytes: &[u8], limits: &Limits) -> Reading {
    let decoded = crate::encoding::decode(bytes);
    let mut found = Found::new(limits);
    if others::is_own_page(&decoded.text) {
        found.other(Other::OwnOutput);
        return found.finish();
    }
    let text = unwrap::clean(decoded.text);
    let rest = json::scan(&text, &mut found);
    for &(line, part) in &rest {
        others::find(part, &mut found);
        renderings::find(part, line, &mut found);
    }
    if !rest.is_empty() {
        crate::tool::read(&text, &mut found.reading);
        missed::find(&rest, &mut found);
    }
    // The code page of a text that gave nothing is of no interest.
    if let Some(line) = decoded.guessed_at.filter(|_| !found.is_empty()) {
        let page = if crate::encoding::is_oem(bytes) { "code page 850" } else { "Windows-1252" };
        let text = format!("The text is neither UTF-8 nor UTF-16; {page} was assumed.");
        found.remark(RemarkKind::Note, u32::try_from(line).unwrap_or(u32::MAX), text);
    }
    found.finish()
}

/// Parses one valid JSON value that begins on a line. `None` if it is not valid, repeats a key, or exceeds
/// [`MAX_TREE`] or [`MAX_DEPTH`].
pub fn parse(json: &str, line: u32) -> Option<Node> {
    json::parse(json, line)
}

/// The number of line breaks in a text.
fn breaks(text: &str) -> u32 {
    u32::try_from(memchr::memchr_iter(b'\n', text.as_bytes()).count()).unwrap_or(u32::MAX)
}

/// Whether a text contains another. On large texts this is faster than `str::contains`.
fn holds(text: &str, part: &str) -> bool {
    memchr::memmem::find(text.as_bytes(), part.as_bytes()).is_some()
}

/// What follows a pattern at the start of a text. In the pattern, `9` stands for any digit.
fn behind<'a>(text: &'a str, pattern: &str) -> Option<&'a str> {
    let fits =
        |(byte, wanted): (u8, u8)| byte == wanted || (wanted == b'9' && byte.is_ascii_digit());
    text.bytes().zip(pattern.bytes()).all(fits).then(|| text.get(pattern.len()..))?
}
