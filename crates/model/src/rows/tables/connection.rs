//! Columns of connections: the open ones from CONNZ, and those that ended from `CONNZ_CLOSED`.

use std::time::Duration;

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::Names;
use crate::rows::column::{columns, types};

types! {
    /// A page of open connections.
    ConnectionPage = ConnectionPages;
    /// An open connection.
    Connection = Connections;
    /// The most recently closed connections.
    ClosedPage = ClosedPages;
    /// A closed connection.
    ClosedConnection = ClosedConnections;
}

macro_rules! pages {
    ($($(#[doc = $doc:literal])+ $module:ident: $table:ident;)+) => {
        $(
            $(#[doc = $doc])+
            pub mod $module {
                use super::{$table, Timestamp, columns};

                columns! { $table:
                    /// The server's clock.
                    NOW: Timestamp = "now";
                    /// Connections on this page.
                    ROWS: u64 = "num_connections";
                    /// Connections on all pages.
                    TOTAL: u64 = "total";
                    /// Offset of the first connection on this page.
                    OFFSET: u64 = "offset" or Zero;
                    /// Page size.
                    LIMIT: u64 = "limit";
                }
            }
        )+
    };
}

pages! {
    /// Columns of [`ConnectionPage`].
    page: ConnectionPage;
    /// Columns of [`ClosedPage`].
    closed_page: ClosedPage;
}

/// Columns of [`Connection`].
pub mod open {
    use super::{Connection, Duration, Names, SmolStr, Timestamp, columns};

    columns! { Connection:
        /// Id of the connection on its server.
        ID: u64 = "cid";
        /// Kind of connection, such as `Client` or `Leafnode`.
        KIND: SmolStr = "kind" or Zero holds Message, reported [(2, 4, 0)];
        /// Client type: `nats`, `websocket` or `mqtt`.
        PROTOCOL: SmolStr = "type" or Zero holds Message, reported [(2, 4, 0)];
        /// Address.
        IP: SmolStr = "ip" holds Address;
        /// When it connected.
        START: Timestamp = "start";
        /// Round-trip time. Until the first ping it includes the time of the login; 0 if there is no value.
        RTT: Duration = "rtt" or Zero;
        /// Pending bytes.
        PENDING: u64 = "pending_bytes" in Bytes;
        /// How often it stalled a publisher.
        STALLS: u64 = "stalls" or Zero is Counter, reported [(2, 12, 0)];
        /// Number of subscriptions.
        SUBSCRIPTIONS: u64 = "subscriptions";
        /// Subjects of its subscriptions, if they were requested.
        SUBJECTS: Names = "subscriptions_list" or Zero;
        /// Connection name, as set by the client.
        NAME: SmolStr = "name" or Zero;
        /// Language of the client library.
        LANG: SmolStr = "lang" or Zero holds Message;
        /// Account, if it was requested. An archive has it in another reply, where exports and own checks find it.
        ACCOUNT: SmolStr = "account" or Zero, reported [(2, 1, 2)];
        /// User, if it was requested. The collector hides users that are defined in a server configuration.
        USER: SmolStr = "authorized_user" or Zero holds User;
        /// JWT of the user. Servers hide those of bearer tokens since 2.11.17, 2.12.8 and 2.14.0.
        JWT: SmolStr = "jwt" or Zero holds Jwt, reported [(2, 2, 0)];
        /// Port of the client.
        PORT: u64 = "port";
        /// Messages that it has published.
        IN_MSGS: u64 = "in_msgs";
        /// Messages that were sent to it.
        OUT_MSGS: u64 = "out_msgs";
    }
}

/// Columns of [`ClosedConnection`].
pub mod closed {
    use super::{ClosedConnection, SmolStr, Timestamp, columns};

    columns! { ClosedConnection:
        /// Id of the connection on its server.
        ID: u64 = "cid";
        /// Kind of connection, such as `Client` or `Leafnode`.
        KIND: SmolStr = "kind" or Zero holds Message, reported [(2, 4, 0)];
        /// Address.
        IP: SmolStr = "ip" holds Address;
        /// When it connected.
        START: Timestamp = "start";
        /// When it was closed.
        STOP: Timestamp = "stop";
        /// Why it was closed.
        REASON: SmolStr = "reason" or Zero holds Message;
        /// Pending bytes when it was closed.
        PENDING: u64 = "pending_bytes" in Bytes or Zero;
        /// Connection name, as set by the client.
        NAME: SmolStr = "name" or Zero;
        /// Language of the client library.
        LANG: SmolStr = "lang" or Zero holds Message;
        /// Account, if it was requested and authentication succeeded.
        ACCOUNT: SmolStr = "account" or Zero, reported [(2, 1, 2)];
        /// Client type: `nats`, `websocket` or `mqtt`.
        PROTOCOL: SmolStr = "type" or Zero holds Message, reported [(2, 4, 0)];
        /// User, if it was requested. The collector hides users that are defined in a server configuration.
        USER: SmolStr = "authorized_user" or Zero holds User;
        /// Port of the client.
        PORT: u64 = "port";
    }
}
