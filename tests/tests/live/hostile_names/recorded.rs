//! Reports and surveys of the recorded cluster with hostile names.

use std::collections::BTreeSet;
use std::path::PathBuf;

use nats_hindsight_testkit::scenario::HOSTILE;
use nats_hindsight_tests::recording::fixtures;
use nats_hindsight_tests::schema;
use serde_json::Value;

use crate::hostile_names::tables::{assert_aligned, take_texts};
use crate::hostile_names::terminal::{
    self, WIDEST, assert_harmless, columns, fits, slice, without_colour,
};

fn recording() -> PathBuf {
    fixtures().join("hostile-names")
}

/// The report or the survey of the recording.
fn printed(command: &str, format: &str, colour: bool) -> String {
    terminal::printed(&recording(), command, format, colour)
}

fn report() -> Value {
    schema::parse(schema::REPORT, &printed("analyze", "json", false))
}

#[test]
fn control_characters_in_names_never_reach_a_terminal() {
    for command in ["analyze", "analyze --full", "inspect"] {
        let plain = printed(command, "text", false);
        assert_harmless(&plain, command);
        let coloured = printed(command, "text", true);
        assert!(coloured.contains("\u{1b}["), "{command}: the output has no colour");
        // Any other interpreted character would be missing here, or appear twice.
        assert_eq!(without_colour(&coloured), plain, "{command}");
        // JSON may be printed on a terminal too.
        assert_harmless(&printed(command, "json", false), command);
    }
}

/// Each name is visible, at least its beginning.
#[test]
fn every_name_is_shown_escaped() {
    let text = printed("analyze --full", "text", false) + &printed("inspect", "text", false);
    for name in HOSTILE {
        let begin: String = name.chars().take(3).flat_map(escaped).collect();
        assert!(text.contains(&begin), "{begin} is not in the output");
    }
    assert!(text.contains(r"\u{1b}[31m") && text.contains(r"\u{202e}") && text.contains(r"\n"));
}

fn escaped(c: char) -> Vec<char> {
    match c {
        '\n' => vec!['\\', 'n'],
        '\r' => vec!['\\', 'r'],
        c if terminal::is_harmful(c) => c.escape_unicode().collect(),
        c => vec![c],
    }
}

/// Every kind of finding that can contain such a name does.
#[test]
fn hostile_names_reach_every_kind_of_finding() {
    let report = report();
    let system = &report["systems"][0];
    let findings = system["findings"].as_array().unwrap();
    let codes: BTreeSet<&str> =
        findings.iter().map(|finding| finding["code"].as_str().unwrap()).collect();
    for code in
        ["HINT_001", "SERVER_002", "SERVICE_001", "SERVICE_002", "SKEW_001", "SKEW_002", "SKEW_003"]
    {
        assert!(codes.contains(code), "there is no finding of {code}: {codes:?}");
    }
    // The account's only single instance has no finding, because no list would show a second one.
    let unknowns = system["unknowns"].as_array().unwrap();
    assert!(unknowns.iter().any(|unknown| unknown["code"] == "HINT_002"), "{unknowns:?}");
    for part in ["unknowns", "coverage"] {
        let text = system[part].to_string();
        assert!(text.contains("\\u001b"), "{part} has no name: {text}");
    }
}

/// Programs get the exact text.
#[test]
fn json_keeps_the_exact_text() {
    let mut texts = BTreeSet::new();
    take_texts(&report(), &mut texts);
    let survey = schema::parse(schema::INSPECT, &printed("inspect", "json", false));
    take_texts(&survey, &mut texts);
    for name in HOSTILE {
        assert!(texts.contains(name), "{name:?} is not in the report");
    }
}

#[test]
fn no_line_is_wider_than_the_others() {
    for command in ["analyze", "analyze --full", "inspect"] {
        for line in printed(command, "text", false).lines() {
            assert!(fits(line), "{command}: {} columns: {line}", columns(line));
        }
    }
}

/// Tables whose cells contain such names: the words of their heads, and their minimum number.
const TABLES: &[(&str, &[&str], usize)] = &[
    ("analyze --full", &["server", "id", "age", "connections", "git_commit", "go"], 2),
    ("analyze --full", &["count", "servers", "text", "value"], 1),
    ("analyze --full", &["version", "endpoint", "queue_group", "subject"], 1),
    ("analyze --full", &["version", "id"], 1),
    ("inspect", &["cluster", "server", "version", "id", "answered in"], 1),
    ("inspect", &["cluster", "server", "least", "most", "accuracy"], 1),
];

/// Each cell begins in the column of its head, after nothing but spaces.
#[test]
fn columns_stay_aligned() {
    for (command, heads, least) in TABLES {
        let found = assert_aligned(&printed(command, "text", false), heads);
        assert!(found >= *least, "{command}: {found} tables {heads:?}");
    }
}

/// The matrix of servers: marks begin in one column, after a space.
#[test]
fn the_matrix_of_servers_stays_aligned() {
    let text = printed("inspect", "text", false);
    let lines: Vec<&str> = text.lines().collect();
    let head = lines.iter().position(|line| line.trim().starts_with("abcdef")).unwrap();
    let at = lines[head].find('a').unwrap();
    let rows: Vec<&&str> = lines[head + 1..].iter().take_while(|line| !line.is_empty()).collect();
    // A name that does not fit stands on lines of its own.
    let rows: Vec<_> = rows.into_iter().filter(|row| row.ends_with('+')).collect();
    assert_eq!(rows.len(), 3, "{rows:?}");
    for row in rows {
        assert_eq!(slice(row, at - 1, at), " ", "{row}");
        let marks = slice(row, at, WIDEST);
        assert!(marks.chars().all(|mark| "+~!-.".contains(mark)), "{row}");
    }
}
