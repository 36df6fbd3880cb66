//! Merges default labels of epochs that share a server.

use std::collections::{BTreeMap, BTreeSet};

use super::Identity;
use crate::order::IntoMap as _;

/// The label of every epoch after merging. A configured label never changes.
pub(super) fn merge(identities: &[Identity]) -> Vec<String> {
    // With one label there is nothing to merge.
    if identities.windows(2).all(|two| two[0].label == two[1].label) {
        return identities.iter().map(|identity| identity.label.clone()).collect();
    }
    let mut labels_of_server: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for identity in identities {
        for process in identity.servers.iter() {
            labels_of_server.entry(&process.id).or_default().insert(&identity.label);
        }
    }
    let mut merged: BTreeMap<&str, String> =
        identities.iter().map(|i| (i.label.as_str(), i.label.clone())).into_map();
    let configured: BTreeSet<&str> =
        identities.iter().filter(|i| i.label_set).map(|i| i.label.as_str()).collect();
    // Labels spread along shared servers until nothing changes. Every step lowers the rank of a
    // label, so this ends.
    let rank = |label: &String| (!configured.contains(label.as_str()), label.clone());
    loop {
        let mut changed = false;
        for labels in labels_of_server.values() {
            let Some(least) = labels.iter().map(|label| rank(&merged[label])).min() else {
                continue;
            };
            for label in labels.iter().filter(|label| !configured.contains(*label)) {
                if rank(&merged[label]) > least {
                    merged.insert(label, least.1.clone());
                    changed = true;
                }
            }
        }
        if !changed {
            break;
        }
    }
    identities.iter().map(|identity| merged[identity.label.as_str()].clone()).collect()
}
