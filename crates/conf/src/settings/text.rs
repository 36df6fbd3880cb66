//! Decides what a string stands for, and whether it may leave the reader.

use std::net::Ipv6Addr;

const MAX_BYTES: usize = 255;
const BLANKS: [&str; 9] = [
    "redacted",
    "removed",
    "hidden",
    "masked",
    "omitted",
    "censored",
    "snip",
    "placeholder",
    "scrubbed",
];
const LOGIN_KEYS: [&str; 8] =
    ["pass", "password", "token", "user", "username", "key", "nkey", "seed"];

/// Whether the sender blanked the text or a part of it, or a template fills it in.
pub(super) fn is_placeholder(text: &str) -> bool {
    // `${secret://name}` and `${vault.path}` are no variables, but references that another program resolves.
    let reference = text.strip_prefix("${").and_then(|it| it.strip_suffix('}'));
    if reference
        .is_some_and(|it| it.contains(['/', '.']) && !it.contains(['}', '$']) && !it.contains(":-"))
    {
        return true;
    }
    let lower = text.to_ascii_lowercase();
    let has_pair = |open: &str, close: &str| {
        text.split_once(open).is_some_and(|(_, rest)| rest.contains(close))
    };
    let is_inside =
        |mark: &str| text.len() > 2 * mark.len() && text.starts_with(mark) && text.ends_with(mark);
    ["***", "...", "…", "•••", "redacted", "xxxxx", "x.x.x"].iter().any(|it| lower.contains(it))
        || lower.split(|it: char| !it.is_alphanumeric()).any(|it| matches!(it, "xxx" | "xxxx"))
        || BLANKS.contains(&lower.trim_matches(|it: char| !it.is_alphanumeric()))
        || has_pair("{{", "}}")
        || has_pair("{%", "%}")
        || has_pair("<", ">")
        || ["__", "%", "@", "?", "#"].into_iter().any(is_inside)
}

/// Subjects have wildcards, and functions such as `{{wildcard(1)}}`.
pub(super) fn is_placeholder_subject(text: &str) -> bool {
    is_placeholder(text) && !(text.contains("{{") && text.contains('('))
}

fn is_name_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

/// Whether the text contains `$NAME`, `${NAME}` or `$(NAME)`.
pub(super) fn has_variable(text: &str) -> bool {
    text.split('$').skip(1).any(|rest| {
        let name = rest
            .trim_start_matches(['{', '('])
            .split(|it| !is_name_character(it))
            .next()
            .unwrap_or_default();
        name.starts_with(|it: char| !it.is_ascii_digit()) && !matches!(name, "SYS" | "G")
    })
}

/// Whether a secret is nothing but a variable. Passwords such as `pa$SWORD` and `$ecret` are not.
pub(super) fn is_variable(text: &str) -> bool {
    let Some(name) = text.strip_prefix('$') else { return false };
    let is_bracketed = name.starts_with(['{', '(']) && name.ends_with(['}', ')']);
    let is_conventional = name == name.to_ascii_uppercase()
        || (name == name.to_ascii_lowercase() && name.contains('_'))
        || LOGIN_KEYS.contains(&name);
    has_variable(text) && (is_bracketed || (is_conventional && name.chars().all(is_name_character)))
}

/// Whether a name, path or subject shows no sign of other settings that a missing quote has pulled into it.
pub(super) fn may_leave(text: &str) -> bool {
    let mut words = text.split([' ', ':', ',', '{']);
    words.next_back();
    text.len() <= MAX_BYTES
        && !text.contains(|it: char| it.is_control() || "\"'@=;#".contains(it))
        && ![": ", "://", " //", " -"].iter().any(|it| text.contains(it))
        && !words.any(|word| LOGIN_KEYS.iter().any(|it| it.eq_ignore_ascii_case(word)))
}

pub(super) fn may_leave_as_name(text: &str) -> bool {
    may_leave(text) && !text.contains([',', '{', '}'])
}

/// A host name or IP address, without brackets.
pub(super) fn host(text: &str) -> Option<&str> {
    let bare = text.strip_prefix('[').and_then(|it| it.strip_suffix(']')).unwrap_or(text);
    let is_name = (1..=MAX_BYTES).contains(&text.len())
        && text.chars().all(|it| is_name_character(it) || it == '.' || it == '-');
    (is_name || bare.parse::<Ipv6Addr>().is_ok()).then_some(bare)
}

/// The bytes of a store limit such as `"10G"`.
pub(super) fn size(text: &str) -> Option<i64> {
    if text.is_empty() {
        return Some(0);
    }
    [('K', 10), ('M', 20), ('G', 30), ('T', 40)].into_iter().find_map(|(unit, shift)| {
        Some(text.strip_suffix(unit)?.parse::<i64>().ok()?.saturating_mul(1 << shift))
    })
}

/// The nanoseconds of a duration in Go's notation.
pub(super) fn duration(text: &str) -> Option<i64> {
    let mut rest = text.strip_prefix(['-', '+']).unwrap_or(text);
    if rest == "0" {
        return Some(0);
    }
    let is_numeric = |it: char| it.is_ascii_digit() || it == '.';
    let mut total = 0_i64;
    loop {
        let (number, tail) = rest.split_at(rest.find(|it| !is_numeric(it))?);
        let (unit, tail) = tail.split_at(tail.find(is_numeric).unwrap_or(tail.len()));
        let seconds = match unit {
            "ns" => 1e-9,
            "us" | "\u{b5}s" | "\u{3bc}s" => 1e-6,
            "ms" => 1e-3,
            "s" => 1.0,
            "m" => 60.0,
            "h" => 3600.0,
            _ => return None,
        };
        total = total.checked_add(nanoseconds(number.parse::<f64>().ok()? * seconds))?;
        if tail.is_empty() {
            return Some(if text.starts_with('-') { -total } else { total });
        }
        rest = tail;
    }
}

#[expect(clippy::cast_possible_truncation, reason = "the cast saturates")]
pub(super) fn nanoseconds(seconds: f64) -> i64 {
    (seconds * 1e9).round() as i64
}

/// Decodes the `%XX` in the user name or password of a URL, if the server accepts all its characters.
pub(super) fn unescape(text: &str) -> Option<Vec<u8>> {
    let mut bytes = text.bytes();
    let mut decoded = Vec::new();
    while let Some(byte) = bytes.next() {
        if byte == b'%' {
            let mut digit = || char::from(bytes.next()?).to_digit(16);
            decoded.push(u8::try_from(digit()? * 16 + digit()?).ok()?);
        } else if byte.is_ascii_alphanumeric() || b"-._:~!$&'()*+,;=@".contains(&byte) {
            decoded.push(byte);
        } else {
            return None;
        }
    }
    Some(decoded)
}
