//! Takes the text out of a saved web page, or out of the `<pre>` blocks of another text.

use super::{around_strings, lines};
use crate::pasted::{breaks, holds};

/// Most bytes of an entity.
const MAX_ENTITY: usize = 10;

/// The entities that browsers and highlighters write. Others stay as they are.
const ENTITIES: [(&str, char); 10] = [
    ("quot", '"'),
    ("amp", '&'),
    ("lt", '<'),
    ("gt", '>'),
    ("apos", '\''),
    ("nbsp", ' '),
    ("micro", 'µ'),
    ("hellip", '…'),
    ("ldquo", '“'),
    ("rdquo", '”'),
];

/// Tags that end a line on the screen.
const BLOCKS: [&str; 9] = ["br", "/p", "/div", "/tr", "/li", "pre", "/pre", "/h1", "/h2"];

/// Tags that show that a line begins with HTML. Markdown with `<details>` is not a page.
const OPENINGS: [&str; 9] =
    ["!doctype", "html", "head", "body", "meta", "div", "span", "table", "p"];

pub(super) fn to_text(text: &str) -> Option<String> {
    if !holds(text, "<") && !holds(text, "&") {
        return None;
    }
    let is_page = lines(text).any(|line| {
        tag_name(line.trim_start()).is_some_and(|name| is_one_of(name, &OPENINGS[..2]))
    }) || tag_name(text.trim_start())
        .is_some_and(|name| is_one_of(name, &OPENINGS) && !holds(text, "```"));
    // Quotes as entities, or breaks as tags, where JSON has them.
    let is_markup =
        ["&quot;:", "&#34;:", "{<br"].iter().any(|sign| outside_strings(text, sign).is_some());
    if is_page || is_markup {
        return Some(strip(text));
    }
    let (mut plain, mut rest) = (String::new(), text);
    while let Some(start) =
        outside_strings(rest, "<pre>").or_else(|| outside_strings(rest, "<pre "))
    {
        // One search for the last block keeps this linear.
        let end = rest
            .rfind("</pre>")
            .filter(|end| *end > start)
            .map_or(rest.len(), |end| end + "</pre>".len());
        plain.push_str(&rest[..start]);
        plain.push_str(&strip(&rest[start..end]));
        rest = &rest[end..];
    }
    (rest.len() < text.len()).then(|| plain + rest)
}

/// Where a text first stands outside of JSON strings.
fn outside_strings(text: &str, sign: &str) -> Option<usize> {
    holds(text, sign).then_some(())?;
    let mut at = 0;
    for (outside, string) in lines(text).flat_map(around_strings) {
        if let Some(within) = outside.find(sign) {
            return Some(at + within);
        }
        at += outside.len() + string.len();
    }
    None
}

fn is_one_of(name: &str, names: &[&str]) -> bool {
    names.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// The name of the tag at the start of a text, with the slash of a closing one.
fn tag_name(text: &str) -> Option<&str> {
    let inner = text.strip_prefix('<')?;
    let first = usize::from(inner.starts_with(['/', '!', '?']));
    inner[first..].starts_with(|c: char| c.is_ascii_alphabetic()).then_some(())?;
    let length = inner[first..]
        .bytes()
        .take_while(|byte| byte.is_ascii_alphanumeric() || b"-:".contains(byte))
        .count();
    let (name, rest) = inner.split_at(first + length);
    rest.starts_with(['>', '/', ' ', '\n', '\t']).then_some(name)
}

/// Removes tags, scripts, styles and comments, and replaces entities.
///
/// A tag such as `<br>` breaks the line unless the file does so next to it. Lines that the file does not have are
/// counted from the line on which they stand.
fn strip(html: &str) -> String {
    let (mut text, mut rest) = (String::with_capacity(html.len()), html);
    // Line breaks that were added for tags, which later blank lines make up for.
    let mut added = 0_u32;
    let mut in_pre = false;
    while let Some(at) = memchr::memchr2(b'<', b'&', rest.as_bytes()) {
        text.push_str(&rest[..at]);
        rest = &rest[at..];
        if let Some((character, length)) = entity(rest) {
            text.push(character);
            rest = &rest[length..];
        } else if let Some((name, length)) = markup(rest) {
            let inner = breaks(&rest[..length]);
            let repaid = inner.min(added);
            added -= repaid;
            text.extend((repaid..inner).map(|_| '\n'));
            rest = &rest[length..];
            in_pre = (in_pre || is_one_of(name, &["pre"])) && !is_one_of(name, &["/pre"]);
            let ends_line = is_one_of(name, &BLOCKS[..1])
                || (is_one_of(name, &BLOCKS) && !text.is_empty() && !text.ends_with('\n'));
            if ends_line && !is_at_line_end(rest) {
                if is_one_of(name, &BLOCKS[..1])
                    || name.starts_with('/') && !in_pre && is_row(&text)
                {
                    text.push('\n');
                    added += 1;
                } else {
                    text.push(' ');
                }
            }
        } else {
            text.push_str(&rest[..1]);
            rest = &rest[1..];
        }
    }
    text + rest
}

/// Whether the line that was just written is long enough to be a row of its own. Labels are not.
fn is_row(text: &str) -> bool {
    !text.ends_with(' ')
}

/// Whether only closing tags follow on this line of the file.
fn is_at_line_end(mut rest: &str) -> bool {
    for _ in 0..8 {
        let Some(name) = tag_name(rest).filter(|name| name.starts_with('/')) else { break };
        rest = rest.get(name.len() + 2..).unwrap_or_default();
    }
    rest.is_empty() || rest.starts_with('\n')
}

/// The name and the length of the tag, comment, script or style at the start of a text. One that never ends takes
/// the rest of the text, as in a browser.
fn markup(rest: &str) -> Option<(&str, usize)> {
    let through = |end: &str| rest.find(end).map_or(rest.len(), |at| at + end.len());
    if rest.starts_with("<!--") {
        return Some(("", through("-->")));
    }
    let name = tag_name(rest)?;
    let is_hidden = is_one_of(name, &["script", "style", "title"]);
    Some((name, if is_hidden { through(&format!("</{name}>")) } else { through(">") }))
}

fn entity(rest: &str) -> Option<(char, usize)> {
    let inner = rest.strip_prefix('&')?;
    let name = &inner[..inner.bytes().take(MAX_ENTITY).position(|byte| byte == b';')?];
    let character = match name.strip_prefix('#') {
        Some(number) => {
            let (digits, radix) =
                number.strip_prefix(['x', 'X']).map_or((number, 10), |hex| (hex, 16));
            let character = char::from_u32(u32::from_str_radix(digits, radix).ok()?)?;
            if character.is_whitespace() { ' ' } else { character }
        }
        None => ENTITIES.iter().find(|(known, _)| *known == name)?.1,
    };
    Some((character, name.len() + 2))
}
