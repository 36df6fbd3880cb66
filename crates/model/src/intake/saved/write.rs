//! Writes a tree as the JSON that the decoder reads.

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_bundle::pasted::{Node, Value};
use nats_hindsight_snapshot::Endpoint;

use super::UNKNOWN_TIME;
use super::merge::{object_at, value_at};
use crate::rows::{Absent, TableKind, Type, UNKNOWN_BLOCK, tables};
use crate::settings::SETTINGS;

/// Most replicas that a stream or consumer can be configured with.
const MAX_REPLICAS: u64 = 5;

/// Which of the numbers that print the same is taken for a rounded one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Usage {
    #[default]
    Printed,
    /// The lowest usage under the highest limit.
    Least,
    /// The highest usage under the lowest limit.
    Most,
}

/// How the values are read that a text only hints at.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reading {
    pub(super) usage: Usage,
    /// The time that ages count back from.
    pub(super) now: Timestamp,
}

impl Default for Reading {
    fn default() -> Self {
        Self { usage: Usage::Printed, now: UNKNOWN_TIME }
    }
}

/// A tree as JSON.
pub(super) fn json(tree: &Node, reading: Reading) -> String {
    let mut tree = tree.clone();
    resolve("", &mut tree, reading);
    tree.to_json()
}

fn resolve(name: &str, node: &mut Node, reading: Reading) {
    match &mut node.value {
        Value::List { items, .. } => items.iter_mut().for_each(|item| resolve(name, item, reading)),
        Value::Object { fields, .. } => {
            for (name, it) in fields.iter_mut() {
                resolve(name, it, reading);
            }
        }
        Value::Rounded(number) => {
            let is_limit = name.starts_with("max_") || name.starts_with("reserved_");
            node.value = Value::from(match (reading.usage, is_limit) {
                (Usage::Printed, _) => number.printed,
                (Usage::Least, false) | (Usage::Most, true) => number.low,
                (Usage::Least, true) | (Usage::Most, false) => number.high,
            });
        }
        Value::Ago(ns) => {
            let time = reading.now.checked_sub(SignedDuration::from_nanos(*ns));
            node.value = time.map_or(Value::Unknown, |time| Value::Text(time.to_string()));
        }
        _ => {}
    }
}

/// Whether a tree has a rounded number.
pub(super) fn is_rounded(node: &Node) -> bool {
    matches!(node.value, Value::Rounded(_))
        || node.items().iter().chain(node.fields().iter().map(|(_, field)| field)).any(is_rounded)
}

/// Marks the fields as unknown that an open object lacks. Servers omit many fields when they are zero, so without
/// the mark a field that was cut off would read as zero.
pub(super) fn mark_unknown(reply: &mut Node, endpoint: &Endpoint) {
    let endpoint = if *endpoint == Endpoint::STATSZ { &Endpoint::VARZ } else { endpoint };
    let whole =
        TableKind::ALL.into_iter().find(|it| it.list().is_none() && it.endpoint() == *endpoint);
    if let Some(table) = whole {
        mark_row(reply, table);
    }
    if *endpoint == Endpoint::VARZ {
        for setting in SETTINGS {
            mark(reply, setting.path);
        }
    }
}

fn mark_row(row: &mut Node, table: TableKind) {
    let size = row.count("config.num_replicas").filter(|&size| size > 0);
    if let Some(group) = row.get_mut("cluster") {
        mark_leader(group);
        fill_replicas(group, size);
    }
    let size = row.count("meta_cluster.cluster_size");
    if let Some(group) = row.get_mut("meta_cluster") {
        mark_leader(group);
        drop_cut_members(group, size);
    }
    for column in tables::columns(table).iter().filter(|column| !column.path.is_empty()) {
        if column.absent == Absent::Zero || column.of == Type::Presence {
            mark(row, column.path);
        }
    }
    for below in TableKind::ALL {
        let Some((_, path)) = below.list().filter(|(above, _)| *above == table) else { continue };
        match row.get_mut(path).map(|list| &mut list.value) {
            Some(Value::List { items, .. }) => items.iter_mut().for_each(|it| mark_row(it, below)),
            Some(Value::Object { fields, .. }) => {
                for (_, it) in fields.iter_mut() {
                    mark_row(it, below);
                }
            }
            _ => {}
        }
    }
}

/// A leader that was cut off would look like an election.
fn mark_leader(group: &mut Node) {
    let follows = ["replicas", "cluster_size"].iter().any(|field| group.get(field).is_some());
    if group.is_open() && !follows && group.get("leader").is_none() {
        group.set("leader", value_at(group, Value::Unknown));
    }
}

/// A part of the replicas would look like a smaller group, so each one that may be missing gets an entry of which
/// nothing is known, not even the name.
fn fill_replicas(group: &mut Node, size: Option<u64>) {
    if group.is_open() && group.get("replicas").is_none() && size > Some(1) {
        group.set("replicas", value_at(group, Value::List { items: Vec::new(), open: true }));
    }
    let unshown = object_at(group);
    if let Some(Value::List { items, open: true }) =
        group.get_mut("replicas").map(|it| &mut it.value)
    {
        let followers = size.unwrap_or(MAX_REPLICAS).min(MAX_REPLICAS) - 1;
        items.extend((items.len() as u64..followers).map(|_| unshown.clone()));
    }
}

/// A part of the meta group would look like a smaller one.
fn drop_cut_members(group: &mut Node, size: Option<u64>) {
    let is_cut = |list: &Node| {
        list.is_open() && size.is_none_or(|size| list.items().len() as u64 + 1 < size)
    };
    if group.get("replicas").is_some_and(is_cut) {
        group.take("replicas");
    }
}

fn mark(node: &mut Node, path: &str) {
    let (name, rest) = path.split_once('.').map_or((path, None), |(name, rest)| (name, Some(rest)));
    let unknown = if rest.is_some() { Value::from(UNKNOWN_BLOCK) } else { Value::Unknown };
    let is_open = node.is_open();
    match (node.get_mut(name), rest) {
        (Some(field), Some(_)) if field.value == Value::Unknown && is_open => field.value = unknown,
        (Some(field), Some(rest)) => mark(field, rest),
        (None, _) if is_open => node.set(name, value_at(node, unknown)),
        _ => {}
    }
}
