//! The survey of one epoch.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::decode;
use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::intake::{EpochIndex, Problem};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Cause};
use schemars::JsonSchema;
use serde::Serialize;

use super::leaked;
use super::servers::{ServerSurvey, servers};
use super::streams::{StreamsSurvey, streams};
use crate::engine::{noted_causes, unknown_lines};
use crate::report::rfc3339;

/// One epoch.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are fields of the JSON output")]
pub struct EpochSurvey {
    /// Position in the recording, from 0.
    pub index: usize,
    /// UUID.
    pub uuid: String,
    /// Label of the system as it was recorded.
    pub system: String,
    /// Start; `1970-01-01T00:00:00.000Z` if `time_unknown` is true.
    pub time: String,
    /// Whether no document of the epoch says when it was made.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub time_unknown: bool,
    /// Release of the collector, or of the tool that made the archive.
    pub collector: String,
    /// Version of the snapshot format, or the name of another format.
    pub format: String,
    /// Whether no frame is missing or damaged.
    pub whole: bool,
    /// Whether every request got all expected answers.
    pub complete: bool,
    /// Whether the collector was stopped before the end of the epoch.
    pub interrupted: bool,
    /// Number of frames; for an archive or saved replies, of pages.
    pub frames: usize,
    /// Number of pages of an archive or of saved replies; null for a snapshot, which has frames.
    pub pages: Option<usize>,
    /// Bytes as stored.
    pub stored: u64,
    /// Servers that answered at least one request, by id.
    pub servers: BTreeMap<String, ServerSurvey>,
    /// Servers that were asked and answered nothing, by id or URL.
    pub silent: BTreeMap<String, ServerSurvey>,
    /// Number of service instances that answered.
    pub instances: usize,
    /// Streams; null if no server was asked for them.
    pub streams: Option<StreamsSurvey>,
    /// Number of requests by endpoint and outcome.
    pub requests: BTreeMap<String, BTreeMap<String, u64>>,
    /// Endpoints of which only what concerns services was asked for.
    #[serde(skip)]
    pub(super) of_services: BTreeSet<Endpoint>,
    /// Endpoints with a gap that no server is to blame for, and its cause.
    #[serde(skip)]
    pub(super) causes: BTreeSet<(Endpoint, Cause)>,
    /// Whether servers were asked, over the system account or over HTTP.
    #[serde(skip)]
    pub(super) asked_servers: bool,
    /// Whether it is made of saved replies and output of the `nats` tool.
    #[serde(skip)]
    pub(super) is_saved: bool,
}

/// Reads an epoch and surveys it.
pub(super) fn survey(index: usize, at: &EpochIndex) -> (EpochSurvey, Vec<Problem>) {
    let (epoch, mut problems) = decode::load(at, &|_| true, &decode::DecodeCache::default());
    problems.extend(at.problems.iter().cloned());
    problems.extend(unknown_parts(at, &epoch));
    problems.extend(leaked::problem(at, &epoch));
    let instances: BTreeSet<&str> =
        epoch.services.iter().map(|record| record.id.as_str()).collect();
    let interrupted = at.was_interrupted(&epoch);
    let (servers, silent) = servers(&epoch, interrupted);
    let streams = streams(at, &epoch).map(|(streams, doubts)| {
        problems.extend(doubts);
        streams
    });
    let (frames, stored) = at.extent();
    let survey = EpochSurvey {
        index,
        uuid: at.uuid.clone(),
        system: at.head.system.clone(),
        time: rfc3339(at.start()),
        time_unknown: at.is_time_unknown(),
        collector: at.head.collector.version.clone(),
        format: at.head.format.version.clone(),
        whole: epoch.whole,
        complete: epoch.whole && epoch.end.as_ref().is_some_and(|end| end.complete),
        interrupted,
        causes: epoch
            .captures
            .iter()
            .filter_map(|one| Some((one.endpoint.clone(), one.cause()?)))
            .collect(),
        frames,
        pages: at.is_archive().then_some(frames),
        stored,
        servers,
        silent,
        instances: instances.len(),
        streams,
        requests: requests(&epoch),
        of_services: of_services(&epoch),
        is_saved: at.is_saved(),
        asked_servers: epoch
            .header
            .connections
            .iter()
            .any(|connection| matches!(&*connection.kind, "system" | "http")),
    };
    (survey, problems)
}

/// Lines and endpoints that a newer collector recorded, and that this version does not know.
/// Also the notes on gaps that no server is to blame for.
fn unknown_parts(at: &EpochIndex, epoch: &Epoch) -> Vec<Problem> {
    let mut frames: BTreeMap<&Endpoint, usize> = BTreeMap::new();
    for frame in at.frames().iter().filter(|frame| !frame.endpoint.is_known()) {
        *frames.entry(&frame.endpoint).or_default() += 1;
    }
    let endpoints = frames.into_iter().map(|(endpoint, count)| {
        let text = format!(
            "{endpoint} is an endpoint that this version does not know; {count} frames were \
             skipped"
        );
        ("endpoint_unknown", text)
    });
    let problem = |(kind, text)| Problem { epoch: Some(at.uuid.clone()), kind, text, where_: None };
    unknown_lines(epoch).chain(endpoints).chain(noted_causes(epoch)).map(problem).collect()
}

/// Endpoints whose every request was restricted to a subject.
fn of_services(epoch: &Epoch) -> BTreeSet<Endpoint> {
    let is_whole = |capture: &CaptureLine| {
        capture.filter.as_ref().is_none_or(|filter| filter.subject.is_none())
    };
    let (whole, part): (Vec<&CaptureLine>, Vec<&CaptureLine>) =
        epoch.captures.iter().partition(|capture| is_whole(capture));
    let whole: BTreeSet<&Endpoint> = whole.into_iter().map(|capture| &capture.endpoint).collect();
    let part = part.into_iter().map(|capture| &capture.endpoint);
    part.filter(|endpoint| !whole.contains(endpoint)).cloned().collect()
}

fn requests(epoch: &Epoch) -> BTreeMap<String, BTreeMap<String, u64>> {
    let mut requests: BTreeMap<String, BTreeMap<String, u64>> = BTreeMap::new();
    for capture in &epoch.captures {
        let outcomes = requests.entry(capture.endpoint.to_string()).or_default();
        *outcomes.entry(capture.status.to_string()).or_default() += 1;
    }
    requests
}
