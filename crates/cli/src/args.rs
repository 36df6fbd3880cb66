//! The command line.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Parser, Subcommand};
use clap_complete::Shell;

use crate::advise::AdviseArgs;
use crate::analyze::AnalyzeArgs;
use crate::checks::ChecksArgs;
use crate::collect::CollectArgs;
use crate::cut::CutArgs;
use crate::diff::DiffArgs;
use crate::explain::ExplainArgs;
use crate::export::ExportArgs;
use crate::gate::GateArgs;
use crate::inspect::InspectArgs;
use crate::inventory::InventoryArgs;
use crate::manual::ManArgs;
use crate::output::Color;
use crate::redact::{RedactArgs, UnredactArgs};
use crate::show::ShowArgs;
use crate::test::TestArgs;
use crate::timeline::TimelineArgs;
use crate::watch::WatchArgs;

const EXAMPLES: &str = "\
Examples:
  hindsight analyze --example
  hindsight collect --context system --every 1m --out recordings
  hindsight analyze recordings
  hindsight inspect bundle.ndjson.zst
  hindsight explain SERVER_002";

/// The variable that names a folder of checks, for programs that call us.
pub(crate) const OWN_CHECKS: &str = "HINDSIGHT_OWN_CHECKS";

/// Without a heading of their own, the global options are listed between those of a command.
const GLOBAL: &str = "Global options";

/// Diagnose a NATS system from recordings, server logs and other files: what went wrong, when and why.
#[derive(Debug, Parser)]
#[command(name = "hindsight", version, after_help = EXAMPLES, max_term_width = 100)]
pub(crate) struct Cli {
    /// When to use colour.
    #[arg(long, global = true, help_heading = GLOBAL, value_enum, default_value_t, value_name = "WHEN")]
    pub(crate) color: Color,
    /// Also run the custom checks in this folder, one per .toml file.
    #[arg(long, global = true, help_heading = GLOBAL, value_name = "DIR", env = OWN_CHECKS, hide_env = true)]
    pub(crate) own_checks: Option<PathBuf>,
    /// Take advisories, support dates and known defects from this file. `hindsight releases` prints the built-in one.
    #[arg(long, global = true, help_heading = GLOBAL, value_name = "FILE")]
    pub(crate) releases: Option<PathBuf>,
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Find problems and their causes in recordings, logs, metrics and other files, or open a saved report.
    Analyze(Box<AnalyzeArgs>),
    /// Record a running NATS system, once or at an interval, or fetch its history from Prometheus.
    Collect(Box<CollectArgs>),
    /// Record a running NATS system and report problems as they begin and end.
    Watch(Box<WatchArgs>),
    /// Wait for a rollout to complete, and fail with the reason if it does not.
    Gate(Box<GateArgs>),
    /// Suggest improvements, ranked by their expected benefit.
    Advise(Box<AdviseArgs>),
    /// List servers, streams, consumers, accounts, connections or services at a given time.
    Show(Box<ShowArgs>),
    /// Show what the input contains, what is missing, and which checks lack data.
    Inspect(InspectArgs),
    /// Generate a list of the expected servers and services, for use with --config.
    Inventory(InventoryArgs),
    /// List restarts, upgrades, leader changes, findings and other events in time order.
    Timeline(TimelineArgs),
    /// Compare two recordings, or two points in time in one recording.
    Diff(DiffArgs),
    /// Extract a time range, or the evidence for a finding, into a new file.
    Cut(CutArgs),
    /// Write a copy for sharing, with names and addresses replaced by pseudonyms.
    Redact(RedactArgs),
    /// Replace the pseudonyms in a text with the real names.
    Unredact(UnredactArgs),
    /// Export a recording as Parquet, CSV or JSON Lines tables.
    Export(ExportArgs),
    /// Run SQL queries on recordings (requires `hindsight-query`).
    #[command(disable_help_flag = true)]
    Query {
        /// See `hindsight query --help`.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true, value_name = "ARGUMENT")]
        arguments: Vec<OsString>,
    },
    /// Run the test cases of checks, or compare the findings of two Hindsight builds.
    Test(TestArgs),
    /// List all checks.
    Checks(ChecksArgs),
    /// Explain a check, an error code or a message: what it means, and what to do.
    Explain(ExplainArgs),
    /// Print the built-in nats-server release data, to edit and use with --releases.
    Releases,
    /// Generate a shell completion script.
    #[command(
        after_help = "Example:\n  hindsight completions bash > ~/.local/share/bash-completion/completions/hindsight"
    )]
    Completions {
        /// The shell.
        #[arg(value_enum)]
        shell: Shell,
    },
    /// Print the man page, or write one per command to a folder.
    Man(ManArgs),
}
