//! Questions to real recordings: in one process, from an object store, and on a cluster of real
//! processes.

#![expect(clippy::unwrap_used, reason = "a test that cannot go on fails")]

mod addresses;
mod cluster;
mod deploying;
mod formats;
mod out;
mod questions;
mod released;
mod selection;
mod store;
mod tickets;

use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Output};

use nats_hindsight_testkit::workspace_root;
use tempfile::TempDir;

/// The program.
fn query() -> Command {
    Command::new(env!("CARGO_BIN_EXE_hindsight-query"))
}

/// Runs it with these arguments.
fn run(arguments: &[&str]) -> Output {
    query().args(arguments).output().unwrap()
}

/// What it prints if it succeeds.
fn answer(arguments: &[&str]) -> String {
    let output = run(arguments);
    assert!(output.status.success(), "{arguments:?}: {}", said(&output));
    String::from_utf8(output.stdout).unwrap()
}

fn said(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

fn fixture(name: &str) -> String {
    workspace_root().join("fixtures").join(name).to_str().unwrap().to_owned()
}

/// The names of all recordings of one system.
fn scenarios() -> Vec<String> {
    let entries = std::fs::read_dir(workspace_root().join("fixtures")).unwrap();
    let has_snapshots = |path: &Path| {
        std::fs::read_dir(path).is_ok_and(|files| {
            files.flatten().any(|file| file.file_name().to_string_lossy().ends_with(".ndjson.zst"))
        })
    };
    let folders = entries.flatten().filter(|entry| has_snapshots(&entry.path()));
    let mut names: Vec<String> =
        folders.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

/// A folder in which every recording is that of a system of its own, this many times.
fn fleet(times: usize) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for time in 0..times {
        for name in scenarios() {
            let system = if time == 0 { name.clone() } else { format!("{name}-{time}") };
            symlink(fixture(&name), folder.path().join(format!("system={system}"))).unwrap();
        }
    }
    folder
}
