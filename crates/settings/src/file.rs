//! Reads the files that hold settings, within a size limit.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

/// Most MiB of a configuration or of one own check.
const MAX_MIB: u64 = 16;

pub(crate) fn read(path: &Path) -> io::Result<String> {
    let mut bytes = Vec::new();
    File::open(path)?.take((MAX_MIB << 20) + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MAX_MIB << 20 {
        return Err(io::Error::other(format!("it is larger than the limit of {MAX_MIB} MiB")));
    }
    io::read_to_string(bytes.as_slice())
}
