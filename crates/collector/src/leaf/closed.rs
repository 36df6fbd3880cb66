//! Requests after which a leaf connection was closed. They are never sent again.

use std::collections::BTreeSet;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Cause};

/// A request, as its capture describes it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key {
    endpoint: Endpoint,
    /// A server gets a new id when it restarts, so it is asked again after that.
    target: Option<String>,
    connection: Option<String>,
    account: Option<String>,
}

impl Key {
    fn of(capture: &CaptureLine) -> Self {
        Self {
            endpoint: capture.endpoint.clone(),
            // Services answer a broadcast, so the server that was asked stands in for them.
            target: capture.target.clone().or_else(|| capture.through.clone()),
            connection: capture.account.clone(),
            account: capture.filter.as_ref().and_then(|filter| filter.account.clone()),
        }
    }
}

/// The requests of this run, and of the one before it, that closed a leaf connection.
#[derive(Clone, Debug, Default)]
pub(crate) struct ClosedLinks(BTreeSet<Key>);

impl ClosedLinks {
    /// Remembers the request of a capture if it closed a leaf connection.
    pub(crate) fn note(&mut self, capture: &CaptureLine) {
        if capture.cause() == Some(Cause::LeafClosed) {
            self.0.insert(Key::of(capture));
        }
    }

    /// Whether the request of a capture closed a leaf connection before.
    pub(crate) fn contains(&self, capture: &CaptureLine) -> bool {
        !self.0.is_empty() && self.0.contains(&Key::of(capture))
    }

    /// Whether any request to an endpoint did.
    pub(crate) fn has_endpoint(&self, endpoint: &Endpoint) -> bool {
        self.0.iter().any(|key| key.endpoint == *endpoint)
    }
}
