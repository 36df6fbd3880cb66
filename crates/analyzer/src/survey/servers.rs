//! What each server answered in one epoch, and how far its clock is off.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::epoch::{Epoch, Sighting};
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_snapshot::lines::Status;
use schemars::JsonSchema;
use serde::Serialize;

/// A server in one epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ServerSurvey {
    /// Its name; empty if no reply has it.
    pub name: String,
    /// Its cluster; empty if it is in none.
    pub cluster: String,
    /// Its version; empty if no reply has it.
    pub version: String,
    /// Its clock; null if no reply shows it.
    pub clock: Option<ClockSurvey>,
    /// How the requests to it went, by endpoint: `ok`, or the alphabetically first of the other
    /// outcomes.
    pub answers: BTreeMap<String, String>,
}

/// How far a server's clock is ahead of the collector's, according to the reply that shows it best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ClockSurvey {
    /// Microseconds; negative where it is behind.
    pub offset_us: i64,
    /// The true offset differs from it by no more than this many microseconds, half the round trip.
    pub uncertainty_us: i64,
}

type Servers = BTreeMap<String, ServerSurvey>;

/// The servers that answered, and those that were asked and did not.
pub(super) fn servers(epoch: &Epoch, interrupted: bool) -> (Servers, Servers) {
    let mut servers = answering(epoch);
    let asked: BTreeSet<&str> =
        epoch.sightings.iter().map(|sighting| sighting.endpoint.as_str()).collect();
    let missing = if interrupted { "interrupted" } else { "no_reply" };
    for survey in servers.values_mut() {
        for endpoint in &asked {
            // All servers are asked for the same endpoints.
            survey.answers.entry((*endpoint).to_owned()).or_insert_with(|| missing.to_owned());
        }
    }
    let ids: BTreeMap<&str, &str> = epoch
        .sightings
        .iter()
        .filter_map(|sighting| Some((sighting.url.as_deref()?, sighting.server.id.as_str())))
        .into_map();
    let mut silent = Servers::new();
    for capture in &epoch.captures {
        let Some(target) = capture.target.as_deref().filter(|_| !is_service(capture)) else {
            continue;
        };
        let id = ids.get(target).copied().unwrap_or(target);
        let survey = match servers.get_mut(id) {
            Some(survey) => survey,
            None if capture.cause().is_some() => continue,
            None => silent.entry(id.to_owned()).or_default(),
        };
        add_outcome(survey, capture.endpoint.as_str(), &capture.status);
    }
    // A server that has gone is not a gap in the coverage, and one that was not asked is not silent.
    let harmless = [Status::NoResponders, Status::Skipped];
    silent.retain(|_, survey| {
        survey.answers.values().any(|status| harmless.iter().all(|other| status != other.as_str()))
    });
    for (id, survey) in &mut silent {
        add_name(epoch, id, survey);
    }
    (servers, silent)
}

fn is_service(capture: &nats_hindsight_snapshot::lines::CaptureLine) -> bool {
    capture.service.is_some() || capture.endpoint.as_str().starts_with("SRV_")
}

fn answering(epoch: &Epoch) -> Servers {
    let start_us = epoch.header.start.as_microsecond();
    let mut servers = Servers::new();
    for sighting in &epoch.sightings {
        let server = servers.entry(sighting.server.id.to_string()).or_default();
        let fill = |field: &mut String, value: Option<&str>| {
            if let (true, Some(value)) = (field.is_empty(), value) {
                value.clone_into(field);
            }
        };
        fill(&mut server.name, sighting.server.name.as_deref());
        fill(&mut server.cluster, sighting.server.cluster.as_deref());
        fill(&mut server.version, sighting.server.version.as_deref());
        server.answers.insert(sighting.endpoint.to_string(), Status::Ok.as_str().to_owned());
        let clock = clock(start_us, sighting);
        let is_better = |best: &ClockSurvey| {
            clock.is_some_and(|clock| clock.uncertainty_us < best.uncertainty_us)
        };
        if server.clock.as_ref().is_none_or(is_better) {
            server.clock = clock.or(server.clock);
        }
    }
    servers
}

/// The server read its clock at some time between the request and the arrival of the reply.
fn clock(start_us: i64, sighting: &Sighting) -> Option<ClockSurvey> {
    let now_us = sighting.server.now?.as_microsecond();
    let arrived_us = start_us.checked_add(i64::try_from(sighting.arrival_us).ok()?)?;
    let half_us = i64::try_from(sighting.rtt_us? / 2).ok()?;
    let offset_us = now_us.checked_sub(arrived_us.checked_sub(half_us)?)?;
    Some(ClockSurvey { offset_us, uncertainty_us: half_us })
}

/// Notes the outcome of a request to this server alone. A failure counts more than a success: it may
/// be one missing page of several.
fn add_outcome(survey: &mut ServerSurvey, endpoint: &str, status: &Status) {
    let replaces = match survey.answers.get(endpoint).map(String::as_str) {
        None | Some("no_reply" | "interrupted") => true,
        Some("ok") => *status != Status::Ok,
        Some(known) => *status != Status::Ok && status.as_str() < known,
    };
    if replaces {
        survey.answers.insert(endpoint.to_owned(), status.as_str().to_owned());
    }
}

/// Takes the name of a silent server from the header or from its peers.
fn add_name(epoch: &Epoch, id: &str, survey: &mut ServerSurvey) {
    if let Some(server) = epoch.header.expects.server(id) {
        server.name.as_str().clone_into(&mut survey.name);
        server.cluster.as_deref().unwrap_or_default().clone_into(&mut survey.cluster);
    }
    let peer = epoch.routez.iter().flat_map(|record| &record.peers).find(|peer| peer.id == id);
    if let Some(peer) = peer.filter(|_| survey.name.is_empty()) {
        peer.name.as_str().clone_into(&mut survey.name);
    }
}
