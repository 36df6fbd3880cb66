//! Searching and counting in large texts.

/// The number of line breaks in a text.
pub(super) fn breaks(text: &str) -> u32 {
    u32::try_from(memchr::memchr_iter(b'\n', text.as_bytes()).count()).unwrap_or(u32::MAX)
}

/// Whether a text contains another. On large texts this is faster than `str::contains`.
pub(super) fn holds(text: &str, part: &str) -> bool {
    memchr::memmem::find(text.as_bytes(), part.as_bytes()).is_some()
}

/// What follows a pattern at the start of a text. In the pattern, `9` stands for any digit.
pub(super) fn behind<'a>(text: &'a str, pattern: &str) -> Option<&'a str> {
    let fits =
        |(byte, wanted): (u8, u8)| byte == wanted || (wanted == b'9' && byte.is_ascii_digit());
    text.bytes().zip(pattern.bytes()).all(fits).then(|| text.get(pattern.len()..))?
}
