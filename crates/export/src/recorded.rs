//! Rows of one epoch: what replies tell, how requests went, and the services.

use std::collections::BTreeMap;

use nats_hindsight_model::epoch::{Epoch, ServerIdentity};
use nats_hindsight_model::rows::tables::connection::open;
use nats_hindsight_model::rows::tables::{columns, name_of};
use nats_hindsight_model::rows::{self, Absent, Cell, Declared, TableKind, Type, span};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoints;

use crate::repeated::{self, Merged};
use crate::served::{self, Served};
use crate::table::{Column, Kind, Row, Table, Value, pick};

/// A table whose rows come from the epochs themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Recorded {
    /// How each request went.
    Answers,
    /// Instances of services, see [`Served`].
    Services,
    /// Rows of replies.
    Rows(TableKind),
}

/// The columns with which each of these tables begins.
const COMMON: [(&str, Kind, &str); 3] = [
    ("system", Kind::Text, "Label of the system."),
    ("epoch", Kind::Text, "UUID of the epoch."),
    ("time", Kind::Time, "Start of the epoch, by the clock of the collector."),
];

/// The further columns of each row of a reply.
const TOLD: [(&str, Kind, &str); 5] = [
    ("told_by", Kind::Text, "Name of the server that told it."),
    ("told_by_id", Kind::Text, "Id of that server."),
    ("told_by_cluster", Kind::Text, "Its cluster."),
    ("told_by_version", Kind::Text, "Its version."),
    (
        "asked_account",
        Kind::Text,
        "The account that was asked about; empty if it was the whole server.",
    ),
];

const ANSWERS: [(&str, Kind, &str); 8] = [
    ("endpoint", Kind::Text, "What was asked."),
    ("target", Kind::Text, "The server, instance or URL that was asked; missing if all were."),
    ("service", Kind::Text, "The service that was asked."),
    ("account", Kind::Text, "The account of the connection that asked."),
    ("status", Kind::Text, "How it went: `ok`, `partial`, `timeout`, `denied` and others."),
    ("expected", Kind::Unsigned, "How many answers were expected."),
    ("received", Kind::Unsigned, "How many came."),
    ("waited_us", Kind::Unsigned, "Microseconds that the last attempt took."),
];

/// The table as it is written.
pub(crate) fn table(of: Recorded) -> Table {
    let kind = match of {
        Recorded::Answers => {
            let doc = "A request of the collector. It says why something else is missing.";
            return Table::new("answers", doc, &[&COMMON[..], &ANSWERS].concat());
        }
        Recorded::Services => {
            let doc = "An instance of a service.";
            return Table::new("services", doc, &[&COMMON[..], &served::columns()].concat());
        }
        Recorded::Rows(kind) => kind,
    };
    let doc = format!("{} From {}.", kind.doc(), kind.endpoint());
    let mut table = Table::new(&plain(kind.name()), &doc, &[&COMMON[..], &TOLD].concat());
    table.columns.extend(above(kind).into_iter().map(|(above, key)| {
        Column::new(
            &key_name(above),
            type_of(key),
            &format!("The row of `{}`.", plain(above.name())),
        )
    }));
    let own = columns(kind).iter().map(|column| Column {
        role: column.role,
        ..Column::new(&column.name.to_lowercase(), type_of(column), &column.description())
    });
    table.columns.extend(own);
    table
}

/// As SQL has names.
fn plain(name: &str) -> String {
    name.replace('-', "_")
}

/// The column for the row that others stand in: `stream` in the consumers.
fn key_name(above: TableKind) -> String {
    let name = plain(above.name());
    format!("in_{}", name.strip_suffix('s').unwrap_or(&name))
}

/// The tables whose rows the rows of this one stand in, outermost first, with the column that names them.
fn above(table: TableKind) -> Vec<(TableKind, &'static Declared)> {
    let list = std::iter::successors(table.list(), |(above, _)| above.list());
    let mut all: Vec<_> = list.filter_map(|(above, _)| Some((above, name_of(above)?))).collect();
    all.reverse();
    all
}

