//! Writes results whole or not at all, and never over an input.
//!
//! A [`NewFile`] or [`NewFolder`] is written under a hidden name beside its destination and renamed
//! when it is committed. Dropping it, or calling [`abandon_and_exit`] after a signal, leaves the
//! destination as it was.

mod file;
mod folder;
mod inputs;
mod staging;

pub use file::{NewFile, commit_all};
pub use folder::NewFolder;
pub use inputs::Inputs;
pub use staging::{Access, abandon_and_exit};
