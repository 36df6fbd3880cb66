//! One entry of a container.

use std::ops::Range;

use crate::problem::Problem;

/// A file in a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Unpacked length in bytes. Reading the entry fails if it has fewer or more.
    pub length: u64,
    /// Stored length in bytes.
    pub stored: u64,
    /// CRC-32 of the unpacked bytes. Tar archives have none.
    pub crc: Option<u32>,
    /// Whether the name is not valid UTF-8. Invalid bytes are then replaced by `U+FFFD`.
    pub lossy_name: bool,
    /// Why it cannot be read, if that is already known.
    pub refused: Option<Refusal>,
    /// Position of the name within all names of the container.
    pub(super) name: Range<usize>,
    /// Position in the container.
    pub(super) location: Location,
    /// Whether it is compressed with deflate.
    pub(super) deflated: bool,
}

impl Entry {
    /// Where it begins in the container.
    pub fn offset(&self) -> u64 {
        self.location.offset()
    }
}

/// Position of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Location {
    /// The local header of a ZIP entry is at this offset, followed by the data.
    LocalHeader(u64),
    /// The data is at this offset.
    Data(u64),
}

impl Location {
    pub(super) fn offset(self) -> u64 {
        match self {
            Self::LocalHeader(offset) | Self::Data(offset) => offset,
        }
    }
}

/// Why an entry is listed but cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// It is encrypted.
    Encrypted,
    /// Its compression method is not supported.
    Method(u16),
    /// It shares bytes with an earlier entry or with the directory.
    Overlaps,
    /// It declares more than it can unpack to.
    Impossible,
    /// It is longer than limit `max_entry_length`, which has this value.
    TooLong(u64),
    /// With this entry, the archive would unpack to more than `min_unpacked` and `max_ratio` allow,
    /// which is this many bytes.
    Budget(u64),
    /// It is a link, a device or a sparse file.
    NotAFile,
    /// The archive ends before the entry does.
    Cut,
    /// Its bytes have changed.
    Damaged,
}

impl Refusal {
    /// A stable name for reports.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Encrypted => "entry_encrypted",
            Self::Method(_) => "entry_method_unknown",
            Self::Overlaps => "entry_overlaps",
            Self::Impossible => "entry_sizes_lie",
            Self::TooLong(_) | Self::Budget(_) => "limit",
            Self::NotAFile => "entry_not_a_file",
            Self::Cut => "entry_cut",
            Self::Damaged => "entry_damaged",
        }
    }

    /// Describes it as a problem.
    pub(super) fn problem(self) -> Problem {
        let text = match self {
            Self::Encrypted => "is encrypted; ask for an archive without a password".to_owned(),
            Self::Method(method) => {
                format!(
                    "is compressed with method {method}; only stored and deflated entries can be \
                     read"
                )
            }
            Self::Overlaps => "shares bytes with another part of the archive".to_owned(),
            Self::Impossible => "declares more bytes than it can unpack to".to_owned(),
            Self::TooLong(limit) => {
                format!("declares more bytes than limit `max_entry_length` allows ({limit})")
            }
            Self::Budget(limit) => format!(
                "is not read: the archive unpacks to more than limits `min_unpacked` and \
                 `max_ratio` allow ({limit} bytes)"
            ),
            Self::NotAFile => {
                "is a link, a device or a sparse file; only files are read".to_owned()
            }
            Self::Cut => "the archive ends before this entry does".to_owned(),
            Self::Damaged => "is damaged: its bytes have changed".to_owned(),
        };
        Problem::new(self.as_str(), text)
    }
}
