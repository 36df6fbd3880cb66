//! From paths to epochs.
//!
//! ```text
//! sources ─► discover ─► open ─────────► epochs ─────► index ─► lines
//!            (which      (frames of      (what belongs (one epoch, read when
//!             files)      each input)     together)     a caller asks for it)
//! ```
//!
//! `kinds` has the table that decides what a file is. An epoch is stored in a `snapshot`, an `archive` or `metrics`;
//! `origin` is what these have in common. Documents that people `saved` become the pages of an archive in memory.
//! Opening a snapshot unpacks nothing but headers and ends. Files are opened only while they are read.
//! An input that can be read only once (standard input, a pipe) stays in memory, still compressed.

mod archive;
mod attached;
mod budget;
mod configuration;
mod digest;
mod discover;
mod dumps;
mod epochs;
mod error;
mod index;
mod input;
mod kinds;
mod lines;
mod metrics;
mod names;
mod open;
mod origin;
mod outline;
mod parallel;
mod problem;
mod saved;
mod snapshot;
mod source;
#[cfg(test)]
mod tests;
mod unpacked;

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::sync::Arc;

use nats_hindsight_messages::Messages;
use nats_hindsight_snapshot::format::Limits;

use crate::logs::Copier;
use crate::order::Order as _;
use crate::platform::Platform;

pub(crate) use archive::GATHERER;
#[doc(hidden)]
pub use attached::TextErrors;
pub use digest::Inputs;
pub use error::IntakeError;
pub use index::EpochIndex;
pub use input::{FileState, Input, Outcome};
#[doc(hidden)]
pub use kinds::NOT_FETCHED;
#[doc(hidden)]
pub use kinds::{ErrorFile, RedactionNote, SettingsFile};
pub(crate) use lines::StreamCopies;
pub use lines::{Decode, OnLine, ReadLine};
#[doc(hidden)]
pub use metrics::Citations;
#[doc(hidden)]
pub use names::ENTRY_SEPARATOR;
#[doc(hidden)]
pub use nats_hindsight_bundle::quoted::{Identity, Quote, QuotedError};
pub use origin::EpochReader;
#[doc(hidden)]
pub use outline::{EpochStart, Outline};
pub use problem::{Problem, REPORTED_TROUBLE};
pub(crate) use saved::FROM_API;
pub use saved::{Locator, UNKNOWN_TIME};
pub use snapshot::FrameRef;
pub use source::Source;

#[doc(hidden)]
pub use crate::renamed::intake::*;

/// Everything that was found behind the sources.
#[derive(Debug)]
pub struct Intake {
    /// The inputs, by digest and path.
    pub inputs: Inputs,
    /// The epochs, by start, place in their run, and UUID.
    pub epochs: Vec<EpochIndex>,
    /// Problems of inputs, and of epochs that cannot be used at all. An epoch in `epochs` has its
    /// own list.
    pub problems: Vec<Problem>,
}

/// Gets the bytes that are done, and their total, from several threads, and says whether to go on.
pub type Progress<'a> = dyn Fn(u64, u64) -> ControlFlow<()> + Sync + 'a;

/// Opens sources. It stops between two inputs.
pub fn open(
    sources: &[Source],
    limits: &Limits,
    progress: &Progress<'_>,
) -> Result<Intake, IntakeError> {
    open_copying(sources, limits, None, progress)
}

/// The same, and gives the lines of logs to a copier.
#[doc(hidden)]
pub fn open_copying(
    sources: &[Source],
    limits: &Limits,
    copier: Option<&dyn Copier>,
    progress: &Progress<'_>,
) -> Result<Intake, IntakeError> {
    read(sources, kinds::Reading { limits, copier, messages: Messages::default() }, progress)
}

/// Opens sources with a catalogue that may have the user's own messages.
#[doc(hidden)]
pub fn open_with(
    sources: &[Source],
    limits: &Limits,
    messages: Messages,
    progress: &Progress<'_>,
) -> Result<Intake, IntakeError> {
    read(sources, kinds::Reading { limits, copier: None, messages }, progress)
}

fn read(
    sources: &[Source],
    how: kinds::Reading<'_>,
    progress: &Progress<'_>,
) -> Result<Intake, IntakeError> {
    read_inputs(discover::discover(sources, how.limits)?, how, progress)
}

fn read_inputs(
    discovered: Vec<input::InputSource>,
    how: kinds::Reading<'_>,
    progress: &Progress<'_>,
) -> Result<Intake, IntakeError> {
    let limits = how.limits;
    let mut opened = open::open_inputs(discovered, how, progress).ok_or(IntakeError::Stopped)?;
    let platform = Platform::of(std::mem::take(&mut opened.objects)).map(Arc::new);
    configuration::read(&mut opened);
    let configurations: Arc<[_]> = std::mem::take(&mut opened.configurations).into();
    let profiles = opened.take_profiles();
    for input in &mut opened.inputs {
        input.attached.profiles = Arc::clone(&profiles);
        input.attached.configurations = Arc::clone(&configurations);
        input.attached.platform.clone_from(&platform);
    }
    let mut inputs = std::mem::take(&mut opened.inputs);
    let (mut epochs, mut problems) = epochs::assemble(opened, limits);
    let redacted = epochs.iter().filter(|epoch| epoch.head.redacted.is_some());
    let redacted: BTreeSet<String> = redacted.filter_map(EpochIndex::input).collect();
    for input in &mut inputs {
        input.outcome.redacted |= redacted.contains(&input.path);
    }
    let inputs = digest::inputs(inputs);
    for epoch in &mut epochs {
        epoch.profiles = Arc::clone(&profiles);
        epoch.platform.clone_from(&platform);
        epoch.configurations = Arc::clone(&configurations);
    }
    problems.order();
    Ok(Intake { inputs, epochs, problems })
}
