//! `hindsight diff`: what is different between two recordings, or between two moments of one.

use std::ffi::{OsStr, OsString};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use nats_hindsight_analyzer::engine::Options;
use nats_hindsight_analyzer::plain;
use nats_hindsight_analyzer::report::Sentence;
use nats_hindsight_changes::diff::{self, Diff, Moment, Range};
use nats_hindsight_messages::Messages;
use nats_hindsight_model::intake::Intake;
use nats_hindsight_render::json;
use nats_hindsight_settings::Loader;
use nats_hindsight_settings::range::Bounds;
use nats_hindsight_settings::time::Time;
use nats_hindsight_snapshot::format::Limits;

use crate::error::{CliError, print_message};
use crate::output::{Format, epoch_time, print_plain};
use crate::progress::Progress;
use crate::quick::{Needed, Question};
use crate::selection::Selection;
use crate::sources;

const EXAMPLES: &str = "\
Examples:
  hindsight diff monday.zip tuesday.zip
  hindsight diff recordings                          # its first and its last epoch
  hindsight diff recordings --from 09:00 --to 09:30  # the first and the last epoch of a range
  hindsight diff recordings@08:00..09:00 recordings@09:00..   # two ranges
  hindsight diff before after --format json";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(crate) struct DiffArgs {
    /// The earlier recording. `PATH@TIME` is its last epoch up to that time, `PATH` its end, and
    /// `PATH@FROM..TO` all that was found in a range.
    before: OsString,
    /// The later recording. Without it, the first and the last epoch of BEFORE are compared.
    after: Option<OsString>,
    #[command(flatten)]
    selection: Selection,
    /// Read only the epochs at the selected time. Findings that need a longer history are left out.
    #[arg(long)]
    quick: bool,
    /// Format of the output.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
}

/// The systems that were compared, and a sentence about each one that was not.
#[derive(Default)]
struct Compared {
    diffs: Vec<Diff>,
    left_out: Vec<Sentence>,
}

pub(crate) fn run(args: &DiffArgs, mut loader: Loader) -> Result<ExitCode, CliError> {
    let options = loader.options(args.config.as_deref(), &[])?;
    let moments = |argument: &OsStr| moments(argument, args, &options);
    let compared = match &args.after {
        None => first_and_last(&args.before, args, &options)?.ok_or(&args.before),
        Some(later) => match (moments(&args.before)?, moments(later)?) {
            (before, _) if before.is_empty() => Err(&args.before),
            (_, after) if after.is_empty() => Err(later),
            (before, after) => Ok(paired(&before, &after)),
        },
    };
    let Compared { diffs, left_out } = match compared {
        Ok(compared) => compared,
        Err(which) => {
            print_message("error", &format!("{}: no epoch could be read", which.display()));
            return Ok(ExitCode::from(3));
        }
    };
    let format = args.format;
    if format == Format::Json {
        print_plain(&json::render(&diffs))?;
        for says in &left_out {
            print_message("note", &says.to_string());
        }
    } else {
        let notes = left_out.iter().map(|says| format.prose(&says.capitalized()) + ".\n");
        print_plain(&diffs.iter().map(|diff| page(diff, format)).chain(notes).collect::<String>())?;
    }
    Ok(ExitCode::SUCCESS)
}

/// A path, and the moment or range after its last `@`, unless the file has that name.
fn place(argument: &OsStr) -> Result<(OsString, [Option<Time>; 2]), CliError> {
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
        _ => Ok((argument.to_owned(), [None, None])),
    }
}

/// Opens the recording of an argument, and selects its time by the argument or by the options.
fn open(argument: &OsStr, args: &DiffArgs) -> Result<(Intake, Range), CliError> {
    let selection = &args.selection;
    let (path, [from, to]) = place(argument)?;
    let (typed, has_time) = (argument.to_string_lossy(), from.is_some() || to.is_some());
    if has_time && selection.has_range() {
        return Err(CliError::Usage(format!(
            "{typed} has a time of its own; use either `@` or --from and --to"
        )));
    }
    let needed = if args.after.is_none() {
        Needed::FirstAndLast
    } else if from.is_some() || selection.from.is_some() {
        Needed::All
    } else {
        Needed::Last
    };
    let question = if has_time {
        Question {
            selection,
            bounds: Bounds::argument(typed.into(), from.as_ref(), to.as_ref()),
            needed,
        }
    } else {
        selection.question(None, needed)
    };
    let (range, intake) = if args.quick {
        let limits = Limits::default();
        let excerpt = question.open_sources(
            &sources::named(&[path], &limits)?,
            &limits,
            Messages::default(),
        )?;
        (excerpt.range, excerpt.intake)
    } else {
        let intake = sources::open_paths(&[path])?;
        (question.bounds.select(&selection.starts(&intake)?)?, intake)
    };
    Ok((intake, Range { from: range.from, until: range.to }))
}

