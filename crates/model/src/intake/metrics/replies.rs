//! Writes the samples of one round in the shape of replies, for the decoder. They exist only while the epoch is read.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_bundle::metrics::NO_TIME;
use nats_hindsight_snapshot::Endpoint;

use super::catalogue::{Unit, path};
use super::epoch::timestamp;
use super::groups::{Groups, follows};
use super::labels::{Leader, RowLabels};
use super::observations::Observation;
use super::rounds::Round;
use super::scrapes::whole;
use super::series::{Reading, readings};
use super::shape::{RowWriter, Value};
use super::slice::Loaded;
use crate::intake::archive::{Sender, wrap_saved};
use crate::order::Order as _;
use crate::rows::TableKind;

/// The samples of one server in one scrape.
pub(super) struct ServerSamples<'a> {
    pub(super) observation: &'a Observation,
    /// In the order of their rows.
    pub(super) readings: Vec<Reading<'a>>,
    /// Those of its target, such as the surveyor's totals of accounts.
    pub(super) shared: Vec<Reading<'a>>,
    domain: Option<&'a str>,
}

impl<'a> ServerSamples<'a> {
    pub(super) fn of(observation: &'a Observation, files: &'a BTreeMap<usize, Loaded>) -> Self {
        let server = &observation.server;
        let mut all = Self { observation, readings: Vec::new(), shared: Vec::new(), domain: None };
        let files = observation.slices.iter().filter_map(|number| files.get(number)?.as_ref().ok());
        for target in files.filter_map(|file| file.of(&server.target)) {
            let own = target.servers.get(&server.label).map_or(&[][..], Vec::as_slice);
            all.readings.extend(readings(own, observation.time));
            all.shared.extend(readings(&target.own, observation.time));
        }
        if observation.slices.len() > 1 {
            for list in [&mut all.readings, &mut all.shared] {
                list.order_by(|a, b| a.series.labels.key.cmp(&b.series.labels.key));
            }
        }
        all.domain = match find(all.of_server(), TableKind::JetStream, path::DOMAIN) {
            Some(reading) => Some(reading.series.text.as_str()),
            None => all.jetstream_labels().map(|labels| labels.domain.as_str()),
        };
        all
    }

    pub(super) const fn domain(&self) -> Option<&'a str> {
        self.domain
    }

    /// The readings that belong to no account.
    fn of_server(&self) -> &[Reading<'a>] {
        &self.readings
            [..self.readings.partition_point(|it| it.series.labels.key.account.is_empty())]
    }

    /// The newest labels that the exporter puts on everything from JSZ.
    fn jetstream_labels(&self) -> Option<&'a RowLabels> {
        let candidates = self.of_server().iter().rev().chain(self.readings.last());
        candidates
            .map(|it| &*it.series.labels)
            .find(|labels| !labels.is_from_surveyor && labels.server.is_some())
    }

    fn now(&self) -> Value<'a> {
        match self.observation.time {
            NO_TIME => Value::NotSupplied,
            time => Value::Time(timestamp(time)),
        }
    }

    /// A row with the values of those readings that are of its table.
    fn row(&self, table: TableKind, readings: &[Reading<'a>]) -> RowWriter<'a> {
        let mut row = RowWriter::new(table);
        for &Reading { series, value } in readings {
            let Some(field) = series.field.filter(|field| field.table == table) else { continue };
            let value = match field.unit {
                Unit::Number => Value::Number(value),
                Unit::Flag => Value::Flag(value > 0.0),
                Unit::Seconds => Value::Number((value * 1e9).round()),
                Unit::Time(unit) => Value::Time(timestamp(whole(value * unit as f64 / 1e6))),
                Unit::SecondsAgo => {
                    Value::Time(timestamp(self.observation.time.saturating_sub(whole(value * 1e3))))
                }
                Unit::Label(_) if series.text.is_empty() => Value::Omitted,
                Unit::Label(_) => Value::Text(&series.text),
            };
            row.set_slot(series.slot, value);
        }
        row
    }

    fn sender(&self) -> Sender {
        let (server, own) = (&self.observation.server, self.of_server());
        let is_enabled = match number(own, TableKind::JetStream, path::DISABLED) {
            Some(disabled) => disabled == 0.0,
            None => {
                find(own, TableKind::Servers, path::MAX_STORAGE).is_some()
                    || own.len() < self.readings.len()
            }
        };
        Sender {
            id: Some(server.id.as_str().into()),
            name: server.name.to_string(),
            cluster: server.cluster.as_ref().map(ToString::to_string),
            domain: self.domain.map(str::to_owned),
            version: server.version.as_ref().map(ToString::to_string),
            time: (self.observation.time != NO_TIME).then(|| timestamp(self.observation.time)),
            jetstream: is_enabled,
        }
    }

    fn varz(&self) -> RowWriter<'a> {
        let server = &self.observation.server;
        let mut row = self.row(TableKind::Servers, self.of_server());
        row.set("now", self.now());
        row.set(path::NAME, Value::Text(&server.name));
        row.set(path::VERSION, text(server.version.as_deref()));
        row.set(path::CLUSTER, text(server.cluster.as_deref()));
        if let Some(domain) = self.domain
            && find(self.of_server(), TableKind::Servers, path::MAX_STORAGE).is_some()
        {
            row.set("jetstream.config.domain", Value::Text(domain));
        }
        // The exporter repeats these values after the server has shut JetStream down.
        if number(self.of_server(), TableKind::JetStream, path::DISABLED) > Some(0.0) {
            row.set("jetstream", Value::Omitted);
        }
        row
    }

    /// Rows that need nothing but their name.
    fn named_rows(&self, readings: &[Reading<'a>], table: TableKind) -> Value<'a> {
        let mut list = Vec::new();
        for readings in rows(readings, table) {
            let mut row = self.row(table, readings);
            row.set("name", Value::Text(&labels(readings).key.name));
            row.append_to(&mut list);
        }
        if list.is_empty() { Value::NotSupplied } else { Value::List(list) }
    }

    /// JSZ without its accounts.
    fn jetstream(&self) -> RowWriter<'a> {
        let mut row = self.row(TableKind::JetStream, self.of_server());
        row.set("now", self.now());
        row.set(path::DOMAIN, text(self.domain));
        row.set("meta_cluster.replicas", self.named_rows(self.of_server(), TableKind::MetaPeers));
        // `varz_jetstream_meta_leader` keeps naming the last leader when there is none, so only the label counts.
        match self.jetstream_labels().map(|labels| &labels.meta_leader) {
            Some(Leader::Named(name)) => row.set(path::META_LEADER, Value::Text(name)),
            Some(Leader::Nobody) => row.set(path::META_LEADER, Value::Omitted),
            Some(Leader::NoGroup) => row.set("meta_cluster", Value::Omitted),
            // The surveyor writes 0 for a server without a meta group.
            Some(Leader::Unknown) | None => {
                match number(self.of_server(), TableKind::JetStream, path::META_LEADER) {
                    Some(0.0) => row.set("meta_cluster", Value::Omitted),
                    Some(_) => {}
                    None => row.set("meta_cluster", Value::Unknown),
                }
            }
        }
        row
    }
}

fn text(text: Option<&str>) -> Value<'_> {
    text.map_or(Value::NotSupplied, Value::Text)
}

