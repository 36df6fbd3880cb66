//! `hindsight timeline` and `hindsight diff`: what happened, and what is different.

use std::ffi::OsString;
use std::fmt::Write as _;
use std::path::Path;
use std::process::ExitCode;

use clap::Args;
use jiff::{SignedDuration, Timestamp};
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Sentence;
use nats_hindsight_changes::diff::{self, Diff, Moment, Range};
use nats_hindsight_changes::timeline::{Happened, Kind, timeline};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_render::{json, markdown};
use nats_hindsight_settings::time::Time;
use nats_hindsight_settings::{Loader, value};

use crate::error::{CliError, print_message};
use crate::finding_id;
use crate::output::{Format, epoch_time, event_line, print_plain};
use crate::progress::Progress;
use crate::range::{self, Bounds};
use crate::sources::{self, SourceArgs};

const TIMELINE: &str = "\
Examples:
  hindsight timeline recordings
  hindsight timeline recordings --around 5023            # the ten minutes before a finding, and after it
  hindsight timeline recordings --around 5023 --before 1h --format markdown";

const DIFF: &str = "\
Examples:
  hindsight diff monday.zip tuesday.zip
  hindsight diff recordings@2026-12-24T09:00Z recordings      # one recording, at two moments
  hindsight diff recordings@2026-12-24T08:00Z..2026-12-24T09:00Z recordings@2026-12-24T09:00Z..   # two ranges
  hindsight diff before after --format json";

#[derive(Debug, Args)]
#[command(after_help = TIMELINE)]
pub(crate) struct TimelineArgs {
    #[command(flatten)]
    sources: SourceArgs,
    /// Show what happened around this finding: its id, or the beginning of it.
    #[arg(long, value_name = "ID")]
    around: Option<String>,
    /// How long before the finding.
    #[arg(long, value_name = "TIME", value_parser = duration, default_value = "10min", requires = "around")]
    before: SignedDuration,
    /// Format of the output.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<std::path::PathBuf>,
}

#[derive(Debug, Args)]
#[command(after_help = DIFF)]
pub(crate) struct DiffArgs {
    /// The earlier recording. `PATH@TIME` is its last epoch up to that time, `PATH` its end, and
    /// `PATH@FROM..TO` all that was found in a range.
    before: OsString,
    /// The later recording.
    after: OsString,
    /// Format of the output.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<std::path::PathBuf>,
}

fn duration(text: &str) -> Result<SignedDuration, String> {
    value::duration_ms(text).map(SignedDuration::from_millis)
}

pub(crate) fn show_timeline(args: &TimelineArgs, mut loader: Loader) -> Result<ExitCode, CliError> {
    let options = loader.options(args.config.as_deref(), &[])?;
    let intake = sources::open(&args.sources)?;
    let progress = Progress::count("judging");
    let all = timeline(&intake, options, &|done, total| progress.show(done as u64, total as u64));
    drop(progress);
    let mut all = all?;
    if intake.epochs.is_empty() {
        print_message("error", sources::no_epoch(intake.inputs.len() + intake.problems.len()));
        return Ok(ExitCode::from(3));
    }
    if let Some(id) = &args.around {
        all = around(all, id, args.before)?;
    }
    let text = match args.format {
        Format::Json => json::render(&all),
        Format::Text => all.iter().map(|one| line(one, "", &plain_text)).collect(),
        Format::Markdown => all.iter().map(|one| line(one, "- ", &markdown::prose)).collect(),
    };
    print_plain(&text)?;
    say_what_was_read(&intake, all.len());
    Ok(ExitCode::SUCCESS)
}

/// An empty timeline of one epoch, or of a damaged recording, is no good news.
fn say_what_was_read(intake: &Intake, happened: usize) {
    let epochs = intake.epochs.len();
    let problems = intake.problems.len()
        + intake.epochs.iter().map(|epoch| epoch.problems.len()).sum::<usize>();
    let damage = match problems {
        0 => String::new(),
        count => format!("; {count} parts could not be read: see `hindsight inspect`"),
    };
    let epochs = if epochs == 1 { "1 epoch".to_owned() } else { format!("{epochs} epochs") };
    print_message("read", &format!("{happened} entries from {epochs}{damage}"));
}

/// What happened from some time before a finding opened until it closed.
fn around(all: Vec<Happened>, id: &str, before: SignedDuration) -> Result<Vec<Happened>, CliError> {
    let id = finding_id::resolve(id, all.iter().filter_map(finding_of))?;
    let found: Vec<&Happened> = all.iter().filter(|one| finding_of(one) == Some(id)).collect();
    let [first, ..] = found[..] else { return Ok(Vec::new()) };
    let (system, from) = (first.system.clone(), first.time.saturating_sub(before));
    let from = from.unwrap_or(Timestamp::MIN);
    let to = found.last().filter(|last| matches!(last.what, Kind::Closed { .. }));
    let to = to.map_or(Timestamp::MAX, |last| last.time);
    let is_near = |one: &Happened| one.system == system && one.time >= from && one.time <= to;
    Ok(all.into_iter().filter(is_near).collect())
}

