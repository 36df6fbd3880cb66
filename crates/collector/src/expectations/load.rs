//! Loads expectations from an earlier snapshot.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{
    EXTENSION, FrameAt, Limits, Line, PARTIAL, ReadAt, ScanItem, Scratch, name_prefix, read_frame,
    scan,
};
use nats_hindsight_snapshot::lines::ExpectsLine;

use crate::record::Output;
use crate::settings::Settings;

/// Most files to try, newest first. Damaged ones are skipped.
pub(super) const TRIED: usize = 20;

/// Why the snapshot given with `--expect-from` cannot be used.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum ExpectationsError {
    /// It cannot be read.
    #[error("cannot read {path}: {source}; check the path given with --expect-from", path = path.display())]
    Read { path: PathBuf, source: io::Error },
    /// It contains no epoch.
    #[error(
        "{path} contains no epoch to take expectations from; `hindsight inspect` says why",
        path = path.display()
    )]
    NoEpoch { path: PathBuf },
}

/// The expectations that an epoch left.
struct StoredExpectations {
    start: Timestamp,
    system: String,
    expects: ExpectsLine,
}

/// What the first epoch of a run expects: from the file given with `--expect-from`, else from the
/// newest snapshot in the output folder.
pub(crate) fn load(settings: &Settings) -> Result<ExpectsLine, ExpectationsError> {
    if let Some(path) = &settings.expect_from {
        return from_file(path);
    }
    let folder = match &settings.output {
        Output::Folder(folder) => from_folder(folder, &settings.system),
        Output::Stdout => None,
    };
    Ok(folder.unwrap_or_default())
}

/// Loads from a file, whatever system it belongs to.
fn from_file(path: &Path) -> Result<ExpectsLine, ExpectationsError> {
    let source = |source| ExpectationsError::Read { path: path.to_owned(), source };
    let found = newest_epoch(path, None).map_err(source)?;
    found
        .map(|found| found.expects)
        .ok_or_else(|| ExpectationsError::NoEpoch { path: path.to_owned() })
}

/// Loads from the newest snapshot of a system. `None` if there is no snapshot.
fn from_folder(folder: &Path, system: &str) -> Option<ExpectsLine> {
    let mut names = candidates(folder, system);
    names.sort_unstable_by(|a, b| b.cmp(a));
    names
        .into_iter()
        .take(TRIED)
        .filter_map(|name| newest_epoch(&folder.join(name), Some(system)).ok().flatten())
        .max_by(|a, b| a.start.cmp(&b.start).then_with(|| a.system.cmp(&b.system)))
        .map(|found| found.expects)
}

/// File names that could belong to this system. The header decides.
pub(super) fn candidates(folder: &Path, system: &str) -> Vec<String> {
    let prefix = name_prefix(system);
    let Ok(entries) = fs::read_dir(folder) else { return Vec::new() };
    entries
        .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
        .filter(|name| name.starts_with(&prefix))
        .filter(|name| name.strip_suffix(PARTIAL).unwrap_or(name).ends_with(EXTENSION))
        .collect()
}

/// The newest epoch in a file. Its end line says what the next epoch expects. If that is missing,
/// the expectations in its header still hold.
fn newest_epoch(path: &Path, system: Option<&str>) -> io::Result<Option<StoredExpectations>> {
    let file = File::open(path)?;
    let limits = Limits::default();
    let mut frames: Vec<FrameAt> = Vec::new();
    scan(&file, &limits, &mut |found| {
        if let ScanItem::Frame(frame) = found
            && [Endpoint::EPOCH, Endpoint::END].contains(&frame.line.endpoint)
            && system.is_none_or(|system| system == frame.line.system)
        {
            frames.push(frame);
        }
    })?;
    let Some(start) = frames.iter().map(|frame| frame.line.start).max() else { return Ok(None) };
    frames.retain(|frame| frame.line.start == start);
    frames.sort_by_key(|frame| frame.line.endpoint == Endpoint::END);
    let (mut found, mut is_redacted) = (None, false);
    for frame in &frames {
        each_line(&file, frame, &limits, |line| match line {
            Line::Epoch(epoch) => {
                is_redacted |= epoch.redacted.is_some();
                found = epoch.expects.parse().ok().or(found.take());
            }
            Line::End(end) => found = end.parse_all().ok().map(|end| end.remember).or(found.take()),
            _ => {}
        })?;
    }
    // Nobody answers to a pseudonym.
    let found = found.filter(|_| !is_redacted);
    let system = frames.first().map(|frame| frame.line.system.clone()).unwrap_or_default();
    Ok(found.map(|expects| StoredExpectations { start, system, expects }))
}

/// Passes on the lines of a frame; none if it is damaged.
pub(super) fn each_line(
    file: &File,
    at: &FrameAt,
    limits: &Limits,
    take: impl FnMut(Line<'_>),
) -> io::Result<()> {
    let mut stored = vec![0; usize::try_from(at.stored).unwrap_or(0)];
    let mut read = 0;
    while read < stored.len() {
        let count = ReadAt::read_at(file, at.offset + read as u64, &mut stored[read..])?;
        if count == 0 {
            return Ok(());
        }
        read += count;
    }
    let mut scratch = Scratch::default();
    if let Ok(frame) = read_frame(&stored, limits, &mut scratch) {
        frame.lines().for_each(take);
    }
    Ok(())
}
