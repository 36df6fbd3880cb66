//! Writes snapshots. Nothing else in the collector writes recordings.

mod clock;
mod output;
mod recorder;

pub(crate) use clock::{Clock, micros};
pub(crate) use output::Sink;
pub use output::{Output, OutputError};
pub(crate) use recorder::{Hiding, Recorder, Reply, WriterTask};
