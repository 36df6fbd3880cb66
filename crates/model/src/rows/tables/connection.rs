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
    /// The last connections that ended.
    ClosedPage = ClosedPages;
    /// A connection that ended.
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
                    /// Connections that the server could list.
                    TOTAL: u64 = "total";
                    /// Place of the first one of this page.
                    OFFSET: u64 = "offset" or Zero;
                    /// Most connections on a page.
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
        /// `Client`, or what else it is.
        KIND: SmolStr = "kind" or Zero holds Message, reported [(2, 4, 0)];
        /// How it speaks: `nats`, `websocket` or `mqtt`.
        PROTOCOL: SmolStr = "type" or Zero holds Message, reported [(2, 4, 0)];
        /// Address.
        IP: SmolStr = "ip" holds Address;
        /// When it connected.
        START: Timestamp = "start";
        /// Round trip, which takes the login in until it is measured for the first time; 0 if it never was.
        RTT: Duration = "rtt" or Zero;
        /// Bytes that wait to be sent to it.
        PENDING: u64 = "pending_bytes";
        /// How often somebody who sent to it was held back.
        STALLS: u64 = "stalls" or Zero is Counter, reported [(2, 12, 0)];
        /// How many subscriptions it has.
        SUBSCRIPTIONS: u64 = "subscriptions";
        /// The subjects that it takes, if they were asked for.
        SUBJECTS: Names = "subscriptions_list" or Zero;
        /// Name that the client gives itself.
        NAME: SmolStr = "name" or Zero;
        /// Language of the client library.
        LANG: SmolStr = "lang" or Zero holds Message;
        /// Account, if it was asked for. An archive has it in another reply, where exports and own checks find it.
        ACCOUNT: SmolStr = "account" or Zero, reported [(2, 1, 2)];
        /// User, if it was asked for. The collector hides those that a configuration names.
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
        /// `Client`, or what else it was.
        KIND: SmolStr = "kind" or Zero holds Message, reported [(2, 4, 0)];
        /// Address.
        IP: SmolStr = "ip" holds Address;
        /// When it connected.
        START: Timestamp = "start";
        /// When it ended.
        STOP: Timestamp = "stop";
        /// Why it ended.
        REASON: SmolStr = "reason" or Zero holds Message;
        /// Bytes that waited to be sent to it.
        PENDING: u64 = "pending_bytes" or Zero;
        /// Name that the client gave itself.
        NAME: SmolStr = "name" or Zero;
        /// Language of the client library.
        LANG: SmolStr = "lang" or Zero holds Message;
        /// Account, if it was asked for and the login succeeded.
        ACCOUNT: SmolStr = "account" or Zero, reported [(2, 1, 2)];
        /// How it spoke: `nats`, `websocket` or `mqtt`.
        PROTOCOL: SmolStr = "type" or Zero holds Message, reported [(2, 4, 0)];
        /// User, if it was asked for. The collector hides those that a configuration names.
        USER: SmolStr = "authorized_user" or Zero holds User;
        /// Port of the client.
        PORT: u64 = "port";
    }
}
