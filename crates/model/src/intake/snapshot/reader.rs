//! Reads the lines of one epoch, frame by frame.

use std::collections::BTreeSet;
use std::io::Write;
use std::sync::Arc;
use std::{io, iter, vec};

use nats_hindsight_snapshot::format::{Line, Reply, preamble_of};
use nats_hindsight_snapshot::lines::{EpochLine, FrameLine};
use nats_hindsight_snapshot::{Digest, Endpoint};
use rayon::prelude::*;

use super::dropped::{Dropped, belongs};
use super::frames::{FrameReader, FrameRef, SnapshotFiles};
use crate::expected::Expected;
use crate::intake::lines::{Decode, OnLine, ReadLine};
use crate::intake::problem::Problem;

/// Lines whose replies are decoded together: the cache looks up many bodies faster than one by one.
const BATCH: usize = 128;

/// Most frames that are unpacked at a time. Each may be as long as limit `max_frame_length`.
const MAX_FRAMES: usize = 4;

/// The frames of one epoch.
#[derive(Debug)]
pub(in crate::intake) struct SnapshotEpoch {
    /// By number.
    pub(in crate::intake) frames: Vec<FrameRef>,
    pub(super) files: Arc<SnapshotFiles>,
}

impl SnapshotEpoch {
    /// Name of the input that holds the first frame.
    pub(in crate::intake) fn input(&self) -> Option<&str> {
        Some(&self.files.input(self.frames.first()?)?.name)
    }

    /// Writes the frames as they are stored, each with a preamble.
    pub(in crate::intake) fn copy(
        &self,
        uuid: &str,
        head: &EpochLine,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let mut reader = FrameReader::new(&self.files);
        for at in &self.frames {
            let stored = reader.stored(at)?;
            let frame = FrameLine {
                epoch: uuid.to_owned(),
                system: head.system.clone(),
                start: head.start,
                n: at.n,
                endpoint: at.endpoint.clone(),
            };
            out.write_all(&preamble_of(frame, stored)?)?;
            out.write_all(stored)?;
        }
        Ok(())
    }

    pub(in crate::intake) fn endpoints(&self) -> BTreeSet<&Endpoint> {
        self.frames.iter().map(|frame| &frame.endpoint).collect()
    }

    /// Reads the frames whose endpoint is wanted, in order.
    pub(in crate::intake) fn reader<'a>(
        &'a self,
        uuid: &'a str,
        wanted: &dyn Fn(&Endpoint) -> bool,
    ) -> SnapshotReader<'a> {
        let frames: Vec<&FrameRef> =
            self.frames.iter().filter(|frame| wanted(&frame.endpoint)).collect();
        SnapshotReader {
            uuid,
            files: &self.files,
            frames: frames.into_iter(),
            readers: vec![FrameReader::new(&self.files)],
            dropped: Dropped::default(),
        }
    }

    /// How many servers the header expects to answer.
    pub(in crate::intake) fn expected_servers(&self, uuid: &str) -> usize {
        let mut reader = self.reader(uuid, &|endpoint| *endpoint == Endpoint::EPOCH);
        while let Some(lines) = reader.next_frame() {
            for line in lines {
                if let Line::Epoch(header) = line {
                    return Expected::count_servers(&header.expects);
                }
            }
        }
        0
    }

    /// The digest of the stored frames in their order.
    pub(super) fn digest(&self) -> io::Result<String> {
        let mut reader = FrameReader::new(&self.files);
        let mut hasher = Digest::default();
        for at in &self.frames {
            hasher.update(reader.stored(at)?);
        }
        Ok(format!("sha256:{}", hasher.finish()))
    }
}

/// Reads the wanted frames of one epoch.
pub(in crate::intake) struct SnapshotReader<'a> {
    uuid: &'a str,
    files: &'a SnapshotFiles,
    frames: vec::IntoIter<&'a FrameRef>,
    /// One for each frame that is read at a time.
    readers: Vec<FrameReader<'a>>,
    dropped: Dropped,
}

