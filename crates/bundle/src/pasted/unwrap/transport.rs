//! Undoes encodings that a text was stored in: quoted-printable mail, Docker's log files and Markdown's backslashes.

use nats_hindsight_snapshot::json::Cursor;

use super::{change_lines, lines};
use crate::encoding::decode;
use crate::pasted::text::holds;
use crate::reading::JOINED_LINE;

const HEADER: &str = "Content-Transfer-Encoding: ";

/// `──`, which shows the encoding of a body that was copied without its headers.
const ENCODED_BORDER: &str = "=E2=94=80=E2=94=80";

/// Decodes a saved mail from the header that names the encoding. The breaks of joined lines follow them.
pub(super) fn quoted_printable(text: &str) -> Option<String> {
    let is_header = |at: &usize| {
        let name = at.checked_sub(HEADER.len()).and_then(|start| text.get(start..*at));
        name.is_some_and(|name| name.eq_ignore_ascii_case(HEADER))
    };
    let start = ["quoted-printable", "Quoted-Printable", "QUOTED-PRINTABLE"]
        .iter()
        .filter_map(|name| memchr::memmem::find_iter(text.as_bytes(), name).find(is_header))
        .min()
        .or_else(|| holds(text, ENCODED_BORDER).then_some(0))?;
    let (mut bytes, mut owed) = (text.as_bytes()[..start].to_vec(), 0);
    for line in lines(&text[start..]) {
        let joined = line.strip_suffix("=\n");
        let mut parts = joined.unwrap_or(line).split('=');
        bytes.extend(parts.next().unwrap_or_default().bytes());
        for part in parts {
            let byte = part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
            bytes.push(byte.map_or(b'=', |byte| if byte == b'\n' { b' ' } else { byte }));
            bytes.extend(part.bytes().skip(if byte.is_some() { 2 } else { 0 }));
        }
        if joined.is_some() {
            owed += 1;
        } else {
            bytes.extend(JOINED_LINE.repeat(std::mem::take(&mut owed)).bytes());
        }
    }
    Some(decode(&bytes).text.into_owned())
}

/// Replaces each record of Docker's `json-file` log with the line that it holds.
pub(super) fn docker_records(text: &str) -> Option<String> {
    text.starts_with("{\"log\":").then_some(())?;
    change_lines(text, |line| {
        let logged = Cursor::new(line.strip_prefix("{\"log\":")?).text()?;
        Some(logged.trim_end_matches(['\n', '\r']).replace('\n', " ").into())
    })
}

/// Removes the backslashes that an export to Markdown puts before punctuation. JSON has none of these escapes.
pub(super) fn markdown_escapes(text: &str) -> Option<String> {
    holds(text, "\\_").then_some(())?;
    change_lines(text, |line| {
        line.contains('\\').then_some(())?;
        let (mut plain, mut characters) = (String::with_capacity(line.len()), line.chars());
        while let Some(character) = characters.next() {
            let escaped = if character == '\\' { characters.next() } else { None };
            if !escaped.is_some_and(|escaped| "_[]{}*<>$#-.".contains(escaped)) {
                plain.push(character);
            }
            plain.extend(escaped);
        }
        Some(plain.into())
    })
}
