//! Makes one row of what a server reported more than once in an epoch.
//!
//! A connection can be in the list of the whole server, in the list of its account, and on two pages
//! of a list that changed meanwhile. A server that is asked through both the system account and its
//! monitoring port reports everything twice. Counts and sums over such rows would be wrong.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::epoch::ToldReply;
use nats_hindsight_model::rows::{AnyTable, Cell, Declared, Row, TableKind};

type Told<'a> = ToldReply<'a, AnyTable>;

/// One row, and its repetitions.
pub(crate) struct Merged<'a> {
    /// The row from the list of the whole server, if it is in one.
    pub(crate) first: Told<'a>,
    others: Vec<Told<'a>>,
}

impl<'a> Merged<'a> {
    fn new(first: Told<'a>) -> Self {
        Self { first, others: Vec::new() }
    }

    fn add(&mut self, mut told: Told<'a>) {
        if self.first.scope.is_some() && told.scope.is_none() {
            std::mem::swap(&mut self.first, &mut told);
        }
        self.others.push(told);
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = &Row<'a, AnyTable>> {
        std::iter::once(&self.first).chain(&self.others).map(|told| &told.row)
    }

    /// Lists are requested with different options, so each can have fields that the others lack.
    pub(crate) fn cell(&self, column: &'static Declared) -> &'a Cell {
        let mut cells = self.rows().map(|row| row.cell(column));
        cells.find(|cell| **cell != Cell::Absent).unwrap_or_else(|| self.first.row.cell(column))
    }
}

/// The rows of a table without repetitions, in their order. `keys` identify a row on its server.
pub(crate) fn merge<'a>(
    table: TableKind,
    keys: &[&'static Declared],
    rows: Vec<Told<'a>>,
) -> Vec<Merged<'a>> {
    match (table, keys) {
        (TableKind::Connections | TableKind::ClosedConnections, [.., cid]) => by_cid(cid, rows),
        _ => without_repetitions_over_http(keys, rows),
    }
}

/// A server never gives the same `cid` to two connections.
fn by_cid<'a>(cid: &'static Declared, rows: Vec<Told<'a>>) -> Vec<Merged<'a>> {
    let mut places: BTreeMap<(&str, u64), usize> = BTreeMap::new();
    let mut merged: Vec<Merged<'a>> = Vec::with_capacity(rows.len());
    for told in rows {
        if let Cell::Unsigned(cid) = told.row.cell(cid) {
            match places.entry((told.server, *cid)) {
                Entry::Occupied(place) => {
                    merged[*place.get()].add(told);
                    continue;
                }
                Entry::Vacant(place) => place.insert(merged.len()),
            };
        }
        merged.push(Merged::new(told));
    }
    merged
}

/// In other tables two rows of one reply can have the same keys, such as two imports of one subject.
/// So a row is left out only if it came over HTTP, and the system account reported it as well.
fn without_repetitions_over_http<'a>(
    keys: &[&'static Declared],
    mut rows: Vec<Told<'a>>,
) -> Vec<Merged<'a>> {
    if rows.iter().any(|told| told.bare) {
        let key = |told: &Told<'a>| {
            let cells = keys.iter().map(|key| told.row.cell(key).to_json().to_string());
            let account = told.scope.and_then(|scope| scope.account.as_deref());
            (told.server, account, cells.collect::<Vec<_>>())
        };
        let known: BTreeSet<_> = rows.iter().filter(|told| !told.bare).map(key).collect();
        rows.retain(|told| !told.bare || known.is_empty() || !known.contains(&key(told)));
    }
    rows.into_iter().map(Merged::new).collect()
}
