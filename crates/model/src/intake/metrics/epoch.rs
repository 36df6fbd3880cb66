//! One scrape interval as an epoch: the header, the requests and the replies that it would have as a snapshot.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_bundle::metrics::NO_TIME;
use nats_hindsight_snapshot::format::{Body, Line, Reply, UNTIMED};
use nats_hindsight_snapshot::lines::{
    CaptureLine, EndLine, EpochLine, ExpectedServer, ExpectsLine, RunLine, Status,
};
use nats_hindsight_snapshot::{Digest, Endpoint, Endpoints};

use super::cite::Citations;
use super::observations::{Observation, Server, Sign};
use super::replies::Samples;
use super::rounds::{Absent, Round};
use super::slice::{Loaded, Slices};
use crate::intake::archive::Recording;
use crate::intake::lines::{Decode, OnLine, ReadLine};
use crate::intake::{Problem, UNKNOWN_TIME};
use crate::systems::Process;

/// What reports show as the collector, and as the format.
const RECORDER: &str = "Prometheus metrics";

/// The endpoints whose rows metrics can supply.
static ENDPOINTS: [Endpoint; 4] =
    [Endpoint::VARZ, Endpoint::ROUTEZ, Endpoint::JSZ, Endpoint::HEALTHZ];

/// The rounds of one system.
#[derive(Debug)]
pub(super) struct History {
    label: String,
    pub(super) rounds: Vec<Round>,
    pub(super) slices: Arc<Slices>,
    pub(super) processes: Arc<[Process]>,
    endpoints: Endpoints,
}

impl History {
    pub(super) fn new(label: String, rounds: Vec<Round>, slices: &Arc<Slices>) -> Self {
        let observations = || rounds.iter().flat_map(|round| &round.observations);
        let mut processes = BTreeSet::new();
        for server in observations().map(|it| &it.server) {
            processes.insert(Process {
                id: server.id.clone(),
                seat: (server.cluster.clone().unwrap_or_default(), server.name.clone()),
                start: server.start.map(timestamp),
            });
        }
        let endpoints = observations().fold(Endpoints::default(), |all, it| all.or(it.endpoints));
        Self {
            label,
            rounds,
            slices: Arc::clone(slices),
            processes: processes.into_iter().collect(),
            endpoints,
        }
    }
}

pub(super) fn timestamp(milliseconds: i64) -> Timestamp {
    Timestamp::from_millisecond(milliseconds).unwrap_or(UNKNOWN_TIME)
}

/// One round of a history.
#[derive(Debug)]
pub(in crate::intake) struct MetricsEpoch {
    history: Arc<History>,
    at: usize,
    track: usize,
}

impl MetricsEpoch {
    pub(super) fn new(history: &Arc<History>, at: usize, track: usize) -> Self {
        Self { history: Arc::clone(history), at, track }
    }

    fn round(&self) -> &Round {
        &self.history.rounds[self.at]
    }

    fn before(&self) -> Option<&Round> {
        self.history.rounds.get(self.at.checked_sub(1)?)
    }

    pub(in crate::intake) fn is_time_unknown(&self) -> bool {
        self.round().start == NO_TIME
    }

    pub(in crate::intake) fn is_stepped(&self) -> bool {
        files(self.round()).any(|number| self.history.slices.all[number].is_stepped)
    }

    pub(in crate::intake) fn processes(&self) -> &Arc<[Process]> {
        &self.history.processes
    }

    pub(in crate::intake) fn input(&self) -> Option<&str> {
        Some(&self.history.slices.all[files(self.round()).min()?].input.name)
    }

    pub(in crate::intake) fn endpoints(&self) -> impl Iterator<Item = &'static Endpoint> {
        ENDPOINTS.iter().filter(|endpoint| self.history.endpoints.contains(endpoint))
    }

    pub(in crate::intake) fn servers(&self) -> usize {
        self.round().answered().count() + self.round().absent.len()
    }

    pub(in crate::intake) fn replies(&self) -> usize {
        let supplied = |it: &Arc<Observation>| {
            self.endpoints().filter(|endpoint| it.endpoints.contains(endpoint)).count()
        };
        self.round().answered().map(supplied).sum()
    }

    /// It depends on the samples, and not on how they are divided into files.
    pub(in crate::intake) fn digest(&self) -> String {
        let mut digest = Digest::default();
        digest.update(&self.history.label);
        for it in &self.round().observations {
            digest.update(format!("\n{} {} {}", it.server.id, it.time, it.checksum));
        }
        digest.finish()
    }

    /// The header without expected servers.
    pub(in crate::intake) fn head(&self) -> EpochLine {
        let mut head = Recording {
            recorder: RECORDER,
            version: String::new(),
            system: self.history.label.clone(),
            url: String::new(),
            start: timestamp(self.round().start),
            end: timestamp(self.round().end),
            interrupted: false,
            asked: self.endpoints().cloned().collect(),
            digest: self.digest(),
        }
        .header();
        if self.track > 0 {
            head.collector.id = format!("{RECORDER} ({})", self.track + 1);
        }
        // Nothing says whether a text was saved before or after another input.
        head.system_set = self.is_time_unknown();
        head.run =
            RunLine { id: self.history.label.clone(), sequence: self.at as u64, ticks_skipped: 0 };
        head
    }

    pub(in crate::intake) fn end(&self) -> EndLine {
        let round = self.round();
        // Streams that are missing for this reason were not deleted.
        let lacks_jsz = self.history.endpoints.contains(&Endpoint::JSZ)
            && round.answered().any(|it| !it.endpoints.contains(&Endpoint::JSZ));
        EndLine {
            end: timestamp(round.end),
            frames: 0,
            replies: self.replies() as u64,
            captures: (self.servers() * self.endpoints().count()) as u64,
            complete: round.absent.is_empty() && !round.is_partial() && !lacks_jsz,
            interrupted: false,
            outcomes: Vec::new(),
            remember: ExpectsLine::default(),
        }
    }

    fn expects(&self) -> ExpectsLine {
        let expected = |server: &Server, last_seen: Option<i64>| ExpectedServer {
            id: server.id.to_string(),
            name: server.name.to_string(),
            cluster: server.cluster.as_ref().map(ToString::to_string),
            version: server.version.as_ref().map(ToString::to_string),
            last_seen: last_seen.map(timestamp),
            by_account: false,
        };
        let round = self.round();
        let answered = round.answered().map(|it| expected(&it.server, Some(round.start)));
        let absent = round.absent.iter().map(|it| expected(&it.server, it.last_seen));
        ExpectsLine { servers: answered.chain(absent).collect(), ..ExpectsLine::default() }
    }

    fn load(&self) -> BTreeMap<usize, Loaded> {
        self.history.slices.load(self.before().into_iter().chain([self.round()]).flat_map(files))
    }

    pub(in crate::intake) fn citations(&self) -> Citations<'_> {
        Citations::new(self.round(), &self.history.slices, self.load())
    }
}

