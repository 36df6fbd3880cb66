//! Finds the files to read.

use std::fs::{self, DirEntry, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use nats_hindsight_snapshot::format::{Limits, PARTIAL};

use super::error::IntakeError;
use super::input::{Content, FileState, InputSource, Outcome};
use super::names::{is_litter_folder, is_snapshot_name};
use super::source::{Source, read_whole};

/// Finds the inputs in the sources, including those that cannot be opened.
pub(super) fn discover(
    sources: &[Source],
    limits: &Limits,
) -> Result<Vec<InputSource>, IntakeError> {
    let mut found = Vec::new();
    for source in sources {
        match source {
            Source::Held { name, bytes } => {
                found.push(InputSource::held(name.clone(), Arc::clone(bytes), true));
            }
            Source::Path(path) => found.extend(at_path(path, limits)?),
        }
        if found.len() as u64 > limits.max_files {
            return Err(IntakeError::TooManyFiles { limit: limits.max_files });
        }
    }
    // Of several equal files only the first is read, and the order of the arguments must not decide which.
    found.sort_by(|a, b| (!a.explicit, Path::new(&a.name)).cmp(&(!b.explicit, Path::new(&b.name))));
    Ok(found)
}

/// The inputs at a path that the user named. A mistake in it is an error, not a problem.
fn at_path(path: &Path, limits: &Limits) -> Result<Vec<InputSource>, IntakeError> {
    let name = path.display().to_string();
    let metadata = fs::metadata(path).map_err(|source| match source.kind() {
        io::ErrorKind::NotFound => IntakeError::Missing { path: path.to_owned() },
        _ => IntakeError::Unreadable { name: name.clone(), source },
    })?;
    if metadata.is_dir() {
        return in_folder(path, limits);
    }
    let opened = File::open(path)
        .map_err(|source| IntakeError::Unreadable { name: name.clone(), source })?;
    if metadata.is_file() {
        return Ok(vec![file(path, metadata.len(), true)]);
    }
    // A pipe, for instance of a shell's `<(…)`.
    let bytes = read_whole(opened, &name, limits)?;
    Ok(vec![InputSource::held(name, bytes, true)])
}

/// Everything in a folder and its subfolders, sorted.
fn in_folder(top: &Path, limits: &Limits) -> Result<Vec<InputSource>, IntakeError> {
    let mut found: Vec<(PathBuf, InputSource)> = Vec::new();
    let mut folders = vec![top.to_owned()];
    while let Some(folder) = folders.pop() {
        let list = fs::read_dir(&folder).and_then(|mut entries| {
            entries.try_for_each(|entry| add(&entry?, top, &mut folders, &mut found))
        });
        match list {
            Err(source) if folder == top => {
                return Err(IntakeError::Unreadable { name: top.display().to_string(), source });
            }
            Err(error) => found
                .push((folder.clone(), not_read(&folder, format!("cannot be read: {error}"), ""))),
            Ok(()) => {}
        }
        if found.len() as u64 > limits.max_files {
            return Err(IntakeError::TooManyFiles { limit: limits.max_files });
        }
    }
    found.sort_by(|a, b| a.0.cmp(&b.0));
    Ok(found.into_iter().map(|(_, input)| input).collect())
}

/// Adds one entry of a folder. Links to folders are not followed: they could lead in a circle.
fn add(
    entry: &DirEntry,
    top: &Path,
    folders: &mut Vec<PathBuf>,
    found: &mut Vec<(PathBuf, InputSource)>,
) -> io::Result<()> {
    let path = entry.path();
    if entry.file_type()?.is_dir() {
        if !is_litter_folder(&entry.file_name().to_string_lossy()) {
            folders.push(path);
        }
        return Ok(());
    }
    let ignored = |what: &str| {
        let outcome = Outcome::new(FileState::Ignored, what, "");
        InputSource::unavailable(path.display().to_string(), outcome, None)
    };
    let input = match path.metadata() {
        Ok(metadata) if metadata.is_file() => file(&path, metadata.len(), is_snapshot_name(&path)),
        Ok(metadata) if !metadata.is_dir() => ignored("a pipe, a socket or a device"),
        Ok(_) if leads_into(&path, top) => ignored("a link to a folder that is read anyway"),
        Ok(_) => not_read(
            &path,
            "a link to a folder, which is not followed".into(),
            "pass that folder too",
        ),
        Err(error) => not_read(&path, format!("a broken link: {error}"), ""),
    };
    found.push((path, input));
    Ok(())
}

fn leads_into(link: &Path, top: &Path) -> bool {
    matches!((link.canonicalize(), top.canonicalize()), (Ok(to), Ok(top)) if to.starts_with(&top))
}

fn not_read(path: &Path, what: String, advice: &str) -> InputSource {
    let outcome = Outcome::new(FileState::NotRead, what, advice);
    InputSource::unavailable(path.display().to_string(), outcome, Some("input_unreadable"))
}

fn file(path: &Path, size: u64, explicit: bool) -> InputSource {
    let name = path.display().to_string();
    if is_being_written(path) {
        let what = "skipped: a collector is still writing this snapshot";
        let outcome = Outcome::new(FileState::Ignored, what, "try again when its epoch has ended");
        return InputSource::unavailable(name, outcome, Some("input_locked"));
    }
    InputSource { name, size, content: Content::File(path.to_owned()), explicit, may_hold: None }
}

/// The collector locks the file that it writes. A `.partial` file without a lock was left behind.
fn is_being_written(path: &Path) -> bool {
    path.to_string_lossy().ends_with(PARTIAL)
        && File::open(path)
            .is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
}
