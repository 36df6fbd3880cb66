//! `--target-release`. The cases of `UPGRADE_001` to `UPGRADE_005` show the kinds of findings.

use nats_hindsight_tests::recording::fixtures;

use super::{findings, run, ticket};
use crate::logs::report;

const FILE: (&str, &str) = ("nats.conf", "server_name: s1\nport: 4222\nwrite_timeout: retry\n");

#[test]
fn the_first_line_is_the_answer() {
    let files = ticket(&[FILE]);
    for (target, code, start) in [
        ("v2.12.1", 1, "Not ready for 2.12.1."),
        ("2.10", 1, "Not ready for 2.10.29."),
        ("latest", 0, "Nothing in the input blocks the move to 2."),
        ("9.1", 1, "Cannot tell whether 9.1.0 is safe"),
    ] {
        let ran = run(&files, &format!("analyze . --target-release {target}"));
        assert!(ran.code == code && ran.stdout.starts_with(start), "{ran:?}");
    }
}

#[test]
fn a_wrong_target_and_a_saved_report_are_refused() {
    let saved = run(&ticket(&[FILE]), "analyze . --format json").stdout;
    let files = ticket(&[FILE, ("report.json", &saved)]);
    for (line, words) in [
        ("analyze nats.conf --target-release 2", "such as 2.12.3"),
        ("advise nats.conf --target-release 2.13", "2.13 is not a known release line"),
        ("analyze report.json --target-release 2.14", "is a saved report"),
    ] {
        let ran = run(&files, line);
        assert!(ran.code == 2 && ran.stderr.contains(words), "{ran:?}");
    }
}

#[test]
fn advise_lists_what_blocks_the_move() {
    let ran = run(&ticket(&[FILE]), "advise . --target-release 2.12.1");
    assert!(
        ran.stdout.contains("Not ready for 2.12.1.") && ran.stdout.contains("nats.conf:3"),
        "{ran:?}"
    );
}

#[test]
fn older_release_data_keeps_the_facts_on_settings() {
    let data = "date = '2025-11-01'\n[[line]]\nsince = '2025-09-22'\nlatest = '2.12.1'\n";
    let found = findings(
        &ticket(&[FILE, ("old.toml", data)]),
        "nats.conf --releases old.toml --target-release latest",
    );
    assert!(found.iter().any(|it| it["details"]["kind"] == "unknown_key"), "{found:?}");
}

#[test]
fn an_image_below_the_floor_has_no_way_back() {
    let files = ticket(&[(
        "compose.yaml",
        "services:\n  nats:\n    image: nats:2.11.3\n    command: -js\n",
    )]);
    let found = findings(&files, ". --target-release 2.12");
    assert!(found.iter().any(|it| it["details"]["kind"] == "no_rollback"), "{found:?}");
}

#[test]
fn a_recording_without_files_is_no_all_clear() {
    let report = report(fixtures().join("healthy"), &["--target-release", "2.15"]);
    let system = &report["systems"][0];
    assert_eq!(system["diagnosis"]["upgrade"]["answer"], "unknown");
    assert!(system["headline"]["not_seen"].to_string().contains("whole configuration"));
}

#[test]
fn pods_give_the_release_of_their_image() {
    let pods =
        std::fs::read_to_string(fixtures().join("platform/healthy/kubectl-get.json")).unwrap();
    let report = report(ticket(&[("pods.json", &pods)]), &["--target-release", "2.10"]);
    assert!(report["systems"][0]["findings"].to_string().contains("below_floor"));
}

#[test]
fn the_own_version_of_an_image_is_no_release() {
    let files = ticket(&[(
        "compose.yaml",
        "services:\n  a:\n    image: acme/nats:1.0.3\n    command: -js\n",
    )]);
    let found = findings(&files, ". --target-release latest");
    assert!(found.iter().all(|it| it["code"] != "UPGRADE_002"), "{found:?}");
}

#[test]
fn a_step_names_all_servers_that_it_is_meant_for() {
    let ran = crate::logs::run(
        fixtures().join("clients"),
        &["analyze", ".", "--target-release", "2.12.1"],
    );
    assert!(ran.stdout.contains("a1, a2 and a3, prefer 2."), "{ran:?}");
}
