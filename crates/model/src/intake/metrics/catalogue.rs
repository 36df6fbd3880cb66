//! The metrics that are read, and the columns that they supply. Every other column is unknown.

use std::collections::HashMap;
use std::sync::LazyLock;

use foldhash::fast::RandomState;

use self::Unit::{Flag, Label, Number, Seconds, SecondsAgo, Time};
use crate::rows::TableKind::{
    self, Accounts, Consumers, Health, JetStream, MetaPeers, Routes, Servers, Sources, Streams,
};
use crate::rows::{Type, holds, tables};

/// How a sample becomes the value of a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Number,
    Flag,
    /// A moment, in units of so many nanoseconds since 1970.
    Time(i64),
    /// A duration, which columns hold in nanoseconds.
    Seconds,
    SecondsAgo,
    /// The value is in this label.
    Label(&'static str),
}

/// What a metric says of its scrape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Signal {
    /// Whether the scrape succeeded.
    Up,
    Duration,
    /// The number of replies that the surveyor waits for.
    Expected,
    /// It rises with every real answer to `/varz`.
    Requests,
    /// It exists only if the server answered.
    Answer,
}

/// A place in the reply of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Field {
    pub(super) table: TableKind,
    pub(super) path: &'static str,
    pub(super) unit: Unit,
}

/// What is known of a metric.
#[derive(Debug, Default)]
pub(super) struct Metric {
    /// Its name without the prefix, which the operator chooses.
    pub(super) name: String,
    pub(super) fields: Vec<Field>,
    pub(super) signal: Option<Signal>,
}

/// Paths that more than the writer of rows needs.
pub(super) mod path {
    pub(crate) const ID: &str = "server_id";
    pub(crate) const NAME: &str = "server_name";
    pub(crate) const VERSION: &str = "version";
    pub(crate) const CLUSTER: &str = "cluster.name";
    pub(crate) const START: &str = "start";
    pub(crate) const REMOTES: &str = "remotes";
    pub(crate) const ROUTES: &str = "routes";
    pub(crate) const RECEIVED: &str = "in_msgs";
    pub(crate) const MAX_STORAGE: &str = "jetstream.config.max_storage";
    pub(crate) const STATUS: &str = "status";
    pub(crate) const DISABLED: &str = "disabled";
    pub(crate) const STREAMS: &str = "streams";
    pub(crate) const DOMAIN: &str = "config.domain";
    pub(crate) const META_LEADER: &str = "meta_cluster.leader";
    pub(crate) const LAST_SEQ: &str = "state.last_seq";
    pub(crate) const PENDING: &str = "num_pending";
}

/// The name of a metric, and the table, path and unit of its column.
type Mapping = (&'static str, TableKind, &'static str, Unit);

/// Besides these, the exporter has each number of VARZ as `varz_` and its path.
#[rustfmt::skip]
const EXPORTER: &[Mapping] = &[
    ("varz_server_id", Servers, path::ID, Label("value")),
    ("varz_server_name", Servers, path::NAME, Label("value")),
    ("varz_version", Servers, path::VERSION, Label("value")),
    ("varz_cluster_name", Servers, path::CLUSTER, Label("value")),
    ("varz_gateway_name", Servers, "gateway.name", Label("value")),
    ("varz_jetstream_config_domain", Servers, "jetstream.config.domain", Label("value")),
    ("varz_start", Servers, path::START, Time(1_000_000)),
    ("varz_config_load_time", Servers, "config_load_time", Time(1_000_000)),
    ("healthz_status_value", Health, path::STATUS, Label("value")),
    ("varz_jetstream_meta_cluster_size", JetStream, "meta_cluster.cluster_size", Number),
    ("varz_jetstream_meta_quorum_needed", JetStream, "meta_cluster.quorum_needed", Number),
    ("varz_jetstream_meta_pending", JetStream, "meta_cluster.pending", Number),
    ("varz_jetstream_meta_pending_requests", JetStream, "meta_cluster.pending_requests", Number),
    ("varz_jetstream_meta_snapshot_last_duration", JetStream, "meta_cluster.snapshot.last_duration", Number),
    ("varz_jetstream_stats_api_level", JetStream, "api.level", Number),
    ("varz_jetstream_limits_default_max_consumers", JetStream, "limits.default_max_consumers", Number),
    ("server_jetstream_disabled", JetStream, path::DISABLED, Flag),
    ("server_total_streams", JetStream, path::STREAMS, Number),
    ("server_total_consumers", JetStream, "consumers", Number),
    ("account_storage_used", Accounts, "storage", Number),
    ("account_memory_used", Accounts, "memory", Number),
    ("account_max_storage", Accounts, "reserved_storage", Number),
    ("account_max_memory", Accounts, "reserved_memory", Number),
    ("stream_limit_bytes", Streams, "config.max_bytes", Number),
    ("stream_limit_messages", Streams, "config.max_msgs", Number),
    ("stream_mirror_lag", Streams, "mirror.lag", Number),
    ("stream_mirror_lag", Streams, "config.mirror.name", Label("mirror_name")),
    ("stream_mirror_lag", Streams, "config.mirror.external.api", Label("mirror_api")),
    ("stream_mirror_active_duration_ns", Streams, "mirror.active", Number),
    ("stream_source_lag", Sources, "lag", Number),
    ("stream_source_active_duration_ns", Sources, "active", Number),
    ("consumer_last_delivery_seconds", Consumers, "delivered.last_active", SecondsAgo),
    ("consumer_last_ack_seconds", Consumers, "ack_floor.last_active", SecondsAgo),
];