fn moments<'a>(
    argument: &OsStr,
    args: &DiffArgs,
    options: &'a Options,
) -> Result<Vec<Moment<'a>>, CliError> {
    let (intake, range) = open(argument, args)?;
    let progress = Progress::count("judging");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let mut moments = diff::moments(&intake, options, range, &show)?;
    moments.retain(|moment| args.selection.includes(&moment.system));
    Ok(moments)
}

/// Compares the first and the last epoch of each system; `None` if there is no epoch.
fn first_and_last(
    argument: &OsStr,
    args: &DiffArgs,
    options: &Options,
) -> Result<Option<Compared>, CliError> {
    let (intake, range) = open(argument, args)?;
    let progress = Progress::count("judging");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let mut compared = Compared::default();
    for [first, last] in diff::first_and_last(&intake, options, range, &show)? {
        match args.selection.includes(&last.system) {
            true if first.epoch.time == last.epoch.time => {
                compared.left_out.push(not_compared(&last, "it has only one epoch"));
            }
            true => compared.diffs.push(diff::diff(&first, &last)),
            false => {}
        }
    }
    if compared.diffs.is_empty() && !compared.left_out.is_empty() {
        return Err(CliError::Usage(format!(
            "{} has only one epoch to compare; give a second recording or a longer range",
            argument.display()
        )));
    }
    Ok((!compared.diffs.is_empty()).then_some(compared))
}

/// Compares systems of the same label. Two recordings of one system each are compared in any case.
fn paired(before: &[Moment<'_>], after: &[Moment<'_>]) -> Compared {
    let mut compared = Compared::default();
    if let ([before], [after]) = (before, after) {
        compared.diffs.push(diff::diff(before, after));
        return compared;
    }
    for one in before.iter().filter(|one| after.iter().all(|other| other.system != one.system)) {
        compared.left_out.push(not_compared(one, "it is only in the earlier recording"));
    }
    for one in after {
        match before.iter().find(|other| other.system == one.system) {
            Some(before) => compared.diffs.push(diff::diff(before, one)),
            None => compared.left_out.push(not_compared(one, "it is only in the later recording")),
        }
    }
    compared
}

fn not_compared(moment: &Moment<'_>, why: &str) -> Sentence {
    Sentence::from("system ").name(&moment.system).text(" was not compared: ").text(why)
}

fn page(diff: &Diff, format: Format) -> String {
    let (mut text, item) = (String::new(), format.bullet());
    let system = format.prose(&Sentence::default().name(&diff.system));
    let [from, to] = [diff.before, diff.after].map(|time| epoch_time(time, ""));
    let _ = writeln!(text, "{system}: from {from} to {to}");
    if !diff.complete_before {
        let _ = writeln!(text, "The earlier epoch is incomplete, so additions are not listed.");
    }
    if !diff.complete {
        let _ = writeln!(text, "The later epoch is incomplete: what it lacks may still be there.");
    }
    if diff.skipped_before.or(diff.skipped).is_some() {
        let [before, after] = [diff.skipped_before, diff.skipped].map(Option::unwrap_or_default);
        let _ = writeln!(
            text,
            "Epochs were skipped, {before} before the earlier time and {after} before the later one: \
             findings may be missing, or older than they seem."
        );
    }
    let _ = writeln!(text);
    for change in &diff.changes {
        let _ = writeln!(text, "{item}{}", format.prose(&change.says()));
    }
    for one in &diff.findings {
        let (how, says) = (one.how.replace('_', " "), format.prose(&one.finding.says));
        let (code, severity) = (one.finding.code, one.finding.severity.as_str());
        let _ = writeln!(text, "{item}{how}: {severity} {code}: {says}");
    }
    for rate in &diff.rates {
        let _ = writeln!(text, "{item}{}", format.prose(&rate.says()));
    }
    if diff.changes.is_empty() && diff.findings.is_empty() {
        let _ = writeln!(text, "{item}Nothing else changed.");
    }
    let _ = writeln!(text);
    text
}
