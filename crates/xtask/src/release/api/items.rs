//! The names of all documented public items, with their fields, variants and methods.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use super::PREFIX;
use super::crates::{Crates, Item, tagged};

/// A documented item.
pub(super) struct PublicItem {
    /// Its paths, shortest first.
    pub(super) paths: Vec<String>,
    pub(super) members: BTreeSet<String>,
}

pub(super) fn all(crates: &Crates<'_>) -> Vec<PublicItem> {
    let items = crates.paths.iter().map(|(key, paths)| PublicItem {
        paths: paths.iter().map(|path| path.replace(PREFIX, "")).collect(),
        members: crates.item(key).map(members).unwrap_or_default(),
    });
    items.collect()
}

fn members(item: Item<'_>) -> BTreeSet<String> {
    let (kind, inner) = item.inner();
    if kind == "module" {
        return BTreeSet::new();
    }
    let (shape, fields) = tagged(&inner["kind"]);
    let mut lists = vec![
        if shape == "tuple" { fields } else { &fields["fields"] },
        &inner["variants"],
        &inner["items"],
    ];
    let blocks = item.others(&inner["impls"]).map(|block| block.inner().1);
    lists.extend(blocks.filter(|block| block["trait"].is_null()).map(|block| &block["items"]));
    let mut names = BTreeSet::new();
    for member in lists.into_iter().flat_map(|ids| item.others(ids)) {
        names.insert(member.name().to_owned());
        names.extend(members(member).iter().map(|field| format!("{}::{field}", member.name())));
    }
    names
}

/// A list in which each line has a path and then the names inside it.
pub(super) fn write(items: &[PublicItem]) -> String {
    let mut lines: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for item in items {
        for (parent, name) in item.paths.iter().filter_map(|path| path.rsplit_once("::")) {
            lines.entry(parent).or_default().push(name);
        }
        for member in &item.members {
            lines.entry(&item.paths[0]).or_default().push(member);
        }
    }
    let mut text = String::new();
    for (parent, mut names) in lines {
        names.sort_unstable();
        let _ = writeln!(text, "{parent} {}", names.join(" "));
    }
    text
}

/// The full paths in such a list.
pub(super) fn read(list: &str) -> BTreeSet<String> {
    let mut paths = BTreeSet::new();
    for line in list.lines().filter(|line| !line.starts_with('#')) {
        let mut words = line.split_whitespace();
        let parent = words.next().unwrap_or_default();
        paths.extend(words.map(|name| format!("{parent}::{name}")));
    }
    paths
}
