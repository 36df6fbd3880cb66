//! Joins the lines of JSON that a console wrapped at its width.

use super::lines;

/// The narrowest and the widest console.
const WIDTHS: std::ops::RangeInclusive<usize> = 40..=400;

/// Joins a run of equally long lines, and the shorter one behind them, if one of them ends inside a JSON string.
/// Valid JSON never does, and neither does a text that was not wrapped.
pub(super) fn unfold(text: &str) -> Option<String> {
    let width = width(text)?;
    let (mut joined, mut owed) = (String::with_capacity(text.len()), 0);
    let mut in_json = false;
    for line in lines(text) {
        let content = line.strip_suffix('\n').unwrap_or(line);
        in_json = (in_json && owed > 0) || content.contains("\":");
        if in_json && content.chars().count() == width && (owed > 0 || !is_whole(content)) {
            joined.push_str(content);
            owed += line.len() - content.len();
        } else {
            joined.push_str(line);
            joined.extend(std::iter::repeat_n('\n', std::mem::take(&mut owed)));
        }
    }
    Some(joined)
}

/// Whether a line of indented JSON only happens to be as long as the console is wide.
fn is_whole(line: &str) -> bool {
    line.starts_with(' ') && line.ends_with([',', '{', '[']) && !ends_in_string(line, false)
}

/// The width of the console: the length of a line that ends inside a string which the next line closes, provided
/// that no line of JSON is longer.
fn width(text: &str) -> Option<usize> {
    let mut widest = 0;
    for line in lines(text).filter(|line| memchr::memchr(b'"', line.as_bytes()).is_some()) {
        if line.len() > widest && line.contains("\":") {
            widest = widest.max(line.trim_end_matches('\n').chars().count());
            (widest <= *WIDTHS.end()).then_some(())?;
        }
    }
    WIDTHS.contains(&widest).then_some(())?;
    let (mut in_string, mut in_json) = (false, false);
    for line in lines(text).map(|line| line.trim_end_matches('\n')) {
        // A string that a cut left open is followed by a prompt or a new document, and not by its end.
        let closes = line
            .split_once('"')
            .is_some_and(|(_, rest)| rest.is_empty() || rest.starts_with([':', ',', '}', ']']));
        if in_string && closes {
            return Some(widest);
        }
        in_json = line.len() >= widest
            && line.chars().count() == widest
            && (in_json || line.contains("\":"));
        in_string = in_json && ends_in_string(line, in_string);
    }
    None
}

fn ends_in_string(line: &str, mut in_string: bool) -> bool {
    let mut bytes = line.bytes();
    while let Some(byte) = bytes.next() {
        match byte {
            b'"' => in_string = !in_string,
            b'\\' => _ = bytes.next(),
            _ => {}
        }
    }
    in_string
}
