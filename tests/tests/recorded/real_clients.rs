//! A healthy system with the official client libraries. `fixtures/clients/README.md` describes the recordings.

use nats_hindsight_testkit::applications::RELEASE_CHECKS;
use nats_hindsight_tests::recording::fixtures;

use crate::logs::{listed, run};

fn assert_quiet(release: &str, recording: &str, true_findings: &[&str]) {
    let folder = fixtures().join("clients").join(release);
    let mut alarms = Vec::new();
    for inputs in [&[recording][..], &["logs"], &["archive"], &[recording, "logs", "archive"]] {
        let report = run(&folder, &[&["analyze", "--format", "json"], inputs].concat()).report();
        let read = report["inputs"].as_array().unwrap();
        assert!(!read.is_empty() && read.iter().all(|input| input["state"] == "read"), "{read:?}");
        for finding in listed(&report, "findings") {
            let code = finding["code"].as_str().unwrap();
            if finding["worst_severity"] != "info" && !true_findings.contains(&code) {
                alarms.push(format!("{inputs:?} {code}: {}", finding["summary"]));
            }
        }
    }
    assert!(alarms.is_empty(), "{}", alarms.join("\n"));
}

#[test]
fn a_current_release_has_no_warning() {
    assert_quiet("2.15.1", "full", &[]);
}

#[test]
fn an_old_release_has_warnings_only_about_itself() {
    assert_quiet("2.10.25", "standard", &RELEASE_CHECKS);
}
