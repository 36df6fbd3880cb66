//! Answers appear whole or not at all, and a closed pipe changes no exit code.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use crate::{answer, fixture, query, run, said};

#[test]
fn a_file_is_replaced_only_by_a_whole_answer() {
    let folder = tempfile::tempdir().unwrap();
    let out = folder.path().join("answer.csv");
    let (recording, out) = (fixture("healthy"), out.to_str().unwrap());
    answer(&[&recording, "SELECT count(*) FROM epochs", "--out", out]);
    let before = fs::read(out).unwrap();
    assert!(!before.is_empty());
    assert_eq!(fs::metadata(out).unwrap().permissions().mode() & 0o777, 0o600);
    let failed = run(&[&recording, "SELECT 1; SELECT nothing FROM epochs", "--out", out]);
    assert_eq!(failed.status.code(), Some(2));
    assert_eq!(fs::read(out).unwrap(), before);
    assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
}

#[test]
fn an_input_is_never_overwritten() {
    let folder = tempfile::tempdir().unwrap();
    let snapshots = fs::read_dir(fixture("healthy")).unwrap().map(|file| file.unwrap().path());
    let snapshot = snapshots.filter(|path| path.extension().is_some_and(|end| end == "zst")).min();
    fs::copy(snapshot.unwrap(), folder.path().join("0.ndjson.zst")).unwrap();
    fs::write(folder.path().join("q.sql"), "SELECT count(*) FROM epochs").unwrap();
    fs::write(folder.path().join("c.toml"), "# nothing").unwrap();
    for out in ["0.ndjson.zst", "q.sql", "c.toml"] {
        let before = fs::read(folder.path().join(out)).unwrap();
        let args = [".", "--file", "q.sql", "--config", "c.toml", "--out", out];
        let output = query().args(args).current_dir(folder.path()).output().unwrap();
        assert!(said(&output).contains("never overwritten"), "{out}: {}", said(&output));
        assert_eq!(fs::read(folder.path().join(out)).unwrap(), before);
    }
}

#[test]
fn missing_coverage_fails_a_pipeline_whose_reader_has_left() {
    let (reader, writer) = std::io::pipe().unwrap();
    drop(reader);
    let args = [&fixture("hung-server"), "SELECT * FROM servers", "--require-coverage"];
    let output = query().args(args).stdout(writer).output().unwrap();
    assert_eq!(output.status.code(), Some(4), "{}", said(&output));
}
