//! Builds a tree from JSON that may be cut off, elided or edited, and keeps only what is whole.
//!
//! An elision may swallow brackets, so behind one the indentation decides where the text continues. Indentation also
//! tells the next document from a member of one that was cut off.

use super::scalar;
use super::token::{Placed, Token, Tokens};
use crate::pasted::{MAX_DEPTH, MAX_TREE, Node, Value};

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
    pub(super) repeats_key: bool,
    pub(super) limit: Option<Exceeded>,
}

/// An object or a list that is being read.
struct Frame {
    node: Node,
    /// The key that waits for its value.
    key: Option<String>,
    /// Indentation of the line on which it begins, and of its members.
    indent: usize,
    member_indent: Option<usize>,
    /// The number of fields before its first gap.
    before_gap: Option<usize>,
}

impl Frame {
    fn is_list(&self) -> bool {
        matches!(self.node.value, Value::List { .. })
    }

    fn set_open(&mut self) {
        if let Value::List { open, .. } | Value::Object { open, .. } = &mut self.node.value {
            *open = true;
        }
    }
}

struct Parser<'a> {
    tokens: Tokens<'a>,
    /// The innermost container, and those around it.
    top: Frame,
    outer: Vec<Frame>,
    /// Indentation and number of the line of the last token.
    indent: usize,
    line: u32,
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

fn frame(bracket: u8, line: u32, indent: usize) -> Frame {
    let node = if bracket == b'[' {
        Node::list(line, Vec::new(), false)
    } else {
        Node::object(line, false)
    };
    Frame { node, key: None, indent, member_indent: None, before_gap: None }
}

