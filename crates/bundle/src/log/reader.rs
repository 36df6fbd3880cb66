//! Reads a log from its first line to its last.

use std::collections::BTreeMap;
use std::io::{self, Read};

use memchr::memmem;
use smol_str::SmolStr;

use super::csv::Table;
use super::header::{Header, Level};
use super::message::Message;
use super::record::Record;
use super::stamp::Stamp;
use super::stream::{MAX_LINE, each_line, without_colours};
use super::{json, wrapper};

/// Most labels of no fixed form that are remembered, to find them in front of lines without a header.
const MAX_LABELS: usize = 256;

/// How a payload ends that the server did not quote.
const PAYLOAD_END: &[u8] = b"%!q(MISSING)]";

/// Who wrote a line, as far as its form shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// It has the header of nats-server.
    Server,
    /// It has a level but no process id, like the lines of other programs.
    Unsure,
    /// It has the tag of nats-server: a message without a header, or a line of standard error.
    Syslog,
    /// systemd, the kernel or compose, about a process that may be a server.
    Supervisor,
    /// It has no header: standard error of the server, another program, or prose.
    Bare,
    /// It belongs to a payload or to the line before. Only its number is given.
    Skipped,
}

/// One line.
#[derive(Clone, Copy, Debug)]
pub struct Line<'a> {
    /// Its place in the file, from 1.
    pub number: u64,
    pub origin: Origin,
    /// The pod, container or host that the wrapper names; empty if it names none.
    pub label: &'a str,
    /// What tells that one from others of its name.
    pub within: [&'a str; 2],
    /// The time that the wrapper gives.
    pub stamp: Option<Stamp>,
    pub pid: Option<i64>,
    /// The time that the server gives, in microseconds since 1970 on its clock.
    pub time: Option<i64>,
    pub level: Option<Level>,
    pub message: &'a [u8],
}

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
    /// Why the rest was not read.
    pub failure: Option<io::Error>,
}

/// Whether a text is worth reading line by line. This is much faster than that.
pub fn may_hold_lines(text: &[u8]) -> bool {
    let signs = ["INF", "WRN", "ERR", "FTL", "DBG", "TRC", "nats-server", "pid["];
    signs.iter().any(|sign| memmem::find(text, sign.as_bytes()).is_some())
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
    let mut head = Vec::new();
    let failure = source.take(MAX_LINE as u64 + 1).read_to_end(&mut head).err();
    let mut source = head.as_slice().chain(source);
    let (payload, is_rest, labels) = (None, false, Vec::new());
    let mut reader = Reader { each, order, max_payload, payload, is_rest, labels, parts: None };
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
            reader.line_or_part(line, number);
        });
        reader.join_parts(number);
        (false, result)
    };
    Summary { is_export, failure: failure.or(result.err()) }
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
}

impl<'a> Line<'a> {
    fn new(number: u64, origin: Origin, message: &'a [u8]) -> Self {
        let (stamp, pid, time, level) = (None, None, None, None);
        Self { number, origin, label: "", within: [""; 2], stamp, pid, time, level, message }
    }

    fn with_header(number: u64, header: Header, message: &'a [u8]) -> Self {
        let origin = if header.pid.is_some() { Origin::Server } else { Origin::Unsure };
        let (pid, time, level) = (header.pid, header.time, Some(header.level));
        Self { pid, time, level, ..Self::new(number, origin, message) }
    }

    fn begins_payload(&self) -> bool {
        let is_trace = self.level == Some(Level::Trace);
        (is_trace || self.origin == Origin::Syslog)
            && Message::of(self.message).begins_payload(is_trace)
    }
}

impl Reader<'_> {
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

    /// A line of a text file.
    fn line(&mut self, line: &[u8], number: u64) {
        let line = line.trim_ascii_end();
        // Nearly all lines of nearly all logs have no wrapper.
        if let Some((header, message)) = Header::parse(line) {
            self.is_rest = false;
            return self.deliver(&Line::with_header(number, header, message));
        }
        let line = line.trim_ascii_start();
        let mut has_text = false;
        if line.starts_with(b"{\"") {
            json::object(line, number, &mut |record, text, number| {
                has_text = true;
                self.exported(record, text, number);
            });
        }
        if !has_text {
            self.wrapped(Record::default(), line, number);
        }
    }

    /// The text of an object or a row. What follows a line break in it belongs to its first line.
    fn exported(&mut self, record: Record, text: &[u8], number: u64) {
        let (first, rest) = text.split_at(memchr::memchr(b'\n', text).unwrap_or(text.len()));
        self.wrapped(record, first.trim_ascii_end(), number);
        if rest.trim_ascii_end().ends_with(PAYLOAD_END) {
            self.payload = None;
        }
    }

    fn wrapped(&mut self, mut record: Record, text: &[u8], number: u64) {
        let plain = memchr::memchr(0x1b, text).map(|_| without_colours(text));
        let line = self.unwrap(&mut record, plain.as_deref().unwrap_or(text), number);
        let is_cut = record.is_partial && self.order == Order::OldestFirst;
        if std::mem::replace(&mut self.is_rest, is_cut) {
            self.payload = self.payload.filter(|_| !line.message.ends_with(PAYLOAD_END));
            return (self.each)(&Line::new(number, Origin::Skipped, b""));
        }
        let (label, within) = record.label();
        self.deliver(&Line { label, within, stamp: record.stamp, ..line });
    }

    fn unwrap<'t>(&mut self, record: &mut Record, text: &'t [u8], number: u64) -> Line<'t> {
        let is_whole = Header::parse(text).is_some() || !record.program.is_empty();
        let rest = if is_whole { text } else { wrapper::strip(text, record) };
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

    /// Hands on a line, unless it is a part of a payload. Such a line can look like any other.
    fn deliver(&mut self, line: &Line<'_>) {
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
