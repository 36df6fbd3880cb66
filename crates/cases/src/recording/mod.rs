//! A recording as lines that can be edited.

pub mod connections;
pub mod events;
pub mod prepared;
pub mod servers;
pub mod services;
pub mod settings;
pub mod times;
pub mod users;

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use jiff::Timestamp;
use nats_hindsight_model::intake::{self, Intake, ReadLine, Source};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::format::{self, Limits, Line, SnapshotWriter};
use nats_hindsight_snapshot::lines::{
    CaptureLine, EndLine, EpochLine, EventLine, ExpectsLine, ReplyLine,
};
use serde_json::Value;
use serde_json::value::RawValue;

/// Epochs in order.
#[derive(Clone, Debug, Default)]
pub struct Recording {
    /// The epochs.
    pub epochs: Vec<Epoch>,
}

/// One epoch.
#[derive(Clone, Debug)]
pub struct Epoch {
    /// Header.
    pub header: EpochLine,
    /// Replies, in order.
    pub replies: Vec<Reply>,
    /// Events that servers published, in order.
    pub events: Vec<Event>,
    /// Captures, in order.
    pub captures: Vec<CaptureLine>,
    /// End; absent if the recording was cut.
    pub end: Option<EndLine>,
}

/// One reply, its body as a value.
#[derive(Clone, Debug)]
pub struct Reply {
    /// The line without its body.
    pub line: ReplyLine<'static>,
    /// The body.
    pub body: Value,
}

/// One event, its body as a value.
#[derive(Clone, Debug)]
pub struct Event {
    /// Time of arrival.
    pub arrival: Timestamp,
    /// Subject it was published on.
    pub subject: String,
    /// Account of the connection that received it.
    pub account: Option<String>,
    /// Paths of the scrubbed fields.
    pub scrubbed: Vec<String>,
    /// The body.
    pub body: Value,
}

/// The folder of recordings that cases name.
static FOLDER: OnceLock<PathBuf> = OnceLock::new();

/// Looks for recordings in this folder. Only the first call counts.
pub fn look_in(folder: PathBuf) {
    // Somebody may have looked before, and then both are the same.
    let _ = FOLDER.set(folder);
}

/// The folder of recordings that cases name: the next one called `fixtures`, here or above.
pub fn fixtures() -> PathBuf {
    FOLDER.get_or_init(|| above(Path::new(".")).unwrap_or_else(|| "fixtures".into())).clone()
}

/// The folder `fixtures` in this one or in one that it lies in.
pub fn above(folder: &Path) -> Option<PathBuf> {
    let folder = std::path::absolute(folder).ok()?;
    folder.ancestors().map(|folder| folder.join("fixtures")).find(|path| path.is_dir())
}

impl Recording {
    /// Loads a recording by its path in [`fixtures`].
    ///
    /// # Panics
    /// If it is missing or incomplete, because a test that uses it would prove nothing.
    pub fn fixture(scenario: &str) -> Self {
        Self::clone(&Self::loaded(scenario))
    }

    /// Hundreds of cases use the same few scenarios, so each is read only once.
    fn loaded(scenario: &str) -> Arc<Self> {
        static LOADED: Mutex<BTreeMap<String, Arc<Recording>>> = Mutex::new(BTreeMap::new());
        let mut loaded = LOADED.lock().unwrap_or_else(PoisonError::into_inner);
        let load = || Arc::new(Self::folder(&fixtures().join(scenario)));
        Arc::clone(loaded.entry(scenario.to_owned()).or_insert_with(load))
    }

    /// Loads the snapshots or archives of a folder.
    ///
    /// # Panics
    /// If there are none, or one is damaged.
    pub fn folder(folder: &Path) -> Self {
        let intake = open_folder(folder);
        assert!(
            !intake.epochs.is_empty(),
            "no epochs in {}; a case names logs and Kubernetes objects under `evidence`",
            folder.display()
        );
        Self::read(&intake)
    }

