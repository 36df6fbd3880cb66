//! Reads checks that somebody else declares: a folder with a file for each.

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::{fs, io};

use nats_hindsight_analyzer::checks::own::{Declaration, Mistake, declare};
use toml::de::DeTable;

use crate::excerpt::ConfigError;
use crate::{SettingsError, file};

/// Adds the checks in a folder to the rules. A folder that both an option and the configuration name counts
/// once.
pub fn load(folder: &Path) -> Result<(), SettingsError> {
    static LOADED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());
    let unreadable = |source| SettingsError::Own { path: folder.display().to_string(), source };
    let whole = folder.canonicalize().map_err(unreadable)?;
    if !LOADED.lock().unwrap_or_else(PoisonError::into_inner).insert(whole) {
        return Ok(());
    }
    let paths = fs::read_dir(folder).map_err(unreadable)?;
    let paths = paths.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = paths.collect::<io::Result<Vec<_>>>().map_err(unreadable)?;
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "toml"));
    paths.sort();
    if paths.is_empty() {
        let none = io::Error::other("there is no .toml file in it");
        return Err(unreadable(none));
    }
    for path in paths {
        let shown = path.display().to_string();
        let text = file::read(&path)
            .map_err(|source| SettingsError::Own { path: shown.clone(), source })?;
        read(&shown, &text)?;
    }
    Ok(())
}

fn read(path: &str, text: &str) -> Result<(), ConfigError> {
    let declared: Declaration =
        toml::from_str(text).map_err(|error| ConfigError::of_toml(path, text, &error))?;
    declare(&declared)
        .map_err(|mistake| ConfigError::new(path, text, place(text, &mistake), mistake.why))
}

/// The place of a mistake in its file. With escapes in the value it is the whole value.
fn place(text: &str, mistake: &Mistake) -> Range<usize> {
    let root = DeTable::parse(text).ok();
    let Some(value) = root.as_ref().and_then(|root| root.get_ref().get(mistake.field)) else {
        return 0..0;
    };
    let span = value.span();
    let written = value.get_ref().as_str().and_then(|value| text.get(span.clone())?.find(value));
    match (written, mistake.at) {
        (Some(from), Some(at)) => {
            let at = span.start + from + at;
            at..at + 1
        }
        _ => span,
    }
}
