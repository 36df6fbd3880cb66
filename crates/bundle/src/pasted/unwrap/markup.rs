//! Undoes what editors and ticket systems do: special spaces and quotes, and the markers of code blocks.

use std::borrow::Cow;

use super::{around_strings, change_lines};
use crate::pasted::text::holds;

const SPACES: [char; 6] = ['\u{a0}', '\u{2002}', '\u{2003}', '\u{2007}', '\u{2009}', '\u{202f}'];
const INVISIBLE: [char; 7] =
    ['\u{feff}', '\u{200b}', '\u{200c}', '\u{200d}', '\u{200e}', '\u{200f}', '\u{2060}'];
const QUOTES: [char; 4] = ['“', '”', '„', '‟'];

/// Replaces no-break spaces and typographic quotes, and removes invisible characters and byte order marks.
pub(super) fn plain_characters(text: &str) -> Option<String> {
    let is_special = |c: char| {
        !c.is_ascii() && (SPACES.contains(&c) || INVISIBLE.contains(&c) || QUOTES.contains(&c))
    };
    // The first bytes of these characters; 0xc2 also begins the `µ` of every round-trip time.
    let may_have = |text: &str| {
        memchr::memchr2(0xe2, 0xef, text.as_bytes()).is_some() || text.contains('\u{a0}')
    };
    may_have(text).then_some(())?;
    change_lines(text, |line| {
        (!line.is_ascii() && line.contains(is_special)).then_some(())?;
        // A program that replaced every space did so in strings too.
        let all_spaces = !line.contains(' ')
            && around_strings(line).any(|(outside, _)| outside.contains(SPACES));
        let mut plain = String::with_capacity(line.len());
        for (outside, string) in around_strings(line) {
            plain.extend(outside.chars().filter(|c| !INVISIBLE.contains(c)).map(|c| match c {
                c if SPACES.contains(&c) => ' ',
                c if QUOTES.contains(&c) => '"',
                c => c,
            }));
            plain.extend(
                string.chars().map(|c| if all_spaces && SPACES.contains(&c) { ' ' } else { c }),
            );
        }
        Some(Cow::Owned(plain))
    })
}

/// Whether a text beside a marker can be dropped, because it is no part of JSON or of a table.
pub(super) fn is_caption(text: &str) -> bool {
    !text.contains(['{', '}', '│']) && !text.contains("\":")
}

/// Removes the words that share a line with the first or the last line of a code block, as chat programs allow, and
/// the tags of a collapsed section.
pub(super) fn remove_captions(text: &str) -> Option<String> {
    const MARKERS: [&str; 3] = ["```", "{code}", "{noformat}"];
    if !MARKERS.iter().chain(&["</summary>"]).any(|sign| holds(text, sign)) {
        return None;
    }
    let mut in_block = false;
    change_lines(text, |line| {
        let summary = line.split_once("</summary>").filter(|(before, _)| is_caption(before));
        let line = summary.map_or(line, |(_, rest)| rest);
        let line = line.strip_suffix("</details>").unwrap_or(line);
        let count = |marker: &str| -> usize {
            around_strings(line).map(|(outside, _)| outside.matches(marker).count()).sum()
        };
        let marker =
            MARKERS.iter().find(|marker| line.contains(**marker) && count(marker) % 2 == 1);
        let Some(marker) = marker else {
            in_block |= line.contains("{code:");
            return Some(line.into());
        };
        in_block = !in_block;
        let (before, after) = line.split_at(line.rfind(marker)?);
        let (start, after) = (before.len(), &after[marker.len()..]);
        // If the opening marker was cut off, the closing one looks like it, but has nothing behind it.
        Some(match in_block {
            true if is_caption(before) && !after.trim().is_empty() => line[start..].into(),
            false if is_caption(after) && !before.trim().is_empty() => before.into(),
            _ => line.into(),
        })
    })
}

/// Removes the markers of Markdown and Jira code blocks at the start and the end of lines.
pub(super) fn remove_fences(text: &str) -> Option<String> {
    if !["`", "~~~", "{code", "{noformat"].iter().any(|sign| holds(text, sign)) {
        return None;
    }
    change_lines(text, |line| {
        let trimmed = line.trim();
        let inline = trimmed.strip_prefix('`').and_then(|code| code.strip_suffix('`'));
        if let Some(code) = inline.filter(|code| !code.is_empty() && !code.contains('`')) {
            return Some(code.into());
        }
        let rest = behind_opening(trimmed).unwrap_or(line);
        let closed = ["```", "{code}", "{noformat}"]
            .iter()
            .find_map(|end| rest.trim_end().strip_suffix(end));
        Some(closed.unwrap_or(rest).into())
    })
}

fn behind_opening(line: &str) -> Option<&str> {
    if line.starts_with("```") || line.starts_with("~~~") {
        let rest = line.trim_start_matches(['`', '~']);
        let is_language =
            rest.trim_start().bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        return Some(if is_language { "" } else { rest });
    }
    let rest = line.strip_prefix("{code").or_else(|| line.strip_prefix("{noformat"))?;
    rest.starts_with([':', '}']).then(|| rest.split_once('}').map(|(_, rest)| rest))?
}
