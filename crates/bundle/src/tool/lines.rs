//! The lines of a text, and what people put between the lines of an output.

use std::borrow::Cow;

use super::MAX_LINE;

/// A line that is not blank, without its indentation.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Line<'a> {
    pub(super) number: u32,
    /// At most [`MAX_LINE`] bytes of it.
    pub(super) text: &'a str,
    pub(super) too_long: bool,
    /// The text ends in it without a line break, so it may be cut off.
    pub(super) unfinished: bool,
    /// So many blank lines precede it that it does not continue an output.
    pub(super) apart: bool,
}

/// A position in a text. Copy it to look ahead.
#[derive(Clone, Copy)]
pub(super) struct Lines<'a> {
    rest: &'a str,
    pub(super) number: u32,
}

/// Most blank lines within an output: the tool prints up to three, and some editors double them.
const MAX_BLANKS: u32 = 8;

impl<'a> Lines<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self { rest: text, number: 0 }
    }

    pub(super) fn next(&mut self) -> Option<Line<'a>> {
        let mut previous = self.number;
        while !self.rest.is_empty() {
            let end = memchr::memchr(b'\n', self.rest.as_bytes());
            let (line, rest) = self.rest.split_at(end.map_or(self.rest.len(), |end| end + 1));
            self.rest = rest;
            self.number = self.number.saturating_add(1);
            previous = previous.saturating_add(u32::from(line == crate::reading::JOINED_LINE));
            let text = without_fence(line.trim());
            if !text.is_empty() {
                return Some(Line {
                    number: self.number,
                    text: &text[..text.floor_char_boundary(MAX_LINE)],
                    too_long: text.len() > MAX_LINE,
                    unfinished: end.is_none() && !line.ends_with('`'),
                    apart: self.number - previous > MAX_BLANKS + 1,
                });
            }
        }
        None
    }

    /// The next line, if it can belong to the same output.
    pub(super) fn next_near(&mut self) -> Option<Line<'a>> {
        self.next().filter(|line| !line.apart)
    }
}

/// Chat programs put the fence on the first and the last line of the output.
fn without_fence(text: &str) -> &str {
    let text = text.strip_suffix("```").filter(|rest| !rest.is_empty()).unwrap_or(text);
    let is_output = |rest: &&str| !rest.chars().all(|c| c.is_ascii_alphanumeric() || c == '`');
    text.strip_prefix("```").filter(is_output).unwrap_or(text).trim()
}

/// A text with single spaces between its words.
pub(super) fn squeezed(text: &str) -> Cow<'_, str> {
    if text.contains("  ") || text.contains(|c: char| c.is_whitespace() && c != ' ') {
        text.split_whitespace().collect::<Vec<_>>().join(" ").into()
    } else {
        text.into()
    }
}

/// A line of a block, without the Markdown that the tool prints with `LLMFORMAT=1`.
pub(super) fn plain(text: &str) -> Cow<'_, str> {
    if let Some(bold) = text.strip_prefix("- **").or_else(|| text.strip_prefix("**")) {
        return squeezed(bold.replacen("**", "", 1).trim()).into_owned().into();
    }
    let heading = text.trim_start_matches('#');
    squeezed(if heading.starts_with(' ') { heading.trim_start() } else { text })
}

/// Whether a line or a value stands for something that was left out: `...`, `[…]`, `<snip>`, or the `--` of grep.
pub(super) fn is_elision(text: &str) -> bool {
    const WORDS: [&str; 6] = ["snip", "snipped", "truncated", "omitted", "redacted", "cut"];
    let inner = text.trim_matches(|c: char| "[]()<>{}|│#/*- ".contains(c));
    let is_dot = |c: char| matches!(c, '.' | '…' | '⋮');
    text == "--"
        || inner.starts_with("..")
        || inner.starts_with(". .")
        || inner.starts_with(['…', '⋮'])
        || inner.len() < text.len()
            && WORDS.iter().any(|word| inner.trim_matches(is_dot).eq_ignore_ascii_case(word))
}

/// The parts of a text that stand where a pattern has `{}`. Each part is as short as it can be.
pub(super) fn captures<'a>(pattern: &str, text: &'a str) -> Option<Vec<&'a str>> {
    let (head, mut pattern) = pattern.split_once('{').unwrap_or((pattern, ""));
    if !text.get(..head.len())?.eq_ignore_ascii_case(head) {
        return None;
    }
    let mut rest = &text[head.len()..];
    let mut parts = Vec::new();
    while let Some(after) = pattern.strip_prefix('}') {
        let (part, more) = if let Some((literal, next)) = after.split_once('{') {
            pattern = next;
            rest.split_once(literal)?
        } else {
            pattern = "";
            (rest.strip_suffix(after)?, "")
        };
        parts.push(part);
        rest = more;
    }
    rest.is_empty().then_some(parts)
}

/// Whether a text is one of some names, which are separated by `|`.
pub(super) fn is_one_of(names: &str, text: &str) -> bool {
    names.len() >= text.len()
        && names
            .as_bytes()
            .split(|&b| b == b'|')
            .any(|name| name.eq_ignore_ascii_case(text.as_bytes()))
}