/// Servers omit these gauges when they return to zero, and the exporter then repeats their last value.
const FREEZING: [&str; 1] = ["jetstream.stats.api.inflight"];

#[rustfmt::skip]
const SURVEYOR: &[Mapping] = &[
    ("core_info", Servers, path::VERSION, Label("server_version")),
    ("core_start_time", Servers, path::START, Time(1)),
    ("core_mem_bytes", Servers, "mem", Number),
    ("core_go_memlimit_bytes", Servers, "gomemlimit", Number),
    ("core_gomaxprocs", Servers, "gomaxprocs", Number),
    ("core_core_count", Servers, "cores", Number),
    ("core_cpu_percentage", Servers, "cpu", Number),
    ("core_connection_count", Servers, "connections", Number),
    ("core_total_connection_count", Servers, "total_connections", Number),
    ("core_subs_count", Servers, "subscriptions", Number),
    ("core_slow_consumer_count", Servers, "slow_consumers", Number),
    ("core_recv_msgs_count", Servers, path::RECEIVED, Number),
    ("core_sent_msgs_count", Servers, "out_msgs", Number),
    ("core_route_count", Servers, path::ROUTES, Number),
    ("core_route_pending_bytes", Routes, "pending_size", Number),
    ("core_jetstream_filestore_size_bytes", Servers, path::MAX_STORAGE, Number),
    ("core_jetstream_filestore_used_bytes", Servers, "jetstream.stats.storage", Number),
    ("core_jetstream_filestore_reserved_bytes", Servers, "jetstream.stats.reserved_storage", Number),
    ("core_jetstream_memstore_size_bytes", Servers, "jetstream.config.max_memory", Number),
    ("core_jetstream_memstore_used_bytes", Servers, "jetstream.stats.memory", Number),
    ("core_jetstream_memstore_reserved_bytes", Servers, "jetstream.stats.reserved_memory", Number),
    ("core_jetstream_ha_assets", Servers, "jetstream.stats.ha_assets", Number),
    ("core_jetstream_api_requests", Servers, "jetstream.stats.api.total", Number),
    ("core_jetstream_api_errors", Servers, "jetstream.stats.api.errors", Number),
    ("core_jetstream_api_pending", Servers, "jetstream.meta.pending", Number),
    ("core_jetstream_api_pending", JetStream, "meta_cluster.pending", Number),
    ("core_jetstream_info", JetStream, path::DOMAIN, Label("server_domain")),
    ("core_jetstream_cluster_raft_group_info", JetStream, path::META_LEADER, Label("leader")),
    ("core_jetstream_cluster_raft_group_size", JetStream, "meta_cluster.cluster_size", Number),
    ("core_jetstream_meta_snapshot_last_duration_seconds", JetStream, "meta_cluster.snapshot.last_duration", Seconds),
    ("core_jetstream_server_jetstream_disabled", JetStream, path::DISABLED, Flag),
    ("core_jetstream_server_total_streams", JetStream, path::STREAMS, Number),
    ("core_jetstream_server_total_consumers", JetStream, "consumers", Number),
    ("core_jetstream_cluster_raft_group_replica_peer_current", MetaPeers, "current", Flag),
    ("core_jetstream_cluster_raft_group_replica_peer_offline", MetaPeers, "offline", Flag),
    ("core_jetstream_cluster_raft_group_replica_peer_active", MetaPeers, "active", Number),
    ("core_account_jetstream_storage_used", Accounts, "storage", Number),
    ("core_account_jetstream_memory_used", Accounts, "memory", Number),
    ("core_account_jetstream_storage_reserved", Accounts, "reserved_storage", Number),
    ("core_account_jetstream_memory_reserved", Accounts, "reserved_memory", Number),
];

