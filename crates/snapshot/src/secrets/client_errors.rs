//! Finds the NATS error in a line of an application. The rest of such a line can hold anything, so it is never quoted.

use std::sync::LazyLock;

use regex::bytes::Regex;

use super::words::is_error_word;
use super::{REDACTED, compiled, unescaped_quotes};

/// What the `nats` tool prints without `nats: error:` before it.
pub const TOOL_OPENINGS: [&str; 3] = [
    "Could not obtain account information:",
    "Could not obtain consumer state for",
    "No response from JetStream server",
];

/// An error of the JetStream API as the Go and Python clients print it, up to its description.
const CODE_FIRST: &str = r"(?:nats: (?:API error|\w+Error): )?(?:\bcode=\d{3} )?err_code=\d{5}( description='?)?|(nats: API error: )";

/// The code behind the description, as the `nats` tool and the Java client print it.
const CODE_LAST: &str = r"[(\[]10\d{3}[)\]]";

/// The part of a line that the `nats` tool or a client library wrote. It still has to be masked.
pub fn nats_error(line: &str) -> &str {
    of_tool(line)
        .or_else(|| with_code_first(line))
        .or_else(|| with_code_last(line))
        .unwrap_or(REDACTED)
}

fn of_tool(line: &str) -> Option<&str> {
    if TOOL_OPENINGS.iter().any(|opening| line.starts_with(opening)) {
        return Some(line);
    }
    let start = line.find("nats: error: ").or_else(|| line.find("nats.exe: error: "))?;
    let (before, error) = line.split_at(start);
    // A structured log has it in one field, and other fields follow.
    let is_in_field = unescaped_quotes(before).count() % 2 == 1;
    match unescaped_quotes(error).next() {
        Some(end) if is_in_field => Some(&error[..end]),
        _ => Some(error),
    }
}

/// Nothing marks the end of a description, so it ends with the server's words.
fn with_code_first(line: &str) -> Option<&str> {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| compiled(CODE_FIRST));
    let found = PATTERN.captures(line.as_bytes())?;
    let code = found.get(0)?;
    let mut end = code.end();
    if found.get(1).or(found.get(2)).is_some() {
        let field = line[end..].split(['"', '\\', ';', ')', '}']).next().unwrap_or_default();
        end += known_length(field.split_inclusive(' '));
    }
    Some(line[code.start()..end].trim_end_matches([' ', ',']))
}

fn with_code_last(line: &str) -> Option<&str> {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| compiled(CODE_LAST));
    let code = PATTERN.find_iter(line.as_bytes()).last()?;
    let description = known_length(line[..code.start()].split_inclusive(' ').rev());
    Some(line[code.start() - description..code.end()].trim_start())
}

/// The length of the words up to the first one that no error of the server has.
fn known_length<'a>(words: impl Iterator<Item = &'a str>) -> usize {
    words.take_while(|word| is_error_word(word.trim_end_matches([' ', ',']))).map(str::len).sum()
}
