//! Recorded replies, and short ways to look at a reading.

use std::fs;
use std::path::{Path, PathBuf};

use nats_hindsight_bundle::pasted::{self, Node, Reading, RemarkKind, Value};
use nats_hindsight_snapshot::format::Limits;
use proptest::test_runner::{Config, RngSeed};

pub(crate) fn fixtures() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures")
}

/// The files below a folder, in order.
pub(crate) fn files(folder: &Path) -> Vec<PathBuf> {
    let mut paths: Vec<_> =
        fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths
        .into_iter()
        .flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] })
        .collect()
}

pub(crate) fn unpacked(path: &Path) -> String {
    String::from_utf8(zstd::decode_all(fs::File::open(path).unwrap()).unwrap()).unwrap()
}

/// A recorded reply in its envelope, on one line.
pub(crate) fn reply(name: &str) -> String {
    unpacked(&fixtures().join(format!("replies/2.12.8/{name}.json.zst"))).trim().to_owned()
}

/// A recorded reply as the monitoring port sends it.
pub(crate) fn http(name: &str) -> String {
    indented(&pasted::parse(&reply(name), 1).unwrap().get("data").unwrap().to_json())
}

/// Compact JSON as Go indents it. `serde_json` would sort the keys.
pub(crate) fn indented(json: &str) -> String {
    fn write(node: &Node, indent: usize) -> String {
        let (open, close, members): (_, _, Vec<_>) = match &node.value {
            Value::Object { fields, .. } if !fields.is_empty() => {
                let field =
                    |(key, node): &(String, Node)| format!("{key:?}: {}", write(node, indent + 2));
                ('{', '}', fields.iter().map(field).collect())
            }
            Value::List { items, .. } if !items.is_empty() => {
                ('[', ']', items.iter().map(|item| write(item, indent + 2)).collect())
            }
            _ => return node.to_json(),
        };
        let margin = format!("\n{}", " ".repeat(indent));
        format!("{open}{margin}  {}{margin}{close}", members.join(&format!(",{margin}  ")))
    }
    write(&pasted::parse(json, 1).unwrap(), 0)
}

pub(crate) fn read(text: impl AsRef<[u8]>) -> Reading {
    pasted::read(text.as_ref(), &Limits::default())
}

/// The source and the line of each document.
pub(crate) fn sources(reading: &Reading) -> Vec<(&'static str, u32)> {
    reading.documents.iter().map(|document| (document.source, document.line)).collect()
}

/// The kind and the line of each remark.
pub(crate) fn remarks(reading: &Reading) -> Vec<(RemarkKind, u32)> {
    reading.remarks.iter().map(|remark| (remark.kind, remark.line)).collect()
}

/// The tree of the only document.
#[track_caller]
pub(crate) fn only(reading: &Reading) -> Node {
    assert_eq!(reading.documents.len(), 1, "{:?}", (sources(reading), &reading.remarks));
    reading.documents[0].tree().unwrap().into_owned()
}

/// Whether a tree claims nothing that the original does not have: no other value, and no closed container that
/// lacks a member.
pub(crate) fn is_part_of(part: &Node, whole: &Node) -> bool {
    match (&part.value, &whole.value) {
        (Value::Unknown, _) => true,
        (Value::Object { fields, open }, Value::Object { fields: all, .. }) => {
            (*open || fields.len() == all.len())
                && fields.iter().all(|(key, node)| {
                    all.iter().any(|(name, other)| name == key && is_part_of(node, other))
                })
        }
        (Value::List { items, open }, Value::List { items: all, .. }) => {
            let mut rest = all.iter();
            (*open || items.len() == all.len())
                && items.iter().all(|item| rest.any(|other| is_part_of(item, other)))
        }
        (one, other) => one == other,
    }
}

pub(crate) fn seeded(cases: u32) -> Config {
    Config { cases, rng_seed: RngSeed::Fixed(4222), failure_persistence: None, ..Config::default() }
}
