//! Snapshots of every released format open whole.

use std::collections::BTreeSet;
use std::fs::File;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use nats_hindsight_model::intake::{Source, open};
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_tests::recording::{Epoch, Recording};
use nats_hindsight_tests::released::{list, text};
use serde_json::{Value, json};

use super::{all, analyze, files_in};

const KINDS: [&str; 5] = ["epoch", "reply", "event", "capture", "end"];

/// Format 1.2 is written only in redacted copies.
fn snapshots() -> Vec<PathBuf> {
    let mut files = [files_in("snapshots"), files_in("redacted/copy")].concat();
    files.retain(|path| path.extension().is_some_and(|extension| extension == "zst"));
    files
}

/// The lines of a file, read without our reader. Any zstd decoder skips the preambles.
fn stored_lines(path: &Path) -> Vec<Value> {
    let lines = zstd::decode_all(File::open(path).unwrap()).unwrap();
    serde_json::Deserializer::from_slice(&lines).into_iter().map(Result::unwrap).collect()
}

/// The records of one kind as our reader returned them.
fn records(epoch: &Epoch, kind: &str) -> Vec<Value> {
    match kind {
        "epoch" => vec![json!(epoch.header)],
        "capture" => epoch.captures.iter().map(|capture| json!(capture)).collect(),
        "end" => epoch.end.iter().map(|end| json!(end)).collect(),
        "reply" => epoch
            .replies
            .iter()
            .map(|reply| {
                let mut line = json!(reply.line);
                line["body"] = reply.body.clone();
                line
            })
            .collect(),
        _ => epoch
            .events
            .iter()
            .map(|event| {
                json!({
                    "arrival": event.arrival, "subject": event.subject, "account": event.account,
                    "scrubbed": event.scrubbed, "body": event.body,
                })
            })
            .collect(),
    }
}

/// The reader may add fields with their defaults, but has to return every stored value.
fn assert_contains(read: &Value, stored: &Value, place: &str) {
    match stored {
        Value::Object(fields) => {
            for (name, field) in fields {
                assert_contains(&read[name], field, &format!("{place}.{name}"));
            }
        }
        Value::Array(elements) => {
            assert_eq!(list(read).len(), elements.len(), "the length of {place}");
            for (at, element) in elements.iter().enumerate() {
                assert_contains(&read[at], element, &format!("{place}[{at}]"));
            }
        }
        _ => assert_eq!(read, stored, "{place}"),
    }
}

#[test]
fn every_field_of_every_stored_record_is_read() {
    let (mut formats, mut kinds) = (BTreeSet::new(), BTreeSet::new());
    for path in snapshots() {
        let source = Source::Path(path.clone());
        let intake =
            open(&[source], &Limits::default(), &|_, _| ControlFlow::Continue(())).unwrap();
        assert!(intake.problems.is_empty(), "{}: {:?}", path.display(), intake.problems);
        let (read, lines) = (Recording::read(&intake), stored_lines(&path));
        for kind in KINDS {
            let stored = lines.iter().filter_map(|line| line.get(kind).cloned()).collect();
            let read = read.epochs.iter().flat_map(|epoch| records(epoch, kind)).collect();
            assert_contains(&read, &stored, &format!("{}: {kind}", path.display()));
        }
        kinds.extend(lines.iter().flat_map(|line| line.as_object().unwrap().keys().cloned()));
        formats
            .extend(lines.iter().map(|line| text(&line["epoch"]["format"]["version"]).to_owned()));
    }
    kinds.remove("frame");
    assert_eq!(kinds, KINDS.map(str::to_owned).into(), "every kind of line is stored and compared");
    assert!(["1.0", "1.1", "1.2"].iter().all(|one| formats.contains(*one)), "{formats:?}");
}

#[test]
fn every_stored_epoch_is_judged_without_a_problem() {
    for path in snapshots() {
        let (report, lines) = (analyze(&[&path]), stored_lines(&path));
        assert_eq!(report["problems"], json!([]), "{}", path.display());
        let uuids = lines.iter().filter_map(|line| Some(&line.get("epoch")?["uuid"]));
        let complete = lines.iter().filter_map(|line| Some(&line.get("end")?["complete"]));
        let judged = all(&report, "epochs").map(|epoch| (&epoch["uuid"], &epoch["complete"]));
        assert_eq!(
            judged.collect::<Vec<_>>(),
            uuids.zip(complete).collect::<Vec<_>>(),
            "{}",
            path.display()
        );
        assert!(all(&report, "checks").any(|check| check["ok"] != 0), "{}", path.display());
    }
}
