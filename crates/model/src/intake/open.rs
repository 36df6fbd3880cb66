//! Opens every input, then the files that were inside them, and collects what is found.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use nats_hindsight_bundle::platform::Objects;
use nats_hindsight_snapshot::format::{Damage, FrameAt};

use super::attached::Attached;
use super::budget::OpenBudget;
use super::configuration::TextFile;
use super::digest::{InputDigest, ListedInput};
use super::input::{Content, FileState, InputSource};
use super::kinds::{Candidate, Found, Reading, is_large_archive};
use super::metrics::Slice;
use super::names::is_litter;
use super::problem::Problem;
use super::saved::{self, Piece};
use super::snapshot::Scanned;
use super::{Progress, archive, dumps, parallel, unpacked};
use crate::conf::ServerConfig;
use crate::heap::HeapProfile;

/// Everything that was found in the inputs.
#[derive(Debug, Default)]
pub(super) struct Opened {
    /// Each input after the archive that it is in.
    pub(super) inputs: Vec<ListedInput>,
    pub(super) sources: Vec<Arc<InputSource>>,
    /// Frames by the index of their source.
    pub(super) frames: Vec<(usize, Vec<FrameAt>)>,
    /// Damaged frames that name their epoch: the number of each, and the problem.
    pub(super) lost: Vec<(u64, Problem)>,
    pub(super) archives: Vec<archive::Assembled>,
    pub(super) objects: Vec<Objects>,
    pub(super) profiles: Vec<HeapProfile>,
    pub(super) metrics: Vec<Slice>,
    /// By name, including those that repeat the bytes of another.
    pub(super) texts: BTreeMap<String, TextFile>,
    pub(super) configurations: Vec<ServerConfig>,
    /// The configurations in each redacted copy or cut.
    pub(super) stored_settings: Vec<Vec<ServerConfig>>,
    pub(super) problems: Vec<Problem>,
}

impl Opened {
    /// The heap profiles in archives and in files of their own, the oldest first.
    pub(super) fn take_profiles(&mut self) -> Arc<[HeapProfile]> {
        let gathered = self.archives.iter_mut().flat_map(|it| it.profiles.drain(..));
        let all: BTreeSet<HeapProfile> = self.profiles.drain(..).chain(gathered).collect();
        all.into_iter().collect()
    }
}

/// An input, and the position of the archive that it is in.
type Waiting = (Arc<InputSource>, Option<usize>);

/// The inputs while they are opened.
struct Opening<'a> {
    how: Reading<'a>,
    budget: OpenBudget,
    /// Whether the caller asked for no more.
    stopped: &'a AtomicBool,
    found: Opened,
    pieces: Vec<Piece>,
    /// Digests of the inputs so far. The same bytes under another name add nothing, not even
    /// problems.
    digests: BTreeSet<String>,
}

/// Opens all inputs, in parallel. There is no result if `progress` asks for no more.
pub(super) fn open_inputs(
    inputs: Vec<InputSource>,
    how: Reading<'_>,
    progress: &Progress<'_>,
) -> Option<Opened> {
    let total = inputs.iter().map(|input| input.size).sum();
    let (done, stopped) = (AtomicU64::new(0), AtomicBool::new(false));
    let advance = |more: u64| {
        if progress(done.fetch_add(more, Ordering::Relaxed) + more, total).is_break() {
            stopped.store(true, Ordering::Relaxed);
        }
    };
    let mut opening = Opening {
        how,
        budget: OpenBudget::default(),
        stopped: &stopped,
        found: Opened::default(),
        pieces: Vec::new(),
        digests: BTreeSet::new(),
    };
    let mut nested = opening.open(waiting(inputs, None, false), 0, &advance);
    for depth in 1.. {
        if nested.is_empty() {
            break;
        }
        nested = opening.open(nested, depth, &|_| {});
    }
    let Opening { mut found, pieces, .. } = opening;
    let (epochs, problems) = saved::assemble(pieces, how.limits);
    found.archives.extend(epochs);
    found.problems.extend(problems);
    (!stopped.load(Ordering::Relaxed)).then_some(found)
}

fn waiting(inputs: Vec<InputSource>, within: Option<usize>, is_of_dump: bool) -> Vec<Waiting> {
    let inputs = unpacked::regroup(inputs);
    let inputs = if is_of_dump { inputs } else { dumps::regroup(inputs) };
    inputs.into_iter().map(|input| (Arc::new(input), within)).collect()
}

