//! The report as JSON, for machines and for `jq`.

use std::io::{self, BufWriter};
use std::mem::take;

use serde::Serialize;
use serde_json::ser::Formatter;

use nats_hindsight_analyzer::plain;

/// Bytes that are written at a time.
const PIECE: usize = 64 << 10;

/// Any part of a report as indented JSON with a line break at its end.
///
/// Keys are in the order of their declaration. Characters that could deceive a terminal or a reader are
/// written as JSON escapes. This does not change the value, and makes the file safe to look at.
pub fn render<T: Serialize>(value: &T) -> String {
    text(value, true)
}

/// The same, written piece by piece: a report may have many megabytes.
pub fn write<T: Serialize>(value: &T, out: &mut dyn io::Write) -> io::Result<()> {
    write_with(value, true, BufWriter::with_capacity(PIECE, out))
}

/// The same on one line.
pub fn line<T: Serialize>(value: &T) -> String {
    text(value, false)
}

fn text<T: Serialize>(value: &T, indents: bool) -> String {
    let mut out = Vec::new();
    // Writing a report to memory cannot fail.
    let _ = write_with(value, indents, &mut out);
    String::from_utf8(out).unwrap_or_default()
}

fn write_with<T: Serialize>(value: &T, indents: bool, mut out: impl io::Write) -> io::Result<()> {
    let formatter = Harmless { indents, ..Harmless::default() };
    value.serialize(&mut serde_json::Serializer::with_formatter(&mut out, formatter))?;
    out.write_all(b"\n")?;
    out.flush()
}

/// JSON in which deceptive characters are escaped.
#[derive(Default)]
struct Harmless {
    indents: bool,
    /// How many objects and lists are open, and whether the innermost has no value yet.
    depth: usize,
    is_empty: bool,
}

impl Harmless {
    fn open<W: ?Sized + io::Write>(&mut self, writer: &mut W, bracket: u8) -> io::Result<()> {
        (self.depth, self.is_empty) = (self.depth + 1, true);
        writer.write_all(&[bracket])
    }

    fn close<W: ?Sized + io::Write>(&mut self, writer: &mut W, bracket: u8) -> io::Result<()> {
        self.depth -= 1;
        if !take(&mut self.is_empty) {
            self.next_line(writer, false)?;
        }
        writer.write_all(&[bracket])
    }

    /// Half of a report is indentation, and `serde_json` writes it two bytes at a time.
    fn next_line<W: ?Sized + io::Write>(&mut self, writer: &mut W, comma: bool) -> io::Result<()> {
        const USUAL: &[u8] = b",\n                              ";
        self.is_empty = false;
        let end = if self.indents { 2 + 2 * self.depth } else { 1 };
        writer.write_all(&USUAL[usize::from(!comma)..end.min(USUAL.len())])?;
        (USUAL.len()..end).try_for_each(|_| writer.write_all(b" "))
    }
}

impl Formatter for Harmless {
    fn write_string_fragment<W: ?Sized + io::Write>(
        &mut self,
        writer: &mut W,
        fragment: &str,
    ) -> io::Result<()> {
        // Without an early end, the processor looks at many bytes at a time.
        if fragment.bytes().fold(true, |all, byte| all & matches!(byte, b' '..=b'~')) {
            return writer.write_all(fragment.as_bytes());
        }
        let mut plain_from = 0;
        for (at, c) in fragment.char_indices().filter(|(_, c)| plain::deceives(*c)) {
            writer.write_all(&fragment.as_bytes()[plain_from..at])?;
            for unit in c.encode_utf16(&mut [0; 2]) {
                write!(writer, "\\u{unit:04x}")?;
            }
            plain_from = at + c.len_utf8();
        }
        writer.write_all(&fragment.as_bytes()[plain_from..])
    }

    fn begin_array<W: ?Sized + io::Write>(&mut self, writer: &mut W) -> io::Result<()> {
        self.open(writer, b'[')
    }

    fn end_array<W: ?Sized + io::Write>(&mut self, writer: &mut W) -> io::Result<()> {
        self.close(writer, b']')
    }

    fn begin_array_value<W: ?Sized + io::Write>(
        &mut self,
        writer: &mut W,
        first: bool,
    ) -> io::Result<()> {
        self.next_line(writer, !first)
    }

    fn begin_object<W: ?Sized + io::Write>(&mut self, writer: &mut W) -> io::Result<()> {
        self.open(writer, b'{')
    }

    fn end_object<W: ?Sized + io::Write>(&mut self, writer: &mut W) -> io::Result<()> {
        self.close(writer, b'}')
    }

    fn begin_object_key<W: ?Sized + io::Write>(
        &mut self,
        writer: &mut W,
        first: bool,
    ) -> io::Result<()> {
        self.next_line(writer, !first)
    }

    fn begin_object_value<W: ?Sized + io::Write>(&mut self, writer: &mut W) -> io::Result<()> {
        if self.indents { writer.write_all(b": ") } else { writer.write_all(b":") }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    #[test]
    fn the_layout_is_that_of_serde_json() {
        let value = (0..12).fold(json!([]), |inner, at| json!({ "a": [at, inner, {}], "b": [[]] }));
        assert_eq!(super::render(&value), format!("{value:#}\n"));
        assert_eq!(super::line(&value), format!("{value}\n"));
    }

    #[test]
    fn hostile_text_is_escaped_and_means_the_same() {
        let value =
            json!({ "\u{9b}k": ["\u{202e}gnp", "a\nb\u{7f}\u{1b}[2J", "\u{e0041}", "注文"] });
        let text = super::render(&value);
        assert!(
            !text.chars().any(|c| c != '\n' && nats_hindsight_analyzer::plain::deceives(c)),
            "{text}"
        );
        assert!(text.contains("注文") && text.ends_with("}\n"));
        assert_eq!(serde_json::from_str::<Value>(&text).unwrap(), value);
    }
}
