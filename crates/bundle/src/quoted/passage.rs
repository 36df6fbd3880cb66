//! The parts of a line that may hold an error. Names, payloads, descriptions and source code may hold any words.

use std::borrow::Cow;

use nats_hindsight_messages::MAX_TEXT;

use super::command::has_free_arguments;
use super::marker::is_tool_error;

/// How often a string may be nested in another.
const MAX_DEPTH: usize = 3;

/// Fields and labels whose values users and clients choose. The description of an API error is read with its JSON.
const CHOSEN: [&str; 16] = [
    "name",
    "client",
    "client_name",
    "clientname",
    "client name",
    "connection_name",
    "conn_name",
    "user",
    "payload",
    "data",
    "description",
    "request",
    "subject",
    "headers",
    "last_error",
    "last error",
];

const STATEMENTS: [&str; 14] = [
    "import ", "using ", "except ", "raise ", "throw ", "class ", "case ", "return ", "var ",
    "const ", "let ", "if ", "assert", "use ",
];

const EXPRESSIONS: [&str; 12] = [
    "catch (",
    "catch(",
    "errors.Is(",
    "errors.As(",
    "errors.New(",
    ".Errorf(",
    " instanceof ",
    "isinstance(",
    ") throws ",
    " := ",
    "err == ",
    " === ",
];

pub(super) struct Passage<'a> {
    pub(super) text: &'a str,
    /// Whether it is the value of a field such as `error`.
    pub(super) is_error: bool,
}

/// Calls `each` for the quoted fields of a line, without their escapes, and for the text between them.
pub(super) fn split(line: &str, each: &mut dyn FnMut(&Passage<'_>)) {
    split_at_depth(&Passage { text: line, is_error: false }, 0, each);
}

fn split_at_depth(whole: &Passage<'_>, depth: usize, each: &mut dyn FnMut(&Passage<'_>)) {
    let line = whole.text[..whole.text.floor_char_boundary(MAX_TEXT)].trim();
    if is_excluded(line) {
        return;
    }
    let line = without_client_name(line);
    let (mut start, mut at) = (0, 0);
    while let Some(next) = line[at..].find(['"', '{']) {
        let open = at + next;
        at = open + 1;
        let Some(key) = key_before(&line[start..open]) else { continue };
        let is_chosen = key == "metadata" || CHOSEN.contains(&key.as_str());
        let is_object = line[open..].starts_with('{');
        if is_object && !is_chosen
            || key == "description" && line[start..open].contains("err_code=")
        {
            continue;
        }
        let length =
            if is_object { object_length(&line[at..]) } else { string_length(&line[at..]) };
        outside_fields(&line[start..open], whole, each);
        if !is_chosen && depth < MAX_DEPTH {
            for text in unescaped(&line[at..at + length]).lines() {
                split_at_depth(
                    &Passage { text, is_error: key.starts_with("err") },
                    depth + 1,
                    each,
                );
            }
        }
        at = line.len().min(at + length + 1);
        start = at;
    }
    outside_fields(&line[start..], whole, each);
}

fn outside_fields(text: &str, whole: &Passage<'_>, each: &mut dyn FnMut(&Passage<'_>)) {
    let text = text.split_once(" payload=").map_or(text, |(before, _)| before);
    // An excerpt of a JSON log may keep its escapes without the string around them.
    let is_escaped = text.contains("\\\"") || text.contains("\\u00");
    let text = if is_escaped { unescaped(text) } else { text.into() };
    if text.len() > "\"level\":".len() && !is_source_code(&text) {
        each(&Passage { text: &text, ..*whole });
    }
}

/// The key in lower case, if a text ends in `"key":` or `key=`.
fn key_before(text: &str) -> Option<String> {
    let named = text.strip_suffix('=').or_else(|| text.trim_end().strip_suffix("\":"))?;
    let key = named.rsplit(|it: char| !it.is_alphanumeric() && it != '_').next()?;
    Some(key.to_ascii_lowercase())
}

fn string_length(rest: &str) -> usize {
    let mut is_escaped = false;
    let ends = |byte: u8| {
        let ends = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        ends
    };
    rest.bytes().position(ends).unwrap_or(rest.len())
}

fn object_length(rest: &str) -> usize {
    let mut depth = 1;
    let ends = |byte: u8| {
        depth += i32::from(byte == b'{') - i32::from(byte == b'}');
        depth == 0
    };
    rest.bytes().position(ends).unwrap_or(rest.len())
}

fn unescaped(text: &str) -> Cow<'_, str> {
    if !text.contains('\\') {
        return text.into();
    }
    let roughly = |_| text.replace("\\\"", "\"").replace("\\u003e", ">").replace("\\u0027", "'");
    serde_json::from_str::<String>(&format!("\"{text}\"")).unwrap_or_else(roughly).into()
}

/// A server quotes the name of a client between the id of its connection and the message.
fn without_client_name(line: &str) -> &str {
    match line.split_once(" - cid:") {
        Some((_, rest)) if rest.contains(" - \"") => {
            rest.rsplit_once("\" - ").map_or("", |(_, message)| message)
        }
        _ => line,
    }
}

fn is_excluded(line: &str) -> bool {
    let is_row = line.starts_with(['│', '|']) && line.matches(['│', '|']).count() > 4;
    let label = line.split_once(':').map_or("", |(label, _)| label);
    // A ticket may have the heading "Description:" or "Subject:" before its error.
    let is_chosen = label.starts_with(char::is_lowercase)
        && CHOSEN.contains(&label)
        && label != "client"
        && label != "request"
        || ["Name", "Client Name", "Payload", "Data"].contains(&label);
    is_row
        || is_chosen
        || ["MSG_PAYLOAD", "[TRC]", "CONNECT {"].iter().any(|it| line.contains(it))
        || has_free_arguments(line)
}

fn is_source_code(text: &str) -> bool {
    // Prose may begin with the same words, but it is longer and ends differently.
    let looks_like_code = text.ends_with([';', '{', ':'])
        || text.contains(" = ")
        || text.contains("(\"")
        || text.split(' ').nth(3).is_none();
    let is_statement = STATEMENTS.iter().any(|it| text.starts_with(it)) && looks_like_code;
    let is_import = text.starts_with("from ") && text.contains(" import ");
    let is_frame = text.starts_with("at ") && text.contains('(') && !text.contains(": ");
    (is_statement
        || is_import
        || is_frame
        || text.starts_with("//")
        || EXPRESSIONS.iter().any(|it| text.contains(it)))
        && !is_tool_error(text)
}
