//! What real servers log. The wording changes between releases, so a new pin must not bring warnings that the catalogue lacks.

use std::path::Path;
use std::process::Command;

use nats_hindsight_testkit::{
    System, V2_10, V2_11, V2_12, V2_14, V2_15, VERSIONS, hindsight, scenario,
};
use serde_json::{Value, json};

const SERVERS: [&str; 3] = ["a1", "a2", "a3"];

/// The only system of a report on these folders.
fn analyzed(folders: &[&Path]) -> Value {
    let mut analyze = Command::new(hindsight().unwrap());
    let output = analyze.args(["analyze", "--format", "json"]).args(folders).output().unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(report["systems"].as_array().unwrap().len(), 1);
    report["systems"][0].clone()
}

fn started(version: &str) -> System {
    let system = System::builder().cluster("A", &SERVERS, version).jetstream().start().unwrap();
    let mut client = system.client("a1", "APP").unwrap();
    client
        .add_stream(&json!({ "name": "ORDERS", "subjects": ["orders"], "num_replicas": 3 }))
        .unwrap();
    client
        .add_consumer("ORDERS", &json!({ "durable_name": "c", "ack_policy": "explicit" }))
        .unwrap();
    client.flood("orders", "x", 10).unwrap();
    system
}

/// Returns the codes of the findings, which are all info.
fn assert_healthy(system: &System) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    system.save_logs(folder.path()).unwrap();
    let report = analyzed(&[folder.path()]);
    assert_eq!(report["logs"].as_array().unwrap().len(), SERVERS.len());
    let unknown = report["unknown_lines"].as_array().cloned().unwrap_or_default();
    assert!(unknown.is_empty(), "add these to the catalogue: {unknown:#?}");
    let findings = report["findings"].as_array().unwrap();
    assert!(findings.iter().all(|it| it["worst_severity"] == "info"), "{findings:#?}");
    findings.iter().map(|it| it["code"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn a_healthy_start_of_each_release_logs_only_known_warnings() {
    for version in VERSIONS {
        // The older releases have advisories and are out of support, which their banners show.
        let expected: &[&str] =
            if [V2_14, V2_15].contains(&version) { &[] } else { &["HINT_029", "HINT_030"] };
        assert_eq!(assert_healthy(&started(version)), expected, "{version}");
    }
}

fn upgrade(from: &str, to: &str) {
    let mut system = started(from);
    for server in SERVERS {
        system.lame_duck(server).unwrap();
        system.wait_left(server).unwrap();
        system.restart_as(server, to).unwrap();
        system.wait_ready().unwrap();
    }
    assert!(assert_healthy(&system).contains(&"SERVER_002".to_owned()));
}

#[test]
fn an_upgrade_to_2_11_logs_only_known_warnings() {
    upgrade(V2_10, V2_11);
}

#[test]
fn an_upgrade_to_2_12_logs_only_known_warnings() {
    upgrade(V2_11, V2_12);
}

#[test]
fn an_upgrade_to_2_14_logs_only_known_warnings() {
    upgrade(V2_12, V2_14);
}

#[test]
fn an_upgrade_to_2_15_logs_only_known_warnings() {
    upgrade(V2_14, V2_15);
}

#[test]
fn the_recorder_keeps_logs_that_join_its_epochs() {
    let fixtures = tempfile::tempdir().unwrap();
    let scenario = scenario::find("jetstream").unwrap();
    let recording = scenario::record(scenario, &hindsight().unwrap(), fixtures.path()).unwrap();
    let report = analyzed(&[&recording.folder, &fixtures.path().join("logs/of-jetstream")]);
    let logs = report["logs"].as_array().unwrap();
    assert_eq!(logs.len(), recording.provenance.epochs[0].servers.len());
    assert!(logs.iter().all(|log| log["offset_by"] == "start"), "{logs:#?}");
}
