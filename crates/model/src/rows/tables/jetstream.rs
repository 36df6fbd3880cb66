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
    /// Whether JetStream is disabled.
    DISABLED: bool = "disabled" or Zero;
    /// Whether the reply has the configuration.
    CONFIG: () = "config";
    /// Domain.
    DOMAIN: SmolStr = "config.domain" or Zero is Setting;
    /// JetStream API requests in flight.
    API_INFLIGHT: u64 = "api.inflight" or Zero, reported [(2, 7, 0)];
    /// Streams with a replica on this server.
    STREAMS: u64 = "streams";
    /// Consumers with a replica on this server.
    CONSUMERS: u64 = "consumers";
    /// Whether the server is in a meta group. A standalone server is not.
    META: () = "meta_cluster";
    /// Name of the meta leader.
    META_LEADER: SmolStr = "meta_cluster.leader";
    /// Number of peers in the meta group, including offline ones.
    META_SIZE: u64 = "meta_cluster.cluster_size", reported [(2, 6, 2)];
    /// Number of peers that a quorum needs.
    META_QUORUM: u64 = "meta_cluster.quorum_needed", reported [(2, 15, 0)];
    /// JetStream API requests pending on this server. On the meta leader they include changes to streams and consumers.
    META_PENDING: u64 = "meta_cluster.pending", reported [(2, 10, 21)];
    /// Pending JetStream API requests other than info requests.
    META_PENDING_CHANGES: u64 = "meta_cluster.pending_requests", reported [(2, 14, 0)];
    /// Whether the server reports statistics of meta snapshots.
    META_SNAPSHOT: () = "meta_cluster.snapshot", reported [(2, 11, 11), (2, 12, 2)];
    /// Duration of the last meta snapshot in nanoseconds.
    META_SNAPSHOT_TOOK: u64 = "meta_cluster.snapshot.last_duration" in Nanoseconds or Zero,
        reported [(2, 11, 11), (2, 12, 2)];
    /// Time of the last meta snapshot; the year 1 for never.
    META_SNAPSHOT_AT: Timestamp = "meta_cluster.snapshot.last_time",
        reported [(2, 11, 11), (2, 12, 2)];
    /// JetStream API level. A stream or consumer states the level that it needs in its metadata.
    API_LEVEL: u64 = "api.level" or Zero, introduced [(2, 11, 0)];
    /// Consumer limit of streams that set no `max_consumers`; 0 and -1 for no limit.
    DEFAULT_MAX_CONSUMERS: i64 = "limits.default_max_consumers" or Zero, introduced [(2, 15, 0)];
}
