//! The words that the server's errors are made of. They tell a sentence from a value.

use std::collections::BTreeSet;
use std::sync::LazyLock;

static WORDS: LazyLock<BTreeSet<&str>> = LazyLock::new(|| {
    let lines = include_str!("words.txt").lines().filter(|line| !line.starts_with('#'));
    lines.flat_map(str::split_whitespace).collect()
});

/// The words of a name such as `max_payload`, `map/struct` or `LeafNode`.
pub(super) fn parts(name: &str) -> impl Iterator<Item = &str> {
    name.split(['_', '-', '.', '/', '\'']).flat_map(|part| {
        let words =
            part.as_bytes().chunk_by(|a, b| !(a.is_ascii_lowercase() && b.is_ascii_uppercase()));
        words.filter_map(|word| str::from_utf8(word).ok())
    })
}

/// Whether the options and errors of the server have this word, or all the words of this name.
pub fn is_error_word(word: &str) -> bool {
    let is_listed = |word: &str| WORDS.contains(word.to_ascii_lowercase().as_str());
    is_listed(word) || parts(word).all(is_listed)
}

/// Whether a value only says that something is on, off or not set.
pub(super) fn is_switch(value: &str) -> bool {
    let switches = ["", "0", "1", "true", "false", "none", "null", "required", "optional"];
    switches.iter().any(|switch| switch.eq_ignore_ascii_case(value))
}
