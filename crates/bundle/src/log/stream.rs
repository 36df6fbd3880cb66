//! Decodes a stream of text, and cuts it into lines.

use std::io::{self, Read};

use encoding_rs::UTF_8;
use encoding_rs_io::DecodeReaderBytesBuilder;

use crate::encoding;

/// Most bytes of a line that are read. The rest of it is skipped.
pub const MAX_LINE: usize = 64 << 10;

/// Bytes that are read at a time. They should stay in the cache of the processor.
const BUFFER: usize = 4 * MAX_LINE;

/// A stream as UTF-8 without a byte order mark. `head` has its first bytes, which show whether it is UTF-16.
pub fn decoded<R: Read>(head: &[u8], source: R) -> impl Read + use<R> {
    let wide = Some(encoding::of(head).0).filter(|encoding| *encoding != UTF_8);
    DecodeReaderBytesBuilder::new().encoding(wide).utf8_passthru(true).strip_bom(true).build(source)
}

/// Calls `each` with every line, without its line break. If the source fails, the lines before that still count.
pub(super) fn each_line(source: &mut dyn Read, mut each: impl FnMut(&[u8])) -> io::Result<()> {
    let mut buffer = vec![0; BUFFER];
    let (mut filled, mut is_skipping) = (0, false);
    let mut deliver = |line: &[u8]| {
        let line = &line[..line.len().min(MAX_LINE)];
        each(line.strip_suffix(b"\r").unwrap_or(line));
    };
    loop {
        let count = match source.read(&mut buffer[filled..]) {
            Ok(0) => break,
            Ok(count) => count,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(error),
        };
        let mut start = 0;
        for end in memchr::memchr_iter(b'\n', &buffer[filled..filled + count]) {
            if !std::mem::take(&mut is_skipping) {
                deliver(&buffer[start..filled + end]);
            }
            start = filled + end + 1;
        }
        filled += count;
        if !is_skipping && filled - start > MAX_LINE {
            deliver(&buffer[start..filled]);
            is_skipping = true;
        }
        if is_skipping {
            start = filled;
        }
        buffer.copy_within(start..filled, 0);
        filled -= start;
    }
    if filled > 0 {
        deliver(&buffer[..filled]);
    }
    Ok(())
}

/// A line without the sequences that colour it on a terminal.
pub(crate) fn without_colours(line: &[u8]) -> Vec<u8> {
    let mut parts = line.split(|byte| *byte == 0x1b);
    let mut plain = parts.next().unwrap_or_default().to_vec();
    for part in parts {
        let end = part.iter().position(u8::is_ascii_alphabetic).filter(|_| part.starts_with(b"["));
        plain.extend_from_slice(end.map_or(part, |end| &part[end + 1..]));
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::{MAX_LINE, each_line, without_colours};

    #[test]
    fn the_rest_of_a_long_line_is_no_line() {
        let text = format!("one\r\n{}\ntwo", "x".repeat(9 * MAX_LINE));
        let mut lengths = Vec::new();
        each_line(&mut text.as_bytes(), |line| lengths.push(line.len())).unwrap();
        assert_eq!(lengths, [3, MAX_LINE, 3]);
    }

    #[test]
    fn colours_are_removed() {
        assert_eq!(without_colours(b"[\x1b[0;93mWRN\x1b[0m] text\x1b"), b"[WRN] text");
    }
}
