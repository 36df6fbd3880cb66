//! The gate that text from an input passes before anything quotes it.
//!
//! | module | does |
//! |---|---|
//! | `fields` | lists the fields and options whose values are credentials |
//! | `replies` | replaces the values of these fields in a reply, for the collector and for saved replies |
//! | `patterns`, `urls` | find credentials in any text |
//! | `configuration` | rebuilds an error about the server configuration without its values |
//! | `client_errors` | finds the NATS error in a line of an application |
//! | `words` | knows the words that the server's errors are made of |
//!
//! The time is linear in the length of a text, which its reader limits. Pass a text before shortening it: a credential
//! may be recognised only by what follows it.

mod client_errors;
mod configuration;
mod fields;
mod patterns;
mod replies;
#[cfg(test)]
mod tests;
mod urls;
mod words;

use std::borrow::Cow;
use std::ops::Range;

use regex::bytes::{Regex, RegexBuilder};

pub use client_errors::{TOOL_OPENINGS, nats_error};
pub use fields::{ACCOUNT_SECRETS, CONNECTION_SECRETS, PROCESS_SECRETS, Secretive, USER_SECRETS};
pub use replies::{UserKey, saved_reply, saved_user, scrub};
pub use words::is_error_word;

/// Replaces a credential.
pub const REDACTED: &str = "[REDACTED]";

/// What a text can hold. That decides how much of it may be quoted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Content {
    /// A name or a path. It loses only what is unmistakable: keys, JWTs and the login of a URL.
    Name,
    /// Any message. It also loses the values of fields, flags and variables that are named like credentials.
    #[default]
    Text,
    /// A message with a URL from the configuration, which also loses its whole query.
    Url,
    /// A message that quotes what a client sent. It ends where the quote begins.
    Protocol,
    /// An error about the server configuration. It keeps the option, the place and the server's own words.
    Configuration,
}

/// A text without its secrets. It is borrowed if it has none.
pub fn quotable(content: Content, text: &str) -> Cow<'_, str> {
    let result = match content {
        Content::Name if patterns::may_have_key_or_url(text) => {
            hide(text, patterns::keys(text).chain(urls::logins(text)).collect())
        }
        Content::Text if patterns::may_have_secret(text) => masked(text),
        Content::Name | Content::Text => return text.into(),
        Content::Url => {
            let text = masked(text);
            hide(&text, urls::queries(&text).collect())
        }
        Content::Protocol => match text.split_once(['"', '\'']) {
            Some((before, _)) => masked(&[before, REDACTED].concat()),
            None => return quotable(Content::Text, text),
        },
        Content::Configuration => configuration::rebuilt(text),
    };
    if result == text { text.into() } else { result.into() }
}

/// The value of an entry of metadata without its secrets.
pub fn quotable_metadata<'a>(key: &str, value: &'a str) -> Cow<'a, str> {
    if fields::names_credential(key) && !words::is_switch(value) {
        return REDACTED.to_owned().into();
    }
    quotable(Content::Text, value)
}

/// Any message may pass on an error about the configuration, as the reply to `nats server config reload` does.
fn masked(text: &str) -> String {
    let (text, error) = text.split_at(configuration::start(text).unwrap_or(text.len()));
    let secrets = patterns::keys(text).chain(urls::logins(text)).chain(patterns::values(text));
    hide(text, secrets.collect()) + &configuration::rebuilt(error)
}

/// Replaces parts of a text, which may overlap.
fn hide(text: &str, mut parts: Vec<Range<usize>>) -> String {
    parts.retain(|part| !part.is_empty());
    parts.sort_unstable_by_key(|part| part.start);
    let (mut result, mut copied) = (String::new(), 0);
    for part in parts {
        if let Some(before) = text.get(copied..text.floor_char_boundary(part.start)) {
            result.extend([before, REDACTED]);
        }
        copied = copied.max(text.ceil_char_boundary(part.end));
    }
    result + &text[copied..]
}

fn unescaped_quotes(text: &str) -> impl Iterator<Item = usize> {
    text.match_indices('"').map(|(at, _)| at).filter(|at| !text[..*at].ends_with('\\'))
}

/// Classes such as `\w` are ASCII, which keeps a pattern quick to compile and to run.
#[expect(clippy::expect_used, reason = "the patterns are constants, and the tests use each one")]
fn compiled(pattern: &str) -> Regex {
    let mut builder = RegexBuilder::new(pattern);
    builder.unicode(false).dot_matches_new_line(true).build().expect("a valid pattern")
}
