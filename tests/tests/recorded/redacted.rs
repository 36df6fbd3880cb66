//! Redacted copies of all fixtures, through the real binary.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use nats_hindsight_redact::Map;
use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::{fixtures, scenarios};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::logs::{folder, listed, run};

/// A folder with the copy in `out`, its key and its map.
fn redacted(input: &Path) -> TempDir {
    // A key of its own for each input, and the same one in every run.
    let work = folder([(
        "key",
        format!("the key for {}", input.file_name().unwrap().display()).repeat(2),
    )]);
    let ran = run(
        &work,
        &["redact", input.to_str().unwrap(), "--out", "out", "--key", "key", "--map", "map"],
    );
    assert_eq!(ran.code, 0, "{}: {ran:?}", input.display());
    work
}

/// The exit code, whether each system was seen in full, the verdicts of each check, and what each finding is about, how severe it is, and when it began and ended.
fn findings(work: &TempDir, input: &str, restore: impl Fn(Value) -> Value) -> (i32, Vec<String>) {
    let ran = run(work, &["analyze", input, "--format", "json"]);
    let finding = |it: &Value| {
        let times = [&it["opened"]["time"], &it["closed"]["time"]];
        restore(json!([
            it["code"],
            it["subject"],
            it["worst_severity"],
            it["details"]["kind"],
            times
        ]))
        .to_string()
    };
    let report = ran.report();
    let complete = report["systems"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| it["headline"]["complete"].to_string());
    let verdicts = listed(&report, "checks").map(Value::to_string);
    let mut all: Vec<String> =
        listed(&report, "findings").map(finding).chain(complete).chain(verdicts).collect();
    all.sort();
    (ran.code, all)
}

fn keep_their_findings(inputs: impl IntoIterator<Item = PathBuf>) {
    let mut differences = Vec::new();
    for input in inputs {
        let work = redacted(&input);
        let map = Map::from_json(&fs::read(work.path().join("map")).unwrap()).unwrap();
        let names = map.restorer(str::to_owned).unwrap();
        let original = findings(&work, input.to_str().unwrap(), |it| it);
        let copy = findings(&work, "out", |it| names.json(it));
        if original != copy {
            let only = |a: &[String], b: &[String]| a.iter().find(|it| !b.contains(it)).cloned();
            let (lost, new) = (only(&original.1, &copy.1), only(&copy.1, &original.1));
            let codes = (original.0, copy.0);
            differences.push(format!("{}: {codes:?}, {lost:?} became {new:?}", input.display()));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

fn folders_in(name: &str) -> impl Iterator<Item = PathBuf> {
    sorted_entries(&fixtures().join(name)).into_iter().filter(|path| path.is_dir())
}

#[test]
fn recordings_keep_their_findings() {
    keep_their_findings(scenarios().into_iter().map(|name| fixtures().join(name)));
}

#[test]
fn tickets_keep_their_findings() {
    keep_their_findings(
        ["logs", "incidents", "platform", "bundles"].into_iter().flat_map(folders_in),
    );
}

#[test]
fn saved_replies_and_output_of_the_tool_keep_their_findings() {
    let moments = folders_in("tool").flat_map(|release| sorted_entries(&release));
    keep_their_findings(moments.filter(|it| it.is_dir()).chain(folders_in("replies")));
}

#[test]
fn the_owner_gets_the_real_names_back() {
    let work = redacted(&fixtures().join("hung-server"));
    let [hidden, named] = [&[][..], &["--names", "map"]]
        .map(|it| run(&work, &[&["analyze", "out"], it].concat()).stdout);
    assert!(!hidden.contains("billing") && hidden.contains("names are redacted"), "{hidden}");
    assert!(named.starts_with("a3 was hung or cut off, so service billing was down."), "{named}");
    assert!(run(&work, &["inspect", "out"]).stdout.contains("names are redacted"));
    fs::write(work.path().join("answer"), hidden).unwrap();
    let answer = run(&work, &["unredact", "answer", "--names", "map"]).stdout;
    assert!(answer.starts_with("a3 was hung or cut off, so service billing"), "{answer}");

    let other = redacted(&fixtures().join("healthy"));
    let ran =
        run(&other, &["analyze", "out", "--names", work.path().join("map").to_str().unwrap()]);
    assert!(ran.code == 2 && ran.stderr.contains("another key"), "{ran:?}");
    let (logs, map) = (redacted(&fixtures().join("logs/two-killed")), work.path().join("map"));
    for command in [["analyze", "out"], ["unredact", "out/redacted.json"]] {
        let ran = run(&logs, &[&command[..], &["--names", map.to_str().unwrap()]].concat());
        assert!(ran.stderr.contains("no pseudonym of this map"), "{ran:?}");
    }
}

#[test]
fn the_key_and_the_map_are_private_and_stay_outside() {
    let input = fixtures().join("healthy");
    let (work, input) = (tempfile::tempdir().unwrap(), input.to_str().unwrap());
    assert_eq!(
        run(&work, &["redact", input, "--out", "out", "--key", "key", "--map", "map"]).code,
        0
    );
    for name in ["key", "map"] {
        assert_eq!(work.path().join(name).metadata().unwrap().permissions().mode() & 0o777, 0o600);
        let ran = run(
            &work,
            &["redact", input, "--out", "new", &format!("--{name}"), "out/../new/secret"],
        );
        assert!(ran.code == 2 && !work.path().join("new").exists(), "{ran:?}");
    }
    assert_eq!(run(&work, &["redact", input, "--out", "out"]).code, 2, "nothing is replaced");
    assert_eq!(
        run(&work, &["redact", input, "--out", "again", "--key", "key", "--map", "map"]).code,
        0
    );
    let names = |out: &str| {
        sorted_entries(&work.path().join(out))
            .iter()
            .map(|it| it.file_name().unwrap().to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(names("out"), names("again"));
}

#[test]
fn a_file_that_cannot_be_read_is_left_out_and_rules_out_an_all_clear() {
    let work = folder([("acme.7z", b"7z\xbc\xaf\x27\x1c acme")]);
    let healthy = fixtures().join("healthy");
    let ran = run(&work, &["redact", "acme.7z", healthy.to_str().unwrap(), "--out", "out"]);
    assert!(ran.stdout.contains("acme.7z: a 7z archive"), "{ran:?}");
    let report = run(&work, &["analyze", "out"]).stdout;
    assert!(report.contains("1 file was not read") && !report.contains("acme"), "{report}");
    assert_eq!(run(&work, &["redact", "acme.7z", "--out", "none"]).code, 3);
    assert!(!work.path().join("none").exists());
}

#[test]
fn the_example_is_a_recording_as_it_was_made() {
    let work = tempfile::tempdir().unwrap();
    let recording = fixtures().join("hung-server");
    let example = findings(&work, "--example", |it| it);
    assert_eq!(example, (0, findings(&work, recording.to_str().unwrap(), |it| it).1));
    assert_eq!(run(&work, &["analyze", "--example", "--fail-on", "warning"]).code, 1);
}