/// The readings of each row of a table.
pub(super) fn rows<'r, 'a>(
    all: &'r [Reading<'a>],
    table: TableKind,
) -> impl Iterator<Item = &'r [Reading<'a>]> {
    let is_one_row = |a: &Reading<'_>, b: &Reading<'_>| {
        Arc::ptr_eq(&a.series.labels, &b.series.labels)
            || a.series.labels.key == b.series.labels.key
    };
    all.chunk_by(is_one_row).filter(move |row| row[0].series.labels.key.table == table)
}

/// The labels of the newest series among some readings, of which there is at least one.
fn labels<'a>(readings: &[Reading<'a>]) -> &'a RowLabels {
    &readings[readings.len() - 1].series.labels
}

fn find<'a>(all: &[Reading<'a>], table: TableKind, path: &str) -> Option<Reading<'a>> {
    all.iter().rev().find(|reading| reading.series.is(table, path)).copied()
}

pub(super) fn number(all: &[Reading<'_>], table: TableKind, path: &str) -> Option<f64> {
    find(all, table, path).map(|reading| reading.value)
}

/// A reply in its envelope.
pub(super) struct Written {
    pub(super) body: Vec<u8>,
    /// Whether rows may be missing.
    pub(super) is_partial: bool,
}

/// The samples of one round.
pub(super) struct Samples<'a> {
    round: &'a Round,
    before: Option<&'a Round>,
    files: &'a BTreeMap<usize, Loaded>,
    pub(super) servers: Vec<ServerSamples<'a>>,
    groups: OnceCell<Groups<'a>>,
}

impl<'a> Samples<'a> {
    pub(super) fn new(
        round: &'a Round,
        before: Option<&'a Round>,
        files: &'a BTreeMap<usize, Loaded>,
    ) -> Self {
        let servers = round.answered().map(|it| ServerSamples::of(it, files)).collect();
        Self { round, before, files, servers, groups: OnceCell::new() }
    }

    pub(super) fn reply(&self, server: &ServerSamples<'a>, endpoint: &Endpoint) -> Option<Written> {
        let mut is_partial = false;
        let row = match *endpoint {
            _ if !server.observation.endpoints.contains(endpoint) => return None,
            Endpoint::VARZ => server.varz(),
            Endpoint::ROUTEZ => self.routez(server)?,
            Endpoint::HEALTHZ => server.row(TableKind::Health, server.of_server()),
            _ => {
                let (mut row, mut listed) = (server.jetstream(), 0);
                row.set("account_details", self.accounts(server, &mut listed));
                let total = number(server.of_server(), TableKind::JetStream, path::STREAMS);
                is_partial = server.observation.is_partial
                    || (listed > 0 && total.is_none_or(|total| listed < whole(total)));
                row
            }
        };
        let mut json = Vec::new();
        row.append_to(&mut json);
        Some(Written {
            body: wrap_saved(&server.sender(), "data", &String::from_utf8(json).ok()?),
            is_partial,
        })
    }

