//! Reads checks that somebody else declares: a folder with a file for each.

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_analyzer::checks::own::{Classification, Declaration, Mistake, declare_as};
use nats_hindsight_analyzer::registry::Rules;
use toml::de::DeTable;

use crate::excerpt::ConfigError;
use crate::file::TomlFile;
use crate::messages::is_file_of_messages;
use crate::{SettingsError, folder};

/// Keys by which a check is recognized in a file of any name.
const KEYS: &[&str] = &["code", "finding"];

/// The checks in a folder, to be added to `Options::checks`.
///
/// # Errors
/// If a file cannot be read, or a check has a mistake.
pub fn read(folder: &Path) -> Result<Vec<&'static Check>, SettingsError> {
    let (mut rules, mut checks) = (Rules::default(), Vec::new());
    each(folder, &mut |declared, class| {
        rules.declare_as(declared, class).map(|check| checks.push(check))
    })?;
    Ok(checks)
}

/// Adds the checks in a folder to the rules of the whole process, unless it was loaded before.
/// [`read`] and [`Loader`](crate::Loader) leave the process as it is.
pub fn load(folder: &Path) -> Result<(), SettingsError> {
    static LOADED: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());
    if LOADED.lock().unwrap_or_else(PoisonError::into_inner).insert(canonical(folder)?) {
        each(folder, &mut declare_as)?;
    }
    Ok(())
}

/// Whether a folder has a file that declares a check.
#[doc(hidden)]
pub fn has_checks(folder: &Path) -> bool {
    let paths = folder::entries(folder).unwrap_or_default();
    paths.iter().any(|path| folder::is_toml(path, &paths) && folder::has_keys(path, KEYS))
}

pub(crate) fn canonical(folder: &Path) -> Result<PathBuf, SettingsError> {
    folder.canonicalize().map_err(unreadable(folder))
}

/// The checks in a folder.
#[derive(Default)]
pub(crate) struct Found {
    pub(crate) files: Vec<PathBuf>,
    /// A sentence about each file that looks like a check but is not loaded, or has a mistake that is tolerated.
    pub(crate) notes: Vec<String>,
}

/// Passes each declaration in a folder to `declare`, in the order of the file names.
pub(crate) fn each(
    folder: &Path,
    declare: &mut dyn FnMut(&Declaration, &Classification) -> Result<(), Mistake>,
) -> Result<Found, SettingsError> {
    let mut found = find(folder).map_err(unreadable(folder))?;
    for path in found.files.iter().filter(|path| !is_file_of_messages(path)) {
        let file = TomlFile::read(path).map_err(unreadable(path))?;
        let declared: Declaration = file.parse_without(Classification::KEYS)?;
        if let Some(Mistake { field, why, .. }) = declared.tolerated() {
            found.notes.push(format!("{}: {field}: {why}. It is shown as written", path.display()));
        }
        declare(&declared, &file.parse()?).map_err(|mistake| {
            let (shown, text) = (path.display().to_string(), file.text());
            ConfigError::new(&shown, text, place(text, &mistake), mistake.why)
        })?;
        if let Ok(Check { code, slug, .. }) = Rules::default().find(&declared.code) {
            found.notes.push(format!(
                "{} replaces the built-in check {code} {slug}; give it another code to run both",
                path.display()
            ));
        }
    }
    Ok(found)
}

fn find(top: &Path) -> io::Result<Found> {
    let mut found = Found::default();
    let note = |path: &Path, advice: &str| {
        format!("{} is not loaded as a check; {advice}", path.display())
    };
    let paths = folder::entries(top)?;
    for path in &paths {
        if path.is_dir() {
            // Subfolders are for cases and recordings, so one that cannot be listed is no error here.
            let inner = folder::entries(path).unwrap_or_default();
            let checks = inner.iter().filter(|path| folder::has_keys(path, KEYS));
            found.notes.extend(checks.map(|path| note(path, "subfolders are not searched")));
        } else if folder::is_toml(path, &paths) {
            found.files.push(path.clone());
        } else if folder::resembles_toml(path, KEYS) {
            found.notes.push(note(path, "its name has to end in .toml"));
        }
    }
    if found.files.is_empty() {
        found.notes.insert(0, "there is no .toml file in it".to_owned());
        return Err(io::Error::other(found.notes.join("; ")));
    }
    Ok(found)
}

pub(crate) fn unreadable(path: &Path) -> impl Fn(io::Error) -> SettingsError {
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
