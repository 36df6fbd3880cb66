//! Finds credentials in any text, by their shape or by the words in front of them.

use std::ops::Range;
use std::sync::LazyLock;

use memchr::memmem;
use regex::bytes::{Captures, Regex};

use super::fields::{name_pattern, names_credential};
use super::words::{is_error_word, is_switch};
use super::{REDACTED, compiled, configuration};

/// Credentials that their shape gives away.
const KEYS: [&str; 7] = [
    // An nkey seed, also one that was cut off. Public keys have 56 characters.
    r"\bS[UAONCX]A[A-Z2-7]{24,}",
    r"S[UAO][A-Z2-7]{55,}",
    // A JWT with its signature.
    r"eyJ[\w-]{8,}\.[\w-]+\.[\w-]+",
    r"-----BEGIN [A-Z ]*(?:PRIVATE KEY|SEED).*",
    // A file as a context of the `nats` tool embeds it, and `-----BEGIN` as Kubernetes stores it.
    r"data:;base64,[\w+/=-]+",
    r"LS0tLS1CRUdJT[\w+/=-]*",
    // A bcrypt hash.
    r"\$2[abxy]\$\d\d\$[\w./]+",
];

static KEY: LazyLock<Regex> = LazyLock::new(|| compiled(&KEYS.join("|")));

/// The shortest text that is searched for one of [`KEYS`].
const SHORTEST_KEY: usize = 16;

/// Words that a secret follows. It is the group of each pattern.
const INTRODUCED: [&str; 10] = [
    // What a client sent: parser.go.
    r#"(?:proto=|\(snip: |Parse Error: )(\\*['"].*)"#,
    // Servers up to 2.11.1 may name a client by its token.
    r#"(?:Token|(?i:password|invalid token)) \\*"((?:[^"\\]|\\.)*)"#,
    // Go's net/url quotes a URL that it cannot parse, and then the offending part.
    r#"parse \\*"(?:[\w+-]+://)((?:[^"\\]|\\.)*)"#,
    r#"invalid (?:port|URL escape) \\*"([:%](?:[^"\\]|\\.)*)"#,
    // The `nats` tool takes the value of `--creds`, `--nkey` or `--tlskey` for a path, whatever it is.
    r"\bopen ([^\s/\\.]+): (?:no such file|file name too long)",
    r"path '([^/\\.']+)' does not exist",
    // It takes a token as `--user` too.
    r#"(?:--user[= ]|NATS_USER=)("[^"]*"|'[^']*'|[^\s"`]+)"#,
    r#"[?&](?i:key|code|auth)=([^\s"&]{6,})"#,
    r"\b(?:Bearer|Basic) ([A-Za-z][a-z]*[A-Z\d_+/=][\w+/=.~-]{4,}|\d[\w+/=.~-]{7,})",
    r#"(?:hooks\.slack\.com/|/api/webhooks/|\.webhook\.office\.com/)([^\s"]+)"#,
];

/// `user:password@host`, which the `nats` tool accepts without a scheme.
const LOGIN: &str = r#"(?:^|[\s"'(\[,=])([\w.-]+:[^\s"/][^\s"]*)@(sha256:|[\w\[])"#;

/// The value behind a name: in escaped quotes, in quotes, a list or an object, or up to the next space.
const VALUE: &str = r#"^(?:\\+"(.*?)(?:\\+"(?:[\s,;})\]]|$)|$)|"((?:[^"\\]|\\.)*)|b?'((?:[^'\\]|\\.)*)|([\[{].*)|(?<bare>(?:Bearer |Basic )?\S+))"#;

