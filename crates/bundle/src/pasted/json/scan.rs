//! Finds the objects in a text, wherever they begin, and hands them to the recogniser.
//!
//! The items of a list are found one by one, so those before a cut stay plain JSON.

use nats_hindsight_snapshot::json::Cursor;

use super::repair::{self, Repaired};
use super::sequence::{Sequence, is_punctuation};
use super::token::{key_length, string_length};
use super::{Fields, View, flattened, remarks};
use crate::pasted::found::Found;
use crate::pasted::limits::MAX_TREE;
use crate::pasted::recognise::{self, Context, Outcome};
use crate::pasted::text::{breaks, holds};
use crate::pasted::unwrap;
use crate::reading::{Kind, Node};

/// Most bytes before a value in which its command or its indentation is looked for.
const LOOK_BACK: usize = 256;

/// How often JSON may be escaped inside a string, or otherwise be searched again.
const MAX_ESCAPES: usize = 3;

struct Scan<'a, 'f> {
    text: &'a str,
    found: &'f mut Found,
    /// A position, and its line.
    counted: (usize, u32),
    /// Bytes that failed attempts to read valid JSON may still pass. Without it they could take quadratic time.
    budget: usize,
    escapes: usize,
    /// The end of the last object.
    end: usize,
    /// The end of an object whose beginning is missing, and the field of the next fragment that it belongs in.
    carried: Option<(&'static str, Node)>,
    sequence: Sequence,
    rest: Vec<(u32, &'a str)>,
}

/// Reads all JSON in a text. Returns the parts of the text around the documents, each with its first line.
pub(in crate::pasted) fn scan<'a>(text: &'a str, found: &mut Found) -> Vec<(u32, &'a str)> {
    Scan::new(text, 1, 0, found).run()
}

/// Reads the JSON in the text of a string, which lies on one line of the file.
pub(in crate::pasted) fn unescape(text: &str, line: u32, escapes: usize, found: &mut Found) {
    if escapes < MAX_ESCAPES {
        let text = text.replace(['\n', '\r'], " ");
        Scan::new(&unwrap::restore_numbers(&text).unwrap_or(text), line, escapes + 1, found).run();
    }
}

impl<'a, 'f> Scan<'a, 'f> {
    fn new(text: &'a str, line: u32, escapes: usize, found: &'f mut Found) -> Self {
        let budget = text.len().saturating_mul(4);
        Self {
            text,
            found,
            counted: (0, line),
            budget,
            escapes,
            end: 0,
            carried: None,
            sequence: Sequence::default(),
            rest: Vec::new(),
        }
    }

    fn run(mut self) -> Vec<(u32, &'a str)> {
        let (mut at, mut rest) = (0, (0, self.counted.1));
        while let Some(next) = memchr::memchr2(b'{', b'"', &self.text.as_bytes()[at..]) {
            let start = at + next;
            let before = self.found.count();
            at = start + self.candidate(start).max(1);
            if self.found.count() > before {
                self.keep(rest, start);
                rest = (at, self.line(at));
            }
            if self.found.is_full() {
                return self.rest;
            }
        }
        self.sequence.end(&self.text[self.end..], self.found);
        self.keep(rest, self.text.len());
        self.rest
    }

    fn keep(&mut self, (start, line): (usize, u32), end: usize) {
        let part = &self.text[start..end];
        if !is_punctuation(part) || part.len() == self.text.len() {
            self.rest.push((line, part));
        }
    }

    /// The line of a position that is not before the last one asked for.
    fn line(&mut self, at: usize) -> u32 {
        let (counted, line) = self.counted;
        self.counted = (at, line.saturating_add(breaks(&self.text[counted..at])));
        self.counted.1
    }

    /// What stands before a position on its line.
    fn before(&self, at: usize) -> &'a str {
        let before = &self.text[self.text.ceil_char_boundary(at.saturating_sub(LOOK_BACK))..at];
        before.rsplit('\n').next().unwrap_or(before)
    }

