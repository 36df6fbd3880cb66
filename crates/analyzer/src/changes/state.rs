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
use nats_hindsight_model::rows::{AnyTable, Cell, Declared, Layout, Role, Row, TableKind};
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
        let (time, servers) = (epoch.time(), epoch.identities());
        let things = READINGS.iter().flat_map(|reading| reading.things(view, &servers)).collect();
        let mut state = Self { time, is_complete: epoch.complete(), things };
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
}

/// What one server reports of a thing.
struct Report<'a> {
    /// The path of the thing, filled up with empty names.
    path: [&'a str; 3],
    row: Row<'a, AnyTable>,
    process: &'a str,
    server: Option<&'a ServerIdentity>,
    host: &'a str,
}

fn text<'a>(row: &Row<'a, AnyTable>, column: &'static Declared) -> &'a str {
    if let Cell::Text(text) = row.cell(column) { text } else { "" }
}

impl Reading {
    /// The things of its table, in order.
    fn things(
        &'static self,
        view: &View<'_>,
        servers: &BTreeMap<&str, &ServerIdentity>,
    ) -> Vec<(Thing, Facts)> {
        let rows = view.all_rows(self.table);
        let mut reports = Vec::with_capacity(rows.len());
        for of_server in rows.chunk_by(|one, next| one.server == next.server) {
            let server = servers.get(of_server[0].server).copied();
            let host = server.and_then(|it| it.name.as_deref()).unwrap_or_default();
            for reply in of_server {
                let path = if self.table == TableKind::Servers {
                    [server.and_then(|it| it.cluster.as_deref()).unwrap_or_default(), host, ""]
                } else {
                    [0, 1, 2]
                        .map(|at| self.path.get(at).map_or("", |column| text(&reply.row, column)))
                };
                reports.push(Report { path, row: reply.row, process: reply.server, server, host });
            }
        }
        reports.sort_by(|one, other| one.path.cmp(&other.path));
        let seen_ms = view.time().as_millisecond();
        reports
            .chunk_by(|one, next| one.path == next.path)
            .map(|reports| self.thing(reports, seen_ms))
            .collect()
    }

    /// A server that has just restarted names itself as the leader of its streams, but not yet their Raft groups.
    fn is_joining(&self, report: &Report<'_>, all: &[Report<'_>]) -> bool {
        let has_group = |it: &Report<'_>| !text(&it.row, stream::RAFT_GROUP.declared()).is_empty();
        self.table == TableKind::Streams
            && !has_group(report)
            && all
                .iter()
                .any(|it| has_group(it) && it.host == text(&it.row, stream::LEADER.declared()))
    }

    /// Reads only the report that counts: that of the leader, or the last one of a server about itself.
    fn thing(&'static self, reports: &[Report<'_>], seen_ms: i64) -> (Thing, Facts) {
        let is_server = self.table == TableKind::Servers;
        let leads =
            |it: &Report<'_>| self.leader.is_some_and(|column| text(&it.row, column) == it.host);
        let report = reports
            .iter()
            .rfind(|it| is_server || (leads(it) && !self.is_joining(it, reports)))
            .unwrap_or(&reports[0]);
        let cluster = report.server.and_then(|it| it.cluster.clone());
        let mut facts = Facts {
            watched: Values::read(&self.watched, &report.row),
            numbers: Values::read(&self.numbers, &report.row),
            is_authoritative: leads(report) || cluster.is_none(),
            seen_ms,
            cluster: cluster.unwrap_or_default(),
            version: report.server.and_then(|it| it.version.clone()),
            ..Facts::default()
        };
        if is_server {
            facts.process = Some(report.process.into());
        } else {
            facts.domain = text(&report.row, jetstream::DOMAIN.declared()).into();
            facts.hosts = reports.iter().map(|it| it.host.into()).collect();
            facts.hosts.sort_unstable();
            facts.hosts.dedup();
        }
        let path = &report.path[..if is_server { 2 } else { self.path.len() }];
        (Thing { kind: self.kind, path: path.iter().map(SmolStr::new).collect() }, facts)
    }
}
