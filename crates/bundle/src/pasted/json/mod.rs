//! Finds JSON in a text, and repairs what is cut off or elided.

mod flattened;
mod remarks;
mod repair;
mod scan;
mod sequence;
mod token;
mod view;

use nats_hindsight_snapshot::json::{Cursor, Single};
use serde_json::Number;

pub(super) use scan::{scan, unescape};
pub(super) use token::string_length;
pub(super) use view::{Fields, View};

use super::limits::MAX_TREE;
use crate::reading::{Node, Value};

/// Parses one valid value.
pub(super) fn parse(json: &str, line: u32) -> Option<Node> {
    let mut cursor = Cursor::new(json);
    if json.len() > MAX_TREE || cursor.skip().is_none() || cursor.peek().is_some() {
        return None;
    }
    let value = json.trim_start();
    let line = line.saturating_add(super::text::breaks(&json[..json.len() - value.len()]));
    if !value.starts_with(['{', '[']) {
        return scalar(value).map(|value| Node::new(line, value));
    }
    let repaired = repair::valid(value, line);
    (!repaired.repeats_key && repaired.limit.is_none()).then_some(repaired.node)
}

/// The value of a string, a number or a literal, if that is all of the text.
fn scalar(json: &str) -> Option<Value> {
    let mut cursor = Cursor::new(json);
    let value = match cursor.single()? {
        Single::Null => Value::Unknown,
        Single::Flag(flag) => flag.into(),
        Single::Unsigned(number) => number.into(),
        Single::Signed(number) => number.into(),
        Single::Float(number) => Number::from_f64(number).map_or(Value::Unknown, Value::Number),
        Single::Text(text) => Value::Text(text.into_owned()),
    };
    cursor.peek().is_none().then_some(value)
}

fn repeats<'a>(keys: impl Iterator<Item = &'a str>) -> bool {
    let mut keys: Vec<&str> = keys.collect();
    keys.sort_unstable();
    keys.windows(2).any(|pair| pair[0] == pair[1])
}
