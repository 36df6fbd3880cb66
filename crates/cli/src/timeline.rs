//! `hindsight timeline`: what happened, in order.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use jiff::{SignedDuration, Timestamp};
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::words::{count, first_of};
use nats_hindsight_changes::timeline::{Happened, Kind, timeline};
use nats_hindsight_model::intake::Intake;
use nats_hindsight_render::json;
use nats_hindsight_settings::range::Range;
use nats_hindsight_settings::{Loader, value};

use crate::error::{CliError, print_message};
use crate::finding_id::{self, Named};
use crate::output::{Format, event_line, print_plain};
use crate::progress::Progress;
use crate::quick::Needed;
use crate::selection::Selection;
use crate::sources::{self, SourceArgs};

const EXAMPLES: &str = "\
Examples:
  hindsight timeline recordings
  hindsight timeline recordings --from 30m               # the last 30 minutes of the recording
  hindsight timeline recordings --finding 5023           # from ten minutes before a finding to its end
  hindsight timeline recordings --finding HINT_001 --before 1h --format markdown";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct TimelineArgs {
    #[command(flatten)]
    sources: SourceArgs,
    #[command(flatten)]
    selection: Selection,
    /// Read only the epochs at the selected time. Findings that need a longer history are left out.
    #[arg(long)]
    quick: bool,
    /// Show what happened around a finding (the start of its id), or around all findings of a check.
    #[arg(long, visible_alias = "around", value_name = "ID|CODE|SLUG")]
    finding: Option<String>,
    /// How long before the finding.
    #[arg(long, value_name = "TIME", value_parser = duration, default_value = "10min", requires = "finding")]
    before: SignedDuration,
    /// Format of the output.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
}

fn duration(text: &str) -> Result<SignedDuration, String> {
    value::duration_ms(text).map(SignedDuration::from_millis)
}

pub(crate) fn run(args: &TimelineArgs, mut loader: Loader) -> Result<ExitCode, CliError> {
    let options = loader.options(args.config.as_deref(), &[])?;
    let messages = loader.rules().messages();
    let (range, intake) = if args.quick {
        let excerpt = args.selection.question(None, Needed::All).open(&args.sources, messages)?;
        (excerpt.range, excerpt.intake)
    } else {
        let intake = sources::open(&args.sources, messages)?;
        (args.selection.range(&intake)?, intake)
    };
    if intake.epochs.is_empty() && !intake.has_logs() && intake.platform().is_none() {
        let why = if intake.configurations().is_empty() {
            sources::no_epoch(intake.inputs.len() + intake.problems.len())
        } else {
            sources::without_epochs(&intake)
        };
        print_message("error", why);
        return Ok(ExitCode::from(3));
    }
    let progress = Progress::count("judging");
    let all = timeline(&intake, options, &|done, total| progress.show(done as u64, total as u64));
    drop(progress);
    let mut all = all?;
    all.retain(|one| args.selection.includes(&one.system));
    if let Some(wanted) = &args.finding {
        let windows = windows(&all, wanted, args.before, loader.rules())?;
        all.retain(|one| {
            windows.iter().any(|(system, near)| *system == one.system && near.contains(one.time))
        });
    }
    if !matches!(args.format, Format::Json) {
        without_repetitions(&mut all);
    }
    // Entries have the precision of a report, and a typed time may have more.
    let whole_ms = |time: Timestamp| Timestamp::from_millisecond(time.as_millisecond()).ok();
    let range = Range { from: range.from.and_then(whole_ms), ..range };
    all.retain(|one| range.contains(one.time));
    let text = match args.format {
        Format::Json => json::render(&all),
        format => all.iter().map(|one| line(one, format)).collect(),
    };
    print_plain(&text)?;
    say_what_was_read(&intake, &all);
    Ok(ExitCode::SUCCESS)
}