    /// Reads what begins with a brace or a quote, and returns its length.
    fn candidate(&mut self, start: usize) -> usize {
        let rest = &self.text[start..];
        if let Some(inner) = rest.strip_prefix('"') {
            let is_name = |byte: &u8| byte.is_ascii_alphanumeric() || b"_-./$".contains(byte);
            let name = inner.bytes().take_while(is_name).count();
            let is_key = name > 0 && inner[name..].starts_with('"') && key_length(rest).is_some();
            return if is_key { self.damaged(start) } else { 1 };
        }
        let inner = rest[1..].trim_ascii_start();
        let is_escaped = inner.starts_with('\\')
            && inner.trim_start_matches(['\\', 'n', 'r', 't', ' ']).starts_with('"');
        if !is_escaped && !inner.starts_with(['"', '.', '…', '/', '<', '#', '[', '(']) {
            return 1;
        }
        if let Some(length) = self.argument_length(start) {
            return length;
        }
        if is_escaped {
            return self.escaped(start);
        }
        if inner.strip_prefix("\"\"").is_some_and(|key| key.starts_with(char::is_alphabetic)) {
            return self.doubled(start);
        }
        if self.budget > 0 {
            let mut cursor = Cursor::new(rest);
            let line = self.line(start);
            if let Some(fields) = Fields::read(rest, line, &mut cursor) {
                self.valid(start, &rest[..cursor.position()], &fields);
                return cursor.position();
            }
            // The cursor stays at a bracket if something fails deep inside it.
            let passed = if matches!(cursor.peek(), Some(b'{' | b'[')) {
                rest.len()
            } else {
                cursor.position()
            };
            self.budget = self.budget.saturating_sub(passed);
        }
        self.damaged(start)
    }

    /// The length of JSON that is the quoted argument of a command, or a request in a trace.
    fn argument_length(&self, start: usize) -> Option<usize> {
        let quote = self.text[..start].chars().next_back().filter(|c| "'\" ".contains(*c))?;
        let (before, rest) = (self.before(start), &self.text[start..]);
        if quote == ' ' {
            return (before.contains(">>> ") && before.ends_with(": "))
                .then(|| rest.find('\n').unwrap_or(rest.len()));
        }
        let is_program =
            |word: &str| ["nats", "nats.exe", "curl", "curl.exe", "jq"].contains(&word);
        let is_command = before.split([' ', '/', '\\', '`']).any(is_program)
            && before[..before.len() - 1].ends_with([' ', '=']);
        // The shell ends the argument at the next single quote, also on a later line.
        let end = if quote == '\'' { &['\''][..] } else { &['\n'][..] };
        is_command.then(|| rest[..rest.floor_char_boundary(4 * LOOK_BACK)].find(end))?
    }

    /// Reads JSON whose quotes are escaped, up to the end of the string that it is in. Python's `b'…'` escapes only
    /// the line breaks.
    fn escaped(&mut self, start: usize) -> usize {
        let (rest, line) = (&self.text[start..], self.line(start));
        let length = string_length(rest).map_or_else(|line| line, |length| length - 1);
        if !rest[..length].contains('"') {
            let length = rest.find('\n').unwrap_or(rest.len());
            let text = rest[..length].replace("\\n", " ").replace("\\r", " ").replace("\\t", " ");
            unescape(&text, line, self.escapes, self.found);
            return length;
        }
        let quoted = format!("\"{}\"", rest[..length].trim_end_matches('\\'));
        if let Some(text) = Cursor::new(&quoted).text() {
            unescape(&text, line, self.escapes, self.found);
        }
        length
    }

    /// Reads JSON whose quotes are doubled, up to the end of the CSV field that it is in.
    fn doubled(&mut self, start: usize) -> usize {
        let (rest, line) = (&self.text[start..], self.line(start));
        let mut quotes = memchr::memchr_iter(b'"', rest.as_bytes());
        let mut length = rest.len();
        while let Some(quote) = quotes.next() {
            if quotes.next() != Some(quote + 1) {
                length = quote;
                break;
            }
        }
        if self.escapes < MAX_ESCAPES {
            let text = rest[..length].replace("\"\"", "\"");
            Scan::new(&text, line, self.escapes + 1, self.found).run();
        }
        length
    }

