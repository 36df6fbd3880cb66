//! Restores the numbers of JSON that another program wrote again with other types: `2097152.0`, `2.097152e6` or
//! `"2097152"`. The decoder would take each of them for an unknown value.

use std::borrow::Cow;
use std::ops::Range;

/// Most bytes of a key or a number that is looked at.
const MAX_WORD: usize = 40;

/// Keys that never have text in a reply, besides those that [`is_counter`] knows by a part of their name.
const COUNTERS: [&str; 17] = [
    "memory",
    "storage",
    "reserved_memory",
    "reserved_storage",
    "bytes",
    "messages",
    "msgs",
    "mem",
    "slow_consumers",
    "connections",
    "subscriptions",
    "pending",
    "lag",
    "active",
    "cluster_size",
    "consumer_count",
    "status_code",
];

/// The last words of keys whose text may consist of digits.
const TEXTS: [&str; 39] = [
    "name",
    "id",
    "sid",
    "acc",
    "account",
    "user",
    "cluster",
    "gateway",
    "domain",
    "leader",
    "peer",
    "group",
    "qgroup",
    "queue",
    "stream",
    "consumer",
    "subject",
    "prefix",
    "tag",
    "description",
    "error",
    "reason",
    "version",
    "ver",
    "commit",
    "go",
    "lang",
    "host",
    "ip",
    "dir",
    "digest",
    "key",
    "token",
    "to",
    "src",
    "dest",
    "sub",
    "client",
    "filter",
];

/// A value, and what a server would have written in its place.
struct Change<'a> {
    place: Range<usize>,
    value: Cow<'a, str>,
    was_text: bool,
}

/// Text becomes a number only if a counter shows that the program quoted numbers.
pub(in crate::pasted) fn restore(text: &str) -> Option<String> {
    let (mut has_number, mut quotes_numbers) = (false, false);
    for (key, change) in changes(text) {
        has_number |= !change.was_text;
        quotes_numbers |= change.was_text && is_counter(key);
    }
    (has_number || quotes_numbers).then_some(())?;
    let (mut restored, mut copied) = (String::with_capacity(text.len()), 0);
    for (key, change) in changes(text) {
        if !change.was_text || (quotes_numbers && !is_text(key)) {
            restored.extend([&text[copied..change.place.start], &change.value]);
            copied = change.place.end;
        }
    }
    Some(restored + &text[copied..])
}

fn is_counter(key: &str) -> bool {
    COUNTERS.contains(&key)
        || ["num_", "max_", "total_"].iter().any(|start| key.starts_with(start))
        || ["_seq", "_bytes", "_msgs"].iter().any(|end| key.ends_with(end))
}

fn is_text(key: &str) -> bool {
    let last = key.rsplit('_').next().unwrap_or(key);
    !is_counter(key)
        && !matches!(key, "streams_leader" | "consumers_leader")
        && TEXTS.contains(&last)
}

/// The values that may have been retyped, with their keys. Users choose the keys of `metadata`, and all its values
/// are text.
fn changes(text: &str) -> impl Iterator<Item = (&str, Change<'_>)> {
    let mut passed = 0;
    memchr::memchr_iter(b':', text.as_bytes()).filter_map(move |colon| {
        let before = text[..colon].strip_suffix('"').filter(|_| colon >= passed)?;
        let value = text[colon + 1..].trim_ascii_start();
        let start = text.len() - value.len();
        if value.starts_with('{') && before.ends_with("\"metadata") {
            passed = value.find('}').map_or(text.len(), |end| start + end);
        }
        let change = change(value, start)?;
        let is_name = |byte: &u8| byte.is_ascii_alphanumeric() || b"_/".contains(byte);
        let length = before.bytes().rev().take(MAX_WORD).take_while(is_name).count();
        let (before, key) = before.split_at(before.len() - length);
        (length > 0 && before.ends_with('"')).then_some((key, change))
    })
}

/// The change to the value at the start of a text, which stands at a position.
fn change(text: &str, start: usize) -> Option<Change<'_>> {
    let quoted = text.strip_prefix('"');
    let inner = quoted.unwrap_or(text);
    let is_numeric = |byte: &u8| matches!(byte, b'0'..=b'9' | b'.' | b'-' | b'+' | b'e' | b'E');
    let (word, rest) = inner.split_at(inner.bytes().take(MAX_WORD).take_while(is_numeric).count());
    if quoted.is_some() {
        let flag = ["true", "false"].into_iter().find(|flag| inner.starts_with(flag));
        let word = flag.unwrap_or(word);
        inner[word.len()..].starts_with('"').then_some(())?;
        let is_value = flag.is_some() || word.parse::<serde_json::Number>().is_ok();
        let value = is_value.then(|| whole(word).unwrap_or(word.into()))?;
        return Some(Change { place: start..start + word.len() + 2, value, was_text: true });
    }
    rest.starts_with([',', '}', ' ', '\n', '\r']).then_some(())?;
    Some(Change { place: start..start + word.len(), value: whole(word)?, was_text: false })
}

/// The digits of a whole number that is written with a point or an exponent.
fn whole(number: &str) -> Option<Cow<'_, str>> {
    number.bytes().any(|byte| matches!(byte, b'.' | b'e' | b'E')).then_some(())?;
    let value = number.parse::<serde_json::Number>().ok()?.as_f64()?;
    if let Some((digits, zeros)) = number.split_once('.')
        && zeros.bytes().all(|byte| byte == b'0')
        && (digits.parse::<u64>().is_ok() || digits.parse::<i64>().is_ok())
    {
        return Some(digits.into());
    }
    // "No limit" is the greatest `u64`, which a float rounds up.
    let is_whole = value.fract() == 0.0 && (i64::MIN as f64..=u64::MAX as f64).contains(&value);
    let is_greatest = value >= u64::MAX as f64;
    is_whole.then(|| if is_greatest { u64::MAX.to_string() } else { format!("{value:.0}") }.into())
}
