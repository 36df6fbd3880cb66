//! Folders of the workspace. Downloads go into `.cache`, which git ignores, or into `$HINDSIGHT_TOOLS`.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use crate::error::{Result, io_at};

/// The root folder of the workspace.
pub fn root() -> PathBuf {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    here.ancestors().nth(2).unwrap_or(here).to_path_buf()
}

/// The folder for everything that the kit downloads or builds.
pub(crate) fn cache() -> PathBuf {
    root().join(std::env::var_os("HINDSIGHT_TOOLS").unwrap_or_else(|| ".cache".into()))
}

/// Holds a lock of this name until the file is dropped, because several test processes may want to
/// download the same file at the same time.
pub(crate) fn lock(name: &str) -> Result<File> {
    let folder = cache();
    fs::create_dir_all(&folder).map_err(io_at("cannot create", &folder))?;
    let path = folder.join(format!("{name}.lock"));
    let file = File::create(&path).map_err(io_at("cannot create", &path))?;
    file.lock().map_err(io_at("cannot lock", &path))?;
    Ok(file)
}
