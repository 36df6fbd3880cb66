//! Hands long entries to the caller as streams, so that they need not fit into memory.

use std::io::{self, Read};

use flate2::CrcReader;
use flate2::read::DeflateDecoder;
use nats_hindsight_snapshot::format::{Limits, ReadAt};

use super::compressed::StoredReader;
use super::contents::Container;
use super::entry::{Entry, Location, Refusal};
use super::{local_header, tar};
use crate::holes::Head;

/// Takes the long entries that it wants.
pub trait Diversion {
    /// Only entries with more bytes than this are offered.
    fn least(&self) -> u64;
    /// Whether it wants the entry that begins like this.
    fn wants(&self, head: &[u8]) -> bool;
    /// Reads the entry that has this [`Entry::offset`]. `whole` begins with `head`, after any hole.
    fn take(&mut self, offset: u64, head: &[u8], whole: &mut dyn Read);
}

/// A source from its start.
pub fn whole(source: &dyn ReadAt) -> impl Read {
    StoredReader::new(source, 0)
}

/// Offers an entry, and returns whether it was taken.
fn offer(to: &mut dyn Diversion, offset: u64, head: &Head, rest: &mut dyn Read) -> bool {
    let start = &head.bytes[..head.bytes.len().min(64 << 10)];
    let is_wanted = to.wants(start);
    if is_wanted {
        to.take(offset, start, &mut head.bytes.as_slice().chain(rest));
    }
    is_wanted
}

impl Container {
    /// Offers the long entries that are still in the source. One that is taken is no problem of the container, however
    /// long it is.
    pub(super) fn divert(&mut self, source: &dyn ReadAt, limits: &Limits, to: &mut dyn Diversion) {
        let mut max_hole = limits.min_unpacked;
        let least = to.least();
        let is_long = |entry: &Entry| {
            entry.length > least && matches!(entry.refused, None | Some(Refusal::TooLong(_)))
        };
        for entry in self.entries.iter().filter(|entry| self.held.is_none() && is_long(entry)) {
            let Ok(mut rest) = open(source, entry) else { continue };
            let mut head = Head::default();
            max_hole = max_hole.saturating_add(entry.stored.saturating_mul(limits.max_ratio));
            let filled = head.fill(&mut rest, max_hole);
            max_hole = max_hole.saturating_sub(head.hole);
            if filled.is_ok() && offer(to, entry.offset(), &head, &mut rest) {
                self.problems.retain(|it| it.kind != "limit" || it.offset != Some(entry.offset()));
            }
        }
    }
}

fn open<'a>(source: &'a dyn ReadAt, entry: &'a Entry) -> io::Result<impl Read + 'a> {
    let mut stored = StoredReader::new(source, entry.offset());
    if let Location::LocalHeader(_) = entry.location {
        local_header::skip(&mut stored)?;
    }
    let stored = stored.take(entry.stored);
    let data: Box<dyn Read> =
        if entry.deflated { Box::new(DeflateDecoder::new(stored)) } else { Box::new(stored) };
    Ok(Checked { data: CrcReader::new(data.take(entry.length)), crc: entry.crc })
}

/// An entry that fails at its end if its checksum does not match.
struct Checked<R> {
    data: CrcReader<R>,
    crc: Option<u32>,
}

impl<R: Read> Read for Checked<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        match self.data.read(into)? {
            0 if !into.is_empty() && self.crc.is_some_and(|crc| crc != self.data.crc().sum()) => {
                Err(io::Error::other(
                    "its checksum does not match, so earlier lines may be wrong too",
                ))
            }
            count => Ok(count),
        }
    }
}

/// The content of a compressed file without what is diverted. An entry of a tar archive stays, and is empty.
pub(super) struct Sifted<'a> {
    source: io::Take<&'a mut dyn Read>,
    to: &'a mut dyn Diversion,
    /// The header and the head that were read ahead, and how many more are passed on before the next header.
    ready: io::Cursor<Vec<u8>>,
    head: Head,
    passing: u64,
    /// Bytes that were passed on.
    length: u64,
    /// What went wrong behind the bytes that were read ahead.
    failure: Option<io::Error>,
}

impl<'a> Sifted<'a> {
    /// `size` is that of the compressed file.
    pub(super) fn new(
        source: &'a mut dyn Read,
        size: u64,
        limits: &Limits,
        to: &'a mut dyn Diversion,
    ) -> Self {
        let budget = limits.min_unpacked.saturating_add(size.saturating_mul(limits.max_ratio));
        Self {
            source: source.take(budget),
            to,
            ready: io::Cursor::default(),
            head: Head::default(),
            passing: 0,
            length: 0,
            failure: None,
        }
    }

    /// Reads the next header, and diverts its entry if that is wanted.
    fn next_entry(&mut self, ready: &mut Vec<u8>) -> io::Result<()> {
        let mut source = Budgeted(&mut self.source);
        (&mut source).take(tar::BLOCK as u64).read_to_end(ready)?;
        let Some((length, is_file)) = tar::data(ready) else {
            self.passing = u64::MAX;
            if self.length > 0 {
                return Ok(());
            }
            let least = self.to.least();
            self.head.bytes = std::mem::take(ready);
            self.head.fill(&mut source, u64::MAX)?;
            let missing = least.saturating_add(1).saturating_sub(self.head.length());
            (&mut source).take(missing).read_to_end(&mut self.head.bytes)?;
            if self.head.length() > least && offer(self.to, 0, &self.head, &mut source) {
                self.head = Head::default();
                self.source.set_limit(0);
            }
            return Ok(());
        };
        self.passing = length.checked_next_multiple_of(tar::BLOCK as u64).unwrap_or(u64::MAX);
        if !is_file || length <= self.to.least() {
            return Ok(());
        }
        let mut entry = (&mut source).take(length);
        self.head.fill(&mut entry, u64::MAX)?;
        if !offer(self.to, self.length + tar::BLOCK as u64, &self.head, &mut entry) {
            self.passing -= self.head.length();
            return Ok(());
        }
        self.head = Head::default();
        let unread = entry.limit() + (std::mem::take(&mut self.passing) - length);
        tar::make_empty(ready);
        io::copy(&mut source.take(unread), &mut io::sink()).map(drop)
    }
}

impl Read for Sifted<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let is_drained =
            self.ready.position() == self.ready.get_ref().len() as u64 && self.head.length() == 0;
        if is_drained && self.passing == 0 && self.failure.is_none() {
            let mut ready = Vec::new();
            self.failure = self.next_entry(&mut ready).err();
            self.ready = io::Cursor::new(ready);
        }
        let mut count = (&mut self.ready).chain(&mut self.head).read(into)?;
        if count == 0 {
            self.failure.take().map_or(Ok(()), Err)?;
            count = (&mut self.source).take(self.passing).read(into)?;
            self.passing -= count as u64;
        }
        self.length += count as u64;
        Ok(count)
    }
}

/// A source that fails when its budget is used up.
struct Budgeted<'a, R>(&'a mut io::Take<R>);

impl<R: Read> Read for Budgeted<'_, R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if self.0.limit() == 0 {
            return Err(io::Error::other(
                "it unpacks to more than limits `min_unpacked` and `max_ratio` allow",
            ));
        }
        self.0.read(into)
    }
}
