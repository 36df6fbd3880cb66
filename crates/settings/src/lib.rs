//! Settings: the defaults, then the file given with `--config`, then options.
//!
//! A configuration file is read only if an option names it, never from a bundle.
//!
//! [`Loader`] reads all that a run needs into a value. [`load`], [`options`] and [`ConfigFile::open`]
//! add own checks to the rules of the whole process instead.

mod config;
mod excerpt;
#[doc(hidden)]
pub mod file;
#[doc(hidden)]
pub mod folder;
mod loader;
mod lookalike;
mod messages;
pub mod names;
pub mod own;
#[doc(hidden)]
pub mod range;
pub mod size;
pub mod time;
pub mod value;

use std::path::{Path, PathBuf};

use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::ConfigUsed;
use nats_hindsight_analyzer::settings::Settings;
use serde::{Deserialize, Serialize};

pub use excerpt::ConfigError;
pub use loader::Loader;

use crate::file::TomlFile;

/// Why settings cannot be used.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "the message of each variant explains it and its fields")]
pub enum SettingsError {
    /// The file cannot be read.
    #[error("cannot read the configuration {path}: {source}; check the path given with --config")]
    Unreadable { path: String, source: std::io::Error },
    /// A folder of checks, or a file in it, cannot be read.
    #[error(
        "cannot read checks in {path}: {source}; `--own-checks` names a folder with a .toml file for each"
    )]
    Own { path: String, source: std::io::Error },
    /// The file contains a mistake.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The option contains a mistake.
    #[error("--set {argument}: {why}")]
    Set { argument: String, why: String },
}

/// A configuration file: its path and its text, which can be sent to where the work is done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfigFile {
    path: String,
    text: String,
    /// Digest of the bytes of the file. Without it, they are those of the text.
    #[serde(default)]
    digest: Option<String>,
}

impl ConfigFile {
    /// Reads a file, and adds the checks in the folder that it names to the rules of the process.
    ///
    /// # Errors
    /// If one of them cannot be read, or a check has a mistake.
    pub fn open(path: &Path) -> Result<Self, SettingsError> {
        let (config, own_checks) = Self::read(path)?;
        own_checks.as_deref().map(own::load).transpose()?;
        Ok(config)
    }

    /// The file, and its folder of own checks. These are read first, because other sections may name them.
    fn read(path: &Path) -> Result<(Self, Option<PathBuf>), SettingsError> {
        let shown = path.display().to_string();
        let file = TomlFile::read(path)
            .map_err(|source| SettingsError::Unreadable { path: shown.clone(), source })?;
        let text = file.certain_text()?.to_owned();
        let own_checks = config::own_checks(&text).map(|folder| path.with_file_name(folder));
        Ok((Self { path: shown, text, digest: Some(file.digest) }, own_checks))
    }

    /// The settings in it, for the rules of the process.
    ///
    /// # Errors
    /// The first mistake.
    pub fn settings(&self) -> Result<Settings, ConfigError> {
        self.settings_for(&Rules::of_process())
    }

    /// The settings in it, for these rules.
    ///
    /// # Errors
    /// The first mistake.
    pub fn settings_for(&self, rules: &Rules) -> Result<Settings, ConfigError> {
        let mut settings = Settings::default();
        config::read(&self.path, &self.text, rules, &mut settings)?;
        let digest = self.digest.clone().unwrap_or_else(|| file::digest(self.text.as_bytes()));
        settings.config.push(ConfigUsed { path: self.path.clone(), digest });
        Ok(settings)
    }
}

/// Combines the settings of a run: those of a file, and options such as `SERVER_002.recent=30min`.
///
/// # Errors
/// The first mistake.
pub fn load(config: Option<&Path>, set: &[String]) -> Result<Settings, SettingsError> {
    let config = config.map(ConfigFile::open).transpose()?;
    settings_with(&Rules::of_process(), config.as_ref(), set)
}

fn settings_with(
    rules: &Rules,
    config: Option<&ConfigFile>,
    set: &[String],
) -> Result<Settings, SettingsError> {
    let mut settings =
        config.map(|config| config.settings_for(rules)).transpose()?.unwrap_or_default();
    for argument in set {
        set_one(argument, rules, &mut settings)
            .map_err(|why| SettingsError::Set { argument: argument.clone(), why })?;
    }
    Ok(settings)
}

/// Judges with all checks and the settings of a file.
///
/// # Errors
/// The first mistake in it.
pub fn options(config: Option<&Path>) -> Result<Options, SettingsError> {
    Ok(Options { settings: load(config, &[])?, ..Options::default() })
}

/// Applies one `CODE.key=value`.
fn set_one(argument: &str, rules: &Rules, settings: &mut Settings) -> Result<(), String> {
    let (name, text) = argument
        .split_once('=')
        .ok_or("write it as CODE.key=value, such as SERVER_002.recent=30min")?;
    let (check, key) = name
        .split_once('.')
        .ok_or("the key is missing: write it as CODE.key=value, such as SERVER_002.recent=30min")?;
    let check = names::check(rules, check)?;
    let threshold = names::threshold(check, key.trim())?;
    let value = value::threshold(text, threshold.default)?;
    settings.thresholds.insert((check.code.to_owned(), threshold.key.to_owned()), value);
    Ok(())
}

#[cfg(test)]
mod documented;
#[cfg(test)]
mod saved;
#[cfg(test)]
mod tests;
