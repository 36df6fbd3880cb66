//! Columns of accounts, from ACCOUNTZ and the statistics of accounts.

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::Names;
use crate::rows::column::{columns, types};

types! {
    /// The accounts that a server knows.
    AccountList = AccountLists;
    /// An account on one server.
    AccountDetail = AccountDetails;
    /// An active import.
    Import = Imports;
    /// An export.
    Export = Exports;
    /// An import, as the JWT of the account declares it.
    DeclaredImport = DeclaredImports;
    /// Statistics of the accounts on one server.
    AccountStatistics = AccountStatistics;
    /// Statistics of an account on one server.
    AccountCounters = AccountCounters;
}

/// Columns of [`AccountList`].
pub mod list {
    use super::{AccountList, Names, SmolStr, columns};

    columns! { AccountList:
        /// Ids of the accounts. In operator mode, only those that the server has loaded.
        ACCOUNTS: Names = "accounts";
        /// Id of the system account.
        SYSTEM_ACCOUNT: SmolStr = "system_account" or Zero is Setting;
    }
}

/// Columns of [`AccountDetail`].
pub mod detail {
    use super::{AccountDetail, Names, SmolStr, Timestamp, columns};

    columns! { AccountDetail:
        /// The server's clock.
        NOW: Timestamp = "now";
        /// Id of the system account.
        SYSTEM_ACCOUNT: SmolStr = "system_account" or Zero is Setting;
        /// Id; the name outside of operator mode.
        ID: SmolStr = "account_detail.account_name";
        /// Name. In operator mode, all releases report it.
        NAME: SmolStr = "account_detail.name_tag" or Zero, reported [(2, 11, 0)];
        /// When the server loaded it.
        UPDATED: Timestamp = "account_detail.update_time";
        /// Whether its JWT has expired.
        EXPIRED: bool = "account_detail.expired" or Zero;
        /// Whether all its imports are resolved.
        COMPLETE: bool = "account_detail.complete" or Zero;
        /// Client connections on this server.
        CLIENTS: u64 = "account_detail.client_connections" or Zero;
        /// Leafnode connections on this server.
        LEAFS: u64 = "account_detail.leafnode_connections" or Zero;
        /// Whether the reply has a decoded JWT, as it does in operator mode.
        DECODED: () = "account_detail.decoded_jwt";
        /// Signing keys of the account.
        SIGNING_KEYS: Names = "account_detail.decoded_jwt.nats.signing_keys" or Zero is Setting;
        /// When the JWT expires, in seconds since 1970; 0 for never.
        EXPIRES: i64 = "account_detail.decoded_jwt.exp" or Zero is Setting;
        /// Maximum number of client connections across all servers; -1 for no limit, 0 allows none.
        MAX_CLIENTS: i64 = "account_detail.decoded_jwt.nats.limits.conn" or Zero is Setting;
        /// Maximum number of leafnode connections across all servers; -1 for no limit, 0 allows none.
        MAX_LEAFS: i64 = "account_detail.decoded_jwt.nats.limits.leaf" or Zero is Setting;
        /// Maximum number of subscriptions per connection; -1 for no limit, 0 allows none.
        MAX_SUBSCRIPTIONS: i64 = "account_detail.decoded_jwt.nats.limits.subs" or Zero is Setting;
        /// File storage limit of tier R1 in bytes, counting one replica of each stream; -1 for no limit.
        R1_MAX_STORAGE: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R1.disk_storage" in Bytes is Setting;
        /// Memory storage limit of tier R1 in bytes, counting one replica of each stream; -1 for no limit.
        R1_MAX_MEMORY: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R1.mem_storage" in Bytes is Setting;
        /// File storage limit of tier R2 in bytes, counting one replica of each stream; -1 for no limit.
        R2_MAX_STORAGE: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R2.disk_storage" in Bytes is Setting;
        /// Memory storage limit of tier R2 in bytes, counting one replica of each stream; -1 for no limit.
        R2_MAX_MEMORY: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R2.mem_storage" in Bytes is Setting;
        /// File storage limit of tier R3 in bytes, counting one replica of each stream; -1 for no limit.
        R3_MAX_STORAGE: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R3.disk_storage" in Bytes is Setting;
        /// Memory storage limit of tier R3 in bytes, counting one replica of each stream; -1 for no limit.
        R3_MAX_MEMORY: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R3.mem_storage" in Bytes is Setting;
        /// File storage limit of tier R4 in bytes, counting one replica of each stream; -1 for no limit.
        R4_MAX_STORAGE: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R4.disk_storage" in Bytes is Setting;
        /// Memory storage limit of tier R4 in bytes, counting one replica of each stream; -1 for no limit.
        R4_MAX_MEMORY: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R4.mem_storage" in Bytes is Setting;
        /// File storage limit of tier R5 in bytes, counting one replica of each stream; -1 for no limit.
        R5_MAX_STORAGE: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R5.disk_storage" in Bytes is Setting;
        /// Memory storage limit of tier R5 in bytes, counting one replica of each stream; -1 for no limit.
        R5_MAX_MEMORY: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R5.mem_storage" in Bytes is Setting;
        /// Its JWT; empty outside of operator mode.
        JWT: SmolStr = "account_detail.jwt" or Zero holds Jwt;
        /// The users that its JWT revokes.
        REVOCATIONS: Names = "account_detail.decoded_jwt.nats.revocations" or Zero;
        /// Maximum number of consumers per stream; 0 and -1 for no limit.
        MAX_CONSUMERS: i64 = "account_detail.decoded_jwt.nats.limits.consumer" or Zero is Setting;
        /// Maximum number of consumers per stream in tier R1; -1 for no limit.
        R1_MAX_CONSUMERS: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R1.consumer" is Setting;
        /// Maximum number of consumers per stream in tier R2; -1 for no limit.
        R2_MAX_CONSUMERS: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R2.consumer" is Setting;
        /// Maximum number of consumers per stream in tier R3; -1 for no limit.
        R3_MAX_CONSUMERS: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R3.consumer" is Setting;
        /// Maximum number of consumers per stream in tier R4; -1 for no limit.
        R4_MAX_CONSUMERS: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R4.consumer" is Setting;
        /// Maximum number of consumers per stream in tier R5; -1 for no limit.
        R5_MAX_CONSUMERS: i64 = "account_detail.decoded_jwt.nats.limits.tiered_limits.R5.consumer" is Setting;
        /// Subscriptions that the server knows, including those on other servers of its cluster.
        SUBSCRIPTIONS: u64 = "account_detail.sublist_stats.num_subscriptions", reported [(2, 2, 0)];
        /// Subscriptions that were added since the server started.
        INSERTS: u64 = "account_detail.sublist_stats.num_inserts", reported [(2, 2, 0)];
        /// Subscriptions that were removed since the server started.
        REMOVES: u64 = "account_detail.sublist_stats.num_removes", reported [(2, 2, 0)];
        /// Subjects in the sublist cache, from which the fan-out is calculated.
        CACHED: u64 = "account_detail.sublist_stats.num_cache";
        /// Highest number of subscribers of a cached subject.
        MAX_FANOUT: u64 = "account_detail.sublist_stats.max_fanout", reported [(2, 2, 0)];
        /// Average number of subscribers of the cached subjects.
        AVG_FANOUT: f64 = "account_detail.sublist_stats.avg_fanout", reported [(2, 2, 0)];
    }
}

