//! Fetches the history of a NATS system from the query API of Prometheus or a compatible store.
//!
//! `slices` decides which time to ask for next, `selector` writes the query, and `api` sends it with the `headers`.
//! `reply` checks and compresses what comes back, `failure` says what may help if that fails, and `folder` stores both.

mod api;
mod failure;
mod folder;
mod headers;
mod reply;
mod run;
mod selector;
mod slices;

pub use api::{Access, Api};
pub use run::{Event, Fetch, FetchError, Fetched, fetch};
pub use selector::Selector;
