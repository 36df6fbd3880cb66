//! The declared tables. Each has a type and a module with its columns.

pub mod account;
pub mod connection;
pub mod health;
pub mod jetstream;
pub mod link;
pub mod peer;
pub mod raft;
pub mod server;
pub mod stream;

use super::column::{Declared, TableKind};

pub use account::{
    AccountCounters, AccountDetail, AccountList, AccountStatistics, DeclaredImport, Export, Import,
};
pub use connection::{ClosedConnection, ClosedPage, Connection, ConnectionPage};
pub use health::{Health, HealthError};
pub use jetstream::JetStream;
pub use link::{GatewayAccount, Gateways, Leaf, LeafList, OutboundGateway, Route, Routing};
pub use peer::{ConsumerPeer, MetaPeer, Peer, StreamPeer};
pub use raft::{RaftAccount, RaftGroup, RaftList, RaftPeer};
pub use server::{Operator, Server};
pub use stream::{Account, Consumer, PriorityGroup, Source, Stream, consumer, priority, source};

/// The column that identifies a row within its list.
pub const fn name_of(table: TableKind) -> Option<&'static Declared> {
    Some(match table {
        TableKind::Operators => server::operator::NAME.declared(),
        TableKind::HealthErrors => health::error::TEXT.declared(),
        TableKind::Routes => link::route::ID.declared(),
        TableKind::OutboundGateways => link::outbound::NAME.declared(),
        TableKind::GatewayAccounts => link::interest::NAME.declared(),
        TableKind::Leafs => link::leaf::NAME.declared(),
        TableKind::Connections => connection::open::ID.declared(),
        TableKind::ClosedConnections => connection::closed::ID.declared(),
        TableKind::AccountDetails => account::detail::NAME.declared(),
        TableKind::Imports => account::import::SUBJECT.declared(),
        TableKind::Exports => account::export::SUBJECT.declared(),
        TableKind::DeclaredImports => account::declared::SUBJECT.declared(),
        TableKind::AccountCounters => account::counters::ID.declared(),
        TableKind::MetaPeers => MetaPeer::NAME.declared(),
        TableKind::Accounts => stream::account::ID.declared(),
        TableKind::Streams => stream::NAME.declared(),
        TableKind::StreamPeers => StreamPeer::NAME.declared(),
        TableKind::Sources => source::NAME.declared(),
        TableKind::Consumers => consumer::NAME.declared(),
        TableKind::ConsumerPeers => ConsumerPeer::NAME.declared(),
        TableKind::PriorityGroups => priority::NAME.declared(),
        TableKind::RaftAccounts => raft::account::ACCOUNT.declared(),
        TableKind::RaftGroups => raft::group::GROUP.declared(),
        TableKind::RaftPeers => raft::peer::ID.declared(),
        _ => return None,
    })
}

/// All columns of a table.
pub const fn columns(table: TableKind) -> &'static [&'static Declared] {
    match table {
        TableKind::Servers => server::ALL,
        TableKind::Operators => server::operator::ALL,
        TableKind::Health => health::ALL,
        TableKind::HealthErrors => health::error::ALL,
        TableKind::Routing => link::routing::ALL,
        TableKind::Routes => link::route::ALL,
        TableKind::Gateways => link::gateways::ALL,
        TableKind::OutboundGateways => link::outbound::ALL,
        TableKind::GatewayAccounts => link::interest::ALL,
        TableKind::LeafLists => link::leafs::ALL,
        TableKind::Leafs => link::leaf::ALL,
        TableKind::ConnectionPages => connection::page::ALL,
        TableKind::Connections => connection::open::ALL,
        TableKind::ClosedPages => connection::closed_page::ALL,
        TableKind::ClosedConnections => connection::closed::ALL,
        TableKind::AccountLists => account::list::ALL,
        TableKind::AccountDetails => account::detail::ALL,
        TableKind::Imports => account::import::ALL,
        TableKind::Exports => account::export::ALL,
        TableKind::DeclaredImports => account::declared::ALL,
        TableKind::AccountStatistics => account::statistics::ALL,
        TableKind::AccountCounters => account::counters::ALL,
        TableKind::JetStream => jetstream::ALL,
        TableKind::MetaPeers => peer::MetaPeers::ALL,
        TableKind::Accounts => stream::account::ALL,
        TableKind::Streams => stream::ALL,
        TableKind::StreamPeers => peer::StreamPeers::ALL,
        TableKind::Sources => source::ALL,
        TableKind::Consumers => consumer::ALL,
        TableKind::ConsumerPeers => peer::ConsumerPeers::ALL,
        TableKind::PriorityGroups => priority::ALL,
        TableKind::RaftLists => &[],
        TableKind::RaftAccounts => raft::account::ALL,
        TableKind::RaftGroups => raft::group::ALL,
        TableKind::RaftPeers => raft::peer::ALL,
    }
}

/// The columns that say who speaks for a consumer, and what it is for. They are read whenever its rows are.
pub(super) static OF_CONSUMERS: &[&Declared] = &[
    consumer::CREATED.declared(),
    consumer::GROUP.declared(),
    consumer::REPLICAS.declared(),
    consumer::DURABLE.declared(),
    consumer::ACK_POLICY.declared(),
    consumer::SOURCING.declared(),
    consumer::LEADER.declared(),
    consumer::LEADER_SINCE.declared(),
    ConsumerPeer::NAME.declared(),
];

/// The columns that are read whenever JSZ is: they say who speaks for a stream or the meta group,
/// and what a stream is for.
pub(super) static JOINED: &[&Declared] = &[
    jetstream::CONFIG.declared(),
    jetstream::DOMAIN.declared(),
    jetstream::DISABLED.declared(),
    jetstream::STREAMS.declared(),
    jetstream::META.declared(),
    jetstream::META_LEADER.declared(),
    jetstream::META_SIZE.declared(),
    jetstream::META_QUORUM.declared(),
    MetaPeer::NAME.declared(),
    MetaPeer::CURRENT.declared(),
    MetaPeer::OFFLINE.declared(),
    MetaPeer::ACTIVE.declared(),
    stream::account::ID.declared(),
    stream::account::NAME.declared(),
    stream::NAME.declared(),
    stream::CREATED.declared(),
    stream::CLUSTER.declared(),
    stream::GROUP.declared(),
    stream::RAFT_GROUP.declared(),
    stream::LEADER.declared(),
    stream::LEADER_SINCE.declared(),
    stream::REPLICAS.declared(),
    stream::RETENTION.declared(),
    stream::MIRROR.declared(),
    stream::ALLOW_SCHEDULES.declared(),
    stream::ALLOW_COUNTER.declared(),
    stream::MESSAGES.declared(),
    stream::BYTES.declared(),
    stream::FIRST_SEQ.declared(),
    stream::LAST_SEQ.declared(),
    stream::CONSUMERS.declared(),
    StreamPeer::NAME.declared(),
    StreamPeer::CURRENT.declared(),
    StreamPeer::OFFLINE.declared(),
    StreamPeer::LAG.declared(),
    StreamPeer::ACTIVE.declared(),
];
