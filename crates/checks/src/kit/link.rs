//! One connection of a server: to a client, to another server of its cluster, or to another cluster.

use std::time::Duration;

use nats_hindsight_model::rows::{Column, Declared, Row, Table, Value};
use smol_str::SmolStr;

use super::{Hidden, ToldRow};
use crate::verdict::{Citation, Fact};

/// A connection, as a server lists it.
pub(crate) struct Link<'a, T> {
    pub(crate) row: Row<'a, T>,
    /// Name of the server.
    pub(crate) server: &'a SmolStr,
    /// Whether the reply came without an envelope.
    pub(super) bare: bool,
}

impl<T> Clone for Link<'_, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Link<'_, T> {}

impl<'a, T: Table> Link<'a, T> {
    /// A row of this reply.
    pub(super) fn new(told: &'a ToldRow, row: Row<'a, T>) -> Self {
        Self { row, server: &told.server, bare: told.bare }
    }

    /// The value in a column.
    pub(crate) fn get<V: Value>(&self, column: Column<T, V>) -> Result<V, Hidden> {
        Ok(self.row.get(column)?)
    }

    /// The RTT in a column; `None` until the server has measured it.
    pub(crate) fn rtt(&self, column: Column<T, Duration>) -> Option<Duration> {
        self.row.get(column).ok().filter(|rtt| !rtt.is_zero())
    }

    /// Cites the value in a column under a name.
    pub(crate) fn fact(&self, name: &'static str, column: &'static Declared) -> Fact {
        self.fact_below(name, &self.row, column)
    }

    /// The same for a row below it.
    pub(crate) fn fact_below<U: Table>(
        &self,
        name: &'static str,
        row: &Row<'_, U>,
        column: &'static Declared,
    ) -> Fact {
        let reply = Citation::data(row.endpoint(), self.server, self.bare);
        reply.fact(name, row.cell(column).to_json(), row.path_of(column))
    }
}
