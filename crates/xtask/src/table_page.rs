//! The pages in `docs/tables`: what is read of a reply, column by column, and who reads it.

use nats_hindsight_analyzer::check::Check;
use nats_hindsight_model::rows::tables::columns;
use nats_hindsight_model::rows::{Absent, Declared, Role, Shape, TableKind};
use nats_hindsight_verdict::setting_rows::{COLUMNS, DOC, NAME};

/// The page of a table.
pub(crate) fn of(table: TableKind, checks: &[&'static Check]) -> String {
    let stands_in = match table.list() {
        Some((above, list)) => {
            let kind = if table.is_map() { "fields of the object" } else { "entries of the list" };
            format!("Its rows are the {kind} `{list}` in a row of [{0}]({0}.md).", above.name())
        }
        None => format!("Each reply to {} is a row.", table.endpoint()),
    };
    let rows: String = columns(table).iter().map(|column| row(column, checks)).collect();
    format!(
        "<!-- Made by `cargo xtask docs`. -->\n\n# {}\n\n{} {stands_in}\n\n\
         | column | in the reply | what it is | if it is missing | read by |\n|---|---|---|---|---|\n{rows}",
        table.name(),
        table.doc(),
    )
}

/// The page of the table that comes from configuration files.
pub(crate) fn declared_settings() -> String {
    let rows: Vec<_> =
        COLUMNS.iter().map(|it| format!("| `{}` | {} |\n", it.name, it.doc)).collect();
    format!(
        "<!-- Made by `cargo xtask docs`. -->\n\n# {NAME}\n\n{DOC}\n\n\
         The rows come from [server configuration](../server-configuration.md) in the input. Defaults are not \
         filled in.\nA column is null if the value has another type or is unknown, as with a variable that the \
         input lacks.\n`listen` appears as `host` and `port`, and a single `url` as `urls.0`. \
         `crates/conf/data/keys.toml` lists all keys.\n\n\
         | column | what it is |\n|---|---|\n{}",
        rows.concat(),
    )
}

/// The list of all tables.
pub(crate) fn index() -> String {
    let row = |table: TableKind| {
        format!("| [{0}]({0}.md) | {1} | {2} |\n", table.name(), table.endpoint(), table.doc())
    };
    let rows: String = TableKind::ALL.into_iter().map(row).collect();
    format!(
        "<!-- Made by `cargo xtask docs`. -->\n\n# Tables\n\nThese tables hold the monitoring data that checks, exports and \
         queries read. Columns are declared in\n`crates/model/src/rows/tables`. An analysis reads a column only \
         if a selected check uses it.\n\n\
         A column that is newer than nats-server 2.10.0 names its first releases, one for each release line: \
         *from 2.10.28 and\n2.11.2 on* leaves out 2.11.0 and 2.11.1. In exports and queries it is null for \
         older servers, and for servers\nwhose version is not in the recording.\n\n\
         | table | endpoint | a row is |\n|---|---|---|\n{rows}| [{NAME}]({NAME}.md) | configuration files | {DOC} |\n"
    )
}

fn row(column: &'static Declared, checks: &[&'static Check]) -> String {
    let reads = |check: &&&Check| check.columns().iter().any(|read| std::ptr::eq(*read, column));
    let readers: Vec<&str> = checks.iter().filter(reads).map(|check| check.code).collect();
    let role = match column.role {
        Role::Gauge => "",
        Role::Counter => " Counted since the server started.",
        Role::Setting => " Configured.",
    };
    let missing = match (column.absent, column.of.shape()) {
        (Absent::Unknown, _) => "not known",
        (Absent::Zero, Shape::Single) => "0, `false` or empty",
        (Absent::Zero, _) => "empty",
    };
    let is_late = column.absent == Absent::Zero && column.since().is_some();
    let before = if is_late { "; null on older servers" } else { "" };
    format!(
        "| `{}` | `{}` | {}{role} | {missing}{before} | {} |\n",
        column.name.to_lowercase(),
        column.path,
        column.description(),
        readers.join(", "),
    )
}
