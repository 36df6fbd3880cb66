//! Rows of the settings in configuration files.

use nats_hindsight_analyzer::report::SystemReport;
use nats_hindsight_model::conf::ServerConfig;
use nats_hindsight_model::rows::{Cell, Type};
use nats_hindsight_verdict::setting_rows::{self, COLUMNS, DOC, NAME};

use crate::table::{Kind, Row, Table, Value};

pub(crate) fn table() -> Table {
    let mut columns = vec![("system", Kind::Text, "Label of the system.")];
    for column in COLUMNS {
        let kind = match column.of {
            Type::Flag => Kind::Flag,
            Type::Signed => Kind::Signed,
            Type::Unsigned => Kind::Unsigned,
            Type::Names => Kind::Json,
            _ => Kind::Text,
        };
        columns.push((column.name, kind, column.doc));
    }
    Table::new(&NAME.replace('-', "_"), DOC, &columns)
}

/// The settings of those among `all` that belong to a system.
pub(crate) fn rows(system: &SystemReport, all: &[ServerConfig]) -> Vec<Row> {
    let own = system.sources.iter().flat_map(|it| &it.configurations).filter_map(|at| all.get(*at));
    let rows = own.flat_map(setting_rows::rows).map(|row| {
        let values = COLUMNS.iter().map(|column| value((column.read)(&row)));
        [Value::text(&system.system)].into_iter().chain(values).collect()
    });
    rows.collect()
}

fn value(cell: Cell) -> Value {
    match cell {
        Cell::Text(text) => Value::Text(text),
        Cell::Flag(flag) => Value::Flag(flag),
        Cell::Signed(number) => Value::Signed(number),
        Cell::Unsigned(number) => Value::Unsigned(number),
        Cell::Names(names) => Value::json(&names.iter().map(smol_str::SmolStr::as_str).collect()),
        _ => Value::Null,
    }
}
