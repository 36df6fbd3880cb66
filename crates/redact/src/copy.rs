//! Writes the redacted copy of everything that some sources hold.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use nats_hindsight_files::NewFolder;
use nats_hindsight_model::conf::DigestSource;
use nats_hindsight_model::intake::{
    self, ErrorFile, FileState, Input, Intake, IntakeError, Progress, REPORTED_TROUBLE,
    RedactionNote, SettingsFile, Source,
};
use nats_hindsight_snapshot::format::Limits;
use rayon::prelude::*;

use crate::key::Key;
use crate::logs::Logs;
use crate::map::Map;
use crate::naming::Naming;
use crate::redactor::{KINDS, Redactor};
use crate::verify::{Format, Hit, Originals};

/// Why there is no copy.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CopyError {
    /// The sources cannot be opened.
    #[error(transparent)]
    Intake(#[from] IntakeError),
    /// The sources hold nothing that can be read.
    #[error(
        "found nothing to redact; `hindsight inspect` says what each file is, and heap profiles are never copied"
    )]
    Nothing,
    /// The copy cannot be written.
    #[error(transparent)]
    Write(#[from] io::Error),
    /// The final comparison found an original in the copy.
    #[error("the copy would contain `{0}`, so nothing was written; this is a defect of hindsight")]
    Leak(String),
    /// Two names would have the same pseudonym.
    #[error("two names would have the same pseudonym, so nothing was written; use another key")]
    Collision,
}

/// An original that the final comparison found, and where.
#[doc(hidden)]
#[derive(Debug, thiserror::Error)]
#[error(
    "the copy of {input} would contain `{original}` in {place}, so nothing was written; leave that input out, and report this as a defect of hindsight"
)]
pub struct Leak {
    original: String,
    input: String,
    place: String,
}

/// The files of a copy while they are written.
struct Draft {
    folder: NewFolder,
    /// For each file of the folder, in its order.
    sources: Vec<FileSource>,
}

struct FileSource {
    format: Format,
    /// What the file is a copy of.
    input: String,
}

impl Draft {
    fn file(&mut self, name: &Path, format: Format, input: &str) -> io::Result<BufWriter<File>> {
        let file = self.folder.file(name)?;
        self.sources.push(FileSource { format, input: input.to_owned() });
        Ok(BufWriter::new(file))
    }

    fn leak(&self, originals: &Originals<'_>) -> io::Result<Option<Leak>> {
        let search = |(path, source): (&PathBuf, &FileSource)| {
            let hit = originals.in_file(path, source.format).transpose()?;
            Some(hit.map(|Hit { original, place }| Leak {
                original,
                input: source.input.clone(),
                place,
            }))
        };
        let found = self.folder.files().par_iter().zip(&self.sources).find_map_first(search);
        Ok(found.transpose()?.or_else(|| {
            let place = "a file name or the key of an object".to_owned();
            Some(Leak { original: originals.in_pseudonyms()?, input: "an input".to_owned(), place })
        }))
    }
}

/// A verified copy that is not in its place yet. Dropping it removes it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Copied {
    /// Its files. They appear when this is committed.
    pub folder: NewFolder,
    /// What its pseudonyms stand for.
    pub map: Map,
    /// What was done.
    pub summary: Summary,
}

/// What was replaced, kept and dropped.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Summary {
    /// Epochs in the copy.
    pub epochs: usize,
    /// Server logs in the copy.
    pub logs: usize,
    /// Whether it has Kubernetes objects.
    pub has_objects: bool,
    /// The number of distinct values of each kind that were replaced.
    pub replaced: Vec<(&'static str, usize)>,
    /// Fields of replies that no column declares.
    pub dropped_fields: u64,
    /// Events that no check reads.
    pub dropped_events: u64,
    /// Lines of logs that are of no known kind.
    pub dropped_lines: u64,
    /// The files that are left out, whole or in part: the path of each, and why.
    pub left_out: Vec<(String, String)>,
    /// The originals that the copy was searched for.
    pub compared: usize,
}