impl<'a> Parser<'a> {
    fn new(text: &'a str, line: u32, indent: usize) -> Self {
        let mut tokens = Tokens::new(text, line);
        let is_headless = text.starts_with('"');
        let mut top = frame(text.bytes().next().unwrap_or(b'{'), line, indent);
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
            is_valid: false,
            is_headless,
            after_gap: false,
            result,
        }
    }

    fn run(mut self) -> Repaired {
        let is_closed = loop {
            let next = self.tokens.next();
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
            self.top.set_open();
            while self.close() {
                self.top.set_open();
            }
        }
        self.finish_top();
        Repaired { node: self.top.node, ..self.result }
    }

    /// Takes one token, and says whether it closed the document. `None` if it is not a part of it.
    fn step(&mut self, next: Placed<'a>) -> Option<bool> {
        if self.tokens.at > MAX_TREE {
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
            Token::Key(key) => self.key(key, next.line)?,
            Token::Open(bracket) => self.open(bracket, next)?,
            Token::Close(bracket) => return Some(self.close_with(bracket, next.line)),
            Token::Text(text) | Token::Word(text) => self.value(text, next)?,
            Token::Foreign => self.foreign(next)?,
            Token::End => return None,
        }
        Some(false)
    }

    /// Whether a bracket at the start of a line is too far left to be a member.
    fn begins_document(&self, next: Placed<'_>) -> bool {
        let root = self.outer.first().unwrap_or(&self.top);
        let is_left = next.indent.is_some_and(|indent| {
            // A document that began with a field on its first line is compact.
            root.member_indent
                .map_or(indent <= root.indent, |members| indent <= root.indent && indent < members)
        });
        matches!(next.token, Token::Open(_))
            && is_left
            && !self.tokens.rest().starts_with(['.', '…'])
    }

    fn key(&mut self, key: &str, line: u32) -> Option<()> {
        if self.top.key.is_some() {
            self.unknown(line);
        }
        while self.top.is_list() {
            self.gap(line);
            self.after_gap = false;
            self.close().then_some(())?;
        }
        let name = if let Some(Value::Text(name)) = scalar(key) { name } else { key.to_owned() };
        self.top.key = Some(name);
        Some(())
    }

    fn open(&mut self, bracket: u8, next: Placed<'_>) -> Option<()> {
        if !self.top.is_list() && self.top.key.is_none() {
            // Where a field should be, `[...]` and `{...}` are gaps, and anything else is another document.
            let mut ahead = self.tokens.clone();
            (ahead.next().token == Token::Gap && matches!(ahead.next().token, Token::Close(_)))
                .then_some(())?;
            self.tokens = ahead;
            self.gap(next.line);
            return Some(());
        }
        // A prompt such as `[ops@host ~]$`.
        let rest = self.tokens.rest();
        let is_word = rest.starts_with(char::is_alphabetic)
            && !["true", "false", "null"].iter().any(|word| rest.starts_with(word));
        if is_word && next.indent == Some(0) {
            return None;
        }
        if self.outer.len() + 1 >= MAX_DEPTH {
            self.result.limit = Some(Exceeded::Depth);
            return None;
        }
        let inner = frame(bracket, next.line, self.indent);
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
        }
        !self.close()
    }

    /// Adds the innermost container to the one around it. `false` if there is none.
    fn close(&mut self) -> bool {
        let Some(parent) = self.outer.pop() else { return false };
        self.finish_top();
        let inner = std::mem::replace(&mut self.top, parent).node;
        // `{...}` in a list stands for any number of items.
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

    /// Looks for repeated keys. Behind a gap they show that the text went on in another object of the same kind.
    fn finish_top(&mut self) {
        let Value::Object { fields, .. } = &mut self.top.node.value else { return };
        let repeats = |fields: &[(String, Node)]| {
            let mut keys: Vec<&str> = fields.iter().map(|(key, _)| key.as_str()).collect();
            keys.sort_unstable();
            keys.windows(2).any(|pair| pair[0] == pair[1])
        };
        if repeats(fields) {
            fields.truncate(self.top.before_gap.unwrap_or(fields.len()));
            self.result.repeats_key |= repeats(fields);
        }
    }

    fn add(&mut self, node: Node) {
        let key = self.top.key.take();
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
                self.tokens.at += self.tokens.rest().find(':')? + 1;
                return self.key(text, next.line);
            }
            self.add(Node::new(next.line, scalar(text).unwrap_or(Value::Unknown)));
            return Some(());
        }
        if !self.top.is_list() && self.top.key.is_none() {
            return self.foreign(next);
        }
        let is_text = text.starts_with('"');
        let is_elided = is_text && self.top.is_list() && matches!(text, "\"...\"" | "\"…\"");
        match scalar(text) {
            Some(_) if is_elided => self.gap(next.line),
            Some(value) if self.is_whole(is_text) => self.add(Node::new(next.line, value)),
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
    fn is_whole(&self, is_text: bool) -> bool {
        let after = self.tokens.peek();
        match after.token {
            Token::Comma | Token::Close(_) | Token::Key(_) => true,
            Token::Gap | Token::End => is_text,
            _ => is_text && after.indent.is_some(),
        }
    }

    /// Passes a line that is not JSON, if the document goes on behind it.
    fn foreign(&mut self, next: Placed<'_>) -> Option<()> {
        let mut ahead = self.tokens.clone();
        // A long line is a compact document, and searching its end again and again would not be linear.
        let rest = ahead.rest();
        let end = rest.bytes().take(200).position(|byte| byte == b'\n')?;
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
        let passed = &self.tokens.passed_since(next.start);
        (goes_on
            && !is_command
            && !passed.ends_with(['{', '['])
            && !matches!(*passed, "$" | "curl" | "nats"))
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
        if self.top.key.is_some() {
            self.add(Node::new(line, Value::Unknown));
        }
        self.count_gap(line);
        self.top.set_open();
        self.top.before_gap.get_or_insert(self.top.node.fields().len());
        self.after_gap = true;
    }

    fn count_gap(&mut self, line: u32) {
        self.result.gaps.get_or_insert((line, 0)).1 += 1;
    }

    /// Finds the container in which the text continues behind a gap. `false` if the token is passed over, because
    /// it lies in a container whose beginning was left out.
    fn realign(&mut self, next: Placed<'_>) -> bool {
        if next.token == Token::Comma {
            return false;
        }
        let is_close = matches!(next.token, Token::Close(_));
        let is_json = is_close
            || matches!(
                next.token,
                Token::Key(_) | Token::Open(_) | Token::Text(_) | Token::Word(_)
            );
        let root = self.outer.first().unwrap_or(&self.top);
        let step = root.member_indent.filter(|members| *members > root.indent || self.is_headless);
        if let Some(indent) = next.indent.filter(|_| is_json && step.is_some()) {
            while indent + usize::from(is_close) <= self.top.indent && self.close() {
                self.top.set_open();
                self.top.before_gap.get_or_insert(self.top.node.fields().len());
            }
            if self
                .top
                .member_indent
                .is_some_and(|members| indent + usize::from(is_close) > members)
            {
                self.tokens.skip_line();
                self.result.length = self.tokens.at;
                return false;
            }
        }
        self.after_gap = false;
        true
    }
}
