//! Keeps a result from replacing a file that the same run reads.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use same_file::Handle;

/// The files that a run reads.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    paths: Vec<PathBuf>,
}

impl Inputs {
    /// Adds files. A path that is not a regular file is ignored.
    pub fn add<P: Into<PathBuf>>(&mut self, paths: impl IntoIterator<Item = P>) {
        self.paths.extend(paths.into_iter().map(Into::into));
    }

    /// Fails if the destination is one of these files or standard input, under whatever name or link.
    pub fn protect(&self, destination: &Path) -> io::Result<()> {
        // Opening a named pipe to identify it would block, and only regular files can be lost.
        let size = |path: &Path| Some(fs::metadata(path).ok().filter(fs::Metadata::is_file)?.len());
        let Some(wanted) = size(destination) else { return Ok(()) };
        let Ok(target) = Handle::from_path(destination) else { return Ok(()) };
        let is_target = |handle: io::Result<Handle>| handle.is_ok_and(|handle| handle == target);
        let mut candidates = self.paths.iter().filter(|path| size(path) == Some(wanted));
        if is_target(Handle::stdin()) || candidates.any(|path| is_target(Handle::from_path(path))) {
            let text = "it is an input of this command, and an input is never overwritten; choose \
                        another name";
            return Err(io::Error::new(ErrorKind::AlreadyExists, text));
        }
        Ok(())
    }
}
