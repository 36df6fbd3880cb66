//! Writes a row as the JSON that the decoder reads. Servers omit many fields when they are zero, so each such field
//! that no metric supplies is marked as unknown.

use std::ops::Range;
use std::sync::LazyLock;

use jiff::Timestamp;
use serde::Serialize;

use super::catalogue;
use crate::rows::{Absent, TableKind, Type, UNKNOWN_BLOCK, tables};
use crate::settings::SETTINGS;

/// The value of one field.
#[derive(Clone, Debug, Default)]
pub(super) enum Value<'a> {
    #[default]
    NotSupplied,
    /// Unknown, in a field whose absence would mean something.
    Unknown,
    /// The server left it out.
    Omitted,
    Number(f64),
    Flag(bool),
    Text(&'a str),
    Time(Timestamp),
    /// Rows that are already written.
    List(Vec<u8>),
}

/// The fields of a table as a tree.
#[derive(Debug, Default)]
pub(super) struct Shape {
    root: Node,
    /// The path of each slot.
    paths: Vec<&'static str>,
}

#[derive(Debug, Default)]
struct Node {
    name: &'static str,
    path: &'static str,
    /// Its own slot, and then those of the fields below it.
    slots: Range<usize>,
    needs_mark: bool,
    fields: Vec<Node>,
}

impl Shape {
    pub(super) fn of(table: TableKind) -> &'static Self {
        static ALL: LazyLock<[Shape; TableKind::COUNT]> =
            LazyLock::new(|| TableKind::ALL.map(Shape::new));
        &ALL[table as usize]
    }

    fn new(table: TableKind) -> Self {
        let mut shape = Self::default();
        for column in tables::columns(table) {
            shape
                .root
                .add(column.path, column.absent == Absent::Zero || column.of == Type::Presence);
        }
        for setting in SETTINGS.iter().filter(|_| table == TableKind::Servers) {
            shape.root.add(setting.path, true);
        }
        let lists = TableKind::ALL.into_iter().filter_map(TableKind::list);
        let lists = lists.filter(|(above, _)| *above == table).map(|(_, path)| path);
        for path in catalogue::paths(table).chain(lists) {
            shape.root.add(path, false);
        }
        shape.root.number(&mut shape.paths);
        shape
    }

    pub(super) fn slot(&self, path: &str) -> Option<usize> {
        self.paths.iter().position(|known| *known == path)
    }
}

impl Node {
    fn add(&mut self, path: &'static str, needs_mark: bool) {
        let (mut node, mut start) = (self, 0);
        for name in path.split('.') {
            let path = &path[..start + name.len()];
            start = path.len() + 1;
            let at = node.fields.iter().position(|field| field.name == name).unwrap_or_else(|| {
                node.fields.push(Self { name, path, ..Self::default() });
                node.fields.len() - 1
            });
            node = &mut node.fields[at];
            node.needs_mark |= needs_mark;
        }
    }

    fn number(&mut self, paths: &mut Vec<&'static str>) {
        let first = paths.len();
        paths.push(self.path);
        for field in &mut self.fields {
            field.number(paths);
        }
        self.slots = first..paths.len();
    }

    fn write(&self, values: &[Value<'_>], out: &mut Vec<u8>) {
        out.push(b'{');
        for field in &self.fields {
            let slots = &values[field.slots.clone()];
            let is_supplied = slots.iter().any(|value| !matches!(value, Value::NotSupplied));
            if matches!(slots[0], Value::Omitted) || !(is_supplied || field.needs_mark) {
                continue;
            }
            if out.last() != Some(&b'{') {
                out.push(b',');
            }
            out.push(b'"');
            out.extend(field.name.as_bytes());
            out.extend(b"\":");
            if field.fields.is_empty() {
                slots[0].write(out);
            } else if is_supplied && !matches!(slots[0], Value::Unknown) {
                field.write(values, out);
            } else {
                write(&UNKNOWN_BLOCK, out);
            }
        }
        out.push(b'}');
    }
}

impl Value<'_> {
    #[expect(clippy::cast_possible_truncation, reason = "the number is whole, and in range")]
    fn write(&self, out: &mut Vec<u8>) {
        /// 2^63. "Unlimited" is the largest `u64`, which stores round in different ways.
        const UNLIMITED: f64 = 9_223_372_036_854_775_808.0;
        match self {
            Self::NotSupplied | Self::Unknown | Self::Omitted => out.extend(b"null"),
            Self::Number(number) if *number >= UNLIMITED => write(&u64::MAX, out),
            Self::Number(number) if number.fract() == 0.0 => write(&(*number as i64), out),
            Self::Number(number) => write(number, out),
            Self::Flag(flag) => write(flag, out),
            Self::Text(text) => write(text, out),
            Self::Time(time) => write(time, out),
            Self::List(rows) => {
                out.push(b'[');
                out.extend(rows);
                out.push(b']');
            }
        }
    }
}

fn write(value: &impl Serialize, out: &mut Vec<u8>) {
    // Writing to memory cannot fail.
    _ = serde_json::to_writer(out, value);
}

/// A row while its fields are set.
pub(super) struct RowWriter<'a> {
    shape: &'static Shape,
    values: Vec<Value<'a>>,
}

impl<'a> RowWriter<'a> {
    pub(super) fn new(table: TableKind) -> Self {
        let shape = Shape::of(table);
        Self { shape, values: shape.paths.iter().map(|_| Value::NotSupplied).collect() }
    }

    pub(super) fn set_slot(&mut self, slot: Option<usize>, value: Value<'a>) {
        if let Some(place) = slot.and_then(|slot| self.values.get_mut(slot)) {
            *place = value;
        }
    }

    pub(super) fn set(&mut self, path: &str, value: Value<'a>) {
        let slot = self.shape.slot(path);
        debug_assert!(slot.is_some(), "no table declares {path}");
        self.set_slot(slot, value);
    }

    /// Appends the row to a list of rows.
    pub(super) fn append_to(&self, rows: &mut Vec<u8>) {
        if !rows.is_empty() {
            rows.push(b',');
        }
        self.shape.root.write(&self.values, rows);
    }
}
