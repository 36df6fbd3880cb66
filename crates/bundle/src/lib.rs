//! Reads archives, in particular those of `nats audit gather`, and replies saved by hand.
//!
//! [`container`] lists the entries of a ZIP or tar archive and reads them one by one, in memory.
//! [`gather`] finds the artifacts of `nats audit gather` among them, each with its server, account
//! and stream. [`document`] takes a JSON document apart and recognises replies that were saved by
//! hand. `pasted` finds replies in any text, `tool` reads the text output of `nats`, and both return the types of
//! `reading`. `log` finds the lines of nats-server in a log, `metrics` reads time series, and `platform` reads Kubernetes objects.
//!
//! Nothing here interprets a reply, and nothing is ever written to disk. Whatever cannot be used is
//! reported as a [`Problem`] and affects nothing else.

pub mod container;
pub mod document;
#[doc(hidden)]
pub mod encoding;
pub mod gather;
#[doc(hidden)]
pub mod holes;
#[doc(hidden)]
pub mod log;
#[doc(hidden)]
pub mod metrics;
#[doc(hidden)]
pub mod pasted;
#[doc(hidden)]
pub mod platform;
pub mod problem;
#[doc(hidden)]
pub mod profile;
#[doc(hidden)]
pub mod quoted;
mod reading;
mod renamed;
mod tool;

pub use container::{CompactEntries, Container, Entry, Reader};
pub use gather::{Artifact, ArtifactKind, Gather};

pub use problem::Problem;
#[doc(hidden)]
pub use tool::is_blanked;

#[doc(hidden)]
pub use crate::renamed::container::*;
