//! Removes from a message what no output may quote.

use std::borrow::Cow;

/// Most bytes of a message that are kept.
const MAX_QUOTED: usize = 300;

/// Most bytes of the form of a line that the catalogue does not know.
const MAX_FORM: usize = 160;

const MASK: &str = "[REDACTED]";

/// What follows these words came from a client, or is a secret.
const SECRET_FROM: [&str; 2] = ["proto=", "Token \""];

/// A message without the credentials in URLs, tokens and the bytes that a client sent.
pub(super) fn masked(message: &str) -> Cow<'_, str> {
    if memchr::memchr3(b'@', b'=', b'"', message.as_bytes()).is_none() {
        return message.into();
    }
    let secret =
        SECRET_FROM.iter().filter_map(|words| Some(message.find(words)? + words.len())).min();
    let mut message =
        secret.map_or(Cow::Borrowed(message), |at| [&message[..at], MASK].concat().into());
    if message.contains('@') {
        message =
            message.split_inclusive([' ', ',']).map(without_credentials).collect::<String>().into();
    }
    message
}

/// `nats://user:password@host`, `nats://token@host` and `user:password@host`. A password may contain an `@` itself.
fn without_credentials(word: &str) -> Cow<'_, str> {
    let Some((before, host)) = word.rsplit_once('@') else { return word.into() };
    let start = before.len() - before.trim_start_matches(['"', '\'', '(', '[']).len();
    // The server writes the user of a connection as `ACCOUNT/user:NAME`, and names are often mail addresses.
    let is_login = before.contains("/user:") || before.starts_with("user:");
    match before.find("://") {
        Some(at) => format!("{}{MASK}@{host}", &before[..at + 3]).into(),
        None if before.contains(':') && !is_login => {
            format!("{}{MASK}@{host}", &before[..start]).into()
        }
        None => word.into(),
    }
}

/// The part of a text that may be kept.
pub(super) fn cut(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_QUOTED)]
}

/// Writes a message without its numbers and quoted parts, so that lines that differ only in these are equal.
pub(super) fn form(message: &str, into: &mut String) {
    into.clear();
    let (mut rest, mut is_in_word) = (message, false);
    while let Some(next) = rest.chars().next().filter(|_| into.len() < MAX_FORM) {
        rest = &rest[next.len_utf8()..];
        if next == '"' || (next == '\'' && !is_in_word) {
            into.extend([next, '…', next]);
            let mut is_escaped = false;
            let end = rest.find(|c| {
                let is_end = c == next && !is_escaped;
                is_escaped = c == '\\' && !is_escaped;
                is_end
            });
            rest = end.map_or("", |end| &rest[end + 1..]);
        } else if next.is_ascii_digit() {
            into.push('#');
            rest = rest.trim_start_matches(|c: char| c.is_ascii_digit());
        } else {
            into.push(next);
        }
        is_in_word = next.is_alphanumeric();
    }
}

#[cfg(test)]
mod tests {
    use super::{form, masked};

    #[test]
    fn no_secret_is_left() {
        for message in [
            "Error trying to connect to route: nats://ruser:s3cret@10.0.0.1:6222",
            r#"remote "tls://s3cret@hub:7422" failed"#,
            "routes [nats://a:s3cret@h1,nats://a:p@s3cret@h2]",
            "dial ruser:s3cret@host",
            "Client parser ERROR, state=0, i=0: proto='\"CONNECT s3cret\"...'",
            r#"authentication error - Token "s3cret""#,
        ] {
            assert!(!masked(message).contains("s3cret"), "{}", masked(message));
        }
        let user = r#"authentication error - User "pay@example.com""#;
        assert_eq!(masked(user), user);
    }

    #[test]
    fn a_form_has_no_numbers_and_no_quoted_parts() {
        let mut text = String::new();
        form(r#"Can't load 'A > B' at 12.5: "a \" b" twice"#, &mut text);
        assert_eq!(text, r#"Can't load '…' at #.#: "…" twice"#);
    }
}
