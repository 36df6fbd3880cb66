//! Finds the files to read.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use nats_hindsight_snapshot::format::{Limits, PARTIAL};

use super::detect::is_snapshot_name;
use super::error::IntakeError;
use super::input::{Content, InputSource};
use super::problem::Problem;
use super::source::{Source, read_whole};
use crate::order::Order as _;

/// Inputs to read, and problems with those that are not read.
#[derive(Debug, Default)]
pub(super) struct Discovered {
    pub(super) inputs: Vec<InputSource>,
    pub(super) problems: Vec<Problem>,
}

/// Finds the inputs in the sources.
pub(super) fn discover(sources: &[Source], limits: &Limits) -> Result<Discovered, IntakeError> {
    let mut found = Discovered::default();
    for source in sources {
        match source {
            Source::Held { name, bytes } => {
                found.inputs.push(InputSource::held(name.clone(), Arc::clone(bytes), true));
            }
            Source::Path(path) => add_path(path, limits, &mut found)?,
        }
        if found.inputs.len() as u64 > limits.max_files {
            return Err(IntakeError::TooManyFiles { limit: limits.max_files });
        }
    }
    Ok(found)
}

/// Adds a path that the user named. A mistake in it is an error, not a problem.
fn add_path(path: &Path, limits: &Limits, found: &mut Discovered) -> Result<(), IntakeError> {
    let name = path.display().to_string();
    let metadata = fs::metadata(path).map_err(|source| match source.kind() {
        io::ErrorKind::NotFound => IntakeError::Missing { path: path.to_owned() },
        _ => IntakeError::Unreadable { name: name.clone(), source },
    })?;
    if metadata.is_dir() {
        return add_folder(path, limits, found);
    }
    let file = File::open(path)
        .map_err(|source| IntakeError::Unreadable { name: name.clone(), source })?;
    if metadata.is_file() {
        add_file(path, metadata.len(), true, found);
    } else {
        // A pipe, for instance of a shell's `<(…)`.
        let bytes = read_whole(file, &name, limits)?;
        found.inputs.push(InputSource::held(name, bytes, true));
    }
    Ok(())
}

/// Adds every file in a folder and its subfolders, sorted. Links to folders are not followed: they
/// could lead in a circle.
fn add_folder(top: &Path, limits: &Limits, found: &mut Discovered) -> Result<(), IntakeError> {
    let mut files = Vec::new();
    let mut folders = vec![top.to_owned()];
    while let Some(folder) = folders.pop() {
        if let Err(source) = list(&folder, &mut folders, &mut files) {
            let name = folder.display().to_string();
            if folder == top {
                return Err(IntakeError::Unreadable { name, source });
            }
            found.problems.push(Problem {
                epoch: None,
                kind: "input_unreadable",
                text: format!("cannot be read: {source}"),
                where_: Some(name),
            });
        }
        if files.len() as u64 > limits.max_files {
            return Err(IntakeError::TooManyFiles { limit: limits.max_files });
        }
    }
    files.order();
    for (path, size) in files {
        add_file(&path, size, is_snapshot_name(&path), found);
    }
    Ok(())
}

fn list(
    folder: &Path,
    folders: &mut Vec<PathBuf>,
    files: &mut Vec<(PathBuf, u64)>,
) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = entry.path();
        let kind = entry.file_type()?;
        if kind.is_dir() {
            folders.push(path);
        } else if let Ok(metadata) = path.metadata()
            && metadata.is_file()
        {
            files.push((path, metadata.len()));
        }
    }
    Ok(())
}

fn add_file(path: &Path, size: u64, explicit: bool, found: &mut Discovered) {
    let name = path.display().to_string();
    let input = InputSource { name, size, content: Content::File(path.to_owned()), explicit };
    if is_being_written(path) {
        let text = "skipped: a collector is still writing this snapshot; try again when its epoch \
                    has ended";
        found.problems.push(input.problem("input_locked", text));
    } else {
        found.inputs.push(input);
    }
}

/// The collector locks the file that it writes. A `.partial` file without a lock was left behind.
fn is_being_written(path: &Path) -> bool {
    path.to_string_lossy().ends_with(PARTIAL)
        && File::open(path)
            .is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
}