    /// Reads all lines of an open recording.
    ///
    /// # Panics
    /// If a line cannot be read.
    pub fn read(intake: &Intake) -> Self {
        let bodies = |replies: &[&format::Reply<'_>]| replies.iter().map(|r| body(r)).collect();
        let epochs = intake.epochs.iter().map(|index| {
            let mut epoch = Epoch {
                header: index.header(),
                replies: Vec::new(),
                events: Vec::new(),
                captures: Vec::new(),
                end: None,
            };
            if index.is_archive() {
                // The epoch is written again as a snapshot, and a reader refuses one of an unknown version.
                // The name of the format stays, because it tells the model who recorded it.
                format::VERSION.clone_into(&mut epoch.header.format.version);
            }
            let mut reader = index.reader(&|_| true, &bodies);
            while reader.next_lines(&mut |line| epoch.take(line)) {}
            let problems = reader.problems();
            assert!(problems.is_empty(), "{problems:?}");
            epoch
        });
        Self { epochs: epochs.collect() }
    }

    /// One epoch of a scenario, as a recording of its own.
    pub fn epoch(scenario: &str, index: usize) -> Self {
        Self { epochs: vec![Self::loaded(scenario).epochs[index].clone()] }
    }

    /// The recording as concatenated snapshot files.
    pub fn to_bytes(&self) -> Vec<u8> {
        self.epochs.iter().flat_map(Epoch::to_bytes).collect()
    }

    /// Opens the recording with the real reader.
    pub fn open(&self) -> Intake {
        let bytes: Arc<[u8]> = self.to_bytes().into();
        open(&[Source::Held { name: "edited".to_owned(), bytes }])
    }

    /// Applies an edit to every epoch.
    #[must_use]
    pub fn each(mut self, edit: impl Fn(&mut Epoch)) -> Self {
        self.epochs.iter_mut().for_each(edit);
        self
    }

    /// Applies an edit to one epoch.
    #[must_use]
    pub fn at(mut self, index: usize, edit: impl FnOnce(&mut Epoch)) -> Self {
        edit(&mut self.epochs[index]);
        self
    }

    /// Adds the epochs of another recording.
    #[must_use]
    pub fn then(mut self, mut other: Self) -> Self {
        self.epochs.append(&mut other.epochs);
        self
    }
}

/// Opens the snapshots or archives of a folder with the real reader.
pub fn open_folder(folder: &Path) -> Intake {
    open(&[Source::Path(folder.to_owned())])
}

pub(crate) fn open(sources: &[Source]) -> Intake {
    match intake::open(sources, &Limits::default(), &|_, _| ControlFlow::Continue(())) {
        Ok(intake) => intake,
        Err(error) => panic!("{error}"),
    }
}

impl Epoch {
    fn take(&mut self, line: ReadLine<'_, Value>) {
        match line {
            ReadLine::Reply(reply, body) => self.replies.push(Reply { line: reply.line(), body }),
            ReadLine::Other(Line::Event(event)) => self.events.push(Event::of(&event)),
            ReadLine::Other(Line::Capture(capture)) => self.captures.push(*capture),
            ReadLine::Other(Line::End(end)) => self.end = end.parse_all().ok(),
            ReadLine::Other(_) => {}
        }
    }

    /// The epoch as a snapshot.
    ///
    /// # Panics
    /// If it cannot be written, which would be a defect of the writer.
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        let Ok(mut writer) = SnapshotWriter::start(&mut bytes, &self.header) else {
            panic!("the header cannot be written")
        };
        for reply in &self.replies {
            let body = raw(&reply.body);
            let line = ReplyLine { body: Some(&body), ..reply.line.clone() };
            writer.reply(&line).unwrap_or_else(|error| panic!("{error}"));
        }
        for event in &self.events {
            event.write(&mut writer);
        }
        for capture in &self.captures {
            writer.capture(capture).unwrap_or_else(|error| panic!("{error}"));
        }
        self.write_end(writer);
        bytes
    }

    fn write_end(&self, writer: SnapshotWriter<&mut Vec<u8>>) {
        let done = match &self.end {
            Some(end) => writer.finish(end.end, end.interrupted, end.remember.clone()),
            None => writer.finish(self.header.start, true, ExpectsLine::default()),
        };
        done.unwrap_or_else(|error| panic!("{error}"));
    }

