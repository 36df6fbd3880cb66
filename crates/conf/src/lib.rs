//! Reads the configuration of NATS servers. This crate is internal to NATS Hindsight, and has no stable API.
//!
//! ```text
//! texts ─► forms ─────────► syntax ──────► settings ─► one `ServerConfig` for each server
//!          (which servers,  (the tree and  (the allow-list
//!          files and flags)  its digest)    of typed values)
//! ```
//!
//! The tree holds passwords, and never leaves this crate. Nothing here reads a file or the environment.
#![doc(hidden)]

mod forms;
mod server;
mod setting;
mod settings;
mod stored;
mod syntax;

pub use forms::{
    Content, ENTRY_SEPARATOR, Encoding, Input, MAX_SERVERS, MAX_TEXT_BYTES, MAX_TOTAL_BYTES,
    Reading, Role, may_hold_configuration, read, without_configuration,
};
pub use server::{
    Container, Flaw, FlawKind, Form, Hole, HoleKind, MemoryLimit, Mount, ServerConfig,
};
pub use setting::{Origin, Place, Secret, Setting, Url, UserName, Value};
pub use settings::keys;
pub use settings::{KeySample, is_declared, key_samples};
pub use syntax::{DigestSource, DigestStyle};
