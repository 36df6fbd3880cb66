//! Writes results to the files that the command line names.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use nats_hindsight_files::{Access, Inputs, NewFile, commit_all};
use nats_hindsight_model::intake::{FileState, Intake};

use crate::error::CliError;

/// The files that a recording was read from, including those that could not be read.
pub(crate) fn recorded_in(intake: &Intake) -> impl Iterator<Item = PathBuf> {
    let unread = intake.problems.iter().filter_map(|problem| problem.where_.as_ref());
    // A report that an earlier run wrote beside the recording may be replaced.
    let evidence = intake.inputs.iter().filter(|input| input.outcome.state != FileState::Ignored);
    evidence.map(|input| &input.path).chain(unread).map(PathBuf::from)
}

/// Refuses destinations that are inputs of this run.
pub(crate) fn protect<'a>(
    inputs: &Inputs,
    destinations: impl IntoIterator<Item = &'a Path>,
) -> Result<(), CliError> {
    destinations.into_iter().try_for_each(|path| inputs.protect(path).map_err(failed(path)))
}

/// Writes all files, and only then replaces the old ones. They are meant to be passed on, so they
/// get the usual permissions.
pub(crate) fn replace<'a>(
    files: impl IntoIterator<Item = (&'a Path, String)>,
) -> Result<(), CliError> {
    let (mut paths, mut written) = (Vec::new(), Vec::new());
    for (path, text) in files {
        let mut file = NewFile::replace(path, Access::Shared).map_err(failed(path))?;
        match file.write_all(text.as_bytes()).and_then(|()| file.flush()) {
            // The destination is a pipe, and its reader has seen enough.
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => continue,
            result => result.map_err(failed(path))?,
        }
        paths.push(path);
        written.push(file);
    }
    commit_all(written).map_err(|(at, error)| failed(paths[at])(error))
}

/// The error for a destination that cannot be written.
pub(crate) fn failed(path: &Path) -> impl Fn(io::Error) -> CliError {
    move |source| match source.kind() {
        // The message says what to do, and the advice about permissions and space would mislead.
        io::ErrorKind::AlreadyExists => {
            CliError::Usage(format!("cannot write {}: {source}", path.display()))
        }
        _ => CliError::Write { what: path.display().to_string(), source },
    }
}
