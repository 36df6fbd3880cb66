//! The JSON output of rustdoc, and the paths under which a program can name each item.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_tests::released::{list, text};
use serde_json::Value;

/// An item, and the crate whose index resolves the ids in it.
#[derive(Clone, Copy)]
pub(super) struct Item<'a> {
    pub(super) doc: &'a Value,
    pub(super) json: &'a Value,
}

/// Identifies an item across crates: its kind, and the path at which it is defined.
pub(super) type Key = (String, Vec<String>);

/// The documented crates. rustdoc has already removed private and `#[doc(hidden)]` items.
pub(super) struct Crates<'a> {
    defined: BTreeMap<Key, Item<'a>>,
    /// The public paths of each item, shortest first.
    pub(super) paths: BTreeMap<Key, Vec<String>>,
}

impl<'a> Item<'a> {
    /// The kind of the item, and what rustdoc knows about items of that kind.
    pub(super) fn inner(self) -> (&'a str, &'a Value) {
        tagged(&self.json["inner"])
    }

    pub(super) fn name(self) -> &'a str {
        text(&self.json["name"])
    }

    /// Another item of the same crate.
    pub(super) fn other(self, id: &Value) -> Option<Self> {
        Some(Self { json: self.doc["index"].get(id.to_string())?, ..self })
    }

    pub(super) fn others(self, ids: &'a Value) -> impl Iterator<Item = Self> {
        list(ids).iter().filter_map(move |id| self.other(id))
    }

    /// The key of an item that this one refers to, which may be in another crate.
    pub(super) fn key_of(self, id: &Value) -> Option<Key> {
        self.doc["paths"].get(id.to_string()).map(key)
    }
}

impl<'a> Crates<'a> {
    pub(super) fn new(docs: &'a [Value]) -> Self {
        let mut crates = Self { defined: BTreeMap::new(), paths: BTreeMap::new() };
        for doc in docs {
            for (id, summary) in doc["paths"].as_object().into_iter().flatten() {
                if let Some(json) = doc["index"].get(id).filter(|_| summary["crate_id"] == 0) {
                    crates.defined.insert(key(summary), Item { doc, json });
                }
            }
        }
        for doc in docs {
            let root = Item { doc, json: &doc["index"][doc["root"].to_string()] };
            crates.walk(root, root.name(), &mut BTreeSet::new());
        }
        for paths in crates.paths.values_mut() {
            paths.sort_by_key(|path| (path.matches("::").count(), path.clone()));
            paths.dedup();
        }
        crates
    }

    /// The definition of an item, unless it belongs to a dependency.
    pub(super) fn item(&self, key: &Key) -> Option<Item<'a>> {
        self.defined.get(key).copied()
    }

    /// Records the children of a module under `path`, following re-exports into other crates.
    fn walk(&mut self, module: Item<'a>, path: &str, above: &mut BTreeSet<Key>) {
        let (_, inner) = module.inner();
        let children = inner.get("items").unwrap_or(&inner["variants"]);
        for child in module.others(children) {
            let (id, name, is_glob) = match child.inner() {
                ("use", import) => {
                    (&import["id"], text(&import["name"]), import["is_glob"] == true)
                }
                _ => (&child.json["id"], child.name(), false),
            };
            let Some(key) = child.key_of(id) else { continue };
            let path = if is_glob { path.to_owned() } else { format!("{path}::{name}") };
            if !is_glob {
                self.paths.entry(key.clone()).or_default().push(path.clone());
            }
            let inside = self.item(&key).filter(|_| is_glob || key.0 == "module");
            // A module may re-export one that contains it.
            if let Some(inside) = inside.filter(|_| above.insert(key.clone())) {
                self.walk(inside, &path, above);
                above.remove(&key);
            }
        }
    }
}

fn key(summary: &Value) -> Key {
    let path = list(&summary["path"]).iter().map(|part| text(part).to_owned());
    (text(&summary["kind"]).to_owned(), path.collect())
}

/// Splits an enum as serde writes it into its variant and its content.
pub(super) fn tagged(value: &Value) -> (&str, &Value) {
    let entry = value.as_object().and_then(|object| object.iter().next());
    entry.map_or((text(value), &Value::Null), |(tag, content)| (tag, content))
}
