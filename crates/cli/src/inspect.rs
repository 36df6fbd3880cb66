//! `hindsight inspect`: shows what a recording contains and what is missing or damaged.

use std::process::ExitCode;

use clap::{Args, ValueEnum};
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::survey;
use nats_hindsight_render::{json, text};

use crate::error::{CliError, print_message};
use crate::output::{Color, print};
use crate::progress::Progress;
use crate::selection::Selection;
use crate::sources::{self, SourceArgs};

const EXAMPLES: &str = "\
Examples:
  hindsight inspect bundle.ndjson.zst
  hindsight inspect recordings --format json | jq '.epochs[] | select(.whole | not)'

Exit codes:
  0  at least one epoch or server log can be read
  2  invalid options
  3  no epoch or server log can be read";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct InspectArgs {
    #[command(flatten)]
    sources: SourceArgs,
    #[command(flatten)]
    selection: Selection,
    /// Format of the result.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
}

#[derive(Clone, Copy, Debug, Default, ValueEnum)]
enum Format {
    /// For people, 80 columns wide.
    #[default]
    Text,
    /// For programs.
    Json,
}

/// Surveys the recordings.
pub(crate) fn run(args: &InspectArgs, rules: &Rules, color: Color) -> Result<ExitCode, CliError> {
    let mut intake = sources::open(&args.sources, rules.messages())?;
    args.selection.keep(&mut intake)?;
    let survey = {
        let progress = Progress::count("looking");
        let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
        survey::survey(&intake, rules.checks(), &show)?
    };
    print(color, |style| match args.format {
        Format::Text => text::survey(&survey, style),
        Format::Json => json::render(&survey),
    })?;
    // The list of problems is cut short, and JSON often goes to a program.
    if survey.problems.iter().any(|problem| problem.kind == survey::CREDENTIAL_RECORDED) {
        print_message("warning", survey::REPLACE_THE_KEY);
    }
    if survey.epochs.is_empty()
        && survey.logs.is_empty()
        && survey.platform.is_empty()
        && intake.quoted_errors().is_empty()
        && intake.profiles().is_empty()
        && intake.configurations().is_empty()
    {
        let found = intake.inputs.len() + intake.problems.len();
        print_message("error", sources::no_epoch(found));
        return Ok(ExitCode::from(3));
    }
    Ok(ExitCode::SUCCESS)
}
