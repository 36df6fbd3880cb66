//! Columns of servers, from VARZ.

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::Names;
use crate::rows::column::{columns, types};

types! {
    /// A server, from VARZ.
    Server = Servers;
    /// An operator whose accounts a server trusts.
    Operator = Operators;
}

columns! { Server:
    /// Start of the process.
    START: Timestamp = "start";
    /// The server's clock.
    NOW: Timestamp = "now";
    /// CPU usage over the last second, in percent of one core.
    CPU: f64 = "cpu" in Percent;
    /// `GOMAXPROCS`, which follows the CPU limit of a container.
    PROCESSORS: u64 = "gomaxprocs", reported [(2, 1, 6)];
    /// CPU cores of the machine.
    CORES: u64 = "cores";
    /// Resident memory of the process in bytes.
    MEMORY: u64 = "mem" in Bytes;
    /// `GOMEMLIMIT` in bytes; 0 if it is not set.
    MEMORY_LIMIT: u64 = "gomemlimit" in Bytes or Zero is Setting, reported [(2, 10, 28), (2, 11, 2)];
    /// Client connections.
    CONNECTIONS: u64 = "connections";
    /// Maximum number of client connections. -1 allows none since 2.12.5 and 2.14.0, and meant no limit before.
    MAX_CONNECTIONS: i64 = "max_connections" is Setting;
    /// Client connections since the start of the process.
    TOTAL_CONNECTIONS: u64 = "total_connections" is Counter;
    /// Maximum pending bytes per client. A client that exceeds it is disconnected as a slow consumer.
    MAX_PENDING: u64 = "max_pending" in Bytes is Setting;
    /// Subscriptions.
    SUBSCRIPTIONS: u64 = "subscriptions";
    /// Slow consumers of all kinds: clients, routes, gateways and leaf nodes.
    SLOW_CONSUMERS: u64 = "slow_consumers" or Zero is Counter;
    /// Slow consumers that were clients.
    SLOW_CLIENTS: u64 = "slow_consumer_stats.clients" or Zero is Counter,
        reported [(2, 10, 0)];
    /// Slow consumers that were routes.
    SLOW_ROUTES: u64 = "slow_consumer_stats.routes" or Zero is Counter, reported [(2, 10, 0)];
    /// Slow consumers that were gateways.
    SLOW_GATEWAYS: u64 = "slow_consumer_stats.gateways" or Zero is Counter,
        reported [(2, 10, 0)];
    /// Slow consumers that were leaf nodes.
    SLOW_LEAFS: u64 = "slow_consumer_stats.leafs" or Zero is Counter, reported [(2, 10, 0)];
    /// Stale connections, which were closed after unanswered pings.
    STALE_CONNECTIONS: u64 = "stale_connections" is Counter, reported [(2, 12, 0)];
    /// Stale connections that were clients.
    STALE_CLIENTS: u64 = "stale_connection_stats.clients" or Zero is Counter, reported [(2, 12, 0)];
    /// Stale connections that were routes.
    STALE_ROUTES: u64 = "stale_connection_stats.routes" or Zero is Counter, reported [(2, 12, 0)];
    /// Stale connections that were gateways.
    STALE_GATEWAYS: u64 = "stale_connection_stats.gateways" or Zero is Counter,
        reported [(2, 12, 0)];
    /// Stale connections that were leaf nodes.
    STALE_LEAFS: u64 = "stale_connection_stats.leafs" or Zero is Counter, reported [(2, 12, 0)];
    /// How often a publisher was stalled by a slow subscriber.
    STALLED_CLIENTS: u64 = "stalled_clients" is Counter, reported [(2, 12, 0)];
    /// How often a disk operation had to wait for a free I/O slot.
    DISK_WAITS: u64 = "disk_io_wait_stats.waits" is Counter, reported [(2, 12, 14), (2, 14, 4)];
    /// Total wait time of disk operations in nanoseconds.
    DISK_WAIT_TIME: u64 = "disk_io_wait_stats.wait_time" in Nanoseconds or Zero is Counter,
        reported [(2, 12, 14), (2, 14, 4)];
    /// Longest wait of a disk operation in nanoseconds.
    DISK_LONGEST_WAIT: u64 = "disk_io_wait_stats.max_wait_time" in Nanoseconds or Zero,
        reported [(2, 12, 14), (2, 14, 4)];
    /// Whether clients have to authenticate.
    AUTH_REQUIRED: bool = "auth_required" or Zero is Setting;
    /// Whether clients have to present a TLS certificate.
    TLS_VERIFY: bool = "tls_verify" or Zero is Setting;
    /// Address on which clients are accepted.
    HOST: SmolStr = "host" is Setting holds Address;
    /// The `no_auth_user` for MQTT clients.
    MQTT_NO_AUTH_USER: SmolStr = "mqtt.no_auth_user" or Zero is Setting holds User, reported [(2, 8, 0)];
    /// The `no_auth_user` for WebSocket clients.
    WEBSOCKET_NO_AUTH_USER: SmolStr = "websocket.no_auth_user" or Zero is Setting holds User,
        reported [(2, 8, 0)];
    /// When the configuration was loaded.
    CONFIG_LOADED: Timestamp = "config_load_time";
    /// Digest of the configuration.
    CONFIG_DIGEST: SmolStr = "config_digest", reported [(2, 11, 0)];
    /// Name of the server; its id if it has none.
    NAME: SmolStr = "server_name" is Setting, reported [(2, 1, 2)];
    /// Name of the cluster.
    CLUSTER: SmolStr = "cluster.name" or Zero is Setting;
    /// Size of the route pool to each peer.
    POOL_SIZE: u64 = "cluster.pool_size" or Zero is Setting, introduced [(2, 10, 0)];
    /// Names of the configured gateways.
    GATEWAYS: Names = "gateway.gateways" or Zero is Setting;
    /// Gateway name of this server's cluster.
    GATEWAY: SmolStr = "gateway.name" or Zero is Setting;
    /// Whether connections from gateways that are not configured are rejected.
    REJECT_UNKNOWN: bool = "gateway.reject_unknown" or Zero is Setting;
    /// Whether JetStream is enabled.
    JETSTREAM: () = "jetstream.config";
    /// JetStream domain.
    JS_DOMAIN: SmolStr = "jetstream.config.domain" or Zero is Setting;
    /// Bytes that memory streams use.
    JS_MEMORY: u64 = "jetstream.stats.memory" in Bytes;
    /// `max_memory_store` in bytes.
    JS_MAX_MEMORY: i64 = "jetstream.config.max_memory" in Bytes is Setting;
    /// Bytes that file streams use.
    JS_STORAGE: u64 = "jetstream.stats.storage" in Bytes;
    /// Bytes of file storage that its streams reserve with `max_bytes`.
    JS_RESERVED_STORAGE: u64 = "jetstream.stats.reserved_storage" in Bytes, reported [(2, 6, 0)];
    /// `max_file_store` in bytes.
    JS_MAX_STORAGE: i64 = "jetstream.config.max_storage" in Bytes is Setting;
    /// JetStream API requests, such as create, list and info. Publishing and consuming do not count.
    JS_API_TOTAL: u64 = "jetstream.stats.api.total" is Counter;
    /// JetStream API requests that failed.
    JS_API_ERRORS: u64 = "jetstream.stats.api.errors" is Counter;
    /// JetStream API requests in flight.
    JS_API_INFLIGHT: u64 = "jetstream.stats.api.inflight" or Zero, reported [(2, 7, 0)];
    /// Name of the meta leader.
    JS_META_LEADER: SmolStr = "jetstream.meta.leader", reported [(2, 3, 0)];
    /// JetStream API requests pending on this server.
    JS_META_PENDING: u64 = "jetstream.meta.pending", reported [(2, 10, 21)];
    /// HA assets: Raft groups with a peer on this server, including the meta group.
    HA_ASSETS: u64 = "jetstream.stats.ha_assets", reported [(2, 7, 3)];
    /// Directory of the JetStream store.
    JS_STORE_DIR: SmolStr = "jetstream.config.store_dir";
    /// `sync_interval` of JetStream in nanoseconds.
    JS_SYNC_INTERVAL: i64 = "jetstream.config.sync_interval" in Nanoseconds, reported [(2, 10, 0)];
    /// `ping_interval` in nanoseconds.
    PING_INTERVAL: i64 = "ping_interval" in Nanoseconds;
    /// `write_deadline` in nanoseconds.
    WRITE_DEADLINE: i64 = "write_deadline" in Nanoseconds;
    /// Maximum number of HA assets; 0 for no limit.
    MAX_HA_ASSETS: u64 = "jetstream.limits.max_ha_assets" or Zero is Setting, reported [(2, 11, 0)];
    /// When the TLS certificate for clients expires.
    CERT_CLIENTS: Timestamp = "tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the TLS certificate for routes expires.
    CERT_CLUSTER: Timestamp = "cluster.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the TLS certificate for gateways expires.
    CERT_GATEWAY: Timestamp = "gateway.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the TLS certificate for leaf nodes expires.
    CERT_LEAF: Timestamp = "leaf.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the TLS certificate for MQTT clients expires.
    CERT_MQTT: Timestamp = "mqtt.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the TLS certificate for WebSocket clients expires.
    CERT_WEBSOCKET: Timestamp = "websocket.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// Whether clients have to use TLS.
    TLS_REQUIRED: bool = "tls_required" or Zero is Setting;
    /// Whether routes use TLS.
    TLS_CLUSTER: bool = "cluster.tls_required" or Zero is Setting, reported [(2, 2, 0)];
    /// Whether gateway connections use TLS.
    TLS_GATEWAY: bool = "gateway.tls_required" or Zero is Setting, reported [(2, 2, 0)];
    /// Whether leafnode connections have to use TLS.
    TLS_LEAF: bool = "leaf.tls_required" or Zero is Setting, reported [(2, 2, 0)];
    /// Its version.
    VERSION: SmolStr = "version" holds Version;
    /// The release of Go that built it.
    GO: SmolStr = "go" holds Version;
    /// Maximum payload in bytes.
    MAX_PAYLOAD: u64 = "max_payload" in Bytes;
    /// Monitoring port; 0 for none.
    HTTP_PORT: i64 = "http_port" or Zero;
    /// Monitoring port with TLS; 0 for none.
    HTTPS_PORT: i64 = "https_port" or Zero;
    /// Port for leaf nodes; 0 for none.
    LEAF_PORT: i64 = "leaf.port" or Zero;
    /// Port for MQTT clients; 0 for none.
    MQTT_PORT: i64 = "mqtt.port" or Zero;
    /// Port for WebSocket clients; 0 for none.
    WEBSOCKET_PORT: i64 = "websocket.port" or Zero;
    /// Whether it trusts an operator.
    OPERATOR_MODE: () = "trusted_operators_jwt";
    /// Bytes of memory that its streams reserve with `max_bytes`.
    JS_RESERVED_MEMORY: u64 = "jetstream.stats.reserved_memory" in Bytes;
}

/// Columns of [`Operator`].
pub mod operator {
    use super::{Operator, SmolStr, columns};

    columns! { Operator:
        /// Name.
        NAME: SmolStr = "name" or Zero;
        /// When its JWT expires, in seconds since 1970; 0 for never.
        EXPIRES: i64 = "exp" or Zero is Setting;
    }
}
