//! Decodes text files as editors and shells save them: UTF-8 or UTF-16, with or without a byte order mark,
//! or a Windows code page.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use nats_hindsight_snapshot::json::utf8;

/// Bytes at the start of a file that show whether it is UTF-16 without a byte order mark.
const SAMPLE: usize = 512;

/// Bytes in a row that show a change of encoding in files that were joined.
const RUN: usize = 14;

/// The upper halves of the OEM code pages, which `encoding_rs` does not have.
pub(crate) const CP437: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
    └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";
pub(crate) const CP850: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐\
    └┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{ad}±‗¾¶§÷¸°¨·¹³²■\u{a0}";

/// A decoded file.
#[derive(Clone, Debug)]
pub struct Decoded<'a> {
    /// The text, without a byte order mark at its start.
    pub text: Cow<'a, str>,
    /// The first line, counted from 1, whose bytes are valid in no Unicode encoding. Such bytes are read as
    /// Windows-1252, or as code page 850 if they show the borders of a table. Either is a guess: the file does not
    /// name its code page.
    pub guessed_at: Option<usize>,
}

/// Decodes a text file. This never fails, so a caller that may get binary data checks [`is_text`] first.
pub fn decode(bytes: &[u8]) -> Decoded<'_> {
    let (encoding, mark) = of(bytes);
    let mut rest = &bytes[mark..];
    if encoding == UTF_16BE {
        return Decoded { text: encoding.decode_without_bom_handling(rest).0, guessed_at: None };
    }
    // PowerShell's `>>` appends UTF-16 to any file, and other programs append UTF-8.
    let mut decoded = Decoded { text: Cow::Borrowed(""), guessed_at: None };
    let mut is_wide = encoding == UTF_16LE;
    while !rest.is_empty() {
        let part;
        (part, rest) = rest.split_at(if is_wide { wide_length(rest) } else { narrow_length(rest) });
        if is_wide {
            decoded.push(UTF_16LE.decode_with_bom_removal(part).0);
        } else {
            decoded.push_narrow(part);
        }
        is_wide = !is_wide;
    }
    decoded
}

impl<'a> Decoded<'a> {
    fn push(&mut self, text: Cow<'a, str>) {
        if self.text.is_empty() {
            self.text = text;
        } else {
            self.text.to_mut().push_str(&text);
        }
    }

    fn push_narrow(&mut self, bytes: &'a [u8]) {
        if let Some(text) = utf8(bytes) {
            return self.push(text.into());
        }
        if is_oem(bytes) {
            return self.push_oem(bytes);
        }
        // Files that were joined may mix encodings, so the valid parts stay UTF-8.
        let text = self.text.to_mut();
        for chunk in bytes.utf8_chunks() {
            text.push_str(chunk.valid());
            if !chunk.invalid().is_empty() {
                self.guessed_at.get_or_insert_with(|| text.matches('\n').count() + 1);
                text.push_str(&WINDOWS_1252.decode_without_bom_handling(chunk.invalid()).0);
            }
        }
    }

    /// Decides line by line, because pairs of border characters such as `─┤` happen to be valid UTF-8.
    fn push_oem(&mut self, bytes: &[u8]) {
        let page: Vec<char> = ('\0'..='\x7f').chain(CP850.chars()).collect();
        let text = self.text.to_mut();
        for line in bytes.split_inclusive(|byte| *byte == b'\n') {
            if let Some(line) = utf8(line) {
                text.push_str(line);
            } else {
                self.guessed_at.get_or_insert_with(|| text.matches('\n').count() + 1);
                text.extend(line.iter().map(|byte| page[usize::from(*byte)]));
            }
        }
    }
}

/// Whether bytes have `────`, ` │ ` or a number of `µs` as a Windows console encodes them. Code pages 437 and 850
/// agree on these and on the common accented letters.
pub(crate) fn is_oem(bytes: &[u8]) -> bool {
    let find = |sign: &'static [u8]| memchr::memmem::find_iter(bytes, sign);
    find(b"\xc4\xc4\xc4\xc4").next().is_some()
        || find(b" \xb3 ").nth(1).is_some()
        || find(b"\xe6s").any(|at| bytes[..at].last().is_some_and(u8::is_ascii_digit))
}

/// Whether bytes begin with ASCII text in one byte for each character.
fn is_narrow(bytes: &[u8]) -> bool {
    bytes.get(..RUN).is_some_and(|run| run.iter().copied().all(is_ascii_text))
}

fn is_ascii_text(byte: u8) -> bool {
    byte.is_ascii_graphic() || byte.is_ascii_whitespace()
}

/// The number of bytes before UTF-16 begins, with its mark or with ASCII characters.
fn narrow_length(bytes: &[u8]) -> usize {
    let is_wide = |at: &usize| {
        let units = bytes.get(*at..at + RUN).map(|run| run.as_chunks::<2>().0);
        units.is_some_and(|units| units.iter().all(|[low, high]| is_ascii_text(*low) && *high == 0))
    };
    let mut starts = memchr::memchr_iter(0, bytes).filter_map(|zero| zero.checked_sub(1));
    starts
        .find(is_wide)
        .map_or(bytes.len(), |at| bytes[..at].strip_suffix(b"\xff\xfe").map_or(at, <[u8]>::len))
}

/// The number of bytes before UTF-8 follows the end of a line or of a reply. In other places, text in an East Asian
/// script could look like it.
fn wide_length(bytes: &[u8]) -> usize {
    let ends = memchr::memchr2_iter(b'\n', b'}', bytes)
        .filter(|at| at % 2 == 0 && bytes.get(at + 1) == Some(&0));
    let is_next = |end: &usize| {
        is_narrow(bytes[*end..].strip_prefix(b"\xef\xbb\xbf").unwrap_or(&bytes[*end..]))
    };
    ends.map(|at| at + 2).find(is_next).unwrap_or(bytes.len())
}

/// Whether the first bytes of a file are text in one of the encodings that [`decode`] reads.
pub fn is_text(head: &[u8]) -> bool {
    let head = &head[..head.len().min(SAMPLE)];
    let is_binary = |c: &char| c.is_control() && !"\t\n\r\x07\x08\x0c\x1b".contains(*c);
    let text = decode(head).text;
    // Terminal captures hold a few other control characters.
    text.chars().filter(is_binary).count() * 32 <= text.chars().count()
}

/// The encoding that a file begins in, and the length of its byte order mark.
pub(crate) fn of(bytes: &[u8]) -> (&'static Encoding, usize) {
    Encoding::for_bom(bytes).unwrap_or_else(|| (unmarked(bytes), 0))
}

/// The encoding of a file without a byte order mark. In UTF-16, every second byte of ASCII text is zero.
fn unmarked(bytes: &[u8]) -> &'static Encoding {
    if is_narrow(bytes) {
        return UTF_8;
    }
    let units = bytes[..bytes.len().min(SAMPLE)].as_chunks::<2>().0;
    let many = |is: fn(&&[u8; 2]) -> bool| units.iter().filter(is).count() * 8 > units.len();
    match (many(|unit| unit[0] != 0 && unit[1] == 0), many(|unit| unit[0] == 0 && unit[1] != 0)) {
        (true, false) => UTF_16LE,
        (false, true) => UTF_16BE,
        _ => UTF_8,
    }
}
