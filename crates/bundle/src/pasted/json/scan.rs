//! Finds the objects in a text, wherever they begin, and hands them to the recogniser.
//!
//! The items of a list are found one by one, so those before a cut stay plain JSON.

use nats_hindsight_snapshot::json::Cursor;

use super::repair::{self, Exceeded, Repaired};
use super::token::{Token, Tokens, key_length, string_length};
use super::{Fields, View, flattened};
use crate::pasted::recognise::{self, Context, Outcome};
use crate::pasted::{Found, MAX_DEPTH, MAX_TREE, Node, RemarkKind, breaks};

/// Most bytes before a value in which its command or its indentation is looked for.
const LOOK_BACK: usize = 256;

/// How often JSON may be escaped inside a string.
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
    /// Whether the last object was an item of a list whose opening bracket was seen.
    in_list: bool,
    /// Whether the objects since the last other text gave a document, and the first that looked as if it should.
    run: (bool, Option<u32>),
    rest: Vec<(u32, &'a str)>,
}

/// Reads all JSON in a text. Returns the parts of the text around the documents, each with its first line.
pub(in crate::pasted) fn scan<'a>(text: &'a str, found: &mut Found) -> Vec<(u32, &'a str)> {
    Scan::new(text, 1, 0, found).run()
}

/// Reads the JSON in the text of a string, which lies on one line of the file.
pub(in crate::pasted) fn unescape(text: &str, line: u32, escapes: usize, found: &mut Found) {
    if escapes < MAX_ESCAPES {
        Scan::new(&text.replace(['\n', '\r'], " "), line, escapes + 1, found).run();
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
            in_list: false,
            run: (false, None),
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
        self.separate(self.text.len());
        self.end_run();
        self.keep(rest, self.text.len());
        self.rest
    }

    fn keep(&mut self, (start, line): (usize, u32), end: usize) {
        let part = &self.text[start..end];
        if !is_punctuation(part) {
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
        if rest.starts_with('"') {
            let is_name = |byte: &u8| byte.is_ascii_alphanumeric() || b"_-./$".contains(byte);
            let name = rest[1..].bytes().take_while(is_name).count();
            let is_key =
                name > 0 && rest[1 + name..].starts_with('"') && key_length(rest).is_some();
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

    /// Reads JSON whose quotes are escaped, up to the end of the string that it is in.
    fn escaped(&mut self, start: usize) -> usize {
        let rest = &self.text[start..];
        let length = string_length(rest).map_or_else(|line| line, |length| length - 1);
        let quoted = format!("\"{}\"", rest[..length].trim_end_matches('\\'));
        if let Some(text) = Cursor::new(&quoted).text() {
            let line = self.line(start);
            unescape(&text, line, self.escapes, self.found);
        }
        length
    }

    fn valid(&mut self, start: usize, json: &'a str, fields: &Fields<'a>) {
        self.separate(start);
        let line = self.line(start);
        let context = Context::outermost(self.escapes, false);
        let tree = flattened::is_suspect(json).then(|| super::parse(json, line)).flatten();
        let flattened = tree.and_then(|mut tree| Some((flattened::forget(&mut tree, "")?, tree)));
        let outcome = if let Some((first, tree)) = flattened {
            let outcome = recognise::tree(&tree, context, self.found);
            self.remark_flattened(outcome, first);
            outcome
        } else {
            recognise::object(View::Json(json, line), fields, context, self.found)
        };
        self.conclude(outcome, line, start + json.len());
    }

    fn remark_flattened(&mut self, outcome: Outcome, line: u32) {
        if outcome == Outcome::Read {
            let text = "PowerShell's `ConvertTo-Json` replaced nested values with strings, so they are unknown. \
                        Save the reply with `curl.exe -o FILE URL`, or add `-Depth 100`.";
            self.found.remark(RemarkKind::Partial, line, text);
        }
    }

    fn damaged(&mut self, start: usize) -> usize {
        let (rest, line) = (&self.text[start..], self.line(start));
        let before = self.before(start);
        let mut repaired = repair::damaged(rest, line, before.len() - before.trim_start().len());
        let json = &rest[..repaired.length];
        let is_headless = rest.starts_with('"');
        if self.budget == 0 && !is_headless {
            let mut cursor = Cursor::new(json);
            if let Some(fields) = Fields::read(json, line, &mut cursor) {
                self.valid(start, &json[..cursor.position()], &fields);
                return cursor.position();
            }
        }
        self.separate(start);
        if is_headless {
            if let Some((key, node)) =
                self.carried.take().filter(|(key, _)| repaired.node.get(key).is_none())
            {
                repaired.node.line = node.line;
                repaired.node.set(key, node);
            }
            let mut after = Tokens::new(&rest[json.len()..], line);
            let is_inner = json.ends_with('}')
                && after.next().token == Token::Comma
                && matches!(after.next().token, Token::Key(_));
            if let Some(key) = is_inner.then(|| recognise::field_of(&repaired.node)).flatten() {
                self.carried = Some((key, repaired.node));
                self.end = start + json.len();
                return json.len();
            }
        }
        let flattened = flattened::forget(&mut repaired.node, "");
        let outcome = if repaired.repeats_key {
            recognise::repeated_key(&View::Tree(&repaired.node).fields(), line, self.found)
        } else {
            let outcome = recognise::tree(
                &repaired.node,
                Context::outermost(self.escapes, is_headless),
                self.found,
            );
            self.remark_damage(outcome, &repaired, is_headless);
            outcome
        };
        if let Some(first) = flattened {
            self.remark_flattened(outcome, first);
        }
        self.in_list &= repaired.cut_at.is_none();
        self.conclude(outcome, line, start + json.len());
        json.len()
    }

    fn remark_damage(&mut self, outcome: Outcome, repaired: &Repaired, is_headless: bool) {
        let line = repaired.node.line;
        if let Some(limit) =
            repaired.limit.filter(|limit| outcome != Outcome::Foreign || *limit == Exceeded::Depth)
        {
            let text = match limit {
                Exceeded::Size => {
                    format!("Only the first {} MiB of damaged JSON are read.", MAX_TREE >> 20)
                }
                Exceeded::Depth => {
                    format!("Damaged JSON is read only to a depth of {MAX_DEPTH} levels.")
                }
            };
            self.found.remark(RemarkKind::Limit, line, text);
        }
        if outcome != Outcome::Read {
            return;
        }
        let last = self.found.reading.documents.last();
        let what = last.map_or_else(
            || "The reply".to_owned(),
            |document| format!("The JSON of `{}`", document.source),
        );
        let mut partial = |line, text| self.found.remark(RemarkKind::Partial, line, text);
        if is_headless {
            partial(
                line,
                format!(
                    "{what} is only a part: its beginning is missing, so the fields that are not shown are unknown."
                ),
            );
        }
        if let Some((first, places)) = repaired.gaps {
            let more =
                if places > 1 { format!(", the first of {places} places") } else { String::new() };
            partial(
                first,
                format!("{what} has a part left out here{more}; the missing values are unknown."),
            );
        }
        if let Some(cut) = repaired.cut_at {
            partial(cut, format!("{what} is cut off here; the missing values are unknown."));
        }
    }

    fn conclude(&mut self, outcome: Outcome, line: u32, end: usize) {
        self.end = end;
        self.run.0 |= outcome == Outcome::Read;
        if outcome == Outcome::Unusable {
            self.run.1.get_or_insert(line);
        }
        // Only the pieces of one document whose beginning is missing make a run.
        if !self.text[end..].trim_ascii_start().starts_with([',', '}', ']']) {
            let was_read = self.run.0;
            self.end_run();
            self.run.0 = was_read && self.in_list;
        }
    }

    /// Looks at the text between the last object and the next one, or the end.
    fn separate(&mut self, start: usize) {
        let between = &self.text[self.end..start];
        let is_next_item = between.trim() == "," && start < self.text.len();
        if self.in_list && !is_next_item {
            let after = between.trim_start_matches([',', ' ', '\t', '\n']);
            if !after.starts_with(']')
                && !after.is_empty() | (start == self.text.len())
                && self.run.0
            {
                let line = self.found.reading.documents.last().map_or(1, |document| document.line);
                let text =
                    "The list is cut off or elided behind this item; further items are unknown.";
                self.found.remark(RemarkKind::Partial, line, text);
            }
            self.in_list = false;
            self.end_run();
        }
        if !is_punctuation(between) {
            self.end_run();
        }
        self.in_list |= between.trim_end().ends_with('[');
    }

    fn end_run(&mut self) {
        if let (false, Some(line)) = std::mem::take(&mut self.run) {
            let text = "This looks like a part of a NATS reply, but too little of it is there to read it. \
                        Save the whole reply, for example with `curl -o varz.json http://HOST:8222/varz`.";
            self.found.remark(RemarkKind::Unreadable, line, text);
        }
    }
}

fn is_punctuation(text: &str) -> bool {
    text.bytes().all(|byte| b" \t\n,[]{}".contains(&byte))
}
