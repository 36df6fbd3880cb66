//! Splits damaged JSON into tokens.

/// Most bytes of a placeholder or of a note on an elision.
const MAX_NOTE: usize = 120;

/// Most bytes of a comment.
const MAX_COMMENT: usize = 400;

/// Words with which people mark what they left out.
const OMISSIONS: [&str; 10] =
    ["...", "…", "snip", "omit", "truncat", "more", "redact", "remov", "elid", "skip"];

/// At the start of a line, these are no values.
const BRACKETED_DOTS: [&str; 4] = ["[...]", "[…]", "{...}", "{…}"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token<'a> {
    /// `{` or `[`.
    Open(u8),
    /// `}` or `]`.
    Close(u8),
    Comma,
    /// A string with its quotes, and the colon behind it.
    Key(&'a str),
    /// A string with its quotes.
    Text(&'a str),
    /// A number, a literal, or a word in their place.
    Word(&'a str),
    /// A mark that something was left out.
    Gap,
    /// A string that its line does not close, or anything else that JSON does not have.
    Foreign,
    End,
}

/// A token and its place.
#[derive(Clone, Copy, Debug)]
pub(super) struct Placed<'a> {
    pub(super) token: Token<'a>,
    pub(super) start: usize,
    pub(super) line: u32,
    /// The indentation, if it is the first token on its line.
    pub(super) indent: Option<usize>,
}

#[derive(Clone)]
pub(super) struct Tokens<'a> {
    text: &'a str,
    pub(super) at: usize,
    line: u32,
}

/// The length of the string at the start of a text, with its quotes. The error is the length of the rest of its line,
/// if that does not close it.
pub(in crate::pasted) fn string_length(text: &str) -> Result<usize, usize> {
    let (bytes, mut at) = (text.as_bytes(), 1);
    while let Some(next) =
        bytes.get(at..).and_then(|rest| memchr::memchr3(b'"', b'\\', b'\n', rest))
    {
        at += next;
        match bytes[at] {
            b'"' => return Ok(at + 1),
            b'\n' => return Err(at),
            _ => at += if bytes.get(at + 1) == Some(&b'\n') { 1 } else { 2 },
        }
    }
    Err(text.len())
}

/// The length of the key at the start of a text, with its colon.
pub(super) fn key_length(text: &str) -> Option<usize> {
    let length = text.starts_with('"').then(|| string_length(text).ok())??;
    let rest = text[length..].trim_start_matches([' ', '\t']).strip_prefix(':')?;
    Some(text.len() - rest.len())
}

/// The start of a text, up to the end of its line.
fn head(text: &str) -> &str {
    let head = &text[..text.floor_char_boundary(MAX_NOTE)];
    head.split('\n').next().unwrap_or(head)
}

fn is_omission(note: &str) -> bool {
    let note = note.to_ascii_lowercase();
    OMISSIONS.iter().any(|word| note.contains(word))
}

impl<'a> Tokens<'a> {
    pub(super) fn new(text: &'a str, line: u32) -> Self {
        Self { text, at: 0, line }
    }

    pub(super) fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    pub(super) fn passed_since(&self, start: usize) -> &'a str {
        &self.text[start..self.at]
    }

    pub(super) fn peek(&self) -> Placed<'a> {
        self.clone().next()
    }

    pub(super) fn pass_colon(&mut self) -> Option<()> {
        let (blanks, _) = self.rest().split_once(':')?;
        self.line = self.line.saturating_add(crate::pasted::text::breaks(blanks));
        self.at += blanks.len() + 1;
        Some(())
    }

    pub(super) fn skip_line(&mut self) {
        self.at += self.rest().find('\n').unwrap_or(self.rest().len());
    }

    pub(super) fn next(&mut self) -> Placed<'a> {
        let mut indent = None;
        loop {
            let rest = self.rest();
            let (start, line) = (self.at, self.line);
            let (token, length) = match rest.as_bytes() {
                [] => (Some(Token::End), 0),
                [b'\n', ..] => {
                    self.line = line.saturating_add(1);
                    let blanks = rest[1..].bytes().take_while(|byte| b" \t".contains(byte)).count();
                    indent = Some(blanks);
                    (None, 1 + blanks)
                }
                [b' ' | b'\t' | b'\r', ..] => (None, 1),
                [b'/', b'/' | b'*', ..]
                | [b'#', b' ' | b'.', ..]
                | [b'<', b'-' | b'=' | b'<', ..] => self.comment(),
                [b'[' | b'{', ..]
                    if indent.is_some()
                        && let Some(dots) =
                            BRACKETED_DOTS.iter().find(|dots| rest.starts_with(**dots)) =>
                {
                    (Some(Token::Gap), dots.len())
                }
                _ => {
                    let (token, length) = token(rest);
                    (Some(token), length)
                }
            };
            self.at += length;
            if let Some(token) = token {
                return Placed { token, start, line, indent };
            }
        }
    }

    /// A comment is nothing, unless it says that something was left out. One with JSON in it is foreign, and so is the
    /// prompt of root. That also keeps a look ahead from passing the beginning of another document.
    fn comment(&mut self) -> (Option<Token<'a>>, usize) {
        let rest = self.rest();
        let near = &rest[..rest.floor_char_boundary(MAX_COMMENT)];
        let end = if near.starts_with("/*") {
            near.find("*/").map(|end| end + 2)
        } else {
            near.find('\n').or((near.len() == rest.len()).then_some(near.len()))
        };
        let is_prompt = ["# nats ", "# curl ", "# wget ", "# kubectl "]
            .iter()
            .any(|command| near.starts_with(command));
        let comment = end.map(|end| &near[..end]);
        let Some(comment) =
            comment.filter(|text| !is_prompt && !text.contains('{') && !text.contains("\":"))
        else {
            return (Some(Token::Foreign), 1);
        };
        self.line = self.line.saturating_add(crate::pasted::text::breaks(comment));
        (is_omission(comment).then_some(Token::Gap), comment.len())
    }
}

