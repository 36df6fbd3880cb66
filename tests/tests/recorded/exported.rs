//! Tables that `hindsight export` writes: they hold what the recording holds, and other programs read them.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use nats_hindsight_export::list;
use nats_hindsight_testkit::{hindsight, python_with, workspace_root};
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::verdicts::recorded;
use serde_json::Value;

const READERS: &str = "duckdb==2.0.1\npolars==2.2.0\npolars-runtime-32==2.2.0\n";
const SPARK: &str = "pyspark==3.5.3\npy4j==0.10.9.7\n";
const SCRIPT: &str = include_str!("exported.py");

/// Runs `hindsight export` and returns its exit code and what it says.
fn export(folder: &Path, arguments: &[&str]) -> (Option<i32>, String) {
    let mut command = Command::new(hindsight().unwrap());
    let output = command.current_dir(folder).arg("export").args(arguments).output().unwrap();
    (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
}

fn lines(path: &Path) -> Vec<Value> {
    let text = fs::read_to_string(path).unwrap();
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

#[test]
fn names_of_tables_and_columns_are_unique() {
    let mut tables = BTreeSet::new();
    for list::Exported { table, .. } in list::all() {
        assert!(tables.insert(table.name.clone()), "{}", table.name);
        let mut columns = BTreeSet::new();
        for column in &table.columns {
            assert!(columns.insert(&column.name), "{}.{}", table.name, column.name);
            assert!(!column.doc.is_empty(), "{}.{}", table.name, column.name);
        }
    }
}

/// Each finding of the report is a row, and each row of a server is a reply.
#[test]
fn tables_hold_what_the_recording_holds() {
    let folder = tempfile::tempdir().unwrap();
    let recording = fixtures().join("hung-server");
    let arguments = [recording.to_str().unwrap(), "--format", "jsonl", "--out", "tables"];
    let (code, said) = export(folder.path(), &arguments);
    assert_eq!(code, Some(0), "{said}");
    assert!(said.contains("2 epochs are incomplete: see the table `answers`"), "{said}");
    let report = &recorded("hung-server").report;
    let findings = lines(&folder.path().join("tables/findings.jsonl"));
    let wanted: BTreeSet<&str> = report.systems[0].findings.iter().map(|f| f.id.as_str()).collect();
    let found: BTreeSet<&str> = findings.iter().map(|row| row["id"].as_str().unwrap()).collect();
    assert_eq!(found, wanted);
    let hung = lines(&folder.path().join("tables/answers.jsonl"));
    assert!(hung.iter().any(|row| row["endpoint"] == "VARZ" && row["status"] == "skipped"));
    // Three servers in six epochs; one of them is silent in three.
    let servers = lines(&folder.path().join("tables/servers.jsonl"));
    assert_eq!(servers.len(), 15);
    assert!(servers.iter().all(|row| row["told_by_cluster"] == "A"));
}

/// The list of a server in an archive names no account. The lists of single accounts do.
#[test]
fn connections_of_an_archive_have_their_account() {
    let folder = tempfile::tempdir().unwrap();
    let archive = fixtures().join("bundles/healthy/epoch-000.zip");
    let arguments = [
        archive.to_str().unwrap(),
        "--format",
        "jsonl",
        "--table",
        "connections",
        "--out",
        "tables",
    ];
    assert_eq!(export(folder.path(), &arguments).0, Some(0));
    let all = lines(&folder.path().join("tables/connections.jsonl"));
    assert!(all.iter().all(|row| row["asked_account"].is_null()), "each is listed once");
    let accounts: Vec<&str> = all.iter().map(|row| row["account"].as_str().unwrap()).collect();
    assert_eq!(accounts, ["APP", "APP", "APP", "APP", "APP", "SYS"]);
}

#[test]
fn nothing_is_written_twice_and_mistakes_are_named() {
    let folder = tempfile::tempdir().unwrap();
    let recording = fixtures().join("healthy");
    let recording = recording.to_str().unwrap();
    let lake = [recording, "--partition", "--out", "lake", "--name"];
    assert_eq!(export(folder.path(), &[&lake[..], &["acme"]].concat()).0, Some(0));
    assert_eq!(export(folder.path(), &[&lake[..], &["../b c"]].concat()).0, Some(0));
    let again = export(folder.path(), &[&lake[..], &["acme"]].concat());
    assert_eq!(again.0, Some(2));
    assert!(again.1.contains("system=acme/date=2026-11-21 is there already"), "{}", again.1);
    let kept =
        folder.path().join("lake/servers/system=%2E%2E%2Fb%20c/date=2026-11-21/part-0.parquet");
    assert!(kept.is_file());
    let full = export(folder.path(), &[recording, "--out", "lake"]);
    assert!(full.0 == Some(2) && full.1.contains("is not empty"), "{}", full.1);
    let unknown = export(folder.path(), &[recording, "--out", "x", "--table", "strems"]);
    assert!(unknown.0 == Some(2) && unknown.1.contains("no table strems"), "{}", unknown.1);
    assert_eq!(export(folder.path(), &[recording]).0, Some(2));
}

/// Every question of `docs/export.md` is answered by the program that it is meant for.
#[test]
fn other_programs_answer_the_questions_of_the_page() {
    let told = ask(("venv-tables", READERS), &[]);
    assert!(told.ends_with("11 questions\n"), "{told}");
}

#[test]
#[ignore = "long: Spark is a download of 300 MB, and needs Java"]
fn spark_answers_its_question_of_the_page() {
    let told = ask(("venv-spark", SPARK), &["spark"]);
    assert!(told.contains("SERVICE_002") && told.ends_with("1 questions\n"), "{told}");
}

/// Writes tables as the page says, and runs its questions in this Python environment.
fn ask((environment, packages): (&str, &str), arguments: &[&str]) -> String {
    let folder = tempfile::tempdir().unwrap();
    let from = |name: &str| fixtures().join(name).to_str().unwrap().to_owned();
    let faults = from("consumer-faults");
    assert_eq!(export(folder.path(), &[&faults, "--out", "tables"]).0, Some(0));
    for name in ["hung-server", "clean-stop"] {
        let lake = [&from(name), "--name", name, "--partition", "--out", "lake"];
        assert_eq!(export(folder.path(), &lake).0, Some(0));
    }
    let mut asked = Command::new(python_with(environment, packages).unwrap());
    asked.current_dir(folder.path()).arg("-c").arg(SCRIPT);
    let page = workspace_root().join("docs/export.md");
    let output = asked.arg(page).args(arguments).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}