/// Columns of [`Import`].
pub mod import {
    use super::{Import, SmolStr, columns};

    columns! { Import:
        /// Subject in the exporting account.
        SUBJECT: SmolStr = "subject";
        /// The exporting account.
        ACCOUNT: SmolStr = "account";
        /// Subject in this account.
        LOCAL_SUBJECT: SmolStr = "local_subject" or Zero;
        /// `stream` or `service`.
        KIND: SmolStr = "type" holds Message;
        /// Whether the import has become invalid.
        INVALID: bool = "invalid" or Zero;
    }
}

/// Columns of [`Export`].
pub mod export {
    use super::{Export, Names, SmolStr, columns};

    columns! { Export:
        /// Subject.
        SUBJECT: SmolStr = "subject";
        /// `stream` or `service`.
        KIND: SmolStr = "type" holds Message;
        /// Whether an import needs an activation token.
        TOKEN_REQUIRED: bool = "token_req" or Zero;
        /// The accounts that may import it; empty for all.
        APPROVED: Names = "approved_accounts" or Zero;
    }
}

/// Columns of [`DeclaredImport`].
pub mod declared {
    use super::{DeclaredImport, SmolStr, columns};

    columns! { DeclaredImport:
        /// Subject in the exporting account.
        SUBJECT: SmolStr = "subject" or Zero;
        /// The exporting account.
        ACCOUNT: SmolStr = "account" or Zero;
        /// `stream` or `service`.
        KIND: SmolStr = "type" or Zero holds Message;
        /// Activation token; empty if the export is public.
        TOKEN: SmolStr = "token" or Zero holds Jwt;
        /// Predecessor of `local_subject`. In a service import it is the exported subject, and `subject` the local one.
        TO: SmolStr = "to" or Zero;
    }
}

