//! The servers that responded in an epoch.

use nats_hindsight_model::View;
use nats_hindsight_model::census::{self, Census};
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::tables::{self, JetStream, jetstream, server};
use nats_hindsight_model::rows::{Column, Declared, Row, Value};
use nats_hindsight_verdict::quoted::Store;
use smol_str::SmolStr;

use crate::report::{Amount, ServerValues, Subject};

pub(super) const COLUMNS: &[&Declared] = &[
    server::CPU.declared(),
    server::MEMORY.declared(),
    server::SUBSCRIPTIONS.declared(),
    server::SLOW_CONSUMERS.declared(),
    server::MAX_PENDING.declared(),
    server::HA_ASSETS.declared(),
    server::JS_STORAGE.declared(),
    server::JS_MAX_STORAGE.declared(),
    server::JS_MEMORY.declared(),
    server::JS_MAX_MEMORY.declared(),
    server::JS_RESERVED_STORAGE.declared(),
    server::JS_RESERVED_MEMORY.declared(),
    server::JS_META_LEADER.declared(),
];

pub(crate) struct Server {
    /// Id of its process.
    pub(crate) id: SmolStr,
    pub(crate) name: SmolStr,
    pub(crate) subject: Subject,
    pub(crate) is_clustered: bool,
    pub(crate) max_pending: Option<u64>,
    pub(crate) file_store: Option<Store>,
    pub(crate) memory_store: Option<Store>,
    pub(crate) values: ServerValues,
}

/// What VARZ has of a server, or else STATSZ.
struct Rows<'a>([Option<Row<'a, tables::Server>>; 2]);

impl Rows<'_> {
    fn get<V: Value>(&self, column: Column<tables::Server, V>) -> Option<V> {
        self.0.iter().flatten().find_map(|row| row.get(column).ok())
    }
}

pub(super) fn read(view: &View<'_>, census: &Census) -> Vec<Server> {
    let varz = view.rows::<tables::Server>().map(|(id, _, row)| (id, row)).into_map();
    let statsz = view.statsz_rows().map(|reply| (reply.server, reply.row)).into_map();
    let jsz = view.rows::<JetStream>().map(|(id, _, row)| (id, row)).into_map();
    let server = |(id, process): (&SmolStr, &census::Server)| {
        let rows = Rows([&varz, &statsz].map(|all| all.get(id.as_str()).copied()));
        let leader = jsz.get(id.as_str()).and_then(|row| row.get(jetstream::META_LEADER).ok());
        let leader = leader.or_else(|| rows.get(server::JS_META_LEADER));
        let store = |used, reserved, limit| {
            let limit: i64 = rows.get(limit)?;
            Some(Store {
                server: process.name.to_string(),
                used: rows.get(used)?,
                reserved: rows.get(reserved)?,
                limit: limit.try_into().ok()?,
            })
        };
        Server {
            file_store: store(
                server::JS_STORAGE,
                server::JS_RESERVED_STORAGE,
                server::JS_MAX_STORAGE,
            ),
            memory_store: store(
                server::JS_MEMORY,
                server::JS_RESERVED_MEMORY,
                server::JS_MAX_MEMORY,
            ),
            id: id.clone(),
            name: process.name.clone(),
            subject: Subject::Server {
                cluster: process.cluster_name().clone(),
                server: process.seat().unwrap_or(id).clone(),
            },
            is_clustered: process.cluster.is_some(),
            max_pending: rows.get(server::MAX_PENDING),
            values: ServerValues {
                meta_leader: leader.as_ref() == Some(&process.name),
                ..values(process, &rows)
            },
        }
    };
    census.members().map(server).collect()
}

fn values(process: &census::Server, rows: &Rows<'_>) -> ServerValues {
    let age_ms = process.age_ms.and_then(|age| u64::try_from(age).ok());
    let memory = rows.get(server::MEMORY);
    ServerValues {
        platform: None,
        version: process.version.as_ref().map(|version| version.value.to_string()),
        meta_leader: false,
        uptime_ns: age_ms.map(|age| age.saturating_mul(1_000_000)),
        connections: process.connections,
        subscriptions: rows.get(server::SUBSCRIPTIONS),
        memory,
        cpu: rows.get(server::CPU).map(Amount),
        // An absent counter reads as zero, which an excerpt without the other load figures does not prove.
        slow_consumers: rows.get(server::SLOW_CONSUMERS).filter(|it| *it > 0 || memory.is_some()),
        jetstream: process.jetstream,
        ha_assets: rows.get(server::HA_ASSETS),
        file_storage: rows.get(server::JS_STORAGE),
        max_file_store: rows.get(server::JS_MAX_STORAGE),
        memory_storage: rows.get(server::JS_MEMORY),
        max_memory_store: rows.get(server::JS_MAX_MEMORY),
    }
}
