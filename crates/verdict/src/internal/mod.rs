//! What only the checks, the engine and the outputs of this workspace share. It may change in any release.

mod circumstances;
mod profile;
mod relation;
mod trouble;

pub use circumstances::{Bearing, Circumstances, Gain, Logins, Meaning, Timing};
pub use profile::{Marks, Profile, Role};
pub use relation::Relation;
pub use trouble::Trouble;

/// The endpoint of evidence from a server log.
pub const LOG: &str = "LOG";
