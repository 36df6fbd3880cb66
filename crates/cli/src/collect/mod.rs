//! `hindsight collect`: turns options into settings and runs the collector.

mod connections;
mod dry_run;
pub(crate) mod duration;
mod environment;
mod misplaced;
mod monitoring;
mod precedence;
mod progress;
mod prometheus;
mod selection;
mod table;

use std::error::Error;
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use nats_hindsight_analyzer::plain::shown;
use nats_hindsight_analyzer::report::Invocation;
use nats_hindsight_collector::{
    CollectError, EpochSummary, Keep, NoSystemAccess, Output, Settings, Timing,
};
use nats_hindsight_settings::size;

use nats_hindsight_redact::{Key, Redactor};

pub(crate) use self::misplaced::without_credentials;
use self::progress::Progress;
use crate::error::CliError;
use crate::redact::secrets;

/// Every request was answered.
const COMPLETE: u8 = 0;
/// Nothing answered, or nothing could be written.
const FAILED: u8 = 1;
/// The options are wrong.
const USAGE: u8 = 2;
/// Some requests were not answered. The snapshot says which.
const PARTIAL: u8 = 4;

const EXAMPLES: &str = "\
Examples:
  Record one epoch of all servers, and of the services of one account:
    hindsight collect --context system --account-context app
  Record every minute until stopped, and keep the last seven days:
    hindsight collect --server nats://nats.example.org --creds sys.creds \\
      --account-creds app.creds --every 1m --keep 7d --out epochs --system prod
  Record over monitoring ports, without a system account:
    hindsight collect --http http://10.0.0.1:8222,http://10.0.0.2:8222
  Record only with the credentials of an application:
    hindsight collect --account-context app
  Show what a run would request, without recording:
    hindsight collect --context system --dry-run
  Record from a container without a writable volume:
    kubectl exec POD -- hindsight collect --context system --out - > epoch.ndjson.zst
  Fetch the last six hours from Prometheus, if nothing was recorded:
    hindsight collect --prometheus http://prometheus:9090 --match 'namespace=\"messaging\"' \\
      --from 6h --out history

Other users of this machine can see passwords and tokens on the command line. Use a context, a
file, NATS_PASSWORD or NATS_TOKEN instead.

NATS_URL, NATS_CONTEXT and the context selected in the `nats` tool apply only if the command line
names no server, context or monitoring port.

Exit codes (with --every, for the last whole epoch):
  0  every request was answered
  1  nothing answered, no metrics matched, or nothing could be written
  2  invalid options
  4  some requests were not answered; the snapshot or the captures file says which";

/// Records a running NATS system into snapshots
#[derive(Args, Debug)]
#[command(after_long_help = EXAMPLES, mut_arg("timeout", prometheus::longer_timeout))]
pub(crate) struct CollectArgs {
    #[command(flatten)]
    record: RecordArgs,

    /// Show the requests per endpoint, even if all were answered
    #[arg(short, long, help_heading = "Recording")]
    verbose: bool,
    /// Replace names and addresses by pseudonyms before anything is written, as `hindsight redact` does
    #[arg(long, requires = "key", conflicts_with = "expect_from", help_heading = "Recording")]
    redact: bool,
    /// The key for --redact, outside the output folder. It is created if it does not exist
    #[arg(long, value_name = "FILE", requires = "redact", help_heading = "Recording")]
    key: Option<PathBuf>,

    #[command(flatten)]
    history: prometheus::PrometheusArgs,
}

// The options that `collect`, `watch` and `gate` share. A doc comment would replace their descriptions.
#[derive(Args, Debug)]
pub(crate) struct RecordArgs {
    #[command(flatten)]
    connections: connections::ConnectionArgs,

    #[command(flatten)]
    selection: selection::SelectionArgs,

    /// Label of the system [default: host of the URL]
    #[arg(long, value_name = "NAME", help_heading = "Recording")]
    system: Option<String>,

    /// Folder for snapshots, or `-` for standard output
    #[arg(long, value_name = "DIR", default_value = ".", help_heading = "Recording")]
    pub(crate) out: PathBuf,

    /// Record repeatedly, with this time between two starts (30s, 1m, 1h)
    #[arg(long, value_name = "TIME", value_parser = duration::parse, help_heading = "Recording")]
    pub(crate) every: Option<Duration>,

