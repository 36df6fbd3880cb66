//! Lists a tar archive: ustar, with the extensions of pax and GNU for long names.

use std::io;
use std::ops::ControlFlow;

use nats_hindsight_snapshot::format::ReadAt;
use nats_hindsight_snapshot::format::source::read_up_to;

use super::entry::{Location, Refusal};
use super::listing::{Listing, NewEntry};
use super::pax;
use crate::problem::Problem;

/// Everything in a tar archive begins at a multiple of this.
pub(super) const BLOCK: usize = 512;

/// Whether a block is the header of an entry, by its checksum.
pub(super) fn is_header(block: &[u8]) -> bool {
    if block.len() < BLOCK || block[0] == 0 {
        return false;
    }
    let spaces = 8 * u64::from(b' ');
    let outside = block[..148].iter().chain(&block[156..BLOCK]);
    let sum = outside.map(|byte| u64::from(*byte)).sum::<u64>() + spaces;
    number(&block[148..156]) == Some(sum)
}

/// How many bytes follow a header, and whether they are a file; `None` if the block is no header.
pub(super) fn data(block: &[u8]) -> Option<(u64, bool)> {
    let length = number(&block.get(..BLOCK).filter(|it| is_header(it))?[124..136])?;
    Some((
        if (b'1'..=b'6').contains(&block[156]) { 0 } else { length },
        matches!(block[156], b'0' | 0),
    ))
}

/// Changes a header so that its entry has no bytes.
pub(super) fn make_empty(header: &mut [u8]) {
    header[124..136].copy_from_slice(b"00000000000\0");
    header[148..156].fill(b' ');
    let sum: u32 = header.iter().copied().map(u32::from).sum();
    header[148..155].copy_from_slice(format!("{sum:06o}\0").as_bytes());
}

/// Lists all entries of an archive.
pub(super) fn list(source: &dyn ReadAt, size: u64, listing: &mut Listing<'_>) -> io::Result<()> {
    let mut walk = Walk { source, size, at: 0, extensions: Extensions::default(), damage: None };
    let mut block = Vec::new();
    while walk.at < size {
        read_up_to(source, walk.at, BLOCK, &mut block)?;
        if block.iter().all(|byte| *byte == 0) {
            // Two such blocks end an archive, but another archive may have been appended.
            walk.at += BLOCK as u64;
            continue;
        }
        if !is_header(&block) {
            walk.damage.get_or_insert(walk.at);
            walk.at += BLOCK as u64;
            continue;
        }
        walk.report_damage(listing);
        if walk.entry(&block, listing)?.is_break() {
            return Ok(());
        }
    }
    walk.report_damage(listing);
    Ok(())
}

/// Extensions that belong to the next header.
#[derive(Default)]
struct Extensions {
    name: Option<Vec<u8>>,
    size: Option<u64>,
    sparse: bool,
}

struct Walk<'a> {
    source: &'a dyn ReadAt,
    size: u64,
    at: u64,
    extensions: Extensions,
    /// Offset at which damage began.
    damage: Option<u64>,
}

