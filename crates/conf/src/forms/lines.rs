//! What a single line looks like. Nothing here fails, because it must also work on texts that the server refuses.

use super::paths;
use crate::settings::{is_key, is_top_level_key};

/// The marks around the expressions of templates.
pub(super) const TEMPLATES: [(&str, &str); 3] = [("{{", "}}"), ("<%", "%>"), ("${", "}")];

/// Most bytes of a placeholder or of an expression of a template.
const MAX_EXPRESSION: usize = 200;

const PUNCTUATION: [char; 8] = ['{', '}', '[', ']', ',', ';', ':', '='];

/// A word, a string with its quotes, or a punctuation mark.
#[derive(Clone, Copy)]
pub(super) struct Token<'a> {
    pub(super) text: &'a str,
    pub(super) start: usize,
    /// Whether it follows a key.
    pub(super) is_value: bool,
}

impl<'a> Token<'a> {
    pub(super) fn is_word(&self) -> bool {
        self.text.len() > 1 || !self.text.starts_with(PUNCTUATION)
    }

    pub(super) fn unquoted(&self) -> &'a str {
        self.text.trim_matches(['"', '\''])
    }

    pub(super) fn nesting(&self) -> isize {
        isize::from(matches!(self.text, "{" | "[")) - isize::from(matches!(self.text, "}" | "]"))
    }
}

/// The tokens before the comment of a line.
pub(super) fn tokens(line: &str) -> Vec<Token<'_>> {
    let (mut tokens, mut rest, mut is_value) = (Vec::new(), line.trim_start(), false);
    while !is_blank_or_comment(rest) {
        let (text, after) = rest.split_at(token_length(rest, is_value));
        let token = Token { text, start: line.len() - rest.len(), is_value };
        is_value = token.is_word() || matches!(text, ":" | "=");
        tokens.push(token);
        rest = after.trim_start();
    }
    tokens
}

fn expression_length(text: &str) -> Option<usize> {
    let (_, close) =
        TEMPLATES.iter().chain(&[("<", ">")]).find(|(open, _)| text.starts_with(open))?;
    text[..text.floor_char_boundary(MAX_EXPRESSION)].find(close).map(|at| at + close.len())
}

fn token_length(text: &str, mut is_value: bool) -> usize {
    let quote = text.chars().next().filter(|c| matches!(c, '"' | '\''));
    let mut skipped = usize::from(quote.is_some());
    for (at, c) in text.char_indices() {
        if at < skipped {
            continue;
        }
        is_value |= at > 0 && text[at..].starts_with("://");
        if (c == '{' || (quote.is_none() && matches!(c, '<' | '$')))
            && let Some(length) = expression_length(&text[at..])
        {
            skipped = at + length;
        } else if quote == Some(c) {
            return at + 1;
        } else if quote == Some('"') && c == '\\' {
            skipped = at + 2;
        } else if quote.is_none()
            && (c.is_whitespace() || PUNCTUATION.contains(&c))
            && !(is_value && at > 0 && matches!(c, ':' | '='))
        {
            return at.max(1);
        }
    }
    text.len()
}

pub(super) fn is_blank_or_comment(line: &str) -> bool {
    let line = line.trim_start();
    line.is_empty() || line.starts_with('#') || line.starts_with("//")
}

pub(super) fn indentation(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '\t']).len()
}

/// Without the `>` of a quoted mail.
pub(super) fn unquoted(mut line: &str) -> &str {
    while let Some(rest) = line.strip_prefix('>') {
        line = rest.strip_prefix(' ').unwrap_or(rest);
    }
    line
}

/// The name with which a line begins, and the rest.
pub(super) fn first_word(line: &str) -> (&str, &str) {
    let line = line.trim_start();
    line.split_at(
        line.bytes().take_while(|c| c.is_ascii_alphanumeric() || b"_-".contains(c)).count(),
    )
}

