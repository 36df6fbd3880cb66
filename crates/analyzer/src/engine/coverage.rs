//! Which requests were made, endpoint by endpoint, and how they went.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::epoch::Epoch;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};

use crate::report::{CoverageGap, CoverageRow, runs};

/// Most targets listed in one gap.
const MAX_TARGETS: usize = 20;

/// Status of a request that was planned, but that the recording says nothing about.
const UNRECORDED: &str = "unrecorded";

/// Number of requests by endpoint, status and target.
type Counts = BTreeMap<(Endpoint, Status, String), u64>;

/// How the requests of one epoch went.
pub(super) struct Requests(Counts);

impl Requests {
    /// Endpoints that were read have a line for each request, the others only totals.
    pub(super) fn of(epoch: &Epoch, was_read: &dyn Fn(&Endpoint) -> bool) -> Self {
        // Most epochs have no request to a single server, so they need no names.
        let names = LazyCell::new(|| server_names(epoch));
        let accounts = accounts(epoch);
        let show = |target: Option<&str>| -> String {
            target.map_or("", |id| names.get(id).copied().unwrap_or(id)).to_owned()
        };
        let mut counts = Counts::new();
        for capture in &epoch.captures {
            let account = || accounts.get(capture.account.as_deref()?).copied();
            let target = match (&capture.service, &capture.target) {
                (Some(service), _) => service.clone(),
                (None, Some(target)) => show(Some(target)),
                (None, None) => account().unwrap_or_default().to_owned(),
            };
            let key = (capture.endpoint.clone(), status(epoch, capture), target);
            *counts.entry(key).or_default() += 1;
        }
        for outcome in epoch.end.iter().flat_map(|end| &end.outcomes) {
            if !was_read(&outcome.endpoint) {
                let target = show(outcome.target.as_deref());
                let key = (outcome.endpoint.clone(), outcome.status.clone(), target);
                // The file may state any number.
                let sum = counts.entry(key).or_default();
                *sum = sum.saturating_add(outcome.count);
            }
        }
        let plan = Plan { epoch, was_read, accounts: &accounts };
        for (endpoint, target) in plan.missing(&counts) {
            let status = Status::Other(UNRECORDED.to_owned());
            counts.insert((endpoint, status, show(target.as_deref())), 1);
        }
        Self(counts)
    }
}

/// How a request went. A broadcast without an answer is complete if no answer was expected.
fn status(epoch: &Epoch, capture: &CaptureLine) -> Status {
    let is_broadcast = capture.service.is_none() && capture.target.is_none();
    let is_complete = capture.status == Status::NoResponders
        && is_broadcast
        && capture.expected.unwrap_or(0) == 0
        && !expects_instances(epoch, capture);
    if is_complete { Status::Ok } else { capture.status.clone() }
}

/// Whether the header names service instances that should have answered a broadcast to an account.
fn expects_instances(epoch: &Epoch, capture: &CaptureLine) -> bool {
    let is_asked = |account: &str| capture.account.as_deref() == Some(account);
    let services = &epoch.header.expects.services;
    Endpoint::VERBS.contains(&capture.endpoint)
        && services
            .iter()
            .any(|service| is_asked(&service.account) && !service.instances.is_empty())
}

/// The requests that the collector planned, according to the header.
struct Plan<'a> {
    epoch: &'a Epoch,
    was_read: &'a dyn Fn(&Endpoint) -> bool,
    /// Accounts in which services were to be asked, with the name to show.
    accounts: &'a BTreeMap<&'a str, &'a str>,
}

