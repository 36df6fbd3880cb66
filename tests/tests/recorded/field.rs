//! Ordinary uses of NATS that resemble faults, and faults that are easy to miss.

use std::collections::BTreeMap;
use std::fs;

use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::fixtures;
use serde::Deserialize;

use crate::logs::{listed, report, run};

/// An entry of `fixtures/field/expected.toml`.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Expected {
    about: String,
    exit: Option<i32>,
    finds: Vec<String>,
    does_not_find: Vec<String>,
    says: Vec<String>,
    does_not_say: Vec<String>,
}

#[test]
fn every_recording_gives_the_expected_result() {
    let top = fixtures().join("field");
    let all: BTreeMap<String, Expected> =
        toml::from_str(&fs::read_to_string(top.join("expected.toml")).unwrap()).unwrap();
    for folder in sorted_entries(&top).into_iter().filter(|path| path.is_dir()) {
        let expected = &all[folder.file_name().unwrap().to_str().unwrap()];
        let (ran, report) = (run(&folder, &["analyze", ".", "--full"]), report(&folder, &[]));
        let text = ran.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
        let is_found = |code: &String| listed(&report, "findings").any(|one| one["code"] == *code);
        let is_said = |words: &String| text.contains(words);
        let shown = format!("{}\n{}", expected.about, ran.stdout);
        assert!(expected.exit.is_none_or(|exit| exit == ran.code), "exit {}: {shown}", ran.code);
        assert!(expected.finds.iter().all(is_found), "{shown}");
        assert!(!expected.does_not_find.iter().any(is_found), "{shown}");
        assert!(expected.says.iter().all(is_said), "{shown}");
        assert!(!expected.does_not_say.iter().any(is_said), "{shown}");
    }
}

#[test]
fn only_a_stream_of_history_is_advised_to_expire_messages() {
    let advises_max_age = |folder: &str| {
        let arguments = ["--check=JETSTREAM_002", "--set=JETSTREAM_002.subjects=1"];
        let report = report(fixtures().join("field").join(folder), &arguments);
        let steps: Vec<String> =
            listed(&report, "findings").map(|one| one["do"].to_string()).collect();
        assert!(!steps.is_empty(), "{folder}");
        steps.concat().contains("max_age")
    };
    assert!(advises_max_age("ephemeral-consumer"));
    for folder in ["bucket-on-2.12.8", "schedules", "mqtt-cluster"] {
        assert!(!advises_max_age(folder), "{folder}");
    }
}
