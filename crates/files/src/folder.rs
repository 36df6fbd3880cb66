//! A set of files that appear together or not at all.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use crate::staging::{self, Access, Staged, parent};

/// Private files that are added to a folder when they are committed. Nothing in it is replaced.
#[derive(Debug)]
pub struct NewFolder {
    staged: Staged,
    path: PathBuf,
    files: Vec<PathBuf>,
}

impl NewFolder {
    /// Prepares files for a folder, which need not exist yet.
    pub fn create(path: &Path) -> io::Result<Self> {
        // An existing folder may be a mount point, or lie in one that we may not write to.
        let staged = if path.is_dir() {
            Staged::folder(path)?
        } else if path.symlink_metadata().is_ok() {
            return Err(io::Error::new(ErrorKind::AlreadyExists, "it exists and is not a folder"));
        } else {
            fs::create_dir_all(parent(path))?;
            Staged::folder(parent(path))?
        };
        Ok(Self { staged, path: path.to_owned(), files: Vec::new() })
    }

    /// Whether the destination holds nothing, apart from what unfinished runs left there.
    pub fn is_empty(&self) -> io::Result<bool> {
        if !self.path.exists() {
            return Ok(true);
        }
        for entry in fs::read_dir(&self.path)? {
            if !staging::is_staged(&entry?.file_name()) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Creates a file at a relative path. Close it before the commit.
    pub fn file(&mut self, relative: &Path) -> io::Result<File> {
        let _uninterrupted = staging::lock();
        let path = self.staged.path().join(relative);
        staging::private_folder().recursive(true).create(parent(&path))?;
        let file = staging::create_file(&path, Access::Private)?;
        self.files.push(path);
        Ok(file)
    }

    /// Where the files are until the commit.
    pub fn files(&self) -> &[PathBuf] {
        &self.files
    }

    /// Moves all files to their destination. If one cannot be moved, the others are taken back.
    pub fn commit(self) -> io::Result<()> {
        for path in &self.files {
            File::options().write(true).open(path)?.sync_all()?;
        }
        let _uninterrupted = staging::lock();
        let mut moved = Vec::new();
        merge(self.staged.path(), &self.path, &mut moved).inspect_err(|_| {
            for (from, to) in moved.iter().rev() {
                // The error that made this necessary is the one to report.
                let _ = fs::rename(to, from);
            }
        })
    }
}

/// Renames a file or folder, or moves its entries if the destination is a folder already.
fn merge(from: &Path, to: &Path, moved: &mut Vec<(PathBuf, PathBuf)>) -> io::Result<()> {
    if to.symlink_metadata().is_err() {
        match fs::rename(from, to) {
            Ok(()) => {
                moved.push((from.to_owned(), to.to_owned()));
                return Ok(());
            }
            // Another export into the same folder was faster.
            Err(_) if to.is_dir() => {}
            // A bucket that is mounted as a file system may rename files, but no folders.
            Err(_) if from.is_dir() => staging::private_folder().create(to)?,
            Err(error) => return Err(error),
        }
    }
    if !from.is_dir() || !to.is_dir() {
        let text = format!("{} exists already", to.display());
        return Err(io::Error::new(ErrorKind::AlreadyExists, text));
    }
    let entries = fs::read_dir(from)?.map(|entry| Ok(entry?.file_name()));
    let mut names = entries.collect::<io::Result<Vec<_>>>()?;
    names.sort();
    names.iter().try_for_each(|name| merge(&from.join(name), &to.join(name), moved))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn staged(path: &Path, files: &[&str]) -> NewFolder {
        let mut folder = NewFolder::create(path).unwrap();
        for file in files {
            folder.file(Path::new(file)).unwrap();
        }
        folder
    }

    #[test]
    fn two_runs_fill_the_same_new_folder() {
        let top = tempfile::tempdir().unwrap();
        let lake = top.path().join("lake");
        let (one, two) = (staged(&lake, &["t/a/0"]), staged(&lake, &["t/b/0"]));
        assert!(!lake.exists());
        one.commit().unwrap();
        two.commit().unwrap();
        assert!(lake.join("t/a/0").exists() && lake.join("t/b/0").exists());
        assert_eq!(fs::read_dir(top.path()).unwrap().count(), 1);
    }

    #[test]
    fn a_conflict_takes_back_what_was_moved() {
        let top = tempfile::tempdir().unwrap();
        let folder = staged(top.path(), &["a", "b"]);
        assert!(folder.is_empty().unwrap());
        fs::write(top.path().join("b"), "theirs").unwrap();
        assert_eq!(folder.commit().unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert_eq!(fs::read_dir(top.path()).unwrap().count(), 1);
        assert_eq!(fs::read(top.path().join("b")).unwrap(), b"theirs");
    }
}