impl Plan<'_> {
    /// Planned requests without an answer or a line that says how they went, with their targets.
    fn missing(&self, counts: &Counts) -> Vec<(Endpoint, Option<String>)> {
        let planned = &self.epoch.header.asked.endpoints;
        let (recorded, unrecorded): (Vec<&Endpoint>, Vec<&Endpoint>) =
            planned.iter().partition(|endpoint| self.is_recorded(endpoint, counts));
        let mut missing = Vec::new();
        // Monitoring ports do not have every endpoint.
        if self.epoch.header.connections.iter().any(|connection| connection.kind != "http") {
            missing.extend(unrecorded.into_iter().flat_map(|endpoint| self.targets(endpoint)));
        }
        let lists_targets =
            |endpoint: &Endpoint| recorded.contains(&endpoint) && (self.was_read)(endpoint);
        if lists_targets(&Endpoint::STATSZ) {
            let servers = self.epoch.unasked_servers().into_iter();
            missing.extend(servers.map(|id| (Endpoint::STATSZ, Some(id.to_owned()))));
        }
        if lists_targets(&Endpoint::SRV_PING) {
            let captures = self.epoch.captures.iter();
            let asked: BTreeSet<&str> =
                captures.filter_map(|capture| capture.account.as_deref()).collect();
            let lost = self.accounts.iter().filter(|(id, _)| !asked.contains(*id));
            missing.extend(lost.map(|(_, name)| (Endpoint::SRV_PING, Some((*name).to_owned()))));
        }
        missing
    }

    /// Most endpoints are in the counts, so the replies are rarely searched.
    fn is_recorded(&self, endpoint: &Endpoint, counts: &Counts) -> bool {
        counts.keys().any(|(counted, _, _)| counted == endpoint)
            || self.epoch.sightings.iter().any(|sighting| sighting.endpoint == *endpoint)
            || self.epoch.services.iter().any(|record| record.endpoint == *endpoint)
    }

    /// The requests to an endpoint: one for each account, or one broadcast to all servers.
    fn targets(&self, endpoint: &Endpoint) -> Vec<(Endpoint, Option<String>)> {
        if Endpoint::VERBS.contains(endpoint) {
            let names = self.accounts.values();
            names.map(|name| (endpoint.clone(), Some((*name).to_owned()))).collect()
        } else {
            vec![(endpoint.clone(), None)]
        }
    }
}

/// Accounts in which services were to be asked, with the name to show.
fn accounts(epoch: &Epoch) -> BTreeMap<&str, &str> {
    let connections = epoch
        .header
        .connections
        .iter()
        .filter(|connection| connection.kind == "account" && connection.state == "connected");
    connections
        .filter_map(|connection| {
            let id = connection.account.as_deref()?;
            Some((id, connection.account_name.as_deref().unwrap_or(id)))
        })
        .into_map()
}

/// Names of servers by id, from the header, their peers and their own replies.
pub(super) fn server_names(epoch: &Epoch) -> BTreeMap<&str, &str> {
    let expected = epoch.header.expects.servers.iter();
    let peers = epoch.routez.iter().flat_map(|record| &record.peers);
    expected
        .map(|server| (server.id.as_str(), server.name.as_str()))
        .chain(peers.map(|peer| (peer.id.as_str(), peer.name.as_str())))
        .chain(epoch.sightings.iter().filter_map(|sighting| {
            Some((sighting.server.id.as_str(), sighting.server.name.as_deref()?))
        }))
        .filter(|(_, name)| !name.is_empty())
        .into_map()
}

/// How the requests of all epochs went.
#[derive(Default)]
pub(super) struct Coverage {
    endpoints: BTreeMap<Endpoint, Row>,
}

#[derive(Default)]
struct Row {
    asked: u64,
    ok: u64,
    gaps: BTreeMap<Status, Gap>,
}

#[derive(Default)]
struct Gap {
    count: u64,
    epochs: BTreeSet<usize>,
    targets: BTreeSet<String>,
}

impl Coverage {
    pub(super) fn add(&mut self, epoch: usize, requests: &Requests) {
        for ((endpoint, status, target), count) in &requests.0 {
            let row = self.endpoints.entry(endpoint.clone()).or_default();
            row.asked = row.asked.saturating_add(*count);
            if *status == Status::Ok {
                row.ok = row.ok.saturating_add(*count);
                continue;
            }
            let gap = row.gaps.entry(status.clone()).or_default();
            gap.count = gap.count.saturating_add(*count);
            gap.epochs.insert(epoch);
            if !target.is_empty() {
                gap.targets.insert(target.clone());
            }
        }
    }

    pub(super) fn rows(self) -> Vec<CoverageRow> {
        self.endpoints
            .into_iter()
            .map(|(endpoint, row)| CoverageRow {
                endpoint: endpoint.to_string(),
                asked: row.asked,
                ok: row.ok,
                gaps: row.gaps.into_iter().map(|(status, gap)| gap.into_report(&status)).collect(),
            })
            .collect()
    }
}

impl Gap {
    fn into_report(self, status: &Status) -> CoverageGap {
        CoverageGap {
            status: status.to_string(),
            count: self.count,
            epochs: runs(&self.epochs),
            targets: self.targets.into_iter().take(MAX_TARGETS).collect(),
        }
    }
}