/// The columns that identify a row on its server.
fn keys(table: TableKind) -> Vec<&'static Declared> {
    above(table).into_iter().map(|(_, key)| key).chain(name_of(table)).collect()
}

const fn type_of(column: &Declared) -> Kind {
    match column.of {
        Type::Presence | Type::Flag => Kind::Flag,
        Type::Unsigned | Type::Duration => Kind::Unsigned,
        Type::Signed => Kind::Signed,
        Type::Float => Kind::Float,
        Type::Text => Kind::Text,
        Type::Time => Kind::Time,
        Type::Names | Type::Labels => Kind::Json,
    }
}

/// The value of a column. A value of another type than the column has is as good as none. `version`
/// is that of the server that reported it.
fn value(column: &Declared, cell: &Cell, version: Option<&str>) -> Value {
    match (column.of, cell) {
        (_, Cell::Absent) if !column.is_reported_by(version) => Value::Null,
        (_, Cell::Other) => Value::Null,
        (Type::Presence, cell) => Value::Flag(*cell == Cell::Block),
        (_, Cell::Absent) if column.absent == Absent::Zero => zero(column.of),
        (Type::Flag, Cell::Flag(flag)) => Value::Flag(*flag),
        (Type::Unsigned, Cell::Unsigned(number)) => Value::Unsigned(*number),
        (Type::Signed, Cell::Signed(number)) => Value::Signed(*number),
        (Type::Signed, Cell::Unsigned(number)) => {
            i64::try_from(*number).map_or(Value::Null, Value::Signed)
        }
        (Type::Float, cell) => cell.to_json().as_f64().map_or(Value::Null, Value::Float),
        (Type::Text, Cell::Text(text)) => Value::Text(text.clone()),
        (_, Cell::Time(time)) => Value::Time(*time),
        (Type::Time, Cell::Text(text)) => Value::time(text),
        (Type::Duration, Cell::Text(text)) => {
            let nanos = span(text, &[]).and_then(|span| u64::try_from(span.as_nanos()).ok());
            nanos.map_or(Value::Null, Value::Unsigned)
        }
        (Type::Names, Cell::Names(_)) | (Type::Labels, Cell::Labels(_)) => {
            Value::json(&cell.to_json())
        }
        _ => Value::Null,
    }
}

/// What a server means that leaves a field out.
fn zero(of: Type) -> Value {
    match of {
        Type::Presence | Type::Flag => Value::Flag(false),
        Type::Unsigned | Type::Duration => Value::Unsigned(0),
        Type::Signed => Value::Signed(0),
        Type::Float => Value::Float(0.0),
        Type::Text => Value::text(""),
        Type::Time => Value::Null,
        Type::Names => Value::text("[]"),
        Type::Labels => Value::text("{}"),
    }
}

