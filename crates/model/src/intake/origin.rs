//! Where the lines of an epoch come from: the frames of a snapshot, the pages of an archive, or metrics.

use std::collections::BTreeSet;

use nats_hindsight_snapshot::Endpoint;

use super::archive::{ArchiveEpoch, ArchiveReader};
use super::lines::{Decode, OnLine, StreamCopies};
use super::metrics::{MetricsEpoch, MetricsReader};
use super::problem::Problem;
use super::snapshot::{FrameRef, SnapshotEpoch, SnapshotReader};

/// Where an epoch is stored.
#[derive(Debug)]
pub(super) enum Origin {
    Snapshot(SnapshotEpoch),
    Archive(Box<ArchiveEpoch>),
    Metrics(MetricsEpoch),
}

impl Origin {
    /// Name of the input in which the epoch begins.
    pub(super) fn input(&self) -> Option<&str> {
        match self {
            Self::Snapshot(epoch) => epoch.input(),
            Self::Archive(epoch) => Some(&epoch.input.name),
            Self::Metrics(epoch) => epoch.input(),
        }
    }

    pub(super) fn frames(&self) -> &[FrameRef] {
        match self {
            Self::Snapshot(epoch) => &epoch.frames,
            Self::Archive(_) | Self::Metrics(_) => &[],
        }
    }

    /// How many frames or pages there are, and their bytes as stored.
    pub(super) fn extent(&self) -> (usize, u64) {
        match self {
            Self::Snapshot(epoch) => {
                (epoch.frames.len(), epoch.frames.iter().map(|frame| frame.stored).sum())
            }
            Self::Archive(epoch) => (epoch.pages.len(), epoch.pages.stored),
            Self::Metrics(epoch) => (epoch.replies(), 0),
        }
    }

    pub(super) fn endpoints(&self) -> BTreeSet<&Endpoint> {
        match self {
            Self::Snapshot(epoch) => epoch.endpoints(),
            Self::Archive(epoch) => epoch.endpoints(),
            Self::Metrics(epoch) => epoch.endpoints().collect(),
        }
    }

    pub(super) fn expected_servers(&self, uuid: &str) -> usize {
        match self {
            Self::Snapshot(epoch) => epoch.expected_servers(uuid),
            Self::Archive(epoch) => epoch.servers,
            Self::Metrics(epoch) => epoch.servers(),
        }
    }

    pub(super) fn reader<'a, T: Send>(
        &'a self,
        uuid: &'a str,
        wanted: &dyn Fn(&Endpoint) -> bool,
        decode: &'a Decode<'a, T>,
        known: &'a [Problem],
    ) -> EpochReader<'a, T> {
        let lines = match self {
            Self::Snapshot(epoch) => LineReader::Snapshot(epoch.reader(uuid, wanted)),
            Self::Archive(epoch) => LineReader::Archive(ArchiveReader::new(epoch, uuid, wanted)),
            Self::Metrics(epoch) => LineReader::Metrics(MetricsReader::new(epoch, uuid, wanted)),
        };
        EpochReader { lines, decode, known }
    }
}

/// Reads the lines of one epoch, some at a time.
pub struct EpochReader<'a, T> {
    lines: LineReader<'a, T>,
    decode: &'a Decode<'a, T>,
    /// Problems of the epoch that are known already.
    known: &'a [Problem],
}

enum LineReader<'a, T> {
    Snapshot(SnapshotReader<'a>),
    Archive(ArchiveReader<'a, T>),
    Metrics(MetricsReader<'a>),
}

impl<T: Send> EpochReader<'_, T> {
    /// The same reader, which unpacks and decodes up to so many frames or pages at a time.
    #[must_use]
    pub fn with_threads(mut self, threads: usize) -> Self {
        match &mut self.lines {
            LineReader::Snapshot(reader) => reader.set_threads(threads),
            LineReader::Archive(reader) => reader.set_threads(threads),
            LineReader::Metrics(_) => {}
        }
        self
    }

    /// The same reader, for a decoder that tells whether a reply was sound. Some pages are then checked only if not.
    #[must_use]
    pub(crate) fn trusting(mut self, is_sound: fn(&T) -> bool) -> Self {
        if let LineReader::Archive(reader) = &mut self.lines {
            reader.is_sound = Some(is_sound);
        }
        self
    }

    /// If the files of an archive that hold one stream each are next, leaves out those of the `reported` streams.
    pub(crate) fn leave_out<'s>(&mut self, reported: impl FnOnce() -> StreamCopies<'s>) {
        if let LineReader::Archive(reader) = &mut self.lines {
            reader.leave_out(reported);
        }
    }

    /// Gives the next lines, which may be none, to `each`; `false` after the last. Lines that do not belong where
    /// they are stored are left out. A line of an unknown kind is a sign of a newer collector, not
    /// a problem, and is given.
    pub fn next_lines(&mut self, each: &mut OnLine<'_, T>) -> bool {
        match &mut self.lines {
            LineReader::Snapshot(reader) => reader.next_lines(self.decode, each),
            LineReader::Archive(reader) => reader.next_lines(self.decode, each),
            LineReader::Metrics(reader) => reader.next_lines(self.decode, each),
        }
    }

    /// Problems of the lines that were read, without those that the epoch itself lists.
    pub fn problems(self) -> Vec<Problem> {
        let mut problems = match self.lines {
            LineReader::Snapshot(reader) => reader.problems(),
            LineReader::Archive(reader) => reader.problems(),
            LineReader::Metrics(reader) => reader.problems,
        };
        problems.retain(|problem| !self.known.contains(problem));
        problems
    }
}