    /// Keeps only the replies and captures that are wanted.
    pub fn retain(
        &mut self,
        reply: impl Fn(&Reply) -> bool,
        capture: impl Fn(&CaptureLine) -> bool,
    ) {
        self.replies.retain(|line| reply(line));
        self.captures.retain(|line| capture(line));
    }

    /// Removes an endpoint as if it had never been asked.
    pub fn drop_endpoint(&mut self, endpoint: &Endpoint) {
        self.retain(|r| r.line.endpoint != *endpoint, |c| c.endpoint != *endpoint);
        self.events.retain(|_| *endpoint != Endpoint::EVENTS);
        self.header.asked.endpoints.retain(|asked| asked != endpoint);
    }

    /// Replaces a text everywhere: ids, names, accounts.
    ///
    /// # Panics
    /// If the result is not a valid epoch.
    pub fn replace(&mut self, from: &str, to: &str) {
        fn replace_in<T: serde_like::Line>(line: &T, from: &str, to: &str) -> T {
            T::from_text(&line.to_text().replace(from, to))
        }
        self.header = replace_in(&self.header, from, to);
        self.end = self.end.as_ref().map(|end| replace_in(end, from, to));
        for capture in &mut self.captures {
            *capture = replace_in(capture, from, to);
        }
        for reply in &mut self.replies {
            let text = serde_json::to_string(&reply.line).unwrap_or_default().replace(from, to);
            let line: ReplyLine<'_> =
                serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}"));
            reply.line = owned(&line);
            reply.body = value(&reply.body.to_string().replace(from, to));
        }
        for event in &mut self.events {
            event.subject = event.subject.replace(from, to);
            event.body = value(&event.body.to_string().replace(from, to));
        }
    }
}

impl Event {
    fn of(line: &EventLine<'_>) -> Self {
        Self {
            arrival: line.arrival,
            subject: line.subject.clone(),
            account: line.account.clone(),
            scrubbed: line.scrubbed.clone(),
            body: line.body.map_or(Value::Null, |raw| value(raw.get())),
        }
    }

    fn write(&self, writer: &mut SnapshotWriter<&mut Vec<u8>>) {
        let body = raw(&self.body);
        let line = EventLine {
            arrival: self.arrival,
            subject: self.subject.clone(),
            account: self.account.clone(),
            scrubbed: self.scrubbed.clone(),
            body: Some(&body),
            body_base64: None,
        };
        writer.event(&line).unwrap_or_else(|error| panic!("{error}"));
    }
}

/// Lines that can be converted to text and back.
mod serde_like {
    use nats_hindsight_snapshot::lines::{CaptureLine, EndLine, EpochLine};

    pub(super) trait Line: Sized {
        fn to_text(&self) -> String;
        fn from_text(text: &str) -> Self;
    }

    macro_rules! line {
        ($($of:ty),*) => {$(
            impl Line for $of {
                fn to_text(&self) -> String {
                    serde_json::to_string(self).unwrap_or_else(|error| panic!("{error}"))
                }
                fn from_text(text: &str) -> Self {
                    serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}"))
                }
            }
        )*};
    }
    line!(CaptureLine, EndLine, EpochLine);
}

fn body(reply: &format::Reply<'_>) -> Value {
    let text = reply.body.map(|body| body.text().unwrap_or("no JSON"));
    text.map_or(Value::Null, value)
}

fn raw(body: &Value) -> Box<RawValue> {
    RawValue::from_string(body.to_string()).unwrap_or_else(|error| panic!("{error}"))
}

fn value(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}"))
}

/// A copy of a reply line without its body.
fn owned(line: &ReplyLine<'_>) -> ReplyLine<'static> {
    ReplyLine {
        endpoint: line.endpoint.clone(),
        subject: line.subject.clone(),
        source: line.source.clone(),
        account: line.account.clone(),
        arrival_us: line.arrival_us,
        rtt_us: line.rtt_us,
        page: line.page,
        filter: line.filter.clone(),
        scrubbed: line.scrubbed.clone(),
        body: None,
        body_base64: line.body_base64.clone(),
    }
}
