//! `hindsight export`: a recording as tables.

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, ValueEnum};
use nats_hindsight_export::output::{self, Files};
use nats_hindsight_export::{ExportError, Summary, list};
use nats_hindsight_settings::Loader;

use crate::error::{CliError, print_message};
use crate::output::print_plain;
use crate::progress::Progress;
use crate::selection::Selection;
use crate::sources::{self, SourceArgs};
use crate::{interrupt, results};

const EXAMPLES: &str = "\
Examples:
  hindsight export recordings --out tables
  hindsight export recordings --table streams --table findings --format csv --out tables
  hindsight export acme/recordings --name acme --partition --out lake
  # writes lake/streams/system=acme/date=2026-12-24/part-0.parquet and so on
  hindsight export --tables                               # all tables with their columns

Query the files with any tool, such as DuckDB:
  duckdb -c \"SELECT told_by, max(memory) FROM 'tables/servers.parquet' GROUP BY told_by\"";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct ExportArgs {
    #[command(flatten)]
    sources: SourceArgs,
    #[command(flatten)]
    selection: Selection,
    /// A new or empty folder for the files: one for each table. Only you can read them.
    #[arg(long, value_name = "DIR", required = true)]
    out: Option<PathBuf>,
    /// Write only these tables. Separate several with commas or repeat the option.
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    table: Vec<String>,
    /// Format of the files.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Write a file for each system and day, in folders that query engines understand.
    #[arg(long)]
    partition: bool,
    /// List all tables with their columns, and write nothing.
    #[arg(long, exclusive = true)]
    tables: bool,
    /// Rename the system in the tables, since many are called `prod`. To select one, use --system.
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// Read thresholds, severities and exceptions for the table `findings` from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Exit with 4 if an epoch is incomplete.
    #[arg(long)]
    require_coverage: bool,
}

/// Formats of tables.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    /// Apache Parquet, compressed.
    #[default]
    Parquet,
    /// Comma-separated values, for spreadsheets.
    Csv,
    /// One JSON object per line.
    Jsonl,
}

impl From<Format> for output::Format {
    fn from(format: Format) -> Self {
        match format {
            Format::Parquet => Self::Parquet,
            Format::Csv => Self::Csv,
            Format::Jsonl => Self::Jsonl,
        }
    }
}

/// Writes the tables, and says on standard error what they lack.
pub(crate) fn run(args: &ExportArgs, mut loader: Loader) -> Result<ExitCode, CliError> {
    let tables = list::named(&args.table).map_err(|unknown| {
        let known: Vec<String> = list::all().into_iter().map(|one| one.table.name).collect();
        CliError::Usage(format!("there is no table {unknown}; there are {}", known.join(", ")))
    })?;
    let Some(out) = &args.out else {
        return print_plain(&list::described(&tables)).map(|()| ExitCode::SUCCESS);
    };
    let mut judging = loader.options(args.config.as_deref(), &[])?;
    let failed = results::failed(out);
    interrupt::discard_output_on_signal()?;
    let mut intake = sources::open(&args.sources, loader.rules().messages())?;
    let range = args.selection.keep_system(&mut intake)?;
    (judging.from, judging.to) = (range.from, range.to);
    // Without the other systems, a label such as `prod (2)` would lose its number.
    let name = args.name.clone().or_else(|| args.selection.system.clone());
    let options = nats_hindsight_export::Options { judging, name };
    let described = tables.iter().map(|one| one.table.clone());
    let files = Files::new(out, args.format.into(), args.partition, described).map_err(&failed)?;
    let progress = Progress::count("exporting");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let summary = nats_hindsight_export::export(&intake, &tables, &options, files, &show);
    drop(progress);
    let summary = summary.map_err(|error| match error {
        ExportError::Engine(error) => error.into(),
        ExportError::Write(source) => failed(source),
    })?;
    let configurations = intake.configurations().len();
    if summary.epochs == 0 && configurations == 0 {
        print_message("error", sources::no_epoch(intake.inputs.len() + intake.problems.len()));
        return Ok(ExitCode::from(3));
    }
    // If standard error is closed, there is nowhere to report it.
    let _ = writeln!(io::stderr(), "{}", told(&summary, configurations, intake.problems.len()));
    let lacks = args.require_coverage
        && (summary.incomplete > 0 || intake.epochs.is_empty() || !intake.problems.is_empty());
    Ok(ExitCode::from(if lacks { 4 } else { 0 }))
}

/// What was read, and what the tables cannot tell.
fn told(summary: &Summary, configurations: usize, problems: usize) -> String {
    let Summary { systems, epochs, rows, .. } = *summary;
    let counts = if epochs == 0 {
        vec![(rows, "row"), (configurations, "server configuration")]
    } else {
        vec![(rows, "row"), (epochs, "epoch"), (systems, "system")]
    };
    let counted = counts
        .into_iter()
        .map(|(count, what)| format!("{count} {what}{}", if count == 1 { "" } else { "s" }));
    counted.collect::<Vec<_>>().join(" of ") + &summary.missing(problems)
}
