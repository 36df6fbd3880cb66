//! Decodes text files as editors and shells save them: UTF-8 or UTF-16, with or without a byte order mark,
//! or a Windows code page.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// Bytes at the start of a file that show whether it is UTF-16 without a byte order mark.
const SAMPLE: usize = 512;

/// A decoded file.
#[derive(Clone, Debug)]
pub struct Decoded<'a> {
    /// The text, without a byte order mark at its start.
    pub text: Cow<'a, str>,
    /// The first line, counted from 1, whose bytes are valid in no Unicode encoding. Such bytes are read as
    /// Windows-1252, which is a guess: the file does not name its code page.
    pub guessed_at: Option<usize>,
}

/// Decodes a text file. This never fails, so a caller that may get binary data checks [`is_text`] first.
pub fn decode(bytes: &[u8]) -> Decoded<'_> {
    let (encoding, mark) = Encoding::for_bom(bytes).unwrap_or_else(|| (unmarked(bytes), 0));
    let bytes = &bytes[mark..];
    if encoding != UTF_8 {
        return Decoded { text: encoding.decode_without_bom_handling(bytes).0, guessed_at: None };
    }
    if let Ok(text) = std::str::from_utf8(bytes) {
        return Decoded { text: Cow::Borrowed(text), guessed_at: None };
    }
    // Files that were joined may mix encodings, so the valid parts stay UTF-8.
    let (mut text, mut guessed_at) = (String::with_capacity(bytes.len()), None);
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        if !chunk.invalid().is_empty() {
            guessed_at.get_or_insert_with(|| text.matches('\n').count() + 1);
            text.push_str(&WINDOWS_1252.decode_without_bom_handling(chunk.invalid()).0);
        }
    }
    Decoded { text: Cow::Owned(text), guessed_at }
}

/// Whether the first bytes of a file are text in one of the encodings that [`decode`] reads.
pub fn is_text(head: &[u8]) -> bool {
    let head = &head[..head.len().min(SAMPLE)];
    let is_binary = |c: &char| c.is_control() && !"\t\n\r\x07\x08\x0c\x1b".contains(*c);
    let text = decode(head).text;
    // Terminal captures hold a few other control characters.
    text.chars().filter(is_binary).count() * 32 <= text.chars().count()
}

/// The encoding of a file without a byte order mark. In UTF-16, every second byte of ASCII text is zero.
fn unmarked(bytes: &[u8]) -> &'static Encoding {
    let units = bytes[..bytes.len().min(SAMPLE)].as_chunks::<2>().0;
    let many = |is: fn(&&[u8; 2]) -> bool| units.iter().filter(is).count() * 8 > units.len();
    match (many(|unit| unit[0] != 0 && unit[1] == 0), many(|unit| unit[0] == 0 && unit[1] != 0)) {
        (true, false) => UTF_16LE,
        (false, true) => UTF_16BE,
        _ => UTF_8,
    }
}
