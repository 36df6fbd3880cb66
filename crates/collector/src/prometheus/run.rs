//! Fetches a range of time, one query after the other.

use std::io;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use nats_hindsight_snapshot::fetched::{self, Period, Status};

use super::api::Api;
use super::failure::Failure;
use super::folder::Folder;
use super::reply::{Contents, Reply};
use super::selector::Selector;
use super::slices::{Next, Slices};
use crate::stop::Stop;

/// The longest `Retry-After` that is waited for. A longer one ends the run.
const MAX_WAIT: Duration = Duration::from_mins(2);
/// The run ends when all queries have failed for this long.
const MAX_FAILING: Duration = Duration::from_mins(10);

/// What to fetch, and where to put it.
pub struct Fetch {
    pub api: Api,
    pub selector: Selector,
    /// In whole seconds.
    pub period: Period,
    pub folder: PathBuf,
}

/// Progress of a run. Texts have no credentials, and are not escaped.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// This slice is asked for. All time after it is done.
    Asking(Period),
    /// A query failed or has a partial result. The same text is not reported twice in a row.
    Trouble(Period, &'a str),
}

/// The result of a run that stored metrics.
#[derive(Debug)]
pub struct Fetched {
    pub files: usize,
    /// Their size on disk.
    pub bytes: u64,
    pub samples: u64,
    /// Times without a complete reply.
    pub gaps: Vec<Period>,
    /// Slices in which the store has no NATS metrics.
    pub empty: Vec<Period>,
    /// A selector for each scrape job with NATS servers.
    pub systems: Vec<String>,
    /// Whether the selector matches `up`, too.
    pub has_up: bool,
    pub interrupted: bool,
}

/// Why a run stored no metrics, or could not store more.
#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    #[error("cannot start: {0}")]
    Start(io::Error),
    #[error("cannot write to {}: {source}", folder.display())]
    Write { folder: PathBuf, source: io::Error },
    #[error("no metrics were fetched from {url}: {why}")]
    Failed { url: String, why: String },
    #[error("interrupted before any metrics were fetched")]
    Interrupted,
    #[error(
        "no series match {{{selector}}} from {period}; compare --match with the labels of the \
         exporter's `up`, and check that the store keeps this time"
    )]
    NoSeries { selector: Selector, period: Period },
    #[error(
        "the targets that match {{{selector}}} have no NATS metrics from {period}; check that they \
         include prometheus-nats-exporter or nats-surveyor, and that its scrapes succeeded"
    )]
    NoMetrics { selector: Selector, period: Period },
}

/// Fetches until all is done, the store is given up, or a signal arrives.
pub fn fetch(settings: &Fetch, watch: &dyn Fn(Event<'_>)) -> Result<Fetched, FetchError> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(FetchError::Start)?;
    let result = runtime.block_on(async {
        let stop = Stop::on_signals().map_err(FetchError::Start)?;
        let unwritable = |source| FetchError::Write { folder: settings.folder.clone(), source };
        let mut run = Run::begin(settings, watch).map_err(unwritable)?;
        run.ask_all(&stop).await.map_err(unwritable)?;
        if run.contents.samples > 0 {
            return Ok(run.finish());
        }
        let error = run.why_nothing();
        run.folder.discard().map_err(unwritable)?;
        Err(error)
    });
    // An interrupted query still waits in its thread.
    runtime.shutdown_background();
    result
}

struct Run<'a> {
    settings: &'a Fetch,
    watch: &'a dyn Fn(Event<'_>),
    folder: Folder,
    slices: Slices,
    contents: Contents,
    bytes: u64,
    complete: Vec<Period>,
    empty: Vec<Period>,
    failing_since: Option<Instant>,
    /// The last trouble that was reported.
    told: String,
    /// The reason for the last gap.
    why_lost: Option<String>,
    interrupted: bool,
}

