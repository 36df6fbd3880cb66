//! The command line.

use std::fs;
use std::path::{Path, PathBuf};

use clap::{Parser, Subcommand};
use nats_hindsight_query::ask::Format;
use nats_hindsight_query::cluster::roles::{ExecutorArgs, SchedulerArgs};
use nats_hindsight_query::systems::is_remote;

use crate::selection::Selection;

const EXAMPLES: &str = "\
Examples:
  hindsight query recordings \"SELECT told_by_version, count(*) FROM servers GROUP BY 1\"
  hindsight query bundle.zip --format csv \"SELECT * FROM findings WHERE closed IS NULL\"
  hindsight query s3://acme-nats/recordings \"SELECT DISTINCT system, code FROM findings\"
  hindsight query recordings                                 # a prompt
  hindsight query --tables                                   # all tables with their columns

On several machines:
  hindsight query scheduler --listen 10.0.0.1:50050
  hindsight query executor --scheduler 10.0.0.1:50050 --listen 10.0.0.2:50051
  hindsight query --scheduler 10.0.0.1:50050 s3://acme-nats/recordings \"SELECT …\"";

/// Run SQL queries on recordings.
///
/// A folder with subfolders `system=NAME` holds many systems. Everything else is one recording.
/// Values that were not reported are null. The line below each result says which data is missing.
#[derive(Debug, Parser)]
#[command(
    name = "hindsight query",
    bin_name = "hindsight query",
    version,
    after_help = EXAMPLES,
    max_term_width = 100,
    args_conflicts_with_subcommands = true
)]
pub(crate) struct Args {
    /// Files, folders, bundles and addresses such as `s3://bucket/folder`, followed by the query.
    /// Without a query, opens a prompt or reads standard input.
    #[arg(value_name = "PATH… [SQL]")]
    words: Vec<String>,
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// The time zone of server logs, such as `Europe/Berlin` or `+05:30`, for all or for one server or file.
    #[arg(long, value_name = "[SERVER=]ZONE", allow_hyphen_values = true)]
    pub(crate) log_zone: Vec<String>,
    /// Read the query from this file. Separate several with `;`.
    #[arg(long, value_name = "FILE")]
    pub(crate) file: Option<PathBuf>,
    /// Format of the results.
    #[arg(long, value_enum, default_value_t)]
    pub(crate) format: Format,
    /// Write the results to this file, which only you can read.
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,
    /// Run the query on the cluster of this scheduler. Its executors read the recordings themselves.
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) scheduler: Option<String>,
    /// Read thresholds, severities and exceptions for the tables of the report from this file.
    #[arg(long, value_name = "FILE")]
    pub(crate) config: Option<PathBuf>,
    /// Also run the custom checks in this folder, one per .toml file. On a cluster, every executor needs them.
    #[arg(long, value_name = "DIR", global = true)]
    pub(crate) own_checks: Option<PathBuf>,
    /// Exit with 4 if an epoch is incomplete, or something could not be read.
    #[arg(long)]
    pub(crate) require_coverage: bool,
    /// List all tables with their columns.
    #[arg(long)]
    pub(crate) tables: bool,
    #[command(subcommand)]
    pub(crate) role: Option<Role>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Role {
    /// Run a scheduler, which distributes queries to executors.
    Scheduler(SchedulerArgs),
    /// Run an executor, which reads recordings and processes its part of each query.
    Executor(ExecutorArgs),
}

impl Args {
    /// The last word is the question if it looks like one: names of files seldom have spaces.
    pub(crate) fn places_and_question(&self) -> Result<(Vec<String>, Option<String>), String> {
        let mut places = self.words.clone();
        let is_question = |word: &String| {
            let first = word.split_whitespace().next().unwrap_or_default();
            first != word && !is_remote(first) && !Path::new(word).exists()
        };
        let mut question = places.pop_if(|word| is_question(word));
        if let Some(file) = &self.file {
            if question.is_some() {
                return Err("the question is in --file; leave out the other one".to_owned());
            }
            let text = fs::read_to_string(file);
            question =
                Some(text.map_err(|error| format!("cannot read {}: {error}", file.display()))?);
        }
        if places.is_empty() {
            return Err("name a recording: a file, a folder or an address; `--help` has examples"
                .to_owned());
        }
        Ok((places, question))
    }
}
