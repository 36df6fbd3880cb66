//! The local header in front of every entry of a ZIP archive.

use std::io::{self, Read};

use super::entry::Refusal;

/// Length of a local header without name and extra fields.
pub(super) const FIXED: usize = 30;

/// The first bytes of a local header.
pub(super) const MAGIC: &[u8; 4] = b"PK\x03\x04";

const STORED: u16 = 0;
pub(super) const DEFLATED: u16 = 8;

/// Number of the extra field that holds 64-bit sizes.
const ZIP64: u16 = 1;

/// A local header.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct LocalHeader<'a> {
    pub(super) name: &'a [u8],
    pub(super) method: u16,
    pub(super) crc: u32,
    pub(super) stored: u64,
    pub(super) length: u64,
    /// Length of the whole header.
    pub(super) header: usize,
    flags: u16,
}

impl<'a> LocalHeader<'a> {
    /// Parses a header.
    pub(super) fn parse(bytes: &'a [u8]) -> Result<Self, HeaderError> {
        if bytes.len() < FIXED {
            return Err(HeaderError::Incomplete(FIXED));
        }
        if !bytes.starts_with(MAGIC) {
            return Err(HeaderError::NotAHeader);
        }
        let name_end = FIXED + usize::from(u16_at(bytes, 26));
        let header = name_end + usize::from(u16_at(bytes, 28));
        let (Some(name), Some(extra)) = (bytes.get(FIXED..name_end), bytes.get(name_end..header))
        else {
            return Err(HeaderError::Incomplete(header));
        };
        let (stored, length) = sizes(u32_at(bytes, 18), u32_at(bytes, 22), extra);
        let (flags, method, crc) = (u16_at(bytes, 6), u16_at(bytes, 8), u32_at(bytes, 14));
        Ok(Self { name, method, crc, stored, length, header, flags })
    }

    pub(super) fn is_encrypted(&self) -> bool {
        self.flags & 1 != 0
    }

    /// Whether the sizes follow the data, in a data descriptor.
    pub(super) fn has_descriptor(&self) -> bool {
        self.flags & 8 != 0
    }
}

/// Reads past the header at the start of a stream.
pub(super) fn skip(stream: &mut dyn Read) -> io::Result<()> {
    let mut fixed = [0; FIXED];
    stream.read_exact(&mut fixed)?;
    let rest = u64::from(u16_at(&fixed, 26)) + u64::from(u16_at(&fixed, 28));
    io::copy(&mut stream.take(rest), &mut io::sink()).map(drop)
}

/// Why a header cannot be parsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HeaderError {
    /// The header needs at least this many bytes.
    Incomplete(usize),
    /// The bytes do not begin with a local header.
    NotAHeader,
}

/// Refuses a compression method that is not supported.
pub(super) fn check_method(method: u16) -> Option<Refusal> {
    (method != STORED && method != DEFLATED).then_some(Refusal::Method(method))
}

/// The 32-bit sizes, or the 64-bit sizes of the extra field if the former are at their maximum.
fn sizes(stored: u32, length: u32, extra: &[u8]) -> (u64, u64) {
    let mut wide = find(extra, ZIP64).unwrap_or(&[]);
    let mut next = |narrow: u32| match wide.split_first_chunk::<8>() {
        Some((bytes, rest)) if narrow == u32::MAX => {
            wide = rest;
            u64::from_le_bytes(*bytes)
        }
        _ => u64::from(narrow),
    };
    let length = next(length);
    (next(stored), length)
}

/// Finds an extra field by its number.
fn find(mut extra: &[u8], wanted: u16) -> Option<&[u8]> {
    while extra.len() >= 4 {
        let end = 4 + usize::from(u16_at(extra, 2));
        let field = extra.get(4..end)?;
        if u16_at(extra, 0) == wanted {
            return Some(field);
        }
        extra = &extra[end..];
    }
    None
}

/// Reads 16 bits at an offset; 0 beyond the end.
pub(super) fn u16_at(bytes: &[u8], at: usize) -> u16 {
    bytes.get(at..).and_then(|rest| rest.first_chunk()).map_or(0, |two| u16::from_le_bytes(*two))
}

/// Reads 32 bits at an offset; 0 beyond the end.
pub(super) fn u32_at(bytes: &[u8], at: usize) -> u32 {
    bytes.get(at..).and_then(|rest| rest.first_chunk()).map_or(0, |four| u32::from_le_bytes(*four))
}

/// Reads 64 bits at an offset; 0 beyond the end.
pub(super) fn u64_at(bytes: &[u8], at: usize) -> u64 {
    bytes.get(at..).and_then(|rest| rest.first_chunk()).map_or(0, |all| u64::from_le_bytes(*all))
}
