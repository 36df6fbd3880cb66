//! The grammar of `nats.conf`, and the digest that servers compute from it.
//!
//! The parser follows the newest release. It stops at the first syntax error, as the server does, or at a limit.

mod cursor;
mod digest;
mod parser;
mod references;
mod scalar;
#[cfg(test)]
mod tests;
mod tree;

use std::collections::HashSet;
use std::rc::Rc;

use smol_str::SmolStr;

use crate::{Flaw, Hole};
pub use digest::{DigestSource, DigestStyle};
use references::Progress;
pub(crate) use tree::{Data, Entry, Node};

/// The limit on [`Parsed::size`]. An include or variable counts each time it is used, so the limit also bounds any
/// walk of the tree.
const MAX_SIZE: usize = 8 << 20;
/// What each value adds to the size, because a short value takes far more memory than text.
const VALUE_SIZE: usize = 16;
/// How deeply blocks, lists, includes and environment variables may nest, taken together.
const MAX_DEPTH: usize = 48;
const MAX_INCLUDES: usize = 4096;

/// A configuration file, or the part of an input that holds one.
#[derive(Clone)]
pub(crate) struct Text {
    /// The path by which includes are resolved.
    pub(crate) name: String,
    pub(crate) file: SmolStr,
    pub(crate) first_line: u32,
    pub(crate) content: Rc<str>,
}

/// The files and the environment of a server, as far as the input shows them.
pub(crate) trait Surroundings {
    fn include(&self, from: &Text, path: &str) -> Option<Text>;
    fn variable(&self, name: &str) -> Option<String>;
}

#[derive(Default)]
pub(crate) struct Parsed {
    /// After a syntax error or a limit, what came before it, including the beginning of an open block.
    pub(crate) entries: Vec<Entry>,
    pub(crate) holes: Vec<Hole>,
    /// Their keys are empty, because the parser does not know which keys are declared.
    pub(crate) flaws: Vec<Flaw>,
    /// The URLs that may have ended in the middle of their passwords.
    pub(crate) cut_urls: HashSet<Rc<str>>,
    /// The bytes of text and of expanded values that it cost.
    pub(crate) size: usize,
}

pub(crate) fn parse(text: &Text, around: &dyn Surroundings) -> Parsed {
    let mut progress = Progress::new(around);
    let entries = progress.read_file(text).into_entries();
    Parsed { entries, ..progress.parsed }
}

/// Parses a single value. There is none after a syntax error or a limit, or if a URL in it is cut.
pub(crate) fn parse_value(text: &Text, around: &dyn Surroundings) -> (Option<Node>, Vec<Hole>) {
    let mut progress = Progress::new(around);
    let value = progress.read_value(text, text.content.trim());
    (value.filter(|_| progress.parsed.cut_urls.is_empty()), progress.parsed.holes)
}
