//! Where snapshots are written: a folder or standard output.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use nats_hindsight_snapshot::format::{
    FileError, SnapshotFile, WriteError, file_name, prepare_folder,
};
use nats_hindsight_snapshot::secrets::UserKey;

/// File in the output folder that contains the id of the collector.
const ID_FILE: &str = ".hindsight-collector-id";

/// File beside it that contains the key with which names of users are hidden.
const KEY_FILE: &str = ".hindsight-user-key";

/// Why an epoch could not be written.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum OutputError {
    #[error(transparent)]
    File(#[from] FileError),
    #[error(transparent)]
    Write(#[from] WriteError),
    /// The id of the collector cannot be read or written.
    #[error(
        "cannot store the id of this collector in {path}: {source}; check the file and its \
         permissions, or give an id with --collector-id",
        path = path.display()
    )]
    Id { path: PathBuf, source: io::Error },
    /// The key for names of users cannot be read or written.
    #[error(
        "cannot store the key that hides names of users in {path}: {source}; check the file and its \
         permissions",
        path = path.display()
    )]
    Key { path: PathBuf, source: io::Error },
    /// The thread that writes has ended.
    #[error("the writer stopped before the epoch was finished")]
    Stopped,
}

/// Where snapshots are written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// One file per epoch in this folder.
    Folder(PathBuf),
    /// All epochs one after another on standard output. Together they are a valid bundle.
    Stdout,
}

impl Output {
    /// The output folder, if there is one.
    pub fn folder(&self) -> Option<&Path> {
        match self {
            Self::Folder(folder) => Some(folder),
            Self::Stdout => None,
        }
    }

    /// Opens the output for one epoch.
    pub(crate) fn open(
        &self,
        system: &str,
        start: Timestamp,
        uuid: &str,
    ) -> Result<Sink, FileError> {
        match self {
            Self::Folder(folder) => {
                SnapshotFile::create(folder, &file_name(system, start, uuid)).map(Sink::File)
            }
            Self::Stdout => Ok(Sink::Stdout(io::stdout())),
        }
    }

    /// The id that distinguishes epochs of this collector from those of others. It is stored in the
    /// output folder, so that a restarted collector continues the same track.
    pub(crate) fn collector_id(&self) -> Result<String, OutputError> {
        self.kept(ID_FILE, |path, source| OutputError::Id { path, source })
    }

    /// The key with which names of users are hidden. It is stored like the id, so that a user looks
    /// the same in all epochs of the folder. On standard output it lasts for one run.
    pub(crate) fn user_key(&self) -> Result<UserKey, OutputError> {
        self.kept(KEY_FILE, |path, source| OutputError::Key { path, source }).map(UserKey::new)
    }

    /// A random text that is stored in the output folder.
    fn kept(
        &self,
        file: &str,
        error: fn(PathBuf, io::Error) -> OutputError,
    ) -> Result<String, OutputError> {
        let Some(folder) = self.folder() else { return Ok(fresh_id()) };
        prepare_folder(folder)?;
        let path = folder.join(file);
        let failed = |source| error(path.clone(), source);
        if let Some(text) = read_own(&path).map_err(failed)?
            && !text.trim().is_empty()
        {
            return Ok(text.trim().chars().take(64).collect());
        }
        let id = fresh_id();
        write_private(&path, &id).map_err(failed)?;
        Ok(id)
    }
}

fn fresh_id() -> String {
    uuid::Uuid::new_v4().simple().to_string()
}

/// Writes the id to a new file that only its owner can read. An empty file, left by a collector
/// killed at this point, is replaced.
fn write_private(path: &Path, id: &str) -> io::Result<()> {
    if path.symlink_metadata().is_ok() {
        fs::remove_file(path)?;
    }
    let mut options = fs::File::options();
    // Fails if someone has put a link there in the meantime.
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    writeln!(options.open(path)?, "{id}")
}

/// Reads the id, if the file exists. A link is refused: it would make the collector read or write
/// elsewhere.
fn read_own(path: &Path) -> io::Result<Option<String>> {
    match path.symlink_metadata() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
        Ok(metadata) if metadata.is_file() => fs::read_to_string(path).map(Some),
        Ok(_) => Err(io::Error::other("it is a link or not a regular file")),
    }
}

/// The opened output of one epoch.
pub(crate) enum Sink {
    File(SnapshotFile),
    Stdout(io::Stdout),
}

impl Sink {
    /// Finishes the output and returns where it is.
    pub(crate) fn commit(self) -> Result<String, FileError> {
        match self {
            Self::File(file) => file.commit().map(|path| path.display().to_string()),
            Self::Stdout(_) => Ok("standard output".to_owned()),
        }
    }
}

impl Write for Sink {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::File(file) => file.write(bytes),
            Self::Stdout(stdout) => stdout.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::File(file) => file.flush(),
            Self::Stdout(stdout) => stdout.flush(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_id_is_stored_and_read_again() {
        let folder = tempfile::tempdir().unwrap();
        let output = Output::Folder(folder.path().join("new"));
        let id = output.collector_id().unwrap();
        assert_eq!(output.collector_id().unwrap(), id);
        fs::write(folder.path().join("new").join(ID_FILE), "\n").unwrap();
        assert_ne!(output.collector_id().unwrap(), id, "an empty one is replaced");
        fs::write(folder.path().join("new").join(ID_FILE), "mine\n").unwrap();
        assert_eq!(output.collector_id().unwrap(), "mine");
    }

    #[test]
    fn the_key_for_users_is_stored_beside_the_id() {
        let folder = tempfile::tempdir().unwrap();
        let output = Output::Folder(folder.path().to_owned());
        let key = || fs::read_to_string(folder.path().join(KEY_FILE)).unwrap();
        output.user_key().unwrap();
        let first = key();
        output.user_key().unwrap();
        assert_eq!((key(), first.trim().len()), (first.clone(), 32));
        assert_ne!(output.collector_id().unwrap(), first.trim());
    }

    #[cfg(unix)]
    #[test]
    fn a_link_instead_of_the_id_file_is_refused() {
        for exists in [true, false] {
            let (folder, elsewhere) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
            let target = elsewhere.path().join("target");
            if exists {
                fs::write(&target, "precious").unwrap();
            }
            std::os::unix::fs::symlink(&target, folder.path().join(ID_FILE)).unwrap();
            let output = Output::Folder(folder.path().to_owned());
            let error = output.collector_id().err().map(|error| error.to_string());
            assert!(error.is_some_and(|error| error.contains("--collector-id")));
            assert_eq!(fs::read(&target).ok(), exists.then(|| b"precious".to_vec()));
        }
    }
}
