//! Files and folders that are being written under a temporary name.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Temporary names are hidden and have an ending that no consumer of our results picks up.
const PREFIX: &str = ".hindsight-";
const SUFFIX: &str = ".tmp";

/// What has to be removed if the process is interrupted. Everything that creates or renames a
/// temporary name holds this lock, so that an interruption never lands in the middle of a commit.
static PENDING: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Who may read a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Access {
    /// Only its owner, like the snapshots of the collector. For files that hold recorded data.
    Private,
    /// Whoever could read the file that it replaces, or whoever the umask allows.
    Shared,
}

pub(crate) fn lock() -> MutexGuard<'static, BTreeSet<PathBuf>> {
    PENDING.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Removes everything that has not been committed and ends the process. A commit that is under way
/// finishes first.
pub fn abandon_and_exit(code: i32) -> ! {
    let pending = lock();
    pending.iter().for_each(|path| remove(path));
    std::process::exit(code)
}

/// A temporary name. Whatever still has this name is removed when it is dropped.
#[derive(Debug)]
pub(crate) struct Staged(PathBuf);

impl Staged {
    pub(crate) fn file(folder: &Path, access: Access) -> io::Result<(Self, File)> {
        Self::make(folder, |path| create_file(path, access))
    }

    pub(crate) fn folder(parent: &Path) -> io::Result<Self> {
        Ok(Self::make(parent, |path| private_folder().create(path))?.0)
    }

    fn make<T>(folder: &Path, create: impl FnMut(&Path) -> io::Result<T>) -> io::Result<(Self, T)> {
        let mut pending = lock();
        let mut builder = tempfile::Builder::new();
        builder.prefix(PREFIX).suffix(SUFFIX).disable_cleanup(true);
        let (created, path) = builder.make_in(folder, create)?.into_parts();
        pending.insert(path.to_path_buf());
        Ok((Self(path.to_path_buf()), created))
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Staged {
    fn drop(&mut self) {
        let mut pending = lock();
        remove(&self.0);
        pending.remove(&self.0);
    }
}

/// Whether this is a temporary name, which a killed process may have left behind.
pub(crate) fn is_staged(name: &OsStr) -> bool {
    name.to_str().is_some_and(|name| name.starts_with(PREFIX) && name.ends_with(SUFFIX))
}

fn remove(path: &Path) {
    // After a commit the name is gone, and after a failure there is a better error to report.
    let _ = fs::remove_file(path).or_else(|_| fs::remove_dir_all(path));
}

/// The folder that contains a path; the working directory for a bare name.
pub(crate) fn parent(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Creates a file. Fails if the name is taken, even by a symbolic link.
pub(crate) fn create_file(path: &Path, access: Access) -> io::Result<File> {
    let mut options = File::options();
    options.read(true).write(true).create_new(true);
    if access == Access::Private {
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    }
    options.open(path)
}

#[cfg(unix)]
pub(crate) fn private_folder() -> fs::DirBuilder {
    let mut builder = fs::DirBuilder::new();
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder
}

#[cfg(not(unix))]
pub(crate) fn private_folder() -> fs::DirBuilder {
    fs::DirBuilder::new()
}
