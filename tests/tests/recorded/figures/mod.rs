//! The overview, the topology and the tables of a report, and `hindsight show`.

mod command;
mod incident;
mod large;
mod overview;
mod tables;

use std::ops::ControlFlow;

use nats_hindsight_analyzer::engine::{Options, analyze_with_figures};
use nats_hindsight_analyzer::report::{SystemReport, Table, TableRow, Tables};
use nats_hindsight_analyzer::{Limits, Source, open};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_tests::recording::fixtures;

fn go_on<T>(_: T, _: T) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

/// A file or folder below `fixtures/`.
fn input(path: &str) -> Intake {
    open(&[Source::Path(fixtures().join(path))], &Limits::default(), &go_on).unwrap()
}

fn with_figures(intake: &Intake, options: &Options) -> SystemReport {
    analyze_with_figures(intake, options, &go_on).unwrap().systems.remove(0)
}

fn system(path: &str) -> SystemReport {
    with_figures(&input(path), &Options::default())
}

fn tables_of(intake: &Intake) -> Tables {
    with_figures(intake, &Options::default()).tables.unwrap()
}

fn row<'a, V>(table: Option<&'a Table<V>>, name: &str) -> &'a TableRow<V> {
    let found = table.unwrap().rows.iter().find(|row| row.subject.short_name() == name);
    found.unwrap_or_else(|| panic!("there is no row {name}"))
}

fn names<V>(table: Option<&Table<V>>) -> Vec<&str> {
    table.unwrap().rows.iter().map(|row| row.subject.short_name()).collect()
}
