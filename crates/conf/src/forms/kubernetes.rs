//! Joins Kubernetes objects across files: each workload once, with the objects that it refers to.

use std::collections::BTreeMap;

use super::files::{File, Files};
use super::launch::Launch;
use super::outline::Outline;
use super::yaml::Yaml;
use super::{MAX_SERVERS, paths, pod};
use crate::Form;

/// The objects of a document, which may be a list.
pub(super) fn objects(root: &Yaml) -> Vec<Yaml> {
    let all = root.list("items").iter().chain(root.items()).chain([root]);
    all.filter(|it| (it.has("metadata.name") || it.has("apiVersion")) && !kind(it).is_empty())
        .cloned()
        .collect()
}

/// The items of a list from the API have no `kind`.
fn kind(object: &Yaml) -> &str {
    let signs = [
        ("data", "ConfigMap"),
        ("spec.containers", "Pod"),
        ("spec.serviceName", "StatefulSet"),
        ("spec.strategy", "Deployment"),
    ];
    object.text("kind").unwrap_or_else(|| {
        signs.iter().find(|(path, _)| object.has(path)).map_or("", |(_, kind)| kind)
    })
}

fn name(object: &Yaml) -> &str {
    object.text("metadata.name").unwrap_or_default()
}

/// A manifest without a namespace may be applied to any.
fn share_namespace(one: &Yaml, other: &Yaml) -> bool {
    one.text("metadata.namespace")
        .zip(other.text("metadata.namespace"))
        .is_none_or(|(one, other)| one == other)
}

/// The entries of a `ConfigMap`, or those of a `Secret` that are not encoded.
pub(super) fn data(object: &Yaml) -> Option<&Yaml> {
    object.get(if kind(object) == "ConfigMap" { "data" } else { "stringData" })
}

/// The path under which an entry of an object is among the files.
pub(super) fn path_of(object: &Yaml, key: &str) -> String {
    let namespace = object.text("metadata.namespace").unwrap_or_default();
    paths::normal(&format!("{}/{namespace}:{}/{key}", object.place, name(object)))
}

/// Objects by kind and name.
pub(super) struct Index<'a>(BTreeMap<(&'a str, &'a str), Vec<&'a Yaml>>);

impl<'a> Index<'a> {
    /// The object that a workload refers to. Of several, it is the one in the nearest file.
    pub(super) fn find(&self, kind: &'a str, name: &'a str, workload: &Yaml) -> Option<&'a Yaml> {
        let nearness = |it: &&Yaml| {
            it.place
                .file
                .bytes()
                .zip(workload.place.file.bytes())
                .take_while(|(a, b)| a == b)
                .count()
        };
        self.0
            .get(&(kind, name))?
            .iter()
            .copied()
            .filter(|it| share_namespace(it, workload))
            .max_by_key(nearness)
    }
}

pub(super) fn launches(objects: &[Yaml], files: &mut Files<'_>) -> Vec<Launch> {
    let mut index = Index(BTreeMap::new());
    for object in objects {
        index.0.entry((kind(object), name(object))).or_default().push(object);
    }
    let mut workloads: Vec<&Yaml> = objects
        .iter()
        .filter(|it| matches!(kind(it), "StatefulSet" | "Deployment" | "DaemonSet" | "Pod"))
        .collect();
    // A controller stands for its pods, and what the cluster returned for its manifest.
    workloads.sort_by_key(|it| (kind(it) == "Pod", !it.has("metadata.uid")));
    let (mut launches, mut seen) = (Vec::new(), BTreeMap::<&str, Vec<&Yaml>>::new());
    for workload in workloads {
        let label = workload_name(workload);
        let earlier = seen.entry(label).or_default();
        if earlier.iter().any(|it| is_same(it, workload)) || launches.len() > MAX_SERVERS {
            continue;
        }
        let Some(mut launch) = pod::launch(workload, label, &index) else { continue };
        if kind(workload) != "DaemonSet" && label == name(workload) {
            launch.container().replicas =
                workload.text("spec.replicas").unwrap_or("1").parse().ok();
        }
        earlier.push(workload);
        launches.push(launch);
    }
    add_files(objects, launches.is_empty(), files);
    launches
}

/// Manifests of one name in different folders are for different environments.
fn is_same(earlier: &Yaml, later: &Yaml) -> bool {
    let folder = |it: &Yaml| paths::beside(&it.place.file, "");
    share_namespace(earlier, later)
        && (earlier.has("metadata.uid")
            || later.has("metadata.uid")
            || folder(earlier) == folder(later))
}

fn workload_name(object: &Yaml) -> &str {
    match object.list("metadata.ownerReferences").first() {
        Some(owner) if kind(object) == "Pod" => {
            let name = owner.text("name").unwrap_or_default();
            match name.rsplit_once('-') {
                Some((deployment, _)) if kind(owner) == "ReplicaSet" => deployment,
                _ => name,
            }
        }
        _ => name(object),
    }
}

/// Beside a workload, only what it mounts counts.
fn add_files(objects: &[Yaml], are_alone: bool, files: &mut Files<'_>) {
    let mut seen = std::collections::BTreeSet::new();
    for object in objects {
        for (key, value) in data(object).into_iter().flat_map(Yaml::fields) {
            let text = value.scalar().unwrap_or_default();
            let mut file = File::embedded(path_of(object, key), value, text, Form::Kubernetes);
            object.text("metadata.name").unwrap_or(key).clone_into(&mut file.label);
            let identity = (object.text("metadata.namespace"), name(object), key, text);
            if are_alone && Outline::of(text).is_of_nats(key) && seen.insert(identity) {
                files.add_candidate(file);
            } else {
                files.add(file);
            }
        }
    }
}
