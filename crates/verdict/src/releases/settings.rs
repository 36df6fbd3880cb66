//! Which releases refuse a setting or treat it differently. `releases.toml` explains the fields.

use serde::Deserialize;

use super::{Release, Releases};

/// What some releases do with a configuration.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Behaviour {
    UnknownKey,
    UnknownValue,
    InsecureCipher,
    NameWithSpace,
    DuplicateRemote,
    NumberLikeString,
    DroppedVariable,
    LeafWithoutLogin,
    OpenLeafPort,
    PoolSize,
    JetstreamFlag,
    StoreLimits,
}

/// A behaviour, and the releases that have it.
#[doc(hidden)]
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SettingRule {
    pub kind: Behaviour,
    #[serde(default)]
    pub names: Vec<String>,
    #[serde(default)]
    pub from: Release,
    #[serde(default)]
    until: Vec<Release>,
    #[serde(default)]
    unverified: Vec<[Release; 2]>,
    pub remedy: Option<String>,
}

/// The first release with a JetStream API level.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ApiLevel {
    level: u64,
    from: Release,
}

impl SettingRule {
    /// Whether a release behaves like this, if that is known.
    pub fn affects(&self, release: Release) -> Option<bool> {
        if self.unverified.iter().any(|[first, last]| (*first..=*last).contains(&release)) {
            return None;
        }
        Some(release >= self.from && (self.until.is_empty() || release.lacks(&self.until)))
    }

    /// The next release that no longer does.
    pub fn end_after(&self, release: Release) -> Option<Release> {
        self.until.iter().copied().filter(|end| *end > release).min()
    }

    /// Whether it lists a key or a value.
    pub fn lists(&self, name: &str) -> bool {
        self.names
            .iter()
            .any(|own| own.strip_prefix('*').map_or(own == name, |end| name.ends_with(end)))
    }
}

#[doc(hidden)]
impl Releases {
    /// The oldest release whose settings are known.
    pub const SETTINGS_FROM: Release = Release(2, 10, 0);

    /// Files that were written for 0.2.0 say nothing about settings.
    fn with_settings(&self) -> &Self {
        if self.settings.is_empty() { Self::built_in() } else { self }
    }

    pub fn setting_rules(&self) -> &[SettingRule] {
        &self.with_settings().settings
    }

    pub fn knows_settings_of(&self, release: Release) -> bool {
        release >= Self::SETTINGS_FROM && !self.with_settings().is_newer(release)
    }

    pub fn api_level(&self, release: Release) -> u64 {
        let data = if self.api_levels.is_empty() { Self::built_in() } else { self };
        data.api_levels.iter().filter(|it| it.from <= release).map(|it| it.level).max().unwrap_or(0)
    }

    /// The release that `2.12.3`, `v2.12.3`, `2.12` or `latest` stands for. It may be newer than the data.
    ///
    /// # Errors
    /// If the text is no version, or its release line is too old or was skipped.
    pub fn resolve(&self, text: &str) -> Result<Release, String> {
        let text = text.trim().to_ascii_lowercase();
        let newest = self.lines.last().map(|line| line.latest).unwrap_or_default();
        if text == "latest" {
            return Ok(newest);
        }
        let numbers: Option<Vec<u64>> =
            text.strip_prefix('v').unwrap_or(&text).split('.').map(|it| it.parse().ok()).collect();
        let release =
            match numbers.as_deref() {
                Some(&[major, minor, patch]) => Release(major, minor, patch),
                Some(&[major, minor]) => {
                    let first = Release(major, minor, 0);
                    self.line_of(first).map_or(first, |line| line.latest)
                }
                _ => return Err(
                    "expected a release such as 2.12.3, a release line such as 2.12, or `latest`"
                        .to_owned(),
                ),
            };
        if release < newest && self.line_of(release).is_none() {
            let lines: Vec<_> =
                self.lines.iter().map(|it| format!("{}.{}", it.latest.0, it.latest.1)).collect();
            return Err(format!(
                "{}.{} is not a known release line; use one of {}",
                release.0,
                release.1,
                lines.join(", ")
            ));
        }
        Ok(release)
    }
}

#[cfg(test)]
mod tests {
    use nats_hindsight_model::conf::is_declared;

    use super::{Behaviour, Releases};

    #[test]
    fn every_key_is_one_that_the_reader_declares() {
        let rules = Releases::built_in()
            .setting_rules()
            .iter()
            .filter(|it| it.kind == Behaviour::UnknownKey);
        for key in rules.flat_map(|it| &it.names) {
            assert!(is_declared(key.trim_start_matches('*')), "{key}");
        }
    }
}
