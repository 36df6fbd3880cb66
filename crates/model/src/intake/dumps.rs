//! Finds the folders of `kubectl cluster-info dump` and of Troubleshoot support bundles. Their paths name every pod of a
//! cluster, so each becomes one input, and no output lists its files.

use std::collections::{BTreeMap, BTreeSet};

use super::input::{Content, InputSource};
use crate::intake::ENTRY_SEPARATOR;

const RESOURCES: &str = "cluster-resources/";

/// The names of the files and folders that hold the kinds that are read.
const KINDS: [&str; 6] = ["pods", "statefulsets", "deployments", "replicasets", "events", "nodes"];

/// The files that a dump has for each namespace besides these.
const OTHERS: [&str; 3] = ["daemonsets", "replication-controllers", "services"];

/// The folders of dumps and bundles among some paths.
#[derive(Default)]
pub(super) struct Roots {
    dumps: BTreeSet<String>,
    /// A whole bundle, or only its resources if these were copied elsewhere.
    bundles: BTreeSet<String>,
}

fn stem(name: &str) -> Option<&str> {
    name.strip_suffix(".json").or_else(|| name.strip_suffix(".yaml"))
}

/// A path up to and with the last `count` folders removed, which ends with its separator.
fn above(path: &str, count: usize) -> Option<&str> {
    let entry = path.rfind(ENTRY_SEPARATOR).map_or(0, |at| at + ENTRY_SEPARATOR.len());
    let mut ends = path[entry..].rmatch_indices('/').map(|(at, _)| entry + at + 1).chain([entry]);
    ends.nth(count).map(|end| &path[..end])
}

fn file_name(path: &str) -> &str {
    &path[above(path, 0).map_or(0, str::len)..]
}

impl Roots {
    pub(super) fn among(paths: &BTreeSet<String>) -> Self {
        let mut roots = Self::default();
        for path in paths {
            if let Some(root) = (1..=2)
                .filter_map(|up| above(path, up))
                .find(|root| path[root.len()..].starts_with(RESOURCES))
            {
                let is_whole = paths.contains(&format!("{root}version.yaml"))
                    || root.contains("support-bundle");
                roots.bundles.insert(if is_whole {
                    root.to_owned()
                } else {
                    format!("{root}{RESOURCES}")
                });
            } else if stem(file_name(path)) == Some("pods") {
                let has = |folder: &str, name: &str| {
                    ["json", "yaml"]
                        .iter()
                        .any(|end| paths.contains(&format!("{folder}{name}.{end}")))
                };
                let is_dump = |root: &&str| {
                    has(root, "nodes") || above(path, 0).is_some_and(|own| has(own, OTHERS[1]))
                };
                roots.dumps.extend(above(path, 1).filter(is_dump).map(str::to_owned));
            }
        }
        roots
    }

    /// The folder that a file is a part of.
    pub(super) fn of(&self, path: &str) -> Option<&str> {
        let depth = match (file_name(path), stem(file_name(path))) {
            ("logs.txt", _) => Some(2),
            (_, Some("nodes")) => Some(0),
            (_, Some(stem)) if KINDS.contains(&stem) || OTHERS.contains(&stem) => Some(1),
            _ => None,
        };
        let dump = depth.and_then(|up| self.dumps.get(above(path, up)?));
        let bundle =
            || (0..).map_while(|up| above(path, up)).find_map(|root| self.bundles.get(root));
        dump.or_else(bundle).map(String::as_str)
    }
}

/// Whether a file of a dump or a bundle is a list of a kind that is read. Such a path names no pod.
pub(super) fn holds_objects(path: &str) -> bool {
    is_list_of(&KINDS, path)
}

/// Whether it is a list of objects that may describe how servers are started.
pub(super) fn holds_configuration(path: &str) -> bool {
    is_list_of(&["configmaps", "statefulsets", "deployments", "pods", "pvcs"], path)
}

fn is_list_of(kinds: &[&str], path: &str) -> bool {
    let Some(stem) = stem(file_name(path)).filter(|stem| !stem.ends_with("-errors")) else {
        return false;
    };
    let is_in_kind = |kind: &&str| {
        above(path, 0).is_some_and(|folder| folder.ends_with(&format!("{RESOURCES}{kind}/")))
    };
    kinds.contains(&stem) || kinds.iter().any(is_in_kind)
}

pub(super) fn slashed(path: &str) -> String {
    path.replace('\\', "/")
}

/// Replaces the files of each dump and bundle by one input.
pub(super) fn regroup(inputs: Vec<InputSource>) -> Vec<InputSource> {
    let roots = Roots::among(&inputs.iter().map(|input| slashed(&input.name)).collect());
    let (mut others, mut groups) = (Vec::new(), BTreeMap::<&str, Vec<InputSource>>::new());
    for input in inputs {
        match roots.of(&slashed(&input.name)) {
            Some(root) => groups.entry(root).or_default().push(input),
            None => others.push(input),
        }
    }
    others.extend(groups.into_iter().map(|(root, mut files)| {
        files.sort_by(|a, b| a.name.cmp(&b.name));
        let name = root.strip_suffix(ENTRY_SEPARATOR).unwrap_or(root).trim_end_matches('/');
        InputSource {
            name: if name.is_empty() { "." } else { name }.to_owned(),
            size: files.iter().map(|file| file.size).fold(0, u64::saturating_add),
            content: Content::Dump(files.into()),
            explicit: false,
            may_hold: None,
        }
    }));
    others
}
