//! The `nats` tool at a pinned version.

use std::path::PathBuf;

use crate::error::Result;
use crate::go::GoProgram;

/// The release of the `nats` tool that tests use.
pub const NATSCLI: &str = "0.5.0";

/// The `nats` binary, built if it is missing. That takes a few minutes.
pub fn nats_binary() -> Result<PathBuf> {
    nats_binary_of(NATSCLI)
}

/// The same for any release.
pub(crate) fn nats_binary_of(version: &str) -> Result<PathBuf> {
    GoProgram { project: "natscli", package: "github.com/nats-io/natscli/nats" }.binary(version)
}
