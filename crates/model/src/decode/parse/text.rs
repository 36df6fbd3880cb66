//! Texts and times in replies.

use jiff::Timestamp;
use memchr::{memchr, memrchr};
use nats_hindsight_snapshot::secrets::{Content, quotable};
use smol_str::SmolStr;

/// A copy of a text, unless it is missing or empty.
pub(super) fn owned(text: Option<&impl AsRef<str>>) -> Option<SmolStr> {
    text.map(AsRef::as_ref).filter(|text| !text.is_empty()).map(SmolStr::new)
}

/// The name that a client gave its connection, without secrets.
pub(super) fn client_name(name: Option<&str>) -> Option<SmolStr> {
    owned(name.map(|name| quotable(Content::Name, name)).as_ref())
}

pub(super) fn time(text: Option<&str>) -> Option<Timestamp> {
    text.and_then(crate::time::parse)
}

/// Whether a JSON text holds a string of more than `limit` bytes. Texts that are shorter themselves
/// are not searched.
pub(super) fn holds_longer(json: &[u8], limit: u64) -> bool {
    let limit = usize::try_from(limit).unwrap_or(usize::MAX);
    json.len() > limit && !has_close_quotes(json, limit) && holds_longer_string(json, limit)
}

/// Whether quotes that are not escaped follow each other within `limit` bytes. Then no string is longer. This looks
/// at few bytes.
fn has_close_quotes(json: &[u8], limit: usize) -> bool {
    let mut rest = json;
    while rest.len() > limit {
        let Some(last) = memrchr(b'"', &rest[..=limit]) else { return false };
        if rest[..last].ends_with(b"\\") {
            return false;
        }
        rest = &rest[last + 1..];
    }
    true
}

fn holds_longer_string(json: &[u8], limit: usize) -> bool {
    let mut rest = json;
    while rest.len() > limit {
        let Some(start) = memchr(b'"', rest) else { return false };
        let string = &rest[start + 1..];
        let length = length(string);
        if length > limit {
            return true;
        }
        rest = string.get(length + 1..).unwrap_or(&[]);
    }
    false
}

/// Length of a string up to the quote that ends it.
fn length(string: &[u8]) -> usize {
    let mut escaped = false;
    let ends = |byte: &u8| {
        let ends = *byte == b'"' && !escaped;
        escaped = *byte == b'\\' && !escaped;
        ends
    };
    string.iter().position(ends).unwrap_or(string.len())
}

#[cfg(test)]
mod tests {
    fn longer(json: &str, limit: u64) -> bool {
        super::holds_longer(json.as_bytes(), limit)
    }

    #[test]
    fn only_strings_are_measured() {
        let json = r#"{"name":"abcdef","escaped":"\"\\","numbers":[1,2,3,4,5,6,7,8,9]}"#;
        assert!(longer(json, 6) && !longer(json, 7));
        assert!(!longer("[1111111111111111]", 4));
        assert!(longer("\"without an end", 4));
        // Escaped quotes do not end a string.
        assert!(longer(r#""\"\"\"\"\"\"""#, 10));
        // Without escapes, whole numbers between the strings may be longer than each of them.
        assert!(!longer(r#"["abc",11111111111111,"def"]"#, 5));
        assert!(longer(r#"["abc",11111111111111,"defghi"]"#, 5));
        assert!(longer(r#"["abc","defghi","x"]"#, 5) && !longer(r#"["abc","defghi","x"]"#, 6));
    }
}
