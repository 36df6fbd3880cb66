//! Reads checks that somebody else declares: a folder with a file for each.

use std::collections::BTreeSet;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::{fs, io};

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::checks::own::{Declaration, Mistake, declare};
use nats_hindsight_analyzer::registry::Rules;
use toml::de::DeTable;

use crate::excerpt::ConfigError;
use crate::{SettingsError, file};

/// The checks in a folder, to be added to `Options::checks`.
///
/// # Errors
/// If a file cannot be read, or a check has a mistake.
pub fn read(folder: &Path) -> Result<Vec<&'static Check>, SettingsError> {
    let (mut rules, mut checks) = (Rules::default(), Vec::new());
    each(folder, &mut |declared| rules.declare(declared).map(|check| checks.push(check)))?;
    Ok(checks)
}

/// Adds the checks in a folder to the rules of the whole process, unless it was loaded before.
/// [`read`] and [`Loader`](crate::Loader) leave the process as it is.
pub fn load(folder: &Path) -> Result<(), SettingsError> {
    static LOADED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());
    if LOADED.lock().unwrap_or_else(PoisonError::into_inner).insert(canonical(folder)?) {
        each(folder, &mut declare)?;
    }
    Ok(())
}

pub(crate) fn canonical(folder: &Path) -> Result<PathBuf, SettingsError> {
    folder.canonicalize().map_err(unreadable(folder))
}

/// Passes each declaration in a folder to `declare`, in the order of the file names, and returns the files.
pub(crate) fn each(
    folder: &Path,
    declare: &mut dyn FnMut(&Declaration) -> Result<(), Mistake>,
) -> Result<Vec<PathBuf>, SettingsError> {
    let files = files(folder).map_err(unreadable(folder))?;
    for path in &files {
        let text = file::read(path).map_err(unreadable(path))?;
        let shown = path.display().to_string();
        let declared: Declaration =
            toml::from_str(&text).map_err(|error| ConfigError::of_toml(&shown, &text, &error))?;
        declare(&declared).map_err(|mistake| {
            ConfigError::new(&shown, &text, place(&text, &mistake), mistake.why)
        })?;
    }
    Ok(files)
}

fn files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let paths = fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = paths.collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "toml"));
    if paths.is_empty() {
        return Err(io::Error::other("there is no .toml file in it"));
    }
    paths.sort();
    Ok(paths)
}

fn unreadable(path: &Path) -> impl Fn(io::Error) -> SettingsError {
    move |source| SettingsError::Own { path: path.display().to_string(), source }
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
