//! The signs that NATS wrote a part of a line. Behind one, everyday words such as "timeout" count as an error.

use std::ops::Range;

use nats_hindsight_snapshot::secrets::TOOL_OPENINGS;

const TOOL: [&str; 3] = ["nats: error: ", "nats.exe: error: ", "Unexpected NATS error"];

const ERROR_WORDS: [&str; 10] = [
    "error",
    "erro ",
    "err]",
    "err=",
    "fail",
    "fatal",
    "panic",
    "exception",
    "could not",
    "unable to",
];

/// Most words between the name of NATS and the colon, as in `NATS connection failed:`.
const MAX_WORDS: usize = 2;

pub(super) struct Marker {
    pub(super) range: Range<usize>,
    pub(super) kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// The `nats` tool wrote the rest of the line.
    Tool,
    /// An error of a client library follows, whether its words are known or not.
    Library,
    /// It may also be a label, so only a known message directly behind it counts.
    Label,
    /// An application says that something to do with NATS failed.
    Mention,
}

/// Whether the `nats` tool printed a line as an error.
pub(crate) fn is_tool_error(text: &str) -> bool {
    of_tool(text).is_some()
}

fn has_error_word(lower: &str) -> bool {
    ERROR_WORDS.iter().any(|word| lower.contains(word))
}

/// Whether a line says that something to do with NATS failed, in whatever order.
pub(super) fn is_complaint(lower: &str) -> bool {
    [" nats ", "jetstream", " js.", ":4222", "port 4222", "port = 4222"]
        .iter()
        .any(|it| lower.contains(it))
        && has_error_word(lower)
}

/// `is_error` says that the text is the error field of a structured log.
pub(super) fn find(text: &str, lower: &str, is_error: bool) -> Option<Marker> {
    if let Some(range) = of_tool(text) {
        return Some(Marker { range, kind: Kind::Tool });
    }
    if !["nats", "jetstream", ":4222", "-err "].iter().any(|name| lower.contains(name)) {
        return None;
    }
    if let Some(range) = exception(text, lower).or_else(|| position(text, "-ERR '")) {
        return Some(Marker { range, kind: Kind::Library });
    }
    if let Some(range) = position(text, "nats: ")
        && !text[..range.start].ends_with(char::is_alphanumeric)
    {
        let before = &lower[..range.start];
        let is_wrapped =
            before.trim_end().ends_with([':', '=', '"', '`']) && has_error_word(before);
        let is_message = text[range.end..]
            .split(' ')
            .take(2)
            .filter(|it| it.starts_with(char::is_alphabetic))
            .count()
            == 2;
        let kind = match (is_message && (is_error || is_wrapped), has_error_word(before)) {
            // In "failed to connect to nats: ...", the name belongs to the application's sentence.
            (true, _) if !before.trim_end().ends_with(char::is_alphabetic) => Kind::Library,
            (_, true) => Kind::Mention,
            _ => Kind::Label,
        };
        return Some(Marker { range, kind });
    }
    let range = mention(lower)?;
    (is_error || has_error_word(&lower[..range.end]) || lower[range.clone()].starts_with(':'))
        .then_some(Marker { range, kind: Kind::Mention })
}

fn position(text: &str, part: &str) -> Option<Range<usize>> {
    // `contains` is much faster than `find`, and nearly all lines lack the part.
    if !text.contains(part) {
        return None;
    }
    text.find(part).map(|at| at..at + part.len())
}

fn of_tool(text: &str) -> Option<Range<usize>> {
    TOOL.iter().chain(&TOOL_OPENINGS).find_map(|opening| position(text, opening))
}

/// The class of an exception of a client library, where a message follows it.
fn exception(text: &str, lower: &str) -> Option<Range<usize>> {
    text.match_indices(": ").chain(text.match_indices(" \"")).find_map(|(end, _)| {
        let start =
            text[..end].trim_end_matches(|it: char| it.is_ascii_alphanumeric() || it == '.').len();
        let is_ours =
            ["nats", "io.nats.", "jetstream"].iter().any(|it| lower[start..end].starts_with(it));
        let is_class = ["Error", "Exception"].iter().any(|it| text[start..end].ends_with(it));
        (is_ours && is_class).then_some(start..end + 2)
    })
}

fn mention(lower: &str) -> Option<Range<usize>> {
    let named = ["nats", "jetstream"].iter().find_map(|name| {
        let range = position(lower, name)?;
        let (between, _) = lower[range.end..].split_once(": ")?;
        let is_word = (range.start == 0 || lower[..range.start].ends_with(' '))
            && (between.is_empty() || between.starts_with(' '));
        (is_word && between.split_whitespace().count() <= MAX_WORDS)
            .then_some(range.start..range.end + between.len() + 2)
    });
    named.or_else(|| position(lower, ":4222: "))
}

/// A number that may be an error code of the JetStream API.
pub(super) struct Code {
    pub(super) value: u16,
    pub(super) range: Range<usize>,
    /// Whether the words before it say so. Otherwise it only stands in brackets.
    pub(super) is_named: bool,
}

pub(super) fn code(lower: &str) -> Option<Code> {
    const NAMES: [&str; 6] = ["error", "code", "fails with", "failed with", "get", "returns"];
    const TOPICS: [&str; 5] = ["nats", "jetstream", " stream", " consumer", " bucket"];
    // Windows numbers its socket errors in the same range.
    if !lower.contains("10")
        || ["socket", "os error", "winerror"].iter().any(|it| lower.contains(it))
    {
        return None;
    }
    let has_topic = TOPICS.iter().any(|it| lower.contains(it));
    let is_error =
        has_error_word(lower) || lower.contains("description") || lower.contains("err_code=");
    lower.rmatch_indices("10").find_map(|(at, _)| {
        let range = at..at + 5;
        let value =
            lower.get(range.clone())?.parse().ok().filter(|it| (10_002..10_400).contains(it))?;
        let (before, after) = (&lower[..at], &lower[range.end..]);
        if after.starts_with(char::is_alphanumeric) {
            return None;
        }
        let in_brackets = (before.ends_with(" (") || before.ends_with(" ["))
            && after.starts_with([')', ']'])
            && !after.starts_with("]:");
        let label = before.trim_end_matches([' ', '=', ':', '(', '[', '`', '\'']);
        // A level and a process id look alike: `ERROR [10047] consumer stopped`.
        let follows_words =
            label.rsplit(' ').nth(1).is_some_and(|it| it.ends_with(char::is_alphabetic));
        let names = if in_brackets { &NAMES[..] } else { &NAMES[..2] };
        let is_named = label.ends_with("err_code") && is_error
            || has_topic
                && (follows_words || label.ends_with("code"))
                && names.iter().any(|it| label.ends_with(it));
        (is_named || in_brackets).then_some(Code { value, range, is_named })
    })
}
