//! Folders with harmful files.

use std::os::unix::fs::symlink;
use std::process::Command;

use crate::hostile::support::{Folder, run};

#[test]
fn a_fifo_among_the_files_is_skipped() {
    let folder = Folder::new();
    let fifo = folder.path().join("pipe.ndjson.zst");
    assert!(Command::new("mkfifo").arg(&fifo).status().unwrap().success());
    let results = folder.results();
    assert_eq!((results.code, results.problems("pipe")), (0, Vec::new()));
}

#[test]
fn circular_links_and_links_to_devices_are_skipped() {
    let folder = Folder::new();
    let path = |name: &str| folder.path().join(name);
    symlink(folder.path(), path("loop")).unwrap();
    symlink(folder.path(), path("loop.ndjson.zst")).unwrap();
    symlink("self.ndjson.zst", path("self.ndjson.zst")).unwrap();
    symlink("/dev/zero", path("zero.ndjson.zst")).unwrap();
    let results = folder.results();
    let problems = results.report["problems"].as_array().unwrap();
    assert_eq!(
        (results.code, problems.len(), results.problems("self.ndjson.zst").len()),
        (0, 1, 1)
    );
    let inputs = results.report["inputs"].as_array().unwrap();
    assert_eq!(inputs.iter().filter(|input| input["state"] == "read").count(), 1);
}

#[test]
fn an_endless_input_is_refused() {
    let ran = run(&[&"analyze", &"/dev/zero", &"--limit", &"stdin_held=1000000"]);
    assert_eq!((ran.code, ran.stdout.as_str()), (3, ""));
    assert!(ran.stderr.contains("stdin_held"), "{}", ran.stderr);
    // An input within the limit but too large for the memory ends as well.
    let ran = run(&[&"analyze", &"/dev/zero"]);
    assert_eq!((ran.code, ran.stdout.as_str()), (3, ""));
    assert!(ran.stderr.contains("cannot read /dev/zero"), "{}", ran.stderr);
}

#[test]
fn ten_thousand_foreign_files_are_each_reported() {
    let mut folder = Folder::new();
    for n in 0..10_000 {
        folder = folder.with(&format!("{n}.ndjson.zst"), format!("rubbish {n}").as_bytes());
    }
    let results = folder.results();
    let problems = results.report["problems"].as_array().unwrap();
    assert!(problems.iter().all(|problem| problem["kind"] == "input_foreign"));
    assert_eq!((results.code, problems.len()), (0, 10_000));
}

#[test]
fn control_characters_in_file_names_are_escaped() {
    let folder = Folder::new().with("\u{1b}[2J\n\u{202e}x.ndjson.zst", b"rubbish");
    let results = folder.results();
    assert_eq!((results.code, results.report["problems"].as_array().unwrap().len()), (0, 1));
    let text = run(&[&"analyze", &folder.path()]).stdout;
    assert!(text.contains("x.ndjson.zst"), "{text}");
    assert!(!text.contains(|c: char| c != '\n' && (c.is_control() || c == '\u{202e}')), "{text:?}");
}
