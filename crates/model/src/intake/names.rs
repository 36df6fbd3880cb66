//! The little that the name of a file says. What a file is, only its content decides.

use std::path::Path;

use nats_hindsight_snapshot::format::{EXTENSION, PARTIAL};

/// In the path of an input, this separates an archive from its entry, as a slash does a folder from its file.
#[doc(hidden)]
pub const ENTRY_SEPARATOR: &str = crate::conf::ENTRY_SEPARATOR;

/// Files that systems, editors and the collector leave in folders.
const LITTER: [&str; 8] = [
    ".ds_store",
    "thumbs.db",
    "desktop.ini",
    ".directory",
    ".localized",
    ".gitkeep",
    ".gitignore",
    ".gitattributes",
];
const LITTER_PREFIXES: [&str; 4] = ["._", "~$", ".~lock.", ".hindsight-"];
const LITTER_SUFFIXES: [&str; 3] = ["zone.identifier", ".swp", ".swo"];

/// Folders with the state of other programs.
const LITTER_FOLDERS: [&str; 6] =
    [".git", ".hg", ".svn", "__MACOSX", ".Spotlight-V100", ".fseventsd"];

/// Whether a file is named like a snapshot, finished or not.
pub(super) fn is_snapshot_name(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    name.strip_suffix(PARTIAL).unwrap_or(&name).ends_with(EXTENSION) && !is_litter(&name)
}

/// Whether a file needs no line in the list of inputs, unless something in it was read.
pub(super) fn is_litter(path: &str) -> bool {
    let name = path.rsplit(['/', '\\']).next().unwrap_or(path);
    let name =
        name.rsplit_once(ENTRY_SEPARATOR).map_or(name, |(_, name)| name).to_ascii_lowercase();
    LITTER.contains(&name.as_str())
        || LITTER_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
        || LITTER_SUFFIXES.iter().any(|suffix| name.ends_with(suffix))
}

/// Whether a folder is not searched.
pub(super) fn is_litter_folder(name: &str) -> bool {
    LITTER_FOLDERS.contains(&name)
}

/// The folder of a file, or the archive that it is an entry of.
pub(super) fn folder(path: &str) -> &str {
    let slash = path.rfind(['/', '\\']);
    &path[..slash.max(path.rfind(ENTRY_SEPARATOR)).unwrap_or(0)]
}
