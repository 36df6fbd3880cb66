//! Removes what terminals, mail programs, browsers and CI systems add to a text.
//!
//! Every line keeps its number. A step that has nothing to do returns `None`, so a clean text is never copied.
//! Characters that JSON may hold in a string are changed only outside of strings. Prompts, HTTP headers and prose
//! stay, because the readers pass over them.

mod ascii;
mod console;
mod folded;
mod html;
mod markup;
mod meter;
mod numbers;
mod prefix;
mod terminal;
mod transport;

use std::borrow::Cow;

pub(super) use numbers::restore as restore_numbers;

/// The steps, from the outermost wrapping to the innermost.
const STEPS: [fn(&str) -> Option<String>; 20] = [
    transport::docker_records,
    console::repair,
    terminal::remove_sequences,
    terminal::unify_line_ends,
    transport::quoted_printable,
    html::to_text,
    markup::plain_characters,
    terminal::remove_visible_colours,
    prefix::remove_known,
    prefix::remove_repeated,
    prefix::remove_numbers,
    prefix::remove_comment_signs,
    meter::remove,
    markup::remove_captions,
    markup::remove_fences,
    ascii::redraw_borders,
    ascii::restore_micro,
    transport::markdown_escapes,
    folded::unfold,
    numbers::restore,
];

pub(super) fn clean(text: Cow<'_, str>) -> Cow<'_, str> {
    STEPS.iter().fold(text, |text, step| step(&text).map_or(text, Cow::Owned))
}

/// The lines of a text, each with its line break.
fn lines(text: &str) -> impl Iterator<Item = &str> + Clone {
    let mut rest = text;
    std::iter::from_fn(move || {
        let end = memchr::memchr(b'\n', rest.as_bytes()).map_or(rest.len(), |at| at + 1);
        let line;
        (line, rest) = rest.split_at(end);
        (end > 0).then_some(line)
    })
}

/// Replaces the lines for which `change` returns something. It gets them without their line break.
fn change_lines<'a>(
    text: &'a str,
    mut change: impl FnMut(&'a str) -> Option<Cow<'a, str>>,
) -> Option<String> {
    let (mut changed, mut copied, mut at) = (None::<String>, 0, 0);
    for whole in lines(text) {
        let line = whole.strip_suffix('\n').unwrap_or(whole);
        if let Some(new) = change(line).filter(|new| new != line) {
            let changed = changed.get_or_insert_with(|| String::with_capacity(text.len()));
            changed.push_str(&text[copied..at]);
            changed.push_str(&new);
            copied = at + line.len();
        }
        at += whole.len();
    }
    changed.map(|changed| changed + &text[copied..])
}

/// Splits a line into pairs: text outside of JSON strings, and the string that follows it, with its quotes.
fn around_strings(mut line: &str) -> impl Iterator<Item = (&str, &str)> {
    std::iter::from_fn(move || {
        let string = line.find('"').and_then(|start| {
            Some((start, start + super::json::string_length(&line[start..]).ok()?))
        });
        let (start, end) = string.unwrap_or((line.len(), line.len()));
        let pair = (&line[..start], &line[start..end]);
        line = &line[end..];
        (end > 0).then_some(pair)
    })
}
