//! Asks recordings of NATS systems in SQL, in one process or on a cluster.
//!
//! ```text
//! places ─► systems ─► table ─► replay (ours) ─► filter, join, group ─► answer
//! ```
//!
//! | module | does |
//! |---|---|
//! | [`systems`] | finds the systems below paths and addresses |
//! | `address` | takes addresses apart, and keeps their secrets out of messages |
//! | [`stores`] | opens object stores, and copies recordings from them |
//! | [`table`] | shows our tables to DataFusion |
//! | `filters` | finds out what of them a question wants |
//! | `replay` | reads one system after the other, as a part of a plan |
//! | [`values`] | converts rows to batches of Arrow and back |
//! | [`coverage`] | counts what an answer rests on |
//! | [`session`], [`ask`], `show`, [`prompt`] | run questions and show answers |
//! | [`cluster`] | does the same on several machines, with Ballista |

mod address;
pub mod ask;
pub mod cluster;
pub mod coverage;
mod filters;
pub mod prompt;
mod replay;
pub mod session;
mod show;
pub mod stores;
pub mod systems;
pub mod table;
pub mod values;
