//! Runs the checks over a recording and makes the report.
//!
//! Each epoch passes these modules:
//!
//! | module | does |
//! |---|---|
//! | `identify` | finds out which system the epoch belongs to |
//! | `observe` | decodes and joins the epoch, and lets each check take its facts from it |
//! | `judge` | does that for the epochs of a recording, several at a time |
//! | `follow` | does it for epochs that come one by one |
//! | `roll` | finds out which servers answered, and why others are missing |
//! | `timeline` | lets the checks judge these facts, one epoch after the other |
//! | `rounding`, `suspicions` | keep what rounded numbers do not decide, and what one epoch cannot prove |
//! | `fold` | turns verdicts into intervals, by the `numbers` of their subjects |
//! | `measures`, `thinned` | keep the numbers that checks measure, for curves |
//! | `figures` | keeps what the overview, the topology and the tables show of the system |
//! | `epochs`, `logs`, `platform`, `configured`, `quoted`, `heaps` | are the sources of evidence: each says what it shows as `episode`s |
//! | `triggers` | notes what happened without being a fault: edits, rollouts, surges, cut links and planned work |
//! | `conclude` | merges these, applies the configuration, links causes, and writes the findings |
//! | `report`, `overview` | make the report of a system, with its headline and its story |
//!
//! While an epoch is judged, the next few are observed in parallel, so memory does not grow with the
//! length of the sequence.

mod by_subject;
mod collector_gaps;
mod conclude;
mod configured;
mod coverage;
mod display;
mod episode;
mod epochs;
mod figures;
mod fold;
mod follow;
mod heaps;
mod identify;
mod intervals;
mod judge;
mod logs;
mod measures;
mod moment;
mod numbers;
mod observe;
mod options;
mod overview;
mod places;
mod platform;
mod prefetch;
mod quoted;
mod range;
mod report;
mod roll;
mod rounding;
mod sampled;
mod stale;
mod stopwatch;
mod suspicions;
mod thinned;
mod timeline;
mod triggers;
mod unknowns;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::OnceLock;

use jiff::Timestamp;
use nats_hindsight_model::intake::Intake;
use nats_hindsight_model::logs::{SystemLogs, of_systems};
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::systems::{self, System};
use rayon::ThreadPool;

pub(crate) use collector_gaps::noted_causes;
pub use fold::VerdictRow;
pub use follow::{Follower, News};
#[doc(hidden)]
pub use moment::{Verdicts, first_epochs};
pub(crate) use observe::unknown_lines;
pub use options::Options;
pub(crate) use options::{Extent, Request};
#[doc(hidden)]
pub use stopwatch::{Stage, StartStage};

use timeline::Judged;

use crate::Analysis;
use crate::changes::DatedChange;
use crate::check::Check;
use crate::registry::Rules;
use crate::report::{Input, Problem, Report, SystemReport};
use crate::settings::{Setting, Settings};

#[doc(hidden)]
pub use crate::renamed::engine::*;

/// Why nothing could be judged.
#[derive(Debug, thiserror::Error)]
pub enum EngineError {
    /// The threads could not be started.
    #[error("cannot start {threads} threads: {source}")]
    Threads {
        /// How many.
        threads: usize,
        /// Why not.
        source: rayon::ThreadPoolBuildError,
    },
    /// The caller asked for no more.
    #[error("stopped before the end")]
    Stopped,
}

/// Gets the number of epochs that are done, and of all epochs, and says whether to go on.
pub type Progress<'a> = dyn Fn(usize, usize) -> ControlFlow<()> + Sync + 'a;

/// The caller asked for no more.
struct Stopped;

impl From<Stopped> for EngineError {
    fn from(Stopped: Stopped) -> Self {
        Self::Stopped
    }
}

/// Judges a recording.
pub fn analyze(
    intake: &Intake,
    options: &Options,
    progress: &Progress<'_>,
) -> Result<Report, EngineError> {
    Ok(Analysis::from(options.clone()).with_progress(progress).outcome(intake)?.report)
}

/// Judges a recording, and collects in the same pass the figures that a page shows: the curves of findings, why
/// they matter, the topology and the tables.
pub fn analyze_with_figures(
    intake: &Intake,
    options: &Options,
    progress: &Progress<'_>,
) -> Result<Report, EngineError> {
    Ok(Analysis::from(options.clone())
        .with_progress(progress)
        .with_figures()
        .outcome(intake)?
        .report)
}

