//! What one server reports of a stream.

use smol_str::SmolStr;

use crate::order::Order as _;
use crate::rows::tables::stream::{self, account};
use crate::rows::tables::{Account, Peer, Stream, StreamPeer};
use crate::rows::{Column, Row, Table, Value};

/// A stream as one server reports it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReportedStream {
    /// Raft group.
    pub group: Option<SmolStr>,
    /// Name of the server that leads; `None` while there is no leader.
    pub leader: Option<SmolStr>,
    /// The other members of its group, by name.
    pub members: Vec<ReportedReplica>,
    /// How many replicas it is configured to have.
    pub configured: Option<u64>,
    /// Messages.
    pub messages: Option<u64>,
    /// Their bytes.
    pub bytes: Option<u64>,
    /// First sequence.
    pub first_seq: Option<u64>,
    /// Last sequence.
    pub last_seq: Option<u64>,
    /// Consumers with a replica on this server.
    pub consumers: Option<u64>,
}

/// A member of a Raft group, as another member reports it. Only the leader's report is reliable.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReportedReplica {
    /// Name of its server.
    pub name: SmolStr,
    /// Whether it is up to date.
    pub current: Option<bool>,
    /// Whether it has been silent for a while; servers omit `false`.
    pub offline: Option<bool>,
    /// Operations it is behind; servers omit 0.
    pub lag: Option<u64>,
    /// Nanoseconds since its last message; 0 if there was none.
    pub active_ns: Option<i64>,
}

impl ReportedStream {
    pub(super) fn of(row: Row<'_, Stream>) -> Self {
        let mut members: Vec<_> = row.below().filter_map(ReportedReplica::of).collect();
        members.order();
        Self {
            group: group(row).cloned(),
            leader: filled(row, stream::LEADER).cloned(),
            members,
            configured: row.get(stream::REPLICAS).ok(),
            messages: row.get(stream::MESSAGES).ok(),
            bytes: row.get(stream::BYTES).ok(),
            first_seq: row.get(stream::FIRST_SEQ).ok(),
            last_seq: row.get(stream::LAST_SEQ).ok(),
            consumers: row.get(stream::CONSUMERS).ok(),
        }
    }
}

impl ReportedReplica {
    pub(super) fn of(row: Row<'_, StreamPeer>) -> Option<Self> {
        Some(Self {
            name: filled(row, StreamPeer::NAME)?.clone(),
            current: written(row, StreamPeer::CURRENT),
            offline: written(row, StreamPeer::OFFLINE),
            lag: written(row, StreamPeer::LAG),
            active_ns: written(row, StreamPeer::ACTIVE).and_then(|ns| i64::try_from(ns).ok()),
        })
    }
}

/// A text, unless it is missing or empty.
pub(super) fn filled<T: Table>(row: Row<'_, T>, column: Column<T, SmolStr>) -> Option<&SmolStr> {
    row.text(column).filter(|text| !text.is_empty())
}

/// Id of the account of a stream; the name outside of operator mode.
pub(super) fn account_of(row: Row<'_, Stream>) -> Option<&SmolStr> {
    filled(row.above::<Account>(), account::ID).or_else(|| account_name(row))
}

/// Display name of the account of a stream. Only replies have it; files of an archive have the id.
pub(super) fn account_name(row: Row<'_, Stream>) -> Option<&SmolStr> {
    filled(row.above::<Account>(), account::NAME)
}

/// The Raft group of a stream.
pub(super) fn group(row: Row<'_, Stream>) -> Option<&SmolStr> {
    filled(row, stream::RAFT_GROUP).or_else(|| filled(row, stream::GROUP))
}

/// A value only if the reply has it. A zero that the server left out stays unknown, because reports
/// show only what servers wrote.
fn written<V: Value>(row: Row<'_, StreamPeer>, column: Column<StreamPeer, V>) -> Option<V> {
    V::read(row.cell(column.declared()))
}
