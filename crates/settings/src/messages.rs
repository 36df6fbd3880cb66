//! Reads the messages that somebody adds to the catalogue, from the folders of own checks.

use std::io;
use std::path::{Path, PathBuf};

use nats_hindsight_analyzer::internal::Trouble;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_messages::{Catalogue, DataFile};

use crate::SettingsError;
use crate::file::TomlFile;
use crate::own::unreadable;

pub(crate) fn is_file_of_messages(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    format!(".{name}").trim_end_matches(".txt").ends_with(".messages.toml")
}

/// Gives the rules a catalogue with the messages in these files.
pub(crate) fn add(paths: &[&PathBuf], rules: &mut Rules) -> Result<(), SettingsError> {
    let Some(last) = paths.last() else { return Ok(()) };
    let mut files = Vec::new();
    for path in paths {
        files.push((path.display().to_string(), TomlFile::read(path).map_err(unreadable(path))?));
    }
    let data: Vec<DataFile<'_>> =
        files.iter().map(|(path, file)| DataFile { path, text: file.text() }).collect();
    let invalid = |path: &Path, reason: String| {
        unreadable(path)(io::Error::new(io::ErrorKind::InvalidData, reason))
    };
    let catalogue = Catalogue::with_own(&data)
        .map_err(|error| invalid(Path::new(&error.path), error.reason))?;
    for entry in catalogue.entries() {
        if let Some(name) = &entry.trouble
            && Trouble::named(name).is_none()
        {
            return Err(invalid(
                last,
                format!("message {}: there is no class of trouble {name}", entry.name),
            ));
        }
    }
    rules.set_messages(catalogue.into());
    Ok(())
}
