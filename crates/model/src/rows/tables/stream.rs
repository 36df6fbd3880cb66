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
    /// A stream from which another one gathers, as a replica of that one sees it.
    Source = Sources;
    /// A replica of a consumer.
    Consumer = Consumers;
    /// A group of clients of a consumer.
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
        /// Most bytes that its streams may take on disk, over all replicas; 18446744073709551615 for no
        /// limit. 0 if it may not use file storage, or if its limits are tiered (see `account-details`).
        MAX_STORAGE: u64 = "reserved_storage", reported [(2, 6, 0)];
        /// The same for memory.
        MAX_MEMORY: u64 = "reserved_memory", reported [(2, 6, 0)];
        /// Bytes that its streams take on disk, over all servers and replicas.
        STORAGE: u64 = "storage";
        /// Bytes that its streams take in memory, over all servers and replicas.
        MEMORY: u64 = "memory";
    }
}

/// Columns of [`Source`].
pub mod source {
    use super::{SmolStr, Source, columns};

    columns! { Source:
        /// Name.
        NAME: SmolStr = "name";
        /// Messages that were left to take when the last one came.
        LAG: u64 = "lag";
        /// Nanoseconds since its last word, which comes every second; -1 for never.
        ACTIVE: i64 = "active";
        /// Why it cannot be reached.
        ERROR: SmolStr = "error.description" or Zero holds Message;
        /// The subject that is taken from it; empty for all.
        FILTER: SmolStr = "filter_subject" or Zero;
        /// Whether only some subjects are taken, or renamed.
        TRANSFORMS: () = "subject_transforms";
        /// Whether it is in another domain or account.
        EXTERNAL: () = "external";
    }
}

