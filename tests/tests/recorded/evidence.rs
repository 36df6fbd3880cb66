//! Every piece of evidence in every report can be found in its recording.
//!
//! `docs/reports.md` explains the lookup to readers. This program does the same, without knowledge
//! of the checks.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::report::{Evidence, SystemReport};
use nats_hindsight_tests::recording::{Epoch, Recording, fixtures, open_folder};
use nats_hindsight_tests::verdicts::{Judged, RECORDED, judge_opened};
use nats_hindsight_tests::workers::on_all_cores;
use serde_json::{Value, json};

/// Ids and URLs of servers by the names that replies and routes give them.
type Names = BTreeMap<String, BTreeSet<String>>;

/// Archives of `nats audit gather`, with their reports.
fn archives() -> Vec<(PathBuf, Judged)> {
    let folders = std::fs::read_dir(fixtures().join("bundles")).unwrap();
    let folders: Vec<PathBuf> =
        folders.map(|entry| entry.unwrap().path()).filter(|path| path.is_dir()).collect();
    let judged = |folder: &PathBuf| judge_opened(&open_folder(folder), Options::default());
    on_all_cores(&folders, |folder| (folder.clone(), judged(folder)))
}

#[test]
fn every_cited_value_is_at_its_path() {
    let (mut count, mut wrong) = (0, Vec::new());
    let archives = archives();
    let archives = archives.iter().map(|(folder, judged)| (folder.clone(), judged));
    let snapshots = RECORDED.iter().map(|(name, judged)| (fixtures().join(name), judged));
    for (folder, judged) in snapshots.chain(archives) {
        let recording = Recording::folder(&folder);
        let names = names(&recording);
        for system in &judged.report.systems {
            for (code, fact) in evidence(system) {
                count += 1;
                let uuid = &system.epochs[fact.epoch].uuid;
                let epoch = recording.epochs.iter().find(|epoch| epoch.header.uuid == *uuid);
                let found = look_up(epoch.unwrap(), &names, fact);
                // A missing value is missing in all replies; a cited value is in one of them.
                let is_there = if fact.value.is_null() {
                    found.iter().all(Value::is_null)
                } else {
                    found.contains(&fact.value)
                };
                if !is_there {
                    wrong.push(format!("{}: {code} {fact:?}, found {found:?}", folder.display()));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{} of {count}:\n{}", wrong.len(), wrong.join("\n"));
    assert!(count > 300, "only {count} pieces of evidence");
}

fn evidence(system: &SystemReport) -> impl Iterator<Item = (&str, &Evidence)> {
    system.findings.iter().flat_map(|finding| finding.evidence.iter().map(|e| (finding.code, e)))
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned)
}

fn names(recording: &Recording) -> Names {
    let mut names = Names::new();
    let mut add = |name: Option<String>, known: Option<String>| {
        if let (Some(name), Some(known)) = (name, known) {
            names.entry(name).or_default().insert(known);
        }
    };
    for epoch in &recording.epochs {
        for server in &epoch.header.expects.servers {
            add(Some(server.name.clone()), Some(server.id.clone()));
        }
        for reply in &epoch.replies {
            let source = reply.line.source.as_deref().map(str::to_owned);
            let (server, data) = (&reply.body["server"], &reply.body["data"]);
            for name in [&server["name"], &reply.body["server_name"], &server["id"]] {
                add(text(name), source.clone());
                add(text(name), text(&server["id"]));
            }
            let routes =
                [&data["routes"], &reply.body["routes"]].into_iter().filter_map(Value::as_array);
            for route in routes.flatten() {
                add(text(&route["remote_name"]), text(&route["remote_id"]));
            }
        }
    }
    names
}

/// All values at the cited path in lines of the cited epoch, endpoint and source.
fn look_up(epoch: &Epoch, names: &Names, fact: &Evidence) -> Vec<Value> {
    let is_source = |known: Option<&str>| {
        let same = |known: &str| {
            known == fact.source || names.get(&fact.source).is_some_and(|ids| ids.contains(known))
        };
        known.is_some_and(same)
    };
    let lines: Vec<Value> = if fact.path.starts_with("capture.") {
        let captures = epoch.captures.iter().filter(|line| line.endpoint.as_str() == fact.endpoint);
        let asked =
            captures.filter(|line| is_source(line.target.as_deref().or(line.through.as_deref())));
        asked.map(|line| json!({ "capture": line })).collect()
    } else if fact.path.starts_with("event.") {
        let events = epoch.events.iter().filter(|event| {
            let server = event.body.get("server").unwrap_or(&event.body);
            is_source(server["id"].as_str())
        });
        let line = |event: &nats_hindsight_tests::recording::Event| json!({ "event": { "arrival": event.arrival.to_string(), "subject": event.subject, "body": event.body } });
        events.map(line).collect()
    } else {
        let replies =
            epoch.replies.iter().filter(|reply| reply.line.endpoint.as_str() == fact.endpoint);
        let of_source = replies.filter(|reply| {
            is_source(reply.line.source.as_deref()) || is_source(reply.body["id"].as_str())
        });
        of_source.map(|reply| reply.body.clone()).collect()
    };
    lines.iter().flat_map(|line| at(line, &fact.path)).collect()
}

/// The values at a path: `a.b`, `list[2]`, `list[field=value]`, `keys(path)`.
fn at(line: &Value, path: &str) -> Vec<Value> {
    if let Some(path) = path.strip_prefix("keys(").and_then(|path| path.strip_suffix(')')) {
        let keys = |value: Value| {
            json!(value.as_object().map_or(vec![], |all| all.keys().cloned().collect()))
        };
        return at(line, path).into_iter().map(keys).collect();
    }
    let mut values = vec![line.clone()];
    let mut rest = path;
    while !rest.is_empty() {
        if let Some(bracket) = rest.strip_prefix('[') {
            let (select, behind) = selector(bracket);
            values = values.into_iter().flat_map(|value| select.of(value)).collect();
            rest = behind;
        } else {
            rest = rest.strip_prefix('.').unwrap_or(rest);
            let (name, behind) = field_name(rest);
            values = values.into_iter().map(|value| field(value, &name)).collect();
            rest = behind;
        }
    }
    // A missing entry has no fields.
    if values.is_empty() { vec![Value::Null] } else { values }
}

/// A field of an object, or a claim of a JWT, which is an object in base64.
fn field(value: Value, name: &str) -> Value {
    let claims = value.as_str().and_then(|jwt| {
        let claims = URL_SAFE_NO_PAD.decode(jwt.split('.').nth(1)?).ok()?;
        serde_json::from_slice(&claims).ok()
    });
    let object: Value = claims.unwrap_or(value);
    object.get(name).cloned().unwrap_or(Value::Null)
}

/// Splits the name of a field from the rest of a path. One that is not a plain name is JSON.
fn field_name(text: &str) -> (String, &str) {
    if !text.starts_with('"') {
        let end = text.find(['.', '[']).unwrap_or(text.len());
        return (text[..end].to_owned(), &text[end..]);
    }
    let mut names = serde_json::Deserializer::from_str(text).into_iter::<String>();
    (names.next().unwrap().unwrap(), &text[names.byte_offset()..])
}

enum Selector {
    Index(usize),
    Field(String, String),
}

/// Splits a selector in brackets from the rest of a path. A value that is not a plain name is JSON.
fn selector(text: &str) -> (Selector, &str) {
    let Some((name, value)) = text.split_once('=').filter(|(name, _)| !name.contains(']')) else {
        let (index, behind) = text.split_once(']').unwrap();
        return (Selector::Index(index.parse().unwrap()), behind);
    };
    if !value.starts_with('"') {
        let (value, behind) = value.split_once(']').unwrap();
        return (Selector::Field(name.to_owned(), value.to_owned()), behind);
    }
    let mut values = serde_json::Deserializer::from_str(value).into_iter::<String>();
    let unquoted = values.next().unwrap().unwrap();
    (Selector::Field(name.to_owned(), unquoted), &value[values.byte_offset() + 1..])
}

impl Selector {
    /// The selected entries of a list, or the value itself.
    fn of(&self, value: Value) -> Vec<Value> {
        let entries = match value {
            Value::Array(entries) => entries,
            Value::Null => return Vec::new(),
            entry => vec![entry],
        };
        match self {
            Self::Index(index) => entries.into_iter().skip(*index).take(1).collect(),
            Self::Field(name, wanted) => {
                let same = |entry: &Value| match &entry[name] {
                    Value::String(text) => text == wanted,
                    other => wanted.parse().is_ok_and(|wanted: Value| wanted == *other),
                };
                entries.into_iter().filter(same).collect()
            }
        }
    }
}
