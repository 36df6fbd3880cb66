//! Passes replies and captures to a thread that writes them.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use bytes::Bytes;
use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{ReplyBody, SnapshotWriter, WriteError};
use nats_hindsight_snapshot::lines::{
    CaptureLine, EndLine, EpochLine, EventLine, ExpectsLine, FilterLine, PageLine, Redaction,
    ReplyLine,
};
use nats_hindsight_snapshot::secrets::{Secretive, USER_SECRETS as EVENT_SECRETS, UserKey, scrub};
use serde_json::value::RawValue;
use tokio::runtime::Handle;
use tokio::sync::{OwnedSemaphorePermit, mpsc};
use tokio::task::JoinHandle;

use super::{Sink, output::OutputError};
use crate::coverage::Coverage;
use crate::events::HeardEvent;

/// Most lines that wait for the writer.
const QUEUE: usize = 64;

/// How often to check for buffers that are due.
const TICK: Duration = Duration::from_millis(500);

/// One reply to write.
pub(crate) struct Reply {
    pub(crate) endpoint: Endpoint,
    pub(crate) subject: String,
    pub(crate) source: Option<String>,
    pub(crate) account: Option<String>,
    pub(crate) arrival_us: u64,
    pub(crate) rtt_us: u64,
    pub(crate) page: Option<PageLine>,
    pub(crate) filter: Option<FilterLine>,
    /// The decompressed body, as sent.
    pub(crate) body: Bytes,
    /// Fields that can contain credentials.
    pub(crate) secretive: &'static [Secretive],
    /// Its share of the memory for answers, returned after writing.
    #[expect(dead_code, reason = "held until the reply is dropped, never read")]
    pub(crate) permit: Option<OwnedSemaphorePermit>,
}

enum Line {
    Reply(Box<Reply>),
    Event(Box<(HeardEvent, Option<String>)>),
    Capture(Box<CaptureLine>),
    End { interrupted: bool, remember: Box<ExpectsLine> },
}

/// Called for each recorded reply.
pub(crate) type OnReply = Arc<dyn Fn() + Send + Sync>;

/// Records one epoch. Clones write to the same file.
#[derive(Clone)]
pub(crate) struct Recorder {
    lines: mpsc::Sender<Line>,
    coverage: Arc<Mutex<Coverage>>,
    on_reply: OnReply,
}

impl Recorder {
    /// Records a reply. Waits while the writer is behind.
    pub(crate) async fn reply(&self, reply: Reply) {
        (self.on_reply)();
        // This fails only after the writer has failed, and `finish` returns that error.
        let _ = self.lines.send(Line::Reply(Box::new(reply))).await;
    }

    /// Records an event. `account` is `None` for events from the system connection.
    pub(crate) async fn event(&self, event: HeardEvent, account: Option<&String>) {
        let _ = self.lines.send(Line::Event(Box::new((event, account.cloned())))).await;
    }

    /// Records how a request went.
    pub(crate) async fn capture(&self, capture: CaptureLine) {
        self.coverage.lock().unwrap_or_else(PoisonError::into_inner).count(&capture);
        let _ = self.lines.send(Line::Capture(Box::new(capture))).await;
    }
}

/// What is hidden before a line is written: credentials always, and names on request.
pub(crate) struct Hiding {
    pub(crate) key: UserKey,
    pub(crate) redaction: Option<Box<dyn Redaction>>,
}

/// The thread that writes one epoch.
pub(crate) struct WriterTask {
    lines: mpsc::Sender<Line>,
    coverage: Arc<Mutex<Coverage>>,
    thread: JoinHandle<Result<(EndLine, String), OutputError>>,
}

impl WriterTask {
    /// Writes the header and starts the thread.
    pub(crate) async fn start(
        sink: Sink,
        header: EpochLine,
        hiding: Hiding,
        on_reply: OnReply,
    ) -> Result<(Self, Recorder), OutputError> {
        let (lines, queue) = mpsc::channel(QUEUE);
        let coverage = Arc::new(Mutex::new(Coverage::default()));
        let writer = tokio::task::spawn_blocking(move || SnapshotWriter::start(sink, &header))
            .await
            .map_err(|_| OutputError::Stopped)??;
        let handle = Handle::current();
        let thread = tokio::task::spawn_blocking(move || write(writer, queue, &hiding, &handle));
        let recorder = Recorder { lines: lines.clone(), coverage: Arc::clone(&coverage), on_reply };
        Ok((Self { lines, coverage, thread }, recorder))
    }