impl<'a> SnapshotReader<'a> {
    /// The lines of the next frame. There are none if the frame cannot be read, and lines that do
    /// not belong there are left out; [`problems`](Self::problems) names both.
    pub(in crate::intake) fn next_frame(&mut self) -> Option<impl Iterator<Item = Line<'_>>> {
        let at = self.frames.next()?;
        let (uuid, dropped) = (self.uuid, &mut self.dropped);
        let frame = self.readers.first_mut()?.frame(at, uuid);
        let frame = frame.map_err(|(kind, why)| dropped.add_frame(at, kind, &why)).ok();
        let lines = frame.map(|frame| frame.lines()).into_iter().flatten();
        Some(lines.filter(move |line| dropped.admits(line, at, uuid)))
    }

    pub(in crate::intake) fn set_threads(&mut self, threads: usize) {
        self.readers.resize_with(threads.clamp(1, MAX_FRAMES), || FrameReader::new(self.files));
    }

    /// Gives the lines of the next frames of one endpoint to `each`. A frame has a thread, which decodes its first
    /// batch: replies that take long fill a frame with few lines.
    pub(in crate::intake) fn next_lines<'r, T: Send>(
        &'r mut self,
        decode: &'r Decode<'_, T>,
        each: &mut OnLine<'_, T>,
    ) -> bool {
        let (uuid, dropped) = (self.uuid, &mut self.dropped);
        let ahead = self.frames.as_slice();
        let count =
            ahead.iter().take(MAX_FRAMES).take_while(|at| at.endpoint == ahead[0].endpoint).count();
        let frames: Vec<_> =
            self.readers.iter_mut().take(count).zip(self.frames.by_ref()).collect();
        let begin = |(reader, at): (&'r mut FrameReader<'a>, &'a FrameRef)| {
            let batches = reader.frame(at, uuid).map(|frame| {
                let mut lines = frame.lines();
                let mut batches = iter::from_fn(move || next_batch(&mut lines, (at, uuid), decode));
                batches.next().into_iter().chain(batches)
            });
            (at, batches)
        };
        let begun: Vec<_> = match frames.len() {
            0 => return false,
            1 => frames.into_iter().map(begin).collect(),
            _ => frames.into_par_iter().map(begin).collect(),
        };
        for (at, batches) in begun {
            let batches = batches.map_err(|(kind, why)| dropped.add_frame(at, kind, &why));
            for (lines, decoded) in batches.into_iter().flatten() {
                let mut decoded = decoded.into_iter();
                for line in lines {
                    match &line {
                        _ if !dropped.admits(&line, at, uuid) => {}
                        Line::Reply(reply) => {
                            let Some(value) = decoded.next() else { continue };
                            each(ReadLine::Reply(reply, value));
                        }
                        _ => each(ReadLine::Other(line)),
                    }
                }
            }
        }
        true
    }

    /// Problems of the frames that were read.
    pub(in crate::intake) fn problems(self) -> Vec<Problem> {
        self.dropped.problems(self.uuid, self.files)
    }
}

/// The next lines of a frame, and the values of those replies among them that belong there.
fn next_batch<'r, T>(
    lines: impl Iterator<Item = Line<'r>>,
    (at, uuid): (&FrameRef, &str),
    decode: &Decode<'_, T>,
) -> Option<(Vec<Line<'r>>, Vec<T>)> {
    let mut batch = Vec::with_capacity(BATCH);
    batch.extend(lines.take(BATCH));
    batch.first()?;
    let mut replies: Vec<&Reply<'_>> = Vec::with_capacity(batch.len());
    replies.extend(
        batch.iter().filter(|line| belongs(line, &at.endpoint, uuid)).filter_map(Line::reply),
    );
    let decoded = decode(&replies);
    Some((batch, decoded))
}