/// Judges a recording, and returns a report whose tables have every row, without series.
pub fn analyze_with_all_rows(
    intake: &Intake,
    options: &Options,
    progress: &Progress<'_>,
) -> Result<Report, EngineError> {
    Ok(Analysis::from(options.clone())
        .with_progress(progress)
        .with_all_rows()
        .outcome(intake)?
        .report)
}

/// Judges the systems of a recording one after the other. `each` gets the report of each as soon as it
/// is made, with the problems of its replies, and says whether to go on. So only one has to be in memory.
/// Returns the problems that concern no single system.
pub fn each_system(
    intake: &Intake,
    options: &Options,
    progress: &Progress<'_>,
    each: &mut dyn FnMut(SystemReport, Vec<Problem>) -> ControlFlow<()>,
) -> Result<Vec<Problem>, EngineError> {
    each_judged(intake, options, Request::default(), progress, &mut |judged| {
        each(judged.report, judged.problems)
    })
}

/// Judges a recording, and returns every single verdict beside the report, sorted.
pub fn verdicts(
    intake: &Intake,
    options: Options,
) -> Result<(Report, Vec<VerdictRow>), EngineError> {
    let options = Options { keep_verdicts: true, ..options };
    let Outcome { report, mut verdicts, .. } = Analysis::from(options).outcome(intake)?;
    verdicts.order();
    Ok((report, verdicts))
}

/// The systems in a recording with their epochs in order, and threads to read them with.
///
/// # Errors
/// If the threads cannot be started.
pub fn systems(
    intake: &Intake,
    threads: Option<usize>,
) -> Result<(ThreadPool, Vec<System>), EngineError> {
    let pool = pool(threads)?;
    let (systems, _) = systems::group(&identify::epochs(intake, &pool));
    Ok((pool, systems))
}

/// The server logs in a recording, by system.
///
/// # Errors
/// If the threads cannot be started.
#[doc(hidden)]
pub fn logs(intake: &Intake, threads: Option<usize>) -> Result<Vec<SystemLogs>, EngineError> {
    if !intake.has_logs() {
        return Ok(Vec::new());
    }
    let identities = identify::epochs(intake, &pool(threads)?);
    Ok(of_systems(intake, &identities, &systems::group(&identities).0).0)
}

/// The times of the slices that stand for the epochs of a system with only these logs.
#[doc(hidden)]
pub fn slice_times(logs: &SystemLogs) -> Vec<Timestamp> {
    logs::slices(logs).iter().filter_map(|slice| slice.time.parse().ok()).collect()
}

/// Threads to read and judge with.
pub(crate) fn pool(threads: Option<usize>) -> Result<ThreadPool, EngineError> {
    let threads = threads.unwrap_or(0);
    rayon::ThreadPoolBuilder::new()
        .num_threads(threads)
        .build()
        .map_err(|source| EngineError::Threads { threads, source })
}

fn each_judged(
    intake: &Intake,
    options: &Options,
    request: Request,
    progress: &Progress<'_>,
    each: &mut dyn FnMut(Judged) -> ControlFlow<()>,
) -> Result<Vec<Problem>, EngineError> {
    let pool = pool(options.threads)?;
    let checks = options.selected();
    let identities = identify::epochs(intake, &pool);
    let (systems, grouping) = systems::group(&identities);
    let (unread, joined) = (OnceLock::new(), OnceLock::new());
    let joined = || joined.get_or_init(|| of_systems(intake, &identities, &systems));
    let alone =
        || joined().0.iter().filter(|logs| systems.iter().all(|system| system.label != logs.label));
    let has_one_system = || match systems.len() + alone().count() {
        0 => intake.platform().is_some(),
        count => count == 1,
    };
    let job = judge::Job {
        intake,
        options,
        request,
        checks: &checks,
        pool: &pool,
        progress,
        unread: &unread,
        configurations: OnceLock::new(),
        logs: &|| &joined().0,
        has_one_system: &has_one_system,
    };
    let mut done = 0;
    for system in &systems {
        if each(job.judge(system, system.epochs.len(), &mut done)?).is_break() {
            return Err(EngineError::Stopped);
        }
    }
    let (logs, of_zones) = joined();
    let of_logs =
        alone().enumerate().map(|(at, logs)| job.judge_logs(logs, at == 0 && systems.is_empty()));
    let view = intake.platform().filter(|_| systems.is_empty() && logs.is_empty());
    let of_objects = view.map(|view| job.judge_platform(view));
    let leftovers = std::iter::once_with(|| job.judge_leftovers()).flatten();
    if of_logs.chain(of_objects).chain(leftovers).try_for_each(each).is_break() {
        return Err(EngineError::Stopped);
    }
    let of_inputs =
        intake.problems.iter().chain(of_zones).map(|problem| Problem::of_input(problem, None));
    let of_groups = grouping.into_iter().map(|(kind, text)| Problem::new(kind, text, None));
    Ok(of_inputs.chain(of_groups).collect())
}

