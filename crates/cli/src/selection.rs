//! `--from`, `--to` and `--system`: the part of a recording that a command is about.

use std::collections::BTreeSet;
use std::sync::Arc;

use clap::Args;
use jiff::Timestamp;
use nats_hindsight_analyzer::Analysis;
use nats_hindsight_analyzer::engine::{self, Options};
use nats_hindsight_analyzer::words::first_of;
use nats_hindsight_model::intake::{EpochIndex, Intake};
use nats_hindsight_settings::range::{Bounds, Range};
use nats_hindsight_settings::time::Time;

use crate::error::CliError;
use crate::quick::{Needed, Question};

/// Most systems that an error names.
const NAMED: usize = 10;

/// The options of every command that reads a recording.
#[derive(Debug, Args)]
pub(crate) struct Selection {
    /// Start at this time: `2026-11-21T09:00Z`, `09:00`, or `10m` before the end of the recording.
    #[arg(long, value_name = "TIME")]
    pub(crate) from: Option<Time>,
    /// End at this time. A date includes its whole day.
    #[arg(long, value_name = "TIME")]
    pub(crate) to: Option<Time>,
    /// Only this system, if the recordings contain several.
    #[arg(long, value_name = "NAME")]
    pub(crate) system: Option<String>,
}

impl Selection {
    /// Whether `--from` or `--to` is given.
    pub(crate) fn has_range(&self) -> bool {
        self.from.is_some() || self.to.is_some()
    }

    /// Whether a system is selected, by name or by default.
    pub(crate) fn includes(&self, system: &str) -> bool {
        self.system.as_deref().is_none_or(|wanted| wanted == system)
    }

    /// When the epochs of the selected system start. Times without a date refer to these.
    pub(crate) fn starts(&self, intake: &Intake) -> Result<Vec<Timestamp>, CliError> {
        let mut starts = match self.epochs_of_system(intake)? {
            Some(epochs) => epochs.into_iter().map(|at| intake.epochs[at].start()).collect(),
            None => all_starts(intake),
        };
        if starts.is_empty() {
            let logs = engine::logs(intake, None)?;
            starts.extend(
                logs.iter().filter(|logs| self.includes(&logs.label)).flat_map(engine::slice_times),
            );
            starts.sort_unstable();
        }
        Ok(starts)
    }

    /// The selected time range.
    pub(crate) fn range(&self, intake: &Intake) -> Result<Range, CliError> {
        Ok(self.bounds(None).select(&self.starts(intake)?)?)
    }

    /// Restricts a report to its range or to the moment `at`.
    pub(crate) fn restrict(
        &self,
        at: Option<&Time>,
        intake: &Intake,
        options: &mut Options,
    ) -> Result<(), CliError> {
        if at.is_some() || self.has_range() {
            set_range(options, self.bounds(at).select(&self.starts(intake)?)?, at);
        }
        Ok(())
    }

    fn bounds<'a>(&'a self, at: Option<&'a Time>) -> Bounds<'a> {
        match at {
            Some(at) => Bounds::argument(format!("--at {at}"), None, Some(at)),
            None => Bounds::options(self.from.as_ref(), self.to.as_ref()),
        }
    }

    /// What `--quick` has to read of the range, or of the time up to `at`.
    pub(crate) fn question<'a>(&'a self, at: Option<&'a Time>, needed: Needed) -> Question<'a> {
        Question { selection: self, bounds: self.bounds(at), needed }
    }

    /// Removes the epochs, logs and configurations of other systems, and returns the selected time range.
    pub(crate) fn keep_system(&self, intake: &mut Intake) -> Result<Range, CliError> {
        let range = self.range(intake)?;
        if let Some(epochs) = self.epochs_of_system(intake)? {
            self.keep_configurations(intake)?;
            let logs = engine::logs(intake, None)?;
            let scenes =
                logs.iter().filter(|logs| self.includes(&logs.label)).flat_map(|logs| &logs.scenes);
            let files: BTreeSet<_> =
                scenes.flat_map(|scene| &scene.servers).flat_map(|server| &server.files).collect();
            intake.retain_logs(&|path| files.contains(&Arc::from(path)));
            let mut is_kept = (0..).map(|at| epochs.contains(&at));
            intake.epochs.retain(|_| is_kept.next() == Some(true));
        }
        Ok(range)
    }

    /// A run without checks shows which system each configuration belongs to.
    fn keep_configurations(&self, intake: &mut Intake) -> Result<(), CliError> {
        if intake.configurations().is_empty() {
            return Ok(());
        }
        let report = Analysis::from(Options { checks: Vec::new(), ..Options::default() })
            .outcome(intake)?
            .report;
        let sources = report
            .systems
            .into_iter()
            .filter(|it| self.includes(&it.system))
            .flat_map(|it| it.sources);
        intake.retain_configurations(&sources.flat_map(|it| it.configurations).collect::<Vec<_>>());
        Ok(())
    }

    /// Removes all epochs that are not selected.
    pub(crate) fn keep(&self, intake: &mut Intake) -> Result<(), CliError> {
        let range = self.keep_system(intake)?;
        intake.epochs.retain(|epoch| range.contains(epoch.start()));
        Ok(())
    }

    /// The positions of the epochs of `--system`. Without any epoch, the caller has a better message.
    fn epochs_of_system(&self, intake: &Intake) -> Result<Option<BTreeSet<usize>>, CliError> {
        let Some(name) =
            self.system.as_ref().filter(|_| !intake.epochs.is_empty() || intake.has_logs())
        else {
            return Ok(None);
        };
        let ((_, systems), logs) = (engine::systems(intake, None)?, engine::logs(intake, None)?);
        let labels =
            systems.iter().map(|system| &system.label).chain(logs.iter().map(|logs| &logs.label));
        let known: BTreeSet<&String> = labels.collect();
        if !known.contains(name) {
            return Err(no_such_system(name, &known.into_iter().cloned().collect::<Vec<_>>()));
        }
        let epochs =
            systems.iter().filter(|system| system.label == *name).flat_map(|system| &system.epochs);
        Ok(Some(epochs.map(|(at, _)| *at).collect()))
    }
}

/// Restricts a report to a range, or to its end if it comes from `--at`.
pub(crate) fn set_range(options: &mut Options, range: Range, at: Option<&Time>) {
    if at.is_some() {
        options.at = range.to;
    } else {
        (options.from, options.to) = (range.from, range.to);
    }
}

fn all_starts(intake: &Intake) -> Vec<Timestamp> {
    intake.epochs.iter().map(EpochIndex::start).collect()
}

/// The error for a `--system` that is not among the known ones.
pub(crate) fn no_such_system(name: &str, known: &[String]) -> CliError {
    let known = if known.is_empty() { "none".to_owned() } else { first_of(known, NAMED) };
    CliError::Usage(format!("there is no system `{name}` in the recordings; there is {known}"))
}
