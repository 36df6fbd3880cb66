//! `collect --prometheus` against a mock of the query API.

mod access;
mod slices;
mod store;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use crate::recorder::{Recorder, Run};

/// The three hours that the tests fetch.
const RANGE: [&str; 4] = ["--from", "2026-01-01T00:00Z", "--to", "2026-01-01T02:59Z"];
const START: i64 = 1_767_225_600;

/// A working folder, with the output in `history`.
struct Desk(TempDir);

impl Desk {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn command(&self, url: &str) -> Command {
        let arguments = ["--prometheus", url, "--match", r#"{team!="zebra"}"#, "--out", "history"];
        let mut command = Recorder::bare(&arguments).unwrap();
        command.args(RANGE).current_dir(self.0.path());
        command
    }

    /// Fetches, expects an exit code, and returns what was printed.
    #[track_caller]
    fn fetch(&self, url: &str, more: &[&str], code: i32) -> String {
        let run = Run::from(self.command(url).args(more).output().unwrap());
        assert_eq!(run.code, Some(code), "{}", run.stderr);
        run.stderr
    }

    fn hindsight(&self, arguments: &[&str]) -> Vec<u8> {
        let mut command = Command::new(nats_hindsight_testkit::hindsight().unwrap());
        let output = command.args(arguments).current_dir(self.0.path()).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    }

    /// The headline of a folder, as JSON.
    fn headline(&self, folder: &str) -> String {
        let report = self.hindsight(&["analyze", folder, "--format", "json", "--fail-on", "never"]);
        serde_json::from_slice::<Value>(&report).unwrap()["systems"][0]["headline"].to_string()
    }

    /// The unpacked text of each file below a folder, by its name.
    fn files(&self, folder: &str) -> BTreeMap<String, String> {
        let mut files = BTreeMap::new();
        for entry in fs::read_dir(self.0.path().join(folder)).unwrap().map(Result::unwrap) {
            let name = entry.file_name().into_string().unwrap();
            if entry.path().is_dir() {
                files.extend(self.files(&format!("{folder}/{name}")));
            } else {
                let bytes = fs::read(entry.path()).unwrap();
                let bytes = zstd::decode_all(&bytes[..]).unwrap_or(bytes);
                files.insert(name, String::from_utf8_lossy(&bytes).into_owned());
            }
        }
        files
    }

    /// The stored replies, oldest first.
    fn replies(&self) -> Vec<String> {
        let mut files = self.files("history");
        files.remove("captures.jsonl");
        files.into_values().collect()
    }

    /// The stored scrapes, as minutes since the start.
    fn minutes(&self) -> BTreeSet<i64> {
        let samples = self.replies().into_iter().flat_map(|reply| {
            let reply: Value = serde_json::from_str(&reply).unwrap();
            reply["data"]["result"][0]["values"].as_array().unwrap().clone()
        });
        samples.map(|sample| (sample[0].as_i64().unwrap() - START) / 60).collect()
    }
}

#[track_caller]
fn assert_says(text: &str, part: &str) {
    assert!(text.contains(part), "`{part}` is not in:\n{text}");
}
