//! With logs and Kubernetes objects, the table `findings` has what `hindsight analyze` reports.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use nats_hindsight_testkit::hindsight;
use serde_json::{Value, json};

use crate::store::Store;
use crate::{answer, fixture, query, run, said};

const ALL: &str = "SELECT * FROM findings";

fn described(finding: &Value, began: &Value) -> String {
    let columns = ["id", "code", "subject", "severity", "worst_severity", "explained_by"];
    let began = began.as_str().map(|time| time.parse::<jiff::Timestamp>().unwrap());
    json!([columns.map(|column| &finding[column]), began]).to_string()
}

fn analyzed(arguments: &[&str]) -> BTreeSet<String> {
    let output = Command::new(hindsight().unwrap())
        .args(["analyze", "--format", "json"])
        .args(arguments)
        .output()
        .unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let systems = report["systems"].as_array().unwrap().iter();
    let findings = systems.flat_map(|system| system["findings"].as_array().unwrap());
    findings.map(|it| described(it, &it["opened"]["at"])).collect()
}

fn rows(jsonl: &str) -> BTreeSet<String> {
    let rows = jsonl.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    rows.map(|it| described(&it, &it["opened_at"])).collect()
}

fn agreed(arguments: &[&str]) -> BTreeSet<String> {
    let queried = rows(&answer(&[arguments, &["--format", "jsonl", ALL]].concat()));
    assert_eq!(queried, analyzed(arguments), "{arguments:?}");
    queried
}

#[test]
fn findings_agree_with_analyze() {
    let tickets = ["logs", "metrics", "platform"]
        .into_iter()
        .flat_map(|it| fs::read_dir(fixture(it)).unwrap());
    let folders = tickets.map(|entry| entry.unwrap().path()).filter(|path| path.is_dir());
    assert!(folders.map(|path| agreed(&[path.to_str().unwrap()]).len()).sum::<usize>() > 90);
    assert_eq!(agreed(&[&fixture("field/volume-not-attached")]).len(), 1, "objects alone");
}

#[test]
fn a_range_selects_findings_by_their_exact_times() {
    let ticket = fixture("logs/four-upgrades");
    let selected = ["--from", "--to"].map(|bound| agreed(&[&ticket, bound, "30s"]));
    assert_ne!(selected[0], selected[1]);
}

#[test]
fn a_condition_on_the_code_adds_no_finding() {
    let question = "SELECT code FROM findings WHERE code = 'PLATFORM_002'";
    let ticket = fixture("platform/server_oom_killed");
    assert_eq!(
        answer(&[&ticket, "--format", "jsonl", question]),
        "",
        "SERVER_008 reports the kill"
    );
}

#[test]
fn a_log_zone_moves_the_findings() {
    let ticket = fixture("logs/client-faults");
    for zone in ["-05:00", "s1=Asia/Kolkata"] {
        assert!(agreed(&[&ticket, "--log-zone", zone]).is_disjoint(&analyzed(&[&ticket])));
    }
    let output = run(&[&ticket, "--log-zone", "Mars", ALL]);
    assert!(output.status.code() == Some(2) && said(&output).contains("`Mars` is no time zone"));
}

#[test]
fn rotated_logs_stay_together_in_an_object_store() {
    let (store, ticket) = (Store::start(), fixture("logs/reload-rotated"));
    fs::create_dir(store.bucket().join("ticket")).unwrap();
    for file in fs::read_dir(&ticket).unwrap().flatten() {
        fs::copy(file.path(), store.bucket().join("ticket").join(file.file_name())).unwrap();
    }
    let arguments = ["s3://acme/ticket", "--format", "jsonl", ALL];
    let output = store.known_to(&mut query()).args(arguments).output().unwrap();
    assert_eq!(rows(&String::from_utf8_lossy(&output.stdout)), analyzed(&[&ticket]));
}
