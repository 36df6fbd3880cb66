//! A part of a JSON stream in memory, so that a reply of gigabytes can be read one series at a time.

use std::io::Read;

use nats_hindsight_snapshot::json::{Cursor, utf8};

/// Bytes that are read at a time.
const CHUNK: usize = 256 << 10;

/// Most bytes of one series.
const MAX_VALUE: usize = 64 << 20;

pub(super) struct Window<'a> {
    source: &'a mut dyn Read,
    text: String,
    at: usize,
    /// The start of a character whose rest is still in the source.
    pending: Vec<u8>,
    /// Bytes that were parsed.
    pub(super) passed: u64,
    pub(super) has_failed: bool,
}

impl<'a> Window<'a> {
    pub(super) fn new(source: &'a mut dyn Read) -> Self {
        Self {
            source,
            text: String::new(),
            at: 0,
            pending: Vec::new(),
            passed: 0,
            has_failed: false,
        }
    }

    /// Parses what comes next. A step that fails is repeated with more of the stream.
    pub(super) fn parse<T>(
        &mut self,
        mut step: impl FnMut(&mut Cursor<'_>) -> Option<T>,
    ) -> Option<T> {
        loop {
            let mut json = Cursor::new(self.text.get(self.at..)?);
            if let Some(value) = step(&mut json) {
                self.at += json.position();
                self.passed += json.position() as u64;
                return Some(value);
            }
            self.fill()?;
        }
    }

    pub(super) fn peek(&mut self) -> Option<u8> {
        #[expect(
            clippy::redundant_closure_for_method_calls,
            reason = "the path binds the lifetime of the cursor"
        )]
        self.parse(|json| json.peek())
    }

    /// Passes a bracket or a comma if it comes next.
    pub(super) fn passes(&mut self, sign: u8) -> bool {
        self.peek() == Some(sign) && self.parse(|json| json.pass(sign)).is_some()
    }

    /// Whether no more than so many bytes are left.
    pub(super) fn ends_within(&mut self, bytes: usize) -> bool {
        self.fill();
        self.text.trim().len() <= bytes
    }

    /// Reads at least as much again as it holds, which keeps repeated steps linear.
    fn fill(&mut self) -> Option<()> {
        self.text.drain(..std::mem::take(&mut self.at));
        if self.has_failed || self.text.len() > MAX_VALUE {
            return None;
        }
        let before = self.pending.len();
        let mut chunk = self.source.take(CHUNK.max(self.text.len()) as u64);
        self.has_failed = chunk.read_to_end(&mut self.pending).is_err();
        if self.pending.len() == before {
            return None;
        }
        let unfinished = self.pending.iter().rev().take(3).position(|byte| *byte >= 0xc0);
        let end = match unfinished {
            Some(back) if chunk.limit() == 0 => self.pending.len() - back - 1,
            _ => self.pending.len(),
        };
        match utf8(&self.pending[..end]) {
            Some(text) => self.text.push_str(text),
            None => self.text.push_str(&String::from_utf8_lossy(&self.pending[..end])),
        }
        self.pending.drain(..end);
        Some(())
    }
}
