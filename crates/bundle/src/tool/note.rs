//! Notes that people add to a line of an output, such as `<-- here`.

/// These begin a note wherever they stand.
const ARROWS: [&str; 9] = ["<-", "<=", "<—", "<–", "←", "⟵", "⇐", "⬅", "👈"];

/// These begin a note only at the start of a word.
const MARKS: [&str; 8] = ["# ", "//", "/* ", "(!", "!!", "-- ", "-> ", "^^"];

/// A line, a value or a cell without the note at its end.
pub(super) fn without_note(text: &str) -> &str {
    let begins_note = |&(at, c): &(usize, char)| {
        if c.is_ascii_alphanumeric() || c == ' ' {
            return false;
        }
        let (before, rest) = text.split_at(at);
        // `#here` may follow a value. In place of one, or within a list, it is a name or a subject.
        let is_comment = || {
            rest.strip_prefix('#').is_some_and(|word| word.starts_with(char::is_alphabetic))
                && !before.trim_end().ends_with([':', ','])
        };
        // `<<redacted>>` stands for a value.
        let points = || rest.starts_with("<<") && !rest.chars().take(32).any(|c| c == '>');
        ARROWS.iter().any(|arrow| rest.starts_with(arrow))
            || before.ends_with(char::is_whitespace)
                && (MARKS.iter().any(|mark| rest.starts_with(mark)) || is_comment() || points())
    };
    text.char_indices().find(begins_note).map_or(text, |(at, _)| text[..at].trim_end())
}
