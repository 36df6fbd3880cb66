//! Which servers and services an epoch expects.
//!
//! A service that is gone answers nothing, so an epoch can only miss it if an earlier one recorded
//! it. [`next`] derives what the next epoch expects; [`load`] reads it back when a new run starts.

mod closed_links;
mod load;
mod next;

pub(crate) use closed_links::closed_links;
pub use load::ExpectationsError;
pub(crate) use load::load;
pub(crate) use next::next;