/// The end of a name that may be that of a credential, and what leads to its value.
fn assignment() -> String {
    format!(r#"({})(\\*["']? ?(?:=>|[=:]) *| +)"#, name_pattern())
}

/// A quick test that rules out nearly all names.
pub(super) fn may_have_key_or_url(text: &str) -> bool {
    static URL: LazyLock<memmem::Finder<'_>> = LazyLock::new(|| memmem::Finder::new("://"));
    let text = text.as_bytes();
    URL.find(text).is_some() || (text.len() >= SHORTEST_KEY && KEY.is_match(text))
}

/// A quick test that rules out nearly all messages. Most runs never compile the other patterns.
pub(super) fn may_have_secret(text: &str) -> bool {
    static ANY: LazyLock<Regex> = LazyLock::new(|| {
        let others = [&assignment(), configuration::START, "://|@"];
        compiled(&[&KEYS[..], &INTRODUCED, &others].concat().join("|"))
    });
    let is_word = |word: &str| {
        word.starts_with(char::is_alphabetic)
            && word.bytes().skip(1).all(|it| it.is_ascii_lowercase())
    };
    let is_number = || text.bytes().all(|it| it.is_ascii_digit() || it == b'.');
    !text.split_ascii_whitespace().all(is_word) && !is_number() && ANY.is_match(text.as_bytes())
}

pub(super) fn keys(text: &str) -> impl Iterator<Item = Range<usize>> {
    KEY.find_iter(text.as_bytes()).map(|key| key.range())
}

/// The secrets that the words around them give away.
pub(super) fn values(text: &str) -> impl Iterator<Item = Range<usize>> {
    static AFTER_WORDS: LazyLock<Regex> = LazyLock::new(|| compiled(&INTRODUCED.join("|")));
    static LOGINS: LazyLock<Regex> = LazyLock::new(|| compiled(LOGIN));
    let logins = LOGINS.captures_iter(text.as_bytes()).filter(|found| {
        // The server describes a client as `v1.37.0:go:NAME`, and names are often `program@host`.
        let is_client = matches!(&found[1], [b'v', b'0'..=b'9', b'.', ..]);
        !is_client && !found[1].starts_with(b"mailto:") && &found[2] != b"sha256:"
    });
    let found = AFTER_WORDS.captures_iter(text.as_bytes()).chain(logins);
    found.filter_map(|found| first_group(&found)).chain(assigned(text))
}

fn first_group(found: &Captures<'_>) -> Option<Range<usize>> {
    found.iter().skip(1).flatten().next().map(|group| group.range())
}

/// The values of `password=x`, `"token": "x"`, `--seed x` and the like.
fn assigned(text: &str) -> Vec<Range<usize>> {
    static ASSIGNMENT: LazyLock<Regex> = LazyLock::new(|| compiled(&assignment()));
    let mut values: Vec<Range<usize>> = Vec::new();
    for found in ASSIGNMENT.captures_iter(text.as_bytes()) {
        let Some(sign) = found.get(2).map(|sign| sign.range()) else { continue };
        if values.last().is_some_and(|value| value.end > sign.start) {
            continue;
        }
        let before = &text[..sign.start];
        let outside =
            before.trim_end_matches(|c: char| c.is_ascii_alphanumeric() || "_.-".contains(c));
        let (name, start, sign) = (&before[outside.len()..], sign.end, &text[sign]);
        let is_assignment = if sign.trim().is_empty() {
            name.starts_with('-')
        } else {
            // Not `open /run/token: error`, nor `stream 'APP > TOKEN': error`.
            sign.contains('=')
                || !(outside.ends_with('/') || outside.trim_end_matches('\'').ends_with("> "))
        };
        if is_assignment && names_credential(name) {
            let value = value(&text[start..], sign == ": ");
            values.extend(value.map(|value| start + value.start..start + value.end));
        }
    }
    values
}

/// The secret that a text begins with. Behind a colon, a sentence may go on instead, as in `invalid token: expired`.
fn value(text: &str, may_be_sentence: bool) -> Option<Range<usize>> {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| compiled(VALUE));
    if text.starts_with(REDACTED) {
        return None;
    }
    let found = PATTERN.captures(text.as_bytes())?;
    let range = first_group(&found)?;
    let mut value = text.get(range.clone())?;
    if found.name("bare").is_some() {
        value = value.trim_end_matches(['"', '\'', '`', '\\', ',', ';', ':', '.', ')', '}', '>']);
        if may_be_sentence
            && value.bytes().skip(1).all(|it| it.is_ascii_lowercase())
            && is_error_word(value)
        {
            return None;
        }
    }
    (!is_switch(value)).then_some(range.start..range.start + value.len())
}