columns! { Stream:
    /// Name.
    NAME: SmolStr = "name";
    /// When it was created. Another time means another stream.
    CREATED: Timestamp = "created", reported [(2, 9, 7)];
    /// Cluster of its servers.
    CLUSTER: SmolStr = "cluster.name";
    /// Raft group, as its members name it. A member that has not joined yet has none.
    GROUP: SmolStr = "cluster.raft_group", reported [(2, 10, 4)];
    /// Raft group, also of a stream with one replica.
    RAFT_GROUP: SmolStr = "stream_raft_group", reported [(2, 9, 15)];
    /// Name of the server that leads.
    LEADER: SmolStr = "cluster.leader";
    /// Since when it leads. Only the leader reports it.
    LEADER_SINCE: Timestamp = "cluster.leader_since", reported [(2, 11, 9)];
    /// Messages.
    MESSAGES: u64 = "state.messages";
    /// Their bytes.
    BYTES: u64 = "state.bytes";
    /// First sequence.
    FIRST_SEQ: u64 = "state.first_seq";
    /// Last sequence.
    LAST_SEQ: u64 = "state.last_seq";
    /// When the first message came.
    FIRST_TS: Timestamp = "state.first_ts";
    /// When the last message came; the year 1 for never.
    LAST_TS: Timestamp = "state.last_ts";
    /// Different subjects among its messages.
    SUBJECT_COUNT: u64 = "state.num_subjects" or Zero, reported [(2, 7, 2)];
    /// Consumers with a replica on this server.
    CONSUMERS: u64 = "state.consumer_count";
    /// Messages of its origin that a mirror had left to take when the last one came.
    MIRROR_LAG: u64 = "mirror.lag", reported [(2, 7, 1)];
    /// Nanoseconds since a mirror had the last word of its origin, which comes every second; -1 for never.
    MIRROR_ACTIVE: i64 = "mirror.active", reported [(2, 7, 1)];
    /// Why a mirror cannot reach its origin.
    MIRROR_ERROR: SmolStr = "mirror.error.description" or Zero holds Message, reported [(2, 7, 1)];
    /// Subjects that it stores.
    SUBJECTS: Names = "config.subjects" or Zero is Setting;
    /// When messages are deleted: `limits`, `interest` or `workqueue`.
    RETENTION: SmolStr = "config.retention" is Setting holds Message;
    /// Where messages are kept: `file` or `memory`.
    STORAGE: SmolStr = "config.storage" is Setting holds Message;
    /// What happens at a limit: `old` deletes messages, `new` refuses them.
    DISCARD: SmolStr = "config.discard" is Setting holds Message;
    /// How many replicas it should have.
    REPLICAS: u64 = "config.num_replicas" is Setting;
    /// Most consumers; -1 for no limit.
    MAX_CONSUMERS: i64 = "config.max_consumers" is Setting;
    /// Most messages; -1 for no limit.
    MAX_MSGS: i64 = "config.max_msgs" is Setting;
    /// Most bytes; -1 for no limit.
    MAX_BYTES: i64 = "config.max_bytes" is Setting;
    /// Nanoseconds that a message is kept; 0 for no limit.
    MAX_AGE: u64 = "config.max_age" or Zero is Setting;
    /// Most messages of one subject; -1 for no limit.
    MAX_MSGS_PER_SUBJECT: i64 = "config.max_msgs_per_subject" is Setting;
    /// Most bytes of one message; -1 for no limit.
    MAX_MSG_SIZE: i64 = "config.max_msg_size" is Setting;
    /// Nanoseconds in which a repeated message is recognised.
    DUPLICATE_WINDOW: u64 = "config.duplicate_window" or Zero is Setting;
    /// The stream that it copies.
    MIRROR: SmolStr = "config.mirror.name" or Zero is Setting;
    /// The subject that a mirror takes of its origin; empty for all.
    MIRROR_FILTER: SmolStr = "config.mirror.filter_subject" or Zero is Setting;
    /// Whether a mirror takes some subjects only, or renames them.
    MIRROR_TRANSFORMS: () = "config.mirror.subject_transforms";
    /// Where a mirror reaches an origin of another domain or account.
    MIRROR_API: SmolStr = "config.mirror.external.api" or Zero is Setting;
    /// The streams that it gathers from.
    SOURCES: Names = "config.sources" or Zero is Setting;
    /// Cluster in which it was asked to be.
    PLACEMENT: SmolStr = "config.placement.cluster" or Zero is Setting;
    /// Tags that its servers must have.
    TAGS: Names = "config.placement.tags" or Zero is Setting;
    /// Compression: `none` or `s2`.
    COMPRESSION: SmolStr = "config.compression" or Zero is Setting holds Message;
    /// Whether nothing can be changed any more.
    SEALED: bool = "config.sealed" or Zero is Setting;
    /// Whether publishers get no answer.
    NO_ACK: bool = "config.no_ack" or Zero is Setting;
    /// Whether every replica answers requests for single messages.
    ALLOW_DIRECT: bool = "config.allow_direct" or Zero is Setting;
    /// Whether a mirror answers requests for single messages of its source.
    MIRROR_DIRECT: bool = "config.mirror_direct" or Zero is Setting;
    /// Whether messages cannot be deleted by clients.
    DENY_DELETE: bool = "config.deny_delete" or Zero is Setting;
    /// Whether clients cannot purge it.
    DENY_PURGE: bool = "config.deny_purge" or Zero is Setting;
    /// Whether a message may replace all before it.
    ALLOW_ROLLUP: bool = "config.allow_rollup_hdrs" or Zero is Setting;
    /// Whether a message may say how long it is kept.
    ALLOW_MSG_TTL: bool = "config.allow_msg_ttl" or Zero is Setting, introduced [(2, 11, 0)];
    /// Text for people.
    DESCRIPTION: SmolStr = "config.description" or Zero is Setting holds Prose;
    /// The subject to which stored messages are published again.
    REPUBLISH: SmolStr = "config.republish.dest" or Zero is Setting;
    /// The subject under which messages are stored.
    TRANSFORM: SmolStr = "config.subject_transform.dest" or Zero is Setting;
    /// Nanoseconds after which unused consumers are deleted; 0 for no limit.
    CONSUMER_INACTIVE: u64 = "config.consumer_limits.inactive_threshold" or Zero is Setting;
    /// Most unacknowledged messages of a consumer; 0 for no limit.
    CONSUMER_ACK_PENDING: u64 = "config.consumer_limits.max_ack_pending" or Zero is Setting;
    /// Nanoseconds that a marker of a deleted message is kept.
    MARKER_TTL: u64 = "config.subject_delete_marker_ttl" or Zero is Setting,
        introduced [(2, 11, 0)];
    /// Whether messages are refused at the limit of their subject.
    DISCARD_PER_SUBJECT: bool = "config.discard_new_per_subject" or Zero is Setting;
    /// Whether messages are counters.
    ALLOW_COUNTER: bool = "config.allow_msg_counter" or Zero is Setting, introduced [(2, 12, 0)];
    /// Whether several messages can be stored at once.
    ALLOW_ATOMIC: bool = "config.allow_atomic" or Zero is Setting, introduced [(2, 12, 0)];
    /// Whether messages can be sent in batches.
    ALLOW_BATCHED: bool = "config.allow_batched" or Zero is Setting, introduced [(2, 14, 0)];
    /// Whether messages are written to disk at once.
    PERSIST_MODE: SmolStr = "config.persist_mode" or Zero is Setting holds Message, introduced [(2, 12, 0)];
    /// Whether messages can be stored later.
    ALLOW_SCHEDULES: bool = "config.allow_msg_schedules" or Zero is Setting,
        introduced [(2, 12, 0)];
    /// Texts that its owner attached.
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
        /// When it was created. Another time means another consumer.
        CREATED: Timestamp = "created";
        /// The server's clock.
        NOW: Timestamp = "ts", reported [(2, 10, 0)];
        /// Raft group, as its members name it. One replica has none, nor has a member that has not joined yet.
        GROUP: SmolStr = "cluster.raft_group", reported [(2, 10, 4)];
        /// Name of the server that leads.
        LEADER: SmolStr = "cluster.leader";
        /// Since when it leads. Only the leader reports it.
        LEADER_SINCE: Timestamp = "cluster.leader_since", reported [(2, 11, 9)];
        /// How many replicas it should have; 0 for as many as its stream.
        REPLICAS: u64 = "config.num_replicas" or Zero is Setting;
        /// The subject that it takes; empty for all.
        FILTER: SmolStr = "config.filter_subject" or Zero is Setting;
        /// The subjects that it takes, if there are several.
        FILTERS: Names = "config.filter_subjects" or Zero is Setting;
        /// Deliveries so far.
        DELIVERED: u64 = "delivered.consumer_seq";
        /// Sequence of the last message that it delivered.
        DELIVERED_SEQ: u64 = "delivered.stream_seq";
        /// When it last delivered. The leader forgets it with a restart.
        DELIVERED_AT: Timestamp = "delivered.last_active", reported [(2, 4, 0)];
        /// Deliveries up to which all are acknowledged.
        ACKED: u64 = "ack_floor.consumer_seq";
        /// When the last one was acknowledged. The leader forgets it with a restart.
        ACKED_AT: Timestamp = "ack_floor.last_active", reported [(2, 4, 0)];
        /// Messages that were delivered and wait for their acknowledgement.
        ACK_PENDING: u64 = "num_ack_pending";
        /// Messages that are being delivered again at this moment.
        REDELIVERED: u64 = "num_redelivered";
        /// Messages that wait.
        PENDING: u64 = "num_pending";
        /// Clients that wait for a message.
        WAITING: u64 = "num_waiting" or Zero;
        /// Whether a client is subscribed to it.
        PUSH_BOUND: bool = "push_bound" or Zero, reported [(2, 4, 0)];
        /// Whether its owner paused it.
        PAUSED: bool = "paused" or Zero, introduced [(2, 11, 0)];
        /// Most messages that may wait for their acknowledgement; 0 and -1 for no limit.
        MAX_ACK_PENDING: i64 = "config.max_ack_pending" or Zero is Setting;
        /// Most bits per second; 0 for no limit.
        RATE_LIMIT: u64 = "config.rate_limit_bps" or Zero is Setting;
        /// How fast it delivers old messages: `instant`, or `original` for as they came.
        REPLAY: SmolStr = "config.replay_policy" is Setting holds Message;
        /// Which clients come first: `overflow`, `pinned_client` or `prioritized`.
        PRIORITY: SmolStr = "config.priority_policy" or Zero is Setting holds Message, introduced [(2, 11, 0)];
        /// Texts that its owner attached.
        METADATA: Labels = "config.metadata" or Zero is Setting;
        /// Sequence of the stream up to which all messages are acknowledged.
        ACKED_SEQ: u64 = "ack_floor.stream_seq";
        /// Its durable name; empty if it is ephemeral.
        DURABLE: SmolStr = "config.durable_name" or Zero is Setting;
        /// The subject to which it pushes; empty for a pull consumer.
        DELIVER_SUBJECT: SmolStr = "config.deliver_subject" or Zero is Setting;
        /// What clients acknowledge: `explicit`, `all` or `none`.
        ACK_POLICY: SmolStr = "config.ack_policy" is Setting holds Message;
        /// Nanoseconds after which an unacknowledged message is redelivered.
        ACK_WAIT: u64 = "config.ack_wait" or Zero is Setting;
        /// Most deliveries of one message; 0 and -1 for no limit.
        MAX_DELIVER: i64 = "config.max_deliver" or Zero is Setting;
    }
}

/// Columns of [`PriorityGroup`].
pub mod priority {
    use super::{PriorityGroup, SmolStr, columns};

    columns! { PriorityGroup:
        /// Name.
        NAME: SmolStr = "group", introduced [(2, 11, 0)];
        /// The client that gets all messages as long as it answers.
        PINNED: SmolStr = "pinned_client_id" or Zero, introduced [(2, 11, 0)];
    }
}
