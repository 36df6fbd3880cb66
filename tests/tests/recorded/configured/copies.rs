//! Redacted copies and cuts of configuration, and the secrets in it.

use std::fs;

use nats_hindsight_snapshot::hex;
use serde_json::json;
use sha2::{Digest as _, Sha256};
use tempfile::TempDir;

use super::{findings, run, ticket};

/// Each secret has `planted` in it, and each name `zebra`. One account is named like a key.
const FILE: &str = r#"server_name: zebra-1
listen: zebra.example.com:4222 # planted0
jetstream { store_dir: "/tmp/zebra", key: planted1 }
cluster { name: zebras, port: 6222, routes: ["nats://planted2:planted3@zebra-2.example.com:6222"] }
accounts {
  permissions { jetstream: enabled }
  zebra { users: [{user: planted4, password: planted5, permissions: {subscribe: ["_INBOX.*", "zebra.>"]}}] }
}
max_connections: 5
max_connections: 6
"#;

fn copied() -> TempDir {
    let ticket = ticket(&[("zebra.conf", FILE)]);
    for line in ["redact zebra.conf --out copy", "cut zebra.conf --out cut.zip"] {
        let ran = run(&ticket, line);
        assert!(ran.code == 0 && !format!("{ran:?}").contains("planted"), "{ran:?}");
    }
    ticket
}

fn stored(ticket: &TempDir) -> String {
    fs::read_to_string(ticket.path().join("copy/server-settings.json")).unwrap()
}

#[test]
fn copies_keep_the_findings() {
    let ticket = copied();
    let kinds = |input| {
        let mut all: Vec<_> = findings(&ticket, input)
            .iter()
            .map(|it| json!([it["code"], it["details"]["kind"], it["severity"]]).to_string())
            .collect();
        all.sort();
        all
    };
    let original = kinds("zebra.conf");
    assert!(original.len() >= 3, "{original:?}");
    assert_eq!(kinds("copy"), original);
    assert_eq!(kinds("cut.zip"), original);
    assert!(!stored(&ticket).contains("zebra") && !stored(&ticket).contains("example"));
}

#[test]
fn no_output_has_a_secret() {
    let ticket = copied();
    let formats =
        ["text --full", "json", "jsonl", "csv", "markdown", "html", "sarif", "github", "junit"]
            .map(|it| format!("analyze --format {it}"));
    let others =
        ["inspect", "advise", "timeline", "show servers", "export --format csv --out tables"];
    for command in formats.iter().map(String::as_str).chain(others) {
        let ran = run(&ticket, &format!("{command} zebra.conf"));
        assert!(ran.code != 2 && !format!("{ran:?}").contains("planted"), "{command}: {ran:?}");
    }
    let mut cut =
        zip::ZipArchive::new(fs::File::open(ticket.path().join("cut.zip")).unwrap()).unwrap();
    cut.extract(ticket.path().join("cut")).unwrap();
    for folder in ["tables", "copy", "cut"] {
        for file in fs::read_dir(ticket.path().join(folder)).unwrap() {
            assert!(
                !fs::read_to_string(file.unwrap().path()).unwrap().contains("planted"),
                "{folder}"
            );
        }
    }
}

#[test]
fn stored_settings_that_the_reader_cannot_have_made_are_refused() {
    let stored = stored(&copied());
    for (right, wrong) in [
        (r#""key":"port""#, r#""key":"planted""#),
        (r#""name":"port""#, r#""name":"planted""#),
        (r#""written":"listen""#, r#""written":"planted""#),
        (r#""origin":"file""#, r#""origin":"planted""#),
        (r#"{"number":4222}"#, r#"{"word":"planted"}"#),
        (r#"{"number":4222}"#, r#"{"name":"planted"}"#),
        (
            r#""flaws":["#,
            r#""flaws":[{"kind":{"wrong_type":{"expected":"[planted](x)"}},"key":"port","place":{"file":"a","line":1}},"#,
        ),
    ] {
        let ran = run(&ticket(&[("in/s.json", &stored.replace(right, wrong))]), "analyze in");
        assert!(ran.code == 3 && !format!("{ran:?}").contains("planted"), "{wrong}: {ran:?}");
    }
}

#[test]
fn a_redacted_copy_keeps_the_comparison_of_digests_and_a_cut_says_that_it_cannot() {
    let loaded = hex(&Sha256::digest("{\"port\":4222,\"server_name\":\"n\"}\n"));
    let lines = [
        "Starting nats-server",
        "  Version:  2.12.8",
        "  Name:     n",
        &format!("Using configuration file: n.conf (sha256:{loaded})"),
        "Listening for client connections on 0.0.0.0:4222",
        "Server is ready",
    ];
    let log = lines.map(|it| format!("[1] 2026/05/01 10:00:00.000000 [INF] {it}\n")).concat();
    for (more, differs) in [("", false), ("debug: true\n", true)] {
        let ticket = ticket(&[
            ("in/n.log", &log),
            ("in/n.conf", &format!("server_name: n\nport: 4222\n{more}")),
        ]);
        assert_eq!(run(&ticket, "redact in --out copy").code, 0);
        assert!(!stored(&ticket).contains(&loaded));
        assert_eq!(findings(&ticket, "copy").iter().any(|it| it["code"] == "CONF_008"), differs);
        assert_eq!(
            run(&ticket, "cut in --out cut.zip").stderr.contains("lacks or changes CONF_008"),
            differs
        );
    }
}
