//! Columns of accounts, streams and consumers, from JSZ.

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::column::{columns, types};
use crate::rows::{Labels, Names};

types! {
    /// An account with JetStream on one server.
    Account = Accounts;
    /// A replica of a stream.
    Stream = Streams;
    /// A source of a stream.
    Source = Sources;
    /// A replica of a consumer.
    Consumer = Consumers;
    /// A priority group of a consumer.
    PriorityGroup = PriorityGroups;
}

/// Columns of [`Account`].
pub mod account {
    use super::{Account, SmolStr, columns};

    columns! { Account:
        /// Id; the name outside of operator mode.
        ID: SmolStr = "id";
        /// Name.
        NAME: SmolStr = "name";
        /// File storage limit in bytes, across all replicas; 18446744073709551615 for no
        /// limit. 0 if it may not use file storage, or if its limits are tiered (see `account-details`).
        MAX_STORAGE: u64 = "reserved_storage" in Bytes, reported [(2, 6, 0)];
        /// Memory storage limit in bytes, with the same special values as `max_storage`.
        MAX_MEMORY: u64 = "reserved_memory" in Bytes, reported [(2, 6, 0)];
        /// File storage used by its streams in bytes, across all servers and replicas.
        STORAGE: u64 = "storage" in Bytes;
        /// Memory storage used by its streams in bytes, across all servers and replicas.
        MEMORY: u64 = "memory" in Bytes;
        /// JetStream API requests that were answered with an error, across all servers.
        API_ERRORS: u64 = "api.errors" is Counter;
        /// JetStream API requests, across all servers.
        API_TOTAL: u64 = "api.total" is Counter;
    }
}

/// Columns of [`Source`].
pub mod source {
    use super::{SmolStr, Source, columns};

    columns! { Source:
        /// Name.
        NAME: SmolStr = "name";
        /// Lag in messages, as of the last message received.
        LAG: u64 = "lag";
        /// Nanoseconds since the last message or heartbeat, which is sent every second; -1 for never.
        ACTIVE: i64 = "active" in Nanoseconds;
        /// Why it cannot be reached.
        ERROR: SmolStr = "error.description" or Zero holds Message;
        /// Filter subject; empty for all subjects.
        FILTER: SmolStr = "filter_subject" or Zero;
        /// Whether it has subject transforms.
        TRANSFORMS: () = "subject_transforms";
        /// Whether it is in another domain or account.
        EXTERNAL: () = "external";
        /// Prefix of the subjects on which its messages arrive from another account.
        DELIVER: SmolStr = "external.deliver" or Zero;
    }
}