/// Prepares a copy of the sources in a folder, which has to be new or empty. `progress` counts epochs.
pub fn copy(
    sources: &[Source],
    limits: &Limits,
    key: &Key,
    to: &Path,
    progress: &Progress<'_>,
) -> Result<Copied, CopyError> {
    copy_or_leak(sources, limits, key, to, progress)?.map_err(|leak| CopyError::Leak(leak.original))
}

/// The same as [`copy`], with the place of an original that the copy would contain.
#[doc(hidden)]
pub fn copy_or_leak(
    sources: &[Source],
    limits: &Limits,
    key: &Key,
    to: &Path,
    progress: &Progress<'_>,
) -> Result<Result<Copied, Leak>, CopyError> {
    let redactor = Redactor::new(key.clone());
    let (mut draft, mut summary) = write(&redactor, sources, limits, to, progress)?;
    // The id of a Raft peer came before the name of its server. That is rare, so it pays to begin without knowing all names.
    if redactor.has_learned_peers() {
        drop(draft);
        (draft, summary) = write(&redactor, sources, limits, to, progress)?;
    }
    let names = std::mem::take(&mut redactor.learned().originals);
    if redactor.learned().has_collision {
        return Err(CopyError::Collision);
    }
    let originals = Originals::of(&redactor, &names)?;
    if let Some(leak) = draft.leak(&originals)? {
        return Ok(Err(leak));
    }
    let replaced =
        KINDS.iter().enumerate().map(|(at, (_, name))| (*name, redactor.replaced(at).len()));
    let summary = Summary { replaced: replaced.collect(), compared: originals.count(), ..summary };
    drop(originals);
    Ok(Ok(Copied { folder: draft.folder, map: Map::new(key, names), summary }))
}

fn write(
    redactor: &Redactor,
    sources: &[Source],
    limits: &Limits,
    to: &Path,
    progress: &Progress<'_>,
) -> Result<(Draft, Summary), CopyError> {
    let mut draft = Draft { folder: NewFolder::create(to)?, sources: Vec::new() };
    if !draft.folder.is_empty()? {
        return Err(io::Error::new(io::ErrorKind::AlreadyExists, "it is not empty").into());
    }
    let naming = Naming::Pseudonyms(redactor);
    let logs = Logs::new(&naming)?;
    let intake = intake::open_copying(sources, limits, Some(&logs), &|_, _| progress(0, 0))?;
    let (paths, numbers): (Vec<&str>, Vec<usize>) = intake.copied_logs().into_iter().unzip();
    let (mut left_out, mut note) = left_out(redactor, &intake);
    if intake.epochs.is_empty()
        && paths.is_empty()
        && intake.platform().is_none()
        && intake.quoted_errors().is_empty()
        && intake.configurations().is_empty()
        && note.troubles.is_empty()
    {
        return Err(CopyError::Nothing);
    }
    for ((path, number), input) in naming.log_paths(&paths).iter().zip(numbers).zip(&paths) {
        io::copy(&mut logs.open(number)?, draft.file(path, Format::Log, input)?.get_mut())?;
    }
    if let Some(platform) = intake.platform() {
        let mut objects =
            draft.file(Path::new("kubernetes.json"), Format::Json, "the Kubernetes objects")?;
        naming.objects(platform, &mut objects)?;
        objects.flush()?;
    }
    quoted_errors(redactor, &intake, &mut draft)?;
    configurations(redactor, &intake, &mut draft)?;
    left_out.extend(configuration_losses(&intake));
    left_out.extend(profile_losses(&intake));
    let lost = epochs(redactor, &intake, &Mutex::new(&mut draft), progress)?;
    note.partly_read += lost;
    let mut own = draft.file(Path::new("redacted.json"), Format::Note, "a reported error")?;
    writeln!(own, "{}", serde_json::to_string_pretty(&note).map_err(io::Error::from)?)?;
    own.flush()?;
    let taken = |counter: &AtomicU64| counter.swap(0, Ordering::Relaxed);
    let summary = Summary {
        epochs: intake.epochs.len() - lost,
        logs: paths.len(),
        has_objects: intake.platform().is_some(),
        dropped_fields: taken(&redactor.dropped.fields),
        dropped_events: taken(&redactor.dropped.events),
        dropped_lines: taken(&redactor.dropped.lines),
        left_out,
        ..Summary::default()
    };
    Ok((draft, summary))
}