/// Both programs write these, with different labels.
const SHARED: &[Mapping] = &[
    ("stream_total_messages", Streams, "state.messages", Number),
    ("stream_total_bytes", Streams, "state.bytes", Number),
    ("stream_first_seq", Streams, "state.first_seq", Number),
    ("stream_last_seq", Streams, path::LAST_SEQ, Number),
    ("stream_subject_count", Streams, "state.num_subjects", Number),
    ("stream_consumer_count", Streams, "state.consumer_count", Number),
    ("consumer_num_pending", Consumers, path::PENDING, Number),
    ("consumer_num_ack_pending", Consumers, "num_ack_pending", Number),
    ("consumer_num_redelivered", Consumers, "num_redelivered", Number),
    ("consumer_num_waiting", Consumers, "num_waiting", Number),
    ("consumer_delivered_consumer_seq", Consumers, "delivered.consumer_seq", Number),
    ("consumer_delivered_stream_seq", Consumers, "delivered.stream_seq", Number),
    ("consumer_ack_floor_consumer_seq", Consumers, "ack_floor.consumer_seq", Number),
    ("consumer_ack_floor_stream_seq", Consumers, "ack_floor.stream_seq", Number),
];

const SIGNALS: [(&str, Signal); 7] = [
    ("up", Signal::Up),
    ("scrape_duration_seconds", Signal::Duration),
    ("survey_expected_count", Signal::Expected),
    ("varz_http_req_stats_varz", Signal::Requests),
    ("connz_total", Signal::Answer),
    ("healthz_status", Signal::Answer),
    ("server_total_streams", Signal::Answer),
];

fn mappings() -> impl Iterator<Item = (String, Field)> {
    let listed = [EXPORTER, SURVEYOR, SHARED].into_iter().flatten();
    let listed =
        listed.map(|&(name, table, path, unit)| (name.to_owned(), Field { table, path, unit }));
    let columns = tables::columns(Servers).iter().map(|column| (column.path, column.of));
    let others = holds::besides_columns(Servers).into_iter().map(|(path, of, _)| (path, of));
    let numbers = columns.chain(others).filter(|(path, of)| {
        matches!(of, Type::Unsigned | Type::Signed | Type::Float) && !FREEZING.contains(path)
    });
    listed.chain(numbers.map(|(path, _)| {
        (format!("varz_{}", path.replace('.', "_")), Field { table: Servers, path, unit: Number })
    }))
}

/// The paths of a table that metrics supply.
pub(super) fn paths(table: TableKind) -> impl Iterator<Item = &'static str> {
    mappings().filter(move |(_, field)| field.table == table).map(|(_, field)| field.path)
}

/// The metric with a name, after any prefix.
pub(super) fn find(name: &str) -> Option<&'static Metric> {
    /// Keeps the search for the end of the prefix short.
    const MAX_NAME: usize = 200;
    static ALL: LazyLock<HashMap<String, Metric, RandomState>> = LazyLock::new(|| {
        let mut all: HashMap<String, Metric, RandomState> = HashMap::default();
        let named = |name: &String| Metric { name: name.clone(), ..Metric::default() };
        for (name, field) in mappings() {
            let fields = &mut all.entry(name).or_insert_with_key(named).fields;
            if !fields.contains(&field) {
                fields.push(field);
            }
        }
        for (name, signal) in SIGNALS {
            all.entry(name.to_owned()).or_insert_with_key(named).signal = Some(signal);
        }
        all
    });
    if name.len() > MAX_NAME {
        return None;
    }
    let endings = name.match_indices('_').filter_map(|(at, _)| ALL.get(&name[at + 1..]));
    let mut endings = endings.filter(|metric| !metric.is_from_prometheus());
    ALL.get(name).or_else(|| endings.next())
}

impl Metric {
    /// Whether Prometheus adds it to the scrapes of every target.
    pub(super) fn is_from_prometheus(&self) -> bool {
        matches!(self.signal, Some(Signal::Up | Signal::Duration))
    }

    /// Whether the exporter repeats its last value when the server does not answer.
    pub(super) fn can_freeze(&self) -> bool {
        self.name.starts_with("varz_")
    }

    pub(super) fn is_from_surveyor(&self) -> bool {
        self.name.starts_with("core_") || self.name.starts_with("survey_")
    }
}
