//! The content of a reply, without the epoch that it belongs to.

use std::sync::Arc;

use smol_str::SmolStr;

use crate::epoch::{
    AccountzRecord, ConnzPage, InstanceReply, JszRecord, LeafzRecord, RoutezRecord, ServerIdentity,
    SettingsRecord, StatszRecord, VarzRecord,
};
use crate::rows::{RowData, TableKind};

/// A parsed reply. It is cheap to clone, because the cache and several epochs share it.
#[derive(Clone, Debug)]
pub(crate) enum ParsedReply {
    /// Nothing that a table holds.
    Nothing,
    /// A reply of a server.
    Server(Arc<ServerReply>),
    /// A reply of a service instance, its id, and the work of its endpoints.
    Instance(SmolStr, Arc<InstanceReply>, Vec<crate::epoch::EndpointWork>),
    /// The reason why nothing can be used.
    Unreadable(Arc<str>),
}

impl ParsedReply {
    /// Whether it is a reply of a server, and all of it could be read.
    pub(crate) fn is_sound(&self) -> bool {
        matches!(self, Self::Server(reply) if reply.unreadable.is_none())
    }

    pub(crate) fn unreadable(why: impl Into<Arc<str>>) -> Self {
        Self::Unreadable(why.into())
    }
}

/// A reply of a server.
#[derive(Debug)]
pub(crate) struct ServerReply {
    pub(crate) server: Arc<ServerIdentity>,
    pub(crate) content: Content,
    /// The rows that checks read.
    pub(crate) rows: Option<(TableKind, Arc<RowData>)>,
    /// Why the content cannot be read, although the server is known.
    pub(crate) unreadable: Option<String>,
}

/// The part of a server's reply that a table holds.
#[derive(Debug, Default)]
pub(crate) enum Content {
    /// An error, or an endpoint for which only the sender is read.
    #[default]
    Nothing,
    /// Settings are there even if VARZ cannot be read, and only if a check reads them.
    Varz(Option<Arc<VarzRecord>>, Option<Arc<SettingsRecord>>),
    Statsz(Arc<StatszRecord>),
    Routez(Arc<RoutezRecord>),
    Accountz(Arc<AccountzRecord>),
    Leafz(Arc<LeafzRecord>),
    /// The page as the server describes it; the request may say more.
    Connz(ConnzPage),
    /// Ids of connections, from a list of one account that leaves out subscriptions.
    ConnectionIds(Vec<u64>),
    Jsz {
        record: Arc<JszRecord>,
        /// Streams that were counted and not read, because there are too many.
        beyond: u64,
        /// Ids of all accounts on the page, including those without streams.
        accounts: Vec<SmolStr>,
    },
}
