//! What the text of a column holds. A redacted copy has only what is declared, and this decides how it is replaced.

use super::{TableKind, Type};
use crate::settings::{FEATURE_FLAGS, SETTINGS, Unit};

/// What a text holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Holds {
    /// A name, an id or a subject. This is the default, so a new column cannot give anything away.
    Name,
    /// An IP address, a host with or without a port, or a URL.
    Address,
    /// The name or the key of a user.
    User,
    /// The id of a Raft peer, which is derived from the name of its server.
    Peer,
    Version,
    Jwt,
    /// A word or a message of nats-server, which may quote names.
    Message,
    /// Text that people or their applications wrote.
    Prose,
}

/// A field that is read into a record instead of a row.
pub type Field = (&'static str, Type, Holds);

const fn text(path: &'static str, holds: Holds) -> Field {
    (path, Type::Text, holds)
}

const fn of(path: &'static str, kind: Type) -> Field {
    (path, kind, Holds::Name)
}

/// Who sent a reply or an event, in the envelope of `$SYS`.
pub const SENDER: &[Field] = &[
    text("id", Holds::Name),
    text("name", Holds::Name),
    text("cluster", Holds::Name),
    text("domain", Holds::Name),
    text("ver", Holds::Version),
    of("time", Type::Time),
    of("jetstream", Type::Flag),
];

/// Why a server refused a request.
pub const REFUSAL: &[Field] = &[of("code", Type::Signed), text("description", Holds::Message)];

/// The event that a client disconnected, without its sender.
pub const DISCONNECT: &[Field] = &[
    of("client.id", Type::Unsigned),
    text("client.name", Holds::Name),
    of("client.stop", Type::Time),
    text("reason", Holds::Message),
];

/// A reply of a service instance.
pub const INSTANCE: &[Field] = &[
    text("type", Holds::Message),
    text("name", Holds::Name),
    text("id", Holds::Name),
    text("version", Holds::Version),
    of("metadata", Type::Labels),
    of("started", Type::Time),
];

/// An entry of its `endpoints`.
pub const SERVED: &[Field] = &[
    text("name", Holds::Name),
    text("subject", Holds::Name),
    text("queue_group", Holds::Name),
    of("metadata", Type::Labels),
    of("num_requests", Type::Unsigned),
    of("num_errors", Type::Unsigned),
    of("processing_time", Type::Unsigned),
    text("last_error", Holds::Prose),
];

/// Who sent a reply without an envelope.
const BARE: &[Field] =
    &[text("server_id", Holds::Name), text("server_name", Holds::Name), of("now", Type::Time)];

const OF_SERVERS: &[Field] = &[
    text("git_commit", Holds::Name),
    of("port", Type::Unsigned),
    of("remotes", Type::Unsigned),
    of("in_msgs", Type::Unsigned),
    of("out_msgs", Type::Unsigned),
    of("active_servers", Type::Unsigned),
    (FEATURE_FLAGS, Type::Names, Holds::Message),
];

const OF_CONNECTIONS: &[Field] = &[
    text("version", Holds::Version),
    text("name_tag", Holds::Name),
    of("subscriptions_list_detail", Type::Names),
];

const OF_CLOSED: &[Field] = &[text("jwt", Holds::Jwt), of("subscriptions_list", Type::Names)];

/// What the census, the roster and the settings read of a row besides its columns. Where a column has the same
/// path, the column counts.
pub fn besides_columns(table: TableKind) -> Vec<Field> {
    match table {
        TableKind::Servers => {
            let settings = SETTINGS.iter().flat_map(|setting| {
                let kind = match setting.unit {
                    Unit::Text => Type::Text,
                    Unit::Flag => Type::Flag,
                    _ => Type::Float,
                };
                let part = setting.part_of.map(|part| of(part, Type::Float));
                [of(setting.path, kind)].into_iter().chain(part)
            });
            BARE.iter().chain(OF_SERVERS).copied().chain(settings).collect()
        }
        TableKind::Connections => OF_CONNECTIONS.to_vec(),
        TableKind::ClosedConnections => [OF_CONNECTIONS, OF_CLOSED].concat(),
        // The keys of this reply are accounts.
        TableKind::RaftLists => Vec::new(),
        table if table.list().is_none() => BARE.to_vec(),
        _ => Vec::new(),
    }
}