/// Columns of [`AccountStatistics`].
pub mod statistics {
    use super::{AccountStatistics, Timestamp, columns};

    columns! { AccountStatistics:
        /// The server's clock.
        NOW: Timestamp = "now";
    }
}

/// Columns of [`AccountCounters`].
pub mod counters {
    use super::{AccountCounters, SmolStr, columns};

    columns! { AccountCounters:
        /// Id; the name outside of operator mode.
        ID: SmolStr = "acc";
        /// Client connections.
        CLIENTS: u64 = "conns" or Zero;
        /// Leafnode connections.
        LEAFS: u64 = "leafnodes" or Zero;
        /// Subscriptions.
        SUBSCRIPTIONS: u64 = "num_subscriptions" or Zero, reported [(2, 10, 0)];
        /// Slow consumers of all kinds: clients, routes, gateways and leaf nodes.
        SLOW_CONSUMERS: u64 = "slow_consumers" or Zero is Counter;
        /// Messages that the server has sent for it, to clients and other servers.
        SENT_MSGS: u64 = "sent.msgs";
        /// Bytes that the server has sent for it, to clients and other servers.
        SENT_BYTES: u64 = "sent.bytes" in Bytes;
        /// Messages that the server has received for it, from clients and other servers.
        RECEIVED_MSGS: u64 = "received.msgs";
        /// Bytes that the server has received for it, from clients and other servers.
        RECEIVED_BYTES: u64 = "received.bytes" in Bytes;
        /// Bytes sent over gateways.
        SENT_GATEWAY_BYTES: u64 = "sent.gateways.bytes" in Bytes, reported [(2, 11, 5)];
        /// Bytes sent over routes.
        SENT_ROUTE_BYTES: u64 = "sent.routes.bytes" in Bytes, reported [(2, 11, 5)];
        /// Bytes sent over leafnode connections.
        SENT_LEAF_BYTES: u64 = "sent.leafs.bytes" in Bytes, reported [(2, 11, 5)];
        /// Bytes received over gateways.
        RECEIVED_GATEWAY_BYTES: u64 = "received.gateways.bytes" in Bytes, reported [(2, 11, 5)];
        /// Bytes received over routes.
        RECEIVED_ROUTE_BYTES: u64 = "received.routes.bytes" in Bytes, reported [(2, 11, 5)];
        /// Bytes received over leafnode connections.
        RECEIVED_LEAF_BYTES: u64 = "received.leafs.bytes" in Bytes, reported [(2, 11, 5)];
    }
}
