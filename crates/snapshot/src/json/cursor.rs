//! Goes through a JSON text value by value.

#![expect(clippy::inline_always, reason = "a call takes longer than passing a short value")]

use std::borrow::Cow;

use serde::de::IgnoredAny;

/// Values that stand deeper than this are left to `serde_json`, which needs no stack to skip them.
const MAX_DEPTH: usize = 32;

/// Times a byte, this is eight of that byte.
const EACH: u64 = u64::MAX / 0xff;

/// A place in a JSON text. Everything that it passes is checked.
///
/// Each method returns `None` if the text is not JSON, or has another kind of value there. The cursor is of no
/// use after that, and it does not say what is wrong: `serde_json` does.
#[derive(Clone, Debug)]
pub struct Cursor<'a> {
    json: &'a str,
    at: usize,
}

/// A value that is neither an object nor a list.
#[derive(Debug, PartialEq)]
pub enum Single<'a> {
    /// `null`.
    Null,
    /// `true` or `false`.
    Flag(bool),
    /// A whole number.
    Unsigned(u64),
    /// A negative whole number.
    Signed(i64),
    /// Any other number.
    Float(f64),
    /// A text.
    Text(Cow<'a, str>),
}

impl<'a> Cursor<'a> {
    /// The beginning of a text.
    pub const fn new(json: &'a str) -> Self {
        Self { json, at: 0 }
    }

    /// How many bytes it has passed.
    pub const fn position(&self) -> usize {
        self.at
    }