/// A report, and what was requested beside it.
#[doc(hidden)]
pub struct Outcome {
    pub report: Report,
    /// What changed between epochs, by the label of the system.
    pub changes: BTreeMap<String, Vec<DatedChange>>,
    /// Every verdict, unsorted, if the options keep them.
    pub verdicts: Vec<VerdictRow>,
}

pub(crate) fn run(
    intake: &Intake,
    options: &Options,
    request: Request,
    progress: &Progress<'_>,
) -> Result<Outcome, EngineError> {
    let (mut reports, mut of_systems, mut verdicts) = (Vec::new(), Vec::new(), Vec::new());
    let mut changes = BTreeMap::new();
    let mut problems = each_judged(intake, options, request, progress, &mut |judged| {
        changes.insert(judged.report.system.clone(), judged.changes);
        reports.push(judged.report);
        of_systems.extend(judged.problems);
        verdicts.extend(judged.verdicts);
        ControlFlow::Continue(())
    })?;
    // Systems with only logs come after the others.
    if reports.last().is_some_and(SystemReport::lacks_state) {
        reports.order_by(|a, b| a.system.cmp(&b.system));
    }
    problems.append(&mut of_systems);
    problems.extend(stale::problems(options, &reports));
    problems.order();
    problems.dedup();
    let report = report_of(options, reports, problems, inputs(intake));
    Ok(Outcome { report, changes, verdicts })
}

fn report_of(
    options: &Options,
    systems: Vec<SystemReport>,
    problems: Vec<Problem>,
    inputs: Vec<Input>,
) -> Report {
    let mut checks = options.selected().to_vec();
    if systems.iter().any(|system| !system.logs.is_empty()) {
        checks.extend(options.selected_for_logs());
    }
    if systems.iter().any(|system| system.platform.is_some()) {
        checks.extend(options.selected_for_platform());
    }
    Report {
        report: "nats-hindsight",
        version: Report::VERSION,
        tool: env!("CARGO_PKG_VERSION"),
        rules: Rules::around(&options.checks).digest(),
        inputs,
        worst_first: worst_first(&systems),
        systems,
        problems,
        parameters: parameters(&checks, &options.settings),
        config: options.settings.config.clone(),
    }
}

/// Labels of systems: the worst headline first; among equals what is open, then what was seen in part,
/// then by label.
fn worst_first(systems: &[SystemReport]) -> Vec<String> {
    let mut all: Vec<&SystemReport> = systems.iter().collect();
    all.order_by_key(|system| {
        let headline = &system.headline;
        (Reverse((headline.severity, headline.open)), headline.complete, &system.system)
    });
    all.into_iter().map(|system| system.system.clone()).collect()
}

fn inputs(intake: &Intake) -> Vec<Input> {
    let mut inputs: Vec<Input> = intake.inputs.iter().map(Input::from).collect();
    inputs.order();
    inputs
}

fn parameters(checks: &[&'static Check], settings: &Settings) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    for check in checks {
        for threshold in check.thresholds {
            let key = format!("{}.{}", check.code, threshold.key);
            all.insert(key, parameter(settings.threshold(check.code, threshold)));
        }
    }
    all
}

/// A threshold as an option takes it, in seconds or milliseconds.
fn parameter(value: Setting) -> String {
    match value {
        Setting::Duration(millis) if millis % 1000 == 0 => format!("{}s", millis / 1000),
        Setting::Duration(millis) => format!("{millis}ms"),
        number => number.to_string(),
    }
}
