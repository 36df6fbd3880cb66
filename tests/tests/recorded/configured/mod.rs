//! The configuration of servers as an input. All files here are composed.

mod copies;
mod one_server;
mod several;
mod tables;
mod upgrade;

mod lines;

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::cli_commands::support::{Ran, command};

/// A folder with these files.
fn ticket(files: &[(&str, &str)]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
    folder
}

/// Runs a command line in that folder.
fn run(ticket: &TempDir, line: &str) -> Ran {
    let output = command(&[]).args(line.split(' ')).current_dir(ticket).output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    Ran {
        code: output.status.code().unwrap(),
        stdout: text(output.stdout),
        stderr: text(output.stderr),
    }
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
