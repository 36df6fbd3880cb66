//! Writes frames of lines, finds them again and checks them.
//!
//! A snapshot is a sequence of pairs: a zstd *skippable* frame with a checked [`preamble`], then a
//! zstd frame of complete JSON lines. [`writer`] makes them and [`mod@file`] stores them on disk.
//! [`mod@scan`] finds them again in any input, [`frame`] unpacks one, [`mod@line`] and [`reply`] read its
//! lines. [`limits`] bounds everything a reader takes. `docs/snapshot-format.md` describes the
//! format for authors of other readers.

pub mod body;
pub mod damage;
pub mod file;
pub mod frame;
mod hashing;
mod header;
pub mod limits;
pub mod line;
mod parsed;
pub mod preamble;
pub mod reply;
pub mod scan;
pub mod source;
mod split;
mod walk;
pub mod writer;

pub use body::ReplyBody;
pub use damage::{Damage, DamageKind};
pub use file::{FileError, SnapshotFile, file_name, name_prefix, prepare_folder};
pub use frame::{Frame, FrameError, Scratch, read_frame};
pub use header::read_header;
pub use limits::Limits;
pub use line::Line;
pub use reply::{Body, ExtraFields, Reply, UNTIMED};
pub use scan::{FrameAt, Scan, ScanItem, scan};
pub use source::ReadAt;
pub use writer::{SnapshotWriter, WriteError, preamble_of};

#[doc(hidden)]
pub use crate::renamed::scan::*;

#[doc(hidden)]
pub use crate::renamed::reply::*;

/// Name of the format, as it stands in the header of every epoch.
pub const NAME: &str = "nats-hindsight-snapshot";

/// Version of the format this build writes, `major.minor`.
///
/// A minor version only adds: line kinds, fields, endpoints, statuses. A reader passes over what it
/// does not know and counts it. A major version may change anything; a reader skips its epochs.
///
/// Changelog:
///
/// - `1.0`: line kinds `frame`, `epoch`, `reply`, `capture`, `end`; one endpoint per frame;
///   preamble in a skippable frame of magic `0x184D2A57`.
/// - `1.1`: line kind `event`, in frames of the endpoint `EVENTS`; field `listened` of `capture`.
pub const VERSION: &str = "1.1";

/// Version of a redacted snapshot. It adds the field `redacted` of `epoch`, and other snapshots stay readable for
/// older releases without a warning.
pub const REDACTED_VERSION: &str = "1.2";

/// Major part of [`VERSION`].
pub const MAJOR: u32 = 1;

/// Minor part of [`VERSION`].
pub const MINOR: u32 = 1;

/// Extension of a finished snapshot.
pub const EXTENSION: &str = ".ndjson.zst";

/// Appended to the name of a snapshot while it is written.
pub const PARTIAL: &str = ".partial";

/// Most bytes that the lines of one frame may have before compression.
///
/// A reply may have 64 MiB, and base64 makes one that is not JSON a third longer. The writer
/// refuses longer lines, because readers with default limits would.
pub const MAX_FRAME_LENGTH: usize = 96 << 20;
