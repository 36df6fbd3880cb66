//! Joined pods in every output, and nothing else of the objects in any.

use std::fs;

use nats_hindsight_tests::bundles::sorted_entries;

use super::{CASES, case, has};
use crate::logs::run;

#[test]
fn no_output_has_a_secret_or_a_foreign_workload() {
    let formats = ["json", "html", "markdown", "csv", "sarif", "junit", "prometheus"];
    let others: [&[&str]; 8] = [
        &["analyze", "--full"],
        &["inspect"],
        &["inspect", "--format", "json"],
        &["timeline"],
        &["timeline", "--format", "json"],
        &["advise"],
        &["show", "servers", "--format", "json"],
        &["show", "services", "--format", "csv"],
    ];
    let commands = formats.map(|format| vec!["analyze", "--format", format]);
    for name in CASES {
        let mut all = String::new();
        for command in commands.iter().map(Vec::as_slice).chain(others) {
            let ran = run(case(name), &[command, &["."]].concat());
            assert!(ran.code < 2, "{command:?}: {ran:?}");
            all += &(ran.stdout + &ran.stderr);
        }
        let out = tempfile::tempdir().unwrap();
        let ran = run(
            case(name),
            &["export", ".", "--format", "csv", "--out", out.path().to_str().unwrap()],
        );
        assert_eq!(ran.code, 0, "{ran:?}");
        all.extend(
            sorted_entries(out.path()).into_iter().map(|file| fs::read_to_string(file).unwrap()),
        );
        has(
            &fs::read_to_string(out.path().join("pods.csv")).unwrap(),
            &["messaging/nats-1", "node-b"],
        );
        for secret in ["PLANTED", "UExBTlRFRC", "payroll", "finance", "staging"] {
            assert!(!all.contains(secret), "{name}: {secret}");
        }
    }
}

#[test]
fn tables_and_the_timeline_have_the_pods() {
    let printed = |command: &[&str]| run(case("server_oom_killed"), command).stdout;
    let pod = ["messaging/nats-1", "node-b", "nats:2.14.6-alpine"];
    has(&printed(&["show", "servers", ".", "--format", "csv"]), &pod);
    has(&printed(&["analyze", ".", "--format", "html"]), &pod);
    has(
        &printed(&["show", "services", ".", "--format", "csv"]),
        &["shop/billing-", "billing:2.0.1"],
    );
    has(&printed(&["timeline", "."]), &["messaging/nats-1", "OOMKilled"]);
    has(
        &printed(&["inspect", "."]),
        &["missing StatefulSet", "runs in pod messaging/nats-1: proven"],
    );
}
