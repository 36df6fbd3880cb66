//! All tables.

use nats_hindsight_model::rows::TableKind;

use crate::judged::Judged;
use crate::logged::Logged;
use crate::recorded::{self, Recorded};
use crate::table::{Column, Row, Table, pick};

/// Where the rows of a table come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// Replies and requests.
    Recorded(Recorded),
    /// The report.
    Judged(Judged),
    /// Server logs.
    Logged(Logged),
}

/// A table that can be exported.
#[derive(Clone, Debug)]
pub struct Exported {
    /// How it is written.
    pub table: Table,
    pub(crate) origin: Origin,
    /// The places of its columns among all that there are.
    pub(crate) picked: Vec<usize>,
}

impl Exported {
    fn new(table: Table, origin: Origin) -> Self {
        let picked = (0..table.columns.len()).collect();
        Self { table, origin, picked }
    }

    /// The same table with only some of its columns, by their places.
    #[must_use]
    pub fn with_columns(mut self, places: &[usize]) -> Self {
        let column = |at: &usize| self.table.columns.get(*at).cloned();
        let columns = places.iter().filter_map(column).collect();
        self.picked = places.iter().filter_map(|at| self.picked.get(*at).copied()).collect();
        self.table.columns = columns;
        self
    }

    /// Whether its rows come from the report, for which every epoch has to be judged in order.
    pub fn is_judged(&self) -> bool {
        matches!(self.origin, Origin::Judged(_))
    }

    /// The wanted values of a whole row.
    pub(crate) fn pick(&self, row: Row) -> Row {
        pick(row, &self.picked)
    }
}

/// All tables: those of the report, then those of requests and services, then those of replies and of logs.
pub fn all() -> Vec<Exported> {
    let judged = Judged::ALL.into_iter().map(|judged| (judged.table(), Origin::Judged(judged)));
    let replies = TableKind::ALL.into_iter().map(Recorded::Rows);
    let recorded = [Recorded::Answers, Recorded::Services].into_iter().chain(replies);
    let recorded = recorded.map(|recorded| (recorded::table(recorded), Origin::Recorded(recorded)));
    let logged = Logged::ALL.into_iter().map(|logged| (logged.table(), Origin::Logged(logged)));
    judged
        .chain(recorded)
        .chain(logged)
        .map(|(table, origin)| Exported::new(table, origin))
        .collect()
}

/// The table of this name.
pub fn table(name: &str) -> Option<Exported> {
    all().into_iter().find(|known| known.table.name == name)
}

/// The table of this name, with these columns in this order.
pub fn table_with(name: &str, columns: &[&str]) -> Option<Exported> {
    let table = table(name)?;
    let place = |wanted: &&str| table.table.columns.iter().position(|one| one.name == **wanted);
    let places: Vec<usize> = columns.iter().filter_map(place).collect();
    Some(table.with_columns(&places))
}

/// The tables of these names; all if there are none. `-` and `_` are the same.
///
/// # Errors
/// A name that no table has.
pub fn named(names: &[String]) -> Result<Vec<Exported>, String> {
    let mut wanted = Vec::new();
    for name in names {
        let plain = name.trim().to_ascii_lowercase().replace('-', "_");
        wanted.push(table(&plain).ok_or_else(|| name.clone())?);
    }
    Ok(if wanted.is_empty() { all() } else { wanted })
}

/// These tables with their columns, as a page for a terminal.
pub fn described(tables: &[Exported]) -> String {
    let column = |column: &Column| {
        format!("  {:<26} {:<23} {}\n", column.name, column.kind.name(), column.doc)
    };
    let table = |Exported { table, .. }: &Exported| {
        let columns: String = table.columns.iter().map(column).collect();
        format!("{}: {}\n{columns}\n", table.name, table.doc)
    };
    tables.iter().map(table).collect()
}
