//! The sentences and commands of own checks, and their cases on archives.

use std::fs;

use nats_hindsight_tests::recording::fixtures;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::cli_commands::support::{Ran, hindsight};

const CHECK: &str = r#"
code = "ACME_001"
slug = "orders"
title = "a stream of orders"
severity = "warning"
table = "streams"
finding = "name == 'ORDERS'"
why = "It is a test."
"#;

fn folder(texts: &str) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("orders.toml"), format!("{CHECK}{texts}")).unwrap();
    folder
}

fn analyze(texts: &str) -> Ran {
    let (checks, recording) = (folder(texts), fixtures().join("streams-in-use"));
    let own = checks.path();
    hindsight(&[
        &"analyze",
        &recording,
        &"--own-checks",
        &own,
        &"--check=ACME_001",
        &"--format=json",
    ])
}

fn finding(ran: &Ran) -> Value {
    let report: Value = serde_json::from_str(&ran.stdout).unwrap_or_else(|_| panic!("{ran:?}"));
    report["systems"][0]["findings"][0].clone()
}

/// A sentence, with its names in angle brackets.
fn sentence(pieces: &Value) -> String {
    let piece = |piece: &Value| match piece["name"].as_str() {
        Some(name) => format!("<{name}>"),
        None => piece["text"].as_str().unwrap().to_owned(),
    };
    pieces.as_array().unwrap().iter().map(piece).collect()
}

#[test]
fn columns_are_shown_with_their_units_and_steps_become_commands() {
    let found = finding(&analyze(
        r#"says = "keeps messages for {max_age} in {storage} storage, up to {max_bytes}"
steps = ["nats stream info {}"]
changes = ["set the limit with `nats stream edit {stream} --replicas={replicas}`"]"#,
    ));
    let says = "stream <ORDERS> keeps messages for 1 h in <file> storage, up to -1";
    assert_eq!(sentence(&found["says"]), says);
    let [reads, changes] = [0, 1].map(|at| &found["commands"][at]);
    assert_eq!(reads["command"], json!(["nats", "stream", "info", "ORDERS"]));
    assert_eq!((&reads["account"], &reads["changes"]), (&json!("APP"), &json!(false)));
    let replicas = format!("--replicas={}", found["details"]["replicas"]);
    assert_eq!(changes["command"], json!(["nats", "stream", "edit", "ORDERS", replicas]));
    assert_eq!(changes["changes"], true);
}

#[test]
fn a_command_that_is_known_to_change_something_never_comes_first() {
    let found = finding(&analyze("says = 'is full'\nsteps = ['nats stream purge {}']"));
    let commands = found["commands"].as_array().unwrap();
    let told: Vec<_> =
        commands.iter().map(|one| json!([one["command"][2], one["changes"]])).collect();
    assert_eq!(told, [json!(["info", false]), json!(["purge", true])]);
}

#[test]
fn mistakes_in_the_texts_are_named() {
    for (texts, why) in [
        ("says = 'has {mesages}'\nsteps = ['see {stream}']", "did you mean `{messages}`"),
        (
            "says = 'is full'\nsteps = ['nats consumer info {stream} {consumer}']",
            "`{consumer}` is not a placeholder",
        ),
        (
            "says = 'is full'\nsteps = []\nchanges = ['nats stream rm {}']",
            "must not change the system",
        ),
        ("says = 'full'\nsteps = ['look']", "begin with a verb"),
    ] {
        let ran = analyze(texts);
        assert!(ran.code == 2 && ran.stderr.contains(why), "{texts}: {}", ran.stderr);
    }
}

#[test]
fn other_braces_in_a_check_of_the_first_release_are_only_noted() {
    let ran = analyze("says = 'is full'\nsteps = ['move orders.{tenant} out of {}']");
    assert_eq!(sentence(&finding(&ran)["do"][0]), "move orders.{tenant} out of stream <ORDERS>");
    assert!(ran.stderr.contains("`{tenant}` is not a placeholder"), "{}", ran.stderr);
}

#[test]
fn a_case_can_use_and_edit_an_archive() {
    let checks = folder("says = 'is here'\nsteps = ['look']");
    let cases = checks.path().join("ACME_001");
    fs::create_dir(&cases).unwrap();
    let archive = json!(fixtures().join("bundles/healthy/epoch-000.zip"));
    let write = |name: &str, edit: &str, subject: &str, verdict: &str| {
        let expect = format!("expect = [{{ subject = '{subject}', verdicts = ['{verdict}'] }}]");
        let case = format!("about = 'An archive.'\nfixture = {archive}\n{edit}\n{expect}");
        fs::write(cases.join(name), case).unwrap();
    };
    write("fires_as_it_is.toml", "", "APP/ORDERS", "finding");
    let edit =
        "edit = [{ do = 'set column', column = 'streams.name', of = 'ORDERS', to = 'OTHER' }]";
    write("quiet_renamed.toml", edit, "APP/OTHER", "ok");
    for path in [checks.path(), &cases] {
        let ran = hindsight(&[&"test", &path]);
        assert!(ran.code == 0 && ran.stderr.contains("2 of 2 passed"), "{ran:?}");
    }
    write("fires_as_it_is.toml", "", "ORDERS", "finding");
    let ran = hindsight(&[&"test", &cases]);
    assert!(ran.stdout.contains("the check judged only APP/EVENTS, APP/ORDERS"), "{ran:?}");
}