    /// Stop after this many epochs
    #[arg(long, value_name = "N", help_heading = "Recording",
          value_parser = clap::value_parser!(u64).range(1..))]
    count: Option<u64>,

    /// Delete epochs of this collector and system that are older than this (7d), but never the
    /// newest
    #[arg(long, value_name = "TIME", value_parser = duration::parse, help_heading = "Recording")]
    keep: Option<Duration>,

    /// Delete the oldest epochs of this collector and system beyond this total size (10GB, 500MiB)
    #[arg(long, value_name = "SIZE", value_parser = size::parse, help_heading = "Recording")]
    keep_size: Option<u64>,

    /// Expect the servers and services of this snapshot, instead of those of the newest snapshot of
    /// the same system in the output folder
    #[arg(long, value_name = "FILE", help_heading = "Recording")]
    expect_from: Option<PathBuf>,

    /// Id of this collector, instead of a random one that is kept in the output folder
    #[arg(long, value_name = "ID", help_heading = "Recording")]
    collector_id: Option<String>,

    /// Time to wait for an answer
    #[arg(long, value_name = "TIME", default_value = "2s", value_parser = duration::parse,
          help_heading = "Timeouts")]
    timeout: Duration,

    /// Delay before a service that did not answer is asked again. Costs nothing while all services answer
    #[arg(long, value_name = "TIME", default_value = "5s", value_parser = duration::parse,
          help_heading = "Timeouts")]
    confirm_after: Duration,

    /// Time until a missing server or service is no longer expected
    #[arg(long, value_name = "TIME", default_value = "48h", value_parser = duration::parse,
          help_heading = "Timeouts")]
    forget_after: Duration,

    /// Connect, measure the system, and show which requests a run would send and about how many
    /// bytes it would receive. Records nothing
    #[arg(long, help_heading = "What to record")]
    dry_run: bool,

    /// Collects values without an option. Otherwise clap would quote them in an error, and a URL
    /// can contain a password.
    #[arg(hide = true, value_name = "")]
    stray: Vec<String>,
}

/// Records a system as the options say.
pub(crate) fn run(args: CollectArgs) -> ExitCode {
    match args.history.resolve(&args.record) {
        Ok(Some(fetch)) => return prometheus::run(&fetch, args.verbose),
        Ok(None) => {}
        Err(text) => return refuse(&text),
    }
    let dry_run = args.record.dry_run;
    let settings = match settings(args.record) {
        Ok(settings) => settings,
        Err(text) => return refuse(&text),
    };
    if dry_run {
        return plan(&settings);
    }
    let key = match args.key.filter(|_| args.redact).map(|path| key(&path, &settings)).transpose() {
        Ok(key) => key,
        Err(error) => {
            error.print();
            return ExitCode::from(USAGE);
        }
    };
    let progress = Arc::new(Progress::new(settings.every.is_some()));
    let watch = Arc::clone(&progress);
    let result = match key {
        Some(key) => nats_hindsight_collector::run_redacted(&settings, watch, &|| {
            Box::new(Redactor::new(key.clone()))
        }),
        None => nats_hindsight_collector::run(&settings, watch),
    };
    progress.clear();
    match result {
        Ok(Some(summary)) => ExitCode::from(finish(&summary, &settings, args.verbose)),
        Ok(None) => ExitCode::from(PARTIAL),
        Err(error) => failed(&error),
    }
}

fn refuse(text: &str) -> ExitCode {
    print_error(&format!("error: {}\n\nFor more, try `hindsight collect --help`.", shown(text)));
    ExitCode::from(USAGE)
}

fn key(path: &Path, settings: &Settings) -> Result<Key, CliError> {
    if let Some(folder) = settings.output.folder() {
        secrets::keep_apart(folder, Some(path), None)?;
    }
    secrets::key(Some(path))
}

/// Prints the plan of a dry run to standard output.
fn plan(settings: &Settings) -> ExitCode {
    match nats_hindsight_collector::dry_run(settings) {
        Ok(plan) => {
            let _ = writeln!(anstream::stdout(), "{}", dry_run::render(&plan));
            ExitCode::from(if plan.problems.is_empty() { COMPLETE } else { PARTIAL })
        }
        Err(error) => failed(&error),
    }
}

