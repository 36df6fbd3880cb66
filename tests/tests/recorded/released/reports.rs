//! Reports of every released version still work as baselines.

use std::collections::BTreeSet;
use std::fs::{self, File};

use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::released::{self, text};
use serde_json::Value;

use super::{all, analyze, files_in};

fn identity(entry: &Value) -> String {
    format!("{} {}", entry["code"], entry["subject"])
}

fn open_findings(report: &Value) -> BTreeSet<String> {
    all(report, "findings").filter(|finding| finding["closed"].is_null()).map(identity).collect()
}

/// Each report is named after the recording in `fixtures/` that it is about.
#[test]
fn every_open_finding_of_a_stored_report_is_matched() {
    let folder = tempfile::tempdir().unwrap();
    let baseline = folder.path().join("baseline.json");
    let mut versions = BTreeSet::new();
    for path in files_in("reports") {
        let bytes = zstd::decode_all(File::open(&path).unwrap()).unwrap();
        let stored: Value = serde_json::from_slice(&bytes).unwrap();
        fs::write(&baseline, bytes).unwrap();
        let name = path.file_name().unwrap().to_str().unwrap().trim_end_matches(".json.zst");
        let report = analyze(&[&fixtures().join(name), &"--baseline", &baseline]);

        let known = open_findings(&stored);
        assert!(!known.is_empty(), "{} has nothing to match", path.display());
        let matched =
            all(&report, "exceptions").filter(|exception| exception["kind"] == "baseline");
        assert_eq!(matched.map(identity).collect::<BTreeSet<_>>(), known, "{}", path.display());
        let reported_again = &open_findings(&report) & &known;
        assert!(reported_again.is_empty(), "{}: {reported_again:?}", path.display());
        versions.insert(text(&stored["version"]).to_owned());
    }
    assert!(["1.0", "1.1", "1.2"].iter().all(|one| versions.contains(*one)), "{versions:?}");
}

#[test]
fn a_saved_report_is_shown_again_with_all_its_findings() {
    for path in released::stored("saved-report.json.zst").unwrap() {
        let bytes = zstd::decode_all(File::open(&path).unwrap()).unwrap();
        let stored: Value = serde_json::from_slice(&bytes).unwrap();
        assert!(all(&stored, "findings").count() > 0);
        let mut shown = analyze(&[&path]);
        // Report 1.3 added these. Everything else is as it was stored.
        for system in shown["systems"].as_array_mut().unwrap() {
            let system = system.as_object_mut().unwrap();
            assert_eq!(system.remove("sources").unwrap()[0]["name"], "epochs");
            assert!(system.remove("diagnosis").unwrap()["root"].is_null());
        }
        assert_eq!(shown["systems"], stored["systems"], "{}", path.display());
    }
}
