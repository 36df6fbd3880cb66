//! Columns of the connections between servers, from ROUTEZ, GATEWAYZ and LEAFZ.

use std::time::Duration;

use jiff::Timestamp;
use smol_str::SmolStr;

use crate::rows::column::{columns, types};

types! {
    /// The routes of a server.
    Routing = Routing;
    /// A route.
    Route = Routes;
    /// The gateway connections of a server.
    Gateways = Gateways;
    /// An outbound gateway connection.
    OutboundGateway = OutboundGateways;
    /// An account on an outbound gateway connection.
    GatewayAccount = GatewayAccounts;
    /// The leafnode connections of a server.
    LeafList = LeafLists;
    /// A leafnode connection.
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
        /// Id of the remote server.
        REMOTE_ID: SmolStr = "remote_id";
        /// Name of the remote server.
        REMOTE_NAME: SmolStr = "remote_name", reported [(2, 9, 16)];
        /// The account that is pinned to this route; empty for a pooled route.
        ACCOUNT: SmolStr = "account" or Zero;
        /// Round-trip time; 0 if it has not been measured yet.
        RTT: Duration = "rtt", reported [(2, 1, 0)];
        /// Pending bytes.
        PENDING: u64 = "pending_size" in Bytes;
        /// Address of the remote server.
        IP: SmolStr = "ip" holds Address;
        /// Remote port. It is the cluster port of the remote server if this server solicited the route.
        PORT: u64 = "port";
        /// When the route was connected.
        START: Timestamp = "start", reported [(2, 1, 0)];
        /// Subscriptions of the remote server on this route.
        SUBSCRIPTIONS: u64 = "subscriptions";
    }
}

/// Columns of [`Gateways`].
pub mod gateways {
    use super::{Gateways, columns};

    columns! { Gateways:
        /// Whether the outbound gateway connections are listed.
        LISTED: () = "outbound_gateways" or Zero;
    }
}

/// Columns of [`OutboundGateway`].
pub mod outbound {
    use super::{Duration, OutboundGateway, SmolStr, columns};

    columns! { OutboundGateway:
        /// Name of the remote gateway.
        NAME: SmolStr = "";
        /// Whether it is configured, as opposed to discovered through gossip.
        CONFIGURED: bool = "configured";
        /// Round-trip time; 0 if it has not been measured yet.
        RTT: Duration = "connection.rtt";
        /// Pending bytes.
        PENDING: u64 = "connection.pending_bytes" in Bytes;
        /// Id of the remote server.
        REMOTE_ID: SmolStr = "connection.name";
    }
}

/// Columns of [`GatewayAccount`].
pub mod interest {
    use super::{GatewayAccount, SmolStr, columns};

    columns! { GatewayAccount:
        /// Name, or id in operator mode.
        NAME: SmolStr = "name";
        /// Interest mode: `Interest-Only` sends messages that have a subscriber, `Optimistic` sends all until told otherwise.
        MODE: SmolStr = "interest_mode" holds Message;
    }
}

/// Columns of [`LeafList`].
pub mod leafs {
    use super::{LeafList, columns};

    columns! { LeafList:
        /// Number of leafnode connections.
        COUNT: u64 = "leafnodes" or Zero;
    }
}

/// Columns of [`Leaf`].
pub mod leaf {
    use super::{Duration, Leaf, SmolStr, columns};

    columns! { Leaf:
        /// Name of the remote server.
        NAME: SmolStr = "name", reported [(2, 9, 15)];
        /// Whether this server is the leaf node and the remote server its hub.
        IS_SPOKE: bool = "is_spoke" or Zero, reported [(2, 9, 15)];
        /// Account that it is bound to.
        ACCOUNT: SmolStr = "account" or Zero;
        /// Address of the remote server.
        IP: SmolStr = "ip" holds Address;
        /// Round-trip time; 0 if it has not been measured yet.
        RTT: Duration = "rtt";
        /// Subscriptions of the remote server.
        SUBSCRIPTIONS: u64 = "subscriptions";
        /// Compression in effect.
        COMPRESSION: SmolStr = "compression" or Zero holds Message;
    }
}