pub(crate) fn failed(error: &CollectError) -> ExitCode {
    match error {
        CollectError::Connect(errors) => {
            let lines = errors.iter().map(|error| format!("\n  {}", shown(&error.to_string())));
            print_error(&format!("error: could not connect{}", lines.collect::<String>()));
        }
        CollectError::Start(cause)
            if cause.get_ref().is_some_and(<dyn Error + Send + Sync>::is::<NoSystemAccess>) =>
        {
            let lines: Vec<String> = cause.to_string().lines().map(shown).collect();
            print_error(&format!("error: {}", lines.join("\n")));
        }
        other => print_error(&format!("error: {}", shown(&other.to_string()))),
    }
    ExitCode::from(if matches!(error, CollectError::Expectations(_)) { USAGE } else { FAILED })
}

fn finish(summary: &EpochSummary, settings: &Settings, verbose: bool) -> u8 {
    print_error(&table::render(summary, verbose || !summary.complete));
    if !summary.reached() && !summary.interrupted {
        print_error("error: nothing answered; the snapshot contains the outcome of each request");
        return FAILED;
    }
    if let Some(next) = next_command(summary, settings) {
        print_error(&format!("next: {}", next.line()));
    }
    if summary.complete { COMPLETE } else { PARTIAL }
}

/// The command that judges what was recorded, unless that went to standard output.
fn next_command(summary: &EpochSummary, settings: &Settings) -> Option<Invocation> {
    let Output::Folder(folder) = &settings.output else { return None };
    // The current folder may hold anything, while another one was chosen for the recording.
    let is_one_file = folder == Path::new(".") && settings.every.is_none();
    Some(analyze_command(if is_one_file { summary.place.as_str() } else { folder.to_str()? }))
}

fn analyze_command(path: &str) -> Invocation {
    let path = if path.starts_with('-') { format!("./{path}") } else { path.to_owned() };
    let command = vec!["hindsight".to_owned(), "analyze".to_owned(), path];
    Invocation { command, ..Invocation::default() }
}

pub(crate) fn settings(args: RecordArgs) -> Result<Settings, String> {
    // Not a rule for clap, because `watch` and `gate` have a default for --every.
    if args.count.is_some() && args.every.is_none() {
        return Err("--count needs --every, the time between two epochs".to_owned());
    }
    if !args.stray.is_empty() {
        return Err("there is a value without an option; give a URL with --server, \
                    --account-server or --http"
            .to_owned());
    }
    let (connections, http) = precedence::resolve(&args.connections)?;
    let host = connections
        .first()
        .map(|connection| connection.address.host().to_owned())
        .or_else(|| http.first().map(|target| target.host().to_owned()))
        .unwrap_or_default();
    if args.system.as_deref().is_some_and(|name| name.trim().is_empty()) {
        return Err("--system is empty; give the system a name, or leave the option out".to_owned());
    }
    if args.out.as_os_str() == "-" && std::io::stdout().is_terminal() {
        return Err("a snapshot is binary data; redirect the output to a file or a pipe".to_owned());
    }
    let keep = Keep { age: args.keep, bytes: args.keep_size };
    if args.out.as_os_str() == "-" && !keep.everything() {
        return Err("--keep and --keep-size need an output folder; give --out DIR instead of \
                    `--out -`, or leave them out"
            .to_owned());
    }
    let output =
        if args.out.as_os_str() == "-" { Output::Stdout } else { Output::Folder(args.out) };
    let timing = Timing {
        timeout: args.timeout,
        confirm_after: args.confirm_after,
        forget_after: args.forget_after,
        ..Timing::default()
    };
    Ok(Settings {
        connections,
        http,
        system_set: args.system.is_some(),
        system: args.system.unwrap_or(host),
        collector_id: args.collector_id,
        output,
        every: args.every,
        count: args.count,
        keep,
        expect_from: args.expect_from,
        selection: args.selection.resolve()?,
        timing,
    })
}

/// Prints to standard error, because standard output may carry snapshots.
fn print_error(text: &str) {
    let _ = writeln!(anstream::stderr(), "{text}");
}
