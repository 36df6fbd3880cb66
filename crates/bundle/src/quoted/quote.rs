//! Decides whether a passage has an error, and keeps only its words. The rest of a line can hold anything.

use nats_hindsight_messages::{Catalogue, Field, Match, Setting};
use nats_hindsight_snapshot::secrets::{Content, REDACTED, is_error_word, nats_error, quotable};

use super::Quote;
use super::marker::{self, Code, Kind, Marker};
use super::passage::Passage;

/// Most bytes between two parts of one error.
const MAX_GAP: usize = 250;

/// Most characters that are quoted of an error that the catalogue lacks.
const MAX_UNKNOWN: usize = 200;

pub(super) fn find(passage: &Passage<'_>, catalogue: &Catalogue) -> Option<Quote> {
    let lower = passage.text.to_ascii_lowercase();
    if marker::find(passage.text, &lower, passage.is_error).is_none()
        && !is_about_nats(passage.text)
        && !marker::is_complaint(&lower)
        && marker::code(&lower).is_none()
        && catalogue.search(passage.text, Setting::Anywhere).is_empty()
    {
        return None;
    }
    // A secret may be recognized only by the text around it, so the gate comes before the cut.
    let text = &*quotable(Content::Text, passage.text);
    let lower = text.to_ascii_lowercase();
    let (marker, mut code) = (marker::find(text, &lower, passage.is_error), marker::code(&lower));
    let matches = messages(text, marker.as_ref(), code.as_ref(), catalogue);
    let certain = marker.as_ref().filter(|it| matches!(it.kind, Kind::Tool | Kind::Library));
    code.take_if(|code| !is_api_code(code, certain, &matches, text));
    let mut quote = words(text, &matches);
    match (matches.last(), certain) {
        // The tool may wrap an unknown cause in known words.
        (Some(last), Some(Marker { kind: Kind::Tool, .. })) if code.is_none() => {
            let rest = &text[last.range.end..];
            if rest.starts_with(": ") || quote.ends_with(": ") {
                quote += &shortened(rest.split('`').next().unwrap_or_default());
            }
        }
        (Some(_), _) => {}
        (None, Some(marker)) => quote = unknown(text, marker),
        (None, None) => quote = format!("err_code={}", code.as_ref()?.value),
    }
    Some(Quote { text: quote, code: code.map(|it| it.value), ..Quote::default() })
}

/// The error of a reply, all of which a server wrote.
pub(super) fn of_reply(description: &str, code: Option<u16>, catalogue: &Catalogue) -> Quote {
    let matches = catalogue.search(description, Setting::Nats);
    let text =
        if matches.is_empty() { shortened(description) } else { words(description, &matches) };
    Quote { text, code, ..Quote::default() }
}

fn is_api_code(code: &Code, marker: Option<&Marker>, matches: &[Match<'_>], text: &str) -> bool {
    let at = code.range.start;
    let is_value = matches.iter().flat_map(|it| &it.values).any(|it| it.range.contains(&at))
        || text[..at].ends_with("connection [");
    let is_marked = marker.is_some_and(|it| it.range.start < at)
        || matches.iter().any(|it| it.range.start < at);
    code.is_named || is_marked && !is_value
}

/// The distinctive messages of a text, and the everyday ones that continue them, a marker or a code.
fn messages<'c>(
    text: &str,
    marker: Option<&Marker>,
    code: Option<&Code>,
    catalogue: &'c Catalogue,
) -> Vec<Match<'c>> {
    let distinctive = catalogue.search(text, Setting::Anywhere);
    let is_complaint = marker::is_complaint(&text.to_ascii_lowercase());
    let mut kept: Vec<Match<'c>> = Vec::new();
    for found in catalogue.search(text, Setting::Nats) {
        let range = &found.range;
        let is_distinctive =
            distinctive.iter().any(|it| it.range.start < range.end && range.start < it.range.end);
        let follows = |end: usize| continues(text, end, &found);
        let is_marked = marker.is_some_and(|it| {
            it.range.start < range.end
                && match it.kind {
                    Kind::Tool => !text[it.range.start..range.end].contains('`'),
                    Kind::Library | Kind::Mention => follows(it.range.end),
                    Kind::Label => range.start <= it.range.end && follows(it.range.end),
                }
        });
        let has_code = code.is_some_and(|it| {
            found.entry.codes.contains(&it.value)
                || it.is_named && it.range.end <= range.start && follows(it.range.end)
                || found.entry.family.starts_with("api") && it.range.start == range.end + 2
        });
        let counts = is_distinctive
            || is_marked
            || has_code
            || is_about_nats(text)
                && (stands_out(text, &found) || is_machine_text(&text[range.clone()]))
            || is_complaint && stands_out(text, &found)
            || kept.last().is_some_and(|it| follows(it.range.end));
        if counts && !is_identifier(text, &found) && !is_asked_about(text, &found) {
            kept.push(found);
        }
    }
    kept
}

