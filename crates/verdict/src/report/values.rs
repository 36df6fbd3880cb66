//! The values in the rows of tables. Null means unknown, and a limit of -1 means that there is none.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::measure::Amount;
use super::table::TableRow;
use crate::report::Placed;

/// A server.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ServerValues {
    /// Version.
    pub version: Option<String>,
    /// Whether it leads the JetStream meta group.
    pub meta_leader: bool,
    /// Time since it started.
    pub uptime_ns: Option<u64>,
    /// Client connections.
    pub connections: Option<u64>,
    /// Subscriptions.
    pub subscriptions: Option<u64>,
    /// Resident memory in bytes.
    pub memory: Option<u64>,
    /// CPU usage in percent of one core.
    pub cpu: Option<Amount>,
    /// Slow consumers since it started.
    pub slow_consumers: Option<u64>,
    /// Whether JetStream is enabled.
    pub jetstream: Option<bool>,
    /// Replicated streams and consumers that it holds.
    pub ha_assets: Option<u64>,
    /// Bytes of JetStream file storage in use.
    pub file_storage: Option<u64>,
    /// The limit of `file_storage`.
    pub max_file_store: Option<i64>,
    /// Bytes of JetStream memory storage in use.
    pub memory_storage: Option<u64>,
    /// The limit of `memory_storage`.
    pub max_memory_store: Option<i64>,
    /// Where it runs in Kubernetes; absent unless it is joined to a pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub platform: Option<Placed>,
}

/// A stream.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct StreamValues {
    /// `file` or `memory`.
    pub storage: Option<String>,
    /// `limits`, `interest` or `workqueue`.
    pub retention: Option<String>,
    /// Configured number of replicas.
    pub num_replicas: Option<u64>,
    /// Consumers.
    pub consumers: Option<u64>,
    /// Messages.
    pub messages: Option<u64>,
    /// Bytes of one replica.
    pub bytes: Option<u64>,
    /// Change of `bytes` since the first epoch that had the stream; null if that is the epoch shown.
    pub bytes_change: Option<i64>,
    /// `max_age`; 0 for no limit.
    pub max_age_ns: Option<u64>,
    /// Whether the input shows the limits of the stream.
    pub limits_known: bool,
    /// The limit that it is nearest to, of `max_msgs`, `max_bytes` and `max_consumers`; null if none is set or known.
    pub limit: Option<Usage>,
    /// Its replicas, the leader first.
    pub replicas: Vec<Replica>,
    /// Up to three of its consumers, by rank, which a page shows under the stream.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub top_consumers: Vec<TableRow<ConsumerValues>>,
}

/// A consumer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConsumerValues {
    /// Messages that were not delivered yet (`num_pending`).
    pub unprocessed: Option<u64>,
    /// Messages that were delivered and not acknowledged.
    pub ack_pending: Option<u64>,
    /// The limit of `ack_pending`.
    pub max_ack_pending: Option<i64>,
    /// Unacknowledged messages that were delivered more than once.
    pub redelivered: Option<u64>,
    /// Waiting pull requests.
    pub waiting: Option<u64>,
    /// Whether it has ever had an acknowledgement.
    pub acked: Option<bool>,
    /// Time since the last acknowledgement.
    pub last_ack_ns: Option<u64>,
    /// Its replicas, the leader first.
    pub replicas: Vec<Replica>,
}

/// An account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AccountValues {
    /// Whether it is the system account.
    pub system: bool,
    /// Client connections on all servers.
    pub connections: Option<u64>,
    /// The limit of `connections`. Only an account JWT shows it.
    pub max_connections: Option<i64>,
    /// Subscriptions on all servers.
    pub subscriptions: Option<u64>,
    /// Streams.
    pub streams: Option<u64>,
    /// Consumers.
    pub consumers: Option<u64>,
    /// Messages in its streams, counting one replica of each.
    pub messages: Option<u64>,
    /// Bytes in its streams, counting one replica of each.
    pub bytes: Option<u64>,
    /// The JetStream storage limit that it is nearest to; null if none is set or known.
    pub limit: Option<Usage>,
    /// When its JWT expires, in seconds since 1970; 0 for never.
    pub expires: Option<i64>,
}

/// A client connection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConnectionValues {
    /// Its id on its server.
    pub cid: u64,
    /// The name that the client gave; empty if it gave none.
    pub name: String,
    /// Its account, by name where one is known.
    pub account: Option<String>,
    /// Bytes waiting to be sent to it.
    pub pending: Option<u64>,
    /// The highest `pending` in any epoch up to the one shown.
    pub peak_pending: Option<u64>,
    /// The server's limit of `pending`.
    pub max_pending: Option<u64>,
    /// Round-trip time.
    pub rtt_ns: Option<u64>,
    /// Subscriptions.
    pub subscriptions: Option<u64>,
    /// When it was closed, if a server reported that.
    pub closed_at: Option<String>,
    /// The server's reason for closing it.
    pub closed_reason: Option<String>,
}

/// A service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ServiceValues {
    /// Instances.
    pub instances: Option<u64>,
    /// The versions that they report.
    pub versions: Vec<String>,
    /// Requests since the instances started.
    pub requests: Option<u64>,
    /// Errors since the instances started.
    pub errors: Option<u64>,
    /// The servers that they are connected to, as far as known.
    pub servers: Vec<String>,
    /// Where it runs in Kubernetes; absent unless it is joined to a pod.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub platform: Option<Placed>,
}

/// How much of a limit is used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Usage {
    /// Name of the setting, such as `max_bytes`.
    pub setting: String,
    /// What is used.
    pub used: u64,
    /// The limit, above 0.
    pub max: u64,
}

impl Usage {
    /// The used share in millionths, rounded down.
    pub fn millionths(&self) -> u64 {
        let share = u128::from(self.used) * 1_000_000 / u128::from(self.max.max(1));
        u64::try_from(share).unwrap_or(u64::MAX)
    }
}

/// A replica of a stream or consumer, as the leader sees it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Replica {
    /// Name of its server.
    pub server: String,
    /// Whether it is the leader.
    pub leader: bool,
    /// Whether it is current; null if there is no leader to say so.
    pub current: Option<bool>,
    /// Whether it is offline.
    pub offline: bool,
    /// Raft entries that it lags behind the leader.
    pub lag: Option<u64>,
    /// The difference between the last sequence of the leader and its own; null for a consumer.
    pub messages_behind: Option<u64>,
}
