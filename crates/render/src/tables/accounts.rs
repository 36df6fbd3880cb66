//! The columns of the table of accounts.

use jiff::Timestamp;
use nats_hindsight_analyzer::report::{AccountValues, Table, TableRow};
use nats_hindsight_analyzer::words::number;

use super::grid::{Heading, grid, left, line, right};
use super::{Cell, Grid, Kind, Medium};

const HEADINGS: [Heading; 10] = [
    left("Account", "Account"),
    right("Conns", "Connections"),
    left("Limit", "Connection limit"),
    right("Subs", "Subscriptions"),
    right("Streams", "Streams"),
    right("", "Consumers"),
    right("", "Messages"),
    right("Stored", "Stored"),
    left("Storage limit", "JetStream storage limit"),
    left("JWT expires", "JWT expires"),
];

pub(super) fn accounts(table: &Table<AccountValues>, medium: Medium) -> Grid<'_> {
    let lines = table.rows.iter().map(|row| line(row, cells(row, medium)));
    grid((Kind::Accounts, medium), table, &HEADINGS, lines.collect())
}

fn cells(row: &TableRow<AccountValues>, medium: Medium) -> [Cell<'_>; 10] {
    let it = &row.values;
    let limit = match it.max_connections {
        None => Cell::unknown(),
        Some(..0) => Cell::quiet(if medium == Medium::Page { "no limit" } else { "none" }),
        Some(0) => Cell::of("0"),
        max => Cell::against(it.connections, max, number),
    };
    let expires = match it.expires {
        None => Cell::default(),
        Some(0) => Cell::quiet("never"),
        Some(second) => Cell::known(
            Timestamp::from_second(second).ok().map(|at| at.strftime("%-d %b %Y").to_string()),
        ),
    };
    [
        Cell::of(row.subject.short_name()).note(if it.system { "(system)" } else { "" }),
        Cell::count(it.connections).field(row, "connections"),
        limit.field(row, "max_connections"),
        Cell::count(it.subscriptions).field(row, "subscriptions"),
        Cell::count(it.streams),
        Cell::count(it.consumers),
        Cell::count(it.messages),
        Cell::size(it.bytes),
        it.limit.as_ref().map(Cell::usage).unwrap_or_default().field(row, "limit"),
        expires.field(row, "expires"),
    ]
}
