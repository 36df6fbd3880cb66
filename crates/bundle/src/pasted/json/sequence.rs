//! Follows what stands between objects, which shows whether they are items of a list or pieces of one document.

use super::remarks;
use crate::pasted::found::Found;
use crate::pasted::recognise::Outcome;

/// Objects with only commas and brackets between them.
#[derive(Default)]
pub(super) struct Sequence {
    /// Whether the opening bracket of a list stood before them, and its closing bracket is still due.
    in_list: bool,
    /// The line of the last one that gave a document.
    read: Option<u32>,
    /// The line of the first one that looked like a part of a reply and gave nothing.
    unusable: Option<u32>,
    /// The line of the first one without an opening brace, and whether such a one gave a document with its remark.
    headless: Option<(u32, bool)>,
}

impl Sequence {
    pub(super) fn object(&mut self, outcome: Outcome, line: u32, is_cut: bool) {
        // The remark on a cut item covers the rest of its list.
        self.in_list &= !is_cut;
        match outcome {
            Outcome::Read => self.read = Some(line),
            Outcome::Unusable => self.unusable = self.unusable.or(Some(line)),
            Outcome::Foreign | Outcome::Named => {}
        }
    }

    /// The last object had no opening brace.
    pub(super) fn headless(&mut self, outcome: Outcome, line: u32) {
        self.headless.get_or_insert((line, false)).1 |= outcome == Outcome::Read;
    }

    /// Takes the text between an object and the next one.
    pub(super) fn between(&mut self, text: &str, found: &mut Found) {
        let text = text.trim();
        let goes_on =
            if self.in_list { text == "," } else { !text.is_empty() && is_punctuation(text) };
        if !goes_on {
            self.end(text, found);
        }
        self.in_list |= text.ends_with('[');
    }

    /// Takes the text after the last object.
    pub(super) fn end(&mut self, text: &str, found: &mut Found) {
        let Self { in_list, read, unusable, headless } = std::mem::take(self);
        let is_closed = text.trim_start_matches([',', ' ', '\t', '\n']).starts_with(']');
        match (read, unusable) {
            (Some(line), _) if in_list && !is_closed => remarks::cut_list(line, found),
            // A document whose beginning is missing starts with pieces that mean nothing by themselves.
            (_, Some(line)) if read.is_none() || in_list => remarks::unusable(line, found),
            (Some(_), _) if let Some((line, false)) = headless => remarks::cut_start(line, found),
            _ => {}
        }
    }
}

pub(super) fn is_punctuation(text: &str) -> bool {
    text.bytes().all(|byte| b" \t\n,[]{}".contains(&byte))
}
