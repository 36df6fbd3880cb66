//! Records one epoch, or one after another until the run is stopped.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::error::Error;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{NAME, VERSION, file_name};
use nats_hindsight_snapshot::lines::{
    AskedLine, Cause, CollectorLine, EpochLine, ExpectsLine, FormatName, Redaction, RunLine,
};
use nats_hindsight_snapshot::secrets::UserKey;
use uuid::Uuid;

use crate::access;
use crate::connect::ConnectError;
use crate::connections::Connections;
use crate::epoch::{ConnectionIdentity, Epoch, Observed};
use crate::events::EpochPart;
use crate::expectations::{self, ExpectationsError};
use crate::leaf::ClosedLinks;
use crate::record::{Clock, Hiding, OutputError, Recorder, WriterTask};
use crate::retention::{Latest, Removed, Retention};
use crate::schedule::Schedule;
use crate::settings::Settings;
use crate::stop::Stop;
use crate::summary::{EpochSummary, Written, summarize};
use crate::watch::Watch;

/// Most gaps that one run warns of.
const MAX_WARNINGS: usize = 100;

/// Why a run failed.
#[derive(Debug, thiserror::Error)]
pub enum CollectError {
    /// No connection could be made.
    #[error("could not connect{}", lines_of(.0))]
    Connect(Vec<ConnectError>),
    /// The snapshot cannot be written.
    #[error(transparent)]
    Output(#[from] OutputError),
    /// The snapshot given with `--expect-from` cannot be read.
    #[error(transparent)]
    Expectations(#[from] ExpectationsError),
    /// The operating system refused a thread or a signal handler, or the run could record nothing:
    /// then the error wraps a [`NoSystemAccess`](crate::NoSystemAccess).
    #[error("cannot start: {0}")]
    Start(#[from] io::Error),
}

fn lines_of(errors: &[ConnectError]) -> String {
    errors.iter().fold(String::new(), |text, error| text + "\n  " + &error.to_string())
}

/// Records as the settings say. Returns the summary of the last epoch, if there was one.
pub fn run(
    settings: &Settings,
    watch: Arc<dyn Watch>,
) -> Result<Option<EpochSummary>, CollectError> {
    run_with(settings, watch, None)
}

/// Makes the redaction of one epoch. Each has its own, so that memory does not grow with the names of a long run.
pub type NewRedaction<'a> = dyn Fn() -> Box<dyn Redaction> + 'a;

/// The same as [`run`], but no name reaches the output. The snapshots in the output folder cannot tell such a run
/// which servers and services to expect.
pub fn run_redacted(
    settings: &Settings,
    watch: Arc<dyn Watch>,
    redaction: &NewRedaction<'_>,
) -> Result<Option<EpochSummary>, CollectError> {
    run_with(settings, watch, Some(redaction))
}

fn run_with(
    settings: &Settings,
    watch: Arc<dyn Watch>,
    redaction: Option<&NewRedaction<'_>>,
) -> Result<Option<EpochSummary>, CollectError> {
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    let result = runtime.block_on(run_until_stopped(settings, watch, redaction));
    // An HTTP request that hangs in its thread must not keep the program running.
    runtime.shutdown_timeout(Duration::from_millis(100));
    result
}

/// The state of a run between epochs.
struct Run<'a> {
    settings: &'a Settings,
    watch: Arc<dyn Watch>,
    stop: Stop,
    id: String,
    collector_id: String,
    user_key: UserKey,
    redaction: Option<&'a NewRedaction<'a>>,
    connections: Connections,
    expects: ExpectsLine,
    closed_links: ClosedLinks,
    /// Notes that the user has been warned of.
    warned: BTreeSet<String>,
    retention: Option<Retention>,
}

async fn run_until_stopped(
    settings: &Settings,
    watch: Arc<dyn Watch>,
    redaction: Option<&NewRedaction<'_>>,
) -> Result<Option<EpochSummary>, CollectError> {
    let stop = Stop::on_signals()?;
    let expects = expectations::load(settings)?;
    let mut connections = Connections::new(&settings.connections, settings.listens());
    let errors = tokio::select! {
        errors = connections.connect(&settings.timing) => errors,
        () = stop.requested() => return Ok(None),
    };
    if !errors.is_empty() && errors.len() == settings.connections.len() && settings.http.is_empty()
    {
        return Err(CollectError::Connect(errors));
    }
    for error in &errors {
        watch.warn(&error.to_string());
    }
    tokio::select! {
        access = access::require(&connections, settings) => access.map_err(io::Error::other)?,
        () = stop.requested() => return Ok(None),
    }
    let collector_id = match &settings.collector_id {
        Some(id) => id.clone(),
        None => settings.output.collector_id()?,
    };
    let run = Run {
        settings,
        watch,
        stop,
        id: Uuid::new_v4().to_string(),
        user_key: settings.output.user_key()?,
        redaction,
        retention: retention(settings, &collector_id, redaction),
        collector_id,
        connections,
        expects,
        closed_links: expectations::closed_links(settings),
        warned: BTreeSet::new(),
    };
    run.epochs().await
}

/// Whether the disk or the user's quota is full.
fn is_disk_full(error: &CollectError) -> bool {
    let first: Option<&(dyn Error + 'static)> = Some(error);
    std::iter::successors(first, |cause| (*cause).source())
        .filter_map(|cause| cause.downcast_ref::<io::Error>())
        .any(|cause| {
            matches!(cause.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
        })
}

fn retention(
    settings: &Settings,
    collector: &str,
    redaction: Option<&NewRedaction<'_>>,
) -> Option<Retention> {
    let folder = settings.output.folder().filter(|_| !settings.keep.everything())?;
    let written =
        redaction.map(|new| new()).map(|it| (it.system(&settings.system), it.collector(collector)));
    let (system, collector) =
        written.unwrap_or_else(|| (settings.system.clone(), collector.to_owned()));
    Some(Retention::new(settings.keep, folder, &system, &collector))
}

impl Run<'_> {
    async fn epochs(mut self) -> Result<Option<EpochSummary>, CollectError> {
        let count = self.settings.count.or(self.settings.every.is_none().then_some(1));
        let mut schedule = self.settings.every.map(Schedule::start);
        let mut ticks_skipped = 0;
        let mut last: Option<EpochSummary> = None;
        let mut sequence = 0;
        while !self.stop.is_requested() && count.is_none_or(|count| sequence < count) {
            let recorded = match self.epoch(sequence, ticks_skipped).await {
                Err(error) if self.freed_disk_after(&error) => None,
                recorded => recorded?,
            };
            if let Some(summary) = recorded {
                self.watch.epoch_written(&summary);
                // With a timer, a run usually ends by a signal. The interrupted epoch does not
                // replace the last whole one.
                if last.is_none() || !summary.interrupted || schedule.is_none() {
                    last = Some(summary);
                }
            }
            sequence += 1;
            let Some(schedule) = &mut schedule else { break };
            if count.is_some_and(|count| sequence >= count) || !self.watch.wants_more() {
                break;
            }
            let (next, skipped) = schedule.next(Instant::now());
            ticks_skipped = skipped;
            tokio::select! {
                () = tokio::time::sleep_until(next.into()) => {}
                () = self.stop.requested() => {}
            }
        }
        Ok(last)
    }

    /// Records one epoch. `None` if the run was stopped before a file existed.
    async fn epoch(
        &mut self,
        sequence: u64,
        ticks_skipped: u64,
    ) -> Result<Option<EpochSummary>, CollectError> {
        self.watch.epoch_started(sequence);
        let settings = self.settings;
        if sequence > 0 {
            self.connections.connect(&settings.timing).await;
        }
        let clock = Clock::start();
        let identified = tokio::select! {
            identified = self.connections.identify(&clock, &settings.timing) => identified,
            () = self.stop.requested() => return Ok(None),
        };
        let header = self.header(&clock, sequence, ticks_skipped);
        let redaction = self.redaction.map(|new| new());
        let header = redaction.as_ref().map(|it| it.header(&header)).unwrap_or(header);
        let start = header.start;
        let file_name = Some(file_name(&header.system, start, &header.uuid));
        let latest = Latest { file_name, start };
        let sink = settings
            .output
            .open(&header.system, header.start, &header.uuid)
            .map_err(OutputError::from)?;
        let watch = Arc::clone(&self.watch);
        let on_reply = Arc::new(move || watch.reply_received());
        let hiding = Hiding { key: self.user_key.clone(), redaction };
        let (writer, recorder) = WriterTask::start(sink, header, hiding, on_reply).await?;
        let (observed, interrupted) = self.record(clock, identified, recorder, &writer).await;
        let next =
            expectations::next(&self.expects, &observed, clock.start, settings.timing.forget_after);
        let (end, place, coverage) = writer.finish(interrupted, next.clone()).await?;
        let written = Written { sequence, took: clock.elapsed(), end, place, coverage };
        let asked: BTreeSet<String> =
            self.connections.accounts().into_iter().filter_map(|account| account.id).collect();
        let mut summary = summarize(written, &observed, &self.expects, &asked);
        summary.removed = self.apply_retention(&latest);
        self.warn_of_gaps(&summary);
        (self.expects, self.closed_links) = (next, observed.closed_links);
        Ok(Some(summary))
    }

    /// A run with a timer prints its notes only when it ends. Gaps that the user has to act on are
    /// reported when they first appear.
    fn warn_of_gaps(&mut self, summary: &EpochSummary) {
        let notes = summary.coverage.remarks.iter().filter(|note| Cause::of_note(note).is_some());
        for note in notes.filter(|_| self.settings.every.is_some()) {
            if self.warned.len() < MAX_WARNINGS && self.warned.insert(note.clone()) {
                self.watch.warn(note);
            }
        }
    }

    /// Deletes epochs that are older or larger than the settings allow.
    fn apply_retention(&mut self, latest: &Latest) -> Removed {
        let Some(retention) = &mut self.retention else { return Removed::default() };
        let (stop, watch) = (&self.stop, &self.watch);
        // Lets other threads serve the connections while this one waits for the disk.
        tokio::task::block_in_place(|| {
            retention.apply(latest, &|| stop.is_requested(), &|text| watch.warn(text))
        })
    }

    /// After an epoch failed because the disk is full: deletes expired epochs, and says whether
    /// there were any, so that the next epoch is worth trying.
    fn freed_disk_after(&mut self, error: &CollectError) -> bool {
        if !is_disk_full(error) {
            return false;
        }
        let removed = self.apply_retention(&Latest { file_name: None, start: Timestamp::now() });
        if removed.files > 0 {
            let files = removed.files;
            self.watch.warn(&format!(
                "{error}; deleted {files} expired snapshots to make room for the next epoch"
            ));
        }
        removed.files > 0
    }

    /// Asks and records everything until it is done, stopped, or cannot be written. Returns what
    /// was observed, and whether the run was stopped.
    async fn record(
        &self,
        clock: Clock,
        identified: Vec<ConnectionIdentity>,
        recorder: Recorder,
        writer: &WriterTask,
    ) -> (Observed, bool) {
        let epoch = Epoch {
            timing: self.settings.timing,
            clock,
            recorder: recorder.clone(),
            system: self.connections.system(),
            accounts: self.connections.accounts(),
            http: &self.settings.http,
            selection: &self.settings.selection,
            expects: &self.expects,
            observed: RefCell::new(Observed::after(self.closed_links.clone())),
        };
        let interrupted = tokio::select! {
            () = self.collect(&epoch, identified) => false,
            () = self.stop.requested() => true,
            // `finish` returns the reason.
            () = writer.failed() => false,
        };
        // Last, so that the events include what silenced a server during this epoch.
        self.connections.record_events(&recorder, EpochPart::End).await;
        let mut observed = epoch.observed.into_inner();
        observed.account_names.extend(self.connections.account_names());
        (observed, interrupted)
    }

    async fn collect(&self, epoch: &Epoch<'_>, identified: Vec<ConnectionIdentity>) {
        self.connections.record_events(&epoch.recorder, EpochPart::Begin).await;
        epoch.record_identity(identified).await;
        for capture in self.connections.skipped(&self.settings.selection) {
            epoch.recorder.capture(capture).await;
        }
        epoch.collect().await;
    }

    /// Events are only asked for in runs with several epochs.
    fn asked_endpoints(&self) -> Vec<Endpoint> {
        let asked = self.settings.selection.endpoints().into_iter();
        asked.filter(|endpoint| self.settings.listens() || *endpoint != Endpoint::EVENTS).collect()
    }

    fn header(&self, clock: &Clock, sequence: u64, ticks_skipped: u64) -> EpochLine {
        let settings = self.settings;
        EpochLine {
            redacted: None,
            format: FormatName { name: NAME.to_owned(), version: VERSION.to_owned() },
            uuid: Uuid::new_v4().to_string(),
            system: settings.system.clone(),
            system_set: settings.system_set,
            collector: CollectorLine {
                id: self.collector_id.clone(),
                version: env!("CARGO_PKG_VERSION").to_owned(),
            },
            run: RunLine { id: self.id.clone(), sequence, ticks_skipped },
            start: clock.start,
            asked: AskedLine {
                endpoints: self.asked_endpoints(),
                every_s: settings.every.map(|every| every.as_secs_f64()),
                confirm_after_ms: u64::try_from(settings.timing.confirm_after.as_millis())
                    .unwrap_or(u64::MAX),
            },
            connections: self.connections.lines(&settings.http),
            expects: self.expects.clone(),
        }
    }
}
