//! What changed, for who asks that before he asks why.
//!
//! | module | has |
//! |---|---|
//! | [`timeline`] | what happened along a recording, in order |
//! | [`diff`] | how one recording, or one moment of it, differs from another |
//!
//! Both present what the engine found. Neither judges anything.

pub mod diff;
mod logged;
mod pods;
pub mod timeline;

#[doc(inline)]
pub use nats_hindsight_analyzer::changes::{Change, Thing, What};
