//! Reads the wanted columns of a reply in one pass, and skips everything else.

use std::cell::{Cell as Count, RefCell};
use std::mem::{replace, take};
use std::sync::Arc;

use nats_hindsight_snapshot::json::{Cursor, Single};
use nats_hindsight_snapshot::secrets::quotable;
use nats_hindsight_snapshot::wire::{ApiError, ServerIdentity};
use serde::de::{Error as _, IgnoredAny};
use smol_str::SmolStr;

use super::cell::{Cell, Shape, Type};
use super::column::TableKind;
use super::data::RowData;
use super::layout::{ABOVE, Layout, NEXT, Node, Rows, Wanted};
use super::tables::stream::account;
use super::texts;
use crate::time;

/// A stream has up to five replicas, and twice as many while it moves. So a longer list is not a
/// list of members, and reads as empty.
const MAX_PEERS: usize = 64;

/// With a name that stands twice, nobody knows which value the server meant.
const TWICE: &str = "a field stands twice";

/// Stands in place of an object that a saved document does not show. Its fields are then unknown, not zero.
pub const UNKNOWN_BLOCK: &str = "?";

/// Bytes of a reply for each slot and for each cell, as they are usual. Lists that grow are copied.
const PER_SLOT: usize = 16;
const PER_CELL: usize = 64;

/// How many rows may still be read. A few kilobytes can unpack to millions of empty rows.
#[derive(Debug)]
pub(crate) struct Quota {
    /// Streams. Further ones are only counted.
    streams: Count<u64>,
    pub(crate) skipped: Count<u64>,
    /// Rows of other lists. A reply with more of them is unreadable.
    rows: Count<u64>,
    /// Ids of the accounts of JSZ that were read, whether or not their rows are kept.
    pub(crate) accounts: RefCell<Vec<SmolStr>>,
}

impl Quota {
    pub(crate) const fn new(streams: u64, rows: u64) -> Self {
        Self {
            streams: Count::new(streams),
            skipped: Count::new(0),
            rows: Count::new(rows),
            accounts: RefCell::new(Vec::new()),
        }
    }
}

/// What a reply holds: its rows, and the server that its envelope names.
#[derive(Debug, Default)]
pub(crate) struct ReadReply<'a> {
    pub(crate) server: Option<ServerIdentity<'a>>,
    pub(crate) rows: Option<(TableKind, Arc<RowData>)>,
}

/// Reads a reply. There are no rows if the server refused.
pub(super) fn reply<'a>(
    text: &'a str,
    bare: bool,
    (layout, whole): (&Arc<Layout>, &Rows),
    quota: &Quota,
) -> serde_json::Result<ReadReply<'a>> {
    let (slots, cells, last) = (Vec::new(), Vec::new(), Vec::new());
    let length = text.len();
    let mut reader = Reader { layout, quota, length, slots, cells, last, refusal: None };
    let mut json = Cursor::new(text);
    let read = if bare {
        reader.whole(&mut json, whole).map(|rows| ReadReply { server: None, rows: Some(rows) })
    } else {
        reader.envelope(&mut json, whole)
    };
    read.filter(|_| json.peek().is_none()).ok_or_else(|| {
        let here = |why| serde_json::Error::custom(format!("{why} at byte {}", json.position()));
        let syntax = || serde_json::from_str::<IgnoredAny>(text).err();
        reader.refusal.map(here).or_else(syntax).unwrap_or_else(|| here("a value cannot be read"))
    })
}

