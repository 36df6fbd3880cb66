//! The checks, by family.

pub use nats_hindsight_checks::*;

/// Checks that somebody else declares: a file with a condition over the columns of a table.
pub mod own {
    pub use nats_hindsight_checks::own::{Classification, Declaration, Mistake};

    pub use crate::registry::process::{declare, declare_as};
}