impl Walk<'_> {
    fn report_damage(&mut self, listing: &mut Listing<'_>) {
        if let Some(from) = self.damage.take() {
            let text = format!("{} bytes of the archive belong to no entry", self.at - from);
            listing.problem(Problem::new("tar_damaged", text).at(from));
            // Extensions of the lost entry must not apply to the next one.
            self.extensions = Extensions::default();
        }
    }

    /// Handles the entry with this header and moves on to the next.
    fn entry(&mut self, header: &[u8], listing: &mut Listing<'_>) -> io::Result<ControlFlow<()>> {
        let data = self.at + BLOCK as u64;
        let Some(own) = number(&header[124..136]) else {
            self.damage = Some(self.at);
            self.at = data;
            return Ok(ControlFlow::Continue(()));
        };
        let kind = header[156];
        let length = match kind {
            b'x' | b'g' | b'L' | b'K' => own,
            // Folders, links and devices have no data, whatever they declare.
            b'1'..=b'6' => 0,
            _ => self.extensions.size.unwrap_or(own),
        };
        let padded = length.checked_next_multiple_of(BLOCK as u64).unwrap_or(u64::MAX);
        self.at = data.saturating_add(padded).min(self.size.max(data));
        match kind {
            b'x' | b'L' => self.extension(kind, data, length, listing)?,
            b'g' | b'K' => {}
            b'5' => self.extensions = Extensions::default(),
            _ => return Ok(self.file(header, kind, data, length, listing)),
        }
        Ok(ControlFlow::Continue(()))
    }

    fn file(
        &mut self,
        header: &[u8],
        kind: u8,
        data: u64,
        length: u64,
        listing: &mut Listing<'_>,
    ) -> ControlFlow<()> {
        let extensions = std::mem::take(&mut self.extensions);
        let name = extensions.name.unwrap_or_else(|| name(header));
        let regular = matches!(kind, b'0' | 0 | b'7') && !extensions.sparse;
        if regular && name.ends_with(b"/") {
            return ControlFlow::Continue(());
        }
        let refused = if !regular {
            Some(Refusal::NotAFile)
        } else if data.saturating_add(length) > self.size {
            Some(Refusal::Cut)
        } else {
            None
        };
        listing.add(&NewEntry {
            name: &name,
            length,
            stored: length,
            crc: None,
            location: Location::Data(data),
            deflated: false,
            refused,
        })
    }

    /// Reads an extension for the next entry.
    fn extension(
        &mut self,
        kind: u8,
        data: u64,
        length: u64,
        listing: &mut Listing<'_>,
    ) -> io::Result<()> {
        let limit = listing.limits.max_header;
        if length > limit {
            let text = format!(
                "an extension has {length} bytes, limit `max_header` is {limit}; it is ignored"
            );
            listing.problem(Problem::new("limit", text).at(data));
            return Ok(());
        }
        let mut bytes = Vec::new();
        let want = length.min(self.size.saturating_sub(data));
        read_up_to(self.source, data, usize::try_from(want).unwrap_or(0), &mut bytes)?;
        if kind == b'L' {
            let end = bytes.iter().position(|byte| *byte == 0).unwrap_or(bytes.len());
            bytes.truncate(end);
            self.extensions.name = Some(bytes);
            return Ok(());
        }
        let Some(records) = pax::parse(&bytes) else {
            let text = "an extension cannot be read; the entry after it is read without it";
            listing.problem(Problem::new("tar_damaged", text).at(data));
            return Ok(());
        };
        self.extensions.name = records.path.map(<[u8]>::to_vec).or(self.extensions.name.take());
        self.extensions.size = records.size.or(self.extensions.size);
        self.extensions.sparse |= records.sparse;
        Ok(())
    }
}

/// The name in a header, including the prefix of ustar.
fn name(header: &[u8]) -> Vec<u8> {
    let name = text(&header[..100]);
    // GNU tar uses these bytes for other things, and has another magic.
    let prefix = if &header[257..263] == b"ustar\0" { text(&header[345..500]) } else { &[] };
    if prefix.is_empty() { name.to_vec() } else { [prefix, b"/", name].concat() }
}

/// Bytes up to the first zero.
fn text(field: &[u8]) -> &[u8] {
    let end = field.iter().position(|byte| *byte == 0).unwrap_or(field.len());
    &field[..end]
}

/// A number in octal digits, or in binary if the highest bit is set. GNU tar writes large numbers
/// in binary.
fn number(field: &[u8]) -> Option<u64> {
    let (first, rest) = field.split_first()?;
    if *first == 0x80 {
        let (high, low) = rest.split_at(rest.len().checked_sub(8)?);
        let low = low.first_chunk::<8>()?;
        return high.iter().all(|byte| *byte == 0).then(|| u64::from_be_bytes(*low));
    }
    let digits = text(field).trim_ascii();
    if digits.is_empty() {
        return Some(0);
    }
    digits.iter().try_fold(0_u64, |sum, digit| match digit {
        b'0'..=b'7' => sum.checked_mul(8)?.checked_add(u64::from(digit - b'0')),
        _ => None,
    })
}