/// The rows of a reply while it is read. Methods return `None` if it is unreadable.
struct Reader<'r, 'a> {
    layout: &'r Arc<Layout>,
    quota: &'r Quota,
    /// Bytes of the reply.
    length: usize,
    slots: Vec<u32>,
    cells: Vec<Cell>,
    /// The last value of each column as it was written, and its cell.
    last: Vec<(&'a str, u32)>,
    /// Why the reply is unreadable although it may be JSON.
    refusal: Option<&'static str>,
}

/// A list of rows while it is read.
#[derive(Default)]
struct List {
    first: u32,
    last: u32,
    length: usize,
}

impl<'a> Reader<'_, 'a> {
    fn envelope(&mut self, json: &mut Cursor<'a>, whole: &Rows) -> Option<ReadReply<'a>> {
        let (mut server, mut rows, mut refused) = (None, None, false);
        json.object(|json, name| {
            match &**name {
                "server" => server = json.parse()?,
                "data" | "statsz" if rows.is_some() => self.refuse(TWICE)?,
                "data" | "statsz" => rows = Some(self.whole(json, whole)?),
                "error" => refused = json.parse::<Option<ApiError<'_>>>()?.is_some(),
                _ => json.skip()?,
            }
            Some(())
        })?;
        Some(ReadReply { server, rows: rows.filter(|_| !refused) })
    }

    fn whole(&mut self, json: &mut Cursor<'a>, whole: &Rows) -> Option<(TableKind, Arc<RowData>)> {
        self.slots.reserve(self.length / PER_SLOT + whole.width);
        self.slots.resize(whole.width, 0);
        self.cells.reserve(self.length / PER_CELL + whole.width);
        self.cells.push(Cell::Absent);
        self.last.resize(whole.columns, ("", 0));
        self.value(json, &whole.node, 0)?;
        let (slots, cells) = (take(&mut self.slots).into(), take(&mut self.cells).into());
        Some((whole.table, Arc::new(RowData { layout: Arc::clone(self.layout), slots, cells })))
    }

    /// Reads what is wanted of the next value into a row.
    #[inline(always)]
    #[expect(clippy::inline_always, reason = "a call takes longer than reading a known value")]
    fn value(&mut self, json: &mut Cursor<'a>, node: &Node, row: u32) -> Option<()> {
        let first = json.peek()?;
        let is_block = matches!(first, b'{' | b'[');
        if first == b'"' && node.ways.is_some() {
            json.skip()?;
            return self.unknown(node, row);
        }
        match node.cell {
            Some(wanted) if !is_block || wanted.of.shape() != Shape::Single => {
                let (written, cell) = self.last[wanted.number];
                let cell = if json.pass_same(written) { cell } else { self.cell(json, wanted)? };
                self.set(row, wanted.slot, cell)
            }
            _ => self.block(json, node, row),
        }
    }

    /// Marks all columns in and below a place as unknown, because a text stands where an object should.
    #[cold]
    fn unknown(&mut self, node: &Node, row: u32) -> Option<()> {
        if let Some(wanted) = node.cell {
            let cell = self.add(Cell::Other)?;
            self.set(row, wanted.slot, cell)?;
        }
        node.fields.iter().try_for_each(|(_, below)| self.unknown(below, row))
    }

    fn block(&mut self, json: &mut Cursor<'a>, node: &Node, row: u32) -> Option<()> {
        match (json.peek()?, &node.list, &node.ways) {
            (b'[', Some(rows), _) => self.rows(json, rows, row)?,
            (b'{', Some(rows), _) if rows.table.is_map() => self.rows(json, rows, row)?,
            (b'{', _, Some(ways)) => {
                let number = |name: &str| node.field(name.as_bytes()).unwrap_or(usize::MAX);
                ways.object(json, &number, |json, field| match node.fields.get(field) {
                    Some((_, field)) => self.value(json, field, row),
                    None => json.skip(),
                })?;
            }
            _ => json.skip()?,
        }
        let Some(wanted) = node.cell else { return Some(()) };
        let cell = self.add(Cell::Block)?;
        self.set(row, wanted.slot, cell)
    }

    /// Makes a cell of the next value.
    fn cell(&mut self, json: &mut Cursor<'a>, wanted: Wanted) -> Option<u32> {
        let start = json.position();
        let cell = self.add(match wanted.of.shape() {
            Shape::Names => texts::names(json)?,
            Shape::Labels => texts::labels(json)?,
            Shape::Single => match json.single()? {
                Single::Null => Cell::Other,
                Single::Flag(flag) => Cell::Flag(flag),
                Single::Unsigned(number) => Cell::Unsigned(number),
                Single::Signed(number) => Cell::Signed(number),
                Single::Float(number) => Cell::Float(number),
                Single::Text(text) if wanted.of == Type::Time => {
                    time::usual(&text).map_or_else(|| Cell::Text(SmolStr::new(text)), Cell::Time)
                }
                Single::Text(text) => Cell::Text(match wanted.content {
                    Some(content) => quotable(content, &text).into(),
                    None => SmolStr::new(text),
                }),
            },
        })?;
        self.last[wanted.number] = (json.since(start), cell);
        Some(cell)
    }

    /// Reads the entries of a list as rows, or the fields of an object, each under its name.
    fn rows(&mut self, json: &mut Cursor<'a>, rows: &Rows, above: u32) -> Option<()> {
        let mut list = List::default();
        if json.peek()? == b'[' {
            json.list(|json| self.row(json, rows, above, &mut list))?;
        } else {
            json.object(|json, name| {
                self.row(json, rows, above, &mut list)?;
                let Some(slot) = rows.key else { return Some(()) };
                let cell = self.add(Cell::Text(SmolStr::new(name)))?;
                self.set(list.last, slot, cell)
            })?;
        }
        let is_group = matches!(rows.table, TableKind::StreamPeers | TableKind::ConsumerPeers);
        if is_group && list.length > MAX_PEERS {
            self.slots.truncate(list.first as usize);
            return Some(());
        }
        self.set(above, self.layout.list(rows.table)?, list.first)
    }

    fn row(
        &mut self,
        json: &mut Cursor<'a>,
        rows: &Rows,
        above: u32,
        list: &mut List,
    ) -> Option<()> {
        let (quota, is_stream) = (self.quota, rows.table == TableKind::Streams);
        let left = if is_stream { &quota.streams } else { &quota.rows };
        match left.get().checked_sub(1) {
            Some(rest) => left.set(rest),
            None if is_stream => return json.skip().map(|()| quota.skipped.update(|n| n + 1)),
            None => self.refuse("its lists have more rows than limit `max_rows`")?,
        }
        let (start, end) = (self.slots.len(), self.slots.len() + rows.width);
        let row = u32::try_from(start).ok()?;
        self.slots.resize(end, 0);
        self.slots[start + ABOVE] = above;
        self.value(json, &rows.node, row)?;
        if rows.table == TableKind::Accounts
            && let Some(slot) = self.layout.slot(account::ID.declared())
            && let Cell::Text(id) = &self.cells[self.slots[start + slot] as usize]
        {
            quota.accounts.borrow_mut().push(id.clone());
        }
        // An account is wanted only for its streams, unless its usage is read.
        if rows.table == TableKind::Accounts
            && self.slots.len() == end
            && !self.layout.reads_usage_of_accounts()
        {
            self.slots.truncate(start);
            return Some(());
        }
        match replace(&mut list.last, row) {
            0 => list.first = row,
            before => self.slots[before as usize + NEXT] = row,
        }
        list.length += 1;
        Some(())
    }

    #[inline]
    fn add(&mut self, cell: Cell) -> Option<u32> {
        self.cells.push(cell);
        u32::try_from(self.cells.len() - 1).ok()
    }

    #[inline]
    fn set(&mut self, row: u32, slot: usize, to: u32) -> Option<()> {
        match replace(&mut self.slots[row as usize + slot], to) {
            0 => Some(()),
            _ => self.refuse(TWICE),
        }
    }

    fn refuse(&mut self, why: &'static str) -> Option<()> {
        self.refusal = Some(why);
        None
    }
}
