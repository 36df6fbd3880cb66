//! The structure of one text: entries, blocks and lists.

use std::mem;
use std::rc::Rc;

use super::cursor::Cursor;
use super::references::{Definition, Progress, Scope, Stopped};
use super::scalar::{self, Problem, Scalar};
use super::{Data, Entry, Node, Text, VALUE_SIZE};
use crate::{FlawKind, HoleKind, Place};

const OPEN_BLOCK: Problem = "an opening brace is never closed";
const NO_VALUE: Problem = "a key has no value";

pub(super) struct Parser<'a, 'b> {
    text: &'a Text,
    cursor: Cursor<'a>,
    progress: &'a mut Progress<'b>,
    scope: Scope,
    enclosing: Vec<Scope>,
}

impl<'a, 'b> Parser<'a, 'b> {
    /// Reads `content`, which stands at the place of `text`, as far as possible.
    pub(super) fn read(text: &'a Text, content: &'a str, progress: &'a mut Progress<'b>) -> Scope {
        let cursor = Cursor::new(content);
        let mut parser =
            Self { text, cursor, progress, scope: Scope::default(), enclosing: Vec::new() };
        let (Ok(()) | Err(Stopped)) = parser.check_text().and_then(|()| parser.top_level());
        parser.scope
    }

    fn place(&self, at: Cursor<'_>) -> Place {
        // The lines of an environment variable are not lines of the file.
        let lines = if self.progress.is_in_environment() { 0 } else { at.lines_passed };
        Place { file: self.text.file.clone(), line: self.text.first_line.saturating_add(lines) }
    }

    fn refuse(&mut self, at: Cursor<'_>, problem: Problem) -> Stopped {
        self.progress.refuse(self.place(at), at.column(), problem)
    }

