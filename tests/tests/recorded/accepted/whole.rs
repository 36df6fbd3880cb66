//! A few whole reports, printed by the real binary. The list of their checks is fixed, so that a
//! new check does not change them.

use assert_cmd::Command;
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::schema;
use nats_hindsight_tests::verdicts::{SCALED, TESTED_IN_CODE, as_arguments};

use super::{accepted, assert_accepted};

/// The recordings, and in which formats their reports are accepted:
///
/// - `healthy`: nothing is wrong;
/// - `hung-server`: much is unknown, findings open and close;
/// - `rolling-upgrade`: one story along the sequence;
/// - `clean-stop`: events that servers publish;
/// - `hostile-names`: long tables, and names that are escaped and cut.
const REPORTS: [(&str, &[&str]); 5] = [
    ("healthy", &["text", "json"]),
    ("hung-server", &["text", "json"]),
    ("rolling-upgrade", &["text", "json"]),
    ("clean-stop", &["text", "json"]),
    ("hostile-names", &["text"]),
];

/// The binary, at the root of the workspace.
fn hindsight() -> Command {
    let mut command = Command::new(nats_hindsight_testkit::hindsight().unwrap());
    command.current_dir(fixtures().join(".."));
    command
}

fn report(scenario: &str, format: &str) -> String {
    let run = hindsight()
        .args(["analyze", &format!("fixtures/{scenario}"), "--format", format])
        .args(["--full", "--fail-on", "never"])
        .args(TESTED_IN_CODE.iter().flat_map(|code| ["--check", code]))
        .args(as_arguments(SCALED))
        .assert()
        .success();
    let printed = String::from_utf8(run.get_output().stdout.clone()).unwrap();
    if format == "json" {
        schema::parse(schema::REPORT, &printed);
    }
    printed
}

#[test]
fn whole_reports_are_as_accepted() {
    let all = REPORTS.iter().flat_map(|(name, formats)| formats.iter().map(move |f| (name, f)));
    let texts: Vec<(String, String)> =
        all.map(|(name, format)| (format!("{name}.{format}"), report(name, format))).collect();
    assert_accepted(&accepted(), &texts);
}
