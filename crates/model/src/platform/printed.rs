//! Pods from the text of `kubectl` have no `uid` and often no namespace, so their names tell which are the same.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_bundle::platform::Objects;
use smol_str::SmolStr;

use super::{Meta, Pod};

/// Keeps the most detailed form of each pod.
pub(super) fn merge(all: &mut Objects) {
    if all.pods.iter().all(|pod| pod.printed.is_none()) {
        return;
    }
    complete_namespaces(all);
    let key = |pod: &Pod| (pod.meta.namespace.clone(), pod.meta.name.clone());
    let mut printed: Vec<Pod> = all.pods.extract_if(.., |pod| pod.printed.is_some()).collect();
    printed.sort();
    printed.sort_by_key(|pod| {
        (shows_state(pod), pod.printed.map(|it| it.form), pod.meta.newest, pod.printed)
    });
    let mut best = BTreeMap::new();
    for mut pod in printed {
        if let Some(Pod { printed: Some(other), .. }) = best.get(&key(&pod))
            && let Some(own) = &mut pod.printed
        {
            own.age = own.age.or(other.age);
            own.since_restart = own.since_restart.or(other.since_restart);
        }
        best.insert(key(&pod), pod);
    }
    for pod in &all.pods {
        best.remove(&key(pod));
    }
    all.pods.extend(best.into_values());
}

/// A description may be cut off before its containers.
fn shows_state(pod: &Pod) -> bool {
    pod.phase == "Pending"
        || !pod.reason.is_empty()
        || pod.containers.iter().any(|it| !it.runs.is_empty() || !it.waiting.is_empty())
}

/// An object without a namespace gets that of its workload, if only one has that name.
fn complete_namespaces(all: &mut Objects) {
    let stem =
        |meta: &Meta| SmolStr::from(meta.name.trim_end_matches(|c: char| c.is_ascii_digit()));
    let mut known: BTreeMap<SmolStr, BTreeSet<SmolStr>> = BTreeMap::new();
    for pod in all.pods.iter().filter(|pod| !pod.meta.namespace.is_empty()) {
        known.entry(stem(&pod.meta)).or_default().insert(pod.meta.namespace.clone());
    }
    let events = all.events.iter_mut().map(|event| &mut event.meta);
    for meta in all.pods.iter_mut().map(|pod| &mut pod.meta).chain(events) {
        if meta.namespace.is_empty()
            && let Some(only) =
                known.get(&stem(meta)).filter(|it| it.len() == 1).and_then(BTreeSet::first)
        {
            meta.namespace = only.clone();
        }
    }
}
