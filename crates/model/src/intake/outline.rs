//! Finds out which epochs the files of a recording hold without reading them, so that a caller can open only some.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_messages::Messages;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::format::preamble::{MAGIC, Preamble};
use nats_hindsight_snapshot::format::source::read_up_to;

use super::input::InputSource;
use super::kinds::Reading;
use super::{EpochIndex, Intake, IntakeError, Progress, Source, discover, parallel, read_inputs};

/// When an epoch started.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct EpochStart {
    /// Is equal for the epochs that were recorded one after the other.
    pub series: String,
    /// By the clock of its collector.
    pub time: Timestamp,
    /// Label of its system.
    pub system: String,
}

/// The files behind some sources.
pub struct Outline {
    files: Vec<InputSource>,
    /// Those of each file. There are none unless it consists of nothing but frames with their preambles.
    starts: Vec<BTreeSet<EpochStart>>,
}

impl Outline {
    /// Lists the files, and reads a few hundred bytes of each frame.
    pub fn of(sources: &[Source], limits: &Limits) -> Result<Self, IntakeError> {
        let files = discover::discover(sources, limits)?;
        let starts = parallel::each(
            files.len(),
            |_| false,
            |at| starts_in(&files[at], limits).unwrap_or_default(),
        );
        Ok(Self { files, starts })
    }

    /// The epochs in plain snapshot files. Other files may have more.
    pub fn starts(&self) -> BTreeSet<EpochStart> {
        self.starts.iter().flatten().cloned().collect()
    }

    /// The paths of those files.
    pub fn snapshots(&self) -> impl Iterator<Item = &str> {
        self.files
            .iter()
            .zip(&self.starts)
            .filter(|(_, starts)| !starts.is_empty())
            .map(|(file, _)| file.name.as_str())
    }

    /// Opens all files but the snapshots that have none of the wanted epochs.
    pub fn open(
        &self,
        wanted: &BTreeSet<EpochStart>,
        limits: &Limits,
        messages: Messages,
        progress: &Progress<'_>,
    ) -> Result<Intake, IntakeError> {
        let files = self
            .files
            .iter()
            .zip(&self.starts)
            .filter(|(_, starts)| starts.is_empty() || !starts.is_disjoint(wanted));
        read_inputs(
            files.map(|(file, _)| file.clone()).collect(),
            Reading { limits, copier: None, messages },
            progress,
        )
    }

    /// Keeps some of the opened epochs, and lets them know which others there are. Returns the number of those.
    pub fn keep(&self, intake: &mut Intake, is_wanted: &dyn Fn(&EpochIndex) -> bool) -> usize {
        let key = |epoch: &EpochIndex| (epoch.head.system.clone(), epoch.start());
        let listed = self.starts.iter().flatten().map(|it| (it.system.clone(), it.time));
        let mut skipped: BTreeSet<_> = listed.chain(intake.epochs.iter().map(key)).collect();
        intake.epochs.retain(is_wanted);
        for epoch in &intake.epochs {
            skipped.remove(&key(epoch));
        }
        let skipped = Vec::from_iter(skipped);
        let by_label: BTreeMap<&String, Arc<[Timestamp]>> = skipped
            .chunk_by(|(one, _), (next, _)| one == next)
            .map(|same| (&same[0].0, same.iter().map(|(_, time)| *time).collect()))
            .collect();
        for epoch in &mut intake.epochs {
            epoch.skipped = by_label.get(&epoch.head.system).cloned().unwrap_or_default();
        }
        skipped.len()
    }
}

/// Jumps from one preamble to the next, within the limits `max_frames` and `max_preamble`.
fn starts_in(file: &InputSource, limits: &Limits) -> Option<BTreeSet<EpochStart>> {
    let source = file.open().ok()?;
    let folder = Path::new(&file.name).parent()?.display();
    let (mut starts, mut at, mut bytes) = (BTreeSet::new(), 0, Vec::new());
    for _ in 0..limits.max_frames {
        if at >= file.size {
            return (at == file.size).then_some(starts);
        }
        read_up_to(source.as_ref(), at, 8, &mut bytes).ok()?;
        let length = u32::from_le_bytes(bytes.strip_prefix(&MAGIC)?.try_into().ok()?);
        if u64::from(length) > limits.max_preamble {
            return None;
        }
        read_up_to(source.as_ref(), at + 8, length as usize, &mut bytes).ok()?;
        let Preamble { frame, stored, .. } = Preamble::decode(&bytes)?;
        starts.insert(EpochStart {
            series: format!("{folder} {}", frame.system),
            time: frame.start,
            system: frame.system,
        });
        at = (at + 8 + u64::from(length)).checked_add(stored)?;
    }
    None
}
