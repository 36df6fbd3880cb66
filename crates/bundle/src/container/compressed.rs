//! Unpacks an input that is compressed as a whole, such as a `.tar.gz`, and keeps it in memory.

use std::io::{self, Read};

use flate2::read::MultiGzDecoder;
use nats_hindsight_snapshot::format::{Limits, ReadAt};

use super::contents::{Container, Kind};
use super::diversion::{Diversion, Sifted};
use super::entry::Location;
use super::listing::{Listing, NewEntry};
use super::tar;
use crate::problem::Problem;

/// Bytes that such an input may always unpack to, however small it is.
const MIN_BUDGET: u64 = 32 << 20;

/// Bytes unpacked at once.
const CHUNK: usize = 256 << 10;

/// How the input is compressed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Compression {
    Gzip,
    Zstd,
}

impl Compression {
    /// Recognises the compression by the first bytes.
    pub(super) fn of(head: &[u8]) -> Option<Self> {
        if head.starts_with(b"\x1f\x8b\x08") {
            Some(Self::Gzip)
        } else if head.starts_with(b"\x28\xb5\x2f\xfd") {
            Some(Self::Zstd)
        } else {
            None
        }
    }
}

/// The content of a source as a stream, whether it is compressed or not.
pub(crate) fn decompressed<'a>(
    source: &'a dyn ReadAt,
    limits: &Limits,
) -> io::Result<Box<dyn Read + 'a>> {
    let mut head = Vec::new();
    StoredReader::new(source, 0).take(4).read_to_end(&mut head)?;
    let stored = StoredReader::new(source, 0);
    Ok(match Compression::of(&head) {
        None => Box::new(stored),
        Some(Compression::Gzip) => Box::new(MultiGzDecoder::new(stored)),
        Some(Compression::Zstd) => {
            let mut reader = zstd::stream::read::Decoder::new(stored)?;
            reader.window_log_max(limits.max_window_log)?;
            Box::new(reader)
        }
    })
}

/// Unpacks a source and lists its content: a tar archive, or one entry without a name.
pub(super) fn open(
    source: &dyn ReadAt,
    size: u64,
    compression: Compression,
    (limits, to): (&Limits, Option<&mut dyn Diversion>),
) -> io::Result<Container> {
    let (held, problem) = unpack(source, size, compression, (limits, to))?;
    let length = held.len() as u64;
    let mut listing = Listing::new(limits, size);
    if let Some(problem) = problem {
        listing.problem(problem);
    }
    if tar::is_header(held.get(..tar::BLOCK).unwrap_or(&[])) {
        tar::list(&Unpacked(&held), length, &mut listing)?;
        return Ok(listing.finish(Kind::Tar, false, Some(held)));
    }
    let whole = NewEntry {
        name: b"",
        length,
        stored: length,
        crc: None,
        location: Location::Data(0),
        deflated: false,
        refused: None,
    };
    // A single entry always fits, unless `max_entries` is 0.
    let _ = listing.add(&whole);
    Ok(listing.finish(Kind::Compressed, false, Some(held)))
}

/// Unpacks what can be unpacked. The problem says why something is missing.
fn unpack(
    source: &dyn ReadAt,
    size: u64,
    compression: Compression,
    (limits, to): (&Limits, Option<&mut dyn Diversion>),
) -> io::Result<(Vec<u8>, Option<Problem>)> {
    let stored = StoredReader::new(source, 0);
    let collect = |reader: &mut dyn Read| match to {
        Some(to) => collect(&mut Sifted::new(reader, size, limits, to), size, limits),
        None => collect(reader, size, limits),
    };
    match compression {
        Compression::Gzip => {
            let mut reader = MultiGzDecoder::new(stored);
            let (held, problem) = collect(&mut reader);
            let failed = reader.get_mut().failed.take();
            failed.map_or(Ok((held, problem)), Err)
        }
        Compression::Zstd => {
            let mut reader = zstd::stream::read::Decoder::new(stored)?;
            reader.window_log_max(limits.max_window_log)?;
            let (held, problem) = collect(&mut reader);
            let failed = reader.get_mut().get_mut().failed.take();
            failed.map_or(Ok((held, problem)), Err)
        }
    }
}

fn collect(reader: &mut dyn Read, size: u64, limits: &Limits) -> (Vec<u8>, Option<Problem>) {
    let Limits { max_held, min_unpacked, max_ratio, .. } = *limits;
    // All of it is kept in memory, so a small input must not become large.
    let budget = min_unpacked.min(MIN_BUDGET).saturating_add(size.saturating_mul(max_ratio / 10));
    let (mut held, mut chunk) = (Vec::new(), vec![0; CHUNK]);
    loop {
        let count = match reader.read(&mut chunk) {
            Ok(0) => return (held, None),
            Ok(count) => count,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => {
                let problem = incomplete(&error).at(held.len() as u64);
                return (held, Some(problem));
            }
        };
        let room = max_held.min(budget).saturating_sub(held.len() as u64);
        if count as u64 > room {
            held.extend_from_slice(&chunk[..usize::try_from(room).unwrap_or(0)]);
            let text = format!(
                "it unpacks to more than limits `max_held` ({max_held}) and `max_ratio` \
                 ({budget} for its size) allow; the rest is not read"
            );
            let problem = Problem::new("limit", text).at(held.len() as u64);
            return (held, Some(problem));
        }
        held.extend_from_slice(&chunk[..count]);
    }
}

fn incomplete(error: &io::Error) -> Problem {
    if error.kind() == io::ErrorKind::UnexpectedEof {
        let text = "the compressed data is cut short; what comes before the cut is used";
        return Problem::new("packed_cut", text);
    }
    let text = format!(
        "the compressed data is damaged ({}); what comes before the damage is used, but the end of \
         it may be wrong",
        error.to_string().to_lowercase()
    );
    Problem::new("packed_damaged", text)
}

/// The unpacked bytes as a source.
struct Unpacked<'a>(&'a [u8]);

impl ReadAt for Unpacked<'_> {
    fn size(&self) -> io::Result<u64> {
        self.0.size()
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        self.0.read_at(offset, into)
    }
}

/// Reads a source from an offset on, and keeps the error if the source itself cannot be read.
pub(super) struct StoredReader<'a> {
    source: &'a dyn ReadAt,
    at: u64,
    failed: Option<io::Error>,
}

impl<'a> StoredReader<'a> {
    pub(super) fn new(source: &'a dyn ReadAt, at: u64) -> Self {
        Self { source, at, failed: None }
    }
}

impl Read for StoredReader<'_> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        match self.source.read_at(self.at, into) {
            Ok(count) => {
                self.at += count as u64;
                Ok(count)
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => Err(error),
            Err(error) => {
                self.failed = Some(error);
                Err(io::Error::other("the source cannot be read"))
            }
        }
    }
}
