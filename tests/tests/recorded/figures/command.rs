//! `hindsight show` as users run it.

use std::ffi::OsStr;
use std::path::Path;

use nats_hindsight_analyzer::plain;
use nats_hindsight_tests::recording::{Recording, fixtures};
use serde_json::{Value, json};

use crate::cli_commands::support::{Ran, command};

const TABLES: [&str; 6] =
    ["servers", "streams", "consumers", "accounts", "connections", "services"];

fn show_in(columns: &str, table: &str, input: impl AsRef<Path>, more: &[&str]) -> Ran {
    let input = fixtures().join(input);
    let arguments: [&dyn AsRef<OsStr>; 3] = [&"show", &table, &input];
    let output = command(&arguments).args(more).env("COLUMNS", columns).output().unwrap();
    let [stdout, stderr] = [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
    Ran { code: output.status.code().unwrap(), stdout, stderr }
}

fn show(table: &str, input: impl AsRef<Path>, more: &[&str]) -> Ran {
    show_in("", table, input, more)
}

/// The words of the line that has this word.
fn words(text: &str, name: &str) -> String {
    let line = text.lines().find(|line| line.split(' ').any(|word| word == name));
    line.unwrap_or_else(|| panic!("{text}")).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn streams_are_shown_as_they_were_at_a_time() {
    let ran = show("streams", "owners-limits", &["--at", "18:41:22"]);
    assert_eq!(ran.code, 0, "{ran:?}");
    let caption = "5 streams in account APP at 18 Dec 2026, 18:41:22 UTC (* leader)\n";
    assert!(ran.stdout.starts_with(caption), "{}", ran.stdout);
    assert_eq!(words(&ran.stdout, "Stream"), "Stream Storage Cons Messages Bytes Limit Replicas");
    assert_eq!(
        words(&ran.stdout, "ORDERS"),
        "C ORDERS File R3 0 400 2.8 MiB none a2* a1 a3 (lag 35)"
    );
    assert_eq!(words(&ran.stdout, "LEDGER"), "LEDGER File R1 0 50 2.8 KiB none a2*");
}

#[test]
fn columns_that_do_not_fit_are_left_out_and_named() {
    let narrow = show_in("40", "servers", "owners-limits", &[]).stdout;
    assert!(narrow.lines().skip(1).all(|line| plain::width(line) <= 40), "{narrow}");
    assert!(narrow.contains("No room for "), "{narrow}");
    let usual = show("servers", "owners-limits", &[]).stdout;
    assert!(usual.lines().all(|line| plain::width(line) <= 80), "{usual}");
    assert!(words(&usual, "a3").ends_with("1.1 MiB of 1 MiB, 111%"), "{usual}");
}

#[test]
fn unknown_values_are_not_zero_in_any_format() {
    let archive = "bundles/service_behind_hung_server/epoch-002.zip";
    assert!(words(&show("servers", archive, &[]).stdout, "a3").contains("a3 no reply ? ? ? ?"));
    let shown: Value =
        serde_json::from_str(&show("servers", archive, &["--format", "json"]).stdout).unwrap();
    let row = &shown[0]["servers"]["rows"][0];
    assert_eq!(json!([row["subject"]["server"], row["offline"]]), json!(["a3", true]));
    assert_eq!(row["values"].get("connections"), Some(&Value::Null));
    let csv = show("servers", archive, &["--format", "csv"]).stdout;
    assert!(csv.contains(r#"true,"A","a3",,false,,,"#), "{csv}");
}

#[test]
fn hostile_names_are_whole_and_inert() {
    let long = format!("=cmd|{}", "x".repeat(120));
    let recording =
        Recording::epoch("owners-limits", 2).each(|epoch| epoch.replace("LEDGER", &long));
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, recording.to_bytes()).unwrap();
    assert!(show("streams", &file, &[]).stdout.contains(&long));
    assert!(show("streams", &file, &["--format", "csv"]).stdout.contains(&format!("\"'{long}\"")));

    let texts = TABLES.map(|table| show_in("1000", table, "hostile-names", &[]).stdout).concat();
    assert!(texts.contains("\\u{"), "{texts}");
    assert!(!texts.chars().any(|c| c != '\n' && plain::deceives(c)), "{texts:?}");
}

#[test]
fn exit_codes_tell_bad_options_from_missing_data() {
    let pasted = "tool/0.5.0/healthy/stream-info-ORDERS.txt";
    assert_eq!(show("streams", pasted, &[]).code, 0);
    let ran = show("connections", pasted, &[]);
    assert_eq!((ran.code, ran.stdout.as_str()), (3, ""));
    assert!(ran.stderr.contains("no data on connections; it needs CONNZ"), "{}", ran.stderr);
    assert_eq!(show("servers", "no-such-recording", &[]).code, 3);
    assert_eq!(show("servers", "owners-limits", &["--at", "2020-01-01"]).code, 2);
    assert_eq!(show("servers", "owners-limits", &["--system", "other"]).code, 2);
}
