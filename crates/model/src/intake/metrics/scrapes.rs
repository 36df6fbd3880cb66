//! Groups samples by target and time, and keeps only what decides which server answered.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_bundle::metrics::{NO_TIME, Shortfall, Summary};
use smol_str::SmolStr;

use super::catalogue::{Signal, Unit, path};
use super::labels::Target;
use super::series::{FileSeries, Series, TargetSeries};
use crate::rows::TableKind;

/// Most scrapes of single servers in all files together.
pub(in crate::intake) const MAX_SCRAPES: usize = 2_000_000;

/// One scrape of one target.
#[derive(Clone, Debug, Default)]
pub(super) struct Scrape {
    pub(super) target: Arc<Target>,
    pub(super) time: i64,
    /// The files that hold its samples.
    pub(super) slices: Vec<usize>,
    /// Whether one of those is incomplete, so that a missing series proves nothing.
    pub(super) is_partial: bool,
    pub(super) is_stepped: bool,
    pub(super) up: Option<bool>,
    /// The bits of `scrape_duration_seconds`.
    pub(super) duration: Option<u64>,
    /// The number of servers that the surveyor waited for.
    pub(super) expected: Option<i64>,
    /// Sorted by label.
    pub(super) servers: Vec<ServerScrape>,
}

/// The process that a scrape shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Identity {
    pub(super) id: Option<SmolStr>,
    pub(super) name: Option<SmolStr>,
    pub(super) cluster: Option<SmolStr>,
    pub(super) version: Option<SmolStr>,
    pub(super) site: Option<SmolStr>,
    /// Milliseconds since 1970.
    pub(super) start: Option<i64>,
}

impl Identity {
    /// Adds what only another scrape of the same process has.
    pub(super) fn complete(&mut self, other: &Self) {
        fill(&mut self.id, other.id.as_ref());
        fill(&mut self.name, other.name.as_ref());
        fill(&mut self.cluster, other.cluster.as_ref());
        fill(&mut self.version, other.version.as_ref());
        fill(&mut self.site, other.site.as_ref());
        self.start = self.start.or(other.start);
    }
}

fn fill<T: Clone>(own: &mut Option<T>, other: Option<&T>) {
    if own.is_none() {
        *own = other.cloned();
    }
}

/// What one scrape has of one server.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each stands for another family of metrics")]
pub(super) struct ServerScrape {
    /// Its label `server_id`.
    pub(super) label: SmolStr,
    pub(super) is_from_surveyor: bool,
    pub(super) identity: Identity,
    pub(super) meta_leader: Option<SmolStr>,
    pub(super) remotes: Option<i64>,
    pub(super) received: Option<i64>,
    pub(super) requests: Option<i64>,
    /// Changes if any value changes.
    pub(super) checksum: u64,
    /// Whether it has series of the server itself, and not only of streams and consumers.
    pub(super) has_server: bool,
    /// Whether it has a series that exists whenever the server answers, and only then.
    pub(super) has_answer: bool,
    pub(super) has_jetstream: bool,
    pub(super) has_routes: bool,
    pub(super) has_health: bool,
    pub(super) is_unreachable: bool,
}

impl ServerScrape {
    /// Notes the labels of a series.
    fn describe(&mut self, series: &Series) {
        let (labels, identity) = (&series.labels, &mut self.identity);
        self.is_from_surveyor = labels.is_from_surveyor;
        fill(
            &mut identity.id,
            Some(&self.label).filter(|id| labels.is_from_surveyor && id.starts_with('N')),
        );
        fill(&mut identity.name, labels.server.as_ref());
        fill(&mut identity.cluster, labels.cluster.as_ref());
        fill(&mut identity.site, labels.site.as_ref());
        fill(&mut self.meta_leader, labels.meta_leader.name());
        self.has_server |= labels.key.account.is_empty();
        self.has_answer |= series.metric.signal == Some(Signal::Answer);
        self.has_jetstream |=
            labels.key.table >= TableKind::JetStream && !series.metric.can_freeze();
    }

