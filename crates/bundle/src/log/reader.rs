//! Reads a log from its first line to its last.

use std::collections::BTreeMap;
use std::io::{self, Read};

use memchr::memmem;
use smol_str::SmolStr;

use super::csv::{self, Table};
use super::header::{Header, Level};
use super::line::{Line, Origin};
use super::record::Record;
use super::stream::{MAX_LINE, each_line, without_colours};
use super::torn::{Torn, without_cut_value};
use super::{json, logger, wrapper};
use crate::holes::Collapsed;

/// Most JSON records inside each other.
const MAX_NESTING: usize = 4;

/// Most labels of no fixed form that are remembered, to find them in front of lines without a header.
const MAX_LABELS: usize = 256;

/// How a payload ends that the server did not quote.
const PAYLOAD_END: &[u8] = b"%!q(MISSING)]";

/// The order of the lines in a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    #[default]
    OldestFirst,
    NewestFirst,
}

/// How reading went.
#[derive(Debug, Default)]
pub struct Summary {
    /// Whether the whole file is JSON or CSV, and so holds nothing but the log.
    pub is_export: bool,
    /// The first line that is torn or has NUL bytes. A hole at the start of a file has cost nothing, and does not count.
    pub damaged_at: Option<u64>,
    /// Why the rest was not read.
    pub failure: Option<io::Error>,
}

/// Whether a text is worth reading line by line. This is much faster than that.
pub fn may_hold_lines(text: &[u8]) -> bool {
    let signs = ["INF", "WRN", "ERR", "FTL", "DBG", "TRC", "nats-server", "pid["];
    let of_loggers = [
        "level=",
        "lvl=",
        "\"level\":\"",
        "\"level\": \"",
        "\"severity\":",
        "WARN",
        "FATA",
        "\tinfo\t",
        "\twarn\t",
        "\terror\t",
        "\tfatal\t",
    ];
    signs.iter().chain(&of_loggers).any(|sign| memmem::find(text, sign.as_bytes()).is_some())
}

/// The order of a log, by the times at its start.
pub fn order(head: &[u8]) -> Order {
    let (mut last, mut balance) = (BTreeMap::new(), 0_i64);
    read(&mut &*head, Order::OldestFirst, 0, &mut |line| {
        let time = line.time.or(line.stamp.map(|stamp| stamp.local));
        if let Some(time) = time.filter(|_| line.origin != Origin::Bare)
            && let Some(before) = last.insert(SmolStr::from(line.label), time)
        {
            balance += (time - before).signum();
        }
    });
    if balance < 0 { Order::NewestFirst } else { Order::OldestFirst }
}

/// Calls `each` with every line of a source in UTF-8. `max_payload` bounds the bytes that are taken for one payload.
pub fn read(
    source: &mut dyn Read,
    order: Order,
    max_payload: u64,
    each: &mut dyn FnMut(&Line<'_>),
) -> Summary {
    let source = &mut Collapsed::new(source);
    let mut head = Vec::new();
    let failure = source.take(MAX_LINE as u64 + 1).read_to_end(&mut head).err();
    let mut source = head.as_slice().chain(source);
    let mut reader = Reader {
        each,
        order,
        max_payload,
        payload: None,
        parts: None,
        is_rest: false,
        labels: Vec::new(),
        table: None,
        nesting: 0,
        was_bare: false,
        damaged_at: None,
    };
    let mut number = 0;
    let (is_export, result) = if json::is_document(&head) {
        (true, json::documents(&mut source, &mut |it, text, at| reader.exported(it, text, at)))
    } else if let Some(mut table) = Table::of(&head) {
        let result = each_line(&mut source, |line| {
            number += 1;
            table.add(line.trim_ascii_end(), number, &mut |it, text, at| {
                reader.exported(it, text, at);
            });
        });
        (true, result)
    } else {
        let result = each_line(&mut source, |line| {
            number += 1;
            reader.text_line(line, number);
        });
        reader.join_parts(number);
        (false, result)
    };
    Summary { is_export, damaged_at: reader.damaged_at, failure: failure.or(result.err()) }
}

struct Reader<'a> {
    each: &'a mut dyn FnMut(&Line<'_>),
    order: Order,
    max_payload: u64,
    /// The bytes that the payload under way may still have.
    payload: Option<u64>,
    /// The parts so far of a line that a container runtime split, and the number of the first one.
    parts: Option<(Vec<u8>, u64)>,
    /// Whether the next line of an export is the rest of one that was cut.
    is_rest: bool,
    /// Labels of no fixed form that stood in front of a header.
    labels: Vec<Box<[u8]>>,
    /// The table under way, if it stands below a title or in a code block.
    table: Option<Table>,
    /// The number of JSON records around the current text.
    nesting: usize,
    /// Whether the previous line was [`Origin::Bare`] and outside a payload.
    was_bare: bool,
    damaged_at: Option<u64>,
}

