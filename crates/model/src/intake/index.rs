//! One epoch: its header and end, and a reader for its lines.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{Limits, Line};
use nats_hindsight_snapshot::lines::{EndLine, EpochLine, RedactedLine};

use super::lines::{Decode, ReadLine};
use super::metrics::{Citations, MetricsEpoch};
use super::origin::{EpochReader, Origin};
use super::problem::Problem;
use super::saved::{Locator, Saved};
use super::snapshot::FrameRef;
use crate::heap::HeapProfile;
use crate::platform::Platform;
use crate::systems::Process;

/// One epoch that is not read yet.
///
/// It holds little of the header and of the end, so that a long sequence fits into memory.
/// [`header`](Self::header) reads the header whole.
#[derive(Debug)]
pub struct EpochIndex {
    /// UUID of the epoch.
    pub uuid: String,
    /// The header without expected servers and services; made from a frame if the header is
    /// missing.
    pub head: EpochLine,
    /// Whether the header was there.
    pub has_header: bool,
    /// The end without servers and services to remember, and without its outcomes if there are
    /// many.
    pub totals: Option<EndLine>,
    /// Whether [`totals`](Self::totals) is all that a reader of the epoch needs of its end.
    pub(super) end_known: bool,
    /// `sha256:` and the digest of its stored frames, or of its pages in an archive.
    pub digest: String,
    /// Whether header, end and every frame between are there. Whether the requests succeeded is in
    /// [`EndLine::complete`].
    pub complete: bool,
    /// Its problems.
    pub problems: Vec<Problem>,
    pub(super) origin: Origin,
    pub(super) limits: Arc<Limits>,
    /// The Kubernetes objects beside it.
    pub(super) platform: Option<Arc<Platform>>,
    /// The configurations of all inputs.
    pub(super) configurations: Arc<[crate::conf::ServerConfig]>,
    pub(super) profiles: Arc<[HeapProfile]>,
    pub(super) skipped: Arc<[Timestamp]>,
    pub(super) bounds: Option<Box<[Self; 2]>>,
}

impl EpochIndex {
    /// Start of the epoch by the collector's clock.
    pub fn start(&self) -> Timestamp {
        self.head.start
    }

    /// The starts of the other epochs with its label that [`Outline::keep`](super::Outline::keep) left out, in order.
    #[doc(hidden)]
    pub fn skipped(&self) -> &[Timestamp] {
        &self.skipped
    }

    /// The heap profiles of all inputs.
    #[doc(hidden)]
    pub fn profiles(&self) -> &[HeapProfile] {
        &self.profiles
    }

    /// How much of anything is taken from it.
    pub fn limits(&self) -> &Limits {
        &self.limits
    }

    /// Name of the input in which it begins.
    pub fn input(&self) -> Option<String> {
        self.origin.input().map(str::to_owned)
    }

    /// Whether it is from an archive, saved replies or metrics, and not from a snapshot.
    pub fn is_archive(&self) -> bool {
        !matches!(self.origin, Origin::Snapshot(_))
    }

    /// Whether it is made of metrics.
    #[doc(hidden)]
    pub fn is_from_metrics(&self) -> bool {
        self.metrics().is_some() || self.copy_of() == Some(RedactedLine::METRICS)
    }

    /// Whether its time is a step of a query, and its samples may be older.
    #[doc(hidden)]
    pub fn is_time_approximate(&self) -> bool {
        self.metrics().is_some_and(MetricsEpoch::is_stepped)
    }

    /// All processes of its system, if the intake has already found them.
    #[doc(hidden)]
    pub fn processes(&self) -> Option<&Arc<[Process]>> {
        self.metrics().map(MetricsEpoch::processes)
    }

