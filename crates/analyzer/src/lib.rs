//! Judges recordings: the engine that runs the checks and makes the report.
//!
//! It re-exports `nats-hindsight-verdict`, `nats-hindsight-checks` and what it takes to open a
//! recording, so a program needs only this crate.
//!
//! This crate reads no clock, environment or files, and depends on no hash order. The same recording gives
//! the same report on every machine, with any number of threads.
//!
//! Other programs judge recordings with it like this:
//!
//! ```
//! use nats_hindsight_analyzer::{Analysis, Ticket};
//!
//! let ticket = Ticket::open(["../../fixtures/hung-server"])?;
//! let report = Analysis::default().run(&ticket)?;
//! assert_eq!(report.systems[0].findings[0].says.to_string(), "billing was down: unreachable together with a3");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! [`engine::each_system`] hands over the report of each system when it is made, for recordings of
//! many systems, and [`engine::Follower`] judges epochs as they come.

pub mod aliases;
mod analysis;
#[doc(hidden)]
pub mod changes;
pub mod checks;
pub mod engine;
pub mod inventory;
pub mod listing;
pub mod pace;
pub mod registry;
mod renamed;
pub mod schema;
pub mod survey;

pub use analysis::{Analysis, Ticket};
pub use nats_hindsight_model::intake::{Source, open};
pub use nats_hindsight_snapshot::format::Limits;
#[doc(hidden)]
pub use nats_hindsight_verdict::internal;
pub use nats_hindsight_verdict::{check, plain, releases, report, settings, verdict, words};

#[doc(hidden)]
pub use crate::renamed::root::*;
