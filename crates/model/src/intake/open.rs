//! Opens every input: finds the frames of snapshots and the epochs of archives.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use nats_hindsight_snapshot::format::{Damage, FrameAt, Limits};

use super::Progress;
use super::archive::{self, Contents, SavedReply};
use super::budget::OpenBudget;
use super::detect::{FileKind, detect, read_head};
use super::digest::{InputDigest, ListedInput};
use super::discover::Discovered;
use super::foreign::describe;
use super::input::InputSource;
use super::parallel;
use super::problem::Problem;
use super::snapshot::{Scanned, scan_input};

/// Everything that was found in the inputs.
#[derive(Debug, Default)]
pub(super) struct Opened {
    pub(super) inputs: Vec<ListedInput>,
    pub(super) sources: Vec<Arc<InputSource>>,
    /// Frames by the index of their source.
    pub(super) frames: Vec<(usize, Vec<FrameAt>)>,
    /// Damaged frames that name their epoch: the number of each, and the problem.
    pub(super) lost: Vec<(u64, Problem)>,
    pub(super) archives: Vec<archive::Assembled>,
    pub(super) problems: Vec<Problem>,
}

/// The inputs while they are opened.
struct Opening<'a> {
    limits: &'a Limits,
    /// Whether the caller asked for no more.
    stopped: &'a AtomicBool,
    found: Opened,
    saved: Vec<SavedReply>,
    /// Files taken out of archives.
    nested: Vec<InputSource>,
    /// Digests of the inputs so far. The same bytes under another name add nothing, not even
    /// problems.
    digests: BTreeSet<String>,
}

/// What one input turned out to be.
enum OpenedInput {
    /// A snapshot, or a file of an unknown kind; with its first bytes.
    Snapshot(Scanned, Vec<u8>),
    /// An archive, or a text with saved replies.
    Archive(Contents),
    /// A file that only lies in the same folder as inputs.
    Unrelated,
}

impl OpenedInput {
    /// The same, as one of several inputs. Digests tell these apart, and all wait in memory until they are read.
    fn among_others(self) -> io::Result<Self> {
        let Self::Archive(mut contents) = self else { return Ok(self) };
        contents.epochs.iter_mut().try_for_each(|assembled| assembled.epoch.compact())?;
        let digest = InputDigest::Known(contents.digest.wait()?);
        Ok(Self::Archive(Contents { digest, ..contents }))
    }
}

/// Opens all inputs, in parallel. There is no result if `progress` asks for no more.
pub(super) fn open_inputs(
    discovered: Discovered,
    limits: &Limits,
    progress: &Progress<'_>,
) -> Option<Opened> {
    let Discovered { inputs, problems } = discovered;
    let total = inputs.iter().map(|input| input.size).sum();
    let (done, stopped) = (AtomicU64::new(0), AtomicBool::new(false));
    let advance = |more: u64| {
        if progress(done.fetch_add(more, Ordering::Relaxed) + more, total).is_break() {
            stopped.store(true, Ordering::Relaxed);
        }
    };
    let mut opening = Opening {
        limits,
        stopped: &stopped,
        found: Opened { problems, ..Opened::default() },
        saved: Vec::new(),
        nested: Vec::new(),
        digests: BTreeSet::new(),
    };
    opening.open(inputs, true, &advance);
    // Files in archives are opened as well, but not the files in archives among them.
    let nested = std::mem::take(&mut opening.nested);
    opening.open(nested, false, &|_| {});
    let (epochs, problems) = archive::assemble_saved(opening.saved);
    opening.found.archives.extend(epochs);
    opening.found.problems.extend(problems);
    let found = opening.found;
    (!stopped.load(Ordering::Relaxed)).then_some(found)
}

/// Opens one input: as a snapshot, unless it begins like something else.
fn open_input(
    input: &Arc<InputSource>,
    outermost: bool,
    limits: &Limits,
    budget: &OpenBudget,
    advance: &dyn Fn(u64),
) -> io::Result<OpenedInput> {
    let source = input.open()?;
    let head = read_head(source.as_ref())?;
    let kind = detect(&head, &input.name);
    if kind == FileKind::Other && !input.explicit {
        advance(input.size);
        return Ok(OpenedInput::Unrelated);
    }
    let open_container = || {
        let open = || archive::open_container(input, source.as_ref(), outermost, limits);
        budget.with(input.size, open)
    };
    if kind == FileKind::Container
        && let Some(contents) = open_container()?
    {
        advance(input.size);
        return Ok(OpenedInput::Archive(contents));
    }
    let scanned = scan_input(source.as_ref(), limits, advance)?;
    let contents = match kind {
        _ if !scanned.is_foreign() => None,
        FileKind::Zstd => open_container()?,
        FileKind::Text => {
            let digested = (scanned.digest.as_str(), scanned.bytes);
            archive::open_text(input, source.as_ref(), digested, limits)?
        }
        FileKind::Container | FileKind::Other => None,
    };
    Ok(contents.map_or_else(|| OpenedInput::Snapshot(scanned, head), OpenedInput::Archive))
}