fn quoted_errors(redactor: &Redactor, intake: &Intake, draft: &mut Draft) -> io::Result<()> {
    for (at, text) in intake.quoted_errors().iter().enumerate() {
        let mut file = draft.file(Path::new(&ErrorFile::name(at)), Format::Note, text.path)?;
        ErrorFile { quotes: text.errors.iter().map(|it| redactor.quote(it)).collect() }
            .write(&mut file)?;
        file.flush()?;
    }
    Ok(())
}

fn configurations(redactor: &Redactor, intake: &Intake, draft: &mut Draft) -> io::Result<()> {
    if intake.configurations().is_empty() {
        return Ok(());
    }
    let mut file =
        draft.file(Path::new(SettingsFile::NAME), Format::Settings, "the server configuration")?;
    let servers = redactor.configurations(intake.configurations());
    SettingsFile { servers }.write(&mut file)?;
    file.flush()
}

/// What the copy lacks of each configuration file.
fn configuration_losses(intake: &Intake) -> BTreeSet<(String, String)> {
    let mut all = BTreeSet::new();
    for config in intake.configurations() {
        let mut add = |what: &str| all.insert((config.place.file.to_string(), what.to_owned()));
        add(&format!("its text and secrets; its settings are in {}", SettingsFile::NAME));
        if config.digest.as_ref().is_some_and(DigestSource::needs_name) {
            add("its digest, which depends on the server name; CONF_008 can compare only values");
        }
    }
    all
}

fn profile_losses(intake: &Intake) -> BTreeSet<(String, String)> {
    let why = "heap profiles, which a copy cannot keep; `hindsight show memory` lists their shares";
    intake.profiles().iter().map(|it| (it.path.clone(), why.to_owned())).collect()
}

/// Writes each epoch, and counts those that are so damaged that nothing is left of them.
fn epochs(
    redactor: &Redactor,
    intake: &Intake,
    draft: &Mutex<&mut Draft>,
    progress: &Progress<'_>,
) -> Result<usize, CopyError> {
    let done = AtomicU64::new(0);
    let lost = intake.epochs.par_iter().map(|epoch| {
        let (name, frames) = redactor.epoch(epoch).map_err(io::Error::other)?;
        if !frames.is_empty() {
            let input = epoch.input().unwrap_or_else(|| format!("epoch {}", epoch.uuid));
            let mut file = draft.lock().unwrap_or_else(PoisonError::into_inner).file(
                Path::new(&name),
                Format::Json,
                &input,
            )?;
            frames.iter().try_for_each(|frame| file.write_all(frame))?;
            file.flush()?;
        }
        let goes_on =
            progress(done.fetch_add(1, Ordering::Relaxed) + 1, intake.epochs.len() as u64);
        if goes_on.is_break() {
            Err(IntakeError::Stopped.into())
        } else {
            Ok(usize::from(frames.is_empty()))
        }
    });
    lost.sum()
}

/// The files that the copy lacks, and the note that keeps it from giving an all-clear that the original would not give.
fn left_out(redactor: &Redactor, intake: &Intake) -> (Vec<(String, String)>, RedactionNote) {
    let (mut all, mut waiting): (Vec<&Input>, Vec<&Input>) =
        (Vec::new(), intake.inputs.iter().collect());
    while let Some(input) = waiting.pop() {
        waiting.extend(&input.entries);
        all.extend((input.outcome.state != FileState::Read).then_some(input));
    }
    all.sort_by_key(|input| &input.path);
    let with = |state| all.iter().filter(|input| input.outcome.state == state).count();
    let troubles = intake.problems.iter().filter(|problem| problem.kind == REPORTED_TROUBLE);
    let note = RedactionNote {
        redacted_by_hindsight: env!("CARGO_PKG_VERSION").to_owned(),
        key_id: redactor.key.id(),
        not_read: with(FileState::NotRead),
        partly_read: with(FileState::PartlyRead),
        troubles: troubles.map(|problem| redactor.sentence(&problem.text)).collect(),
    };
    (all.iter().map(|input| (input.path.clone(), input.outcome.what.clone())).collect(), note)
}