    /// Writes the end and gives the file its final name. Returns the end line, the location of the
    /// snapshot, and its coverage.
    pub(crate) async fn finish(
        self,
        interrupted: bool,
        remember: ExpectsLine,
    ) -> Result<(EndLine, String, Coverage), OutputError> {
        let end = Line::End { interrupted, remember: Box::new(remember) };
        let _ = self.lines.send(end).await;
        let (end, place) = self.thread.await.map_err(|_| OutputError::Stopped)??;
        let mut coverage = self.coverage.lock().unwrap_or_else(PoisonError::into_inner);
        Ok((end, place, std::mem::take(&mut coverage)))
    }

    /// Completes when writing has failed, so that the epoch can stop early.
    pub(crate) async fn failed(&self) {
        self.lines.closed().await;
    }
}

fn write(
    mut writer: SnapshotWriter<Sink>,
    mut queue: mpsc::Receiver<Line>,
    hiding: &Hiding,
    handle: &Handle,
) -> Result<(EndLine, String), OutputError> {
    let redaction = hiding.redaction.as_deref();
    let mut looked = Instant::now();
    loop {
        // Also checked while lines arrive: a busy endpoint must not keep the buffers of others in
        // memory.
        if looked.elapsed() >= TICK {
            writer.flush_due()?;
            looked = Instant::now();
        }
        let left = TICK.saturating_sub(looked.elapsed());
        let line = handle.block_on(async { tokio::time::timeout(left, queue.recv()).await });
        match line {
            Err(_) => {}
            Ok(None) => return Err(OutputError::Stopped),
            Ok(Some(Line::Reply(reply))) => write_reply(&mut writer, &reply, hiding)?,
            Ok(Some(Line::Event(event))) => {
                write_event(&mut writer, &event.0, event.1.clone(), hiding)?;
            }
            Ok(Some(Line::Capture(capture))) => {
                writer.capture(
                    redaction.map(|it| it.capture(&capture)).as_ref().unwrap_or(&capture),
                )?;
            }
            Ok(Some(Line::End { interrupted, remember })) => {
                let remember = redaction.map(|it| it.expects(&remember)).unwrap_or(*remember);
                let (end, sink) = writer.finish(Timestamp::now(), interrupted, remember)?;
                return Ok((end, sink.commit()?));
            }
        }
    }
}

fn write_event(
    writer: &mut SnapshotWriter<Sink>,
    event: &HeardEvent,
    account: Option<String>,
    Hiding { key, redaction }: &Hiding,
) -> Result<(), WriteError> {
    let (body, scrubbed) = scrubbed(&event.body, EVENT_SECRETS, key);
    let line = EventLine {
        arrival: event.arrival,
        subject: event.subject.clone(),
        account,
        scrubbed,
        body: body.json(),
        body_base64: body.base64().map(str::to_owned),
    };
    let Some(redaction) = redaction else { return writer.event(&line) };
    let Some((line, body)) = redaction.event(&line) else { return Ok(()) };
    writer.event(&EventLine { body: body.as_deref(), ..line })
}

/// The body without credentials, and the paths of the fields that contained some.
fn scrubbed(body: &[u8], secretive: &[Secretive], key: &UserKey) -> (ReplyBody, Vec<String>) {
    match scrub(body, secretive, key) {
        Some((bytes, paths)) => (ReplyBody::from_bytes(&bytes), paths),
        None => (ReplyBody::from_bytes(body), Vec::new()),
    }
}

fn write_reply(
    writer: &mut SnapshotWriter<Sink>,
    reply: &Reply,
    Hiding { key, redaction }: &Hiding,
) -> Result<(), WriteError> {
    let (body, paths) = scrubbed(&reply.body, reply.secretive, key);
    let line = ReplyLine {
        endpoint: reply.endpoint.clone(),
        subject: reply.subject.clone(),
        source: reply.source.clone(),
        account: reply.account.clone(),
        arrival_us: reply.arrival_us,
        rtt_us: reply.rtt_us,
        page: reply.page,
        filter: reply.filter.clone(),
        scrubbed: paths,
        body: body.json(),
        body_base64: body.base64().map(str::to_owned),
    };
    let Some(redaction) = redaction else { return writer.reply(&line) };
    let body = redaction.body(&line.endpoint, line.source.as_deref(), line.body.map(RawValue::get));
    writer.reply(&redaction.reply(&line, &body))
}