fn files(round: &Round) -> impl Iterator<Item = usize> {
    round.observations.iter().flat_map(|it| &it.slices).copied()
}

/// Reads the lines of one epoch.
pub(in crate::intake) struct MetricsReader<'a> {
    /// `None` once it is read.
    epoch: Option<&'a MetricsEpoch>,
    uuid: &'a str,
    wants_header: bool,
    wanted: Vec<&'static Endpoint>,
    pub(in crate::intake) problems: Vec<Problem>,
}

impl<'a> MetricsReader<'a> {
    pub(in crate::intake) fn new(
        epoch: &'a MetricsEpoch,
        uuid: &'a str,
        wanted: &dyn Fn(&Endpoint) -> bool,
    ) -> Self {
        Self {
            epoch: Some(epoch),
            uuid,
            wants_header: wanted(&Endpoint::EPOCH),
            wanted: epoch.endpoints().filter(|endpoint| wanted(endpoint)).collect(),
            problems: Vec::new(),
        }
    }

    pub(in crate::intake) fn next_lines<T>(
        &mut self,
        decode: &Decode<'_, T>,
        each: &mut OnLine<'_, T>,
    ) -> bool {
        let Some(epoch) = self.epoch.take() else { return false };
        self.read(epoch, &mut |line| match line {
            Line::Reply(reply) => {
                for value in decode(&[&reply]) {
                    each(ReadLine::Reply(&reply, value));
                }
            }
            other => each(ReadLine::Other(other)),
        });
        true
    }

    fn read(&mut self, epoch: &MetricsEpoch, each: &mut dyn FnMut(Line<'_>)) {
        if self.wants_header
            && let Ok(json) = serde_json::to_string(&epoch.head().with_expects(epoch.expects()))
            && let Ok(header) = serde_json::from_str(&json)
        {
            each(Line::Epoch(header));
        }
        if self.wanted.is_empty() {
            return;
        }
        let (round, files) = (epoch.round(), epoch.load());
        for (number, loaded) in &files {
            if let Err(error) = loaded {
                self.problems.push(
                    epoch.history.slices.all[*number].input.unreadable(error).of_epoch(self.uuid),
                );
                return;
            }
        }
        let samples = Samples::new(round, epoch.before(), &files);
        for endpoint in self.wanted.iter().copied() {
            for server in &samples.servers {
                let own = &server.observation.server;
                let Some(written) = samples.reply(server, endpoint) else {
                    each(capture(endpoint, own, Status::Skipped, Some("not in the metrics")));
                    continue;
                };
                each(Line::Reply(Reply {
                    endpoint: endpoint.clone(),
                    subject: Cow::Borrowed(""),
                    source: Some(Cow::Borrowed(&own.id)),
                    account: None,
                    arrival_us: 0,
                    rtt_us: UNTIMED,
                    body: Some(Body::new(&written.body)),
                    extra: None,
                }));
                if written.is_partial {
                    each(capture(
                        endpoint,
                        own,
                        Status::Partial,
                        Some("the metrics may not have all streams"),
                    ));
                } else {
                    each(capture(endpoint, own, Status::Ok, None));
                }
            }
            for absent in &round.absent {
                let status = if absent.is_silent { Status::Timeout } else { Status::Skipped };
                each(capture(endpoint, &absent.server, status, Some(why_absent(round, absent))));
            }
        }
    }
}

fn capture(
    endpoint: &Endpoint,
    server: &Server,
    status: Status,
    note: Option<&str>,
) -> Line<'static> {
    Line::Capture(Box::new(CaptureLine {
        endpoint: endpoint.clone(),
        target: Some(server.id.to_string()),
        expected: Some(1),
        received: u64::from(matches!(status, Status::Ok | Status::Partial)),
        status,
        note: note.map(str::to_owned),
        ..CaptureLine::default()
    }))
}

pub(super) fn why_absent(round: &Round, absent: &Absent) -> &'static str {
    let got_no_reply =
        round.of_seat(&absent.server.seat()).is_some_and(|it| it.sign == Sign::NoReply);
    match (got_no_reply, absent.is_silent) {
        (true, true) => "the exporter got no reply, so its values are frozen or missing",
        (true, false) => "the exporter got no reply, but the peers still count the server",
        (false, true) if absent.server.is_from_surveyor => "the surveyor got no reply",
        (false, true) => {
            "the scrape failed or is missing, and the peers no longer count the server"
        }
        (false, false) => "the scrape failed or is missing",
    }
}
