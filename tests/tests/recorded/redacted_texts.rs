//! What stays readable in a redacted copy, and that no ordinary name prevents one.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use nats_hindsight_tests::bundles::sorted_entries;
use nats_hindsight_tests::recording::fixtures;
use serde_json::Value;

use crate::logs::{composed, folder, logs_of, run};

/// The unpacked text of all files below a path.
fn content(path: &Path) -> String {
    if path.is_dir() {
        return sorted_entries(path).iter().map(|it| content(it)).collect();
    }
    let bytes = fs::read(path).unwrap();
    String::from_utf8(zstd::decode_all(&*bytes).unwrap_or(bytes)).unwrap()
}

/// The content of the copy of a text and some fixtures.
fn copy(text: &str, inputs: &[&str]) -> String {
    let work = folder([("l/sent", text), ("key", "a key for the tests")]);
    let inputs: Vec<_> = inputs.iter().map(|it| fixtures().join(it)).collect();
    let mut arguments = vec!["redact", "--out", "out", "--key", "key", "l"];
    arguments.extend(inputs.iter().map(|it| it.to_str().unwrap()));
    let ran = run(&work, &arguments);
    assert_eq!(ran.code, 0, "{}", ran.stderr);
    content(&work.path().join("out"))
}

/// A log with a client of each name.
fn clients<'a>(names: impl IntoIterator<Item = &'a str>) -> String {
    let line =
        |name| format!("[INF] 10.0.0.9:5000 - cid:7 - \"v1:go:{name}\" - Slow Consumer Detected");
    let lines: Vec<String> = names.into_iter().map(line).collect();
    composed(&lines.iter().map(|it| (60, it.as_str())).collect::<Vec<_>>())
}

#[test]
fn ordinary_names_are_copied() {
    let log = &logs_of("two-killed")["a1"];
    for name in [
        "orders-r3",
        "r1",
        "g_2",
        "127.0.0.1",
        "0.0.0.0",
        "1",
        "---",
        "localhost",
        "zürich",
        "20261226",
    ] {
        let node = nats_hindsight_model::names::peer_id(name);
        let early =
            format!("[1] 2026/12/26 18:00:00.000000 [WRN] RAFT [{node} - _meta_] Quorum paused\n");
        let log = log
            .replace("ORDERS", name)
            .replace(" a1", &format!(" {name}"))
            .replace("xXtnewpY", &node);
        assert!(copy(&(early + &log), &[]).contains("has NO quorum"), "{name}");
    }
}

/// Only a name that equals something which a copy keeps can be taken for a leak.
#[test]
fn any_word_of_a_copy_may_be_a_name() {
    let inputs = ["logs", "platform", "tool", "hung-server"];
    let kept = copy("", &inputs);
    let words =
        kept.split(|c: char| !c.is_alphanumeric()).chain(kept.split(['"', ' ', '\n', '\\']));
    let is_plausible =
        |word: &&str| word.len() < 30 && word.bytes().filter(u8::is_ascii_digit).count() < 3;
    let names: BTreeSet<&str> = words.filter(is_plausible).collect();
    assert!(names.len() > 1000);
    copy(&clients(names), &inputs);
}

#[test]
fn sizes_and_the_functions_of_the_server_stay() {
    let kept = [
        "[INF] 127.0.0.1:5000 - cid:7 - Slow Consumer Detected: WriteDeadline of 10s exceeded with 200 chunks of 48123456 total bytes.",
        "[ERR] 127.0.0.1:5000 - cid:7 - maximum payload exceeded: 12345678 vs 1048576",
    ];
    let function = "github.com/nats-io/nats-server/v2/server.(*fileStore).firstSeqForSubj";
    let panic = "panic: runtime error: slice bounds out of range [:12] with capacity 8";
    let log = clients(["fileStore", "48123456"]) + &composed(&kept.map(|it| (70, it)));
    let copy = copy(&format!("{log}{panic}\n{function}(0xc000123456, {{0x61636d65, 0x4}})\n"), &[]);
    for text in kept.into_iter().chain([function, panic]) {
        assert!(copy.contains(text), "{text} in {copy}");
    }
    assert!(
        !copy.contains("61636d65")
            && !copy.contains("go:fileStore")
            && !copy.contains("go:48123456")
    );
}

#[test]
fn only_the_names_in_reported_trouble_are_replaced() {
    for text in [
        r#"{"type":"io.nats.jetstream.api.v1.stream_info_response","error":{"code":404,"description":"no 5550123"}}"#,
        r#"{"type":"io.nats.jetstream.api.v1.stream_list_response","total":1,"streams":[],"missing":["5550123"]}"#,
    ] {
        let report = run(folder([("sent", text)]), &["analyze", ".", "--format", "json"]).report();
        let (before, after) =
            report["problems"][0]["text"].as_str().unwrap().split_once("5550123").unwrap();
        let note: Value = serde_json::from_str(&copy(text, &[])).unwrap();
        let copied = note["troubles"][0].as_str().unwrap();
        assert!(
            copied.starts_with(before) && copied.ends_with(after) && !copied.contains("5550123"),
            "{copied}"
        );
    }
}

/// A copy keeps durations, so it would repeat the name of this connection.
#[test]
fn a_refusal_names_the_file_and_the_field() {
    let connz = r#"{"server_id":"NA","now":"2026-06-01T12:00:00Z","num_connections":1,"total":1,"offset":0,"limit":1024,
        "connections":[{"cid":1,"ip":"10.0.0.1","port":5,"name":"48123456s","rtt":"48123456s"}]}"#;
    let work = folder([("connz.json", connz)]);
    let ran = run(&work, &["redact", "connz.json", "--out", "out", "--map", "map"]);
    let message = "the copy of connz.json would contain `48123456s` in the field `rtt` of CONNZ";
    assert!(ran.code != 0 && ran.stderr.contains(message), "{ran:?}");
    assert_eq!(sorted_entries(work.path()).len(), 1, "nothing is written");
}
