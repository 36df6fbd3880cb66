//! `hindsight watch`: `collect --every` and `analyze` in one process.
//!
//! Epochs are written as `collect` writes them, and judged from these files. So what is told here is what
//! `analyze` says of them later, and a restart goes on where the last run ended.

mod chat;
pub(crate) mod deployed;
mod groups;
pub(crate) mod live;
mod metrics;
mod teller;
mod text;
mod webhook;

use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{Args, ValueEnum};
use nats_hindsight_analyzer::engine::Follower;
use nats_hindsight_analyzer::report::Severity;
use nats_hindsight_analyzer::words::count;
use nats_hindsight_collector::{Output, Settings};
use nats_hindsight_settings::Loader;

use self::deployed::Deployed;
use self::groups::Grouping;
use self::metrics::Metrics;
use self::teller::{Format, Teller, WebhookFormat};
use self::webhook::Webhook;
use crate::collect::{self, RecordArgs};
use crate::error::{CliError, print_message};
use crate::output::print_event;
use crate::sources;

const EXAMPLES: &str = "\
Examples:
  hindsight watch --context system --every 30s --keep 7d --out recordings
  hindsight watch --context system --out recordings --format jsonl | your-program
  hindsight watch --context system --out recordings --metrics 127.0.0.1:9797
  hindsight watch --context system --out recordings --webhook https://chat.example.org/hook \\
    --webhook-format chat

`hindsight analyze recordings` reports the same findings later, with causes and evidence.

Exit codes:
  0  it was stopped, or reached --count
  1  it could not connect, or nothing could be written
  2  invalid options";

/// Time between two epochs, unless `--every` says another one.
const EVERY: Duration = Duration::from_mins(1);

#[derive(Debug, Args)]
// Without its own long help, `--help` would show that of the flattened options of `collect`.
#[command(after_help = EXAMPLES, after_long_help = EXAMPLES)]
pub(crate) struct WatchArgs {
    #[command(flatten)]
    collect: RecordArgs,
    /// How events are printed.
    #[arg(long, value_enum, default_value_t, help_heading = "Notifications")]
    format: Format,
    /// Report only findings of at least this severity.
    #[arg(
        long,
        visible_alias = "min-severity",
        value_name = "SEVERITY",
        help_heading = "Notifications"
    )]
    #[arg(value_enum, default_value_t = Least::Info)]
    least: Least,
    /// Send each event to this URL, as JSON in a POST request. Failed requests are retried.
    #[arg(long, value_name = "URL", help_heading = "Notifications")]
    #[arg(env = "HINDSIGHT_WEBHOOK", hide_env_values = true)]
    webhook: Option<String>,
    /// What the requests to the webhook contain.
    #[arg(
        long,
        value_enum,
        default_value_t,
        value_name = "FORMAT",
        help_heading = "Notifications"
    )]
    webhook_format: WebhookFormat,
    /// Serve open findings as metrics for Prometheus. The port has no password.
    #[arg(long, value_name = "HOST:PORT", help_heading = "Notifications")]
    metrics: Option<String>,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE", help_heading = "Notifications")]
    config: Option<PathBuf>,
}

/// The least severity that counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Least {
    Info,
    Warning,
    Critical,
}

pub(crate) fn run(mut args: WatchArgs, mut loader: Loader) -> Result<ExitCode, CliError> {
    args.collect.every.get_or_insert(EVERY);
    let settings = collect::settings(args.collect).map_err(CliError::Usage)?;
    let Output::Folder(folder) = &settings.output else {
        let text = "watch needs a folder for its epochs; give --out DIR";
        return Err(CliError::Usage(text.to_owned()));
    };
    let options = loader.options(args.config.as_deref(), &[])?;
    let webhook = args.webhook.as_deref().map(Webhook::start).transpose()?;
    let teller = Teller {
        system: settings.system.clone(),
        format: args.format,
        least: args.least.into(),
        webhook: webhook.map(|webhook| (webhook, args.webhook_format)),
        metrics: args.metrics.as_deref().map(Metrics::serve).transpose()?,
    };
    let mut follower = Follower::new(&settings.system, &options)?;
    if folder.exists() {
        go_on(&mut follower, &settings, folder.clone(), &teller)?;
    }
    let mut grouping = Grouping::new(teller.least, &follower.open());
    let mut is_first = true;
    let ended = live::each_epoch(&settings, |intake, _| {
        if std::mem::take(&mut is_first) {
            announce(&text::start(&Deployed::of(intake)?, &settings), args.format)?;
        }
        for epoch in &intake.epochs {
            let news = follower.add(epoch);
            teller.tell(&news, &follower, &mut grouping)?;
        }
        Ok(true)
    })?;
    Ok(ended.map_or_else(|error| collect::failed(&error), |()| ExitCode::SUCCESS))
}

/// Prints the first line. Standard output in a format for programs carries only events.
fn announce(line: &str, format: Format) -> Result<(), CliError> {
    if format == Format::Text {
        return print_event(line);
    }
    // If standard error is closed, there is nowhere to report it.
    let _ = write!(anstream::stderr(), "{line}");
    Ok(())
}

impl From<Least> for Severity {
    fn from(least: Least) -> Self {
        match least {
            Least::Info => Self::Info,
            Least::Warning => Self::Warning,
            Least::Critical => Self::Critical,
        }
    }
}

/// Judges what earlier runs recorded, and says what is still open.
fn go_on(
    follower: &mut Follower<'_>,
    settings: &Settings,
    folder: PathBuf,
    teller: &Teller,
) -> Result<(), CliError> {
    let intake = sources::open_paths(&[folder.into_os_string()])?;
    let own = intake.epochs.iter().filter(|epoch| epoch.head.system == settings.system);
    let last = own.map(|epoch| follower.add(epoch)).last();
    let Some(last) = last else { return Ok(()) };
    let open = count(follower.open().len(), "finding is", "findings are");
    print_message("from before", &format!("{open} still open"));
    teller.show_metrics(&last, follower);
    Ok(())
}
