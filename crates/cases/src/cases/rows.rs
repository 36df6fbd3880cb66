//! The edit of rows: any column of any table, by name.

use nats_hindsight_model::rows::tables::{columns, name_of};
use nats_hindsight_model::rows::{Declared, TableKind};
use serde_json::{Map, Value};

use super::Edit;
use crate::recording::Epoch;

/// Applies `set column`: `column` is `streams.max_msgs`, `of` the name of the row (`ORDERS`, and
/// `ORDERS/billing` below it), `server` the one whose reply is edited, and `to` the new value. Without
/// `of` all rows change, without `server` all replies, and without `to` the field is removed. Returns
/// false if the edit is another one.
pub(super) fn apply(epoch: &mut Epoch, edit: &Edit) -> bool {
    if edit.name != "set column" {
        return false;
    }
    let column = column(edit.text("column"));
    let server = edit.optional_text("server").map(|name| epoch.id(name));
    let names = edit.optional_text("of").unwrap_or_default();
    let to = edit.optional_value("to");
    let count = set_column(epoch, column, (server.as_deref(), names), to.as_ref());
    assert!(count > 0, "no row has the column {}", edit.text("column"));
    true
}

/// Sets or removes a column in the replies of a server, or of all, and returns in how many rows.
pub fn set_column(
    epoch: &mut Epoch,
    column: &'static Declared,
    (server, names): (Option<&str>, &str),
    to: Option<&Value>,
) -> usize {
    let names: Vec<&str> = names.split('/').collect();
    let mut count = 0;
    for reply in &mut epoch.replies {
        let is_meant = server.is_none_or(|id| reply.body["server"]["id"] == *id);
        if reply.line.endpoint == column.table.endpoint() && is_meant {
            for row in rows(&mut reply.body["data"], column.table, &names) {
                set(row, column.path, to);
                count += 1;
            }
        }
        if column.table == TableKind::Servers && is_meant {
            repeat_in_statsz(&mut reply.body, column.path, to);
        }
    }
    count
}

/// Applies a change of VARZ to a STATSZ reply, if servers report that field in both.
fn repeat_in_statsz(body: &mut Value, path: &str, to: Option<&Value>) {
    let Some(statsz) = body.get_mut("statsz") else { return };
    // Servers omit these unless they are configured.
    let settings = ["gomemlimit", "jetstream.config.", "jetstream.limits."];
    let is_added = to.is_some() && settings.iter().any(|setting| path.starts_with(setting));
    if is_added || statsz.pointer(&format!("/{}", path.replace('.', "/"))).is_some() {
        set(statsz, path, to);
    }
}

/// A column by its name, such as `streams.max_msgs`.
///
/// # Panics
/// If there is none.
pub fn column(name: &str) -> &'static Declared {
    let (table, column) = name.split_once('.').unwrap_or_default();
    let tables = TableKind::ALL.into_iter().filter(|kind| kind.name() == table);
    let mut all = tables.flat_map(|kind| columns(kind).iter().copied());
    let found = all.find(|known| known.name.eq_ignore_ascii_case(column));
    found.unwrap_or_else(|| panic!("there is no column {name}"))
}

/// The rows of a table in a reply whose names end like this.
pub fn rows<'a>(reply: &'a mut Value, table: TableKind, names: &[&str]) -> Vec<&'a mut Value> {
    let (own, of_above) = names.split_last().unwrap_or((&"", &[]));
    let Some((above, list)) = table.list() else {
        let path = name_of(table).map(|column| format!("/{}", column.path.replace('.', "/")));
        let name = path.and_then(|path| reply.pointer(&path)).map(text).unwrap_or_default();
        return if own.is_empty() || name == *own { vec![reply] } else { Vec::new() };
    };
    let lists = rows(reply, above, of_above).into_iter();
    let path = if list.is_empty() { String::new() } else { format!("/{}", list.replace('.', "/")) };
    let lists = lists.filter_map(|row| row.pointer_mut(&path));
    if table.is_map() {
        let all = lists.filter_map(Value::as_object_mut).flatten();
        let named = all.filter(|(name, _)| own.is_empty() || name.as_str() == *own);
        return named.map(|(_, row)| row).collect();
    }
    let all = lists.filter_map(Value::as_array_mut).flatten();
    let key = name_of(table).map_or("name", |column| column.path);
    let is_named = |row: &Value| [&row["name"], &row[key]].iter().any(|name| text(name) == *own);
    all.filter(|row| own.is_empty() || is_named(row)).collect()
}

/// A name or a number as a case writes it.
fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn set(row: &mut Value, path: &str, to: Option<&Value>) {
    let (blocks, field) = path.rsplit_once('.').unwrap_or(("", path));
    let mut block = row;
    for name in blocks.split('.').filter(|name| !name.is_empty()) {
        block = &mut block[name];
    }
    if block.is_null() {
        *block = Map::new().into();
    }
    let Some(fields) = block.as_object_mut() else { panic!("{blocks} has no fields") };
    match to {
        Some(value) => drop(fields.insert(field.to_owned(), value.clone())),
        None => drop(fields.remove(field)),
    }
}
