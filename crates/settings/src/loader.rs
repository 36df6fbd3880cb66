//! Reads the own checks and the configuration of one run.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::releases::Releases;
use nats_hindsight_analyzer::report::ConfigUsed;

use crate::file::TomlFile;
use crate::{ConfigFile, SettingsError, messages, own, settings_with};

/// Collects the rules of a run from folders of own checks and from a configuration. It begins with
/// the built-in checks, and changes nothing outside itself.
#[derive(Debug, Default)]
pub struct Loader {
    rules: Rules,
    /// Canonical paths, because both an option and the configuration may name the same folder.
    folders: BTreeSet<PathBuf>,
    files: Vec<PathBuf>,
    releases: Option<(Arc<Releases>, ConfigUsed)>,
    note: Option<fn(&str)>,
}

impl Loader {
    /// A loader that calls `note` with a sentence about each file that looks like a check but is not loaded.
    pub fn with_notes(note: fn(&str)) -> Self {
        Self { note: Some(note), ..Self::default() }
    }

    /// Adds the checks in a folder to the rules, unless it was read before.
    ///
    /// # Errors
    /// If a file cannot be read, or a check has a mistake.
    pub fn own_checks(&mut self, folder: &Path) -> Result<(), SettingsError> {
        let canonical = own::canonical(folder)?;
        if !self.folders.contains(&canonical) {
            // A mistake in one file must not leave the checks of the others behind.
            let mut rules = self.rules.clone();
            let found = own::each(folder, &mut |declared, class| {
                rules.declare_as(declared, class).map(|_| ())
            })?;
            let files = self.files.iter().chain(&found.files);
            messages::add(
                &files.filter(|path| messages::is_file_of_messages(path)).collect::<Vec<_>>(),
                &mut rules,
            )?;
            self.rules = rules;
            self.files.extend(found.files);
            if let Some(note) = self.note {
                for text in &found.notes {
                    note(text);
                }
            }
            self.folders.insert(canonical);
        }
        Ok(())
    }

    /// Replaces the built-in data on the releases of nats-server by that of a file.
    ///
    /// # Errors
    /// Why the file cannot be read, or its first mistake.
    pub fn releases(&mut self, path: &Path) -> Result<(), String> {
        let shown = path.display().to_string();
        let unusable = |why: String| format!("cannot use the release data {shown}: {why}");
        let file = TomlFile::read(path).map_err(|error| unusable(error.to_string()))?;
        let data = Releases::parse(file.text()).map_err(unusable)?;
        self.releases = Some((Arc::new(data), ConfigUsed { path: shown, digest: file.digest }));
        self.files.push(path.to_owned());
        Ok(())
    }

    /// Reads a configuration, and adds the checks in the folder that it names.
    ///
    /// # Errors
    /// If one of them cannot be read, or a check has a mistake.
    pub fn config(&mut self, path: &Path) -> Result<ConfigFile, SettingsError> {
        let (config, own_checks) = ConfigFile::read(path)?;
        self.files.push(path.to_owned());
        if let Some(folder) = own_checks {
            self.own_checks(&folder)?;
        }
        Ok(config)
    }

    /// Options that run all rules, with the settings of a configuration and then those of arguments
    /// such as `SERVER_002.recent=30min`.
    ///
    /// # Errors
    /// The first mistake.
    pub fn options(
        &mut self,
        config: Option<&Path>,
        set: &[String],
    ) -> Result<Options, SettingsError> {
        let config = config.map(|path| self.config(path)).transpose()?;
        let mut settings = settings_with(&self.rules, config.as_ref(), set)?;
        if let Some((data, file)) = self.releases.clone() {
            settings.inventory.releases = Some(data);
            settings.config.push(file);
        }
        Ok(Options { checks: self.rules.checks().to_vec(), settings, ..Options::default() })
    }

    /// The built-in checks, and those that were read so far.
    pub fn rules(&self) -> &Rules {
        &self.rules
    }

    /// The files that were read so far. No result may replace one of them.
    pub fn files(&self) -> &[PathBuf] {
        &self.files
    }
}
