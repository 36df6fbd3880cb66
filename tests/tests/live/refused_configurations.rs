//! Real servers exit on each configuration of which `CONF_001` says so, and start with its near miss.

use std::fs::{self, File};
use std::process::{Command, Stdio};

use nats_hindsight_testkit::{
    PATIENCE, Process, VERSIONS, free_port, hindsight, server_binary, wait_until,
};
use nats_hindsight_tests::misconfigured::{Example, mistakes, near_misses};
use serde_json::Value;
use tempfile::TempDir;

const OLDEST_AND_NEWEST: [&str; 2] = [VERSIONS[0], VERSIONS[VERSIONS.len() - 1]];

fn folder(example: &Example) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in example.files() {
        fs::write(folder.path().join(name), text).unwrap();
    }
    folder
}

fn critical_kinds(example: &Example) -> Vec<String> {
    let folder = folder(example);
    let output = Command::new(hindsight().unwrap())
        .args(["analyze", "--format", "json", "."])
        .current_dir(&folder)
        .output()
        .unwrap();
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let findings = report["systems"][0]["findings"].as_array().unwrap().iter();
    let critical = findings.filter(|it| it["code"] == "CONF_001" && it["severity"] == "critical");
    critical.map(|it| it["details"]["kind"].as_str().unwrap().to_owned()).collect()
}

/// Starts a server, and waits until it has printed these words.
fn start(example: &Example, version: &str, folder: &TempDir, words: &str) -> Process {
    let log = folder.path().join("stderr");
    let mut command = Command::new(server_binary(version).unwrap());
    command
        .args(["-c", "nats.conf"])
        .args(example.flags.split_whitespace())
        .env("GOMEMLIMIT", example.gomemlimit.as_deref().unwrap_or("off"))
        .env("TMPDIR", folder.path())
        .current_dir(folder)
        .stdout(Stdio::null())
        .stderr(File::create(&log).unwrap());
    let name = format!("{version} with {}", example.kind);
    let server = Process::spawn(&name, &mut command).unwrap();
    wait_until(&format!("{name} prints `{words}`"), PATIENCE, || {
        let text = fs::read_to_string(&log).unwrap();
        if text.contains(words) { Ok(()) } else { Err(text) }
    })
    .unwrap();
    server
}

#[test]
fn servers_exit_on_what_is_reported() {
    for example in mistakes(free_port().unwrap()) {
        let Some(error) = &example.error else { continue };
        assert_eq!(critical_kinds(&example), [example.kind.as_str()]);
        for version in OLDEST_AND_NEWEST {
            start(&example, version, &folder(&example), error).wait_exit(PATIENCE).unwrap();
        }
    }
}

#[test]
fn servers_start_with_the_near_misses() {
    for example in near_misses(free_port().unwrap()).iter().filter(|it| it.error.is_some()) {
        assert!(critical_kinds(example).is_empty(), "{example:?}");
        for version in OLDEST_AND_NEWEST {
            start(example, version, &folder(example), "Server is ready").kill();
        }
    }
}