    /// What it has passed since a position.
    #[inline]
    pub fn since(&self, position: usize) -> &'a str {
        self.json.get(position..self.at).unwrap_or_default()
    }

    /// Passes white space, and returns the byte behind it; `None` at the end.
    #[inline(always)]
    pub fn peek(&mut self) -> Option<u8> {
        loop {
            let byte = self.byte()?;
            if byte > b' ' || !matches!(byte, b' ' | b'\n' | b'\t' | b'\r') {
                return Some(byte);
            }
            // A third of an archive is indentation.
            self.at += 1;
            self.pass_until(|word| word ^ (EACH * 0x20));
        }
    }

    /// Passes a bracket, a colon or a comma.
    #[inline(always)]
    pub fn pass(&mut self, sign: u8) -> Option<()> {
        (self.peek()? == sign).then(|| self.at += 1)
    }

    /// Passes the next value if it is written like this earlier one, and says whether it did.
    #[inline]
    pub fn pass_same(&mut self, earlier: &str) -> bool {
        // A number ends only where something else begins.
        let behind = self.json.as_bytes().get(self.at + earlier.len());
        matches!(behind, Some(b',' | b'}' | b'\n'))
            && !earlier.is_empty()
            && self.pass_written(earlier)
    }

    /// Passes these bytes if they are next, and says whether it did.
    #[inline(always)]
    pub(super) fn pass_written(&mut self, written: &str) -> bool {
        let end = self.at + written.len();
        let Some(next) = self.json.as_bytes().get(self.at..end) else { return false };
        let is_next = same(next, written.as_bytes());
        if is_next {
            self.at = end;
        }
        is_next
    }

    /// Goes through an object. `field` gets the name of each field, and has to pass its value.
    #[inline]
    pub fn object(
        &mut self,
        mut field: impl FnMut(&mut Self, &Cow<'a, str>) -> Option<()>,
    ) -> Option<()> {
        self.parts(*b"{}", |json| {
            let name = json.text()?;
            json.pass(b':')?;
            field(json, &name)
        })
    }

    /// Goes through a list. `entry` has to pass one value.
    #[inline]
    pub fn list(&mut self, entry: impl FnMut(&mut Self) -> Option<()>) -> Option<()> {
        self.parts(*b"[]", entry)
    }

    /// Reads a text.
    #[inline(always)]
    pub fn text(&mut self) -> Option<Cow<'a, str>> {
        self.pass(b'"')?;
        let start = self.at;
        if self.pass_plain()? == b'"' {
            return self.json.get(start..self.at - 1).map(Cow::Borrowed);
        }
        self.unescape(start - 1).map(Cow::Owned)
    }

    /// Reads a value that is neither an object nor a list.
    #[inline]
    pub fn single(&mut self) -> Option<Single<'a>> {
        match self.peek()? {
            b'"' => self.text().map(Single::Text),
            b't' => self.word(b"true").map(|()| Single::Flag(true)),
            b'f' => self.word(b"false").map(|()| Single::Flag(false)),
            b'n' => self.word(b"null").map(|()| Single::Null),
            _ => self.number(),
        }
    }

    /// Passes any value.
    #[inline]
    pub fn skip(&mut self) -> Option<()> {
        self.skip_at(0)
    }

    /// Passes any value, and returns it as it is written.
    pub fn raw(&mut self) -> Option<&'a str> {
        self.peek()?;
        let start = self.at;
        self.skip().map(|()| self.since(start))
    }

    /// Whether an object or a list has a further part. Passes the comma before it.
    #[inline(always)]
    pub(super) fn has_next(&mut self, close: u8, is_first: bool) -> Option<bool> {
        match self.peek()? {
            b',' if !is_first => {
                self.at += 1;
                Some(true)
            }
            byte if byte == close => Some(false),
            _ => is_first.then_some(true),
        }
    }

    #[inline(always)]
    fn parts(
        &mut self,
        [open, close]: [u8; 2],
        mut part: impl FnMut(&mut Self) -> Option<()>,
    ) -> Option<()> {
        self.pass(open)?;
        let mut is_first = true;
        while self.has_next(close, is_first)? {
            part(self)?;
            is_first = false;
        }
        self.at += 1;
        Some(())
    }

    #[inline(always)]
    fn skip_at(&mut self, depth: usize) -> Option<()> {
        match self.peek()? {
            b'"' => self.skip_text(),
            b'{' | b'[' => self.skip_parts(depth + 1),
            b't' => self.word(b"true"),
            b'f' => self.word(b"false"),
            b'n' => self.word(b"null"),
            _ => self.skip_number(),
        }
    }

    fn skip_parts(&mut self, depth: usize) -> Option<()> {
        if depth > MAX_DEPTH {
            let rest = serde_json::Deserializer::from_str(self.json.get(self.at..)?);
            let mut values = rest.into_iter::<IgnoredAny>();
            values.next()?.ok()?;
            self.at += values.byte_offset();
            return Some(());
        }
        if self.byte()? == b'[' {
            return self.list(|json| json.skip_at(depth));
        }
        self.parts(*b"{}", |json| {
            json.skip_text()?;
            json.pass(b':')?;
            json.skip_at(depth)
        })
    }

    #[inline(always)]
    fn skip_text(&mut self) -> Option<()> {
        self.pass(b'"')?;
        if self.pass_plain()? == b'"' { Some(()) } else { self.skip_escaped() }
    }

    /// Passes a text up to a quote or a backslash, and that sign.
    #[inline(always)]
    fn pass_plain(&mut self) -> Option<u8> {
        self.pass_until(not_plain);
        let sign = self.byte().filter(|sign| *sign >= b' ')?;
        self.at += 1;
        Some(sign)
    }

    /// Passes the rest of a text from behind a backslash.
    fn skip_escaped(&mut self) -> Option<()> {
        loop {
            self.at += match self.json.as_bytes().get(self.at..)? {
                [b'"' | b'\\' | b'/' | b'b' | b'f' | b'n' | b'r' | b't', ..] => 1,
                [b'u', code @ ..] if code.get(..4)?.iter().all(u8::is_ascii_hexdigit) => 5,
                _ => return None,
            };
            if self.pass_plain()? == b'"' {
                return Some(());
            }
        }
    }

    fn unescape(&mut self, quote: usize) -> Option<String> {
        // Go escapes the wildcard that so many subjects end with.
        let plain = self.json.get(quote + 1..self.at - 1)?;
        if self.word(b"u003e\"").is_some() {
            return Some([plain, ">"].concat());
        }
        self.skip_escaped()?;
        serde_json::from_str(self.since(quote)).ok()
    }

    fn number(&mut self) -> Option<Single<'a>> {
        let start = self.at;
        self.skip_number()?;
        let written = self.since(start);
        let negative = || written.parse().ok().filter(|number| *number < 0).map(Single::Signed);
        let other = || serde_json::from_str(written).ok().map(Single::Float);
        written.parse().ok().map(Single::Unsigned).or_else(negative).or_else(other)
    }

    #[inline(always)]
    fn skip_number(&mut self) -> Option<()> {
        let start = self.at;
        // Most numbers are whole, and another field follows them.
        if (self.pass_if(|byte| byte == b'0') || self.digits().is_some())
            && matches!(self.byte(), Some(b',' | b'}' | b'\n'))
        {
            return Some(());
        }
        self.at = start;
        self.skip_any_number()
    }

    fn skip_any_number(&mut self) -> Option<()> {
        self.pass_if(|byte| byte == b'-');
        if !self.pass_if(|byte| byte == b'0') {
            self.digits()?;
        }
        if self.pass_if(|byte| byte == b'.') {
            self.digits()?;
        }
        if self.pass_if(|byte| matches!(byte, b'e' | b'E')) {
            self.pass_if(|byte| matches!(byte, b'+' | b'-'));
            self.digits()?;
        }
        Some(())
    }

    #[inline(always)]
    fn digits(&mut self) -> Option<()> {
        let start = self.at;
        self.pass_until(|word| {
            let values = word ^ (EACH * 0x30);
            (values | values.wrapping_add(EACH * 6)) & (EACH * 0xf0)
        });
        (self.at > start).then_some(())
    }

    #[inline(always)]
    fn word<const N: usize>(&mut self, word: &[u8; N]) -> Option<()> {
        (self.json.as_bytes().get(self.at..)?.first_chunk() == Some(word)).then(|| self.at += N)
    }

    #[inline(always)]
    fn pass_if(&mut self, fits: impl Fn(u8) -> bool) -> bool {
        let fits = self.byte().is_some_and(fits);
        if fits {
            self.at += 1;
        }
        fits
    }

    #[inline(always)]
    fn pass_until(&mut self, marks: impl Fn(u64) -> u64) {
        self.at = first_marked(self.json.as_bytes(), self.at, marks);
    }

    #[inline(always)]
    fn byte(&self) -> Option<u8> {
        self.json.as_bytes().get(self.at).copied()
    }
}