/// Whether a message continues the error that ends at a position, as a wrapped error does after a colon.
fn continues(text: &str, end: usize, found: &Match<'_>) -> bool {
    let gap = text.get(end..found.range.start).unwrap_or_default();
    let is_joined = gap.trim_matches([' ', ',', '-', '\'', '(', '[']).is_empty()
        || [":", "description=", "err=", "error="]
            .iter()
            .any(|it| gap.trim_end_matches([' ', '\'', '"']).ends_with(it));
    let is_key = text[found.range.end..].starts_with(['=', '_']);
    is_joined && !is_key && gap.len() <= MAX_GAP && !gap.contains(". ") && !gap.contains('`')
}

/// Whether a message of several words stands alone in quotes, or any message before an address with the port of NATS.
fn stands_out(text: &str, found: &Match<'_>) -> bool {
    let (before, after) = (&text[..found.range.start], &text[found.range.end..]);
    let is_quoted = before.ends_with(['"', '`']) && after.starts_with(['"', '`']);
    is_quoted && text[found.range.clone()].split(' ').count() > 2
        || after.split_whitespace().next().is_some_and(|it| it.ends_with(":4222"))
        || before.ends_with(": ") && after.contains(" 4222")
}

/// Whether prose makes a statement about NATS.
fn is_about_nats(text: &str) -> bool {
    text.contains("NATS")
        && !text.contains('?')
        && text.split([' ', '.', ',']).any(|word| word == "NATS")
}

/// Whether words are those of a Go package, which nobody writes in a sentence of their own.
fn is_machine_text(words: &str) -> bool {
    ["context deadline", "x509: ", "tls: ", "certificate signed by", "i/o timeout"]
        .iter()
        .any(|it| words.starts_with(it))
}

/// Whether the words are those of a question, as in "Is JetStream not enabled by default?".
fn is_asked_about(text: &str, found: &Match<'_>) -> bool {
    let before = text[..found.range.start].split_whitespace().next_back().unwrap_or_default();
    ["Is", "Are", "Does"].contains(&before) && text[found.range.end..].contains('?')
}

/// Whether source code uses the name of an exception as a type or a value.
fn is_identifier(text: &str, found: &Match<'_>) -> bool {
    let after = &text[found.range.end..];
    let is_member = after.strip_prefix('.').is_some_and(|it| it.starts_with(char::is_alphabetic));
    let is_used = is_member
        || after.starts_with([';', '>'])
        || after.starts_with(" =")
        || [",", "):"].contains(&after)
        || after.ends_with('{') && !after.starts_with(':');
    is_used && !text[found.range.clone()].contains(' ')
}

/// The fixed words and the typed values of some messages.
fn words(text: &str, matches: &[Match<'_>]) -> String {
    let mut quote = String::new();
    for found in matches {
        // An exception and its message often are two forms of one entry.
        let alike = matches.iter().filter(|it| it.entry.name == found.entry.name);
        if alike.max_by_key(|it| it.values.len()).is_some_and(|best| best.range != found.range) {
            continue;
        }
        if !quote.is_empty() && !quote.ends_with(' ') {
            quote += ": ";
        }
        let mut at = found.range.start;
        for value in &found.values {
            if matches!(value.field, Field::Error | Field::Hidden) && !value.range.is_empty() {
                quote.extend([&text[at..value.range.start], "…"]);
                at = value.range.end;
            }
        }
        quote += &text[at..found.range.end];
    }
    quote
}

/// Nothing marks the end of a library's error, so it ends with the words that errors of NATS are known to use.
fn unknown(text: &str, marker: &Marker) -> String {
    if marker.kind == Kind::Tool {
        let error = match nats_error(text) {
            REDACTED => &text[marker.range.start..],
            error => error,
        };
        return shortened(error.split('`').next().unwrap_or_default());
    }
    let rest = &text[marker.range.end..];
    let known = rest
        .split_inclusive(' ')
        .take_while(|it| is_error_word(it.trim_end_matches([' ', ',', ':'])));
    let end = marker.range.end + known.map(str::len).sum::<usize>();
    shortened(&text[marker.range.start..end]) + if end < text.len() { "…" } else { "" }
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(MAX_UNKNOWN) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
