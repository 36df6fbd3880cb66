//! What differs between two lists of things.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_export::table::{Role, Value};
use schemars::JsonSchema;
use serde::Serialize;
use smol_str::SmolStr;

use crate::things::{Facts, INSTANCES, LEADER, LOADED, PROCESS, Thing, Things, hosts, servers};

/// Something that changed.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
pub struct Change {
    /// What it is about.
    pub thing: Thing,
    /// What changed of it.
    #[serde(flatten)]
    pub what: What,
    /// The servers that hosted it, if all of them are gone (`not_seen`) or restarted (`disappeared`).
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub with_servers: Vec<SmolStr>,
}

/// What changed of a thing.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
#[serde(tag = "change", rename_all = "snake_case")]
pub enum What {
    /// It is new, and everybody who could have told of it before answered.
    Appeared,
    /// It is gone, and everybody who could tell of it answered.
    Disappeared,
    /// It is no longer reported, and a server that could report it did not answer or is gone.
    NotSeen,
    /// One of its values is another one.
    Changed {
        /// Name of the value.
        field: String,
        /// What it was.
        from: String,
        /// What it is.
        to: String,
    },
}

/// What changed from one list to the next. Each comes with whether everybody answered who could tell of more:
/// otherwise who is missing from the later list may still be there, and who is new may have been there.
pub(crate) fn compare(
    (before, all_told_before): (&Things, bool),
    (after, all_told): (&Things, bool),
) -> Vec<Change> {
    let mut changes = Vec::new();
    for (thing, facts) in after {
        let change = |what| Change { thing: thing.clone(), what, with_servers: Vec::new() };
        match before.get(thing) {
            None if all_told_before => changes.push(change(What::Appeared)),
            None => {}
            Some(known) => changes.extend(changed(known, facts).into_iter().map(change)),
        }
    }
    let is_restart =
        |one: &&Change| matches!(&one.what, What::Changed { field, .. } if field == PROCESS);
    let restarted: BTreeSet<SmolStr> =
        changes.iter().filter(is_restart).map(|one| one.thing.name().into()).collect();
    let running = LazyCell::new(|| servers(after));
    for (thing, facts) in before.iter().filter(|(thing, _)| !after.contains_key(*thing)) {
        // Nobody deleted a stream whose servers are all down, or did not recover it when they started.
        let is_hosted = all_told && thing.kind != "meta group" && hosts(facts).next().is_some();
        let is_offline = is_hosted && hosts(facts).all(|host| !running.contains(host));
        let is_lost = is_hosted && hosts(facts).all(|host| restarted.contains(host));
        let with_servers =
            hosts(facts).filter(|_| is_offline || is_lost).map(SmolStr::from).collect();
        let what = if all_told && !is_offline { What::Disappeared } else { What::NotSeen };
        changes.push(Change { thing: thing.clone(), what, with_servers });
    }
    changes.sort_by(|a, b| a.thing.cmp(&b.thing));
    changes
}

/// Values that both lists tell and that differ. Those of the moment change all the time, so only some
/// count; counters are no changes at all.
fn changed(before: &Facts, after: &Facts) -> Vec<What> {
    let counts = |name: &str, role: Role| {
        role == Role::Setting
            || [PROCESS, LOADED, LEADER, INSTANCES, "version", "created", "paused"].contains(&name)
    };
    let restarted =
        before.get(PROCESS).map(|fact| &fact.value) != after.get(PROCESS).map(|fact| &fact.value);
    let both = after.iter().filter_map(|(name, fact)| Some((name, before.get(name)?, fact)));
    both.filter(|(name, before, after)| before.value != after.value && counts(name, after.role))
        // A new process has read its configuration, too.
        .filter(|(name, _, _)| !(restarted && *name == LOADED))
        .map(|(name, before, after)| What::Changed {
            field: name.to_string(),
            from: shown(&before.value),
            to: shown(&after.value),
        })
        .collect()
}

/// A value as text. Instances by version are shown as `1.2.0 ×3`.
fn shown(value: &Value) -> String {
    match value {
        Value::Text(text) => instances(text).unwrap_or_else(|| text.to_string()),
        other => other.to_string(),
    }
}

fn instances(text: &str) -> Option<String> {
    let versions: BTreeMap<String, u64> =
        serde_json::from_str(text.strip_prefix('{').map(|_| text)?).ok()?;
    let shown = versions.iter().map(|(version, count)| format!("{version} ×{count}"));
    Some(shown.collect::<Vec<_>>().join(" and "))
}
