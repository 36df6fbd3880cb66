//! One file that appears whole or not at all.

use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Read as _, Seek as _, Write};
use std::path::{Path, PathBuf};

use crate::staging::{self, Access, Staged, parent};

/// Most symbolic links in a row, as in Linux.
const LINKS: usize = 40;

/// A file that gets its name when it is committed.
#[derive(Debug)]
pub struct NewFile {
    out: BufWriter<File>,
    path: PathBuf,
    way: Way,
}

/// How the bytes get to their destination.
#[derive(Debug)]
enum Way {
    /// By a rename that must not replace anything.
    Create(Staged),
    /// By a rename over whatever is there.
    Replace(Staged),
    /// By a copy into a file that may be written although its folder may not.
    Copy(#[expect(dead_code, reason = "dropping it removes the temporary file")] Staged),
    /// Directly: a pipe or a device has no old content to protect.
    Stream,
}

impl NewFile {
    /// A private file under a name that is still free.
    pub fn create(path: &Path) -> io::Result<Self> {
        if path.symlink_metadata().is_ok() {
            return Err(taken());
        }
        let (staged, file) = Staged::file(parent(path), Access::Private)?;
        Ok(Self::new(file, path.to_owned(), Way::Create(staged)))
    }

    /// A file that replaces the one at this path, if there is one. A symbolic link stays a link, and
    /// the file behind it is replaced.
    pub fn replace(path: &Path, access: Access) -> io::Result<Self> {
        let Some(path) = regular_file(path)? else {
            let stream = File::options().append(true).open(path)?;
            return Ok(Self::new(stream, path.to_owned(), Way::Stream));
        };
        // A rename would ignore that the old file is write-protected.
        let old = match File::options().write(true).open(&path) {
            Ok(old) => Some(old.metadata()?),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(error),
        };
        match (Staged::file(parent(&path), access), old) {
            (Ok((staged, file)), old) => {
                if let Some(old) = old.filter(|_| access == Access::Shared) {
                    inherit(&file, &old)?;
                }
                Ok(Self::new(file, path, Way::Replace(staged)))
            }
            (Err(error), Some(_)) if is_closed_folder(&error) => {
                let (staged, file) = Staged::file(&std::env::temp_dir(), Access::Private)?;
                Ok(Self::new(file, path, Way::Copy(staged)))
            }
            (Err(error), _) => Err(error),
        }
    }

    fn new(file: File, path: PathBuf, way: Way) -> Self {
        Self { out: BufWriter::new(file), path, way }
    }

    /// Gives the file its name.
    pub fn commit(self) -> io::Result<()> {
        commit_all(vec![self]).map_err(|(_, error)| error)
    }

    /// Some file systems report a full disk only when the data is synced.
    fn sync(&mut self) -> io::Result<()> {
        self.out.flush()?;
        if matches!(self.way, Way::Stream) { Ok(()) } else { self.out.get_ref().sync_all() }
    }

    fn publish(&self) -> io::Result<()> {
        match &self.way {
            Way::Create(staged) => match fs::hard_link(staged.path(), &self.path) {
                Err(_) if self.path.symlink_metadata().is_ok() => Err(taken()),
                // Some file systems have no hard links.
                Err(_) => fs::rename(staged.path(), &self.path),
                Ok(()) => Ok(()),
            },
            Way::Replace(staged) => match fs::rename(staged.path(), &self.path) {
                // A single file that is mounted into a container cannot be renamed over.
                Err(error) if error.kind() == ErrorKind::ResourceBusy => self.copy(),
                renamed => renamed,
            },
            Way::Copy(_) => self.copy(),
            Way::Stream => Ok(()),
        }
    }

    /// Overwrites the old file in place. It first grows to its new size, so that a full disk is
    /// noticed while the old content is still there.
    fn copy(&self) -> io::Result<()> {
        let (mut new, mut old) =
            (self.out.get_ref(), File::options().write(true).open(&self.path)?);
        let (size, before) = (new.metadata()?.len(), old.seek(io::SeekFrom::End(0))?);
        let mut padding = io::repeat(b'\n').take(size.saturating_sub(before));
        if let Err(error) = io::copy(&mut padding, &mut old) {
            return old.set_len(before).and(Err(error));
        }
        new.rewind()?;
        old.rewind()?;
        io::copy(&mut new, &mut old)?;
        old.set_len(size)
    }
}

impl Write for NewFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.out.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

/// Gives several files their names once all of them are on disk.
///
/// # Errors
/// The position of the file that failed, and why.
pub fn commit_all(mut files: Vec<NewFile>) -> Result<(), (usize, io::Error)> {
    for (at, file) in files.iter_mut().enumerate() {
        file.sync().map_err(|error| (at, error))?;
    }
    let _uninterrupted = staging::lock();
    files.iter().enumerate().try_for_each(|(at, file)| file.publish().map_err(|error| (at, error)))
}

fn taken() -> io::Error {
    io::Error::new(ErrorKind::AlreadyExists, "the file exists already; choose another name")
}

fn is_closed_folder(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem)
}

/// Follows symbolic links to the name of a regular file, which need not exist yet. `None` for
/// anything else, including `/dev/stdout`, whose file is already open in this process.
fn regular_file(path: &Path) -> io::Result<Option<PathBuf>> {
    let mut path = path.to_owned();
    for _ in 0..LINKS {
        if path.starts_with("/dev/fd") || path.starts_with("/proc") {
            return Ok(None);
        }
        match path.symlink_metadata() {
            Ok(found) if found.is_symlink() => path = parent(&path).join(path.read_link()?),
            Ok(found) if !found.is_file() => return Ok(None),
            _ => return Ok(Some(path)),
        }
    }
    Err(io::Error::other("too many levels of symbolic links"))
}

/// Keeps a replaced file readable for whoever read it, such as the node exporter.
fn inherit(file: &File, old: &fs::Metadata) -> io::Result<()> {
    #[cfg(unix)]
    {
        use std::os::unix::fs::{MetadataExt as _, fchown};
        // Only root may give a file away, and only a member may give it to a group.
        let _ = fchown(file, Some(old.uid()), Some(old.gid()))
            .or_else(|_| fchown(file, None, Some(old.gid())));
    }
    match file.set_permissions(old.permissions()) {
        // File systems without permissions refuse to set them.
        Err(error) if error.kind() == ErrorKind::PermissionDenied => Ok(()),
        Err(error) if error.kind() == ErrorKind::Unsupported => Ok(()),
        result => result,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_that_is_taken_in_the_meantime_is_not_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("case");
        let mut file = NewFile::create(&path).unwrap();
        file.write_all(b"ours").unwrap();
        fs::write(&path, "theirs").unwrap();
        assert_eq!(file.commit().unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&path).unwrap(), b"theirs");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }

    #[test]
    fn a_copy_in_place_leaves_exactly_the_new_content() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("report");
        for old in ["", "old", "an old report that is longer"] {
            fs::write(&path, old).unwrap();
            let (staged, file) = Staged::file(folder.path(), Access::Private).unwrap();
            let mut file = NewFile::new(file, path.clone(), Way::Copy(staged));
            file.write_all(b"the new one").unwrap();
            file.commit().unwrap();
            assert_eq!(fs::read(&path).unwrap(), b"the new one");
        }
    }
}
