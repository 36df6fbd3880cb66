//! Logs of nats-server as evidence.
//!
//! ```text
//! lines ─► fold ─────────────► join ─────────────────────────────────► scenes
//!          (one file, while    (all files and the epochs: whose line,   (the servers whose
//!           it is read)         on which clock, of which process)        clocks can be compared)
//! ```
//!
//! | word | means |
//! |---|---|
//! | **burst** | lines of one process, kind and subject with little time between them |
//! | **strand** | the lines of one file and one label; rotated files are one strand |
//! | **run** | the lines of one process |
//! | **scene** | the logs of one system that share a clock. Only these are evidence for each other |
//!
//! [`CATALOGUE`] lists the kinds of line. Times are microseconds since 1970 on the clock of their scene.

mod burst;
mod catalogue;
mod embedded;
mod fold;
mod join;
mod mask;
mod matcher;
mod scene;
mod stacks;
mod tally;
mod zones;

#[doc(hidden)]
pub use burst::explain_message;
pub use burst::{About, Burst, Place};
pub use catalogue::{CATALOGUE, Entry, Kind, Normal};
pub(crate) use embedded::Embedded;
#[doc(hidden)]
pub use fold::is_only_a_time;
pub use fold::{Copier, OnLine, OnPiece, pieces};
pub(crate) use fold::{Folder, LogFile};
pub use join::{UNUSED_ZONE, of_systems};
#[doc(hidden)]
pub use mask::quotable_message;
pub use nats_hindsight_bundle::log::{Link, NO_YEAR};
pub use scene::{
    Banner, Clock, NamedBy, OF_FILE, OF_MIXED_FILE, Run, Scene, Server, SystemLogs, UnknownLine,
    ZoneBy,
};
#[doc(hidden)]
pub use stacks::{
    Dump, GoroutineGroup, GoroutineState, InferredVersion, Occasion, VersionSource,
    redacted_stack_line,
};
pub(crate) use stacks::{StackLine, version_line};
pub use tally::Tally;
pub use zones::LogZone;

/// A second in the unit of all times here.
pub const SECOND: i64 = 1_000_000;

/// Every zone is a multiple of this away from UTC.
const QUARTER: i64 = 900 * SECOND;

/// The offset between two clocks that show these times at one moment, if it is one that zones can have.
fn offset_between(time: i64, other: i64, tolerance: i64) -> Option<i64> {
    let offset = (time - other + QUARTER / 2).div_euclid(QUARTER) * QUARTER;
    ((time - other - offset).abs() <= tolerance && offset.abs() <= 26 * 4 * QUARTER)
        .then_some(offset)
}
