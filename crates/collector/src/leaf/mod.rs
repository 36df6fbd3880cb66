//! Keeps replies below the `max_payload` of the leaf connections that they cross.
//!
//! Servers build monitoring replies of any size, and routes and gateways carry them. A server that
//! receives one above its `max_payload` over a leaf connection closes that connection
//! (`processLeafMsgArgs` in `leafnode.go`), along with the application traffic on it.

mod closed;
pub(crate) mod estimate;
mod map;
mod pager;

pub(crate) use closed::ClosedLinks;
pub(crate) use map::{Attachment, LeafMap};
pub(crate) use pager::{Pager, Step};

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Cause;

/// The note for a request that is not sent because its reply could exceed `limit`.
pub(crate) fn too_large(endpoint: &Endpoint, server: &str, limit: u64) -> String {
    Cause::LeafLimit.note(format_args!(
        "{endpoint} of {server} could exceed the max_payload of {limit} bytes on its way here. \
         Record that server with --http or a connection of its own, or raise max_payload"
    ))
}
