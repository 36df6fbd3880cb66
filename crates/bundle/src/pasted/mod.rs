//! Reads text as people paste or attach it: replies of servers, JetStream API responses and output of the `nats`
//! tool, with prompts, prose and markup around them.
//!
//! `unwrap` removes what terminals, mail and browsers add, and keeps every line at its number. `json` finds the JSON
//! in the result and repairs it, `recognise` decides what each value is, and `tool` reads the text output of `nats`.
//! `others` names what is left, and `missed` notices evidence that no reader took. Every step takes linear time.

mod embedded;
mod found;
mod json;
mod limits;
mod missed;
mod others;
mod recognise;
mod renderings;
mod text;
mod unwrap;

use std::borrow::Cow;

use nats_hindsight_messages::Catalogue;
use nats_hindsight_snapshot::format::Limits;

use found::Found;
pub use limits::{MAX_DEPTH, MAX_REMARKS, MAX_TREE};

pub use crate::reading::{
    Body, Document, Kind, Node, Other, Poll, Reading, Remark, RemarkKind, Rounded, Value,
};

/// Reads a file of text in any encoding. Limit `max_entries` applies to the number of documents.
pub fn read(bytes: &[u8], limits: &Limits) -> Reading {
    read_with(bytes, limits, &Catalogue::built_in)
}

/// The same with another catalogue of errors, which is asked for only if there is text to search.
pub fn read_with(
    bytes: &[u8],
    limits: &Limits,
    catalogue: &dyn Fn() -> &'static Catalogue,
) -> Reading {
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
    crate::quoted::Search::new(catalogue).run(&rest, &mut found.reading);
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

impl Document {
    /// Its content as a tree. `None` if it is JSON of more than [`MAX_TREE`] bytes, or nested
    /// deeper than [`MAX_DEPTH`].
    pub fn tree(&self) -> Option<Cow<'_, Node>> {
        match &self.body {
            Body::Tree(tree) => Some(Cow::Borrowed(tree)),
            Body::Json(json) => parse(json, self.line).map(Cow::Owned),
        }
    }
}
