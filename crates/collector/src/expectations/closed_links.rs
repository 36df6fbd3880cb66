//! Loads the requests that closed a leaf connection from the snapshots of an earlier run.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Limits, Line, ScanItem, scan};
use nats_hindsight_snapshot::lines::Status;

use super::load::{TRIED, candidates, each_line};
use crate::leaf::ClosedLinks;
use crate::settings::Settings;

/// Each epoch records these requests as not asked, so the last one that ran to its end has them
/// all.
pub(crate) fn closed_links(settings: &Settings) -> ClosedLinks {
    let mut files: Vec<PathBuf> = Vec::new();
    if let Some(folder) = settings.output.folder() {
        files.extend(candidates(folder, &settings.system).iter().map(|name| folder.join(name)));
        // Names have the time in whole seconds only.
        files.sort_by_cached_key(|path| path.metadata().and_then(|file| file.modified()).ok());
    }
    files.extend(settings.expect_from.clone());
    let mut closed = ClosedLinks::default();
    for path in files.iter().rev().take(TRIED) {
        if read(path, &mut closed).unwrap_or(false) {
            break;
        }
    }
    closed
}

/// Reads the newest epoch of a file. Returns whether it ran to its end.
fn read(path: &Path, closed: &mut ClosedLinks) -> io::Result<bool> {
    let (file, limits) = (File::open(path)?, Limits::default());
    let mut frames = Vec::new();
    scan(&file, &limits, &mut |found| {
        if let ScanItem::Frame(frame) = found {
            frames.push(frame);
        }
    })?;
    let newest = frames.iter().map(|frame| frame.line.start).max();
    frames.retain(|frame| Some(frame.line.start) == newest);
    let (mut finished, mut with_gaps) = (false, BTreeSet::new());
    for frame in frames.iter().filter(|frame| frame.line.endpoint == Endpoint::END) {
        each_line(&file, frame, &limits, |line| {
            let Line::End(end) = line else { return };
            let end = end.without_remember();
            finished = !end.interrupted;
            let gaps = end.outcomes.into_iter().filter(|outcome| {
                matches!(outcome.status, Status::Skipped | Status::TooLarge | Status::Partial)
            });
            with_gaps.extend(gaps.map(|outcome| outcome.endpoint));
        })?;
    }
    for frame in frames.iter().filter(|frame| with_gaps.contains(&frame.line.endpoint)) {
        each_line(&file, frame, &limits, |line| {
            if let Line::Capture(capture) = line {
                closed.note(&capture);
            }
        })?;
    }
    Ok(finished)
}
