//! Builds a tree from JSON that may be cut off, elided or edited, and keeps only what is whole.

mod frame;
mod layout;

use std::ops::Range;

use self::frame::Frame;
use super::scalar;
use super::token::{Placed, Token, Tokens};
use crate::pasted::limits::{MAX_DEPTH, MAX_TREE};
use crate::reading::{Node, Value};

/// Most values in a tree. Each takes about 100 bytes, however short its text is.
pub(super) const MAX_VALUES: usize = 4_000_000;

const DOTS: [&str; 2] = ["\"...\"", "\"…\""];

/// Most bytes of a line inside a document that is passed over because it is not JSON.
const MAX_FOREIGN: usize = 200;

/// A limit of trees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Exceeded {
    Size,
    Depth,
}

/// A value as far as it could be read, and what was wrong with it.
pub(super) struct Repaired {
    pub(super) node: Node,
    /// Bytes of the text that belong to it.
    pub(super) length: usize,
    /// The line on which it ends without its closing bracket.
    pub(super) cut_at: Option<u32>,
    /// The first line on which something was left out or replaced, and the number of such places.
    pub(super) gaps: Option<(u32, usize)>,
    /// Parts behind a gap that lie in a container whose beginning was left out, each with its first line.
    pub(super) orphans: Vec<(u32, Range<usize>)>,
    pub(super) repeats_key: bool,
    pub(super) limit: Option<Exceeded>,
}

struct Parser<'a> {
    tokens: Tokens<'a>,
    /// The innermost container, and those around it.
    top: Frame,
    outer: Vec<Frame>,
    /// Indentation and number of the line of the last token.
    indent: usize,
    line: u32,
    /// Indentation of the first field that begins a line.
    field_indent: Option<usize>,
    values: usize,
    /// Whether the text is known to be valid, so that its layout means nothing.
    is_valid: bool,
    is_headless: bool,
    after_gap: bool,
    result: Repaired,
}

/// Reads a valid object or list.
pub(super) fn valid(json: &str, line: u32) -> Repaired {
    Parser { is_valid: true, ..Parser::new(json, line, 0) }.run()
}

/// Reads the object at the start of a text, or the fields there if the opening brace is missing.
pub(super) fn damaged(text: &str, line: u32, indent: usize) -> Repaired {
    Parser::new(text, line, indent).run()
}

impl<'a> Parser<'a> {
    fn new(text: &'a str, line: u32, indent: usize) -> Self {
        let mut tokens = Tokens::new(text, line);
        let is_headless = text.starts_with('"');
        let mut top = Frame::new(text.bytes().next().unwrap_or(b'{'), line, indent);
        if is_headless {
            top.set_open();
            top.indent = 0;
        } else {
            tokens.at = 1;
        }
        let node = Node::new(line, Value::Unknown);
        let result = Repaired {
            node,
            length: tokens.at,
            cut_at: None,
            gaps: None,
            orphans: Vec::new(),
            repeats_key: false,
            limit: None,
        };
        let outer = Vec::new();
        Self {
            tokens,
            top,
            outer,
            indent,
            line,
            field_indent: None,
            values: 0,
            is_valid: false,
            is_headless,
            after_gap: false,
            result,
        }
    }

    fn run(mut self) -> Repaired {
        let is_closed = loop {
            let next = self.tokens.next();
            // A bracket that does not fit shows, late, that an earlier gap led into another container.
            self.after_gap |= self.result.gaps.is_some()
                && matches!(next.token, Token::Close(bracket) if self.top.is_list() != (bracket == b']'));
            if self.after_gap && next.token != Token::Gap && !self.realign(next) {
                continue;
            }
            let Some(is_closed) = self.step(next) else { break false };
            self.result.length = self.tokens.at;
            self.line = next.line;
            if is_closed {
                break true;
            }
        };
        if !is_closed {
            let is_fragment = self.is_headless && self.outer.is_empty() && self.top.key.is_none();
            self.result.cut_at = (!is_fragment).then_some(self.line);
            if self.top.key.is_some() {
                self.add(Node::new(self.line, Value::Unknown));
            }
            self.top.set_open();
            while self.close() {
                self.top.set_open();
            }
        }
        self.result.repeats_key |= self.top.repeats_key();
        Repaired { node: self.top.node, ..self.result }
    }

