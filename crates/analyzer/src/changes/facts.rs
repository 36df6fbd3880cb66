//! What an epoch reports of one server, service, stream or consumer.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::{
    Absent, AnyTable, Cell, Column, Declared, Role, Row, Table, Type, Value,
};
use smol_str::SmolStr;

use super::Thing;
use crate::report::Subject;

/// Some values of a row. Servers omit most fields, so only those are kept that the reply has.
#[derive(Clone, Debug, Default)]
pub(super) struct Values {
    pub(super) columns: &'static [&'static Declared],
    /// Each with the position of its column.
    pub(super) cells: Vec<(usize, Cell)>,
}

impl Values {
    pub(super) fn read(columns: &'static [&'static Declared], row: &Row<'_, AnyTable>) -> Self {
        let mut cells = Vec::with_capacity(columns.len());
        for (at, column) in columns.iter().enumerate() {
            match row.cell(column) {
                Cell::Absent => {}
                cell => cells.push((at, cell.clone())),
            }
        }
        Self { columns, cells }
    }

    fn cell(&self, column: &Declared) -> Option<&Cell> {
        let found = self.cells.iter().find(|(at, _)| std::ptr::eq(self.columns[*at], column));
        found.map(|(_, cell)| cell)
    }
}

/// The values of a thing, from its leader if it has one.
#[derive(Clone, Debug, Default)]
pub struct Facts {
    /// The values whose change is an event: settings, the leader, the time of a reload.
    pub(super) watched: Values,
    /// The values that change all the time.
    pub(super) numbers: Values,
    /// The version of the server that reported them.
    pub(crate) version: Option<SmolStr>,
    /// The id of a server, which changes with each start.
    pub process: Option<SmolStr>,
    /// The names of the servers that report a part of JetStream, in order.
    pub(crate) hosts: Vec<SmolStr>,
    /// The instances of a service, by version.
    pub(crate) instances: BTreeMap<SmolStr, usize>,
    /// What the instances of each version have counted since they started.
    pub(crate) served: BTreeMap<SmolStr, Served>,
    /// The messages that the clients of an account have published, if all servers report them.
    pub(crate) published: Option<u64>,
    /// Whether the values are those of its leader, or of its only replica.
    pub(crate) is_authoritative: bool,
    /// The start of the epoch that reported them.
    pub(crate) seen_ms: i64,
    pub(super) cluster: SmolStr,
    pub(super) domain: SmolStr,
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Served {
    pub(crate) requests: u64,
    pub(crate) errors: u64,
}

impl Facts {
    /// A value that a state keeps.
    pub(crate) fn get<T: Table, V: Value>(&self, column: Column<T, V>) -> Option<V> {
        let column = column.declared();
        self.cell(column).map_or_else(|| V::absent(column.absent), V::read)
    }

    /// The subject that checks use for the thing with these facts.
    pub(crate) fn subject(&self, thing: &Thing) -> Option<Subject> {
        let (cluster, domain) = (self.cluster.clone(), self.domain.clone());
        let (account, name) = (thing.path.first()?.clone(), thing.path.last()?.clone());
        let account_id = account.clone();
        Some(match thing.kind {
            "server" => self.server(&name),
            "account" => Subject::Account { account, account_id },
            "service" => Subject::Service { account, account_id, service: name },
            "stream" => Subject::Stream { account, account_id, domain, cluster, stream: name },
            "consumer" => Subject::Consumer {
                account,
                account_id,
                domain,
                cluster,
                stream: thing.path.get(1)?.clone(),
                consumer: name,
            },
            _ => return None,
        })
    }

    /// A server without a cluster is filed under its own name.
    fn server(&self, name: &SmolStr) -> Subject {
        let cluster = if self.cluster.is_empty() { name } else { &self.cluster };
        Subject::Server { cluster: cluster.clone(), server: name.clone() }
    }

    pub(crate) fn host_subjects(&self) -> Vec<Subject> {
        self.hosts.iter().map(|name| self.server(name)).collect()
    }

    fn cell(&self, column: &Declared) -> Option<&Cell> {
        self.numbers.cell(column).or_else(|| self.watched.cell(column))
    }

    /// A value as text; `None` if it is not known.
    pub(super) fn text(&self, column: &Declared) -> Option<String> {
        let Some(cell) = self.cell(column) else {
            if column.absent != Absent::Zero || !column.is_reported_by(self.version.as_deref()) {
                return None;
            }
            let zero = match column.of {
                Type::Presence | Type::Flag => "false",
                Type::Text | Type::Labels => "",
                Type::Names => "[]",
                Type::Time => return None,
                _ => "0",
            };
            return Some(zero.to_owned());
        };
        match cell {
            Cell::Absent | Cell::Other | Cell::Block => None,
            Cell::Text(text) if column.of == Type::Time => {
                Some(text.parse::<Timestamp>().ok()?.to_string())
            }
            Cell::Text(text) => Some(text.to_string()),
            Cell::Time(time) => Some(time.to_string()),
            Cell::Labels(labels) if labels.is_empty() => Some(String::new()),
            other => Some(other.to_json().to_string()),
        }
    }

    /// Its counters, by name.
    pub fn counters(&self) -> BTreeMap<String, u64> {
        let counters = self.numbers.columns.iter().filter(|column| column.role == Role::Counter);
        counters
            .filter_map(|column| {
                Some((column.name.to_lowercase(), self.text(column)?.parse().ok()?))
            })
            .collect()
    }
}