impl Reader<'_> {
    /// A line of a text file, which may have a hole or belong to a table.
    fn text_line(&mut self, mut line: &[u8], number: u64) {
        if let Some(hole) = memchr::memchr(0, line) {
            self.damaged_at.get_or_insert(number);
            let front = &line[..hole];
            self.line_or_part(without_cut_value(front), number);
            // A trace has the bytes of a client as they came.
            if Header::find(front).is_some_and(|(_, header, _)| header.level < Level::Info) {
                return;
            }
            line = line.rsplit(|byte| *byte == 0).next().unwrap_or_default();
        }
        if self.table.is_some() && self.row(line.trim_ascii(), number) {
            return;
        }
        self.line_or_part(line, number);
        if std::mem::take(&mut self.was_bare) {
            self.table = Table::below(line.trim_ascii());
        }
    }

    /// Reads a line of the table under way. Returns `false` if that table has ended.
    fn row(&mut self, line: &[u8], number: u64) -> bool {
        let Some(mut table) = self.table.take().filter(|it| it.continues(line)) else {
            return false;
        };
        table.add(line, number, &mut |record, text, at| self.exported(record, text, at));
        self.table = Some(table);
        true
    }

    /// CRI-O splits a line wherever a read of the pipe ends, so the first part may lack any of its words.
    fn line_or_part(&mut self, line: &[u8], number: u64) {
        let part = wrapper::part(line).filter(|_| self.order == Order::OldestFirst);
        match (part, &mut self.parts) {
            (Some((is_last, at)), Some((joined, _))) => {
                joined.extend(line[at..].iter().take(MAX_LINE.saturating_sub(joined.len())));
                if is_last {
                    self.join_parts(number);
                }
            }
            (Some((false, at)), None) => {
                self.parts = Some(([&line[..at - 2], b"F ", &line[at..]].concat(), number));
            }
            _ => {
                self.join_parts(number - 1);
                self.line(line, number);
            }
        }
    }

    fn join_parts(&mut self, last: u64) {
        let Some((joined, first)) = self.parts.take() else { return };
        self.line(&joined, first);
        for number in first + 1..=last {
            (self.each)(&Line::new(number, Origin::Skipped, b""));
        }
    }

    fn line(&mut self, line: &[u8], number: u64) {
        let line = line.trim_ascii_end();
        // Nearly all lines of nearly all logs have no wrapper.
        if let Some((header, message)) = Header::parse(line) {
            self.is_rest = false;
            return self.deliver(&Line::with_header(number, header, message));
        }
        let line = line.trim_ascii_start();
        if !self.object(&Record::default(), line, number) {
            self.wrapped(Record::default(), csv::lone_row(line).as_deref().unwrap_or(line), number);
        }
    }

    /// Reads a text as a JSON record inside a wrapper. Returns whether it is one and has a line.
    fn object(&mut self, outer: &Record, text: &[u8], number: u64) -> bool {
        let text = text.trim_ascii();
        let is_object =
            text.strip_prefix(b"{").is_some_and(|it| it.trim_ascii_start().starts_with(b"\""));
        if !is_object || self.nesting == MAX_NESTING || text.ends_with(PAYLOAD_END) {
            return false;
        }
        let mut has_text = false;
        self.nesting += 1;
        json::object(text, outer.inherited(), number, &mut |record, text, number| {
            has_text = true;
            self.exported(Record { stamp: record.stamp.or(outer.stamp), ..record }, text, number);
        });
        self.nesting -= 1;
        has_text
    }

    /// The text of an object or a row. What follows a line break in it belongs to its first line.
    fn exported(&mut self, record: Record, text: &[u8], number: u64) {
        if self.object(&record, text, number) {
            return;
        }
        let (first, rest) = text.split_at(memchr::memchr(b'\n', text).unwrap_or(text.len()));
        self.wrapped(record, first.trim_ascii_end(), number);
        if rest.trim_ascii_end().ends_with(PAYLOAD_END) {
            self.payload = None;
        }
    }

    fn wrapped(&mut self, mut record: Record, text: &[u8], number: u64) {
        let plain = memchr::memchr(0x1b, text).map(|_| without_colours(text));
        let line = self.unwrap(&mut record, plain.as_deref().unwrap_or(text), number);
        let has_prefix = line.message.len() < text.len();
        if has_prefix
            && !self.is_rest
            && matches!(line.origin, Origin::Bare | Origin::Syslog)
            && self.object(&record, line.message, number)
        {
            return;
        }
        let is_cut = record.is_partial && self.order == Order::OldestFirst;
        if std::mem::replace(&mut self.is_rest, is_cut) {
            self.payload = self.payload.filter(|_| !line.message.ends_with(PAYLOAD_END));
            return (self.each)(&Line::new(number, Origin::Skipped, b""));
        }
        let (label, within) = record.label();
        let line = Line { label, within, stamp: record.stamp, ..line };
        if line.origin == Origin::Bare && self.payload.is_none() {
            self.bare(&line, &record);
        } else {
            self.deliver(&line);
        }
    }

    /// Hands on a line without a header, which may be that of a logger.
    fn bare(&mut self, line: &Line<'_>, record: &Record) {
        // Browsers and mail programs put non-breaking spaces into a paste.
        let spaced = (!line.message.is_ascii())
            .then(|| str::from_utf8(line.message).unwrap_or_default().replace('\u{a0}', " "));
        let text = spaced.as_ref().map_or(line.message, String::as_bytes);
        if let Some(logged) = logger::parse(text, line.stamp.is_some()) {
            let stamp = line.stamp.filter(|it| it.offset.is_some()).or(logged.stamp).or(line.stamp);
            let origin = Origin::Logger { may_be_stderr: false };
            let (level, message) = (Some(logged.level), logged.message.as_bytes());
            self.deliver(&Line { origin, stamp, level, message, ..*line });
        } else if record.logger_level.is_some() {
            let origin = Origin::Logger { may_be_stderr: !record.has_msg };
            self.deliver(&Line { origin, level: record.logger_level, ..*line });
        } else {
            self.deliver(line);
        }
    }

    fn unwrap<'t>(&mut self, record: &mut Record, text: &'t [u8], number: u64) -> Line<'t> {
        let is_whole = Header::parse(text).is_some() || !record.program.is_empty();
        let rest =
            if is_whole { wrapper::without_mark(text) } else { wrapper::strip(text, record) };
        if let Some((header, message)) = Header::parse(rest) {
            return Line::with_header(number, header, message);
        }
        if record.is_server() {
            return Line {
                pid: record.pid,
                level: record.level,
                ..Line::new(number, Origin::Syslog, rest)
            };
        }
        let supervised = if record.is_supervisor() { wrapper::of_supervisor(rest) } else { None };
        if let Some(message) = supervised.or_else(|| wrapper::exit(rest, record)) {
            return Line::new(number, Origin::Supervisor, message);
        }
        if let Some((before, header, message)) = Header::find(rest)
            && let Some(length) = wrapper::free_words(before, record)
        {
            self.remember(&before[..length]);
            return Line::with_header(number, header, message);
        }
        let label = self.labels.iter().find(|label| rest.starts_with(label));
        let rest = label.map_or(rest, |label| {
            wrapper::free_words(label, record);
            wrapper::strip(&rest[label.len()..], record)
        });
        Line::new(number, Origin::Bare, rest)
    }

    fn remember(&mut self, label: &[u8]) {
        let is_new = || !self.labels.iter().any(|known| **known == *label);
        if !label.is_empty() && self.labels.len() < MAX_LABELS && is_new() {
            self.labels.push(label.into());
        }
    }

    /// Hands on a line, or the two that a failed write has joined.
    fn deliver(&mut self, line: &Line<'_>) {
        self.was_bare = line.origin == Origin::Bare && self.payload.is_none();
        if line.origin == Origin::Server
            && line.level >= Some(Level::Info)
            && self.payload.is_none()
            && let Some(Torn { front, next }) = Torn::of(line.message)
        {
            self.damaged_at.get_or_insert(line.number);
            self.deliver_one(&Line { message: front, ..*line });
            if let Some((Header { pid, time, level }, message)) = next
                && self.order == Order::OldestFirst
            {
                let message = Torn::of(message).map_or(message, |torn| torn.front);
                self.deliver_one(&Line { pid, time, level: Some(level), message, ..*line });
            }
        } else {
            self.deliver_one(line);
        }
    }

    /// Hands on a line, unless it is a part of a payload. Such a line can look like any other.
    fn deliver_one(&mut self, line: &Line<'_>) {
        let ends = || line.message.ends_with(PAYLOAD_END);
        let is_forward = self.order == Order::OldestFirst;
        let is_inside = match self.payload {
            Some(left) => {
                let is_last = if is_forward { ends() } else { line.begins_payload() };
                self.payload = left.checked_sub(line.message.len() as u64 + 1).filter(|_| !is_last);
                true
            }
            None if is_forward => {
                self.payload = line.begins_payload().then_some(self.max_payload);
                false
            }
            None => {
                self.payload =
                    (line.level != Some(Level::Trace) && ends()).then_some(self.max_payload);
                self.payload.is_some()
            }
        };
        let is_secret = is_inside || (line.origin == Origin::Syslog && self.payload.is_some());
        if is_secret {
            return (self.each)(&Line::new(line.number, Origin::Skipped, b""));
        }
        (self.each)(line);
    }
}
