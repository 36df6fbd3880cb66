//! Exports as CSV. The text of a line is in the column that is named for it, or else in the first cell with a header
//! of nats-server.

use csv_core::{ReadRecordResult, Reader, ReaderBuilder};

use super::header::Header;
use super::json::{self, Sink};
use super::record::{Key, Record};
use super::stream::MAX_LINE;

/// Most columns.
const MAX_COLUMNS: usize = 256;

const DELIMITERS: &[u8] = b",;\t";

/// A table that is read line by line. A cell may span lines.
pub(super) struct Table {
    reader: Reader,
    delimiter: u8,
    /// Empty until the names of the columns are read.
    keys: Vec<Key>,
    cells: Vec<u8>,
    ends: Vec<usize>,
    /// How much of these two the current row fills, and its first line.
    filled: (usize, usize),
    first: u64,
}

/// Excel writes this line above a table.
fn is_hint(line: &[u8]) -> bool {
    line.starts_with(b"sep=")
}

impl Table {
    /// The table that a text begins with, if its first line names columns and a later cell has a line of the server.
    pub(super) fn of(head: &[u8]) -> Option<Self> {
        let lines = || head.split(|byte| *byte == b'\n').map(<[u8]>::trim_ascii_end);
        let names = lines().find(|line| !is_hint(line)).filter(|it| Header::find(it).is_none())?;
        let is_table = |delimiter: &u8| {
            let names = String::from_utf8_lossy(names);
            let keys =
                || names.split(char::from(*delimiter)).map(|it| Key::named(it.trim_matches('"')));
            let in_cell = |line| {
                Header::find(line).is_some_and(|(before, ..)| {
                    before.ends_with(&[*delimiter]) || before.ends_with(b"\"")
                })
            };
            let is_prose = names.contains(", ") || names.starts_with('{');
            keys().count() > 1
                && !is_prose
                && (keys().any(|key| key == Key::Text) || lines().nth(1).is_some_and(in_cell))
        };
        DELIMITERS.iter().copied().find(is_table).map(|delimiter| Self {
            reader: ReaderBuilder::new().delimiter(delimiter).build(),
            delimiter,
            keys: Vec::new(),
            cells: vec![0; 2 * MAX_LINE],
            ends: vec![0; MAX_COLUMNS],
            filled: (0, 0),
            first: 0,
        })
    }

    /// The table that begins with this line, if it names a column for the text of a line.
    pub(super) fn below(names: &[u8]) -> Option<Self> {
        memchr::memchr3(b',', b';', b'\t', names)?;
        let mut table = Self::of(names)?;
        table.add(names, 0, &mut |_, _, _| {});
        table.keys.contains(&Key::Text).then_some(table)
    }

    /// Whether a line belongs to a table that stands in other text.
    pub(super) fn continues(&self, line: &[u8]) -> bool {
        let is_plain = Header::parse(line).is_some() && self.keys.first() != Some(&Key::Text);
        self.filled != (0, 0) || line.is_empty() || (line.contains(&self.delimiter) && !is_plain)
    }

    /// Reads the next line of the file.
    pub(super) fn add(&mut self, line: &[u8], number: u64, sink: &mut Sink<'_>) {
        if self.keys.is_empty() && is_hint(line) {
            return;
        }
        if self.filled == (0, 0) {
            self.first = number;
        }
        // No bytes at all would be the end of the file.
        for part in [line, b"\n"].into_iter().filter(|part| !part.is_empty()) {
            let (cells, ends) = (&mut self.cells[self.filled.0..], &mut self.ends[self.filled.1..]);
            let (result, _, bytes, count) = self.reader.read_record(part, cells, ends);
            self.filled = (self.filled.0 + bytes, self.filled.1 + count);
            match result {
                ReadRecordResult::InputEmpty => {}
                ReadRecordResult::Record => return self.end_row(sink),
                // A row beyond the limits, or one whose quotes were cut off, must not swallow the next.
                _ => {
                    self.reader.reset();
                    return self.end_row(sink);
                }
            }
        }
    }

    fn end_row(&mut self, sink: &mut Sink<'_>) {
        let ends = &self.ends[..std::mem::take(&mut self.filled).1];
        let starts = [0].iter().chain(ends);
        let cells = starts.zip(ends).filter_map(|(from, to)| self.cells.get(*from..*to));
        if self.keys.is_empty() {
            self.keys = cells.map(|name| Key::named(&String::from_utf8_lossy(name))).collect();
            return;
        }
        let (mut record, mut named, mut found) = (Record::default(), None, None);
        for (key, cell) in self.keys.iter().zip(cells) {
            match key {
                Key::Text => named = named.or(Some(cell)),
                Key::Other if cell.starts_with(b"{") => json::labels(cell, &mut record),
                Key::Other if Header::parse(cell).is_some() => found = found.or(Some(cell)),
                _ => record.set(*key, cell),
            }
        }
        sink(record, named.or(found).unwrap_or_default(), self.first);
    }
}

/// A row that was pasted without the names of its columns, up to the end of the server's line and with single quotes.
pub(super) fn lone_row(row: &[u8]) -> Option<Vec<u8>> {
    let start = memchr::memchr_iter(b'"', row).find(|at| row.get(at + 1) == Some(&b'['))?;
    let (before, mut rest) = row.split_at(start + 1);
    Header::parse(rest)?;
    if Header::find(before).is_some() || before.contains(&b'{') {
        return None;
    }
    let mut line = before.to_vec();
    loop {
        let quote = memchr::memchr(b'"', rest)?;
        line.extend(&rest[..quote]);
        match rest.get(quote + 1) {
            Some(b'"') => line.push(b'"'),
            Some(next) if !DELIMITERS.contains(next) => return None,
            _ => return Some(line),
        }
        rest = &rest[quote + 2..];
    }
}
