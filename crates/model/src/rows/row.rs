//! A row as a check sees it.

use std::iter::successors;
use std::marker::PhantomData;
use std::sync::{Arc, LazyLock};

use nats_hindsight_snapshot::Endpoint;
use serde_json::Value as Json;
use smol_str::SmolStr;

use super::cell::{Cell, Value};
use super::column::{Column, Declared, Table, TableKind};
use super::data::RowData;
use super::labels::Labels;
use super::layout::{ABOVE, NEXT};
use super::tables;

/// The rows of one reply.
#[derive(Clone, Debug)]
pub(crate) struct ReplyRows {
    /// Id of the server.
    pub(crate) server: SmolStr,
    /// Whether the reply came without an envelope, as over HTTP.
    pub(crate) bare: bool,
    pub(crate) scope: Option<Box<Scope>>,
    pub(crate) endpoint: Endpoint,
    pub(crate) table: TableKind,
    pub(crate) data: Arc<RowData>,
}

/// The part of a server that a request was restricted to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// One account.
    pub account: Option<SmolStr>,
    /// Connections with a subscription to this subject.
    pub subject: Option<SmolStr>,
}

/// A row of a table, and the rows that it stands in.
pub struct Row<'a, T> {
    place: Place<'a>,
    table: PhantomData<fn() -> T>,
}

/// Where a row is. It has no type of a table, so that all tables share its code.
#[derive(Clone, Copy)]
struct Place<'a> {
    reply: &'a Arc<RowData>,
    table: TableKind,
    /// Its first slot.
    at: u32,
}

/// Stands for any table, where all columns of a row are taken.
pub enum AnyTable {}

/// A row that outlives its epoch: it keeps the reply that it is in.
#[derive(Clone, Debug)]
pub struct KeptRow {
    reply: Arc<RowData>,
    table: TableKind,
    at: u32,
}

impl<T> Clone for Row<'_, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Row<'_, T> {}

/// A column without a value that can be used.
#[derive(Clone, Copy, Debug)]
pub struct Missing {
    /// The column.
    pub column: &'static Declared,
}

impl KeptRow {
    /// The row as one of its table, or the row of a table that it stands in.
    pub fn row<T: Table>(&self) -> Option<Row<'_, T>> {
        Place { reply: &self.reply, table: self.table, at: self.at }.within(T::KIND).map(Place::row)
    }
}

impl<'a> Place<'a> {
    fn row<T>(self) -> Row<'a, T> {
        Row { place: self, table: PhantomData }
    }

    fn above(self) -> Option<Self> {
        let (table, _) = self.table.list()?;
        Some(Self { table, at: self.reply.slot(self.at, ABOVE), ..self })
    }

    /// This row or the one that it stands in, whichever is of a table.
    #[inline]
    fn within(mut self, table: TableKind) -> Option<Self> {
        while self.table != table {
            self = self.above()?;
        }
        Some(self)
    }

    /// Nearly every call is for a column of the row's own table, so that way is kept short.
    fn cell(self, column: &Declared) -> &'a Cell {
        if self.table == column.table
            && let Some(slot) = self.reply.layout.slot(column)
        {
            return &self.reply.cells[self.reply.slot(self.at, slot) as usize];
        }
        self.cell_above(column)
    }

    #[inline(never)]
    fn cell_above(self, column: &Declared) -> &'a Cell {
        match self.above() {
            Some(row) => row.cell(column),
            None => panic!("a check reads the column {} and does not declare it", column.name),
        }
    }

    /// The first row of a table that stands in this one.
    fn first(self, table: TableKind) -> Option<Self> {
        table.list().filter(|(above, _)| *above == self.table)?;
        self.linked(self.reply.layout.list(table)?, table)
    }

    #[inline]
    fn linked(self, slot: usize, table: TableKind) -> Option<Self> {
        let at = self.reply.slot(self.at, slot);
        (at != 0).then_some(Self { table, at, ..self })
    }

    fn below(self, table: TableKind) -> impl Iterator<Item = Self> {
        successors(self.first(table), |row| row.linked(NEXT, row.table))
    }

    /// What the paths of its values begin with.
    fn path(self) -> String {
        let mut path = self.above().map(Self::path).unwrap_or_default();
        if let (Some((_, list)), Some(name)) = (self.table.list(), tables::name_of(self.table)) {
            let key = match self.cell(name).to_json() {
                Json::String(key) => key,
                Json::Null => String::new(),
                number => number.to_string(),
            };
            path +=
                &if self.table.is_map() { field(list, &key) } else { entry(list, name.path, &key) };
            path.push('.');
        }
        path
    }
}

