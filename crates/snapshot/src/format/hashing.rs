//! Reads an input and computes its digest at the same time.

use std::io;

use super::source::{ReadAt, read_up_to};
use super::{preamble, walk};
use crate::Digest;

/// Bytes read first where the length of something is unknown. Small, because an input may hold many
/// small frames.
pub(super) const FIRST_READ: usize = 1 << 10;

/// Bytes read at once while searching, and where only the digest needs them.
const CHUNK: usize = 256 << 10;

/// Reads a source and hashes every byte of it exactly once.
pub(super) struct HashingReader<'a> {
    source: &'a dyn ReadAt,
    pub(super) bytes: u64,
    hashed: u64,
    hasher: Digest,
    chunk: Vec<u8>,
}

impl<'a> HashingReader<'a> {
    pub(super) fn new(source: &'a dyn ReadAt, bytes: u64) -> Self {
        Self { source, bytes, hashed: 0, hasher: Digest::default(), chunk: Vec::new() }
    }

    /// Reads up to `want` bytes; fewer only at the end of the source.
    pub(super) fn read(&mut self, offset: u64, want: usize, into: &mut Vec<u8>) -> io::Result<()> {
        self.hash_up_to(offset)?;
        let rest = self.bytes.saturating_sub(offset);
        let want = usize::try_from(rest).unwrap_or(usize::MAX).min(want);
        read_up_to(self.source, offset, want, into)?;
        let known = usize::try_from(self.hashed.saturating_sub(offset)).unwrap_or(usize::MAX);
        if let Some(new) = into.get(known..) {
            self.hasher.update(new);
            self.hashed += new.len() as u64;
        }
        Ok(())
    }

    fn hash_up_to(&mut self, offset: u64) -> io::Result<()> {
        while self.hashed < offset.min(self.bytes) {
            let rest = usize::try_from(offset - self.hashed).unwrap_or(CHUNK).min(CHUNK);
            read_up_to(self.source, self.hashed, rest, &mut self.chunk)?;
            if self.chunk.is_empty() {
                break;
            }
            self.hasher.update(&self.chunk);
            self.hashed += self.chunk.len() as u64;
        }
        Ok(())
    }

    /// Whether a frame begins, or the input ends, at this offset.
    pub(super) fn is_boundary(&self, offset: u64) -> io::Result<bool> {
        let mut head = Vec::new();
        read_up_to(self.source, offset, 4, &mut head)?;
        Ok(offset == self.bytes || head == walk::MAGIC || head == preamble::MAGIC)
    }

    /// The next offset at which a frame or a preamble could begin, or the end of the input.
    pub(super) fn next_magic(&mut self, mut from: u64) -> io::Result<u64> {
        let (mut chunk, mut want) = (Vec::new(), FIRST_READ);
        while from < self.bytes {
            self.read(from, want, &mut chunk)?;
            let is_magic = |four: &[u8]| four == walk::MAGIC || four == preamble::MAGIC;
            if let Some(hit) = chunk.windows(4).position(is_magic) {
                return Ok(from + hit as u64);
            }
            if chunk.len() < want {
                break;
            }
            // A magic number may lie across the border of two chunks.
            from += chunk.len() as u64 - 3;
            want = CHUNK;
        }
        Ok(self.bytes)
    }

    /// The digest of the whole source. Reads what was skipped so far.
    pub(super) fn digest(mut self) -> io::Result<String> {
        self.hash_up_to(self.bytes)?;
        Ok(format!("sha256:{}", self.hasher.finish()))
    }
}
