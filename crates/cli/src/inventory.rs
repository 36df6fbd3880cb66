//! `hindsight inventory`: writes down what a recording shows, to be corrected by hand.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::ControlFlow;
use std::process::ExitCode;

use clap::Args;
use nats_hindsight_analyzer::engine;
use nats_hindsight_export::table::{Row, Value};
use nats_hindsight_export::{Options, list, read};
use nats_hindsight_messages::Messages;
use nats_hindsight_model::intake::{EpochIndex, Intake};

use crate::error::{CliError, print_message};
use crate::output::{epoch_time, print_plain};
use crate::selection::Selection;
use crate::sources::{self, SourceArgs};

const EXAMPLES: &str = "\
Examples:
  hindsight inventory recordings > hindsight.toml       # then correct it
  hindsight analyze recordings --config hindsight.toml
  hindsight gate --context system --config hindsight.toml --inventory";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct InventoryArgs {
    #[command(flatten)]
    sources: SourceArgs,
    #[command(flatten)]
    selection: Selection,
}

/// How many members run each version.
type Versions = BTreeMap<String, usize>;

/// What the last epoch of a recording shows.
#[derive(Default)]
struct Shown {
    complete: bool,
    /// Servers by cluster, and their versions.
    clusters: BTreeMap<String, (Vec<String>, Versions)>,
    /// Versions of the instances by account and service.
    services: BTreeMap<(String, String), Versions>,
}

pub(crate) fn run(args: &InventoryArgs) -> Result<ExitCode, CliError> {
    let mut intake = sources::open(&args.sources, Messages::default())?;
    args.selection.keep(&mut intake)?;
    let (_, systems) = engine::systems(&intake, None)?;
    let last = match systems.as_slice() {
        [] => None,
        [system] => system.epochs.last().map(|(at, _)| &intake.epochs[*at]),
        several => {
            let names: Vec<&str> = several.iter().map(|system| system.label.as_str()).collect();
            let text = format!(
                "an inventory is of one system; these are {}; choose one with --system",
                names.join(", ")
            );
            return Err(CliError::Usage(text));
        }
    };
    let Some(last) = last else {
        print_message("error", sources::no_epoch(intake.inputs.len() + intake.problems.len()));
        return Ok(ExitCode::from(3));
    };
    let shown = shown(&intake, last)?;
    print_plain(&page(&shown, last))?;
    if !shown.complete {
        let text = "the last epoch is incomplete; add what did not answer";
        print_message("note", text);
    }
    Ok(ExitCode::SUCCESS)
}

const TABLES: [(&str, [&str; 4]); 2] = [
    ("servers", ["told_by_cluster", "told_by", "told_by_version", "told_by_id"]),
    ("services", ["account", "service", "version", "answered"]),
];

fn shown(intake: &Intake, last: &EpochIndex) -> Result<Shown, CliError> {
    let tables: Vec<_> =
        TABLES.iter().filter_map(|(name, columns)| list::table_with(name, columns)).collect();
    let options = Options::at(last.start());
    let mut shown = Shown::default();
    read(intake, &tables, &options, &|_, _| ControlFlow::Continue(()), &mut |part| {
        shown.complete = part.epoch.is_some_and(|epoch| epoch.complete);
        for row in &part.rows {
            if part.table == 0 { shown.add_server(row) } else { shown.add_instance(row) }
        }
        Ok(())
    })?;
    Ok(shown)
}

fn text(row: &Row, at: usize) -> String {
    row.get(at).map(Value::to_string).unwrap_or_default()
}

impl Shown {
    fn add_server(&mut self, row: &Row) {
        let [cluster, name, version] = [0, 1, 2].map(|at| text(row, at));
        // A server without a cluster is one of its own name.
        let cluster = if cluster.is_empty() { name.clone() } else { cluster };
        let (servers, versions) = self.clusters.entry(cluster).or_default();
        servers.push(name);
        *versions.entry(version).or_default() += 1;
    }

    fn add_instance(&mut self, row: &Row) {
        if row.get(3) == Some(&Value::Flag(true)) {
            let versions = self.services.entry((text(row, 0), text(row, 1))).or_default();
            *versions.entry(text(row, 2)).or_default() += 1;
        }
    }
}

fn page(shown: &Shown, last: &EpochIndex) -> String {
    let mut page = format!(
        "# What {} showed at {}. Correct it, and give it to --config.\n",
        quoted(&last.head.system),
        epoch_time(last.start(), " UTC"),
    );
    for (name, (servers, versions)) in &shown.clusters {
        let mut servers = servers.clone();
        servers.sort();
        let servers: Vec<String> = servers.iter().map(|server| quoted(server)).collect();
        let _ = writeln!(page, "\n[inventory.clusters.{}]", quoted(name));
        page += &version(versions);
        let _ = writeln!(page, "servers = [{}]", servers.join(", "));
    }
    for ((account, service), versions) in &shown.services {
        let _ = writeln!(page, "\n[[inventory.services]]");
        let _ = writeln!(page, "account = {}\nservice = {}", quoted(account), quoted(service));
        page += &version(versions);
        let _ = writeln!(page, "instances = {}", versions.values().sum::<usize>());
    }
    page
}

/// The version that most run, with the others beside it.
fn version(versions: &Versions) -> String {
    let mut known: Vec<(&String, &usize)> =
        versions.iter().filter(|(version, _)| !version.is_empty()).collect();
    known.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
    let Some((most, _)) = known.first() else { return String::new() };
    let others: Vec<String> = known[1..]
        .iter()
        .map(|(version, count)| format!("{count} on {}", quoted(version)))
        .collect();
    let others =
        if others.is_empty() { String::new() } else { format!(" # {}", others.join(", ")) };
    format!("version = {}{others}\n", quoted(most))
}

/// A text as TOML writes it. JSON has the same escapes, but leaves one control character as it is.
fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string().replace('\u{7f}', "\\u007f")
}