    /// A list that lacks a route would look like a lost peer, so there is none unless all routes are there.
    fn routez(&self, server: &ServerSamples<'a>) -> Option<RowWriter<'a>> {
        let (mut list, mut count) = (Vec::new(), 0);
        for readings in rows(server.of_server(), TableKind::Routes) {
            let labels = labels(readings);
            let name = labels.remote.as_ref()?;
            let seat = (server.observation.server.cluster.clone(), name.clone());
            let absent =
                || self.round.absent.iter().map(|it| &it.server).find(|it| it.seat() == seat);
            let remote = self.round.of_seat(&seat).map(|it| &it.server).or_else(absent);
            let mut row = server.row(TableKind::Routes, readings);
            row.set("rid", Value::Number(labels.key.name.parse().ok()?));
            row.set("remote_name", Value::Text(name));
            row.set("remote_id", Value::Text(remote.map_or(name, |remote| &remote.id)));
            row.append_to(&mut list);
            count += 1;
        }
        let mut row = RowWriter::new(TableKind::Routing);
        row.set("routes", Value::List(list));
        (count == whole(number(server.of_server(), TableKind::Servers, path::ROUTES)?))
            .then_some(row)
    }

    fn groups(&self) -> &Groups<'a> {
        self.groups.get_or_init(|| {
            let before = self.before.into_iter().flat_map(Round::answered);
            let before: Vec<_> = before.map(|it| ServerSamples::of(it, self.files)).collect();
            let peers = i64::try_from(self.servers.len()).unwrap_or(i64::MAX) - 1;
            let hides_replicas = |it: &Arc<Observation>| {
                it.remotes > Some(peers) || !it.endpoints.contains(&Endpoint::JSZ)
            };
            let is_incomplete = !self.round.absent.is_empty()
                || self.round.is_partial()
                || self.round.answered().any(hides_replicas);
            Groups::of(&self.servers, &before, is_incomplete)
        })
    }

    fn accounts(&self, server: &ServerSamples<'a>, streams: &mut i64) -> Value<'a> {
        let mut all: BTreeMap<&'a str, [&[Reading<'a>]; 2]> = BTreeMap::new();
        let own = &server.readings[server.of_server().len()..];
        for readings in
            own.chunk_by(|a, b| a.series.labels.key.account == b.series.labels.key.account)
        {
            all.entry(&labels(readings).key.account).or_default()[0] = readings;
        }
        // The surveyor writes zeros for accounts without JetStream.
        for totals in rows(&server.shared, TableKind::Accounts)
            .filter(|row| row.iter().any(|it| it.value > 0.0))
        {
            all.entry(&labels(totals).key.account).or_default()[1] = totals;
        }
        let mut list = Vec::new();
        for (id, [readings, totals]) in all {
            let (usage, below) = readings
                .split_at(readings.partition_point(|it| it.series.labels.key.stream.is_empty()));
            let mut row =
                server.row(TableKind::Accounts, if usage.is_empty() { totals } else { usage });
            let name = readings
                .iter()
                .chain(totals)
                .next()
                .and_then(|it| it.series.labels.account_name.as_deref());
            row.set("id", Value::Text(id));
            row.set("name", Value::Text(name.unwrap_or(id)));
            let mut details = Vec::new();
            for stream in
                below.chunk_by(|a, b| a.series.labels.key.stream == b.series.labels.key.stream)
            {
                self.stream(server, stream).append_to(&mut details);
                *streams += 1;
            }
            row.set("stream_detail", Value::List(details));
            row.append_to(&mut list);
        }
        if list.is_empty() { Value::NotSupplied } else { Value::List(list) }
    }

    fn stream(&self, server: &ServerSamples<'a>, readings: &[Reading<'a>]) -> RowWriter<'a> {
        let own = rows(readings, TableKind::Streams).next().unwrap_or(readings);
        let mut row = server.row(TableKind::Streams, own);
        row.set("name", Value::Text(&labels(own).key.stream));
        row.set("stream_raft_group", text(labels(own).stream_group.as_deref()));
        row.set("sources", server.named_rows(readings, TableKind::Sources));
        self.groups().describe(&mut row, server, labels(own), TableKind::Streams);
        let mut list = Vec::new();
        for readings in rows(readings, TableKind::Consumers) {
            let labels = labels(readings);
            // Followers report no pending messages, whatever the leader has.
            let follows = follows(labels, TableKind::Consumers);
            let mut row = server.row(TableKind::Consumers, if follows { &[] } else { readings });
            row.set("name", Value::Text(&labels.key.name));
            if !follows {
                row.set("ts", Value::Time(timestamp(server.observation.time)));
            }
            self.groups().describe(&mut row, server, labels, TableKind::Consumers);
            row.append_to(&mut list);
        }
        if !list.is_empty() {
            row.set("consumer_detail", Value::List(list));
        }
        row
    }
}
