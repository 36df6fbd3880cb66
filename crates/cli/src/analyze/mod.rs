//! `hindsight analyze`: judges recordings.

mod baseline;
mod browser;
mod format;
mod names;
mod outcome;
mod report_file;
mod saved;
mod select;
mod timings;
mod view;

use std::io::{self, Write as _};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, ValueEnum};
use nats_hindsight_analyzer::Analysis;
use nats_hindsight_analyzer::engine::{self, Options};
use nats_hindsight_analyzer::registry::Rules;
use nats_hindsight_analyzer::report::{Report, Severity};
use nats_hindsight_changes::timeline;
use nats_hindsight_files::Inputs;
use nats_hindsight_model::intake::{Intake, Source};
use nats_hindsight_redact::Restorer;
use nats_hindsight_render::html::Changed;
use nats_hindsight_render::{
    csv, github, html, json, jsonl, junit, markdown, not_seen, prometheus, sarif, text,
};
use nats_hindsight_settings::Loader;
use nats_hindsight_settings::time::Time;

use crate::error::{CliError, print_message};
use crate::output::{Color, print, printed};
use crate::progress::Progress;
use crate::quick::Needed;
use crate::redact::secrets;
use crate::selection::{self, Selection};
use crate::sources::{self, SourceArgs};
use crate::target_release::TargetRelease;
use crate::{interrupt, results};
use format::{Format, report_target};
use outcome::Outcome;