    fn measure(&mut self, series: &Series, value: f64) {
        if series.metric.signal == Some(Signal::Requests) {
            self.requests = Some(whole(value));
        }
        let Some(field) = series.field else { return };
        let text = || Some(series.text.clone()).filter(|text| !text.is_empty());
        match (field.path, field.unit) {
            (path::ID, _) => self.identity.id = text(),
            (path::NAME, _) => self.identity.name = text(),
            (path::VERSION, _) => self.identity.version = text(),
            (path::CLUSTER, _) => self.identity.cluster = text(),
            (path::START, Unit::Time(unit)) => {
                self.identity.start = Some(whole(value * unit as f64 / 1e6));
            }
            (path::REMOTES, _) => self.remotes = Some(whole(value)),
            (path::RECEIVED, _) => self.received = Some(whole(value)),
            (path::ROUTES, _) => self.has_routes = true,
            (path::STATUS, _) => {
                self.is_unreachable = series.text == "unreachable";
                self.has_health = !self.is_unreachable;
            }
            _ => {}
        }
    }

    fn merge(&mut self, other: &Self) {
        self.identity.complete(&other.identity);
        fill(&mut self.meta_leader, other.meta_leader.as_ref());
        self.remotes = self.remotes.or(other.remotes);
        self.received = self.received.or(other.received);
        self.requests = self.requests.or(other.requests);
        // Slices that overlap have the same samples.
        if self.checksum != other.checksum {
            self.checksum = self.checksum.wrapping_add(other.checksum);
        }
        self.has_server |= other.has_server;
        self.has_answer |= other.has_answer;
        self.has_jetstream |= other.has_jetstream;
        self.has_routes |= other.has_routes;
        self.has_health |= other.has_health;
        self.is_unreachable |= other.is_unreachable;
    }
}

impl Scrape {
    /// Adds what another file has of the same scrape.
    pub(super) fn merge(&mut self, other: &mut Self) {
        self.slices.append(&mut other.slices);
        self.is_partial |= other.is_partial;
        self.is_stepped |= other.is_stepped;
        self.up = self.up.or(other.up);
        self.duration = self.duration.or(other.duration);
        self.expected = self.expected.or(other.expected);
        for server in other.servers.drain(..) {
            match self.servers.binary_search_by(|known| known.label.cmp(&server.label)) {
                Ok(at) => self.servers[at].merge(&server),
                Err(at) => self.servers.insert(at, server),
            }
        }
    }

    /// Whether `query_range` only looked back to the scrape before. Some stores round durations, so the values must repeat too.
    pub(super) fn repeats(&self, before: &Self) -> bool {
        let checksum = |server: &ServerScrape| server.checksum;
        self.is_stepped
            && (self.up, self.duration) == (before.up, before.duration)
            && self.servers.iter().map(checksum).eq(before.servers.iter().map(checksum))
    }
}

#[expect(clippy::cast_possible_truncation, reason = "it saturates")]
pub(super) fn whole(value: f64) -> i64 {
    value.round() as i64
}

/// The scrapes in a file, by target and time.
pub(super) fn of(file: &FileSeries, summary: &mut Summary) -> Vec<Scrape> {
    let (mut all, mut left) = (Vec::new(), MAX_SCRAPES);
    for target in file.targets() {
        let Some(scrapes) = of_target(target, &mut left) else {
            summary.shortfall = Some(Shortfall::Limit);
            break;
        };
        all.extend(scrapes);
    }
    all
}

/// The times at which any of some series has a sample.
fn times<'a>(all: impl Iterator<Item = &'a Series>) -> Vec<i64> {
    let lists: BTreeMap<*const i64, &[i64]> =
        all.map(|series| (series.times.as_ptr(), &*series.times)).collect();
    let mut times: Vec<i64> = lists.into_values().flatten().copied().collect();
    times.sort_unstable();
    times.dedup();
    times
}

