//! Reads entries of a container one by one.

use std::io;

use flate2::{Decompress, FlushDecompress, Status};
use libdeflater::Decompressor;
use nats_hindsight_snapshot::format::ReadAt;

use super::contents::Container;
use super::entry::{Entry, Location};
use super::local_header::{self, HeaderError, LocalHeader};
use crate::problem::Problem;

/// Bytes read at once when entries are read in the order of the archive.
const READ_AHEAD: u64 = 64 << 10;

/// An entry counts as the next one if it begins at most this many bytes after the previous one.
/// Copying them takes about as long as one more call to the system.
const MAX_GAP: u64 = 8 << 10;

/// Bytes of room behind an unpacked entry. They show whether it is longer than declared, and libdeflate leaves its
/// fast loop where less than the longest match fits.
const SPARE_ROOM: usize = 512;

/// Bytes of extra fields expected in a local header.
const EXPECTED_EXTRA: u64 = 64;

/// Buffers that are larger than this are freed before a smaller entry is read.
const MAX_KEPT_BUFFER: usize = 8 << 20;

/// Reads entries of one container. It reuses its buffers; each thread needs its own reader.
pub struct Reader<'a> {
    container: &'a Container,
    source: &'a dyn ReadAt,
    inflater: Decompress,
    /// Inflates sound entries at once. On the small entries of an archive, libdeflate takes two thirds
    /// of the time of zlib-rs, but it cannot read in chunks, as the manifest and damaged archives need.
    at_once: Decompressor,
    window: Window,
    unpacked: Vec<u8>,
}

impl<'a> Reader<'a> {
    /// A reader for a container and the source it was opened from.
    pub fn new(container: &'a Container, source: &'a dyn ReadAt) -> Self {
        let (window, unpacked) = (Window::default(), Vec::new());
        Self {
            container,
            source,
            inflater: Decompress::new(false),
            at_once: Decompressor::new(),
            window,
            unpacked,
        }
    }

    /// A reader of the same container, for another thread.
    #[must_use]
    pub fn another(&self) -> Self {
        Self::new(self.container, self.source)
    }

    /// The container.
    pub fn container(&self) -> &'a Container {
        self.container
    }

    /// Reads one entry and checks its length and checksum.
    ///
    /// An error concerns only this entry and has its name.
    pub fn read(&mut self, index: usize) -> Result<&[u8], Problem> {
        let Some(entry) = self.container.entries().get(index) else {
            return Err(Problem::new("entry_missing", format!("there is no entry {index}")));
        };
        let container = self.container;
        let locate =
            |problem: Problem| problem.of(container.name(index)).at(entry.location.offset());
        if let Some(refusal) = entry.refused {
            return Err(locate(refusal.problem()));
        }
        self.fetch(index, entry).map_err(locate)
    }

    /// CRC-32 of the unpacked entry: unchecked from the container, or computed if the container has
    /// none. `None` if it has none and the entry cannot be read.
    pub fn checksum(&mut self, index: usize) -> Option<u32> {
        let crc = self.container.entries().get(index)?.crc;
        crc.or_else(|| self.read(index).ok().map(crc32fast::hash))
    }

    /// Reads one entry and returns its bytes as a vector, for an archive inside this one.
    pub fn take(&mut self, index: usize) -> Result<Vec<u8>, Problem> {
        let length = self.read(index)?.len();
        let inflated = self.container.entries().get(index).is_some_and(|entry| entry.deflated);
        if inflated {
            let mut taken = std::mem::take(&mut self.unpacked);
            taken.truncate(length);
            return Ok(taken);
        }
        self.read(index).map(<[u8]>::to_vec)
    }

    /// The stored bytes of an entry, and the decompressor.
    pub(super) fn stored(
        &mut self,
        index: usize,
        entry: &Entry,
    ) -> Result<(&[u8], &mut Decompress), Problem> {
        let stored = stored(self.container, self.source, &mut self.window, index, entry)?;
        Ok((stored, &mut self.inflater))
    }

    fn fetch(&mut self, index: usize, entry: &Entry) -> Result<&[u8], Problem> {
        let stored = stored(self.container, self.source, &mut self.window, index, entry)?;
        let bytes = if entry.deflated {
            inflate((&mut self.at_once, &mut self.inflater), stored, entry, &mut self.unpacked)?
        } else {
            stored
        };
        if bytes.len() as u64 != entry.length {
            return Err(wrong_size(entry));
        }
        if entry.crc.is_some_and(|crc| crc32fast::hash(bytes) != crc) {
            return Err(Problem::new("entry_damaged", "is damaged: its checksum does not match"));
        }
        Ok(bytes)
    }
}

/// The stored bytes of an entry.
fn stored<'w>(
    container: &'w Container,
    source: &dyn ReadAt,
    window: &'w mut Window,
    index: usize,
    entry: &Entry,
) -> Result<&'w [u8], Problem> {
    match &container.held {
        Some(held) => in_memory(held, entry),
        None => window.load(source, entry, container.name(index)),
    }
}

/// The bytes of an entry within the unpacked archive.
fn in_memory<'a>(held: &'a [u8], entry: &Entry) -> Result<&'a [u8], Problem> {
    let start = usize::try_from(entry.location.offset()).unwrap_or(usize::MAX);
    let stored = usize::try_from(entry.stored).unwrap_or(usize::MAX);
    held.get(start..).and_then(|rest| rest.get(..stored)).ok_or_else(cut_short)
}

