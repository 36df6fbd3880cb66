//! Columns of the members of Raft groups: the meta group, those of streams and those of consumers.

use smol_str::SmolStr;

use crate::rows::column::columns;
use crate::rows::{Column, Table, TableKind};

/// A table of Raft peers, as another peer reports them. Only the leader knows their state.
pub trait Peer: Table + Sized {
    /// Name of its server.
    const NAME: Column<Self, SmolStr>;
    /// Whether it is current.
    const CURRENT: Column<Self, bool>;
    /// Whether the leader reports it as offline.
    const OFFLINE: Column<Self, bool>;
    /// Nanoseconds since the leader last heard from it; 0 for never.
    const ACTIVE: Column<Self, u64>;
    /// Lag in Raft entries.
    const LAG: Column<Self, u64>;
}

macro_rules! peers {
    ($($(#[doc = $doc:literal])+ $table:ident, $module:ident;)+) => {
        $(
            $(#[doc = $doc])+
            pub enum $table {}

            impl Table for $table {
                const KIND: TableKind = TableKind::$module;
            }

            impl Peer for $table {
                const NAME: Column<Self, SmolStr> = $module::NAME;
                const CURRENT: Column<Self, bool> = $module::CURRENT;
                const OFFLINE: Column<Self, bool> = $module::OFFLINE;
                const ACTIVE: Column<Self, u64> = $module::ACTIVE;
                const LAG: Column<Self, u64> = $module::LAG;
            }

            /// Columns of the table.
            #[expect(non_snake_case, reason = "named as its table")]
            pub mod $module {
                use super::{$table, SmolStr, columns};

                columns! { $table:
                    /// Name of its server.
                    NAME: SmolStr = "name";
                    /// Whether it is current.
                    CURRENT: bool = "current";
                    /// Whether the leader reports it as offline. After a server is killed, that can take minutes.
                    OFFLINE: bool = "offline" or Zero;
                    /// Nanoseconds since the leader last heard from it; 0 for never.
                    ACTIVE: u64 = "active" in Nanoseconds;
                    /// Lag in Raft entries. One entry can hold thousands of messages.
                    LAG: u64 = "lag" or Zero;
                }
            }
        )+
    };
}

peers! {
    /// A member of the meta group.
    MetaPeer, MetaPeers;
    /// A member of the Raft group of a stream.
    StreamPeer, StreamPeers;
    /// A member of the Raft group of a consumer.
    ConsumerPeer, ConsumerPeers;
}
