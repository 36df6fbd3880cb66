//! The snapshot format of NATS Hindsight, and the shapes of NATS replies.
//!
//! [`lines`] holds what a line of a snapshot can say, [`mod@format`] writes frames of such lines and
//! finds them again, [`wire`] holds tolerant structs of the replies themselves. This crate
//! interprets nothing: the model decides what a reply *means*.

mod digest;
pub mod endpoint;
pub mod endpoints;
#[doc(hidden)]
pub mod fetched;
pub mod format;
pub mod json;
mod keys;
pub mod lines;
mod renamed;
#[doc(hidden)]
pub mod secrets;
pub mod wire;

pub use digest::{Digest, hex};
pub use endpoint::Endpoint;
pub use endpoints::Endpoints;
pub use keys::holds_key;
