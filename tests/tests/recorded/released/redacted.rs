//! Redacted copies of every release open, and their keys and maps keep working.

use std::collections::BTreeSet;
use std::fs;

use nats_hindsight_tests::released::{self, REDACTED_TICKET};
use serde_json::{Value, json};

use super::{all, analyze, this_build};

fn findings(report: &Value) -> BTreeSet<String> {
    let line = |one: &Value| format!("{} {} {}", one["code"], one["subject"], one["severity"]);
    all(report, "findings").map(line).collect()
}

#[test]
fn a_stored_copy_with_its_map_gives_the_findings_of_the_original() {
    let original = findings(&analyze(&[&REDACTED_TICKET]));
    for folder in released::stored("redacted").unwrap() {
        let copy = folder.join("copy");
        assert_ne!(findings(&analyze(&[&copy])), original);
        let restored = analyze(&[&copy, &"--names", &folder.join("names.json")]);
        assert_eq!(restored["problems"], json!([]));
        assert_eq!(findings(&restored), original);
    }
}

#[test]
fn a_stored_key_gives_the_same_pseudonyms_and_extends_its_map() {
    for folder in released::stored("redacted").unwrap() {
        let scratch = tempfile::tempdir().unwrap();
        let (copy, map) = (scratch.path().join("copy"), scratch.path().join("names.json"));
        fs::copy(folder.join("names.json"), &map).unwrap();
        let mut redact = this_build().command(&[&"redact", &REDACTED_TICKET, &"--out", &copy]);
        redact.arg("--key").arg(folder.join("redact.key")).arg("--map").arg(&map);
        let output = redact.output().unwrap();
        assert!(output.status.success(), "{output:?}");

        let stored = folder.join("copy");
        assert_eq!(findings(&analyze(&[&copy])), findings(&analyze(&[&stored])));
        let restored = analyze(&[&stored, &"--names", &map]);
        assert_eq!(findings(&restored), findings(&analyze(&[&REDACTED_TICKET])));
    }
}
