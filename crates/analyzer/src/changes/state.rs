//! The servers, services, streams and consumers of an epoch, by what stays the same of them.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use jiff::Timestamp;
use nats_hindsight_model::decode::{DecodeCache, load};
use nats_hindsight_model::epoch::{Epoch, ServerIdentity};
use nats_hindsight_model::intake::EpochIndex;
use nats_hindsight_model::rows::tables::{
    self, account::counters, consumer, jetstream, server, stream,
};
use nats_hindsight_model::rows::{Cell, Declared, Layout, Role, TableKind};
use nats_hindsight_model::{JoinCache, View};
use nats_hindsight_snapshot::Endpoints;
use schemars::JsonSchema;
use serde::Serialize;
use smol_str::SmolStr;

use super::facts::{Facts, Values};

/// Something that can appear, change and disappear.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, JsonSchema)]
pub struct Thing {
    /// `server`, `service`, `stream`, `consumer`, `account` or `meta group`.
    pub kind: &'static str,
    /// Its name, after the names of what it belongs to: the account and the stream of a consumer.
    pub path: Vec<SmolStr>,
}

impl Thing {
    /// Its own name.
    pub fn name(&self) -> &str {
        self.path.last().map_or("", SmolStr::as_str)
    }
}

/// All things of one epoch.
#[derive(Clone, Debug)]
pub struct State {
    pub time: Timestamp,
    /// Whether everybody answered who could report more.
    pub is_complete: bool,
    pub things: BTreeMap<Thing, Facts>,
}

/// How the rows of a table become things.
struct Reading {
    table: TableKind,
    kind: &'static str,
    /// The columns that make up the path. A server is named by the envelope of its reply instead.
    path: Vec<&'static Declared>,
    leader: Option<&'static Declared>,
    watched: Vec<&'static Declared>,
    numbers: Vec<&'static Declared>,
}

impl Reading {
    /// All settings of a table are watched, and all its counters are kept.
    fn new(table: TableKind, kind: &'static str, path: &[&'static Declared]) -> Self {
        let of_role = |role| {
            tables::columns(table).iter().copied().filter(|column| column.role == role).collect()
        };
        Self {
            table,
            kind,
            path: path.to_vec(),
            leader: None,
            watched: of_role(Role::Setting),
            numbers: of_role(Role::Counter),
        }
    }

    fn watching(mut self, column: &'static Declared) -> Self {
        self.watched.push(column);
        self
    }

    fn keeping(mut self, columns: &[&'static Declared]) -> Self {
        self.numbers.extend(columns);
        self
    }

    fn led_by(self, column: &'static Declared) -> Self {
        Self { leader: Some(column), ..self.watching(column) }
    }
}

static READINGS: LazyLock<[Reading; 5]> = LazyLock::new(|| {
    let path = [stream::account::ID.declared(), stream::NAME.declared(), consumer::NAME.declared()];
    [
        Reading::new(TableKind::Servers, "server", &[]).watching(server::CONFIG_LOADED.declared()),
        Reading::new(TableKind::Accounts, "account", &path[..1]),
        Reading::new(TableKind::Streams, "stream", &path[..2])
            .led_by(stream::LEADER.declared())
            .watching(stream::CREATED.declared())
            .keeping(&[stream::LAST_SEQ.declared()]),
        Reading::new(TableKind::Consumers, "consumer", &path)
            .led_by(consumer::LEADER.declared())
            .watching(consumer::PAUSED.declared())
            .keeping(&[
                consumer::ACKED_SEQ.declared(),
                consumer::ACKED_AT.declared(),
                consumer::ACK_PENDING.declared(),
                consumer::PENDING.declared(),
                consumer::WAITING.declared(),
                consumer::PUSH_BOUND.declared(),
            ]),
        Reading::new(TableKind::JetStream, "meta group", &[jetstream::DOMAIN.declared()])
            .led_by(jetstream::META_LEADER.declared()),
    ]
});

/// The columns that a state is made from.
pub(crate) fn columns() -> impl Iterator<Item = &'static Declared> {
    READINGS
        .iter()
        .flat_map(|it| it.path.iter().chain(&it.watched).chain(&it.numbers))
        .copied()
        .chain([counters::ID.declared(), counters::RECEIVED_MSGS.declared()])
}

