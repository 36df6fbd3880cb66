//! Rebuilds an error about the server configuration from its place, its option and the server's own words.
//!
//! The server prints values in many ways: quoted, bare, and as whole structs without field names. So nothing is
//! searched for here. A part of the error is kept only if it is known to be harmless, which also holds for the errors
//! of future releases.

use std::sync::LazyLock;

use regex::bytes::Regex;

use super::words::is_error_word;
use super::{Content, REDACTED, compiled, hide, quotable};

/// How such an error begins within another message.
pub(super) const START: &str = r"config reload not supported|variable reference (?:cycle )?for '|Parse error on line \d|Failed to reload server configuration: |[\w-]\.(?:conf|config|cfg):\d+:\d+: ";

/// Most bytes of an error that are looked at. The rest is hidden.
const MAX_ERROR: usize = 1_024;

/// The types of the fields in [`PHRASES`]. A `{value}` is hidden, and all others are kept.
const FIELDS: [(&str, &str); 9] = [
    ("{value}", "(.*)"),
    ("{number}", r"\d+"),
    // An option as the configuration spells it, perhaps wrongly, and as the server's structs do.
    ("{option}", r"[a-z][a-z_]{0,39}"),
    ("{member}", r"[A-Z][A-Za-z\d]*"),
    ("{name}", r#""[^"\s:=]*""#),
    ("{path}", r#"(?:(?:[.~]*/|[A-Z]:\\)[^:"'=+]*|[^\s:"'=]+\.[a-z]{2,6})"#),
    ("{address}", r"(?:\d+\.\d+\.\d+\.\d+|localhost|\[[\da-f:]+\]):\d{1,5}\b"),
    ("{duration}", r"(?:\d{1,3}(?:\.\d+)?(?:h|ms|m|s))+\b"),
    (
        "{type}",
        r"(?:string|bool|int64|float64|time\.Time|<nil>|(?:\[\]|map\[string\])?interface \{\})",
    ),
];

/// Parts of errors with typed fields, from opts.go, reload.go, conf/ and the validation of options. Of those that
/// match at one place, the first counts.
const PHRASES: &[&str] = &[
    r"[^\s:=]+:{number}:{number}: ",
    r"{path}:{number}:{number}[:)]",
    r"{path}: config has no",
    r"(?:open|read|stat|mkdir) {path}: ",
    r"include file '{path}'",
    r"on line {number}(?:: ')?",
    // A refused reload.
    r"supported for {member}:",
    r#"field "{member}": old={value}, new={value}"#,
    r"old={value}, new={value}",
    r"old={value}",
    // An unquoted password that begins with `$` cannot be told from the name of a variable.
    r"reference for '{value}' on line {number} can not be found",
    r"reference for '{value}' on line {number} could not be parsed: {value}",
    r"reference (?:cycle )?for {value}",
    // What stood in the place of something else.
    r"(?:got|type|array|is|not):? {type}(?:,|$)",
    r"interface \{\}",
    r"(?:got|found) '{value}' instead\.'?",
    r"got:? {value}",
    r"(?:wrong type:|weight of|escape character|valid seed:) {value}",
    r"fetch <{value}>: (?:\d{3} )?",
    // Names and limits.
    r#"(?:[Ff]ield|field name|flag) "{option}"(?:'s)?"#,
    r"(?:[Aa]ccount|user|no_auth_user:|gateway|[Ss]ubject|import|export|mapping for)[ =]{name}",
    r"{name} (?:account not defined|is a Reserved Account)",
    r"Account Entry: [\w$-]+$",
    r"(?:max_payload|max_pending|\w+_replicas|HTTPs?) \({number}\)",
    r"{address}",
    r"{duration}",
    // Words of the server that look like values.
    r#"host:port,|account_public_key:account_jwt|URL\("url"\)|\[FULL\|CACHE\]|\[-c, --config\]"#,
    r"FIPS-140|\$HOME\b|'\\x'|'1m'|\[\d\.\.{number}\]|between \d and {number}|\d/\d:",
];

/// What is left between the phrases: a quoted text, a list or a struct, a word, or one sign.
const TOKEN: &str = r#"^(?:\[REDACTED\]|"(?:[^"\\]|\\.)*"|'[^']*'|["'][.)]?$|\[(?:"(?:[^"\\]|\\.)*" ?)*\]|(?:map|&)?["'\[{].*|[^\s(),:;=]+(?:[(,:;]+[^\s)]+)?|.)"#;

/// Where an error about the configuration begins in a message.
pub(super) fn start(message: &str) -> Option<usize> {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| compiled(START));
    PATTERN.find(message.as_bytes()).map(|found| found.start())
}

pub(super) fn rebuilt(error: &str) -> String {
    let (mut rest, beyond) = error.split_at(error.floor_char_boundary(MAX_ERROR));
    let mut result = String::new();
    while !rest.is_empty() {
        let length = add_phrase(rest, &mut result).unwrap_or_else(|| add_token(rest, &mut result));
        rest = rest.get(length..).unwrap_or_default();
    }
    if !beyond.is_empty() {
        add_hidden(&mut result);
    }
    // A seed in the place of a path or a name has the right type.
    quotable(Content::Name, &result).into_owned()
}

/// Adds the phrase that a text begins with, if there is one, and returns its length.
fn add_phrase(text: &str, result: &mut String) -> Option<usize> {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| {
        let phrases = format!("^(?:{})", PHRASES.join("|"));
        compiled(&FIELDS.iter().fold(phrases, |all, (field, pattern)| all.replace(field, pattern)))
    });
    let found = PATTERN.captures(text.as_bytes())?;
    let phrase = text.get(..found[0].len())?;
    let values = found.iter().skip(1).flatten().map(|value| value.range());
    result.push_str(&hide(phrase, values.collect()));
    Some(phrase.len())
}

/// Adds or hides the token that a text begins with, and returns its length.
fn add_token(text: &str, result: &mut String) -> usize {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| compiled(TOKEN));
    let token = PATTERN.find(text.as_bytes()).and_then(|it| text.get(..it.end())).unwrap_or(text);
    let inner = token.trim_matches(['"', '\'', '`', '.', ')']);
    let is_short = inner.len() <= 1 || inner.parse::<i8>().is_ok();
    if is_short || (is_error_word(inner) && !result.ends_with('=')) {
        result.push_str(token);
    } else {
        add_hidden(result);
    }
    token.len()
}

/// One mark stands for all hidden words in a row.
fn add_hidden(result: &mut String) {
    if result.trim_end().ends_with(REDACTED) {
        result.truncate(result.trim_end().len());
    } else {
        result.push_str(REDACTED);
    }
}
