//! The servers, services, streams and consumers of an epoch, by what stays the same of them.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_export::list::{self, Exported};
use nats_hindsight_export::table::{Role, Row, Value};
use schemars::JsonSchema;
use serde::Serialize;
use smol_str::{SmolStr, format_smolstr};

/// Something that can appear, change and disappear.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
pub struct Thing {
    /// `server`, `service`, `stream`, `consumer`, `account` or `meta group`.
    pub kind: &'static str,
    /// Its name, after the names of what it belongs to: the account and the stream of a consumer.
    pub path: Vec<SmolStr>,
}

impl Thing {
    /// Its own name.
    pub fn name(&self) -> &str {
        self.path.last().map_or("", SmolStr::as_str)
    }
}

/// What is told of a thing, by the name of the column.
pub(crate) type Facts = BTreeMap<SmolStr, Fact>;

/// A value of a thing.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Fact {
    pub(crate) role: Role,
    pub(crate) value: Value,
}

/// All things of one epoch.
pub(crate) type Things = BTreeMap<Thing, Facts>;

/// A table, and how its rows become things.
struct Source {
    table: &'static str,
    kind: &'static str,
    /// The columns with the names that make up the path.
    path: &'static [&'static str],
    /// Columns that count beside the settings, and what they are called here.
    also: &'static [(&'static str, &'static str)],
}

/// The name of the fact that says which servers of a group speak for it.
pub(crate) const LEADER: &str = "leader";
/// The name of the fact that changes with each start of a process.
pub(crate) const PROCESS: &str = "process";
/// The name of the fact that changes when a server reads its configuration again.
pub(crate) const LOADED: &str = "configuration";
/// The name of the fact that counts instances by version.
pub(crate) const INSTANCES: &str = "instances";

/// What the names of the facts begin with that say which servers report a part of JetStream.
const HOST: &str = "hosted by ";

const SOURCES: [Source; 6] = [
    Source {
        table: "servers",
        kind: "server",
        path: &["told_by_cluster", "told_by"],
        also: &[("told_by_version", "version"), ("told_by_id", PROCESS), ("config_loaded", LOADED)],
    },
    Source { table: "accounts", kind: "account", path: &["id"], also: &[] },
    Source {
        table: "streams",
        kind: "stream",
        path: &["in_account", "name"],
        also: &[("leader", LEADER), ("created", "created")],
    },
    Source {
        table: "consumers",
        kind: "consumer",
        path: &["in_account", "in_stream", "name"],
        also: &[("leader", LEADER), ("paused", "paused")],
    },
    Source {
        table: "jetstream",
        kind: "meta group",
        path: &["domain"],
        also: &[("meta_leader", LEADER)],
    },
    Source {
        table: "services",
        kind: "service",
        path: &["account", "service"],
        also: &[("version", INSTANCES), ("answered", "answered")],
    },
];

/// The tables to read, with the columns that count.
pub(crate) fn tables() -> Vec<Exported> {
    let table = |source: &Source| {
        let table = list::table(source.table)?;
        let wanted = |column: &str, role: Role| {
            role != Role::Gauge
                || source.path.contains(&column)
                || source.also.iter().any(|(known, _)| *known == column)
                || column == "told_by"
        };
        let columns = table.table.columns.iter().enumerate();
        let places: Vec<usize> = columns
            .filter(|(_, column)| wanted(&column.name, column.role))
            .map(|(at, _)| at)
            .collect();
        Some(table.with_columns(&places))
    };
    SOURCES.iter().filter_map(table).collect()
}

/// Adds the rows of one table. `at` is its place among [`tables`].
pub(crate) fn add(things: &mut Things, tables: &[Exported], at: usize, rows: &[Row]) {
    let (Some(source), Some(table)) = (SOURCES.get(at), tables.get(at)) else { return };
    let columns: Vec<&str> =
        table.table.columns.iter().map(|column| column.name.as_str()).collect();
    let mut counts: BTreeMap<Thing, BTreeMap<String, usize>> = BTreeMap::new();
    for row in rows {
        let of = |name: &str| columns.iter().position(|column| *column == name).map(|at| &row[at]);
        let path: Vec<SmolStr> = source.path.iter().map(|name| text(of(name))).collect();
        let thing = Thing { kind: source.kind, path };
        if source.table == "services" {
            if of("answered") == Some(&Value::Flag(true)) {
                *counts.entry(thing).or_default().entry(text(of("version")).into()).or_default() +=
                    1;
            }
            continue;
        }
        let facts = table.table.columns.iter().zip(row).filter_map(|(column, value)| {
            let also = source.also.iter().find(|(known, _)| *known == column.name);
            let name = match also {
                Some((_, name)) => name,
                None if column.role == Role::Gauge => return None,
                None => column.name.as_str(),
            };
            let is_name = source.path.contains(&column.name.as_str()) || *value == Value::Null;
            (!is_name).then(|| (name.into(), Fact { role: column.role, value: value.clone() }))
        });
        // What the leader tells of a group counts.
        let leads = text(of("told_by")) == text(of("leader").or(of("meta_leader")));
        let known = things.entry(thing).or_default();
        if leads || known.is_empty() {
            known.extend(facts);
        }
        if source.table != "servers" {
            let host = format_smolstr!("{HOST}{}", text(of("told_by")));
            known.insert(host, Fact { role: Role::Gauge, value: Value::Null });
        }
    }
    for (thing, versions) in counts {
        let value = Value::Text(serde_json::json!(versions).to_string().into());
        things
            .entry(thing)
            .or_default()
            .insert(INSTANCES.into(), Fact { role: Role::Gauge, value });
    }
}

/// The servers that report a stream, a consumer, an account or a meta group.
pub(crate) fn hosts(facts: &Facts) -> impl Iterator<Item = &str> {
    facts.keys().filter_map(|name| name.strip_prefix(HOST))
}

/// The names of all servers that answered.
pub(crate) fn servers(things: &Things) -> BTreeSet<&str> {
    let servers = things.keys().filter(|thing| thing.kind == "server").map(Thing::name);
    servers.chain(things.values().flat_map(hosts)).collect()
}

fn text(value: Option<&Value>) -> SmolStr {
    match value {
        Some(Value::Text(text)) => text.clone(),
        _ => SmolStr::default(),
    }
}
