//! Epochs that `hindsight collect` did not record: archives of `nats audit gather`, and replies
//! saved by hand.
//!
//! They do not record how a request went. The replies show which servers and accounts there are,
//! and so which replies an epoch should have. In an archive, a missing one counts as a request
//! without an answer: `nats audit gather` leaves out a server that hangs. Among saved replies, a
//! missing one was not asked.
//!
//! ```text
//! open (what an input is) ─► gathered, saved (epochs, their pages) ─► reader (replies of the pages)
//! ```

mod envelope;
mod epoch;
mod gathered;
mod listed;
mod open;
mod page;
mod pages;
mod problem;
mod reader;
mod requests;
mod saved;
mod sender;
mod siblings;
mod streams;

pub(super) use epoch::{ArchiveEpoch, Assembled, mark_overlaps, without_repeats};
pub(crate) use gathered::GATHERER;
pub(super) use open::{Contents, open_container, open_text};
pub(super) use reader::ArchiveReader;
pub(super) use saved::{SavedReply, assemble_saved};
