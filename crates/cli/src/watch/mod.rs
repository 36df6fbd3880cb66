//! `hindsight watch`: `collect --every` and `analyze` in one process.
//!
//! Epochs are written as `collect` writes them, and judged from these files. So what is told here is what
//! `analyze` says of them later, and a restart goes on where the last run ended.

mod chat;
pub(crate) mod live;
mod metrics;
mod webhook;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{Args, ValueEnum};
use nats_hindsight::printed::Told;
use nats_hindsight_analyzer::engine::{Follower, News};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::{BlindSpot, Finding, Severity};
use nats_hindsight_collector::{Output, Settings};
use nats_hindsight_render::{json, prometheus};
use nats_hindsight_settings::Loader;

use self::metrics::Metrics;
use self::webhook::Webhook;
use crate::collect::{self, CollectArgs};
use crate::error::{CliError, print_message};
use crate::output::{event_line, print_event};
use crate::sources;

const EXAMPLES: &str = "\
Examples:
  hindsight watch --context system --every 30s --keep 7d --out recordings
  hindsight watch --context system --out recordings --format jsonl | your-program
  hindsight watch --context system --out recordings --metrics 127.0.0.1:9797
  hindsight watch --context system --out recordings --webhook https://chat.example.org/hook

`hindsight analyze recordings` tells the same later, with causes and evidence.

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
    collect: CollectArgs,
    /// How events are printed.
    #[arg(long, value_enum, default_value_t, help_heading = "Telling")]
    format: Format,
    /// Tell only of findings that are at least this severe.
    #[arg(long, value_enum, default_value_t = Least::Info, help_heading = "Telling")]
    least: Least,
    /// Send each event to this URL, as JSON in a POST request. Failed requests are retried.
    #[arg(long, value_name = "URL", help_heading = "Telling")]
    #[arg(env = "HINDSIGHT_WEBHOOK", hide_env_values = true)]
    webhook: Option<String>,
    /// Serve open findings as metrics for Prometheus. The port has no password.
    #[arg(long, value_name = "HOST:PORT", help_heading = "Telling")]
    metrics: Option<String>,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE", help_heading = "Telling")]
    config: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A line for people.
    #[default]
    Text,
    /// A JSON object a line.
    Jsonl,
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
    let teller = Teller {
        system: settings.system.clone(),
        format: args.format,
        least: args.least.into(),
        webhook: args.webhook.as_deref().map(Webhook::start).transpose()?,
        metrics: args.metrics.as_deref().map(Metrics::serve).transpose()?,
    };
    let mut follower = Follower::new(&settings.system, &options)?;
    if folder.exists() {
        go_on(&mut follower, &settings, folder.clone(), &teller)?;
    }
    let ended = live::each_epoch(&settings, |intake| {
        for epoch in &intake.epochs {
            let news = follower.add(epoch);
            teller.tell(&news, &follower)?;
        }
        Ok(true)
    })?;
    Ok(ended.map_or_else(|error| collect::failed(&error), |()| ExitCode::SUCCESS))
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
    let open = follower.open();
    print_message("from before", &format!("{} findings are open since earlier epochs", open.len()));
    teller.show_metrics(&last, follower);
    Ok(())
}

/// Tells of events everywhere where somebody wants to hear of them.
struct Teller {
    system: String,
    format: Format,
    least: Severity,
    webhook: Option<Webhook>,
    metrics: Option<Metrics>,
}

impl Teller {
    fn tell(&self, news: &News, follower: &Follower<'_>) -> Result<(), CliError> {
        let all = [("opened", &news.opened), ("changed", &news.changed), ("closed", &news.closed)];
        for (event, findings) in all {
            for finding in findings.iter().filter(|one| one.worst_severity >= self.least) {
                let time = &news.epoch.time;
                let text = chat::message(mark(event, finding), &self.system, finding);
                let event = Told { event, system: &self.system, time, text, finding };
                self.post(&event);
                print_event(&match self.format {
                    Format::Text => line(&event),
                    Format::Jsonl => json::line(&event),
                })?;
            }
        }
        self.show_metrics(news, follower);
        Ok(())
    }

    fn show_metrics(&self, news: &News, follower: &Follower<'_>) {
        if let Some(metrics) = &self.metrics {
            let mut report = follower.report(&news.epoch);
            // This headline has only its caveat. It shows the present, so the last epoch decides.
            for system in &mut report.systems {
                system.headline.complete = news.epoch.complete
                    && system.headline.caveat.is_empty()
                    && !news.blind.iter().any(BlindSpot::is_gap);
            }
            metrics.show(prometheus::render(&report));
        }
    }

    fn post(&self, told: &Told<'_>) {
        if let Some(webhook) = &self.webhook {
            let Told { event, time, finding, .. } = told;
            let name = format!("{} {} {event} at {time}", finding.code, finding.id);
            webhook.send(name, json::line(told));
        }
    }
}

fn mark(event: &str, finding: &Finding) -> &'static str {
    match event {
        "closed" => "over",
        _ => finding.severity.as_str(),
    }
}

fn line(event: &Told<'_>) -> String {
    let finding = event.finding;
    let says = plain::shown(&finding.says.to_string());
    event_line(event.time, mark(event.event, finding), &finding.id, &says)
}
