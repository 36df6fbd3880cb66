//! Which columns are read, and where they stand in replies.

use std::num::NonZeroUsize;
use std::sync::{Arc, LazyLock};

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::json::Ways;
use nats_hindsight_snapshot::secrets::Content;

use super::cell::Type;
use super::column::{Declared, TableKind};
use super::{Holds, tables};

/// The slot of a row that holds the next row of the same list.
pub(super) const NEXT: usize = 0;

/// The slot that holds the row which it stands in.
pub(super) const ABOVE: usize = 1;

/// The columns that the selected checks name. It is made once per run.
#[derive(Debug)]
pub struct Layout {
    tables: [Slots; TableKind::COUNT],
    /// Each endpoint with a wanted row.
    replies: Vec<(Endpoint, Rows)>,
}

/// What the slots of the rows of a table hold.
#[derive(Debug)]
struct Slots {
    /// The slot of each column that is read, by the number of the column. No column has slot 0.
    columns: Vec<Option<NonZeroUsize>>,
    /// The slot of the row above that holds the first row of this table, if the table is read.
    list: Option<usize>,
    /// How many slots a row has.
    width: usize,
}

/// What is wanted of the rows of a table.
#[derive(Debug)]
pub(super) struct Rows {
    pub(super) table: TableKind,
    /// How many slots a row has.
    pub(super) width: usize,
    /// The slot that takes the name of a row, if rows stand under their names.
    pub(super) key: Option<usize>,
    /// All columns in and below these rows have a lower number than this.
    pub(super) columns: usize,
    pub(super) node: Node,
}

/// A place in a reply, and what is wanted below it.
#[derive(Debug, Default)]
pub(super) struct Node {
    pub(super) fields: Vec<(&'static str, Node)>,
    /// The ways through the objects that stand here, if fields of them are wanted.
    pub(super) ways: Option<Box<Ways>>,
    /// The column that takes the value.
    pub(super) cell: Option<Wanted>,
    /// The rows that are listed here.
    pub(super) list: Option<Box<Rows>>,
}

/// A column that is read.
#[derive(Clone, Copy, Debug)]
pub(super) struct Wanted {
    pub(super) slot: usize,
    /// Its place among the wanted columns of all tables of the reply.
    pub(super) number: usize,
    pub(super) of: Type,
    /// What its text can hold, if that may be a secret.
    pub(super) content: Option<Content>,
}

/// Names that identify a row are left as they are. That of a connection is any text, such as its command line.
fn content(column: &Declared) -> Option<Content> {
    let is_client = matches!(column.table, TableKind::Connections | TableKind::ClosedConnections);
    match column.holds {
        Holds::Message | Holds::Prose => Some(Content::Text),
        Holds::Name if is_client && column.path == "name" => Some(Content::Name),
        _ => None,
    }
}

impl Layout {
    /// Only what joins read: names of streams and members of their groups.
    pub fn of_joins() -> Arc<Self> {
        static OF_JOINS: LazyLock<Arc<Layout>> = LazyLock::new(|| Arc::new(Layout::new([])));
        Arc::clone(&OF_JOINS)
    }

    /// The layout of some columns, and of those that joins read. Where rows are wanted, so are the
    /// names of the rows that they stand in.
    pub fn new(wanted: impl IntoIterator<Item = &'static Declared>) -> Self {
        let tables = TableKind::ALL.map(|table| Slots {
            columns: vec![None; tables::columns(table).len()],
            list: None,
            width: ABOVE + 1,
        });
        let mut layout = Self { tables, replies: Vec::new() };
        for column in tables::JOINED.iter().copied().chain(wanted) {
            layout.add(column);
            let mut next = Some(column.table);
            while let Some(table) = next {
                let of_consumers = tables::OF_CONSUMERS.iter().copied();
                let of_consumers = of_consumers.filter(|_| table == TableKind::Consumers);
                for key in tables::name_of(table).into_iter().chain(of_consumers) {
                    layout.add(key);
                }
                next = table.list().map(|(above, _)| above);
            }
        }
        let whole = TableKind::ALL.into_iter().filter(|table| table.list().is_none());
        let read = whole.filter(|table| layout.reads(*table)).flat_map(|table| {
            // STATSZ repeats what VARZ has of the load of a server.
            let also = (table == TableKind::Servers).then_some(Endpoint::STATSZ);
            also.into_iter().chain([table.endpoint()]).map(move |endpoint| (endpoint, table))
        });
        layout.replies = read.map(|(endpoint, table)| (endpoint, layout.rows(table, 0))).collect();
        layout
    }