/// The number of bytes before the quote that ends a text, if they are ASCII without escapes.
#[inline]
pub fn ascii_text(rest: &[u8]) -> Option<usize> {
    let end = first_marked(rest, 0, |word| not_plain(word) | (word & (EACH * 0x80)));
    (*rest.get(end)? == b'"').then_some(end)
}

/// Marks the first quote, backslash or control character among eight bytes.
#[inline(always)]
fn not_plain(word: u64) -> u64 {
    // Subtracting sets the highest bit of the first byte that is below the bound.
    let below = |word: u64, bound: u64| word.wrapping_sub(EACH * bound) & !word & (EACH * 0x80);
    // With bit 1 turned, the quote comes right behind the control characters.
    below(word ^ (EACH * 2), 0x21) | below(word ^ (EACH * 0x5c), 1)
}

/// Looks at eight bytes at a time, and stops at the first one in which `marks` sets a bit. It has to mark
/// zeros, which stand for the end.
#[inline(always)]
fn first_marked(bytes: &[u8], mut at: usize, marks: impl Fn(u64) -> u64) -> usize {
    loop {
        let rest = bytes.get(at..).unwrap_or_default();
        let word = rest.first_chunk().copied().unwrap_or_else(|| padded(rest));
        let marked = marks(u64::from_le_bytes(word));
        if marked != 0 {
            return at.wrapping_add(marked.trailing_zeros() as usize / 8);
        }
        at = at.wrapping_add(8);
    }
}

/// Compares texts of one length. Most are so short that calling `memcmp` would take longer.
#[inline(always)]
fn same(one: &[u8], other: &[u8]) -> bool {
    #[inline(always)]
    fn ends<const N: usize>(one: &[u8], other: &[u8]) -> bool {
        one.first_chunk::<N>() == other.first_chunk() && one.last_chunk::<N>() == other.last_chunk()
    }
    match one.len() {
        8..16 => ends::<8>(one, other),
        16..=32 => ends::<16>(one, other),
        4..8 => ends::<4>(one, other),
        1..=2 => ends::<1>(one, other),
        _ => one == other,
    }
}

#[cold]
fn padded(rest: &[u8]) -> [u8; 8] {
    std::array::from_fn(|at| rest.get(at).copied().unwrap_or(0))
}
