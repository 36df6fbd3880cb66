//! Which server sent a page. The manifest of an archive names servers by name only, and names are
//! not unique.

use std::borrow::Cow;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_bundle::{ArtifactKind, Reader, document};
use nats_hindsight_snapshot::wire::ServerIdentity;

/// Kinds of artifacts whose pages say which server sent them, the most telling first.
pub(in crate::intake) const WITH_SENDER: [ArtifactKind; 9] = [
    ArtifactKind::Variables,
    ArtifactKind::Connections,
    ArtifactKind::Routes,
    ArtifactKind::Accounts,
    ArtifactKind::Leafs,
    ArtifactKind::Gateways,
    ArtifactKind::JetStreamInfo,
    ArtifactKind::Subs,
    ArtifactKind::Health,
];

/// Cluster and name of a server, as the manifest has them.
pub(in crate::intake) type Seat = (Option<Arc<str>>, Arc<str>);

/// A server, as one of its replies describes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::intake) struct Sender {
    pub(in crate::intake) id: Option<Arc<str>>,
    pub(in crate::intake) name: String,
    pub(in crate::intake) cluster: Option<String>,
    /// JetStream domain; empty for a server without one, `None` if unknown.
    pub(in crate::intake) domain: Option<String>,
    pub(in crate::intake) version: Option<String>,
    pub(in crate::intake) time: Option<Timestamp>,
    pub(in crate::intake) jetstream: bool,
}

impl Sender {
    /// The server that sent a page, as far as the page says.
    pub(in crate::intake) fn of_page(reader: &mut Reader<'_>, entry: usize) -> Option<Self> {
        let document = document::split(reader.read(entry).ok()?).ok()?;
        Some(Self::of(&document.sender()))
    }

    /// The server that a reply names.
    pub(in crate::intake) fn of(server: &ServerIdentity<'_>) -> Self {
        let text = |text: &Option<Cow<'_, str>>| text.as_deref().map(str::to_owned);
        let jetstream = server.jetstream.unwrap_or(false);
        Self {
            id: server.id.as_deref().map(Into::into),
            name: text(&server.name).unwrap_or_default(),
            cluster: text(&server.cluster),
            // A server with JetStream omits the domain if it has none.
            domain: text(&server.domain).or_else(|| jetstream.then(String::new)),
            version: text(&server.version),
            time: server.time.as_deref().and_then(|time| time.parse().ok()),
            jetstream,
        }
    }

    /// The same, with name and cluster from the manifest where the reply has none.
    pub(in crate::intake) fn or_seat(self, (cluster, name): &Seat) -> Self {
        let name = if self.name.is_empty() { name.to_string() } else { self.name };
        let cluster = self.cluster.or_else(|| cluster.as_ref().map(ToString::to_string));
        Self { name, cluster, ..self }
    }
}
