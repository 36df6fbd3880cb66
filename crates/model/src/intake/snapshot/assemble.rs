//! Puts frames together into epochs, and reads the header and the end of each.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_snapshot::format::FrameAt;
use nats_hindsight_snapshot::lines::{EndLine, EpochLine, FrameLine};
use nats_hindsight_snapshot::{Digest, Endpoint};

use super::ends::{Ends, gaps, header_of_frame};
use super::frames::{FrameReader, FrameRef, SnapshotFiles};
use super::reader::SnapshotEpoch;
use crate::intake::parallel;
use crate::intake::problem::Problem;
use crate::order::Order as _;

/// An epoch and what its header and end say.
pub(in crate::intake) struct Assembled {
    pub(in crate::intake) epoch: SnapshotEpoch,
    /// The header without expected servers and services; made from a frame if the header is
    /// missing.
    pub(in crate::intake) head: EpochLine,
    pub(in crate::intake) has_header: bool,
    /// The end without servers and services to remember, and without its outcomes if there are
    /// many.
    pub(in crate::intake) totals: Option<EndLine>,
    /// Whether `totals` is all that a reader of the epoch needs of its end.
    pub(in crate::intake) end_known: bool,
    pub(in crate::intake) digest: String,
    /// Whether header, end and every frame between are there.
    pub(in crate::intake) complete: bool,
    pub(in crate::intake) problems: Vec<Problem>,
}

/// The frames found of one epoch.
struct EpochFrames {
    frames: BTreeMap<u64, FrameRef>,
    /// First line of the frame with the lowest number.
    first: FrameLine,
    /// Problems of frames that are damaged and have no sound copy.
    lost: Vec<Problem>,
    /// Numbers of frames whose copies differ.
    differing: BTreeSet<u64>,
}

/// Makes an epoch of the frames that belong together, or the problem that says why it cannot be
/// used. `lost` are damaged frames by number; those of no epoch go to `problems`.
pub(in crate::intake) fn assemble(
    frames: Vec<(usize, Vec<FrameAt>)>,
    lost: Vec<(u64, Problem)>,
    files: &Arc<SnapshotFiles>,
    problems: &mut Vec<Problem>,
) -> Vec<Result<Assembled, Problem>> {
    let mut epochs = group(frames, files);
    for (n, problem) in lost {
        match problem.epoch.as_ref().and_then(|uuid| epochs.get_mut(uuid)) {
            // With a sound copy of the frame the epoch has lost nothing.
            Some(epoch) if !epoch.frames.contains_key(&n) => epoch.lost.push(problem),
            _ => problems.push(problem),
        }
    }
    let epochs: Vec<(String, EpochFrames)> = epochs.into_iter().collect();
    let open_one = |index: usize| {
        let (uuid, frames) = &epochs[index];
        open(uuid, frames, files)
    };
    parallel::each(epochs.len(), |_| false, open_one)
}

fn group(
    frames: Vec<(usize, Vec<FrameAt>)>,
    files: &SnapshotFiles,
) -> BTreeMap<String, EpochFrames> {
    let mut epochs: BTreeMap<String, EpochFrames> = BTreeMap::new();
    let mut reader = FrameReader::new(files);
    let frames = frames
        .into_iter()
        .flat_map(|(input, frames)| frames.into_iter().map(move |frame| (input, frame)));
    for (input, FrameAt { offset, stored, line, .. }) in frames {
        let endpoint = Endpoint::named(line.endpoint.as_str());
        let frame = FrameRef { input, offset, stored, n: line.n, endpoint };
        let epoch = match epochs.get_mut(&line.epoch) {
            Some(epoch) => epoch,
            None => epochs.entry(line.epoch.clone()).or_insert_with(|| EpochFrames {
                frames: BTreeMap::new(),
                first: line.clone(),
                lost: Vec::new(),
                differing: BTreeSet::new(),
            }),
        };
        if line.n < epoch.first.n {
            epoch.first = line;
        }
        epoch.add(frame, &mut reader);
    }
    epochs
}

impl EpochFrames {
    /// Adds a frame. Of differing copies the one with the lowest digest is kept, whatever the
    /// order.
    fn add(&mut self, frame: FrameRef, reader: &mut FrameReader<'_>) {
        let n = frame.n;
        let Some(kept) = self.frames.get(&n) else {
            self.frames.insert(n, frame);
            return;
        };
        let mut rank = |at: &FrameRef| {
            let digest = reader.stored(at).map(Digest::of).ok();
            // A frame that cannot be read comes last.
            (digest.is_none(), digest, at.endpoint.clone())
        };
        let (old, new) = (rank(kept), rank(&frame));
        if old.1 != new.1 {
            self.differing.insert(n);
        }
        if new < old {
            self.frames.insert(n, frame);
        }
    }
}

/// Reads header and end of an epoch. Fails with the reason why the epoch cannot be used.
fn open(uuid: &str, found: &EpochFrames, files: &Arc<SnapshotFiles>) -> Result<Assembled, Problem> {
    let frames = found.frames.values().cloned().collect();
    let epoch = SnapshotEpoch { frames, files: Arc::clone(files) };
    let where_ = epoch.input().map(str::to_owned);
    let problem = |(kind, text): (&'static str, String)| Problem {
        epoch: Some(uuid.to_owned()),
        kind,
        text,
        where_: where_.clone(),
    };
    let ends = Ends::read(&epoch, uuid);
    if let Some(why) = ends.other_major {
        return Err(problem(("newer_major", why)));
    }
    let has_header = ends.header.is_some();
    let head = ends.header.unwrap_or_else(|| header_of_frame(&found.first));
    let gaps = gaps(&epoch.frames, has_header, ends.totals.is_some(), &head.format.version);
    let mut problems = [found.lost.clone(), ends.problems].concat();
    let complete = problems.is_empty() && gaps.iter().all(|(kind, _)| *kind == "newer_minor");
    let digest = epoch.digest();
    let unreadable = |error| ("frame_unreadable", format!("cannot be read: {error}"));
    let unreadable = digest.as_ref().err().map(unreadable);
    let differing = found.differing.iter().map(|n| differing(*n));
    problems.extend(gaps.into_iter().chain(differing).chain(unreadable).map(problem));
    problems.order();
    let (totals, end_known, digest) = (ends.totals, ends.end_known, digest.unwrap_or_default());
    Ok(Assembled { epoch, head, has_header, totals, end_known, digest, complete, problems })
}

fn differing(n: u64) -> (&'static str, String) {
    let text = format!("frame {n} exists with different contents; the lowest digest is used");
    ("frames_differ", text)
}
