//! What is recognised and not read.

use std::fs;

use nats_hindsight_bundle::pasted::Other;

use crate::support::{files, fixtures, read, reply};

#[track_caller]
fn assert_other(other: Other, texts: &[&str]) {
    for text in texts {
        let reading = read(text);
        assert!(reading.others.contains(&other), "{text}: {:?}", reading.others);
        assert_eq!((reading.documents, reading.remarks), (vec![], vec![]), "{text}");
    }
}

#[test]
fn logs_are_known_behind_any_prefix() {
    let line = "[1] 2026/01/02 03:04:05.678901 [INF] Server is ready";
    let prefixed = ["", "[pod/nats-0/nats] ", "Jan 02 03:04:05 h nats-server[7]: ", "n1  | "]
        .map(|prefix| format!("{prefix}{line}"));
    assert_other(Other::ServerLog, &prefixed.each_ref().map(String::as_str));
    assert_other(
        Other::ServerLog,
        &[
            &format!(r#"{{"log":"{line}\n"}}"#),
            "[7] [WRN] Slow",
            "[1] 2026/01/02 03:04:05.678901 [\x1b[32mINF\x1b[0m] a",
        ],
    );
}

#[test]
fn kubernetes_is_known_in_each_format() {
    let texts = [
        r#"{"apiVersion":"v1","kind":"Pod","status":{"status":"ok"}}"#,
        "apiVersion: v1\nkind: Pod\n",
        "NAME     READY   STATUS\nnats-0   3/3     Running\n",
        "Name:  nats-0\nNamespace:  x\nLabels:  a=b\nAnnotations:  <none>\n",
    ];
    assert_other(Other::Kubernetes, &texts);
}

#[test]
fn a_configuration_is_not_a_reply() {
    let texts = [
        "port: 4222\njetstream {\n  store_dir: \"/data\"\n}\n",
        "authorization {\n  users = [{\"user\": \"a\", \"account\": \"b\", \"password\": \"c\"}]\n}\nlisten: 4222",
        r#"{"server_name":"a","port":4222,"jetstream":{"store_dir":"/data"},"max_payload":1}"#,
        "{\n  \"server_name\": $SERVER_NAME,\n  \"http_port\": 8222,\n  \"jetstream\": {\n    \"max_file_store\": 10Gi\n  }\n}",
        "config:\n  cluster:\n    enabled: true\n  jetstream:\n    fileStore:\n      enabled: true\n",
    ];
    assert_other(Other::Configuration, &texts);
}

#[test]
fn credentials_are_named() {
    assert_other(
        Other::Credentials,
        &["-----BEGIN NATS USER JWT-----\nx\n", &format!("SU{}\n", "A".repeat(56))],
    );
}

#[test]
fn evidence_in_a_report_is_not_a_reply() {
    let varz = reply("VARZ");
    let texts = [
        &format!(r#"{{"report":"nats-hindsight","evidence":[{varz}]}}"#),
        &format!("<!doctype html><pre>{varz}</pre><summary>Made from</summary><p>hindsight 0.2.0"),
        "HINT_001 server-lost  hindsight explain HINT_001",
        "[checks.SERVER_002]\nseverity = \"info\"\n",
    ];
    assert_other(Other::OwnOutput, &texts);
}

#[test]
fn json_of_other_programs_is_only_named() {
    assert_other(
        Other::Json,
        &[
            r#"{"status":"open"}"#,
            r#"{"id":1,"job":{"status":"ok"}}"#,
            "[1, 2]",
            "{}",
            r#"{"server":{"a":1},"data":{}}"#,
        ],
    );
}

#[test]
fn the_files_beside_recordings_give_nothing() {
    let names = ["truth.json", "provenance.json", "asked.json", "README.md"];
    let mut paths = files(&fixtures());
    paths.retain(|path| names.iter().any(|name| path.ends_with(name)));
    assert!(paths.len() > 20);
    for path in paths {
        let reading = read(fs::read(&path).unwrap());
        assert_eq!((reading.documents, reading.remarks), (vec![], vec![]), "{}", path.display());
    }
}
