//! Lists the entries of a ZIP or tar archive and reads them one by one, in memory.
//!
//! ```text
//! source ─► open (find the format) ─► list (zip · salvage · tar · compressed) ─► read an entry
//! ```
//!
//! A ZIP archive is listed by its directory, or by the headers of its entries if the directory is
//! lost. An archive that is compressed as a whole is unpacked once and kept in memory. No length
//! found inside is trusted: listing limits what each entry may unpack to, so the total is known
//! before the first entry is read.

mod chunks;
mod compact;
mod compressed;
mod contents;
mod diversion;
mod entry;
mod listing;
mod local_header;
mod measure;
mod pax;
mod reader;
mod salvage;
mod tar;
mod zip;

use std::io;
use std::sync::Arc;

use nats_hindsight_snapshot::format::source::read_up_to;
use nats_hindsight_snapshot::format::{Limits, ReadAt};

pub use compact::CompactEntries;
pub(crate) use compressed::decompressed;
pub use contents::{Container, Kind};
#[doc(hidden)]
pub use diversion::{Diversion, whole};
pub use entry::{Entry, Refusal};
pub use reader::Reader;

use entry::Location;
use listing::{Listing, NewEntry};

#[doc(hidden)]
pub use crate::renamed::container::*;

impl Container {
    /// Lists a container. `None` if the source is empty or of another kind.
    ///
    /// Fails only if the source itself cannot be read. Problems inside the container are in
    /// [`Self::problems`].
    pub fn open(source: &dyn ReadAt, limits: &Limits) -> io::Result<Option<Self>> {
        Self::list(source, limits, None)
    }

    /// The same, but long entries that `to` wants are handed to it and never held.
    #[doc(hidden)]
    pub fn open_diverting(
        source: &dyn ReadAt,
        limits: &Limits,
        to: &mut dyn Diversion,
    ) -> io::Result<Option<Self>> {
        let mut container = Self::list(source, limits, Some(to))?;
        if let Some(container) = &mut container {
            container.divert(source, limits, to);
        }
        Ok(container)
    }

    fn list(
        source: &dyn ReadAt,
        limits: &Limits,
        to: Option<&mut dyn Diversion>,
    ) -> io::Result<Option<Self>> {
        let size = source.size()?;
        let mut head = Vec::new();
        read_up_to(source, 0, tar::BLOCK, &mut head)?;
        if let Some(compression) = compressed::Compression::of(&head) {
            return compressed::open(source, size, compression, (limits, to)).map(Some);
        }
        let mut listing = Listing::new(limits, size);
        if tar::is_header(&head) {
            tar::list(source, size, &mut listing)?;
            return Ok(Some(listing.finish(Kind::Tar, false, None)));
        }
        let Some(salvaged) = zip::list(source, size, &mut listing)? else { return Ok(None) };
        Ok(Some(listing.finish(Kind::Zip, salvaged, None)))
    }

    /// A container of files that are in memory: their names and lengths, and their bytes one after the other.
    #[doc(hidden)]
    pub fn of_files(files: &[(&str, usize)], bytes: Arc<[u8]>, limits: &Limits) -> Self {
        let (mut listing, mut offset) = (Listing::new(limits, bytes.len() as u64), 0);
        for (name, length) in files {
            let (name, length, location) =
                (name.as_bytes(), *length as u64, Location::Data(offset));
            let entry = NewEntry {
                name,
                length,
                stored: length,
                crc: None,
                location,
                deflated: false,
                refused: None,
            };
            if listing.add(&entry).is_break() {
                break;
            }
            offset += length;
        }
        Self { held: Some(bytes), ..listing.finish(Kind::Tar, false, None) }
    }
}
