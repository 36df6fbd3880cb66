//! Parses JSON whose bytes come from a recording.
//!
//! `serde_json` reads most of it, and says what is wrong with any of it. Long lists, of which most is skipped, are
//! read by a [`Cursor`]. The fuzz target `json` holds the two together.

mod cursor;
mod structs;
mod ways;

use serde::Deserialize;

pub use cursor::{Cursor, Single, ascii_text};
pub use ways::Ways;

/// The bytes as text, if they are UTF-8. Every connection has a `µ` in its round-trip time, and the standard
/// library is quick only on ASCII.
pub fn utf8(bytes: &[u8]) -> Option<&str> {
    simdutf8::basic::from_utf8(bytes).ok()
}

/// Parses a JSON text with a [`Cursor`]. If that fails, `serde_json` may still read it, or says why not.
pub fn parse_sound<'a, T: Deserialize<'a>>(json: &'a [u8]) -> Option<T> {
    let mut cursor = Cursor::new(utf8(json)?);
    cursor.parse().filter(|_| cursor.peek().is_none())
}