    /// Takes one token, and says whether it closed the document. `None` if it is not a part of it.
    fn step(&mut self, next: Placed<'a>) -> Option<bool> {
        if self.tokens.at > MAX_TREE || self.values > MAX_VALUES {
            self.result.limit.get_or_insert(Exceeded::Size);
            self.top.set_open();
        }
        if !self.is_valid && self.begins_document(next) {
            return None;
        }
        self.indent = next.indent.unwrap_or(self.indent);
        if matches!(next.token, Token::Key(_) | Token::Text(_) | Token::Open(_))
            && self.top.key.is_none()
        {
            self.top.member_indent = self.top.member_indent.or(next.indent);
        }
        match next.token {
            Token::Comma if self.top.key.is_some() && !self.is_valid => self.unknown(next.line),
            Token::Comma => {}
            Token::Gap if self.top.key.is_some() && self.ends_value() => self.unknown(next.line),
            Token::Gap => self.gap(next.line),
            Token::Key(key) => {
                self.field_indent = self.field_indent.or(next.indent);
                self.key(key, next.line)?;
            }
            Token::Open(bracket) => self.open(bracket, next)?,
            Token::Close(bracket) => return Some(self.close_with(bracket, next.line)),
            Token::Text(text) | Token::Word(text) => self.value(text, next)?,
            Token::Foreign => self.foreign(next)?,
            Token::End => return None,
        }
        Some(false)
    }

    fn key(&mut self, key: &str, line: u32) -> Option<()> {
        if self.top.key.is_some() {
            self.unknown(line);
        }
        while self.top.is_list() {
            self.gap(line);
            self.after_gap = false;
            self.close().then_some(())?;
            self.top.mark_gap();
        }
        if !self.is_valid && DOTS.contains(&key) {
            // `"...": "..."` keeps the text valid, and is a gap all the same.
            if matches!(self.tokens.peek().token, Token::Text(_) | Token::Word(_)) {
                self.tokens.next();
            }
            self.gap(line);
            return Some(());
        }
        let name = if let Some(Value::Text(name)) = scalar(key) { name } else { key.to_owned() };
        self.top.key = Some(name);
        Some(())
    }

    fn open(&mut self, bracket: u8, next: Placed<'_>) -> Option<()> {
        let mut ahead = self.tokens.clone();
        let first = ahead.next();
        if self.top.key.is_none() {
            // Unless they are the value of a field, `[...]` and `{...}` stand for any number of members.
            if first.token == Token::Gap && matches!(ahead.next().token, Token::Close(_)) {
                self.tokens = ahead;
                self.gap(next.line);
                return Some(());
            }
            self.top.is_list().then_some(())?;
        }
        // A prompt such as `[ops@host ~]$`, or `[#1]` of `nats sub`.
        if matches!(first.token, Token::Word(word) if word.contains(['@', '#'])) {
            return None;
        }
        if self.outer.len() + 1 >= MAX_DEPTH {
            self.result.limit = Some(Exceeded::Depth);
            return None;
        }
        let inner = Frame::new(bracket, next.line, self.indent);
        self.outer.push(std::mem::replace(&mut self.top, inner));
        Some(())
    }

    /// Closes the innermost container that the bracket fits, and says whether that is the document.
    fn close_with(&mut self, bracket: u8, line: u32) -> bool {
        if self.top.key.is_some() {
            self.unknown(line);
        }
        while self.top.is_list() != (bracket == b']') {
            self.gap(line);
            self.after_gap = false;
            if !self.close() {
                return true;
            }
            self.top.mark_gap();
        }
        !self.close()
    }

    /// Adds the innermost container to the one around it. `false` if there is none.
    fn close(&mut self) -> bool {
        let Some(parent) = self.outer.pop() else { return false };
        self.result.repeats_key |= self.top.repeats_key();
        let inner = std::mem::replace(&mut self.top, parent).node;
        // An item of which nothing is left only shows that the list is incomplete.
        if self.top.is_list()
            && inner.is_open()
            && inner.fields().is_empty()
            && inner.items().is_empty()
        {
            self.top.set_open();
        } else {
            self.add(inner);
        }
        true
    }

