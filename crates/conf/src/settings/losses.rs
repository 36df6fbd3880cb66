//! Finds what is lost when one value of a key replaces another.

use std::collections::{BTreeSet, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use smol_str::SmolStr;

use crate::{Setting, Value};

/// The settings inside the value that wins, as hashes of their paths.
#[derive(Default)]
pub(super) struct Kept {
    present: HashSet<u64>,
    /// Blocks and lists that could contain anything.
    unknown: HashSet<u64>,
}

impl Kept {
    pub(super) fn of(setting: &Setting) -> Self {
        let mut kept = Self::default();
        kept.add(setting, 0);
        kept
    }

    fn add(&mut self, setting: &Setting, path: u64) {
        self.present.insert(path);
        if setting.value == Value::Unknown || setting.children.iter().any(is_unidentified) {
            self.unknown.insert(path);
        }
        for child in &setting.children {
            self.add(child, step(path, child));
        }
    }

    /// The outermost keys that only the earlier value has.
    pub(super) fn lost_from(&self, earlier: &Setting) -> Vec<SmolStr> {
        let mut lost = BTreeSet::new();
        self.compare(earlier, 0, &mut lost);
        lost.into_iter().collect()
    }

    fn compare(&self, earlier: &Setting, path: u64, lost: &mut BTreeSet<SmolStr>) {
        if self.unknown.contains(&path) {
            return;
        }
        for child in earlier.children.iter().filter(|it| !is_unidentified(it)) {
            let path = step(path, child);
            if self.present.contains(&path) {
                self.compare(child, path, lost);
            } else {
                lost.insert(child.key.clone());
            }
        }
    }
}

pub(super) fn is_list_entry(setting: &Setting) -> bool {
    setting.key.ends_with('*') && setting.key != "accounts.*"
}

/// The part by which an entry is recognized in another list.
fn identity(entry: &Setting) -> &Setting {
    ["user", "name", "urls", "nkey", "stream", "service"]
        .into_iter()
        .find_map(|it| entry.get(it))
        .unwrap_or(entry)
}

fn is_unidentified(setting: &Setting) -> bool {
    is_list_entry(setting) && is_partly_unknown(identity(setting))
}

pub(super) fn is_partly_unknown(setting: &Setting) -> bool {
    setting.value == Value::Unknown || setting.children.iter().any(is_partly_unknown)
}

fn step(path: u64, child: &Setting) -> u64 {
    if is_list_entry(child) {
        hash((path, content(identity(child))))
    } else {
        hash((path, &child.name))
    }
}

/// Is equal for equal values, in whichever order they are written.
pub(super) fn content(setting: &Setting) -> u64 {
    let children = setting.children.iter().map(content).fold(0, u64::wrapping_add);
    hash((&setting.key, format!("{:?}", setting.value), children))
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
