//! Columns of the connections between servers, from ROUTEZ, GATEWAYZ and LEAFZ.

use std::time::Duration;

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::column::{columns, types};

types! {
    /// The connections of a server to the others of its cluster.
    Routing = Routing;
    /// One of these connections.
    Route = Routes;
    /// The links of a server to other clusters.
    Gateways = Gateways;
    /// The connection of a server to another cluster.
    OutboundGateway = OutboundGateways;
    /// An account on such a connection.
    GatewayAccount = GatewayAccounts;
    /// The leaf connections of a server.
    LeafList = LeafLists;
    /// A leaf connection.
    Leaf = Leafs;
}

/// Columns of [`Routing`].
pub mod routing {
    use super::{Routing, columns};

    columns! { Routing:
        /// Whether the routes are listed.
        LISTED: () = "routes";
    }
}

/// Columns of [`Route`].
pub mod route {
    use super::{Duration, Route, SmolStr, Timestamp, columns};

    columns! { Route:
        /// Id of the connection.
        ID: u64 = "rid";
        /// Id of the other server.
        REMOTE_ID: SmolStr = "remote_id";
        /// Name of the other server.
        REMOTE_NAME: SmolStr = "remote_name", reported [(2, 9, 16)];
        /// The account that has this connection for itself; empty for all others.
        ACCOUNT: SmolStr = "account" or Zero;
        /// Round trip; 0 if it was not measured yet.
        RTT: Duration = "rtt", reported [(2, 1, 0)];
        /// Bytes that wait to be sent.
        PENDING: u64 = "pending_size";
        /// Address of the other server.
        IP: SmolStr = "ip" holds Address;
        /// Its port, which is that of its cluster if this server made the connection.
        PORT: u64 = "port";
        /// When the route was connected.
        START: Timestamp = "start", reported [(2, 1, 0)];
        /// Subscriptions of the other server that it carries.
        SUBSCRIPTIONS: u64 = "subscriptions";
    }
}

/// Columns of [`Gateways`].
pub mod gateways {
    use super::{Gateways, columns};

    columns! { Gateways:
        /// Whether the connections to other clusters are listed.
        LISTED: () = "outbound_gateways" or Zero;
    }
}

/// Columns of [`OutboundGateway`].
pub mod outbound {
    use super::{Duration, OutboundGateway, SmolStr, columns};

    columns! { OutboundGateway:
        /// Name of the other cluster.
        NAME: SmolStr = "";
        /// Whether the configuration names it. Others were found by gossip.
        CONFIGURED: bool = "configured";
        /// Round trip; 0 if it was not measured yet.
        RTT: Duration = "connection.rtt";
        /// Bytes that wait to be sent.
        PENDING: u64 = "connection.pending_bytes";
        /// Id of the server at the other end.
        REMOTE_ID: SmolStr = "connection.name";
    }
}

/// Columns of [`GatewayAccount`].
pub mod interest {
    use super::{GatewayAccount, SmolStr, columns};

    columns! { GatewayAccount:
        /// Name, or id in operator mode.
        NAME: SmolStr = "name";
        /// Which messages are sent: `Interest-Only` those with a subscriber, `Optimistic` all until they are refused.
        MODE: SmolStr = "interest_mode" holds Message;
    }
}

/// Columns of [`LeafList`].
pub mod leafs {
    use super::{LeafList, columns};

    columns! { LeafList:
        /// How many leaf connections there are.
        COUNT: u64 = "leafnodes" or Zero;
    }
}

/// Columns of [`Leaf`].
pub mod leaf {
    use super::{Duration, Leaf, SmolStr, columns};

    columns! { Leaf:
        /// Name of the server at the other end.
        NAME: SmolStr = "name", reported [(2, 9, 15)];
        /// Whether this server is the leaf, and the other end its hub.
        IS_SPOKE: bool = "is_spoke" or Zero, reported [(2, 9, 15)];
        /// Account that it serves.
        ACCOUNT: SmolStr = "account" or Zero;
        /// Address of the other end.
        IP: SmolStr = "ip" holds Address;
        /// Round trip; 0 if it was not measured yet.
        RTT: Duration = "rtt";
        /// Subscriptions of the other end.
        SUBSCRIPTIONS: u64 = "subscriptions";
        /// Compression in effect.
        COMPRESSION: SmolStr = "compression" or Zero holds Message;
    }
}