fn finding_of(one: &Happened) -> Option<&str> {
    match &one.what {
        Kind::Opened { finding, .. } | Kind::Closed { finding, .. } => Some(finding),
        _ => None,
    }
}

fn plain_text(says: &Sentence) -> String {
    plain::shown(&says.to_string())
}

fn line(one: &Happened, item: &str, prose: &dyn Fn(&Sentence) -> String) -> String {
    let (mark, id) = match &one.what {
        Kind::Opened { severity, finding, .. } => (*severity, finding.as_str()),
        Kind::Closed { finding, .. } => ("over", finding.as_str()),
        Kind::Change(_) => ("change", ""),
        Kind::Pause => ("pause", ""),
    };
    item.to_owned() + &event_line(&one.time.to_string(), mark, id, &prose(&one.says))
}

/// A path, and the moment or range after its last `@`, unless the file has that name.
fn place(argument: &OsString) -> Result<(OsString, [Option<Time>; 2]), CliError> {
    let text = argument.to_string_lossy();
    match text.rsplit_once('@') {
        Some((path, time)) if !Path::new(argument).exists() => {
            let (from, until) = time.split_once("..").unwrap_or(("", time));
            let moment = |text: &str| match text {
                "" => Ok(None),
                text => text.parse().map(Some),
            };
            let range = moment(from).and_then(|from| Ok([from, moment(until)?]));
            let wrong = |why| CliError::Usage(format!("{}: {why}", plain::shown(&text)));
            Ok((path.into(), range.map_err(wrong)?))
        }
        _ => Ok((argument.clone(), [None, None])),
    }
}

pub(crate) fn show_diff(args: &DiffArgs, mut loader: Loader) -> Result<ExitCode, CliError> {
    let options = loader.options(args.config.as_deref(), &[])?;
    let moments = |argument: &OsString| {
        let (path, [from, to]) = place(argument)?;
        let intake = sources::open_paths(&[path])?;
        let bounds =
            Bounds::argument(argument.to_string_lossy().into(), from.as_ref(), to.as_ref());
        let range = bounds.select(&range::starts(&intake))?;
        let range = Range { from: range.from, until: range.to };
        let progress = Progress::count("judging");
        let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
        Ok::<_, CliError>(diff::moments(&intake, &options, range, &show)?)
    };
    let (before, after) = (moments(&args.before)?, moments(&args.after)?);
    if before.is_empty() || after.is_empty() {
        let which = if before.is_empty() { &args.before } else { &args.after };
        print_message("error", &format!("{}: no epoch could be read", which.to_string_lossy()));
        return Ok(ExitCode::from(3));
    }
    let all = differences(&before, &after);
    let text = match args.format {
        Format::Json => json::render(&all),
        Format::Text => all.iter().map(|diff| page(diff, "", &plain_text)).collect(),
        Format::Markdown => all.iter().map(|diff| page(diff, "- ", &markdown::prose)).collect(),
    };
    print_plain(&text).map(|()| ExitCode::SUCCESS)
}

/// Compares systems of the same label. Two recordings of one system each are compared in any case.
fn differences(before: &[Moment<'_>], after: &[Moment<'_>]) -> Vec<Diff> {
    if let ([before], [after]) = (before, after) {
        return vec![diff::diff(before, after)];
    }
    let pair = |after: &Moment<'_>| {
        let before = before.iter().find(|before| before.system == after.system)?;
        Some(diff::diff(before, after))
    };
    after.iter().filter_map(pair).collect()
}

fn page(diff: &Diff, item: &str, prose: &dyn Fn(&Sentence) -> String) -> String {
    let mut text = String::new();
    let system = prose(&Sentence::default().name(&diff.system));
    let time = |time: Timestamp| epoch_time(time, "");
    let _ = writeln!(text, "{system}: from {} to {}", time(diff.before), time(diff.after));
    if !diff.complete_before {
        let _ = writeln!(text, "The earlier epoch is incomplete: what is new may be missing here.");
    }
    if !diff.complete {
        let _ = writeln!(text, "The later epoch is incomplete: what it lacks may still be there.");
    }
    let _ = writeln!(text);
    for change in &diff.changes {
        let _ = writeln!(text, "{item}{}", prose(&change.says()));
    }
    for one in &diff.findings {
        let how = one.how.replace('_', " ");
        let (code, severity) = (one.finding.code, one.finding.severity.as_str());
        let _ = writeln!(text, "{item}{how}: {severity} {code}: {}", prose(&one.finding.says));
    }
    for rate in &diff.rates {
        let name = prose(&Sentence::default().name(rate.thing.name()));
        let before = rate.before.map_or(String::new(), |before| format!(", before +{before:.2}/s"));
        let _ = writeln!(text, "{item}{name}: {} +{:.2}/s{before}", rate.counter, rate.per_second);
    }
    if diff.changes.is_empty() && diff.findings.is_empty() {
        let _ = writeln!(text, "{item}Nothing else changed.");
    }
    let _ = writeln!(text);
    text
}