const EXAMPLES: &str = "\
Examples:
  hindsight analyze --example
  hindsight analyze recordings
  hindsight analyze recordings --open
  hindsight analyze a1.log a2.log.gz --log-zone Europe/Berlin
  hindsight analyze recordings --finding 035f
  hindsight analyze recordings nats.conf --target-release 2.14
  hindsight analyze recordings --from 2026-11-21T02:00:00Z --check SERVICE_002
  hindsight analyze recordings --from 12:20 --to 12:22:29
  hindsight analyze recordings --from 30m --finding HINT_001
  ssh host cat /var/lib/hindsight/*.zst | hindsight analyze -
  hindsight analyze recordings --fail-on critical --report report.json
  hindsight analyze report.json --open        # a saved report, without judging again
  hindsight analyze recordings --set SERVER_002.recent=30min --config hindsight.toml

Exit codes:
  0  nothing at or above --fail-on
  1  something at or above --fail-on
  2  invalid options, a time range without an epoch, or a result could not be written
  3  no epoch, server log or saved report can be read, or no check had enough data
  4  --require-coverage, and an epoch is incomplete, a check cannot judge the last one,
     or a file with evidence was not read";

#[derive(Debug, Args)]
#[command(after_help = EXAMPLES, mut_arg("paths", |it| it.required(false).required_unless_present("example")))]
#[expect(clippy::struct_excessive_bools, reason = "each is a switch of the command line")]
pub(crate) struct AnalyzeArgs {
    #[command(flatten)]
    sources: SourceArgs,

    #[command(flatten)]
    selection: Selection,
    /// Report only findings that overlap the last epoch at or before this time.
    #[arg(long, value_name = "TIME", conflicts_with_all = ["from", "to"])]
    at: Option<Time>,
    /// Read only the epochs at the selected time. Findings that need a longer history are left out.
    #[arg(long)]
    quick: bool,

    /// Run only these checks, by code or slug. Separate several with commas or repeat the option.
    #[arg(long, value_name = "CODE|SLUG", value_delimiter = ',')]
    check: Vec<String>,
    /// Skip these checks.
    #[arg(long, value_name = "CODE|SLUG", value_delimiter = ',')]
    skip: Vec<String>,
    /// Set a threshold, such as `SERVER_002.recent=30min`. `hindsight explain` lists them.
    #[arg(long, value_name = "CODE.KEY=VALUE")]
    set: Vec<String>,
    /// Read thresholds, severities and exceptions from this file.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    target: TargetRelease,

    /// Show one finding in full (the start of its id is enough), or all findings of a check.
    #[arg(long, value_name = "ID|CODE|SLUG", conflicts_with = "full")]
    finding: Option<String>,
    /// Show everything: all findings in full, what is missing, and how much was judged.
    #[arg(long)]
    full: bool,
    /// Write the report as an HTML page to a temporary file, and open it in the browser.
    #[arg(long)]
    open: bool,

    /// Format of the report on standard output.
    #[arg(long, value_enum, default_value_t)]
    format: Format,
    /// Also write the report to a file, by default in the format of its extension. Can be repeated.
    #[arg(long, visible_alias = "out", value_name = "[FORMAT=]FILE", value_parser = report_target)]
    report: Vec<(Format, PathBuf)>,

    /// Exit with 1 if anything reported, open or closed, was ever at least this severe.
    #[arg(long, value_enum, value_name = "SEVERITY", default_value_t)]
    #[arg(default_value_if("example", "true", "never"))]
    fail_on: FailOn,
    /// Let --fail-on count only findings that are open at the end, with their last severity.
    #[arg(long)]
    fail_on_open: bool,
    /// Report only what is new or worse than in this report (JSON) or recording. The rest is counted.
    #[arg(long, value_name = "PATH")]
    baseline: Option<PathBuf>,
    /// Exit with 4 if an epoch is incomplete or a check cannot judge the last one.
    #[arg(long)]
    require_coverage: bool,

    /// Put the real names back into the report of a redacted copy, from the map of `hindsight redact`.
    #[arg(long, value_name = "MAP")]
    names: Option<PathBuf>,
    /// Analyze a built-in recording of a real cluster, in which a server hangs. --fail-on defaults to `never`.
    #[arg(long, conflicts_with = "paths")]
    example: bool,
    /// Number of threads. Does not change the report.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,
    /// Judge on one thread, and print the time of each stage and check to standard error.
    #[arg(long, conflicts_with = "threads")]
    timings: bool,
}

impl AnalyzeArgs {
    /// Whether the report is written in one of these formats.
    fn writes(&self, formats: &[Format]) -> bool {
        let files = self.report.iter().map(|(format, _)| *format);
        let mut all = files.chain([self.format]).chain(self.open.then_some(Format::Html));
        all.any(|format| formats.contains(&format))
    }
}

/// The severity that makes the exit code 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
enum FailOn {
    Info,
    #[default]
    Warning,
    Critical,
    Never,
}

impl FailOn {
    fn severity(self) -> Option<Severity> {
        match self {
            Self::Info => Some(Severity::Info),
            Self::Warning => Some(Severity::Warning),
            Self::Critical => Some(Severity::Critical),
            Self::Never => None,
        }
    }
}

/// Judges the recordings, writes the report, and returns the exit code.
pub(crate) fn run(
    args: &AnalyzeArgs,
    mut loader: Loader,
    color: Color,
) -> Result<ExitCode, CliError> {
    let mut inputs = Inputs::default();
    let mut options = options(args, &mut loader, &mut inputs)?;
    if !args.report.is_empty() {
        interrupt::discard_output_on_signal()?;
    }
    let (mut report, changes) = read(args, loader.rules(), &mut options, &mut inputs)?;
    if let Some(name) = &args.selection.system {
        view::only_system(&mut report, name)?;
    }
    let named: Vec<&str> = select::enabled(loader.rules(), &options.settings);
    let named = if args.check.is_empty() { &[] } else { &named[..] };
    let outcome = Outcome::from_report(
        &report,
        args.fail_on.severity(),
        args.fail_on_open,
        args.require_coverage.then_some(named),
    );
    let view = view::text(&report, args, loader.rules())?;
    let rendered =
        |format, style| render(&report, format, style, &changes, args, &outcome, loader.rules());
    let files = args.report.iter();
    results::replace(files.map(|(format, path)| (&**path, rendered(*format, false))))?;
    if args.open {
        browser::open(&html::render_with(&report, &changes))?;
    }
    match (args.format, view) {
        (Format::Text, Some(view)) => print(color, |style| view.render(&report, style))?,
        (Format::Json, _) => {
            printed(json::write(&report, &mut io::stdout().lock()))?;
        }
        (format, _) => {
            print(color, |style| rendered(format, style))?;
        }
    }
    warn_of_not_seen(args, &report);
    if let Some(message) = outcome.message() {
        print_message("error", message);
    }
    // The process ends, and freeing thousands of findings one by one takes a while.
    std::mem::forget(report);
    Ok(ExitCode::from(outcome.code()))
}

/// The saved report, or else the report of the recordings with what changed along them.
fn read(
    args: &AnalyzeArgs,
    rules: &Rules,
    options: &mut Options,
    inputs: &mut Inputs,
) -> Result<(Report, Vec<Changed>), CliError> {
    let (paths, limits) = (args.sources.paths(), sources::limits(&args.sources)?);
    let destinations = || args.report.iter().map(|(_, path)| path.as_path());
    let sources = if args.example { vec![example()] } else { sources::held(paths, &limits)? };
    inputs.add(paths);
    inputs.add(&args.names);
    if let Some(report) = saved::read(&sources, args)? {
        results::protect(inputs, destinations())?;
        let names = args
            .names
            .as_deref()
            .map(|map| secrets::restorer_for(map, std::iter::empty()))
            .transpose()?;
        return named(report, Vec::new(), names);
    }
    let at = args.at.as_ref();
    let mut intake = if args.quick {
        let needed = if args.selection.has_range() { Needed::All } else { Needed::Last };
        let excerpt = args.selection.question(at, needed).open_sources(
            &sources,
            &limits,
            rules.messages(),
        )?;
        selection::set_range(options, excerpt.range, at);
        inputs.add(&excerpt.snapshots);
        excerpt.intake
    } else {
        sources::open_sources(&sources, &limits, rules.messages())?
    };
    intake.set_log_zones(args.sources.log_zones());
    saved::note_skipped(paths, &intake);
    inputs.add(results::recorded_in(&intake));
    results::protect(inputs, destinations())?;
    let keys =
        intake.epochs.iter().filter_map(|it| Some(it.head.redacted.as_ref()?.key_id.as_str()));
    let names = args.names.as_deref().map(|map| secrets::restorer_for(map, keys)).transpose()?;
    if !args.quick {
        args.selection.restrict(at, &intake, options)?;
    }
    let outcome = judge(args, &intake, options)?;
    let changes = timeline::of_changes(&outcome).into_iter();
    let changes = changes.map(|one| Changed { system: one.system, time: one.time, says: one.says });
    named(outcome.report, changes.collect(), names)
}

fn named(
    report: Report,
    changes: Vec<Changed>,
    names: Option<Restorer>,
) -> Result<(Report, Vec<Changed>), CliError> {
    match names {
        Some(names) => names::restore(&report, &changes, &names),
        None => Ok((report, changes)),
    }
}

fn example() -> Source {
    let bytes = include_bytes!("../../example/hung-server.ndjson.zst");
    Source::Held { name: "example".to_owned(), bytes: bytes.as_slice().into() }
}

/// Checks the settings before any recording is opened, so that mistakes show at once.
fn options(
    args: &AnalyzeArgs,
    loader: &mut Loader,
    inputs: &mut Inputs,
) -> Result<Options, CliError> {
    let mut options = loader.options(args.config.as_deref(), &args.set)?;
    inputs.add(loader.files());
    args.target.resolve(&options)?;
    select::apply(loader.rules(), &args.check, &args.skip, &mut options.settings)?;
    if let Some(path) = &args.baseline {
        options.settings.exceptions.baseline = baseline::known(
            path,
            &options.checks,
            &options.settings,
            loader.rules().messages(),
            inputs,
        )?;
    }
    let threads = if args.timings { Some(1) } else { args.threads.map(usize::from) };
    Ok(Options { threads, ..options })
}

fn judge(
    args: &AnalyzeArgs,
    intake: &Intake,
    options: &Options,
) -> Result<engine::Outcome, CliError> {
    let progress = Progress::count("judging");
    let show = |done: usize, total: usize| progress.show(done as u64, total as u64);
    let mut analysis = Analysis::from(options.clone())
        .with_target_release(args.target.resolve(options)?)
        .with_progress(&show);
    if args.writes(&[Format::Html, Format::Json]) {
        analysis = analysis.with_figures();
    }
    if args.writes(&[Format::Html]) {
        analysis = analysis.with_changes();
    }
    if !args.timings {
        return Ok(analysis.outcome(intake)?);
    }
    let outcome = analysis.with_stopwatch(timings::start).outcome(intake)?;
    drop(progress);
    let _ = io::stderr().write_all(timings::table().as_bytes());
    Ok(outcome)
}

/// A bare list of findings has no place for what was not seen, and an empty one reads as an all-clear.
fn warn_of_not_seen(args: &AnalyzeArgs, report: &Report) {
    if matches!(args.format, Format::Csv | Format::Jsonl) {
        not_seen::lines(report).for_each(|line| print_message("warning", &line));
    }
}

fn render(
    report: &Report,
    format: Format,
    style: bool,
    changes: &[Changed],
    args: &AnalyzeArgs,
    outcome: &Outcome,
    rules: &Rules,
) -> String {
    match format {
        Format::Text => text::render(report, style),
        Format::Json => json::render(report),
        Format::Html => html::render_with(report, changes),
        Format::Markdown => markdown::render(report),
        Format::Jsonl => jsonl::render(report),
        Format::Csv => csv::render(report),
        Format::Sarif => sarif::render_with(report, rules),
        Format::Junit => {
            let (least, open_only) = (args.fail_on.severity(), args.fail_on_open);
            let fails = |one: &_| least.is_some_and(|least| outcome::fails(one, least, open_only));
            junit::render_with(report, &fails, outcome.message())
        }
        Format::Github => github::render(report),
        Format::Prometheus => prometheus::render(report),
    }
}
