//! `hindsight show`: the servers, streams or other parts of a system at a recorded time.

use std::io;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, ValueEnum};
use nats_hindsight::printed::{Shown, ShownTable};
use nats_hindsight_analyzer::engine;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::SystemReport;
use nats_hindsight_analyzer::words::first_of;
use nats_hindsight_render::tables::{self, Kind, Medium};
use nats_hindsight_render::{heaps, json, text};
use nats_hindsight_settings::Loader;
use nats_hindsight_settings::time::Time;

use crate::error::{CliError, print_message};
use crate::output::{Color, columns, print, print_plain, printed};
use crate::progress::Progress;
use crate::quick::Needed;
use crate::selection::{self, Selection};
use crate::sources::{self, SourceArgs};

const EXAMPLES: &str = "\
Examples:
  hindsight show servers recordings
  hindsight show streams recordings --at 18:41:22 --quick
  hindsight show consumers audit-archive.zip --format csv > consumers.csv

Exit codes:
  0  the table was printed
  2  invalid options, or a time without an epoch
  3  no epoch can be read, or the input has no data for the table";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct ShowArgs {
    /// What to list.
    #[arg(value_enum)]
    table: Table,
    #[command(flatten)]
    sources: SourceArgs,
    /// Show the last epoch at or before this time, instead of the last one.
    #[arg(long, value_name = "TIME", conflicts_with_all = ["from", "to"])]
    at: Option<Time>,
    #[command(flatten)]
    selection: Selection,
    /// Read only the epochs at the selected time. Findings that need a longer history are left out.
    #[arg(long)]
    quick: bool,
    /// Format of the table.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Set a threshold for the findings that rank and mark rows.
    #[arg(long, value_name = "CODE.KEY=VALUE")]
    set: Vec<String>,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Table {
    Servers,
    Streams,
    Consumers,
    Accounts,
    Connections,
    Services,
    Memory,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For a terminal.
    #[default]
    Text,
    /// For programs, in base units.
    Json,
    /// For spreadsheets, in base units.
    Csv,
}

impl Table {
    /// Its layout if it is a grid, and the replies that it is made of.
    const fn about(self) -> (Option<Kind>, &'static str) {
        match self {
            Self::Memory => (
                None,
                "a file of `nats server request profile heap`, and `hindsight inspect` lists what was not read",
            ),
            Self::Servers => (Some(Kind::Servers), "VARZ or STATSZ, or `nats server list`"),
            Self::Streams => (Some(Kind::Streams), "JSZ with streams=true, or `nats stream info`"),
            Self::Consumers => {
                (Some(Kind::Consumers), "JSZ with consumers=true, or `nats consumer info`")
            }
            Self::Accounts => {
                (Some(Kind::Accounts), "ACCOUNTZ, account statistics or JSZ with accounts=true")
            }
            Self::Connections => (
                Some(Kind::Connections),
                "CONNZ of all connections, which `collect --profile full` records",
            ),
            Self::Services => {
                (Some(Kind::Services), "replies to $SRV requests, or CONNZ with subscriptions")
            }
        }
    }

    fn of(self, system: &SystemReport) -> Option<Shown<'_>> {
        let tables = system.tables.as_ref();
        let table = match self {
            Self::Memory if system.heaps.is_empty() => return None,
            Self::Memory => ShownTable::Memory(&system.heaps),
            Self::Servers => ShownTable::Servers(tables?.servers.as_ref()?),
            Self::Streams => ShownTable::Streams(tables?.streams.as_ref()?),
            Self::Consumers => ShownTable::Consumers(tables?.consumers.as_ref()?),
            Self::Accounts => ShownTable::Accounts(tables?.accounts.as_ref()?),
            Self::Connections => ShownTable::Connections(tables?.connections.as_ref()?),
            Self::Services => ShownTable::Services(tables?.services.as_ref()?),
        };
        let at = tables.map_or(0, |tables| tables.epoch);
        let epoch = system.epochs.get(at).filter(|epoch| !epoch.time_unknown);
        let time = epoch.map(|epoch| epoch.time.as_str());
        Some(Shown {
            system: &system.system,
            epoch: at,
            time,
            skipped: system.skipped.as_ref(),
            table,
        })
    }
}

