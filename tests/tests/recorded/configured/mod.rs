//! The configuration of servers as an input. All files here are composed.

mod beside_logs;
mod copies;
mod lines;
mod one_server;
mod several;
mod tables;
mod upgrade;

use serde_json::Value;
use tempfile::TempDir;

use crate::cli_commands::support::Ran;
use crate::logs;

/// A folder with these files.
fn ticket(files: &[(&str, &str)]) -> TempDir {
    logs::folder(files.iter().copied())
}

/// Runs a command line in that folder.
fn run(ticket: &TempDir, line: &str) -> Ran {
    logs::run(ticket, &line.split(' ').collect::<Vec<_>>())
}

/// The findings of `analyze` with these arguments, in all systems.
fn findings(ticket: &TempDir, arguments: &str) -> Vec<Value> {
    let ran = run(ticket, &format!("analyze --format json {arguments}"));
    let report: Value = serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{ran:?}"));
    report["systems"]
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|it| it["findings"].as_array().unwrap().clone())
        .collect()
}

/// The kinds of the findings of one check in these files, in order.
fn kinds(code: &str, files: &[(&str, &str)]) -> Vec<String> {
    let found = findings(&ticket(files), ".").into_iter().filter(|it| it["code"] == code);
    let mut kinds: Vec<_> =
        found.map(|it| it["details"]["kind"].as_str().unwrap().to_owned()).collect();
    kinds.sort();
    kinds
}
