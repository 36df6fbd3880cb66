//! Entries of a container in compact form, until they are read.

use std::io;
use std::sync::Arc;

use super::contents::{Container, Kind};
use super::entry::{Entry, Location, Refusal};
use super::local_header::{u32_at, u64_at};

/// Entries have similar names, which every level of zstd compresses well. This one is the fastest.
const LEVEL: i32 = 1;

/// Bytes per entry: length, stored bytes, offset, checksum, length of its name, flags.
const ROW_LENGTH: usize = 33;

const LOSSY_NAME: u8 = 1;
const DEFLATED: u8 = 2;
const HAS_CRC: u8 = 4;
const LOCAL: u8 = 8;

/// Some entries of a container in compact form: about a tenth of their usual size. A sequence may
/// have many archives with many entries each, and only one archive is read at a time.
#[derive(Clone, Debug)]
pub struct CompactEntries {
    kind: Kind,
    salvaged: bool,
    held: Option<Arc<[u8]>>,
    count: usize,
    /// All names and one row per entry, compressed.
    packed: Box<[u8]>,
    /// Length of `packed` once it is unpacked.
    length: usize,
    /// Entries that cannot be read, by index. There are few.
    refused: Box<[(u32, Refusal)]>,
}

impl Container {
    /// Some of the entries in compact form, in the given order. A large archive has many entries
    /// that are never read and need no memory after this.
    pub fn compact(&self, entries: &[usize]) -> io::Result<CompactEntries> {
        CompactEntries::of(self, entries)
    }
}

impl CompactEntries {
    /// Compacts some entries, in the given order. The problems of the container are left out.
    fn of(container: &Container, indexes: &[usize]) -> io::Result<Self> {
        let find = |index: &usize| Some((container.name(*index), container.entries.get(*index)?));
        let chosen: Vec<(&str, &Entry)> = indexes.iter().filter_map(find).collect();
        let chosen = || chosen.iter();
        let names: usize = chosen().map(|(name, _)| name.len()).sum();
        let mut plain = Vec::with_capacity(indexes.len() * ROW_LENGTH + names);
        chosen().for_each(|(name, _)| plain.extend_from_slice(name.as_bytes()));
        chosen().for_each(|(name, entry)| write_row(entry, name, &mut plain));
        let refused = (0..).zip(chosen()).filter_map(|(at, (_, entry))| Some((at, entry.refused?)));
        Ok(Self {
            kind: container.kind,
            salvaged: container.salvaged,
            held: container.held.clone(),
            count: chosen().count(),
            packed: zstd::bulk::compress(&plain, LEVEL)?.into_boxed_slice(),
            length: plain.len(),
            refused: refused.collect(),
        })
    }

    /// Makes a container of these entries, in the order in which they were given.
    pub fn open(&self) -> io::Result<Container> {
        let mut names = zstd::bulk::decompress(&self.packed, self.length)?;
        let rows = names.split_off(names.len().saturating_sub(self.count * ROW_LENGTH));
        let names = String::from_utf8(names).map_err(io::Error::other)?;
        let mut start = 0;
        let rows = rows.chunks_exact(ROW_LENGTH);
        let mut entries: Vec<Entry> = rows.map(|row| read_row(row, &mut start)).collect();
        for (at, refusal) in &self.refused {
            if let Some(entry) = entries.get_mut(*at as usize) {
                entry.refused = Some(*refusal);
            }
        }
        let (kind, salvaged, held) = (self.kind, self.salvaged, self.held.clone());
        Ok(Container { kind, salvaged, names, entries, problems: Vec::new(), held })
    }
}

fn write_row(entry: &Entry, name: &str, into: &mut Vec<u8>) {
    let flag = |is: bool, flag: u8| if is { flag } else { 0 };
    let flags = flag(entry.lossy_name, LOSSY_NAME)
        | flag(entry.deflated, DEFLATED)
        | flag(entry.crc.is_some(), HAS_CRC)
        | flag(matches!(entry.location, Location::LocalHeader(_)), LOCAL);
    into.extend_from_slice(&entry.length.to_le_bytes());
    into.extend_from_slice(&entry.stored.to_le_bytes());
    into.extend_from_slice(&entry.location.offset().to_le_bytes());
    into.extend_from_slice(&entry.crc.unwrap_or(0).to_le_bytes());
    // Limits keep names far below this length.
    into.extend_from_slice(&u32::try_from(name.len()).unwrap_or(u32::MAX).to_le_bytes());
    into.push(flags);
}

/// The entry of a row. Its name begins at `start`, which moves to the end of the name.
fn read_row(row: &[u8], start: &mut usize) -> Entry {
    let flags = row.last().copied().unwrap_or(0);
    let offset = u64_at(row, 16);
    let name = *start..start.saturating_add(u32_at(row, 28) as usize);
    *start = name.end;
    Entry {
        length: u64_at(row, 0),
        stored: u64_at(row, 8),
        crc: (flags & HAS_CRC != 0).then(|| u32_at(row, 24)),
        lossy_name: flags & LOSSY_NAME != 0,
        refused: None,
        name,
        location: if flags & LOCAL != 0 {
            Location::LocalHeader(offset)
        } else {
            Location::Data(offset)
        },
        deflated: flags & DEFLATED != 0,
    }
}

#[cfg(test)]
mod tests {
    use super::super::contents::{Container, Kind};
    use super::super::entry::{Entry, Location, Refusal};

    fn container() -> Container {
        let (mut names, mut entries) = (String::new(), Vec::new());
        for (at, name) in (0_u32..).zip(["capture/ä", "", "capture/b\u{fffd}", "capture/c"]) {
            let start = names.len();
            names.push_str(name);
            entries.push(Entry {
                length: u64::from(at) << 40,
                stored: u64::from(at) + 1,
                crc: (at > 1).then_some(at << 20),
                lossy_name: at == 2,
                refused: (at == 3).then_some(Refusal::TooLong(7)),
                name: start..names.len(),
                location: if at == 0 { Location::Data(9) } else { Location::LocalHeader(u64::MAX) },
                deflated: at == 1,
            });
        }
        let (kind, salvaged, problems, held) = (Kind::Zip, true, Vec::new(), None);
        Container { kind, salvaged, names, entries, problems, held }
    }

    #[test]
    fn compacting_loses_nothing() {
        let container = container();
        let back = container.compact(&[0, 1, 2, 3]).unwrap().open().unwrap();
        assert_eq!(back.entries(), container.entries());
        assert_eq!((back.kind(), back.is_salvaged()), (Kind::Zip, true));
        assert_eq!([0, 1, 2, 3].map(|at| back.name(at)), [0, 1, 2, 3].map(|at| container.name(at)));
    }

    #[test]
    fn some_entries_come_back_in_the_given_order() {
        let back = container().compact(&[3, 0, 9]).unwrap().open().unwrap();
        assert_eq!(back.entries().len(), 2);
        assert_eq!([0, 1].map(|at| back.name(at)), ["capture/c", "capture/ä"]);
        assert_eq!(back.entries()[0].refused, Some(Refusal::TooLong(7)));
    }
}
