//! Binaries of this workspace, built on first use. Cargo builds no binary of another package for a
//! test, and a test must not run an outdated one.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};

use serde_json::Value;

use crate::error::{KitError, Result, io};

static BUILT: Mutex<BTreeMap<(&str, &str), PathBuf>> = Mutex::new(BTreeMap::new());

/// `hindsight`, built in the profile of the calling program, so that both share their libraries.
pub fn hindsight() -> Result<PathBuf> {
    binary("hindsight", own_profile())
}

/// The service in Rust that scenarios start.
pub(crate) fn rust_service() -> Result<PathBuf> {
    binary("testkit-rust-service", own_profile())
}

fn own_profile() -> &'static str {
    if cfg!(debug_assertions) { "dev" } else { "release" }
}

fn binary(name: &'static str, profile: &'static str) -> Result<PathBuf> {
    // Tests run side by side; the first one builds, the others wait.
    let mut built = BUILT.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(path) = built.get(&(name, profile)) {
        return Ok(path.clone());
    }
    let mut command = cargo();
    // With the features of the whole workspace, the libraries are those that the tests were built with.
    command.args(["build", "--profile", profile, "--workspace", "--bin", name]);
    command.args(["--message-format", "json-render-diagnostics"]).stderr(Stdio::inherit());
    let output = command.output().map_err(io("cannot start cargo"))?;
    let path = String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok())
        .find_map(|message| message["executable"].as_str().map(PathBuf::from))
        .filter(|_| output.status.success())
        .ok_or_else(|| KitError::Plan(format!("cargo could not build {name}, see above")))?;
    built.insert((name, profile), path.clone());
    Ok(path)
}

/// The cargo that runs this process, at the root of the workspace.
///
/// Cargo describes the running package in environment variables. They are removed: build scripts
/// that watch them would run again, and half of the libraries would be rebuilt.
pub fn cargo() -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(crate::workspace::root());
    for (name, _) in std::env::vars_os() {
        let text = name.to_string_lossy();
        let package = ["CARGO_PKG_", "CARGO_MANIFEST_", "CARGO_BIN_", "CARGO_CRATE_"];
        if package.iter().any(|prefix| text.starts_with(prefix)) || text == "CARGO_PRIMARY_PACKAGE"
        {
            command.env_remove(&name);
        }
    }
    command
}
