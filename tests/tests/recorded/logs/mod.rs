//! Server logs, alone and beside epochs, through the real binary. `fixtures/logs/README.md` describes the recordings.

mod clocks;
mod damaged;
mod embedded;
mod harmless;
mod lines;
mod messages;
mod outputs;
mod stacks;
mod stories;
mod wrappers;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;
use tempfile::TempDir;

use crate::cli_commands::support::{Ran, command};

fn case(name: &str) -> PathBuf {
    fixtures().join("logs").join(name)
}

fn cases() -> Vec<PathBuf> {
    sorted_entries(&fixtures().join("logs")).into_iter().filter(|path| path.is_dir()).collect()
}

fn name_of(path: &Path) -> String {
    path.file_name().unwrap().to_string_lossy().into_owned()
}

/// The logs of a case by the names of their servers.
pub(crate) fn logs_of(name: &str) -> BTreeMap<String, String> {
    let files = sorted_entries(&case(name));
    let log = |path: &PathBuf| {
        Some((name_of(path).strip_suffix(".log")?.to_owned(), fs::read_to_string(path).unwrap()))
    };
    files.iter().filter_map(log).collect()
}

pub(crate) fn folder<N: AsRef<Path>, B: AsRef<[u8]>>(
    files: impl IntoIterator<Item = (N, B)>,
) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, bytes) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, bytes).unwrap();
    }
    folder
}

/// Runs the binary in a folder, so that no output has its path.
pub(crate) fn run(folder: impl AsRef<Path>, args: &[&str]) -> Ran {
    let output =
        command(&[]).args(args).current_dir(&folder).env("COLUMNS", "80").output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    Ran {
        code: output.status.code().unwrap(),
        stdout: text(output.stdout),
        stderr: text(output.stderr),
    }
}

pub(crate) fn report(folder: impl AsRef<Path>, args: &[&str]) -> Value {
    let ran = run(folder, &[&["analyze", ".", "--format", "json"], args].concat());
    assert!(ran.code < 2, "{ran:?}");
    ran.report()
}

/// The entries of one list of all systems.
pub(crate) fn listed<'a>(report: &'a Value, list: &'a str) -> impl Iterator<Item = &'a Value> {
    let systems = report["systems"].as_array().unwrap().iter();
    systems.flat_map(move |system| system[list].as_array().into_iter().flatten())
}

/// The codes of the findings, with `-` before those that are only info.
pub(crate) fn codes(report: &Value) -> String {
    let code = |finding: &Value| {
        let mark = if finding["worst_severity"] == "info" { "-" } else { "" };
        format!("{mark}{}", finding["code"].as_str().unwrap())
    };
    let codes: BTreeSet<String> = listed(report, "findings").map(code).collect();
    codes.into_iter().collect::<Vec<_>>().join(" ")
}

/// The only finding of a check.
pub(crate) fn finding<'a>(report: &'a Value, code: &str) -> &'a Value {
    let all: Vec<&Value> = listed(report, "findings").filter(|it| it["code"] == code).collect();
    assert_eq!(all.len(), 1, "{code} in {}", codes(report));
    all[0]
}

/// A log of the server `s1` that starts at noon. Each line is the seconds since then, a level and a message.
pub(crate) fn composed(lines: &[(u32, &str)]) -> String {
    let banner = [
        "[INF] Starting nats-server",
        "[INF]   Version:  2.14.6",
        "[INF]   Name:     s1",
        "[INF]   ID:       NA",
        "[INF] Server is ready",
    ];
    let all = banner.map(|text| (0, text)).into_iter().chain(lines.iter().copied()).zip(0..);
    let line = |((at, text), order): ((u32, &str), u32)| {
        format!(
            "[7] 2026/06/01 {}:{:02}:{:02}.{order:06} {text}\n",
            12 + at / 3600,
            at / 60 % 60,
            at % 60
        )
    };
    all.map(line).collect()
}