/// Prints the table of each system that has data for it.
pub(crate) fn run(args: &ShowArgs, mut loader: Loader, color: Color) -> Result<ExitCode, CliError> {
    let mut options = loader.options(args.config.as_deref(), &args.set)?;
    let (at, messages) = (args.at.as_ref(), loader.rules().messages());
    let intake = if args.quick {
        let excerpt = args.selection.question(at, Needed::Last).open(&args.sources, messages)?;
        selection::set_range(&mut options, excerpt.range, at);
        excerpt.intake
    } else {
        let intake = sources::open(&args.sources, messages)?;
        args.selection.restrict(at, &intake, &mut options)?;
        intake
    };
    if args.table != Table::Memory && intake.epochs.is_empty() && !intake.has_logs() {
        print_message("error", sources::without_epochs(&intake));
        return Ok(ExitCode::from(3));
    }
    let progress = Progress::count("judging");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let report = engine::analyze_with_all_rows(&intake, &options, &show)?;
    drop(progress);
    if let Some(name) =
        args.selection.system.as_ref().filter(|name| !report.worst_first.contains(name))
    {
        return Err(selection::no_such_system(name, &report.worst_first));
    }
    let named = |system: &&SystemReport| args.selection.includes(&system.system);
    let (with, without): (Vec<_>, Vec<_>) =
        report.systems.iter().filter(named).partition(|system| args.table.of(system).is_some());
    let (kind, needs) = args.table.about();
    let name = kind.map_or("memory", Kind::name);
    if with.is_empty() {
        let text = format!("the input has no data on {name} at that time; it needs {needs}");
        let is_now = args.at.is_none() && args.selection.to.is_none();
        print_message("error", &if is_now { text.replace(" at that time", "") } else { text });
        return Ok(ExitCode::from(3));
    }
    let shown: Vec<Shown<'_>> = with.iter().filter_map(|system| args.table.of(system)).collect();
    match (args.format, kind) {
        (Format::Text, None) => print(color, |style| text::heaps(&with, style))?,
        (Format::Text, Some(kind)) => {
            print(color, |style| tables_as_text(&with, kind, style, !without.is_empty()))?;
        }
        (Format::Json, _) => printed(json::write(&shown, &mut io::stdout().lock()))?,
        (Format::Csv, None) => print_plain(&heaps::csv(&with))?,
        (Format::Csv, Some(kind)) => print_plain(&tables::csv(&with, kind))?,
    }
    if !without.is_empty() {
        let labels: Vec<String> = without.iter().map(|system| system.system.clone()).collect();
        print_message("note", &format!("no data on {name} in {}", first_of(&labels, 10)));
    }
    if !report.problems.is_empty() {
        print_message("note", "the input has problems, which `hindsight analyze --full` lists");
    }
    Ok(ExitCode::SUCCESS)
}

fn tables_as_text(systems: &[&SystemReport], kind: Kind, style: bool, has_others: bool) -> String {
    // Columns that do not fit are lost, so a pipe needs a way to ask for more.
    let set = std::env::var("COLUMNS").ok().and_then(|text| text.parse().ok()).filter(|it| *it > 0);
    let table = |system: &&SystemReport| {
        let tables = system.tables.as_ref()?;
        let grid = tables::layout(tables, kind, Medium::Terminal)?;
        let table = text::grid(
            &grid,
            &system.epochs.get(tables.epoch)?.time,
            style,
            set.unwrap_or_else(columns),
        );
        let table = match &system.skipped {
            Some(skipped) => format!("{table}{}\n", skipped.says),
            None => table,
        };
        Some(if has_others || systems.len() > 1 {
            format!("System {}\n{table}", plain::Untrusted(&system.system))
        } else {
            table
        })
    };
    systems.iter().filter_map(table).collect::<Vec<_>>().join("\n")
}
