//! No output repeats a secret of its input.
//!
//! The files in `ticket/` are composed in the wording of nats-server and of the `nats` tool, and each secret in them
//! has the mark. `report-0.2.0.json.zst` is what release 0.2.0 printed for
//! `analyze ticket --format json --set USER_002.connections=2`.

use std::fs;
use std::path::{Path, PathBuf};

use nats_hindsight_testkit::hindsight;
use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::outputs::Outputs;
use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

use crate::logs::{folder, listed, run};

const MARK: &str = "PLANTED";

/// What a report still says in place of the secrets.
const KEPT: [&str; 10] = [
    "not supported for JetStreamKey: old=[REDACTED], new=[REDACTED]",
    "not supported for Gateway: old=[REDACTED]",
    r#"LeafNode: field "Password": old=[REDACTED]"#,
    "s.conf:4:23: Expected user entry to be a map/struct, got [REDACTED]",
    "variable reference for '[REDACTED]' on line 4 can not be found",
    "store key [REDACTED] is invalid",
    "max_control_line 4096, Buffer len 0 (snip: [REDACTED]",
    "https://h/jwt/A?[REDACTED]",
    "postgres://[REDACTED]@db/x",
    "https://[REDACTED]@resolver/A",
];

fn here() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recorded/secrets")
}

#[test]
fn no_command_repeats_a_secret_of_a_ticket() {
    let outputs = Outputs::of_all_commands(&hindsight().unwrap(), &here().join("ticket")).unwrap();
    outputs.assert_lack(MARK);
    outputs.assert_have(&KEPT);
    outputs.assert_have(&[
        "e30.[REDACTED]",
        "job nats://[REDACTED]@h",
        "team-shop",
        "no such file or directory",
        "err_code=10008",
        "password=[REDACTED]",
    ]);
}

#[test]
fn a_report_of_0_2_0_loses_its_secrets_and_keeps_its_findings() {
    let path = here().join("report-0.2.0.json.zst");
    let saved = zstd::decode_all(fs::File::open(&path).unwrap()).unwrap();
    let saved: Value = serde_json::from_slice(&saved).unwrap();
    assert!(saved.to_string().contains(MARK));
    let outputs = Outputs::of_report(&hindsight().unwrap(), &path).unwrap();
    outputs.assert_lack(MARK);
    outputs.assert_have(&KEPT);
    outputs.assert_have(&[
        "nats: open [REDACTED]: no such file or directory",
        r#"invalid port "[REDACTED]" after host"#,
        r#""err_code=10008". JetStream has no meta leader"#,
    ]);
    let again = run(here(), &["analyze", "report-0.2.0.json.zst", "--format", "json"]).report();
    let ids = |report| listed(report, "findings").map(|it| it["id"].clone()).collect::<Vec<_>>();
    assert_eq!(ids(&again), ids(&saved));
}

#[test]
fn no_message_of_kubernetes_is_quoted() {
    let case = fixtures().join("platform/server_oom_killed");
    let mut files = Vec::new();
    for path in ["recordings", "cluster-info/messaging"]
        .iter()
        .flat_map(|it| sorted_entries(&case.join(it)))
    {
        let Ok(bytes) = fs::read(&path) else { continue };
        let planted = match String::from_utf8(bytes) {
            Ok(text) => text.replace(r#""message": ""#, r#""message": "PLANTED "#).into_bytes(),
            Err(snapshot) => snapshot.into_bytes(),
        };
        files.push((path.file_name().unwrap().to_owned(), planted));
    }
    let ticket = folder(files);
    assert!(fs::read_to_string(ticket.path().join("events.json")).unwrap().contains(MARK));
    let outputs = Outputs::of_all_commands(&hindsight().unwrap(), ticket.path()).unwrap();
    outputs.assert_lack(MARK);
    outputs.assert_have(&["OOMKilled"]);
}

#[test]
fn an_error_repeats_no_secret() {
    let work = folder([
        ("server.conf", "authorization { user: a, password: PLANTED }"),
        ("report.json", r#"{"report": "nats-hindsight", "inputs": "token=PLANTED"}"#),
    ]);
    for arguments in [
        &["analyze", "nats://u:PLANTED@h"][..],
        &["analyze", "--example", "--config", "server.conf"],
        &["analyze", "report.json"],
    ] {
        let ran = run(&work, arguments);
        assert!(ran.stderr.contains("[REDACTED]") && !ran.stderr.contains(MARK), "{ran:?}");
    }
}
