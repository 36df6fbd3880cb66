//! `hindsight advise`: only what could be better, ranked by what acting on it would gain.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, ValueEnum};
use nats_hindsight_analyzer::Analysis;
use nats_hindsight_analyzer::report::Severity;
use nats_hindsight_render::{html, markdown, text};
use nats_hindsight_settings::Loader;

use crate::error::{CliError, print_message};
use crate::output::{Color, columns, print, print_plain};
use crate::progress::Progress;
use crate::selection::{self, Selection};
use crate::sources::{self, SourceArgs};
use crate::target_release::TargetRelease;

const EXAMPLES: &str = "\
Examples:
  hindsight advise recordings
  hindsight advise audit-archive.zip --format markdown
  hindsight advise recordings nats.conf --target-release latest
  hindsight advise recordings --set OPT_IDLE_002.idle_after=7d --format html > advice.html

Exit codes:
  0  the advice was printed, or there is none
  2  invalid options, or a time range without an epoch
  3  no epoch or server configuration can be read";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct AdviseArgs {
    #[command(flatten)]
    sources: SourceArgs,
    #[command(flatten)]
    selection: Selection,
    /// Format of the advice.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Set a threshold, such as `OPT_IDLE_002.idle_after=7d`. `hindsight explain` lists them.
    #[arg(long, value_name = "CODE.KEY=VALUE")]
    set: Vec<String>,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    target: TargetRelease,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For a terminal.
    #[default]
    Text,
    /// For a ticket.
    #[value(alias = "md")]
    Markdown,
    /// A self-contained web page.
    Html,
}

pub(crate) fn run(
    args: &AdviseArgs,
    mut loader: Loader,
    color: Color,
) -> Result<ExitCode, CliError> {
    let mut options = loader.options(args.config.as_deref(), &args.set)?;
    let target = args.target.resolve(&options)?;
    if target.is_some() {
        // Only info is listed as advice, and what blocks the move must not be left out.
        for check in options.checks.iter().filter(|it| it.code.starts_with("UPGRADE_")) {
            options.settings.severities.insert(check.code.to_owned(), Severity::Info);
        }
    }
    let intake = sources::open(&args.sources, loader.rules().messages())?;
    let shows_move = target.is_some() && (intake.has_logs() || intake.platform().is_some());
    if intake.epochs.is_empty() && intake.configurations().is_empty() && !shows_move {
        print_message("error", sources::without_epochs(&intake));
        return Ok(ExitCode::from(3));
    }
    args.selection.restrict(None, &intake, &mut options)?;
    let progress = Progress::count("judging");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let analysis = Analysis::from(options).with_target_release(target).with_progress(&show);
    let mut report = analysis.outcome(&intake)?.report;
    drop(progress);
    if let Some(name) = &args.selection.system {
        if !report.worst_first.contains(name) {
            return Err(selection::no_such_system(name, &report.worst_first));
        }
        report.systems.retain(|system| system.system == *name);
    }
    match args.format {
        Format::Text => print(color, |style| text::advice(&report, style, columns()))?,
        Format::Markdown => print_plain(&markdown::advice(&report))?,
        Format::Html => print_plain(&html::advice(&report))?,
    }
    if !report.problems.is_empty() {
        print_message("note", "the input has problems, which `hindsight analyze --full` lists");
    }
    Ok(ExitCode::SUCCESS)
}