    fn add(&mut self, node: Node) {
        let key = self.top.key.take();
        self.values += 1;
        // Beyond the limit, only containers that began before it are completed.
        if self.result.limit.is_some() && node.fields().is_empty() && node.items().is_empty() {
            return;
        }
        match (&mut self.top.node.value, key) {
            (Value::List { items, .. }, _) => items.push(node),
            (Value::Object { fields, .. }, Some(key)) => fields.push((key, node)),
            _ => {}
        }
    }

    fn value(&mut self, text: &str, next: Placed<'_>) -> Option<()> {
        if self.is_valid {
            if !self.top.is_list() && self.top.key.is_none() {
                // The colon is on another line than its key.
                self.tokens.pass_colon()?;
                return self.key(text, next.line);
            }
            self.add(Node::new(next.line, scalar(text).unwrap_or(Value::Unknown)));
            return Some(());
        }
        if !self.top.is_list() && self.top.key.is_none() {
            return self.foreign(next);
        }
        let is_delimited = text.starts_with('"') || matches!(text, "true" | "false" | "null");
        match scalar(text) {
            Some(_) if DOTS.contains(&text) && self.top.is_list() => self.gap(next.line),
            Some(_) if DOTS.contains(&text) => self.unknown(next.line),
            Some(value) if self.is_whole(is_delimited) => self.add(Node::new(next.line, value)),
            _ if self.ends_value() && next.indent != Some(0) => self.unknown(next.line),
            _ => return self.foreign(next),
        }
        Some(())
    }

    /// Whether a comma or a closing bracket is next.
    fn ends_value(&self) -> bool {
        matches!(self.tokens.peek().token, Token::Comma | Token::Close(_))
    }

    /// Whether the value just read cannot have been shortened by a cut, or lengthened by what was glued to it.
    fn is_whole(&self, is_delimited: bool) -> bool {
        let after = self.tokens.peek();
        match after.token {
            Token::Comma | Token::Close(_) | Token::Key(_) => true,
            Token::Gap | Token::End => is_delimited,
            _ => is_delimited && after.indent.is_some(),
        }
    }

    /// Passes a line that is not JSON, if the document goes on behind it.
    fn foreign(&mut self, next: Placed<'_>) -> Option<()> {
        let mut ahead = self.tokens.clone();
        // A long line is a compact document, and searching its end again and again would not be linear.
        let rest = ahead.rest();
        let end = rest.bytes().take(MAX_FOREIGN).position(|byte| byte == b'\n')?;
        let is_command =
            ["curl ", "nats ", "wget ", "{"].iter().any(|sign| rest[..end].contains(sign));
        ahead.at += end;
        let after = ahead.peek();
        let root = self.outer.first().unwrap_or(&self.top);
        let goes_on = match after.token {
            Token::Key(_) | Token::Close(_) | Token::Gap => {
                !self.is_headless || !self.outer.is_empty()
            }
            Token::Open(_) => self.top.is_list() && after.indent > Some(root.indent),
            _ => false,
        };
        let passed = self.tokens.passed_since(next.start);
        (goes_on
            && !is_command
            && !passed.ends_with(['{', '['])
            && !matches!(passed, "$" | "curl" | "nats"))
        .then_some(())?;
        self.tokens = ahead;
        self.gap(next.line);
        Some(())
    }

    /// The value that is due was replaced by a placeholder.
    fn unknown(&mut self, line: u32) {
        self.count_gap(line);
        if self.top.is_list() {
            self.top.set_open();
        } else {
            self.add(Node::new(line, Value::Unknown));
        }
    }

    fn gap(&mut self, line: u32) {
        // Whole lines that are missing may have closed this container, and opened the one that goes on behind them.
        if line > self.line {
            self.outer.iter_mut().for_each(Frame::mark_gap_inside);
        }
        if self.top.key.is_some() {
            self.add(Node::new(line, Value::Unknown));
        }
        self.count_gap(line);
        self.top.mark_gap();
        self.after_gap = true;
    }

    fn count_gap(&mut self, line: u32) {
        self.result.gaps.get_or_insert((line, 0)).1 += 1;
    }
}
