//! What streams and consumers are for, and the configuration that the server applies to them.
//!
//! Checks ask here instead of interpreting names and settings themselves. Unless a function says
//! otherwise, its columns are read with every stream or consumer and need no declaration.

pub mod effective;
mod role;

pub use role::{ConsumerRole, StreamRole};