    fn token<T>(&mut self, read: fn(&mut Cursor<'a>) -> Result<T, Problem>) -> Result<T, Stopped> {
        let start = self.cursor;
        read(&mut self.cursor).map_err(|problem| self.refuse(start, problem))
    }

    fn check_text(&mut self) -> Result<(), Stopped> {
        let place = self.place(self.cursor);
        self.progress.spend(self.cursor.rest().len(), 0, &place)?;
        if self.cursor.rest().contains('\0') {
            self.cursor.take_while(|it| it != '\0');
            return Err(self.refuse(self.cursor, "the text has a zero byte; save it as UTF-8"));
        }
        if self.cursor.eat("\u{feff}") {
            self.progress.flaw(FlawKind::ByteOrderMark, place);
        }
        Ok(())
    }

    /// Outer braces open no scope, and the server is lenient about their balance.
    fn top_level(&mut self) -> Result<(), Stopped> {
        let mut braces = 0_usize;
        loop {
            self.cursor.skip_to_token();
            let start = self.cursor;
            let is_last_brace =
                start.rest().strip_prefix('}').is_some_and(|it| it.trim_start().is_empty());
            if matches!(start.rest(), "" | "'" | "\"") || (is_last_brace && braces == 0) {
                return Ok(());
            }
            if self.cursor.eat("{") {
                braces += 1;
            } else if braces > 0 && self.cursor.eat("}") {
                braces -= 1;
                self.cursor.skip_white_space();
                if braces > 0
                    && !(self.cursor.skip_comment()
                        || self.cursor.eat(",;")
                        || self.cursor.is_at("}"))
                {
                    return Err(self.refuse(start, "a block has no key"));
                }
            } else if self.cursor.is_at("/") {
                return Err(
                    self.refuse(start, "a comment must begin with two slashes or a number sign")
                );
            } else {
                self.entry()?;
                self.top_level_separator(start, braces > 0)?;
            }
        }
    }

    fn top_level_separator(
        &mut self,
        entry: Cursor<'_>,
        is_in_braces: bool,
    ) -> Result<(), Stopped> {
        self.cursor.skip_to_separator();
        // The server takes a single slash for a space here, and for a comma in blocks and lists.
        while self.cursor.eat("/") {
            self.cursor.skip_to_separator();
        }
        match self.cursor.peek() {
            None if is_in_braces => Err(self.refuse(self.cursor, OPEN_BLOCK)),
            Some('}') if is_in_braces => Ok(()),
            None | Some('\r' | '\n' | ',' | ';' | '}') => {
                self.cursor.advance();
                Ok(())
            }
            Some(_) => Err(self.refuse_rest(entry)),
        }
    }

    /// Text after a value often results from a mistake in the key before it.
    fn refuse_rest(&mut self, entry: Cursor<'_>) -> Stopped {
        let key = entry.rest().split(ends_key).next().unwrap_or_default();
        if key.starts_with('}') {
            self.refuse(entry, "a closing brace has no opening brace")
        } else if key.contains(['{', '[']) && !entry.is_at("'\"{[") {
            self.refuse(entry, "a key needs a space or a colon before its brace or bracket")
        } else {
            self.refuse(
                self.cursor,
                "more text follows a value; quotes, a comma or a line break may be missing",
            )
        }
    }

    fn entry(&mut self) -> Result<(), Stopped> {
        let start = self.cursor;
        let is_quoted = start.is_at("'\"");
        let key = self.token(if is_quoted { scalar::quoted } else { unquoted_key })?;
        if !is_quoted
            && key.eq_ignore_ascii_case("include")
            && self.cursor.peek().is_some_and(char::is_whitespace)
        {
            self.cursor.skip_blanks();
            let path = self.token(scalar::include_path)?;
            let included = self.progress.include(self.text, path, self.place(start))?;
            self.scope.append(included);
            return self.progress.proceed();
        }
        self.cursor.skip_white_space();
        if self.cursor.is_at_end() {
            return Err(self.refuse(start, NO_VALUE));
        }
        self.cursor.eat(":=");
        if self.enclosing.is_empty() {
            self.cursor.skip_blanks();
        } else {
            self.cursor.skip_white_space();
            if self.cursor.is_at(",") {
                return Err(self.refuse(start, NO_VALUE));
            }
        }
        self.define(key, self.place(start))
    }

    fn define(&mut self, key: &str, place: Place) -> Result<(), Stopped> {
        let size_before = self.progress.parsed.size + self.cursor.offset;
        let deepest_before = mem::replace(&mut self.progress.deepest, self.progress.depth);
        let value = if !self.enclosing.is_empty() && self.cursor.is_at("}") {
            // As after an odd suffix, the server goes on and stores the block under the wrong key.
            self.progress.spend(VALUE_SIZE, 0, &place)?;
            self.progress.flaw(FlawKind::DroppedValue, place.clone());
            Node { data: Data::Unknown, place: place.clone() }
        } else {
            self.value()?
        };
        self.scope.define(Definition {
            entry: Entry { key: key.into(), place, value, is_used_as_variable: false },
            size: self.progress.parsed.size + self.cursor.offset - size_before,
            depth: self.progress.deepest - self.progress.depth,
        });
        self.progress.deepest = self.progress.deepest.max(deepest_before);
        self.progress.proceed()
    }

    /// Returns a block or list even if parsing stopped inside it.
    fn value(&mut self) -> Result<Node, Stopped> {
        let start = self.cursor;
        let place = self.place(start);
        let is_nested = self.cursor.eat("{[");
        self.progress.spend(VALUE_SIZE, usize::from(is_nested), &place)?;
        if !is_nested {
            return Ok(Node { data: self.scalar(place.clone())?, place });
        }
        self.progress.depth += 1;
        let data = if start.is_at("{") {
            self.enclosing.push(mem::take(&mut self.scope));
            let (Ok(()) | Err(Stopped)) = self.block(start);
            let block = mem::replace(&mut self.scope, self.enclosing.pop().unwrap_or_default());
            Data::Map(block.into_entries().into())
        } else {
            let mut items = Vec::new();
            let (Ok(()) | Err(Stopped)) = self.list(start, &mut items);
            Data::List(items.into())
        };
        self.progress.depth -= 1;
        Ok(Node { data, place })
    }

    fn block(&mut self, opening: Cursor<'_>) -> Result<(), Stopped> {
        loop {
            self.cursor.skip_to_token();
            if self.cursor.eat("}") {
                return Ok(());
            }
            if self.cursor.is_at_end() || self.cursor.is_at("]") {
                return Err(self.refuse(opening, OPEN_BLOCK));
            }
            let start = self.cursor;
            self.entry()?;
            self.cursor.skip_to_separator();
            if !(self.cursor.eat("\r\n,;/") || self.cursor.is_at("}]") || self.cursor.is_at_end()) {
                return Err(self.refuse_rest(start));
            }
        }
    }

    fn list(&mut self, opening: Cursor<'_>, items: &mut Vec<Node>) -> Result<(), Stopped> {
        let mut number_with_bracket = None;
        let (at, problem) = loop {
            self.cursor.skip_to_token();
            if self.cursor.eat("]") {
                return Ok(());
            }
            let start = self.cursor;
            match start.peek() {
                None | Some('}') => break (opening, "an opening bracket is never closed"),
                Some(',') => {
                    break (start, "a comma in a list must follow a value on the same line");
                }
                Some('/') => {
                    break (start, "a value in a list that begins with a slash needs quotes");
                }
                Some(_) => items.push(self.value()?),
            }
            self.progress.proceed()?;
            if start.is_at("0123456789") && self.cursor.since(start).ends_with(']') {
                number_with_bracket = Some(start);
            }
            self.cursor.skip_to_separator();
            if !(self.cursor.eat("\r\n,/") || self.cursor.is_at("]}") || self.cursor.is_at_end()) {
                break (self.cursor, "a comma or a closing bracket is missing in a list");
            }
        };
        Err(match number_with_bracket {
            Some(number) => self.refuse(number, "a number needs a space before a closing bracket"),
            None => self.refuse(at, problem),
        })
    }

    fn scalar(&mut self, place: Place) -> Result<Data, Stopped> {
        let start = self.cursor;
        let scalar = self.token(scalar::read)?;
        if let Scalar::Plain(Data::Text(text)) = &scalar
            && is_cut_url(self.cursor.since(start), self.cursor.rest())
        {
            self.progress.parsed.cut_urls.insert(Rc::clone(text));
        }
        Ok(match scalar {
            Scalar::Plain(data) => data,
            Scalar::Variable(name) => self.variable(name, place)?,
            Scalar::Template => {
                self.progress.hole(HoleKind::Placeholder, place);
                Data::Unknown
            }
            Scalar::NumberLike(data) => {
                self.progress.flaw(FlawKind::NumberLikeString, place);
                data
            }
            Scalar::OddSuffix => {
                self.progress.flaw(FlawKind::DroppedValue, place);
                Data::Unknown
            }
        })
    }

    fn variable(&mut self, name: &str, place: Place) -> Result<Data, Stopped> {
        let scopes = self.enclosing.iter_mut().chain([&mut self.scope]);
        let Some(definition) = scopes.rev().find_map(|it| it.find(name)) else {
            return self.progress.environment(self.text, name, place);
        };
        definition.entry.is_used_as_variable = true;
        self.progress.spend(definition.size, definition.depth, &place)?;
        Ok(definition.entry.value.data.clone())
    }
}

/// Whether an `@` without a URL of its own follows a URL on its line. A separator or a quote in the password has
/// then ended the value, and what looks like its host is a part of the password.
fn is_cut_url(written: &str, rest: &str) -> bool {
    if !written.contains("://") {
        return false;
    }
    let mut marks = rest.match_indices(['\n', ':']);
    let end = marks.find(|(at, mark)| *mark == "\n" || rest[*at..].starts_with("://"));
    let line = end.map_or(rest, |(at, _)| &rest[..at]);
    let Some((before, after)) = line.rsplit_once('@') else { return false };
    match written.chars().next() {
        Some(quote @ ('"' | '\'')) => {
            after.contains(quote) && (before.contains('#') || before.contains("//"))
        }
        _ => true,
    }
}

fn ends_key(next: char) -> bool {
    next.is_whitespace() || matches!(next, ':' | '=')
}

fn unquoted_key<'a>(cursor: &mut Cursor<'a>) -> Result<&'a str, Problem> {
    if cursor.is_at(":=") {
        return Err("a colon or an equals sign has no key before it");
    }
    // The server discards a single slash, and begins the key with whatever follows.
    cursor.eat("/");
    let start = *cursor;
    cursor.advance();
    cursor.take_while(|it| !ends_key(it));
    Ok(cursor.since(start))
}
