//! Epochs that `hindsight collect` did not record: archives of `nats audit gather`, and replies
//! saved by hand.
//!
//! They do not record how a request went. The replies show which servers and accounts there are,
//! and so which replies an epoch should have. In an archive, a missing one counts as a request
//! without an answer: `nats audit gather` leaves out a server that hangs. Among saved replies, a
//! missing one was not asked.
//!
//! ```text
//! gathered, intake::saved (epochs, their pages) ─► reader (replies of the pages)
//! ```

mod envelope;
mod epoch;
mod gathered;
mod listed;
mod page;
mod pages;
mod problem;
mod profiles;
mod reader;
mod requests;
mod sender;
mod streams;

pub(super) use envelope::wrap_saved;
pub(super) use epoch::{ArchiveEpoch, Assembled, Recording, mark_overlaps, without_repeats};
pub(crate) use gathered::GATHERER;
pub(super) use gathered::assemble as assemble_gathered;
pub(super) use page::PageKind;
pub(super) use pages::{PageLabel, Pages, PagesBuilder};
pub(super) use problem::of_archive;
pub(super) use reader::ArchiveReader;
pub(super) use requests::ExpectedReplies;
pub(super) use sender::Sender;
