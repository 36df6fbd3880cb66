//! Columns of JetStream on one server, and of the meta group, from JSZ.

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::column::{columns, types};

types! {
    /// JetStream of one server, from JSZ.
    JetStream = JetStream;
}

columns! { JetStream:
    /// The server's clock.
    NOW: Timestamp = "now";
    /// Whether JetStream is off.
    DISABLED: bool = "disabled" or Zero;
    /// Whether the reply has the configuration.
    CONFIG: () = "config";
    /// Domain.
    DOMAIN: SmolStr = "config.domain" or Zero is Setting;
    /// Requests to the API that wait.
    API_INFLIGHT: u64 = "api.inflight" or Zero, reported [(2, 7, 0)];
    /// Streams with a replica on this server.
    STREAMS: u64 = "streams";
    /// Consumers with a replica on this server.
    CONSUMERS: u64 = "consumers";
    /// Whether the server is in a meta group; one alone is in none.
    META: () = "meta_cluster";
    /// Name of the server that leads the meta group.
    META_LEADER: SmolStr = "meta_cluster.leader";
    /// How many members the meta group has, whether they answer or not.
    META_SIZE: u64 = "meta_cluster.cluster_size", reported [(2, 6, 2)];
    /// How many members must agree.
    META_QUORUM: u64 = "meta_cluster.quorum_needed", reported [(2, 15, 0)];
    /// Requests to the API that wait at this server; those to the leader change streams and consumers.
    META_PENDING: u64 = "meta_cluster.pending", reported [(2, 10, 21)];
    /// Those of them that change something.
    META_PENDING_CHANGES: u64 = "meta_cluster.pending_requests", reported [(2, 14, 0)];
    /// Whether it tells how long it takes to write down all streams and consumers.
    META_SNAPSHOT: () = "meta_cluster.snapshot", reported [(2, 11, 11), (2, 12, 2)];
    /// Nanoseconds that it took the last time.
    META_SNAPSHOT_TOOK: u64 = "meta_cluster.snapshot.last_duration" or Zero,
        reported [(2, 11, 11), (2, 12, 2)];
    /// When that was; the year 1 for never.
    META_SNAPSHOT_AT: Timestamp = "meta_cluster.snapshot.last_time",
        reported [(2, 11, 11), (2, 12, 2)];
    /// Level of its API. A stream or consumer states the level that it needs in its metadata.
    API_LEVEL: u64 = "api.level" or Zero, introduced [(2, 11, 0)];
    /// Most consumers of a stream without `max_consumers`; 0 and -1 for no limit.
    DEFAULT_MAX_CONSUMERS: i64 = "limits.default_max_consumers" or Zero, introduced [(2, 15, 0)];
}
