//! The files of the key and the map. Both are private, and never inside an output folder.

use std::fmt::Display;
use std::fs;
use std::io::{self, ErrorKind, Write as _};
use std::path::{Component, Path, PathBuf};

use nats_hindsight_files::{Access, NewFile};
use nats_hindsight_redact::{Key, Map, MapError, Restorer};

use crate::error::{CliError, print_message};
use crate::results;

fn unusable(what: &str, path: &Path, why: impl Display) -> CliError {
    CliError::Usage(format!("cannot use the {what} {}: {why}", path.display()))
}

/// Where a path leads through links and `..`, as far as it exists.
fn resolved(path: &Path) -> PathBuf {
    let whole = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
    whole.components().fold(PathBuf::new(), |mut known, part| {
        if part == Component::ParentDir {
            known.pop();
            return known;
        }
        known.push(part);
        // A link to a file that does not exist yet cannot be made canonical.
        let target = || Some(known.parent()?.join(fs::read_link(&known).ok()?));
        known.canonicalize().ok().or_else(target).unwrap_or(known)
    })
}

/// Refuses a key or a map that would be sent with the output.
pub(crate) fn keep_apart(
    out: &Path,
    key: Option<&Path>,
    map: Option<&Path>,
) -> Result<(), CliError> {
    let named = [("key", key), ("map", map)].into_iter();
    for (what, path) in named.filter_map(|(what, path)| Some((what, path?))) {
        if resolved(path).starts_with(resolved(out)) {
            return Err(unusable(
                what,
                path,
                "it is inside the output folder, and would be sent with it",
            ));
        }
    }
    match key.zip(map) {
        Some((key, map)) if resolved(key) == resolved(map) => {
            Err(unusable("map", map, "it is also the key"))
        }
        _ => Ok(()),
    }
}

/// The key in a file, which is created if it does not exist; without a path, a random one.
pub(crate) fn key(path: Option<&Path>) -> Result<Key, CliError> {
    let random = || Key::random().map_err(|error| CliError::Usage(error.to_string()));
    let Some(path) = path else { return Ok(random()?.0) };
    match fs::read(path) {
        Ok(secret) => {
            warn_if_shared(path);
            let short = format!(
                "it has fewer than {} bytes; name a new file, and a random key is written to it",
                Key::SHORTEST
            );
            Key::new(&secret).ok_or_else(|| unusable("key", path, short))
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let (key, secret) = random()?;
            write(NewFile::create(path), &secret).map_err(results::failed(path))?;
            print_message("note", &format!("wrote a new key to {}", path.display()));
            Ok(key)
        }
        Err(error) => Err(unusable("key", path, error)),
    }
}

fn warn_if_shared(path: &Path) {
    #[cfg(unix)]
    let is_shared = |file: fs::Metadata| {
        file.is_file() && std::os::unix::fs::MetadataExt::mode(&file) & 0o077 != 0
    };
    #[cfg(not(unix))]
    let is_shared = |_| false;
    if path.metadata().is_ok_and(is_shared) {
        print_message(
            "warning",
            &format!("other users can read the key {}; run `chmod 600` on it", path.display()),
        );
    }
}

fn write(file: io::Result<NewFile>, text: &str) -> io::Result<()> {
    let mut file = file?;
    file.write_all(text.as_bytes())?;
    file.commit()
}

/// The map of earlier runs. Any other file is refused, because it would be replaced.
pub(super) fn earlier_map(path: &Path, key: &Key) -> Result<Option<Map>, CliError> {
    if !path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0) {
        return Ok(None);
    }
    let map = read_map(path)?;
    if map.key_id() != key.id() {
        return Err(unusable(
            "map",
            path,
            format!("{}; give that key with --key, or name a new file", MapError::OtherKey),
        ));
    }
    Ok(Some(map))
}

fn read_map(path: &Path) -> Result<Map, CliError> {
    let json = fs::read(path).map_err(|error| unusable("map", path, error))?;
    Map::from_json(&json).map_err(|error| unusable("map", path, error))
}

pub(super) fn write_map(path: &Path, mut map: Map, earlier: Option<Map>) -> Result<(), CliError> {
    earlier
        .map_or(Ok(()), |earlier| map.add(earlier))
        .map_err(|error| unusable("map", path, error))?;
    write(NewFile::replace(path, Access::Private), &map.to_json()).map_err(results::failed(path))
}

pub(super) fn restorer(path: &Path, escape: fn(&str) -> String) -> Result<Restorer, CliError> {
    read_map(path)?.restorer(escape).map_err(|error| unusable("map", path, error))
}

/// What puts the real names into the report of epochs that were redacted with keys of these ids.
pub(crate) fn restorer_for<'a>(
    path: &Path,
    mut key_ids: impl Iterator<Item = &'a str>,
) -> Result<Restorer, CliError> {
    let map = read_map(path)?;
    if key_ids.any(|id| id != map.key_id()) {
        return Err(unusable("map", path, "the input was redacted with another key"));
    }
    map.restorer(str::to_owned).map_err(|error| unusable("map", path, error))
}

/// Says that a map changed nothing, so that nobody takes pseudonyms for the real names.
pub(crate) fn warn_of_no_match(what: &str) {
    print_message(
        "warning",
        &format!("the {what} has no pseudonym of this map; was it redacted with another key?"),
    );
}
