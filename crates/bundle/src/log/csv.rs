//! Exports as CSV. The text of a line is in the column that is named for it, or else in the first cell with a header
//! of nats-server.

use csv_core::{ReadRecordResult, Reader, ReaderBuilder};

use super::header::Header;
use super::json::{self, Sink};
use super::record::{Key, Record};
use super::stream::MAX_LINE;

/// Most columns.
const MAX_COLUMNS: usize = 256;

/// A table that is read line by line. A cell may span lines.
pub(super) struct Table {
    reader: Reader,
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
        b",;\t".iter().copied().find(is_table).map(|delimiter| Self {
            reader: ReaderBuilder::new().delimiter(delimiter).build(),
            keys: Vec::new(),
            cells: vec![0; 2 * MAX_LINE],
            ends: vec![0; MAX_COLUMNS],
            filled: (0, 0),
            first: 0,
        })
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