/// The samples of a series, each with the position of its time in a list that has all of them.
fn positions<'a>(series: &'a Series, times: &'a [i64]) -> impl Iterator<Item = (usize, f64)> {
    let is_whole = series.times.len() == times.len();
    series.times.iter().enumerate().map(move |(at, time)| {
        (if is_whole { at } else { times.partition_point(|other| other < time) }, series.value(at))
    })
}

fn of_target(target: &TargetSeries, left: &mut usize) -> Option<Vec<Scrape>> {
    let all_times = times(target.own.iter().chain(target.servers.values().flatten()));
    let after_target = left.checked_sub(all_times.len())?;
    let new = |time: &i64| Scrape {
        target: Arc::clone(&target.target),
        time: *time,
        ..Scrape::default()
    };
    let mut scrapes: Vec<Scrape> = all_times.iter().map(new).collect();
    for series in &target.own {
        for (at, value) in positions(series, &all_times) {
            match series.metric.signal {
                Some(Signal::Up) => scrapes[at].up = Some(value > 0.0),
                Some(Signal::Duration) => scrapes[at].duration = Some(value.to_bits()),
                Some(Signal::Expected) => scrapes[at].expected = Some(whole(value)),
                _ => {}
            }
        }
    }
    for (label, series) in &target.servers {
        let own_times = times(series.iter());
        *left = left.checked_sub(own_times.len())?;
        for (time, server) in own_times.iter().zip(of_server(label, series, &own_times)) {
            let servers = &mut scrapes[all_times.partition_point(|other| other < time)].servers;
            // Nearly every target has one server, and a list would make room for four.
            servers.reserve_exact(usize::from(servers.is_empty()));
            servers.push(server);
        }
    }
    *left = after_target.min(*left);
    Some(scrapes)
}

fn of_server(label: &SmolStr, all: &[Series], times: &[i64]) -> Vec<ServerScrape> {
    let mut scrapes =
        vec![ServerScrape { label: label.clone(), ..ServerScrape::default() }; times.len()];
    for series in all {
        let is_of_server = series.labels.key.account.is_empty();
        for (at, value) in positions(series, times) {
            let scrape = &mut scrapes[at];
            scrape.checksum = scrape.checksum.wrapping_add(scrambled(value));
            if is_of_server || !scrape.has_jetstream {
                scrape.describe(series);
            }
            if is_of_server {
                scrape.measure(series, value);
            }
        }
    }
    scrapes
}

/// Keeps one value that rises from cancelling another that falls.
fn scrambled(value: f64) -> u64 {
    const ODD: u64 = 0x9e37_79b9_7f4a_7c15;
    let bits = (!value.to_bits()).swap_bytes().wrapping_mul(ODD);
    (bits ^ (bits >> 32)).wrapping_mul(ODD)
}

/// Whether the scrapes of a file are the steps of `query_range`. Prometheus spreads real scrapes over the interval.
pub(super) fn are_stepped(scrapes: &[Scrape]) -> bool {
    let Some(first) = scrapes.first().filter(|scrape| scrape.time != NO_TIME) else { return false };
    let of_one_target = scrapes.windows(2).filter(|two| two[0].target == two[1].target);
    let step = of_one_target.map(|two| two[1].time - two[0].time).min().unwrap_or(i64::MAX).max(1);
    let has_several = scrapes.last().is_some_and(|last| last.target != first.target);
    // The scrapes of a single target are on a grid, too, but no two of them take exactly as long.
    let has_repeats = scrapes
        .windows(2)
        .any(|two| two[0].duration.is_some() && two[0].duration == two[1].duration);
    (has_several || has_repeats || first.time % 1000 == 0)
        && scrapes.iter().all(|scrape| (scrape.time - first.time) % step == 0)
}