/// Reads the tables of an epoch.
pub(crate) struct Reader<'a> {
    view: View<'a>,
    common: [Value; 3],
    /// By id.
    servers: BTreeMap<&'a str, &'a ServerIdentity>,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(epoch: &'a Epoch, joins: &'a JoinCache, system: &str) -> Self {
        let servers = epoch.identities();
        Self {
            view: View::new(epoch, Endpoints::ALL, joins),
            common: [
                Value::text(system),
                Value::text(&epoch.header.uuid),
                Value::Time(epoch.time()),
            ],
            servers,
        }
    }

    /// The rows of a table, with some of its columns.
    pub(crate) fn rows(&self, of: Recorded, places: &[usize]) -> Vec<Row> {
        match of {
            Recorded::Answers => self.answers().into_iter().map(|row| pick(row, places)).collect(),
            Recorded::Services => self.services(places),
            Recorded::Rows(kind) => self.replies(kind, places),
        }
    }

    fn row(&self, further: impl IntoIterator<Item = Value>) -> Row {
        self.common.iter().cloned().chain(further).collect()
    }

    fn answers(&self) -> Vec<Row> {
        let row = |capture: &nats_hindsight_snapshot::lines::CaptureLine| {
            self.row([
                Value::text(capture.endpoint.as_str()),
                Value::maybe(capture.target.as_deref()),
                Value::maybe(capture.service.as_deref()),
                Value::maybe(capture.account.as_deref()),
                Value::text(capture.status.to_string()),
                capture.expected.map_or(Value::Null, Value::Unsigned),
                Value::Unsigned(capture.received),
                capture.attempts.last().map_or(Value::Null, |last| Value::Unsigned(last.waited_us)),
            ])
        };
        self.view.captures().map(row).collect()
    }

    fn services(&self, places: &[usize]) -> Vec<Row> {
        let value = |one: &Served<'_>, at: &usize| match at.checked_sub(COMMON.len()) {
            Some(at) => one.value(at),
            None => self.common[*at].clone(),
        };
        let roster = self.view.roster();
        let row = |one: Served<'_>| places.iter().map(|at| value(&one, at)).collect();
        Served::all(&roster).map(row).collect()
    }

    fn replies(&self, kind: TableKind, places: &[usize]) -> Vec<Row> {
        let places: Vec<Place> = places.iter().filter_map(|at| Place::of(kind, *at)).collect();
        let rows = repeated::merge(kind, &keys(kind), self.view.all_rows(kind));
        let rows = rows.into_iter().map(|merged: Merged<'_>| {
            let told = &merged.first;
            let known = self.servers.get(told.server);
            let own = |place: &Place| match place {
                Place::Common(at) => self.common[*at].clone(),
                Place::Told(0) => Value::known(known.and_then(|server| server.name.as_ref())),
                Place::Told(1) => Value::text(told.server),
                Place::Told(2) => Value::known(known.and_then(|server| server.cluster.as_ref())),
                Place::Told(3) => Value::known(known.and_then(|server| server.version.as_ref())),
                Place::Told(_) => Value::known(told.scope.and_then(|scope| scope.account.as_ref())),
                Place::Own(column) if std::ptr::eq(*column, open::ACCOUNT.declared()) => {
                    let mut rows = merged.rows().filter_map(rows::Row::of_table);
                    let account = rows.find_map(|row| self.view.account_of(told.server, &row));
                    Value::Text(account.unwrap_or_default())
                }
                Place::Key(column) | Place::Own(column) => {
                    let version = known.and_then(|server| server.version.as_deref());
                    value(column, merged.cell(column), version)
                }
            };
            places.iter().map(own).collect()
        });
        rows.collect()
    }
}

/// Where the value of a column is.
#[derive(Clone, Copy)]
enum Place {
    /// In every table, see [`COMMON`].
    Common(usize),
    /// With the reply, see [`TOLD`].
    Told(usize),
    /// In a row that this one stands in.
    Key(&'static Declared),
    /// In the row itself.
    Own(&'static Declared),
}

impl Place {
    /// That of a column by its place in the whole table.
    fn of(kind: TableKind, at: usize) -> Option<Self> {
        let told = at.checked_sub(COMMON.len());
        let key = told.and_then(|at| at.checked_sub(TOLD.len()));
        let above = above(kind);
        let own = key.and_then(|at| at.checked_sub(above.len()));
        match (told, key, own) {
            (_, _, Some(at)) => columns(kind).get(at).copied().map(Self::Own),
            (_, Some(at), _) => above.get(at).map(|(_, key)| Self::Key(key)),
            (Some(at), _, _) => Some(Self::Told(at)),
            _ => Some(Self::Common(at)),
        }
    }
}

impl Recorded {
    /// The columns of replies that are read for these columns of the table.
    pub(crate) fn read(self, places: &[usize]) -> Vec<&'static Declared> {
        let Self::Rows(kind) = self else { return Vec::new() };
        let own = |at: &usize| match Place::of(kind, *at)? {
            Place::Own(column) | Place::Key(column) => Some(column),
            _ => None,
        };
        // Somebody may only want to count the rows.
        let any = name_of(kind).or_else(|| columns(kind).first().copied());
        any.into_iter().chain(keys(kind)).chain(places.iter().filter_map(own)).collect()
    }
}
