//! Known ways through objects: which text followed each value before.
//!
//! A server writes ten thousand streams with the same names in the same order. Comparing `,"bytes":` with what
//! came next the last time is quicker than reading a name and looking it up. A way is kept only of JSON that was
//! checked, and it is taken only if all its bytes are there. So ways change the time, never the result.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU8, Ordering::Relaxed};

use super::cursor::Cursor;

/// Most ways through one kind of object. Further fields are read by their names.
const MAX_WAYS: usize = 160;

/// Most bytes of a way.
const MAX_LENGTH: usize = 96;

/// The ways that were seen to follow a place, counted from 1. Servers omit zeros, so there are several.
type Fork = [AtomicU8; 4];

/// The ways through one kind of object. All threads share them.
#[derive(Debug)]
pub struct Ways {
    first: Fork,
    all: [OnceLock<Way>; MAX_WAYS],
}

/// The text between two values, or between a value and the outside of its object.
#[derive(Debug)]
struct Way {
    written: Box<str>,
    /// The number of the field that it leads to; `None` at the end of the object.
    field: Option<usize>,
    next: Fork,
}

impl Default for Ways {
    fn default() -> Self {
        Self::new()
    }
}

impl Ways {
    /// No way is known yet.
    pub const fn new() -> Self {
        Self { first: [const { AtomicU8::new(0) }; _], all: [const { OnceLock::new() }; _] }
    }

    /// Goes through an object. `number` always has to give a name the same number. `value` gets the number of each
    /// field, and has to pass its value.
    #[inline]
    pub fn object<'a>(
        &self,
        json: &mut Cursor<'a>,
        number: &dyn Fn(&str) -> usize,
        mut value: impl FnMut(&mut Cursor<'a>, usize) -> Option<()>,
    ) -> Option<()> {
        let (mut fork, mut is_first) = (Some(&self.first), true);
        loop {
            let (field, way) = match fork.and_then(|fork| self.take(json, fork)) {
                Some(way) => (way.field, Some(way)),
                None => self.find(json, (fork, is_first), number)?,
            };
            let Some(field) = field else { return Some(()) };
            value(json, field)?;
            (fork, is_first) = (way.map(|way| &way.next), false);
        }
    }

    /// Passes one of the ways that are known here.
    #[inline(always)]
    #[expect(clippy::inline_always, reason = "a call takes longer than comparing a name")]
    fn take(&self, json: &mut Cursor<'_>, fork: &Fork) -> Option<&Way> {
        for known in fork {
            let way = self.all.get(usize::from(known.load(Relaxed)).wrapping_sub(1))?.get()?;
            if json.pass_written(&way.written) {
                return Some(way);
            }
        }
        None
    }

    /// Reads up to the next value, and keeps the way there if there is room.
    #[cold]
    fn find(
        &self,
        json: &mut Cursor<'_>,
        (fork, is_first): (Option<&Fork>, bool),
        number: &dyn Fn(&str) -> usize,
    ) -> Option<(Option<usize>, Option<&Way>)> {
        let start = json.position();
        if is_first {
            json.pass(b'{')?;
        }
        let name = if json.has_next(b'}', is_first)? { Some(json.text()?) } else { None };
        json.pass(if name.is_some() { b':' } else { b'}' })?;
        if name.is_some() {
            json.peek()?;
        }
        let field = name.map(|name| number(&name));
        Some((field, fork.and_then(|fork| self.keep(json.since(start), field, fork))))
    }

    fn keep(&self, written: &str, field: Option<usize>, fork: &Fork) -> Option<&Way> {
        let free = fork.iter().find(|known| known.load(Relaxed) == 0);
        let free = free.filter(|_| written.len() <= MAX_LENGTH)?;
        let new = || Way { written: written.into(), field, next: Fork::default() };
        let mut all = self.all.iter().map(|way| way.get_or_init(new)).zip(1..);
        let (way, number) = all.find(|(way, _)| *way.written == *written)?;
        free.store(number, Relaxed);
        Some(way)
    }
}
