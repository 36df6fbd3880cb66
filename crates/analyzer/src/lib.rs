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
//! use std::ops::ControlFlow;
//!
//! use nats_hindsight_analyzer::engine::{Follower, Options, analyze};
//! use nats_hindsight_analyzer::{Limits, Source, open};
//!
//! // A file, a folder or an archive; `Source::Held` takes bytes from anywhere else.
//! let recording = Source::Path("../../fixtures/hung-server".into());
//! // The answer to each call says whether to go on.
//! let intake = open(&[recording], &Limits::default(), &|_, _| ControlFlow::Continue(()))?;
//! let options = Options::default();
//!
//! // The whole recording at once.
//! let report = analyze(&intake, &options, &|_, _| ControlFlow::Continue(()))?;
//! assert_eq!(report.systems[0].findings[0].says.to_string(), "billing was down: unreachable together with a3");
//!
//! // Epoch after epoch, as they come. Memory does not grow with their number.
//! let mut follower = Follower::new("prod", &options)?;
//! for epoch in &intake.epochs {
//!     let news = follower.add(epoch);
//!     for finding in news.opened {
//!         println!("{} {}", news.epoch.time, finding.says);
//!     }
//! }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! [`engine::each_system`] hands over the report of each system when it is made, for recordings of
//! many systems.

pub mod aliases;
pub mod checks;
pub mod engine;
pub mod inventory;
pub mod listing;
pub mod pace;
pub mod registry;
mod renamed;
pub mod schema;
pub mod survey;

pub use nats_hindsight_model::intake::{Source, open};
pub use nats_hindsight_snapshot::format::Limits;
pub use nats_hindsight_verdict::{check, plain, releases, report, settings, verdict, words};

#[doc(hidden)]
pub use crate::renamed::root::*;