impl<'a> Run<'a> {
    fn begin(settings: &'a Fetch, watch: &'a dyn Fn(Event<'_>)) -> io::Result<Self> {
        let asked = fetched::Run {
            version: fetched::VERSION,
            url: settings.api.url.clone(),
            selector: settings.selector.to_string(),
            period: settings.period,
        };
        Ok(Self {
            settings,
            watch,
            folder: Folder::begin(&settings.folder, &asked)?,
            slices: Slices::new(settings.period),
            contents: Contents::default(),
            bytes: 0,
            complete: Vec::new(),
            empty: Vec::new(),
            failing_since: None,
            told: String::new(),
            why_lost: None,
            interrupted: false,
        })
    }

    async fn ask_all(&mut self, stop: &Stop) -> io::Result<()> {
        let mut next = ControlFlow::Continue(Duration::ZERO);
        while let (ControlFlow::Continue(pause), Some(slice)) = (next, self.slices.current()) {
            (self.watch)(Event::Asking(slice));
            let (api, query) = (self.settings.api.clone(), self.settings.selector.query(slice));
            let ask = async move {
                tokio::time::sleep(pause).await;
                tokio::task::spawn_blocking(move || api.query(&query, slice.to)).await
            };
            let answer = tokio::select! {
                answer = ask => answer?,
                () = stop.requested() => {
                    self.interrupted = true;
                    return self.folder.miss(slice, Status::Interrupted, None);
                }
            };
            next = match answer {
                Ok(reply) => {
                    self.keep(slice, reply)?;
                    ControlFlow::Continue(Duration::ZERO)
                }
                Err(failure) => {
                    self.folder.miss(slice, Status::Failed, Some(failure.note.clone()))?;
                    self.recover(slice, &failure)
                }
            };
        }
        Ok(())
    }

    fn keep(&mut self, slice: Period, reply: Reply) -> io::Result<()> {
        if let Some(warning) = &reply.warning {
            self.folder.store(slice, Status::Partial, &reply.packed)?;
            let why = format!("the result is partial ({})", self.settings.api.quote(warning));
            self.tell(slice, why.clone());
            self.why_lost = Some(why);
        } else {
            self.folder.store(slice, Status::Complete, &reply.packed)?;
            self.complete.push(slice);
            self.empty.extend((reply.contents.samples == 0).then_some(slice));
        }
        self.failing_since = None;
        self.bytes += reply.packed.len() as u64;
        self.slices.answered(reply.bytes);
        self.contents.add(reply.contents);
        Ok(())
    }

    /// Decides whether there is another query, and how long to wait for it.
    fn recover(&mut self, slice: Period, failure: &Failure) -> ControlFlow<(), Duration> {
        let why = match self.settings.api.quote(&failure.message).as_str() {
            "" => failure.note.clone(),
            message => format!("{} ({message})", failure.note),
        };
        let mut wait = failure.wait.unwrap_or_default();
        let advised = match failure.advice {
            _ if wait > MAX_WAIT => {
                format!("{why}; the server asks to try again in {} s", wait.as_secs())
            }
            "" => why.clone(),
            advice => format!("{why}; {advice}"),
        };
        let failing = self.failing_since.get_or_insert_with(Instant::now).elapsed();
        let is_hopeless = wait > MAX_WAIT || failing > MAX_FAILING;
        let next = if is_hopeless { Next::Stop } else { self.slices.failed(failure.kind) };
        match next {
            Next::Halve => self.tell(slice, format!("{why}; trying shorter slices")),
            Next::Retry(pause) => {
                wait = wait.max(pause);
                self.tell(slice, format!("{why}; trying again in {} s", wait.as_secs()));
            }
            Next::Skip => {
                self.tell(slice, format!("{why}; leaving a gap"));
                self.why_lost = Some(advised);
            }
            Next::Stop => {
                // Without metrics, the error of the run says it.
                if self.contents.samples > 0 {
                    self.tell(slice, format!("giving up: {advised}"));
                }
                self.why_lost = Some(advised);
                return ControlFlow::Break(());
            }
        }
        ControlFlow::Continue(wait)
    }

    fn tell(&mut self, slice: Period, text: String) {
        if text != self.told {
            (self.watch)(Event::Trouble(slice, &text));
            self.told = text;
        }
    }

    fn why_nothing(&self) -> FetchError {
        let (selector, period) = (self.settings.selector.clone(), self.settings.period);
        match self.why_lost.clone() {
            _ if self.interrupted => FetchError::Interrupted,
            Some(why) => FetchError::Failed { url: self.settings.api.url.clone(), why },
            None if self.contents.series == 0 => FetchError::NoSeries { selector, period },
            None => FetchError::NoMetrics { selector, period },
        }
    }

    fn finish(self) -> Fetched {
        Fetched {
            files: self.folder.files.len(),
            bytes: self.bytes,
            samples: self.contents.samples,
            gaps: fetched::uncovered(vec![self.settings.period], self.complete),
            empty: fetched::merged(self.empty),
            systems: self.contents.systems(),
            has_up: self.contents.has_up(),
            interrupted: self.interrupted,
        }
    }
}