/// Whether an input is an archive so large that no other one is open at the same time.
fn is_large_archive(input: &InputSource) -> bool {
    let head = || read_head(input.open()?.as_ref());
    OpenBudget::allows_one_only(input.size)
        && head().is_ok_and(|head| detect(&head, &input.name) == FileKind::Container)
}

impl Opening<'_> {
    /// Opens some inputs. `outermost` is false for files that were taken out of an archive.
    fn open(&mut self, inputs: Vec<InputSource>, outermost: bool, advance: &(dyn Fn(u64) + Sync)) {
        let inputs: Vec<Arc<InputSource>> = inputs.into_iter().map(Arc::new).collect();
        let budget = OpenBudget::default();
        let is_large = |index: usize| is_large_archive(&inputs[index]);
        let opened = parallel::each(inputs.len(), is_large, |index| {
            if self.stopped.load(Ordering::Relaxed) {
                return Ok(OpenedInput::Unrelated);
            }
            let opened = open_input(&inputs[index], outermost, self.limits, &budget, &advance)?;
            if outermost && inputs.len() == 1 { Ok(opened) } else { opened.among_others() }
        });
        for (input, opened) in inputs.into_iter().zip(opened) {
            match opened {
                Ok(OpenedInput::Snapshot(scanned, head)) => {
                    self.add_snapshot(&input, outermost, scanned, &head);
                }
                Ok(OpenedInput::Archive(contents)) => self.add_archive(&input, outermost, contents),
                Ok(OpenedInput::Unrelated) => {}
                Err(error) => self.found.problems.push(input.unreadable(&error)),
            }
            self.found.sources.push(input);
        }
    }

    fn add_archive(&mut self, input: &InputSource, outermost: bool, contents: Contents) {
        let Contents { kind, digest, bytes, epochs, saved, nested, problems } = contents;
        // An archive with a run of `nats audit gather` has problems that say why it is of no use.
        let useless = kind == "bundle" && nested.is_empty();
        let kind = if useless { "foreign" } else { kind };
        if !self.is_new(input, outermost, kind, digest, bytes) {
            self.saved.extend(saved.into_iter().filter_map(SavedReply::repeated));
            return;
        }
        if useless {
            self.add_foreign(input, "an archive that cannot be read or has nothing of NATS in it");
        }
        self.found.archives.extend(epochs);
        self.saved.extend(saved);
        self.nested.extend(nested);
        self.found.problems.extend(problems);
    }

    fn add_snapshot(
        &mut self,
        input: &InputSource,
        outermost: bool,
        scanned: Scanned,
        head: &[u8],
    ) {
        let foreign = scanned.is_foreign();
        // A text without replies that the user did not name only lies beside the inputs.
        if foreign && !input.explicit && detect(head, &input.name) == FileKind::Text {
            return;
        }
        let Scanned { digest, bytes, frames, damage, more_damage } = scanned;
        let kind = match bytes {
            0 => "empty",
            _ if foreign => "foreign",
            _ => "snapshot",
        };
        if !self.is_new(input, outermost, kind, InputDigest::Known(digest), bytes) {
            return;
        }
        if kind == "foreign" {
            self.add_foreign(input, describe(head));
            return;
        }
        self.found.frames.push((self.found.sources.len(), frames));
        for part in damage {
            self.add_damage(input, part);
        }
        if more_damage > 0 {
            let text = format!("{more_damage} more damaged parts");
            self.found.problems.push(input.problem("more_damage", text));
        }
    }

    /// Lists an input that is not a part of another one. Returns whether its bytes are new.
    fn is_new(
        &mut self,
        input: &InputSource,
        outermost: bool,
        kind: &'static str,
        digest: InputDigest,
        bytes: u64,
    ) -> bool {
        let is_new = match &digest {
            InputDigest::Known(digest) => self.digests.insert(digest.clone()),
            InputDigest::Begun(_) => true,
        };
        if outermost {
            self.found.inputs.push(ListedInput { path: input.name.clone(), digest, kind, bytes });
        }
        is_new
    }

    fn add_foreign(&mut self, input: &InputSource, what: &str) {
        let text = format!("not a snapshot: it looks like {what}");
        self.found.problems.push(input.problem("input_foreign", text));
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
