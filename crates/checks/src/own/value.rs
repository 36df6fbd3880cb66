//! The values of a row as CEL has them.

use std::sync::Arc;

use cel::Value;
use cel::objects::Map;
use jiff::Timestamp;
use nats_hindsight_model::rows::{Absent, Cell, Declared, Type, span};

/// Nanoseconds of a second: the unit of every time and every span of time.
pub(super) const NANOS: f64 = 1e9;

/// The value that a row has in a column; `None` if nobody knows it.
pub(super) fn of(column: &'static Declared, cell: &Cell) -> Option<Value> {
    match (column.of, cell) {
        (_, Cell::Other) => None,
        (Type::Presence, cell) => Some(Value::Bool(*cell == Cell::Block)),
        (of, Cell::Absent) if column.absent == Absent::Zero && of != Type::Time => Some(sample(of)),
        (Type::Time, Cell::Text(text)) => text.parse().ok().map(moment),
        (Type::Duration, Cell::Text(text)) => {
            span(text, &[]).map(|span| Value::Float(span.as_secs_f64() * NANOS))
        }
        _ => plain(cell),
    }
}

/// The value of a cell, whatever its column declares.
pub(super) fn plain(cell: &Cell) -> Option<Value> {
    match cell {
        Cell::Time(time) => Some(moment(*time)),
        Cell::Absent | Cell::Other | Cell::Block => None,
        Cell::Unsigned(number) => Some(Value::Float(*number as f64)),
        Cell::Signed(number) => Some(Value::Float(*number as f64)),
        Cell::Float(number) => Some(Value::Float(*number)),
        Cell::Flag(flag) => Some(Value::Bool(*flag)),
        Cell::Text(text) => Some(text.as_str().into()),
        Cell::Names(names) => {
            Some(Value::List(Arc::new(names.iter().map(|name| name.as_str().into()).collect())))
        }
        Cell::Labels(labels) => {
            let all = labels.iter().map(|(name, text)| (name.to_string(), text.as_str().into()));
            Some(map(all))
        }
    }
}

/// The same value as a cell, in which a missing field that means zero is written out.
pub(super) fn cell(column: &'static Declared, cell: &Cell) -> Option<Cell> {
    if *cell != Cell::Absent {
        return Some(cell.clone());
    }
    Some(match of(column, cell)? {
        Value::Bool(flag) => Cell::Flag(flag),
        Value::Float(_) => Cell::Unsigned(0),
        _ => Cell::Text("".into()),
    })
}

/// Whether a field is missing because the server may be too old to report it, although it would otherwise mean
/// zero. A feature that a server lacks altogether is certainly not in use, so there the zero is true.
pub(super) fn is_unreported(column: &Declared, cell: &Cell, version: Option<&str>) -> bool {
    *cell == Cell::Absent
        && column.absent == Absent::Zero
        && column.since().is_some_and(|since| !since.is_feature())
        && !column.is_reported_by(version)
}

fn map(all: impl Iterator<Item = (String, Value)>) -> Value {
    let all = all.map(|(name, value)| (name.into(), value));
    Value::Map(Map { map: Arc::new(all.collect()) })
}

/// A moment, as nanoseconds since 1970.
pub(super) fn moment(time: Timestamp) -> Value {
    Value::Float(time.as_nanosecond() as f64)
}

/// The zero of a type.
pub(super) fn sample(of: Type) -> Value {
    match of {
        Type::Presence | Type::Flag => Value::Bool(false),
        Type::Text => "".into(),
        Type::Names => Value::List(Arc::default()),
        Type::Labels => map(std::iter::empty()),
        Type::Unsigned | Type::Signed | Type::Float | Type::Time | Type::Duration => {
            Value::Float(0.0)
        }
    }
}

/// A number of any type as a fraction. `size()` returns an integer.
pub(super) const fn number(value: &Value) -> Option<f64> {
    match *value {
        Value::Float(number) => Some(number),
        Value::Int(whole) => Some(whole as f64),
        Value::UInt(whole) => Some(whole as f64),
        _ => None,
    }
}

/// What a value is, for a message.
pub(super) const fn word(value: &Value) -> &'static str {
    match value {
        Value::Bool(_) => "true or false",
        Value::Int(_) | Value::UInt(_) | Value::Float(_) => "a number",
        Value::String(_) => "a text",
        Value::List(_) => "a list",
        Value::Map(_) => "a map",
        _ => "another value",
    }
}
