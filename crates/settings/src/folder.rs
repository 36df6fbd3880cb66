//! Tells checks and cases from what else gathers in their folders.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use nats_hindsight_bundle::encoding::decode;

/// Bytes at the start of a file in which its keys are looked for.
const HEAD: u64 = 64 << 10;

/// Names that file managers and archivers leave, in lower case.
const LITTER: [&str; 6] =
    ["__macosx", "thumbs.db", "ehthumbs.db", "desktop.ini", "icon\r", "@eadir"];

/// Endings of the backups of editors and merges, and of the download marks of Windows.
const LITTER_ENDINGS: [&str; 8] =
    ["~", ".bak", ".orig", ".rej", ".swp", ".swo", ".tmp", ":zone.identifier"];

/// Endings of documentation, which may quote a check or a case.
const NOTE_ENDINGS: [&str; 4] = [".md", ".markdown", ".rst", ".adoc"];

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().to_lowercase()
}

fn is_litter(name: &str) -> bool {
    name.starts_with('.')
        || name.starts_with("~$")
        || (name.starts_with('#') && name.ends_with('#'))
        || LITTER.contains(&name)
        || LITTER_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

fn is_note(name: &str) -> bool {
    name.starts_with("readme") || NOTE_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// The files and folders in a folder, sorted, without hidden ones, backups and other litter.
pub fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let paths = fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = paths.collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| !is_litter(&name(path)));
    paths.sort();
    Ok(paths)
}

/// Whether the name ends in `.toml`, in any letter case, or in `.toml.txt`, as Notepad saves it. The latter is
/// only a copy if the file without `.txt` is among its sorted `siblings`.
pub fn is_toml(path: &Path, siblings: &[PathBuf]) -> bool {
    let ends = |path: &Path, ending: &str| {
        path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case(ending))
    };
    let bare = path.with_extension("");
    ends(path, "toml")
        || (ends(path, "txt") && ends(&bare, "toml") && siblings.binary_search(&bare).is_err())
}

/// Whether a file has `.toml` somewhere in its name, or [has these keys](has_keys).
pub fn resembles_toml(path: &Path, keys: &[&str]) -> bool {
    let name = name(path);
    (name.contains(".toml") && !is_note(&name)) || has_keys(path, keys)
}

/// Whether a file that is not documentation has a line `key = …` for each of these keys.
pub fn has_keys(path: &Path, keys: &[&str]) -> bool {
    let mut head = Vec::new();
    let mut read = || File::open(path)?.take(HEAD).read_to_end(&mut head);
    // Opening a named pipe would block.
    if is_note(&name(path)) || !path.is_file() || read().is_err() {
        return false;
    }
    let text = decode(&head).text;
    let assigned = || text.lines().filter_map(|line| Some(line.split_once('=')?.0.trim()));
    keys.iter().all(|key| assigned().any(|name| name == *key))
}