columns! { Stream:
    /// Name.
    NAME: SmolStr = "name";
    /// When it was created. A different time means that the stream was recreated.
    CREATED: Timestamp = "created", reported [(2, 9, 7)];
    /// Cluster of its servers.
    CLUSTER: SmolStr = "cluster.name";
    /// Name of its Raft group. A peer that has not joined yet reports none.
    GROUP: SmolStr = "cluster.raft_group", reported [(2, 10, 4)];
    /// Name of its Raft group, also reported for R1 streams.
    RAFT_GROUP: SmolStr = "stream_raft_group", reported [(2, 9, 15)];
    /// Name of the leader.
    LEADER: SmolStr = "cluster.leader";
    /// When the leader was elected. Only the leader reports it.
    LEADER_SINCE: Timestamp = "cluster.leader_since", reported [(2, 11, 9)];
    /// Messages.
    MESSAGES: u64 = "state.messages";
    /// Size of the messages in bytes.
    BYTES: u64 = "state.bytes" in Bytes;
    /// First sequence.
    FIRST_SEQ: u64 = "state.first_seq";
    /// Last sequence.
    LAST_SEQ: u64 = "state.last_seq";
    /// Timestamp of the first message.
    FIRST_TS: Timestamp = "state.first_ts";
    /// Timestamp of the last message; the year 1 if there never was one.
    LAST_TS: Timestamp = "state.last_ts";
    /// Number of unique subjects.
    SUBJECT_COUNT: u64 = "state.num_subjects" or Zero, reported [(2, 7, 2)];
    /// Consumers with a replica on this server.
    CONSUMERS: u64 = "state.consumer_count";
    /// Lag of a mirror in messages, as of the last message received.
    MIRROR_LAG: u64 = "mirror.lag", reported [(2, 7, 1)];
    /// Nanoseconds since a mirror last received a message or heartbeat, which is sent every second; -1 for never.
    MIRROR_ACTIVE: i64 = "mirror.active" in Nanoseconds, reported [(2, 7, 1)];
    /// Why a mirror cannot reach its origin.
    MIRROR_ERROR: SmolStr = "mirror.error.description" or Zero holds Message, reported [(2, 7, 1)];
    /// Subjects that it stores.
    SUBJECTS: Names = "config.subjects" or Zero is Setting;
    /// Retention policy: `limits`, `interest` or `workqueue`.
    RETENTION: SmolStr = "config.retention" is Setting holds Message;
    /// Storage type: `file` or `memory`.
    STORAGE: SmolStr = "config.storage" is Setting holds Message;
    /// Discard policy: at a limit, `old` deletes the oldest messages and `new` rejects new ones.
    DISCARD: SmolStr = "config.discard" is Setting holds Message;
    /// Number of replicas.
    REPLICAS: u64 = "config.num_replicas" is Setting;
    /// Maximum number of consumers; -1 for no limit.
    MAX_CONSUMERS: i64 = "config.max_consumers" is Setting;
    /// Maximum number of messages; -1 for no limit.
    MAX_MSGS: i64 = "config.max_msgs" is Setting;
    /// Maximum size in bytes; -1 for no limit.
    MAX_BYTES: i64 = "config.max_bytes" in Bytes is Setting;
    /// Maximum age of a message in nanoseconds; 0 for no limit.
    MAX_AGE: u64 = "config.max_age" in Nanoseconds or Zero is Setting;
    /// Maximum number of messages per subject; -1 for no limit.
    MAX_MSGS_PER_SUBJECT: i64 = "config.max_msgs_per_subject" is Setting;
    /// Maximum message size in bytes; -1 for no limit.
    MAX_MSG_SIZE: i64 = "config.max_msg_size" in Bytes is Setting;
    /// Duplicate window in nanoseconds.
    DUPLICATE_WINDOW: u64 = "config.duplicate_window" in Nanoseconds or Zero is Setting;
    /// The stream that it mirrors.
    MIRROR: SmolStr = "config.mirror.name" or Zero is Setting;
    /// Filter subject of a mirror; empty for all subjects.
    MIRROR_FILTER: SmolStr = "config.mirror.filter_subject" or Zero is Setting;
    /// Whether a mirror has subject transforms.
    MIRROR_TRANSFORMS: () = "config.mirror.subject_transforms";
    /// API prefix through which a mirror reaches an origin in another domain or account.
    MIRROR_API: SmolStr = "config.mirror.external.api" or Zero is Setting;
    /// Prefix of the subjects on which a mirror receives its messages from another account.
    MIRROR_DELIVER: SmolStr = "config.mirror.external.deliver" or Zero;
    /// Names of its sources.
    SOURCES: Names = "config.sources" or Zero is Setting;
    /// Placement cluster.
    PLACEMENT: SmolStr = "config.placement.cluster" or Zero is Setting;
    /// Placement tags.
    TAGS: Names = "config.placement.tags" or Zero is Setting;
    /// Compression: `none` or `s2`.
    COMPRESSION: SmolStr = "config.compression" or Zero is Setting holds Message;
    /// Whether it is sealed.
    SEALED: bool = "config.sealed" or Zero is Setting;
    /// Whether publish acknowledgements are disabled.
    NO_ACK: bool = "config.no_ack" or Zero is Setting;
    /// Whether every replica answers direct get requests.
    ALLOW_DIRECT: bool = "config.allow_direct" or Zero is Setting;
    /// Whether a mirror answers direct get requests for its origin.
    MIRROR_DIRECT: bool = "config.mirror_direct" or Zero is Setting;
    /// Whether messages cannot be deleted by clients.
    DENY_DELETE: bool = "config.deny_delete" or Zero is Setting;
    /// Whether clients cannot purge it.
    DENY_PURGE: bool = "config.deny_purge" or Zero is Setting;
    /// Whether rollup headers are allowed.
    ALLOW_ROLLUP: bool = "config.allow_rollup_hdrs" or Zero is Setting;
    /// Whether per-message TTLs are allowed.
    ALLOW_MSG_TTL: bool = "config.allow_msg_ttl" or Zero is Setting, introduced [(2, 11, 0)];
    /// Description.
    DESCRIPTION: SmolStr = "config.description" or Zero is Setting holds Prose;
    /// Destination subject of `republish`.
    REPUBLISH: SmolStr = "config.republish.dest" or Zero is Setting;
    /// Destination of its subject transform.
    TRANSFORM: SmolStr = "config.subject_transform.dest" or Zero is Setting;
    /// Default and maximum `inactive_threshold` of its consumers in nanoseconds; 0 for no limit.
    CONSUMER_INACTIVE: u64 = "config.consumer_limits.inactive_threshold" in Nanoseconds or Zero is Setting;
    /// Default and maximum `max_ack_pending` of its consumers; 0 for no limit.
    CONSUMER_ACK_PENDING: u64 = "config.consumer_limits.max_ack_pending" or Zero is Setting;
    /// TTL of subject delete markers in nanoseconds.
    MARKER_TTL: u64 = "config.subject_delete_marker_ttl" in Nanoseconds or Zero is Setting,
        introduced [(2, 11, 0)];
    /// Whether new messages are rejected at `max_msgs_per_subject`.
    DISCARD_PER_SUBJECT: bool = "config.discard_new_per_subject" or Zero is Setting;
    /// Whether messages are counters.
    ALLOW_COUNTER: bool = "config.allow_msg_counter" or Zero is Setting, introduced [(2, 12, 0)];
    /// Whether atomic batch publishing is allowed.
    ALLOW_ATOMIC: bool = "config.allow_atomic" or Zero is Setting, introduced [(2, 12, 0)];
    /// Whether fast batch publishing is allowed.
    ALLOW_BATCHED: bool = "config.allow_batched" or Zero is Setting, introduced [(2, 14, 0)];
    /// Persist mode: `default` or `async`.
    PERSIST_MODE: SmolStr = "config.persist_mode" or Zero is Setting holds Message, introduced [(2, 12, 0)];
    /// Whether message schedules are allowed.
    ALLOW_SCHEDULES: bool = "config.allow_msg_schedules" or Zero is Setting,
        introduced [(2, 12, 0)];
    /// Metadata.
    METADATA: Labels = "config.metadata" or Zero is Setting;
    /// Whether it is being scaled or moved to other servers.
    MIGRATING: () = "cluster.desired", reported [(2, 15, 0)];
}

