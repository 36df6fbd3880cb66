//! One epoch of an archive: where its pages are, and the header and end it would have as a
//! snapshot.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_bundle::{CompactEntries, Container};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{
    AskedLine, CaptureLine, CollectorLine, ConnectionLine, EndLine, EpochLine, ExpectsLine,
    FormatName, RunLine, Status,
};

use super::pages::Pages;
use super::requests::count_outcomes;
use crate::heap::HeapProfile;
use crate::intake::input::InputSource;
use crate::intake::problem::Problem;
use crate::intake::saved::Saved;
use crate::order::Order as _;

/// The pages of one epoch, and how its requests went.
#[derive(Debug)]
pub(in crate::intake) struct ArchiveEpoch {
    pub(in crate::intake) input: Arc<InputSource>,
    /// `None` where pages are in memory.
    pub(in crate::intake) entries: Option<Entries>,
    pub(in crate::intake) pages: Pages,
    /// How the requests went, as far as the replies show it.
    pub(in crate::intake) captures: Vec<CaptureLine>,
    /// Servers with a reply in the archive.
    pub(in crate::intake) servers: usize,
    /// What only saved documents have.
    pub(in crate::intake) saved: Option<Saved>,
}

/// The entries of an archive that pages refer to.
#[derive(Debug)]
pub(in crate::intake) enum Entries {
    /// All of them, as they were listed.
    Listed(Arc<Container>),
    /// Only those that are pages.
    Compact(CompactEntries),
}

impl Entries {
    pub(in crate::intake) fn open(&self) -> io::Result<Arc<Container>> {
        match self {
            Self::Listed(container) => Ok(Arc::clone(container)),
            Self::Compact(entries) => entries.open().map(Arc::new),
        }
    }
}

impl ArchiveEpoch {
    /// Makes it take little memory while other inputs are read.
    pub(in crate::intake) fn compact(&mut self) -> io::Result<()> {
        if let Some(Entries::Listed(container)) = &self.entries {
            self.entries = Some(Entries::Compact(self.pages.compact(container)?));
        }
        Ok(())
    }

    pub(in crate::intake) fn endpoints(&self) -> BTreeSet<&Endpoint> {
        self.pages
            .endpoints()
            .chain(self.captures.iter().map(|capture| &capture.endpoint))
            .collect()
    }

    fn shares_servers(&self, other: &Self) -> bool {
        let servers: BTreeSet<&str> = self.pages.servers().collect();
        other.pages.servers().any(|id| servers.contains(id))
    }
}

/// An epoch and what its header and end would say.
#[derive(Debug)]
pub(in crate::intake) struct Assembled {
    pub(in crate::intake) epoch: ArchiveEpoch,
    pub(in crate::intake) head: EpochLine,
    pub(in crate::intake) end: EndLine,
    pub(in crate::intake) digest: String,
    /// Whether nothing was lost since it was recorded.
    pub(in crate::intake) complete: bool,
    pub(in crate::intake) problems: Vec<Problem>,
    pub(in crate::intake) profiles: Vec<HeapProfile>,
    /// See [`EpochIndex::bounds`](crate::intake::EpochIndex::bounds).
    pub(in crate::intake) bounds: Option<Box<[Self; 2]>>,
}

/// Who recorded an epoch, and when.
pub(in crate::intake) struct Recording {
    /// What reports show as the collector, and as its format.
    pub(in crate::intake) recorder: &'static str,
    /// Release of the recorder.
    pub(in crate::intake) version: String,
    /// Label of the system.
    pub(in crate::intake) system: String,
    /// URL of the server that was asked.
    pub(in crate::intake) url: String,
    pub(in crate::intake) start: Timestamp,
    pub(in crate::intake) end: Timestamp,
    /// Whether the recorder was stopped before it was done.
    pub(in crate::intake) interrupted: bool,
    /// Endpoints that were asked.
    pub(in crate::intake) asked: Vec<Endpoint>,
    /// Digest of all that was recorded, in hex.
    pub(in crate::intake) digest: String,
}

impl Assembled {
    pub(in crate::intake) fn new(epoch: ArchiveEpoch, recording: Recording) -> Self {
        let captures = &epoch.captures;
        let end = EndLine {
            end: recording.end,
            frames: 0,
            replies: epoch.pages.len() as u64,
            captures: captures.len() as u64,
            complete: captures.iter().all(|capture| capture.status == Status::Ok),
            interrupted: recording.interrupted,
            outcomes: count_outcomes(captures),
            remember: ExpectsLine::default(),
        };
        let digest = format!("sha256:{}", recording.digest);
        let (head, problems) = (recording.header(), Vec::new());
        Self {
            epoch,
            head,
            end,
            digest,
            complete: true,
            problems,
            profiles: Vec::new(),
            bounds: None,
        }
    }
}

impl Recording {
    pub(in crate::intake) fn header(self) -> EpochLine {
        EpochLine {
            redacted: None,
            format: FormatName {
                name: self.recorder.to_owned(),
                version: self.recorder.to_owned(),
            },
            uuid: uuid(&self.digest),
            system: self.system,
            system_set: false,
            collector: CollectorLine { id: self.recorder.to_owned(), version: self.version },
            run: RunLine::default(),
            start: self.start,
            asked: AskedLine { endpoints: self.asked, ..AskedLine::default() },
            connections: vec![ConnectionLine {
                kind: "system".to_owned(),
                url: self.url,
                state: "connected".to_owned(),
                ..ConnectionLine::default()
            }],
            expects: ExpectsLine::default(),
        }
    }
}

/// A digest in the shape of a UUID.
fn uuid(digest: &str) -> String {
    let part = |from: usize, to: usize| digest.get(from..to).unwrap_or_default();
    format!("{}-{}-{}-{}-{}", part(0, 8), part(8, 12), part(12, 16), part(16, 20), part(20, 32))
}

/// Each epoch once. The same archive, packed another way, has the same UUID.
pub(in crate::intake) fn without_repeats(
    all: Vec<Assembled>,
    problems: &mut Vec<Problem>,
) -> Vec<Assembled> {
    let mut kept: BTreeMap<String, Assembled> = BTreeMap::new();
    for assembled in all {
        match kept.entry(assembled.head.uuid.clone()) {
            Entry::Vacant(entry) => drop(entry.insert(assembled)),
            Entry::Occupied(entry) => {
                let text = "the same archive is also in another input; it is used once";
                let problem = assembled.epoch.input.problem("capture_repeated", text);
                problems.push(problem.of_epoch(entry.key()));
            }
        }
    }
    kept.into_values().collect()
}

/// Adds a problem to each epoch that began before another one of the same servers had ended: what
/// changed in between may be in both, or in neither.
pub(in crate::intake) fn mark_overlaps(all: &mut [Assembled]) {
    all.order_by(|a, b| (a.head.start, &a.head.uuid).cmp(&(b.head.start, &b.head.uuid)));
    for at in 1..all.len() {
        let (before, rest) = all.split_at_mut(at);
        let (Some(before), Some(next)) = (before.last(), rest.first_mut()) else { return };
        // Rounds of saved replies are told apart by their requests, and may overlap by their clocks.
        let is_saved = next.epoch.saved.is_some() && before.epoch.saved.is_some();
        if !is_saved && next.head.start < before.end.end && next.epoch.shares_servers(&before.epoch)
        {
            let text = format!(
                "it began before archive {} of the same servers had ended",
                before.head.uuid
            );
            let problem = next.epoch.input.problem("captures_overlap", text);
            next.problems.push(problem.of_epoch(&next.head.uuid));
            next.problems.order();
        }
    }
}