    fn valid(&mut self, start: usize, json: &'a str, fields: &Fields<'a>) {
        let line = self.line(start);
        if self.carry(start, json.len(), View::Json(json, line)) {
            return;
        }
        if ["\"...\"", "\"…\""].iter().any(|dots| holds(json, dots)) && json.len() <= MAX_TREE {
            let repaired = repair::damaged(json, line, self.indent(start));
            if repaired.gaps.is_some() && repaired.length == json.len() {
                return self.repaired(start, repaired);
            }
        }
        self.separate(start, json.len());
        let context = Context::outermost(self.escapes, false);
        let tree = flattened::is_suspect(json).then(|| super::parse(json, line)).flatten();
        let flattened = tree.and_then(|mut tree| Some((flattened::forget(&mut tree, "")?, tree)));
        let outcome = match &flattened {
            Some((_, tree)) => recognise::tree(tree, context, self.found),
            None => recognise::object(View::Json(json, line), fields, context, self.found),
        };
        if let (Some((first, _)), Outcome::Read) = (flattened, outcome) {
            remarks::flattened(first, self.found);
        }
        self.sequence.object(outcome, line, false);
    }

    fn damaged(&mut self, start: usize) -> usize {
        let (rest, line) = (&self.text[start..], self.line(start));
        let mut repaired = repair::damaged(rest, line, self.indent(start));
        let json = &rest[..repaired.length];
        if rest.starts_with('"') {
            let carried = self.carried.take().filter(|(key, _)| repaired.node.get(key).is_none());
            if let Some((key, node)) = carried {
                repaired.node.line = node.line;
                repaired.node.set(key, node);
            }
            if self.carry(start, json.len(), View::Tree(&repaired.node)) {
                return json.len();
            }
        } else if self.budget == 0 {
            let mut cursor = Cursor::new(json);
            if let Some(fields) = Fields::read(json, line, &mut cursor) {
                self.valid(start, &json[..cursor.position()], &fields);
                return cursor.position();
            }
        }
        self.repaired(start, repaired);
        json.len()
    }

    /// Keeps an object for the fields that follow it, if it is the value of a field whose name was cut off.
    fn carry(&mut self, start: usize, length: usize, object: View<'_>) -> bool {
        let (json, after) = self.text[start..].split_at(length);
        let next = after.strip_prefix(',').map(str::trim_ascii_start);
        let next = next.filter(|next| json.ends_with('}') && key_length(next).is_some());
        let key = next.and_then(|next| recognise::field_of(&object.fields(), next));
        let Some(carried) = key.and_then(|key| Some((key, object.tree()?))) else { return false };
        self.separate(start, length);
        self.carried = Some(carried);
        true
    }

    fn repaired(&mut self, start: usize, mut repaired: Repaired) {
        self.separate(start, repaired.length);
        let (line, is_headless) = (repaired.node.line, self.text[start..].starts_with('"'));
        let flattened = flattened::forget(&mut repaired.node, "");
        let outcome = if repaired.repeats_key {
            recognise::repeated_key(&View::Tree(&repaired.node).fields(), line, self.found)
        } else {
            let context = Context::outermost(self.escapes, is_headless);
            recognise::tree(&repaired.node, context, self.found)
        };
        if let Some(limit) = repaired.limit {
            remarks::limit(limit, line, self.found);
        }
        if outcome == Outcome::Read {
            remarks::damage(&repaired, is_headless, self.found);
            if let Some(first) = flattened {
                remarks::flattened(first, self.found);
            }
        }
        for (line, range) in repaired.orphans {
            self.orphans(&self.text[start..][range], line);
        }
        self.sequence.object(outcome, line, repaired.cut_at.is_some());
        if is_headless {
            self.sequence.headless(outcome, line);
        }
    }

    /// Reads the streams, consumers and accounts that an elision separated from their place in a document.
    fn orphans(&mut self, text: &str, line: u32) {
        if self.escapes < MAX_ESCAPES {
            let mut inner = self.found.sibling();
            Scan::new(text, line, self.escapes + 1, &mut inner).run();
            let documents = inner.reading.documents.into_iter();
            for document in documents.filter(|document| !matches!(document.kind, Kind::Reply(_))) {
                self.found.document(document);
            }
        }
    }

    fn indent(&self, at: usize) -> usize {
        let before = self.before(at);
        before.len() - before.trim_start().len()
    }

    /// Passes the text between the last object and this one.
    fn separate(&mut self, start: usize, length: usize) {
        self.sequence.between(&self.text[self.end..start], self.found);
        self.end = start + length;
    }
}
