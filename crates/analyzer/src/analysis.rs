//! The front door of the library: open a ticket, and analyze it.

use std::ops::ControlFlow;
use std::path::Path;

use jiff::Timestamp;
use nats_hindsight_model::intake::{Intake, IntakeError, Source, open};
use nats_hindsight_snapshot::format::Limits;

use crate::engine::{self, EngineError, Extent, Options, Outcome, Progress, Request};
use crate::releases::Release;
use crate::report::Report;

/// All evidence of one case: recordings, archives, saved replies, output of the `nats` tool, server logs and
/// Kubernetes objects.
pub struct Ticket {
    intake: Intake,
}

impl Ticket {
    /// Opens files, folders and archives. A damaged file is not an error: the report lists it.
    ///
    /// # Errors
    /// If a path cannot be opened.
    pub fn open<P: AsRef<Path>>(paths: impl IntoIterator<Item = P>) -> Result<Self, IntakeError> {
        let sources: Vec<Source> =
            paths.into_iter().map(|path| Source::Path(path.as_ref().into())).collect();
        open(&sources, &Limits::default(), &|_, _| ControlFlow::Continue(())).map(Self::from)
    }
}

/// For evidence that [`open`] read from memory, or within other limits.
impl From<Intake> for Ticket {
    fn from(intake: Intake) -> Self {
        Self { intake }
    }
}

/// How tickets are analyzed. The default is all built-in checks with their default thresholds.
#[derive(Clone)]
#[must_use]
pub struct Analysis<'a> {
    options: Options,
    request: Request,
    progress: &'a Progress<'a>,
}

impl Default for Analysis<'_> {
    fn default() -> Self {
        Self::from(Options::default())
    }
}

/// For the checks and settings of a configuration file.
impl From<Options> for Analysis<'_> {
    fn from(options: Options) -> Self {
        Self { options, request: Request::default(), progress: &|_, _| ControlFlow::Continue(()) }
    }
}

impl<'a> Analysis<'a> {
    /// Reports only what touches the time from here on.
    pub fn since(mut self, time: Timestamp) -> Self {
        self.options.from = Some(time);
        self
    }

    /// Reports only what touches the time up to here.
    pub fn until(mut self, time: Timestamp) -> Self {
        self.options.to = Some(time);
        self
    }

    /// Adds what the HTML page shows: curves, the topology and the tables.
    pub fn with_figures(mut self) -> Self {
        self.request.extent = Extent::Figures;
        self
    }

    /// Adds tables with every row instead, and no curves.
    pub fn with_all_rows(mut self) -> Self {
        self.request.extent = Extent::AllRows;
        self
    }

    /// Calls a function after each epoch, which can cancel the analysis.
    pub fn with_progress(self, progress: &'a Progress<'a>) -> Self {
        Self { progress, ..self }
    }

    /// Analyzes a ticket. The result is what `hindsight analyze --format json` prints.
    ///
    /// # Errors
    /// If threads cannot be started, or the analysis is cancelled.
    pub fn run(&self, ticket: &Ticket) -> Result<Report, EngineError> {
        Ok(self.outcome(&ticket.intake)?.report)
    }

    /// Also lists everything that changed between epochs.
    #[doc(hidden)]
    pub fn with_changes(mut self) -> Self {
        self.request.lists_changes = true;
        self
    }

    /// Also checks a move to this release of nats-server, if there is one.
    #[doc(hidden)]
    pub fn with_target_release(mut self, target: Option<Release>) -> Self {
        self.request.target = target;
        self
    }

    /// Reports the beginning and the end of each stage of the work.
    #[doc(hidden)]
    pub fn with_stopwatch(mut self, start: engine::StartStage) -> Self {
        self.request.stopwatch.0 = Some(start);
        self
    }

    /// The report, and what our commands need beside it.
    #[doc(hidden)]
    pub fn outcome(&self, intake: &Intake) -> Result<Outcome, EngineError> {
        engine::run(intake, &self.options, self.request, self.progress)
    }
}
