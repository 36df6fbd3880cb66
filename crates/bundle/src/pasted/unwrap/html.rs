//! Takes the text out of a saved web page, or out of the `<pre>` blocks of another text.

use super::markup::is_caption;
use super::{around_strings, lines};
use crate::pasted::text::{breaks, holds};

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
const BLOCKS: [&str; 7] = ["/p", "/div", "/tr", "/li", "/pre", "/h1", "/h2"];

/// Tags that show that a line begins with HTML. Markdown with `<details>` is not a page.
const OPENINGS: [&str; 9] =
    ["!doctype", "html", "head", "body", "meta", "div", "span", "table", "p"];

/// What shows that the lines of a page matter: output of the `nats` tool, mail quoting, or an elision.
const LAID_OUT: [&str; 9] =
    ["│", "&#9474;", "+--", "nformation", "nats: ", ">&gt;", "...", "…", ">//"];

pub(super) fn to_text(text: &str) -> Option<String> {
    memchr::memchr2(b'<', b'&', text.as_bytes())?;
    let is_excerpt = tag_name(text.trim_start()).is_some_and(|name| is_one_of(name, &OPENINGS));
    // Quotes and indentation as entities, or breaks as tags, where JSON and the tool have them.
    let is_markup = || {
        ["&quot;:", "&#34;:", "{<br", "│<br", "&nbsp;&nbsp;", "&nbsp; &nbsp;", ":<br><br>"]
            .iter()
            .any(|sign| outside_strings(text, sign).next().is_some())
    };
    if (is_excerpt && !holds(text, "```")) || is_markup() {
        return Some(strip(text));
    }
    let (mut plain, mut copied, mut was_tall) = (String::new(), 0, false);
    let has_block = ["<pre", "<html", "<HTML", "<code"].iter().any(|tag| holds(text, tag));
    for start in has_block.then(|| outside_strings(text, "<"))? {
        let name = tag_name(&text[start..])
            .filter(|name| start >= copied && is_one_of(name, &["pre", "html", "code"]));
        if let Some(name) = name {
            let end = start + through(&text[start..], &format!("</{name}>"));
            let block = strip(&text[start..end]);
            let is_tall = block.contains('\n');
            plain.push_str(between(&text[copied..start], was_tall, is_tall));
            plain.push_str(&block);
            (copied, was_tall) = (end, is_tall);
        }
    }
    (copied > 0).then(|| plain + between(&text[copied..], was_tall, false))
}

/// The text between blocks, without the captions and tags that share a line with a block of several lines.
fn between(mut text: &str, after_tall: bool, before_tall: bool) -> &str {
    let first = text.find('\n').unwrap_or(text.len());
    if after_tall && is_caption(&text[..first]) {
        text = &text[first..];
    }
    let last = text.rfind('\n').map_or(0, |at| at + 1);
    if before_tall && is_caption(&text[last..]) { &text[..last] } else { text }
}

/// The places where a text stands outside of JSON strings.
fn outside_strings<'a>(text: &'a str, sign: &'a str) -> impl Iterator<Item = usize> {
    let mut at = 0;
    let searched = if holds(text, sign) { text } else { "" };
    lines(searched).flat_map(around_strings).flat_map(move |(outside, string)| {
        let start = at;
        at += outside.len() + string.len();
        outside.match_indices(sign).map(move |(within, _)| start + within)
    })
}

/// The length of a text up to and including an end. As in a browser, what never ends takes all of the text.
fn through(text: &str, end: &str) -> usize {
    text.find(end).map_or(text.len(), |at| at + end.len())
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
/// A tag such as `<br>` in the middle of a line of the file becomes a space, so that lines keep their numbers. Only
/// if the layout matters does it become a line break, and then the numbers are those on the screen.
fn strip(html: &str) -> String {
    let (mut text, mut rest) = (String::with_capacity(html.len()), html);
    let has_json = ["\":", "&quot;:", "&#34;:", "{"].iter().any(|sign| holds(html, sign));
    let needs_lines = !has_json || LAID_OUT.iter().any(|sign| holds(html, sign));
    while let Some(at) = memchr::memchr2(b'<', b'&', rest.as_bytes()) {
        text.push_str(&rest[..at]);
        rest = &rest[at..];
        if let Some((character, length)) = entity(rest) {
            text.push(character);
            rest = &rest[length..];
        } else if let Some((name, length)) = markup(rest) {
            text.extend((0..breaks(&rest[..length])).map(|_| '\n'));
            rest = &rest[length..];
            let is_filled = !text.is_empty() && !text.ends_with('\n');
            let ends_line = is_one_of(name, &["br"]) || (is_one_of(name, &BLOCKS) && is_filled);
            if ends_line && !is_at_line_end(rest) {
                text.push(if needs_lines { '\n' } else { ' ' });
            }
        } else {
            text.push_str(&rest[..1]);
            rest = &rest[1..];
        }
    }
    text + rest
}

/// Whether only closing tags follow before a line break of the file.
fn is_at_line_end(mut rest: &str) -> bool {
    for _ in 0..8 {
        let Some(name) = tag_name(rest).filter(|name| name.starts_with('/')) else { break };
        rest = rest.get(name.len() + 2..).unwrap_or_default();
    }
    rest.starts_with('\n')
}

/// The name and the length of the tag, comment, script or style at the start of a text.
fn markup(rest: &str) -> Option<(&str, usize)> {
    if rest.starts_with("<!--") {
        return Some(("", through(rest, "-->")));
    }
    let name = tag_name(rest)?;
    let is_hidden = is_one_of(name, &["script", "style", "title"]);
    Some((name, if is_hidden { through(rest, &format!("</{name}>")) } else { through(rest, ">") }))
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
