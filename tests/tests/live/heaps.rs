//! Causes of high memory usage on real servers. A new pin must not rename the functions that tell them apart.

use std::path::Path;
use std::process::Command;

use nats_hindsight_analyzer::report::HeapRow;
use nats_hindsight_testkit::memory::{CULPRIT, Cause, Planted};
use nats_hindsight_testkit::{V2_10, V2_12, V2_15, hindsight};
use serde_json::Value;

const CAUSES: [(Cause, &str); 5] = [
    (Cause::MessageIds, "message_ids"),
    (Cause::Subjects, "subject_index"),
    (Cause::MemoryStream, "memory_streams"),
    (Cause::SlowClient, "pending_data"),
    (Cause::Subscriptions, "subscriptions"),
];

fn assert_named(input: &Path, kind: &str) {
    let mut show = Command::new(hindsight().unwrap());
    let output = show.args(["show", "memory", "--format", "json"]).arg(input).output().unwrap();
    let shown: Value = serde_json::from_slice(&output.stdout).unwrap();
    let heap: HeapRow = serde_json::from_value(shown[0]["memory"][0].clone()).unwrap();
    assert_eq!(heap.shares.first().map(|it| it.kind.as_str()), Some(kind), "{heap:#?}");
    let says = heap.says.to_string();
    assert!(
        says.contains(CULPRIT) && !says.contains("BYSTANDER") && !says.contains("testkit"),
        "{says}"
    );
}

#[test]
fn a_profile_and_replies_name_each_cause_and_its_culprit() {
    for version in [V2_10, V2_15] {
        for (cause, kind) in CAUSES {
            let folder = tempfile::tempdir().unwrap();
            Planted::start(version, cause).unwrap().save(folder.path()).unwrap();
            assert_named(folder.path(), kind);
        }
    }
}

#[test]
fn an_archive_of_the_nats_tool_names_them_too() {
    let folder = tempfile::tempdir().unwrap();
    let archive = Planted::start(V2_12, Cause::SlowClient).unwrap().gather(folder.path()).unwrap();
    assert_named(&folder.path().join(archive), "pending_data");
}
