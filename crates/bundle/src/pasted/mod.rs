//! Reads text as people paste or attach it: replies of servers, JetStream API responses and output of the `nats`
//! tool, with prompts, prose and markup around them.

mod reading;
mod tree;

use nats_hindsight_snapshot::format::Limits;

pub use reading::{Body, Document, Kind, Other, Poll, Reading, Remark, RemarkKind};
pub use tree::{Node, Rounded, Value};

/// Most bytes of JSON that become a tree, which takes about ten times as much memory.
pub const MAX_TREE: usize = 32 << 20;

/// Most levels of objects and lists in a tree.
pub const MAX_DEPTH: usize = 64;

/// Reads a file of text in any encoding.
pub fn read(bytes: &[u8], _limits: &Limits) -> Reading {
    let mut reading = Reading::default();
    crate::tool::read(&crate::encoding::decode(bytes).text, &mut reading);
    reading
}

/// Parses one valid JSON value that begins on a line.
pub fn parse(_json: &str, _line: u32) -> Option<Node> {
    None
}
