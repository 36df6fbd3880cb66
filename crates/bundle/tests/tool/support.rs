//! Reading texts, and looking at documents.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use nats_hindsight_bundle::pasted::{self, Document, Node, Reading, RemarkKind, Value};
use nats_hindsight_snapshot::format::Limits;

pub(crate) fn read(text: &str) -> Reading {
    pasted::read(text.as_bytes(), &Limits::default())
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/tool")
}

/// A text that release 0.5.0 printed, such as `healthy/stream-ls`.
pub(crate) fn recorded(name: &str) -> String {
    fs::read_to_string(folder().join(format!("0.5.0/{name}.txt"))).unwrap()
}

/// All recorded texts, with their paths.
pub(crate) fn all_recorded() -> Vec<(PathBuf, String)> {
    let listed = |folder: PathBuf| {
        fs::read_dir(folder).into_iter().flatten().map(|entry| entry.unwrap().path())
    };
    let mut paths: Vec<_> = listed(folder()).flat_map(listed).flat_map(listed).collect();
    paths.retain(|path| path.extension().is_some_and(|ending| ending == "txt"));
    paths.sort();
    assert!(paths.len() > 100);
    paths.into_iter().map(|path| (path.clone(), fs::read_to_string(path).unwrap())).collect()
}

pub(crate) fn tree(document: &Document) -> Node {
    document.tree().unwrap().into_owned()
}

pub(crate) fn trees(text: &str) -> Vec<Node> {
    read(text).documents.iter().map(tree).collect()
}

/// The only document of a text.
pub(crate) fn only(text: &str) -> Node {
    let mut trees = trees(text);
    assert_eq!(trees.len(), 1, "{trees:?}");
    trees.remove(0)
}

/// The values in a tree by their paths. An item of a list stands under its name, or else under its position.
pub(crate) fn leaves(node: &Node) -> BTreeMap<String, &Node> {
    fn walk<'a>(node: &'a Node, path: &str, all: &mut BTreeMap<String, &'a Node>) {
        let below =
            |step: &str| if path.is_empty() { step.to_owned() } else { format!("{path}.{step}") };
        match &node.value {
            Value::Object { fields, .. } => {
                for (name, node) in fields {
                    walk(node, &below(name), all);
                }
            }
            Value::List { items, .. } => {
                for (at, item) in items.iter().enumerate() {
                    walk(item, &below(item.text("name").unwrap_or(&at.to_string())), all);
                }
            }
            _ => _ = all.insert(path.to_owned(), node),
        }
    }
    let mut all = BTreeMap::new();
    walk(node, "", &mut all);
    all
}

/// Asserts values, given as `path=value` with spaces between them. `?` is unknown, `-` is absent, `~` marks a rounded
/// number and `@` an age in milliseconds; `_` stands for a space.
#[track_caller]
pub(crate) fn assert_has(node: &Node, expected: &str) {
    let leaves = leaves(node);
    for pair in expected.split_whitespace() {
        let (path, value) = pair.split_once('=').unwrap();
        let found = leaves.get(path).map_or("-".to_owned(), |leaf| match &leaf.value {
            Value::Unknown => "?".to_owned(),
            Value::Text(text) => text.replace(' ', "_"),
            Value::Rounded(rounded) => format!("~{}", rounded.printed),
            Value::Ago(age) => format!("@{}", age / 1_000_000),
            _ => leaf.to_json(),
        });
        assert_eq!(found, value, "{path} in {}", node.to_json());
    }
}

/// Asserts that a text gives exactly one remark of a kind, and that it has these parts.
#[track_caller]
pub(crate) fn assert_remark(text: &str, kind: RemarkKind, parts: &[&str]) {
    let remarks = read(text).remarks;
    let of_kind: Vec<_> = remarks.iter().filter(|remark| remark.kind == kind).collect();
    assert_eq!(of_kind.len(), 1, "{remarks:?}");
    assert!(parts.iter().all(|part| of_kind[0].text.contains(part)), "{remarks:?}");
}
