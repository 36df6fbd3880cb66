//! What an epoch reports of one server, service, stream or consumer.

use std::collections::BTreeMap;

use jiff::Timestamp;
use nats_hindsight_model::rows::{Absent, AnyTable, Cell, Declared, Role, Row, Type};
use smol_str::SmolStr;

/// Some values of a row. Servers omit most fields, so only those are kept that the reply has.
#[derive(Clone, Debug, Default)]
pub(super) struct Values {
    pub(super) columns: &'static [&'static Declared],
    /// Each with the position of its column.
    pub(super) cells: Vec<(usize, Cell)>,
}

impl Values {
    pub(super) fn read(columns: &'static [&'static Declared], row: &Row<'_, AnyTable>) -> Self {
        let cells = columns.iter().map(|column| row.cell(column)).enumerate();
        let cells = cells.filter(|(_, cell)| **cell != Cell::Absent);
        Self { columns, cells: cells.map(|(at, cell)| (at, cell.clone())).collect() }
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
}

impl Facts {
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