pub(super) fn is_elision(line: &str) -> bool {
    let inner = line.trim_matches(|c: char| c.is_whitespace() || "#/[]()<>,-".contains(c));
    inner.starts_with("...")
        || inner.starts_with('…')
        || matches!(inner, ".." | "snip" | "omitted" | "truncated")
}

pub(super) fn is_fence(line: &str) -> bool {
    ["```", "~~~", "{code", "{noformat}", "<pre", "</pre"]
        .iter()
        .any(|it| line.trim_start().starts_with(it))
}

/// Whether it is a fence, a rule, a prompt or a line of a log, none of which a configuration has.
pub(super) fn is_boundary(line: &str) -> bool {
    let line = line.trim();
    let first = line.split(' ').next().unwrap_or_default();
    let is_prompt = matches!(
        first,
        "$" | "%" | "❯" | "PS" | "cat" | "EOF" | "==>" | "nats-server" | "nats-server:"
    ) || (first.contains('@')
        && !first.contains(['"', '\'', '='])
        && first.ends_with(['$', '#']));
    let is_log = || {
        ["[INF]", "[WRN]", "[ERR]", "[FTL]", "[DBG]", "[TRC]"].iter().any(|it| line.contains(it))
    };
    !is_blank_or_comment(line)
        && (is_fence(line) || is_prompt || line.starts_with("---") || is_log())
}

/// Whether it begins like a sentence, a heading or an error message.
pub(super) fn is_prose(line: &str) -> bool {
    let (word, rest) = first_word(line);
    if !word.starts_with(char::is_alphabetic) || word.contains('_') {
        return false;
    }
    let tokens = tokens(line);
    if tokens.iter().any(|it| it.nesting() != 0 || it.text == "=") {
        return false;
    }
    let is_capitalised = word.starts_with(char::is_uppercase) && word.ends_with(char::is_lowercase);
    let words = tokens.iter().filter(|it| it.is_word()).count();
    if is_key(word) {
        return words > 3 && !rest.trim_start().starts_with(':');
    }
    words > 2
        || (is_capitalised && !rest.contains('"'))
        || (words == 2 && rest.trim_end().ends_with(':'))
}

/// Whether it may be an entry at the top level of a configuration.
pub(super) fn is_statement(line: &str) -> bool {
    let tokens = tokens(line);
    let texts: Vec<&str> = tokens.iter().map(|it| it.text).collect();
    let (word, _) = first_word(line);
    let is_known =
        || word == "include" || (word.starts_with(char::is_lowercase) && is_top_level_key(word));
    match texts.as_slice() {
        [.., "{" | "["] | ["{" | "}", ..] | [_, "{", ..] | [_, ":" | "=", "{" | "[", ..] => true,
        [_, ":" | "=", _] | [_, ":" | "=", _, "," | ";", ..] => !is_prose(line),
        [_] | [_, _] | [_, _, ";"] | [_, ":" | "=", ":", _] => is_known(),
        _ => false,
    }
}

/// Whether these lines are a key of YAML and the first entry of its block.
pub(super) fn opens_yaml_block(line: &str, next: &str) -> bool {
    let (key, rest) = first_word(line);
    let Some(value) = rest.strip_prefix(':') else { return false };
    let is_entry = indentation(next) > indentation(line)
        && next.contains(':')
        && !next.trim_start().starts_with(['{', '[']);
    !key.is_empty()
        && is_blank_or_comment(value)
        && (is_entry || next.trim_start().starts_with("- "))
}

/// The configuration file that a line names, as `$ cat n1.conf` and `# n1.conf` do.
pub(super) fn named_file(line: &str) -> Option<&str> {
    let words = line.split(|c: char| !c.is_alphanumeric() && !"/\\._-".contains(c));
    let mut names = words.map(|it| it.trim_end_matches('.')).filter(|it| paths::is_conf(it));
    let name = names.next()?;
    (names.next().is_none() && !line.contains("include ")).then_some(name)
}
