//! Prometheus history as an input.

mod forms;
mod history;
mod outputs;
mod traps;

use std::path::PathBuf;

use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

use crate::logs::{codes, listed, report, run};

const CASES: [&str; 7] = [
    "exporter-down",
    "ha-pair-healthy",
    "half-upgrade",
    "quorum-lost",
    "server-killed",
    "storage-full",
    "worker-stopped",
];

fn case(name: &str) -> PathBuf {
    fixtures().join("metrics").join(name)
}

/// The codes of the warnings and critical findings.
fn alarms(report: &Value) -> String {
    codes(report).split(' ').filter(|code| !code.starts_with('-')).collect::<Vec<_>>().join(" ")
}

/// The servers that are reported as lost.
fn lost(report: &Value) -> Vec<&str> {
    let found = listed(report, "findings").filter(|it| it["code"] == "HINT_001");
    found.map(|it| it["subject"]["server"].as_str().unwrap()).collect()
}

#[test]
fn the_first_screen_of_each_history() {
    let screens =
        CASES.map(|name| format!("## {name}\n{}", run(case(name), &["analyze", "."]).stdout));
    insta::assert_snapshot!("first_screens", screens.join("\n"));
}

#[test]
fn no_check_fails_and_threads_make_no_difference() {
    for name in CASES {
        let one = report(case(name), &["--threads", "1"]);
        assert!(listed(&one, "unknowns").all(|it| it["reason"] != "check_failed"), "{name}");
        assert!(one == report(case(name), &["--threads", "4"]), "{name}");
    }
}
