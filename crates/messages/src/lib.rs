//! The catalogue of messages that NATS servers, the `nats` tool and client libraries print. The knowledge is in
//! `data/`, in the format that `docs/own-messages.md` describes.
//!
//! This crate serves the other crates of NATS Hindsight, and has no stable API.
#![doc(hidden)]

mod asset;
mod catalogue;
mod entry;
mod explanation;
mod form;
mod search;
#[cfg(test)]
mod tests;

pub use asset::Asset;
pub use catalogue::{Catalogue, CatalogueError, DataFile, Messages};
pub use entry::{Entry, Family, Severity, Specificity};
pub use explanation::{Explanation, Part};
pub use form::{Field, Value};
pub use search::{MAX_TEXT, Match, Setting};