impl State {
    /// Decodes an epoch for nothing but its state.
    pub fn read(index: &EpochIndex) -> Self {
        let cache = DecodeCache::default().without_copies().with_layout(Layout::new(columns()));
        let (epoch, _) = load(index, &|_| true, &cache);
        Self::of(&epoch, &View::new(&epoch, Endpoints::ALL, &JoinCache::with_threads(1)))
    }

    pub(crate) fn of(epoch: &Epoch, view: &View<'_>) -> Self {
        let mut state =
            Self { time: epoch.time(), is_complete: epoch.complete(), things: BTreeMap::new() };
        let servers = epoch.identities();
        for reading in &*READINGS {
            state.add_rows(reading, view, &servers);
        }
        for ((account, name), service) in &view.roster().services {
            let mut facts = Facts::default();
            for (_, instance) in service.instances.iter().filter(|(_, instance)| instance.answered)
            {
                let version = instance.version.clone().unwrap_or_default();
                *facts.instances.entry(version.clone()).or_default() += 1;
                let (served, (requests, errors)) =
                    (facts.served.entry(version).or_default(), instance.served.unwrap_or_default());
                served.requests = served.requests.saturating_add(requests);
                served.errors = served.errors.saturating_add(errors);
            }
            if !facts.instances.is_empty() {
                state.things.insert(
                    Thing { kind: "service", path: vec![account.clone(), name.clone()] },
                    facts,
                );
            }
        }
        if state.is_complete {
            state.add_traffic(view);
        }
        state
    }

    fn add_traffic(&mut self, view: &View<'_>) {
        for reply in view.all_rows(TableKind::AccountCounters) {
            if let Cell::Text(id) = reply.row.cell(counters::ID.declared())
                && let Cell::Unsigned(count) = reply.row.cell(counters::RECEIVED_MSGS.declared())
                && let Some(facts) =
                    self.things.get_mut(&Thing { kind: "account", path: vec![id.clone()] })
            {
                facts.published = Some(facts.published.unwrap_or(0).saturating_add(*count));
            }
        }
    }

    pub(crate) fn of_kind(&self, kind: &'static str) -> impl Iterator<Item = (&Thing, &Facts)> {
        self.things
            .range(Thing { kind, path: Vec::new() }..)
            .take_while(move |(thing, _)| thing.kind == kind)
    }

    /// Whether the stream of a consumer is reported. It is true of anything else.
    pub(crate) fn has_stream_of(&self, thing: &Thing) -> bool {
        thing.kind != "consumer"
            || self.things.contains_key(&Thing { kind: "stream", path: thing.path[..2].to_vec() })
    }

    /// Whether a server says that it runs JetStream.
    pub(crate) fn has_jetstream(&self, name: &str) -> bool {
        self.of_kind("server").any(|(thing, facts)| {
            thing.name() == name && facts.get(server::JS_MAX_STORAGE).is_some_and(|most| most != 0)
        })
    }

    fn add_rows(
        &mut self,
        reading: &'static Reading,
        view: &View<'_>,
        servers: &BTreeMap<&str, &ServerIdentity>,
    ) {
        let is_server = reading.table == TableKind::Servers;
        for reply in view.all_rows(reading.table) {
            let text = |column: &'static Declared| match reply.row.cell(column) {
                Cell::Text(text) => text.clone(),
                _ => SmolStr::default(),
            };
            let server = servers.get(reply.server);
            let name = server.and_then(|it| it.name.clone()).unwrap_or_default();
            let path = if is_server {
                vec![server.and_then(|it| it.cluster.clone()).unwrap_or_default(), name.clone()]
            } else {
                reading.path.iter().copied().map(text).collect()
            };
            let facts = self.things.entry(Thing { kind: reading.kind, path }).or_default();
            let leads = reading.leader.is_some_and(|column| text(column) == name);
            if leads || facts.hosts.is_empty() {
                facts.watched = Values::read(&reading.watched, &reply.row);
                facts.numbers = Values::read(&reading.numbers, &reply.row);
                facts.is_authoritative = leads || server.is_none_or(|it| it.cluster.is_none());
                facts.seen_ms = self.time.as_millisecond();
                facts.cluster = server.and_then(|it| it.cluster.clone()).unwrap_or_default();
                if !is_server {
                    facts.domain = text(jetstream::DOMAIN.declared());
                }
                facts.version = server.and_then(|it| it.version.clone());
            }
            if is_server {
                facts.process = Some(reply.server.into());
            } else if let Err(at) = facts.hosts.binary_search(&name) {
                facts.hosts.insert(at, name);
            }
        }
    }
}