    /// Finds the series behind its values, if it is made of metrics.
    #[doc(hidden)]
    pub fn citations(&self) -> Option<Citations<'_>> {
        self.metrics().map(MetricsEpoch::citations)
    }

    fn metrics(&self) -> Option<&MetricsEpoch> {
        if let Origin::Metrics(epoch) = &self.origin { Some(epoch) } else { None }
    }

    /// Whether it is made of saved replies or of output of the `nats` tool.
    pub fn is_saved(&self) -> bool {
        self.saved().is_some() || self.copy_of() == Some(RedactedLine::SAVED)
    }

    /// The commands and endpoints that its saved documents came from.
    #[doc(hidden)]
    pub fn saved_sources(&self) -> impl Iterator<Item = &'static str> {
        self.saved().into_iter().flat_map(|saved| saved.sources.iter().copied())
    }

    /// Whether nothing says when it was recorded. Its start is then [`UNKNOWN_TIME`](super::UNKNOWN_TIME).
    pub fn is_time_unknown(&self) -> bool {
        self.saved().is_some_and(|saved| saved.is_time_unknown)
            || self.metrics().is_some_and(MetricsEpoch::is_time_unknown)
            || self.head.redacted.as_ref().is_some_and(|it| it.time_unknown)
    }

    /// If it has rounded numbers: the same epoch with the least and with the greatest usage that they allow.
    pub fn bounds(&self) -> Option<&[Self; 2]> {
        self.bounds.as_deref()
    }

    /// Finds the file and line of its values, if it is made of saved documents.
    pub fn locator(&self) -> Option<Locator<'_>> {
        self.saved().map(Saved::locator)
    }

    /// What the original of a redacted copy was, unless it was a snapshot.
    fn copy_of(&self) -> Option<&str> {
        self.head.redacted.as_ref()?.from.as_deref()
    }

    fn saved(&self) -> Option<&Saved> {
        match &self.origin {
            Origin::Archive(epoch) => epoch.saved.as_ref(),
            Origin::Snapshot(_) | Origin::Metrics(_) => None,
        }
    }

    /// Whether the collector was stopped before the end of this epoch, once it is decoded. After a
    /// second signal it does not even write the end.
    pub fn was_interrupted(&self, epoch: &crate::epoch::Epoch) -> bool {
        !self.is_archive()
            && self.copy_of().is_none()
            && epoch.end.as_ref().is_none_or(|end| end.interrupted)
    }

    /// The frames of a snapshot, by number; none for an archive.
    pub fn frames(&self) -> &[FrameRef] {
        self.origin.frames()
    }

    /// How many frames, or pages of an archive, it has, and how many bytes they take as stored.
    pub fn extent(&self) -> (usize, u64) {
        self.origin.extent()
    }

    /// Writes the epoch as a snapshot, with the bytes that were recorded.
    ///
    /// # Errors
    /// If it comes from an archive, or cannot be read or written.
    pub fn copy_to(&self, out: &mut dyn Write) -> io::Result<()> {
        match &self.origin {
            Origin::Snapshot(epoch) => epoch.copy(&self.uuid, &self.head, out),
            Origin::Archive(_) | Origin::Metrics(_) => Err(io::ErrorKind::Unsupported.into()),
        }
    }

    /// Every endpoint with a reply or a request in it.
    pub fn endpoints(&self) -> BTreeSet<&Endpoint> {
        self.origin.endpoints()
    }

    /// How many servers should answer: those the header expects, or those of an archive. This reads
    /// the header of a snapshot.
    pub fn expected_servers(&self) -> usize {
        self.origin.expected_servers(&self.uuid)
    }

    /// The end, if all that a reader needs of it is known without reading it again.
    pub(crate) fn known_end(&self) -> Option<&EndLine> {
        self.totals.as_ref().filter(|_| self.end_known)
    }

    /// The whole header. If it is missing, the few fields that every frame repeats.
    pub fn header(&self) -> EpochLine {
        let mut header = None;
        self.read(&|endpoint| *endpoint == Endpoint::EPOCH, &mut |line| {
            if let Line::Epoch(line) = line
                && let Ok(line) = line.parse_all()
            {
                header.get_or_insert(line);
            }
        });
        header.unwrap_or_else(|| self.head.clone())
    }

    /// Reads the lines of the wanted endpoints in order, with replies decoded by `decode`.
    ///
    /// ```text
    /// let mut reader = epoch.reader(&wanted, &decode);
    /// while reader.next_lines(&mut |line| …) {}
    /// let problems = reader.problems();
    /// ```
    pub fn reader<'a, T: Send>(
        &'a self,
        wanted: &dyn Fn(&Endpoint) -> bool,
        decode: &'a Decode<'a, T>,
    ) -> EpochReader<'a, T> {
        self.origin.reader(&self.uuid, wanted, decode, &self.problems)
    }

    /// Calls `each` with the lines of the wanted endpoints in order, and returns what could not be
    /// used of them. Replies of an archive have no body here.
    pub fn read(
        &self,
        wanted: &dyn Fn(&Endpoint) -> bool,
        each: &mut dyn FnMut(Line<'_>),
    ) -> Vec<Problem> {
        let mut reader = self.reader(wanted, &|replies| vec![(); replies.len()]);
        let mut take = |line: ReadLine<'_, ()>| match line {
            ReadLine::Reply(reply, ()) => each(Line::Reply(reply.clone())),
            ReadLine::Other(line) => each(line),
        };
        while reader.next_lines(&mut take) {}
        reader.problems()
    }
}
