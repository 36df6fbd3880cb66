//! A position in a text, and the white space and comments between tokens.

#[derive(Clone, Copy)]
pub(super) struct Cursor<'a> {
    text: &'a str,
    pub(super) offset: usize,
    pub(super) lines_passed: u32,
}

impl<'a> Cursor<'a> {
    pub(super) const fn new(text: &'a str) -> Self {
        Self { text, offset: 0, lines_passed: 0 }
    }

    pub(super) fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    pub(super) fn since(&self, start: Self) -> &'a str {
        &self.text[start.offset..self.offset]
    }

    /// In characters, from 1.
    pub(super) fn column(&self) -> u32 {
        let before = self.text[..self.offset].chars().rev().take_while(|it| *it != '\n');
        u32::try_from(before.count() + 1).unwrap_or(u32::MAX)
    }

    pub(super) fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    pub(super) fn is_at(&self, any_of: &str) -> bool {
        self.peek().is_some_and(|it| any_of.contains(it))
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.offset == self.text.len()
    }

    pub(super) fn advance(&mut self) -> Option<char> {
        let next = self.peek()?;
        self.offset += next.len_utf8();
        self.lines_passed += u32::from(next == '\n');
        Some(next)
    }

    pub(super) fn eat(&mut self, any_of: &str) -> bool {
        self.is_at(any_of) && self.advance().is_some()
    }

    pub(super) fn take_while(&mut self, wanted: impl Fn(char) -> bool) -> &'a str {
        let start = *self;
        while self.peek().is_some_and(&wanted) {
            self.advance();
        }
        self.since(start)
    }

    pub(super) fn skip_blanks(&mut self) {
        self.take_while(|it| matches!(it, ' ' | '\t'));
    }

    pub(super) fn skip_white_space(&mut self) {
        self.take_while(char::is_whitespace);
    }

    /// Stops before the end of the line, which for the server is also a lone carriage return.
    pub(super) fn skip_comment(&mut self) -> bool {
        let is_comment = self.is_at("#") || self.rest().starts_with("//");
        if is_comment {
            self.take_while(|it| !matches!(it, '\n' | '\r'));
        }
        is_comment
    }

    pub(super) fn skip_to_token(&mut self) {
        self.skip_white_space();
        while self.skip_comment() {
            self.skip_white_space();
        }
    }

    pub(super) fn skip_to_separator(&mut self) {
        self.skip_blanks();
        self.skip_comment();
    }
}