    /// Gives a slot to a column, and to each list on the way to it.
    fn add(&mut self, column: &Declared) {
        if self.slot(column).is_none() {
            let slots = &mut self.tables[column.table as usize];
            slots.columns[column.number] = NonZeroUsize::new(slots.add());
        }
        let mut table = column.table;
        while let Some((above, _)) = table.list().filter(|_| self.list(table).is_none()) {
            self.tables[table as usize].list = Some(self.tables[above as usize].add());
            table = above;
        }
    }

    /// What is wanted of a table, whose columns are numbered from `number` on.
    fn rows(&self, table: TableKind, mut number: usize) -> Rows {
        let (mut node, mut key) = (Node::default(), None);
        for column in tables::columns(table) {
            let Some(slot) = self.slot(column) else { continue };
            if column.path.is_empty() {
                key = Some(slot);
            } else {
                node.at(column.path).cell =
                    Some(Wanted { slot, number, of: column.of, content: content(column) });
                number += 1;
            }
        }
        for below in TableKind::ALL.into_iter().filter(|below| self.reads(*below)) {
            if let Some((_, list)) = below.list().filter(|(above, _)| *above == table) {
                let rows = self.rows(below, number);
                number = rows.columns;
                node.at(list).list = Some(Box::new(rows));
            }
        }
        Rows { table, width: self.tables[table as usize].width, key, columns: number, node }
    }

    /// Whether rows of a table, or rows below them, are wanted.
    pub(crate) fn reads(&self, table: TableKind) -> bool {
        self.tables[table as usize].width > ABOVE + 1
    }

    /// Whether the storage or memory that accounts use is wanted.
    pub(super) fn reads_usage_of_accounts(&self) -> bool {
        use tables::stream::account::{MEMORY, STORAGE};
        self.slot(STORAGE.declared()).or(self.slot(MEMORY.declared())).is_some()
    }

    /// The slot of a column; `None` if it is not read.
    #[inline]
    pub(super) fn slot(&self, column: &Declared) -> Option<usize> {
        self.tables[column.table as usize].columns[column.number].map(NonZeroUsize::get)
    }

    /// The slot of the row above that holds the first row of a table; `None` if the table is not read.
    #[inline]
    pub(super) fn list(&self, table: TableKind) -> Option<usize> {
        self.tables[table as usize].list
    }

    /// Whether anything is wanted of an endpoint.
    pub(crate) fn wants(&self, endpoint: &Endpoint) -> bool {
        self.wanted(endpoint).is_some()
    }

    /// What is wanted of an endpoint; `None` if nothing is.
    pub(super) fn wanted(&self, endpoint: &Endpoint) -> Option<&Rows> {
        self.replies.iter().find(|(of, _)| of == endpoint).map(|(_, whole)| whole)
    }
}

impl Slots {
    fn add(&mut self) -> usize {
        self.width += 1;
        self.width - 1
    }
}

impl Node {
    /// The place of a field among the wanted ones.
    pub(super) fn field(&self, name: &[u8]) -> Option<usize> {
        self.fields.iter().position(|(field, _)| field.as_bytes() == name)
    }

    /// The place that a path leads to.
    fn at(&mut self, path: &'static str) -> &mut Self {
        path.split('.').filter(|name| !name.is_empty()).fold(self, |node, name| {
            node.ways.get_or_insert_default();
            let at = node.field(name.as_bytes()).unwrap_or_else(|| {
                node.fields.push((name, Node::default()));
                node.fields.len() - 1
            });
            &mut node.fields[at].1
        })
    }
}
