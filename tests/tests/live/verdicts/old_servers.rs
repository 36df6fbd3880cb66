//! Columns that a server is too old to report.

use std::fs;
use std::path::Path;
use std::process::Command;

use nats_hindsight_testkit::{System, V2_10_PATCHED, V2_12, hindsight};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::record_http;

/// An epoch of a server with `max_ha_assets`, a stream and a client.
fn recording(version: &str) -> TempDir {
    let limits = "jetstream { store_dir: store, limits { max_ha_assets: 5 } }";
    let system =
        System::builder().standalone("s1", version).jetstream().extra(limits).start().unwrap();
    let mut client = system.client("s1", "APP").unwrap();
    client.add_stream(&json!({ "name": "S", "subjects": ["s"] })).unwrap();
    client.store("s", "one").unwrap();
    record_http(&system, "s1")
}

/// Some exported columns, each from the first row of its table.
fn exported(recording: &Path, columns: &[(&str, &str)]) -> Value {
    let out = tempfile::tempdir().unwrap();
    let mut export = Command::new(hindsight().unwrap());
    export.args(["export", "--format", "jsonl", "--out"]).arg(out.path()).arg(recording);
    assert!(export.output().unwrap().status.success());
    let value = |(table, column): &(&str, &str)| {
        let rows = fs::read_to_string(out.path().join(format!("{table}.jsonl"))).unwrap();
        serde_json::from_str::<Value>(rows.lines().next().unwrap()).unwrap()[column].take()
    };
    columns.iter().map(value).collect()
}

/// The counts of the verdicts of a check that says that no `GOMEMLIMIT` is set.
fn own_check(recording: &Path) -> Value {
    let checks = tempfile::tempdir().unwrap();
    let check = "code = 'ACME_001'\nslug = 'no-memory-limit'\ntitle = 'a server has no memory limit'\n\
        severity = 'info'\ntable = 'servers'\nfinding = 'memory_limit == 0'\nsays = 'has no memory limit'\n\
        steps = ['set GOMEMLIMIT on {}']\nwhy = 'It may be killed.'\nharmless = 'On a machine of its own.'\n";
    fs::write(checks.path().join("no_memory_limit.toml"), check).unwrap();
    let mut analyze = Command::new(hindsight().unwrap());
    analyze.args(["analyze", "--check", "ACME_001", "--format", "json", "--own-checks"]);
    let output = analyze.arg(checks.path()).arg(recording).output().unwrap();
    let report: Value =
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    let counts = &report["systems"][0]["checks"][0];
    json!([counts["finding"], counts["unknown"], counts["not_applicable"]])
}

#[test]
fn a_column_is_null_before_the_first_release_that_reports_it() {
    let columns = [
        ("servers", "max_ha_assets"),
        ("servers", "memory_limit"),
        ("servers", "stale_clients"),
        ("servers", "disk_wait_time"),
        ("servers", "slow_consumers"),
        ("connections", "stalls"),
        ("streams", "allow_atomic"),
        ("accounts", "storage"),
        ("accounts", "memory"),
    ];
    let (old, new) = (recording(V2_10_PATCHED), recording(V2_12));
    assert_eq!(
        exported(old.path(), &columns),
        json!([null, null, null, null, 0, null, null, 34, 0])
    );
    assert_eq!(exported(new.path(), &columns), json!([5, 0, 0, null, 0, 0, false, 34, 0]));
    assert_eq!(own_check(old.path()), json!([0, 0, 1]));
    assert_eq!(own_check(new.path()), json!([1, 0, 0]));
}
