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
    /// Percent of one core over the last second.
    CPU: f64 = "cpu";
    /// Processors that the process may use. It follows the limit of a container.
    PROCESSORS: u64 = "gomaxprocs", reported [(2, 1, 6)];
    /// Processors of the machine.
    CORES: u64 = "cores";
    /// Memory of the process in bytes.
    MEMORY: u64 = "mem";
    /// Memory below which the Go runtime tries to stay; 0 if none is set.
    MEMORY_LIMIT: u64 = "gomemlimit" or Zero is Setting, reported [(2, 10, 28), (2, 11, 2)];
    /// Client connections.
    CONNECTIONS: u64 = "connections";
    /// Most client connections. -1 means none at all since 2.12.5 and 2.14.0, and no limit before.
    MAX_CONNECTIONS: i64 = "max_connections" is Setting;
    /// Client connections since the start of the process.
    TOTAL_CONNECTIONS: u64 = "total_connections" is Counter;
    /// Most bytes that may wait for one client. It is cut off when they are reached.
    MAX_PENDING: u64 = "max_pending" is Setting;
    /// Subscriptions.
    SUBSCRIPTIONS: u64 = "subscriptions";
    /// Clients and links that were cut off because they read too slowly.
    SLOW_CONSUMERS: u64 = "slow_consumers" or Zero is Counter;
    /// Those that were clients.
    SLOW_CLIENTS: u64 = "slow_consumer_stats.clients" or Zero is Counter,
        reported [(2, 10, 0)];
    /// Those that were routes.
    SLOW_ROUTES: u64 = "slow_consumer_stats.routes" or Zero is Counter, reported [(2, 10, 0)];
    /// Those that were connections to other clusters.
    SLOW_GATEWAYS: u64 = "slow_consumer_stats.gateways" or Zero is Counter,
        reported [(2, 10, 0)];
    /// Those that were leaf connections.
    SLOW_LEAFS: u64 = "slow_consumer_stats.leafs" or Zero is Counter, reported [(2, 10, 0)];
    /// Connections that were closed because the other end did not answer pings.
    STALE_CONNECTIONS: u64 = "stale_connections" is Counter, reported [(2, 12, 0)];
    /// Those that were clients.
    STALE_CLIENTS: u64 = "stale_connection_stats.clients" or Zero is Counter, reported [(2, 12, 0)];
    /// Those that were routes.
    STALE_ROUTES: u64 = "stale_connection_stats.routes" or Zero is Counter, reported [(2, 12, 0)];
    /// Those that were connections to other clusters.
    STALE_GATEWAYS: u64 = "stale_connection_stats.gateways" or Zero is Counter,
        reported [(2, 12, 0)];
    /// Those that were leaf connections.
    STALE_LEAFS: u64 = "stale_connection_stats.leafs" or Zero is Counter, reported [(2, 12, 0)];
    /// How often a producer was held back because a client read too slowly.
    STALLED_CLIENTS: u64 = "stalled_clients" is Counter, reported [(2, 12, 0)];
    /// How often an operation on files had to wait, because too many ran at once.
    DISK_WAITS: u64 = "disk_io_wait_stats.waits" is Counter, reported [(2, 12, 14), (2, 14, 4)];
    /// Nanoseconds that they waited together.
    DISK_WAIT_TIME: u64 = "disk_io_wait_stats.wait_time" or Zero is Counter,
        reported [(2, 12, 14), (2, 14, 4)];
    /// Nanoseconds that the longest of them waited.
    DISK_LONGEST_WAIT: u64 = "disk_io_wait_stats.max_wait_time" or Zero,
        reported [(2, 12, 14), (2, 14, 4)];
    /// Whether clients have to log in.
    AUTH_REQUIRED: bool = "auth_required" or Zero is Setting;
    /// Whether clients need a certificate.
    TLS_VERIFY: bool = "tls_verify" or Zero is Setting;
    /// Address on which clients are accepted.
    HOST: SmolStr = "host" is Setting holds Address;
    /// The user as whom MQTT clients without a login are let in.
    MQTT_NO_AUTH_USER: SmolStr = "mqtt.no_auth_user" or Zero is Setting holds User, reported [(2, 8, 0)];
    /// The user as whom websocket clients without a login are let in.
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
    /// Connections to each other server of the cluster, over which accounts are spread.
    POOL_SIZE: u64 = "cluster.pool_size" or Zero is Setting, introduced [(2, 10, 0)];
    /// The clusters that the configuration names as gateways.
    GATEWAYS: Names = "gateway.gateways" or Zero is Setting;
    /// Name of the own cluster among the gateways.
    GATEWAY: SmolStr = "gateway.name" or Zero is Setting;
    /// Whether clusters that the configuration does not name are turned away.
    REJECT_UNKNOWN: bool = "gateway.reject_unknown" or Zero is Setting;
    /// Whether JetStream runs.
    JETSTREAM: () = "jetstream.config";
    /// JetStream domain.
    JS_DOMAIN: SmolStr = "jetstream.config.domain" or Zero is Setting;
    /// Bytes that memory streams use.
    JS_MEMORY: u64 = "jetstream.stats.memory";
    /// Most bytes that memory streams may use.
    JS_MAX_MEMORY: i64 = "jetstream.config.max_memory" is Setting;
    /// Bytes that file streams use.
    JS_STORAGE: u64 = "jetstream.stats.storage";
    /// Bytes that streams with a limit were promised on disk.
    JS_RESERVED_STORAGE: u64 = "jetstream.stats.reserved_storage", reported [(2, 6, 0)];
    /// Most bytes that file streams may use.
    JS_MAX_STORAGE: i64 = "jetstream.config.max_storage" is Setting;
    /// Requests to the API of JetStream that it answered: create, list, look up. Not publishing, nor reading.
    JS_API_TOTAL: u64 = "jetstream.stats.api.total" is Counter;
    /// Those of them that failed.
    JS_API_ERRORS: u64 = "jetstream.stats.api.errors" is Counter;
    /// Requests to the API of JetStream that wait.
    JS_API_INFLIGHT: u64 = "jetstream.stats.api.inflight" or Zero, reported [(2, 7, 0)];
    /// Name of the server that leads the meta group.
    JS_META_LEADER: SmolStr = "jetstream.meta.leader", reported [(2, 3, 0)];
    /// Requests to the API of JetStream that wait.
    JS_META_PENDING: u64 = "jetstream.meta.pending", reported [(2, 10, 21)];
    /// Raft groups with a member here, the meta group included.
    HA_ASSETS: u64 = "jetstream.stats.ha_assets", reported [(2, 7, 3)];
    /// Most Raft groups; 0 for no limit.
    MAX_HA_ASSETS: u64 = "jetstream.limits.max_ha_assets" or Zero is Setting, reported [(2, 11, 0)];
    /// When the certificate for clients ends.
    CERT_CLIENTS: Timestamp = "tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the certificate for routes ends.
    CERT_CLUSTER: Timestamp = "cluster.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the certificate for gateways ends.
    CERT_GATEWAY: Timestamp = "gateway.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the certificate for leaf nodes ends.
    CERT_LEAF: Timestamp = "leaf.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the certificate for MQTT clients ends.
    CERT_MQTT: Timestamp = "mqtt.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// When the certificate for websocket clients ends.
    CERT_WEBSOCKET: Timestamp = "websocket.tls_cert_not_after", reported [(2, 11, 12), (2, 12, 4)];
    /// Whether clients have to use TLS.
    TLS_REQUIRED: bool = "tls_required" or Zero is Setting;
    /// Whether routes use TLS.
    TLS_CLUSTER: bool = "cluster.tls_required" or Zero is Setting, reported [(2, 2, 0)];
    /// Whether connections to other clusters use TLS.
    TLS_GATEWAY: bool = "gateway.tls_required" or Zero is Setting, reported [(2, 2, 0)];
    /// Whether leaf connections have to use TLS.
    TLS_LEAF: bool = "leaf.tls_required" or Zero is Setting, reported [(2, 2, 0)];
    /// Its version.
    VERSION: SmolStr = "version" holds Version;
    /// The release of Go that built it.
    GO: SmolStr = "go" holds Version;
    /// Most bytes of one message.
    MAX_PAYLOAD: u64 = "max_payload";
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
    JS_RESERVED_MEMORY: u64 = "jetstream.stats.reserved_memory";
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
