//! Errors in a configuration file, with the line they are in.

use std::fmt;
use std::ops::Range;

use nats_hindsight_analyzer::plain;

use crate::lookalike;

/// Most levels of tables and arrays. The parser has this limit, and we only name it.
const LEVELS: usize = 80;

/// A mistake in a configuration file.
#[derive(Clone, Debug)]
pub struct ConfigError {
    path: String,
    line: usize,
    why: String,
    /// The line, and marks below the mistake.
    excerpt: [String; 2],
}

impl std::error::Error for ConfigError {}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.path, self.line, self.why)
    }
}

impl ConfigError {
    /// An error about a part of the text.
    pub(crate) fn new(path: &str, text: &str, span: Range<usize>, why: String) -> Self {
        let at = text.floor_char_boundary(span.start);
        let from = text[..at].rfind('\n').map_or(0, |newline| newline + 1);
        let to = text[at..].find('\n').map_or(text.len(), |newline| at + newline);
        let end = text.ceil_char_boundary(span.end.clamp(at, to));
        let why = match lookalike::cause(&text[at..end]) {
            Some(cause) => format!("{why}; {cause}"),
            None => why,
        };
        let marked = plain::width(&text[at..end]).max(1);
        Self {
            path: path.to_owned(),
            line: text[..at].matches('\n').count() + 1,
            why,
            excerpt: [
                plain::shown(text[from..to].trim_end_matches('\r')),
                format!("{}{}", " ".repeat(plain::width(&text[from..at])), "^".repeat(marked)),
            ],
        }
    }

    /// An error of the parser.
    pub(crate) fn of_toml(path: &str, text: &str, error: &toml::de::Error) -> Self {
        let span = error.span().unwrap_or(0..0);
        let span = lookalike::in_syntax(text, span.start).unwrap_or(span);
        let why = if ["cannot recurse", "recursion limit"]
            .iter()
            .any(|words| error.message().starts_with(words))
        {
            format!("this is nested deeper than the limit of {LEVELS} levels")
        } else {
            error.message().replace('\n', "; ")
        };
        Self::new(path, text, span, why)
    }

    /// The line with marks below the mistake, for a terminal. The text is escaped.
    pub fn excerpt(&self) -> String {
        let number = self.line.to_string();
        let margin = " ".repeat(number.len());
        let [line, mark] = &self.excerpt;
        format!("{margin} |\n{number} | {line}\n{margin} | {mark}")
    }
}