/// Columns of [`Consumer`].
pub mod consumer {
    use super::{Consumer, Labels, Names, SmolStr, Timestamp, columns};

    columns! { Consumer:
        /// Name.
        NAME: SmolStr = "name";
        /// When it was created. A different time means that the consumer was recreated.
        CREATED: Timestamp = "created";
        /// The server's clock.
        NOW: Timestamp = "ts", reported [(2, 10, 0)];
        /// Name of its Raft group. An R1 consumer reports none, nor does a peer that has not joined yet.
        GROUP: SmolStr = "cluster.raft_group", reported [(2, 10, 4)];
        /// Name of the leader.
        LEADER: SmolStr = "cluster.leader";
        /// When the leader was elected. Only the leader reports it.
        LEADER_SINCE: Timestamp = "cluster.leader_since", reported [(2, 11, 9)];
        /// Number of replicas; 0 inherits that of the stream, but means 1 for an ephemeral consumer with `limits` retention.
        REPLICAS: u64 = "config.num_replicas" or Zero is Setting;
        /// Filter subject; empty for all subjects.
        FILTER: SmolStr = "config.filter_subject" or Zero is Setting;
        /// Filter subjects, if there are several.
        FILTERS: Names = "config.filter_subjects" or Zero is Setting;
        /// Consumer sequence of the last delivery.
        DELIVERED: u64 = "delivered.consumer_seq";
        /// Stream sequence of the last delivered message.
        DELIVERED_SEQ: u64 = "delivered.stream_seq";
        /// Time of the last delivery or in-progress ack. It is lost when the leader restarts.
        DELIVERED_AT: Timestamp = "delivered.last_active", reported [(2, 4, 0)];
        /// Consumer sequence of the ack floor.
        ACKED: u64 = "ack_floor.consumer_seq";
        /// Time of the last ack. It is lost when the leader restarts.
        ACKED_AT: Timestamp = "ack_floor.last_active", reported [(2, 4, 0)];
        /// Outstanding acks.
        ACK_PENDING: u64 = "num_ack_pending";
        /// Redelivered messages that are not yet acknowledged.
        REDELIVERED: u64 = "num_redelivered";
        /// Unprocessed messages.
        PENDING: u64 = "num_pending";
        /// Waiting pull requests.
        WAITING: u64 = "num_waiting" or Zero;
        /// Whether a push consumer has a subscriber.
        PUSH_BOUND: bool = "push_bound" or Zero, reported [(2, 4, 0)];
        /// Whether it is paused.
        PAUSED: bool = "paused" or Zero, introduced [(2, 11, 0)];
        /// Maximum number of outstanding acks; 0 and -1 for no limit.
        MAX_ACK_PENDING: i64 = "config.max_ack_pending" or Zero is Setting;
        /// Rate limit in bits per second; 0 for no limit.
        RATE_LIMIT: u64 = "config.rate_limit_bps" or Zero is Setting;
        /// Replay policy: `instant` or `original`.
        REPLAY: SmolStr = "config.replay_policy" is Setting holds Message;
        /// Priority policy: `overflow`, `pinned_client` or `prioritized`.
        PRIORITY: SmolStr = "config.priority_policy" or Zero is Setting holds Message, introduced [(2, 11, 0)];
        /// Metadata.
        METADATA: Labels = "config.metadata" or Zero is Setting;
        /// Stream sequence of the ack floor.
        ACKED_SEQ: u64 = "ack_floor.stream_seq";
        /// Its durable name; empty if it is ephemeral.
        DURABLE: SmolStr = "config.durable_name" or Zero is Setting;
        /// Deliver subject; empty for a pull consumer.
        DELIVER_SUBJECT: SmolStr = "config.deliver_subject" or Zero is Setting;
        /// Ack policy: `explicit`, `all` or `none`.
        ACK_POLICY: SmolStr = "config.ack_policy" is Setting holds Message;
        /// Nanoseconds after which an unacknowledged message is redelivered.
        ACK_WAIT: u64 = "config.ack_wait" in Nanoseconds or Zero is Setting;
        /// Maximum number of deliveries of a message; 0 and -1 for no limit.
        MAX_DELIVER: i64 = "config.max_deliver" or Zero is Setting;
        /// Whether a push consumer waits for its client to answer flow control requests.
        FLOW_CONTROL: bool = "config.flow_control" or Zero is Setting;
        /// Whether the server created it for a mirror or source.
        SOURCING: bool = "config.sourcing" or Zero is Setting, introduced [(2, 14, 0)];
    }
}

/// Columns of [`PriorityGroup`].
pub mod priority {
    use super::{PriorityGroup, SmolStr, columns};

    columns! { PriorityGroup:
        /// Name.
        NAME: SmolStr = "group", introduced [(2, 11, 0)];
        /// Id of the pinned client.
        PINNED: SmolStr = "pinned_client_id" or Zero, introduced [(2, 11, 0)];
    }
}
