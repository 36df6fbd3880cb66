//! `--target-release`, which `analyze` and `advise` share.

use clap::Args;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::releases::{Release, Releases};

use crate::error::CliError;

#[derive(Debug, Args)]
pub(crate) struct TargetRelease {
    /// Check a move to this release of nats-server: `2.12.3`, `2.12` for its newest known patch, or `latest`.
    #[arg(long, value_name = "VERSION")]
    target_release: Option<String>,
}

impl TargetRelease {
    pub(crate) const fn is_given(&self) -> bool {
        self.target_release.is_some()
    }

    /// The release, according to the release data of this run.
    pub(crate) fn resolve(&self, options: &Options) -> Result<Option<Release>, CliError> {
        let Some(text) = &self.target_release else { return Ok(None) };
        let data =
            options.settings.inventory.releases.as_deref().unwrap_or_else(|| Releases::built_in());
        data.resolve(text)
            .map(Some)
            .map_err(|why| CliError::Usage(format!("--target-release {text}: {why}")))
    }
}
