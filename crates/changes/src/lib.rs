//! What changed, for who asks that before he asks why.
//!
//! | module | has |
//! |---|---|
//! | `things` | the servers, services, streams and consumers of an epoch, by what stays the same of them |
//! | `compare` | what differs between two of these lists |
//! | `says` | changes and rates as sentences |
//! | [`timeline`] | what happened along a recording, in order |
//! | [`diff`] | how one recording, or one moment of it, differs from another |
//!
//! Both stand on the tables of `nats-hindsight-export` and on the report. Neither judges anything.

mod compare;
pub mod diff;
mod logged;
mod pods;
mod says;
mod things;
pub mod timeline;

pub use compare::{Change, What};
pub use things::Thing;