/// Prepares one of several inputs. Digests tell these apart, and all wait in memory until they are read.
fn among_others(mut found: Found) -> io::Result<Found> {
    found.epochs.iter_mut().try_for_each(|assembled| assembled.epoch.compact())?;
    found.digest = found.digest.map(InputDigest::wait).transpose()?.map(InputDigest::Known);
    Ok(found)
}

impl Opening<'_> {
    /// Opens inputs that are inside `depth` archives, and returns the files that are inside them.
    fn open(
        &mut self,
        inputs: Vec<Waiting>,
        depth: usize,
        advance: &(dyn Fn(u64) + Sync),
    ) -> Vec<Waiting> {
        let is_large = |index: usize| is_large_archive(&inputs[index].0);
        let opened = parallel::each(inputs.len(), is_large, |index| {
            if self.stopped.load(Ordering::Relaxed) {
                return Ok(Found::default());
            }
            let (input, done) = (&inputs[index].0, Cell::new(0));
            let scanned = |more| {
                done.set(done.get() + more);
                advance(more);
            };
            let found = Candidate::new(input, (self.how, &self.budget), depth, &scanned).open();
            advance(input.size.saturating_sub(done.get()));
            if depth == 0 && inputs.len() == 1 { found } else { found.and_then(among_others) }
        });
        let mut nested = Vec::new();
        for ((input, within), found) in inputs.into_iter().zip(opened) {
            let found = found.unwrap_or_else(|error| Found::unreadable(&input, &error));
            nested.extend(self.add(&input, within, found));
        }
        nested
    }

    fn add(&mut self, input: &InputSource, within: Option<usize>, found: Found) -> Vec<Waiting> {
        let Found {
            kind,
            outcome,
            digest,
            frames,
            epochs,
            pieces,
            log,
            errors,
            objects,
            profiles,
            metrics,
            texts,
            has_credentials: _,
            configurations,
            nested,
            problems,
        } = found;
        if outcome.state == FileState::Ignored && !input.explicit && is_litter(&input.name) {
            return Vec::new();
        }
        self.found.texts.extend(texts.into_iter().map(|text| (text.source.name.clone(), text)));
        let is_new = match &digest {
            Some(InputDigest::Known(digest)) => self.digests.insert(digest.clone()),
            Some(InputDigest::Begun(_)) | None => true,
        };
        let (path, bytes) = (input.name.clone(), input.size);
        let attached = if is_new { Attached::of(log, errors) } else { Attached::default() };
        self.found.inputs.push(ListedInput {
            path,
            digest,
            kind,
            bytes,
            outcome,
            attached,
            within,
        });
        if !is_new {
            self.pieces.extend(pieces.into_iter().filter_map(Piece::repeated));
            return Vec::new();
        }
        if let Some((scanned, source)) = frames {
            self.add_snapshot(scanned, source);
        }
        self.found.objects.extend(objects);
        self.found.profiles.extend(profiles);
        self.found.metrics.extend(metrics);
        if !configurations.is_empty() {
            self.found.stored_settings.push(configurations);
        }
        self.found.archives.extend(epochs);
        self.pieces.extend(pieces);
        self.found.problems.extend(problems);
        waiting(
            nested,
            Some(self.found.inputs.len() - 1),
            matches!(input.content, Content::Dump(_)),
        )
    }

    fn add_snapshot(&mut self, scanned: Scanned, input: Arc<InputSource>) {
        let Scanned { frames, damage, more_damage, .. } = scanned;
        self.found.frames.push((self.found.sources.len(), frames));
        for part in damage {
            self.add_damage(&input, part);
        }
        if more_damage > 0 {
            let text = format!("{more_damage} more damaged parts");
            self.found.problems.push(input.problem("more_damage", text));
        }
        self.found.sources.push(input);
    }

    fn add_damage(&mut self, input: &InputSource, part: Damage) {
        let kind = part.kind.as_str();
        let where_ = Some(input.position(part.offset));
        let Some(line) = part.frame else {
            let text = match part.length {
                0 => part.text,
                bytes => format!("{} ({bytes} bytes)", part.text),
            };
            self.found.problems.push(Problem { epoch: None, kind, text, where_ });
            return;
        };
        let text = format!("frame {} ({}): {}", line.n, line.endpoint, part.text);
        self.found.lost.push((line.n, Problem { epoch: Some(line.epoch), kind, text, where_ }));
    }
}
