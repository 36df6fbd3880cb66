//! The two promises, held against what each release left in `tests/released`: programs keep
//! working, and stored files open whole. `released_api.rs` does the same for the Rust API.

mod config;
mod interface;
mod redacted;
mod reports;
mod snapshots;

use std::ffi::OsStr;
use std::path::PathBuf;

use nats_hindsight_testkit::{hindsight, workspace_root};
use nats_hindsight_tests::released::{self, Build, entries};
use nats_hindsight_tests::schema;
use serde_json::Value;

fn this_build() -> Build {
    Build { program: hindsight().unwrap(), source: workspace_root() }
}

/// The files in the folder of this name, of all releases.
fn files_in(folder: &str) -> Vec<PathBuf> {
    released::stored(folder).unwrap().iter().flat_map(|folder| entries(folder).unwrap()).collect()
}

/// The report of `analyze` with these arguments.
fn analyze(arguments: &[&dyn AsRef<OsStr>]) -> Value {
    let output =
        this_build().command(&[&"analyze", &"--format=json"]).args(arguments).output().unwrap();
    assert!(!output.stdout.is_empty(), "{output:?}");
    schema::parse(schema::REPORT, str::from_utf8(&output.stdout).unwrap())
}

/// One list, such as `findings`, of all systems in a report.
fn all<'a>(report: &'a Value, name: &'a str) -> impl Iterator<Item = &'a Value> {
    released::list(&report["systems"]).iter().flat_map(move |system| released::list(&system[name]))
}