fn token(rest: &str) -> (Token<'_>, usize) {
    let first = rest.as_bytes()[0];
    if let Some(length) = bracketed_note(rest) {
        return (Token::Gap, length);
    }
    match first {
        b'{' | b'[' => (Token::Open(first), 1),
        b'}' | b']' => (Token::Close(first), 1),
        b',' => (Token::Comma, 1),
        b'"' => match (string_length(rest), key_length(rest)) {
            (Ok(length), Some(with_colon)) => (Token::Key(&rest[..length]), with_colon),
            (Ok(length), None) => (Token::Text(&rest[..length]), length),
            (Err(length), _) => (Token::Foreign, length),
        },
        _ if ["..", "…", ". .", "⋮", "--"].iter().any(|dots| rest.starts_with(dots)) => {
            // Words may follow, as in `... 12 more ...`.
            let note = head(rest);
            (Token::Gap, note.find(['"', ',', '{', '}', '[', ']']).unwrap_or(note.len()))
        }
        _ => {
            let is_end = |c: char| c.is_whitespace() || ",{}[]\"".contains(c);
            match rest.find(is_end).unwrap_or(rest.len()) {
                0 => (Token::Foreign, rest.chars().next().map_or(0, char::len_utf8)),
                length => (Token::Word(&rest[..length]), length),
            }
        }
    }
}

/// The length of `<anything>`, `(12 more)` or `[snip]`. `[...]` is a list with a gap.
fn bracketed_note(rest: &str) -> Option<usize> {
    let close = match rest.as_bytes() {
        [b'<', ..] => '>',
        [b'(', ..] => ')',
        [b'[', letter, ..] if letter.is_ascii_alphabetic() => ']',
        _ => return None,
    };
    let note = head(rest);
    let note = &note[..=note.find(close)?];
    (!note.contains('"') && (close == '>' || is_omission(note))).then_some(note.len())
}
