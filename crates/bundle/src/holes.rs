//! Runs of NUL bytes in a text file. `copytruncate` leaves one at the start of a log that was not opened for appending,
//! and a power failure leaves one where the last writes were lost.

use std::io::{self, Read};

/// Bytes at the start of a file that show what it is.
const HEAD: usize = 64 << 10;

/// A hole is skipped in whole blocks, because UTF-16 may begin with a NUL byte of its own.
const BLOCK: [u8; 512] = [0; 512];

/// The length of the whole blocks of NUL at the start.
fn empty_blocks(bytes: &[u8]) -> usize {
    bytes.chunks(BLOCK.len()).take_while(|block| *block == BLOCK).count() * BLOCK.len()
}

/// The first bytes of a source after the hole that it may begin with. Reading it returns the hole, too.
#[derive(Debug, Default)]
pub struct Head {
    /// The length of the hole.
    pub hole: u64,
    pub bytes: Vec<u8>,
}

impl Head {
    /// Reads on until it has 64 KiB, and stops skipping after `max_hole` bytes. What precedes an error is kept.
    pub fn fill(&mut self, source: &mut dyn Read, max_hole: u64) -> io::Result<()> {
        loop {
            let missing = HEAD.saturating_sub(self.bytes.len());
            source.take(missing as u64).read_to_end(&mut self.bytes)?;
            let empty = empty_blocks(&self.bytes);
            if empty == 0 || self.hole >= max_hole {
                return Ok(());
            }
            self.bytes.drain(..empty);
            self.hole += empty as u64;
        }
    }

    /// The number of bytes that it took from its source.
    pub(crate) fn length(&self) -> u64 {
        self.hole + self.bytes.len() as u64
    }
}

impl Read for Head {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.hole > 0 {
            let count = io::repeat(0).take(self.hole).read(into)?;
            self.hole -= count as u64;
            return Ok(count);
        }
        let count = self.bytes.as_slice().read(into)?;
        self.bytes.drain(..count);
        Ok(count)
    }
}

/// A source without the hole at its start, and with one NUL byte for every other hole.
pub(crate) struct Collapsed<R> {
    source: R,
    is_in_hole: bool,
}

impl<R> Collapsed<R> {
    pub(crate) const fn new(source: R) -> Self {
        Self { source, is_in_hole: true }
    }

    /// Moves the bytes that stay to the front, and returns their number.
    fn collapse(&mut self, bytes: &mut [u8]) -> usize {
        let (mut from, mut kept) = (0, 0);
        loop {
            if self.is_in_hole {
                from += empty_blocks(&bytes[from..]);
                from += bytes[from..].iter().take_while(|byte| **byte == 0).count();
            }
            if from == bytes.len() {
                return kept;
            }
            let hole = memchr::memchr(0, &bytes[from..]);
            let end = hole.map_or(bytes.len(), |at| from + at + 1);
            if kept < from {
                bytes.copy_within(from..end, kept);
            }
            self.is_in_hole = hole.is_some();
            kept += end - from;
            from = end;
        }
    }
}

impl<R: Read> Read for Collapsed<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.source.read(into)?;
            let kept = self.collapse(&mut into[..count]);
            if count == 0 || kept > 0 {
                return Ok(kept);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::{Config, RngSeed};

    use super::{Collapsed, Head, Read};

    fn file() -> impl Strategy<Value = Vec<u8>> {
        let run = (0..2_u8, prop_oneof![0..3_usize, 510..515_usize, 65_000..66_000_usize]);
        prop::collection::vec(run.prop_map(|(byte, length)| vec![byte; length]), 0..6)
            .prop_map(|runs| runs.concat())
    }

    proptest! {
        #![proptest_config(Config { rng_seed: RngSeed::Fixed(7), failure_persistence: None, cases: 64, ..Config::default() })]

        #[test]
        fn a_head_gives_back_what_it_took(file in file(), max_hole in 0..200_000_u64) {
            let (mut head, mut rest, mut read) = (Head::default(), file.as_slice(), Vec::new());
            head.fill(&mut rest, max_hole).unwrap();
            head.chain(rest).read_to_end(&mut read).unwrap();
            prop_assert!(read == file);
        }

        #[test]
        fn each_hole_becomes_one_byte(mut file in file()) {
            let mut read = Vec::new();
            Collapsed::new(file.as_slice()).read_to_end(&mut read).unwrap();
            file.dedup_by(|a, b| *a == 0 && *b == 0);
            prop_assert!(read == file.strip_prefix(&[0]).unwrap_or(&file));
        }
    }
}
