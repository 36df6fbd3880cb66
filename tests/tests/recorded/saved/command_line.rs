//! `hindsight analyze report.json`.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use nats_hindsight_tests::recording::fixtures;
use tempfile::TempDir;

use crate::cli_commands::support::{Ran, command, hindsight};

fn analyze(input: &Path, options: &str) -> Ran {
    let options: Vec<&str> = options.split_whitespace().collect();
    let mut all: Vec<&dyn AsRef<std::ffi::OsStr>> = vec![&"analyze", &input];
    all.extend(options.iter().map(|option| option as &dyn AsRef<std::ffi::OsStr>));
    hindsight(&all)
}

/// A recording, and its report in a folder of its own.
fn saved(scenario: &str) -> (PathBuf, PathBuf, TempDir) {
    let (recording, folder) = (fixtures().join(scenario), tempfile::tempdir().unwrap());
    let report = folder.path().join("report.json");
    hindsight(&[&"analyze", &recording, &"--out", &report]);
    (recording, report, folder)
}

#[test]
fn output_and_exit_code_are_those_of_the_recording() {
    let (recording, report, _folder) = saved("hung-server");
    let mut codes = Vec::new();
    for options in [
        "",
        "--full --fail-on-open",
        "--finding HINT_001 --system prod",
        "--format markdown --fail-on never --require-coverage",
        "--format junit --fail-on critical",
    ] {
        let (wanted, got) = (analyze(&recording, options), analyze(&report, options));
        assert_eq!(
            (got.code, &got.stdout, &got.stderr),
            (wanted.code, &wanted.stdout, &wanted.stderr)
        );
        codes.push(got.code);
    }
    assert_eq!(codes, [1, 0, 1, 4, 1]);
}

/// Only the marks of changes need the recording, and one epoch has none.
#[test]
fn the_page_is_that_of_the_recording() {
    let (recording, report, _folder) = saved("bundles/server_lost/epoch-003.zip");
    assert!(
        analyze(&report, "--format html").stdout == analyze(&recording, "--format html").stdout
    );
}

#[test]
fn a_report_may_be_reformatted_compressed_and_piped() {
    let (_, report, folder) = saved("tie");
    let sorted: serde_json::Value = serde_json::from_reader(File::open(&report).unwrap()).unwrap();
    let packed = folder.path().join("packed");
    fs::write(&packed, zstd::encode_all(format!("\u{feff}{sorted}").as_bytes(), 1).unwrap())
        .unwrap();
    let piped = command(&[&"analyze", &"-"]).stdin(File::open(&packed).unwrap()).output().unwrap();
    assert_eq!(String::from_utf8(piped.stdout).unwrap(), analyze(&report, "").stdout);
}

#[test]
fn what_needs_the_recording_is_refused() {
    let (_, report, _folder) = saved("tie");
    for options in ["--from 1m", "--at 0s", "--check HINT_001", "--set SERVER_002.recent=1h"] {
        let ran = analyze(&report, options);
        let option = options.split(' ').next().unwrap();
        assert!(
            ran.code == 2 && ran.stderr.contains(&format!("to use {option}, give the recordings")),
            "{ran:?}"
        );
    }
    let bytes = fs::read(&report).unwrap();
    assert_eq!(hindsight(&[&"analyze", &report, &"--out", &report]).code, 2, "it is an input");
    fs::write(&report, &bytes[..bytes.len() / 2]).unwrap();
    let ran = analyze(&report, "");
    assert!(ran.code == 3 && ran.stderr.contains("the report is cut off at line"), "{ran:?}");
}

#[test]
fn a_report_beside_recordings_is_skipped() {
    let (_, report, folder) = saved("tie");
    let archive = folder.path().join("healthy.zip");
    fs::copy(fixtures().join("bundles/healthy/epoch-000.zip"), &archive).unwrap();
    let (of_folder, named) =
        (analyze(folder.path(), ""), hindsight(&[&"analyze", &archive, &report]));
    assert_eq!((of_folder.code, &*of_folder.stderr), (0, ""));
    // The note on the report takes the room of the last rows.
    let story = of_folder.stdout.split("not seen").next().unwrap();
    assert!(named.code == 0 && named.stdout.starts_with(story), "{named:?}");
    assert!(named.stderr.contains("report.json is a saved report and was skipped"), "{named:?}");
}