/// A person is told of an event once, and not of a finding that restates one that has begun. A program gets every entry.
fn without_repetitions(all: &mut Vec<Happened>) {
    let opened = |one: &Happened| match &one.what {
        Kind::Opened { finding, .. } => Some((finding.clone(), one.time)),
        _ => None,
    };
    let began: BTreeMap<String, Timestamp> = all.iter().filter_map(opened).collect();
    let mut told = BTreeSet::new();
    all.retain(|one| match &one.what {
        Kind::Opened { finding, momentary, told_by, .. } => {
            let other = told_by.as_ref().and_then(|other| began.get(other));
            let restates = other.is_some_and(|other| *other <= one.time);
            if *momentary || restates {
                told.insert(finding.clone());
            }
            !restates
        }
        Kind::Closed { finding, .. } => !told.contains(finding),
        _ => true,
    });
}

/// An empty timeline of one epoch, or of a damaged recording, is no good news.
fn say_what_was_read(intake: &Intake, all: &[Happened]) {
    let problems = intake.problems.len()
        + intake.epochs.iter().map(|epoch| epoch.problems.len()).sum::<usize>();
    let damage = match problems {
        0 => String::new(),
        count => format!("; {count} parts could not be read: see `hindsight inspect`"),
    };
    let entries = count(all.len(), "entry", "entries");
    let epochs = count(intake.epochs.len(), "epoch", "epochs");
    let read = match (intake.has_logs(), intake.epochs.is_empty()) {
        (true, true) => "server logs".to_owned(),
        (true, false) => format!("{epochs} and server logs"),
        (false, true) => "Kubernetes objects".to_owned(),
        (false, false) => epochs,
    };
    let clocks = all.iter().filter_map(|one| {
        if let Kind::Logged { clock, .. } = &one.what { clock.clone() } else { None }
    });
    let clocks: Vec<String> = clocks.collect::<BTreeSet<_>>().into_iter().collect();
    let zone = match clocks.as_slice() {
        [] => String::new(),
        some => format!(
            "; times from logs are by the clock of {} and may not be UTC: see --log-zone",
            first_of(some, 3)
        ),
    };
    print_message("read", &format!("{entries} from {read}{damage}{zone}"));
}

/// For each selected finding, its system and the time from shortly before it opened until it closed.
fn windows(
    all: &[Happened],
    wanted: &str,
    before: SignedDuration,
    rules: &Rules,
) -> Result<Vec<(String, Range)>, CliError> {
    let opened = all.iter().filter_map(|one| match &one.what {
        Kind::Opened { finding, code, .. } => Some(Named { id: finding, code, slug: None }),
        _ => None,
    });
    let ids = finding_id::resolve(wanted, &opened.collect::<Vec<_>>(), rules)?;
    let ids: BTreeSet<&str> = ids.into_iter().collect();
    let mut windows: BTreeMap<(&str, &str), Range> = BTreeMap::new();
    for one in all {
        match &one.what {
            Kind::Opened { finding, momentary, .. } if ids.contains(finding.as_str()) => {
                let from = one.time.checked_sub(before).ok();
                let to = momentary.then_some(one.time);
                windows.insert((&one.system, finding), Range { from, to });
            }
            Kind::Closed { finding, .. } => {
                if let Some(window) = windows.get_mut(&(&one.system, finding)) {
                    window.to.get_or_insert(one.time);
                }
            }
            _ => {}
        }
    }
    Ok(windows.into_iter().map(|((system, _), near)| (system.to_owned(), near)).collect())
}

fn line(one: &Happened, format: Format) -> String {
    let (mark, id) = match &one.what {
        Kind::Opened { severity, finding, .. } => (*severity, finding.as_str()),
        Kind::Closed { finding, .. } => ("over", finding.as_str()),
        Kind::Change(_) => ("change", ""),
        Kind::Logged { .. } => ("log", ""),
        Kind::Pod { .. } => ("pod", ""),
        Kind::Pause => ("pause", ""),
    };
    let says = format.prose(&one.says);
    format.bullet().to_owned() + &event_line(&one.time.to_string(), mark, id, &says)
}
