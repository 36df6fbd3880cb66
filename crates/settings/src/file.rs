//! Reads the files that hold settings, within a size limit.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

/// Most MiB of a configuration or of one own check.
const MAX_MIB: u64 = 16;

/// Own checks are loaded for the whole process, and so is the list of their files.
static READ: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

/// The configurations and own checks that this process has read, so that no result replaces them.
pub fn files_read() -> Vec<PathBuf> {
    READ.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

pub(crate) fn read(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    File::open(path)?.take((MAX_MIB << 20) + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MAX_MIB << 20 {
        return Err(io::Error::other(format!("it is larger than the limit of {MAX_MIB} MiB")));
    }
    READ.lock().unwrap_or_else(PoisonError::into_inner).push(path.to_owned());
    io::read_to_string(bytes.as_slice())
}