fn inflate<'a>(
    (at_once, inflater): (&mut Decompressor, &mut Decompress),
    stored: &[u8],
    entry: &Entry,
    unpacked: &'a mut Vec<u8>,
) -> Result<&'a [u8], Problem> {
    let room = usize::try_from(entry.length).unwrap_or(usize::MAX).saturating_add(SPARE_ROOM);
    if unpacked.capacity() > MAX_KEPT_BUFFER && room < MAX_KEPT_BUFFER {
        *unpacked = Vec::new();
    }
    if unpacked.len() < room {
        unpacked.resize(room, 0);
    }
    if let Ok(count) = at_once.deflate_decompress(stored, &mut unpacked[..room]) {
        return Ok(&unpacked[..count]);
    }
    inflater.reset(false);
    let status = inflater.decompress(stored, &mut unpacked[..room], FlushDecompress::Finish);
    let count = inflater.total_out();
    match status {
        Ok(_) if count > entry.length => Err(wrong_size(entry)),
        Ok(Status::StreamEnd) => {
            Ok(usize::try_from(count).ok().and_then(|count| unpacked.get(..count)).unwrap_or(&[]))
        }
        Ok(Status::Ok | Status::BufError) => {
            Err(Problem::new("entry_damaged", "is damaged: its compressed data ends too early"))
        }
        Err(_) => Err(Problem::new("entry_damaged", "is damaged: its compressed data is invalid")),
    }
}

fn wrong_size(entry: &Entry) -> Problem {
    let text = format!("does not unpack to the {} bytes it declares", entry.length);
    Problem::new("entry_sizes_lie", text)
}

fn cut_short() -> Problem {
    Problem::new("entry_cut", "the archive ends before this entry does")
}

/// The part of the source that was read last.
#[derive(Default)]
struct Window {
    bytes: Vec<u8>,
    filled: usize,
    at: u64,
}

impl Window {
    /// The stored bytes of an entry.
    fn load(&mut self, source: &dyn ReadAt, entry: &Entry, name: &str) -> Result<&[u8], Problem> {
        let offset = entry.location.offset();
        let guess = match entry.location {
            Location::LocalHeader(_) => {
                local_header::FIXED as u64 + name.len() as u64 + EXPECTED_EXTRA
            }
            Location::Data(_) => 0,
        };
        self.cover(source, offset, guess.saturating_add(entry.stored))?;
        let header = match entry.location {
            Location::LocalHeader(_) => self.header(source, offset, entry, name)?,
            Location::Data(_) => 0,
        };
        self.cover(source, offset, (header as u64).saturating_add(entry.stored))?;
        let from = self.position(offset) + header;
        let stored = usize::try_from(entry.stored).unwrap_or(usize::MAX);
        let covered = &self.bytes[..self.filled];
        covered.get(from..).and_then(|rest| rest.get(..stored)).ok_or_else(cut_short)
    }

    /// Length of the local header at `offset`, if it matches the entry.
    fn header(
        &mut self,
        source: &dyn ReadAt,
        offset: u64,
        entry: &Entry,
        name: &str,
    ) -> Result<usize, Problem> {
        let from = self.position(offset);
        if let Err(HeaderError::Incomplete(more)) =
            LocalHeader::parse(&self.bytes[from..self.filled])
        {
            self.cover(source, offset, more as u64)?;
        }
        let from = self.position(offset);
        match LocalHeader::parse(&self.bytes[from..self.filled]) {
            Ok(local)
                if local.name != name.as_bytes() && String::from_utf8_lossy(local.name) != name =>
            {
                Err(Problem::new(
                    "entry_damaged",
                    "is damaged: the directory and the entry itself have different names",
                ))
            }
            Ok(local) if (local.method == local_header::DEFLATED) != entry.deflated => {
                Err(Problem::new(
                    "entry_damaged",
                    "is damaged: the directory and the entry itself have different compression \
                     methods",
                ))
            }
            Ok(local) => Ok(local.header),
            Err(HeaderError::Incomplete(_)) => Err(cut_short()),
            Err(HeaderError::NotAHeader) => Err(Problem::new(
                "entry_damaged",
                "is damaged: there is no entry where the directory says",
            )),
        }
    }

    /// Position of an offset within the window.
    fn position(&self, offset: u64) -> usize {
        let from = offset.checked_sub(self.at).and_then(|from| usize::try_from(from).ok());
        from.unwrap_or(usize::MAX).min(self.filled)
    }

    /// Fills the window with `count` bytes from `offset` on; fewer only at the end of the source.
    fn cover(&mut self, source: &dyn ReadAt, offset: u64, count: u64) -> Result<(), Problem> {
        let end = self.at + self.filled as u64;
        if offset >= self.at && offset.saturating_add(count) <= end {
            return Ok(());
        }
        let next = self.filled > 0 && offset >= self.at && offset <= end.saturating_add(MAX_GAP);
        let want = if next { count.max(READ_AHEAD) } else { count };
        // The listing limits the size of an entry, so this cannot become too large.
        let want = usize::try_from(want).unwrap_or(usize::MAX);
        if self.bytes.capacity() > MAX_KEPT_BUFFER && want < MAX_KEPT_BUFFER {
            self.bytes = Vec::new();
        }
        if self.bytes.len() < want {
            self.bytes.resize(want, 0);
        }
        (self.at, self.filled) = (offset, 0);
        while self.filled < want {
            match source.read_at(offset + self.filled as u64, &mut self.bytes[self.filled..want]) {
                Ok(0) => break,
                Ok(read) => self.filled += read,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => {
                    let text = format!("cannot be read: {error}");
                    return Err(Problem::new("input_unreadable", text));
                }
            }
        }
        Ok(())
    }
}
