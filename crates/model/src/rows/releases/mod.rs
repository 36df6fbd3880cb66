//! What the columns read from the replies of every pinned release, in `fixtures/replies`.
//!
//! These tests hold the facts of `docs/endpoints.md` that checks rely on. Which release first reports
//! a column is tested for all columns at once, in `tests/tests/recorded/columns.rs`.

mod jetstream;
mod servers;

use std::fs::File;
use std::path::Path;
use std::sync::Arc;

use nats_hindsight_snapshot::format::Body;

use super::tables::columns;
use super::{AnyTable, Declared, Layout, Quota, Row, TableKind, read};

/// Oldest first.
const VERSIONS: [&str; 6] = ["2.10.25", "2.10.26", "2.11.11", "2.12.8", "2.14.6", "2.15.1"];

fn is_since(version: &str, first: &str) -> bool {
    VERSIONS.iter().skip_while(|known| **known != first).any(|known| *known == version)
}

/// The rows of a table in a reply such as `JSZ` or `http/JSZ`, sorted. Each is the values of the
/// named columns, with `-` for one that the server left out. `streams.NAME` is a column of a row above.
fn rows(version: &str, reply: &str, table: TableKind, names: &str) -> Vec<String> {
    let wanted: Vec<&'static Declared> = names.split(' ').map(|name| column(table, name)).collect();
    let path = format!("../../fixtures/replies/{version}/{reply}.json.zst");
    let file = File::open(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap();
    let json = zstd::decode_all(file).unwrap();
    let (layout, quota) = (Arc::new(Layout::new(wanted.clone())), Quota::new(1000, 1000));
    let bare = reply.starts_with("http/");
    let read = read(&table.endpoint(), &Body::new(&json), bare, &layout, &quota).unwrap();
    let (whole, data) = read.rows.unwrap();
    let line = |row: Row<'_, AnyTable>| {
        let value = |column: &&'static Declared| match row.cell(column).to_json() {
            serde_json::Value::Null => "-".to_owned(),
            serde_json::Value::String(text) => text,
            other => other.to_string(),
        };
        wanted.iter().map(value).collect::<Vec<_>>().join(" ")
    };
    let mut lines: Vec<String> =
        Row::of_reply(whole, &data).all_of(table).into_iter().map(line).collect();
    lines.sort();
    lines
}

/// The rows that begin with `start`, without it.
fn only(start: &str, rows: Vec<String>) -> Vec<String> {
    let start = format!("{start} ");
    rows.into_iter().filter_map(|row| Some(row.strip_prefix(&start)?.to_owned())).collect()
}

fn column(table: TableKind, name: &str) -> &'static Declared {
    let (table, name) = name.split_once('.').unwrap_or((table.name(), name));
    let table = TableKind::ALL.into_iter().find(|known| known.name() == table).unwrap();
    columns(table).iter().find(|column| column.name == name).unwrap()
}