impl<'a, T> Row<'a, T> {
    /// The row of a whole reply.
    pub(crate) fn of_reply(table: TableKind, reply: &'a Arc<RowData>) -> Self {
        Place { reply, table, at: 0 }.row()
    }

    /// The cell of a column of this row, or of a row that it stands in.
    ///
    /// # Panics
    /// If nobody wanted the column when the reply was read.
    pub fn cell(&self, column: &'static Declared) -> &'a Cell {
        self.place.cell(column)
    }
}

impl<'a> Row<'a, AnyTable> {
    /// The row as one of its table, or the row of a table that it stands in.
    pub fn of_table<T: Table>(&self) -> Option<Row<'a, T>> {
        self.place.within(T::KIND).map(Place::row)
    }

    /// The rows of a table that this row has, at any depth.
    pub(crate) fn all_of(self, table: TableKind) -> Vec<Self> {
        let Some((above, _)) = table.list() else { return vec![self] };
        self.all_of(above).iter().flat_map(|row| row.place.below(table)).map(Place::row).collect()
    }
}

impl<'a, T: Table> Row<'a, T> {
    /// The row of a whole reply, if it is of this table.
    pub(crate) fn whole(table: TableKind, reply: &'a Arc<RowData>) -> Option<Self> {
        (table == T::KIND).then(|| Self::of_reply(table, reply))
    }

    /// The row by itself, for later.
    pub fn keep(&self) -> KeptRow {
        let Place { reply, table, at } = self.place;
        KeptRow { reply: Arc::clone(reply), table, at }
    }

    /// The text in a column without a copy, if the reply has one there.
    pub fn text(&self, column: Column<T, SmolStr>) -> Option<&'a SmolStr> {
        if let Cell::Text(text) = self.cell(column.declared) { Some(text) } else { None }
    }

    /// The labels in a column without a copy.
    ///
    /// # Errors
    /// Those of [`Self::get`].
    pub fn labels(&self, column: Column<T, Labels>) -> Result<&'a Labels, Missing> {
        static NONE: LazyLock<Labels> = LazyLock::new(Labels::default);
        match self.cell(column.declared) {
            Cell::Labels(labels) => Ok(labels),
            _ => self.get(column).map(|_| &*NONE),
        }
    }

    /// The value in a column.
    ///
    /// # Errors
    /// If the reply does not have it, or has a value of another type.
    ///
    /// # Panics
    /// If the check does not declare the column. That is a defect of the check.
    pub fn get<V: Value>(&self, column: Column<T, V>) -> Result<V, Missing> {
        let value = match self.cell(column.declared) {
            Cell::Absent => V::absent(column.declared.absent),
            cell => V::read(cell),
        };
        value.ok_or(Missing { column: column.declared })
    }

    /// The row of another table that this one stands in.
    pub fn above<U: Table>(&self) -> Row<'a, U> {
        self.place.within(U::KIND).unwrap_or(self.place).row()
    }

    /// The rows in a list of this row.
    pub fn below<U: Table>(&self) -> impl Iterator<Item = Row<'a, U>> + use<'a, T, U> {
        self.place.below(U::KIND).map(Place::row)
    }

    /// Where the value of a column stands in the reply, below its envelope:
    /// `account_details[id=APP].stream_detail[name=ORDERS].state.messages`.
    pub fn path_of(&self, column: &'static Declared) -> String {
        self.place.within(column.table).unwrap_or(self.place).path() + column.path
    }

    /// What the paths of its own values begin with.
    pub fn path(&self) -> String {
        self.place.path()
    }

    /// The endpoint of the reply.
    pub fn endpoint(&self) -> Endpoint {
        T::KIND.endpoint()
    }
}

/// The entry of a list that has this value in a field: `stream_detail[name=ORDERS]`.
pub fn entry(list: &str, field: &str, value: &str) -> String {
    if is_plain(value, "._-$>*") {
        [list, "[", field, "=", value, "]"].concat()
    } else {
        format!("{list}[{field}={}]", Json::from(value))
    }
}

/// A field of an object whose name comes from the recording: `outbound_gateways.B`. A whole reply has no
/// name.
pub fn field(object: &str, name: &str) -> String {
    let dot = if object.is_empty() { "" } else { "." };
    if is_plain(name, "_-$") {
        format!("{object}{dot}{name}")
    } else {
        format!("{object}{dot}{}", Json::from(name))
    }
}

/// Whether a name from the recording reads as one in a path.
fn is_plain(name: &str, also: &str) -> bool {
    !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || also.contains(c))
}
