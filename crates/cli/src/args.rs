//! The command line.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Parser, Subcommand};
use clap_complete::Shell;

use crate::advise::AdviseArgs;
use crate::analyze::AnalyzeArgs;
use crate::checks::{ChecksArgs, ExplainArgs};
use crate::collect::CollectArgs;
use crate::cut::CutArgs;
use crate::diff::DiffArgs;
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

/// Finds out from recordings what was wrong with a NATS system, since when, and how sure that is.
#[derive(Debug, Parser)]
#[command(name = "hindsight", version, after_help = EXAMPLES, max_term_width = 100)]
pub(crate) struct Cli {
    /// When to use colour.
    #[arg(long, global = true, help_heading = GLOBAL, value_enum, default_value_t, value_name = "WHEN")]
    pub(crate) color: Color,
    /// Judge with the checks in this folder, too: a .toml file for each.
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
    /// Record a running NATS system, once or on a timer.
    Collect(Box<CollectArgs>),
    /// Record a running NATS system, and tell at once what goes wrong and what is over.
    Watch(Box<WatchArgs>),
    /// Wait until a deployment has arrived, or say why not.
    Gate(Box<GateArgs>),
    /// Judge recordings: what was wrong, since when, and how sure that is. Also opens a saved JSON report.
    Analyze(Box<AnalyzeArgs>),
    /// Show only what could be better, ranked by what acting on it would gain.
    Advise(Box<AdviseArgs>),
    /// List the servers, streams, consumers, accounts, connections or services at any recorded time.
    Show(Box<ShowArgs>),
    /// Show what a recording contains, whether it is complete, and which checks it lacks data for.
    Inspect(InspectArgs),
    /// Write an inventory of servers and services, to be corrected and given to --config.
    Inventory(InventoryArgs),
    /// Show what happened, in order: restarts, versions, leaders, findings and more.
    Timeline(TimelineArgs),
    /// Show what is different between two recordings, or between two epochs of one.
    Diff(DiffArgs),
    /// Cut a time range, or the smallest part that still shows a finding, out of a recording.
    Cut(CutArgs),
    /// Write a copy in which names and addresses are replaced by pseudonyms, and which gives the same findings.
    Redact(RedactArgs),
    /// Put the real names back into a text about a redacted copy.
    Unredact(UnredactArgs),
    /// Write a recording as tables, to ask what no check asks.
    Export(ExportArgs),
    /// Ask recordings in SQL what no check asks. This runs the program `hindsight-query`.
    #[command(disable_help_flag = true)]
    Query {
        /// What `hindsight query --help` lists.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true, value_name = "ARGUMENT")]
        arguments: Vec<OsString>,
    },
    /// Run cases, or compare the findings of two builds in the same recordings.
    Test(TestArgs),
    /// List all checks.
    Checks(ChecksArgs),
    /// Explain a check: what it means, why it matters, and what to do.
    Explain(ExplainArgs),
    /// Print the built-in data on the releases of nats-server, to be updated and given to --releases.
    Releases,
    /// Print completions for a shell.
    #[command(
        after_help = "Example:\n  hindsight completions bash > ~/.local/share/bash-completion/completions/hindsight"
    )]
    Completions {
        /// The shell.
        #[arg(value_enum)]
        shell: Shell,
    },
    /// Print the manual, or write one page per command to a folder.
    Man(ManArgs),
}
