//! What differs between two lists of things.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use smol_str::SmolStr;

use super::{Facts, State, Thing};

/// The field that says which server leads a group.
pub(crate) const LEADER: &str = "leader";
/// The field that changes with each start of a process.
pub(crate) const PROCESS: &str = "process";
/// The field that changes when a server reads its configuration again.
pub(crate) const LOADED: &str = "configuration";
/// The field that counts instances by version.
pub(crate) const INSTANCES: &str = "instances";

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

/// What changed from one state to the next. What an incomplete state lacks may have been there.
pub fn compare(before: &State, after: &State) -> Vec<Change> {
    let (all_told_before, all_told) = (before.is_complete, after.is_complete);
    let (before, after) = (&before.things, &after.things);
    let mut changes = Vec::new();
    // Both are in order, so nothing is searched.
    let (mut earlier, mut gone) = (before.iter().peekable(), Vec::new());
    for (thing, facts) in after {
        let change = |what| Change { thing: thing.clone(), what, with_servers: Vec::new() };
        gone.extend(std::iter::from_fn(|| earlier.next_if(|(other, _)| *other < thing)));
        match earlier.next_if(|(other, _)| *other == thing) {
            None if all_told_before => changes.push(change(What::Appeared)),
            None => {}
            Some((_, known)) => changes.extend(changed(known, facts).into_iter().map(change)),
        }
    }
    let is_restart =
        |one: &&Change| matches!(&one.what, What::Changed { field, .. } if field == PROCESS);
    let restarted: BTreeSet<SmolStr> =
        changes.iter().filter(is_restart).map(|one| one.thing.name().into()).collect();
    let running = LazyCell::new(|| {
        let servers = after.keys().filter(|thing| thing.kind == "server").map(Thing::name);
        servers.chain(after.values().flat_map(hosts)).collect::<BTreeSet<_>>()
    });
    for (thing, facts) in gone.into_iter().chain(earlier) {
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

fn hosts(facts: &Facts) -> impl Iterator<Item = &str> {
    facts.hosts.iter().map(SmolStr::as_str)
}

/// The watched values that both states report and that differ, by the name of their field.
fn changed(before: &Facts, after: &Facts) -> Vec<What> {
    let mut all = std::collections::BTreeMap::new();
    let mut add = |field: &str, text: &dyn Fn(&Facts) -> Option<String>| {
        if let (Some(from), Some(to)) = (text(before), text(after))
            && from != to
        {
            all.insert(field.to_owned(), What::Changed { field: field.to_owned(), from, to });
        }
    };
    if after.process.is_some() {
        add(PROCESS, &|it| it.process.as_ref().map(ToString::to_string));
        add("version", &|it| it.version.as_ref().map(ToString::to_string));
    }
    if before.instances != after.instances {
        add(INSTANCES, &|it| Some(instances(it)));
    }
    if before.watched.cells != after.watched.cells {
        for column in after.watched.columns {
            let field = match column.name {
                // A new process has read its configuration, too.
                "CONFIG_LOADED" if before.process != after.process => continue,
                "CONFIG_LOADED" => LOADED,
                "META_LEADER" => LEADER,
                name => &name.to_lowercase(),
            };
            add(field, &|it| it.text(column));
        }
    }
    all.into_values().collect()
}

/// `1.2.0 ×3 and 1.3.0 ×1`.
fn instances(facts: &Facts) -> String {
    let shown = facts.instances.iter().map(|(version, count)| format!("{version} ×{count}"));
    shown.collect::<Vec<_>>().join(" and ")
}
