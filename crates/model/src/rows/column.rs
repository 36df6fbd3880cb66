//! Declarations of tables and columns.

use std::fmt;
use std::marker::PhantomData;

use nats_hindsight_snapshot::Endpoint;

use super::cell::{Absent, Type, Value};
use super::since::Since;

/// Declares the tables, each after the one that its rows stand in. Rows are a whole reply of an
/// endpoint, the entries of a list (`list "streams" in Accounts`), or the fields of an object, each under
/// its name (`map "outbound_gateways" in Gateways`). The name of the object is empty if it is the row above
/// itself.
macro_rules! tables {
    ($(
        $(#[doc = $doc:literal])+
        $kind:ident = $name:literal: $endpoint:ident
        $(list $list:literal in $above:ident)? $(map $map:literal in $owner:ident)?;
    )+) => {
        /// The tables, each with the replies or lists that its rows are in.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum TableKind {
            $($(#[doc = $doc])+ $kind,)+
        }

        impl TableKind {
            /// How many there are.
            pub const COUNT: usize = [$($name),+].len();

            /// All tables, each after the one that its rows stand in.
            pub const ALL: [Self; Self::COUNT] = [$(Self::$kind),+];

            /// Name, as in `docs/tables`.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$kind => $name),+ }
            }

            /// What a row is, in one sentence or two.
            pub fn doc(self) -> &'static str {
                let doc = match self { $(Self::$kind => concat!($($doc),+)),+ };
                doc.trim_start()
            }

            /// The endpoint whose replies hold its rows.
            pub const fn endpoint(self) -> Endpoint {
                match self { $(Self::$kind => Endpoint::$endpoint),+ }
            }

            /// The list or object that its rows are in, and the table whose rows have it.
            pub const fn list(self) -> Option<(Self, &'static str)> {
                match self {
                    $($(Self::$kind => Some((Self::$above, $list)),)?
                      $(Self::$kind => Some((Self::$owner, $map)),)?)+
                    _ => None,
                }
            }

            /// Whether its rows are the fields of an object, each under its name.
            pub const fn is_map(self) -> bool {
                match self {
                    $($(Self::$kind => {
                        let _ = $map;
                        true
                    })?)+
                    _ => false,
                }
            }
        }
    };
}

tables! {
    /// A server, as it describes itself in VARZ.
    Servers = "servers": VARZ;
    /// An operator whose accounts a server trusts.
    Operators = "operators": VARZ list "trusted_operators_claim" in Servers;
    /// The health status that a server reports.
    Health = "health": HEALTHZ;
    /// A health error of a server, or of one of its streams or consumers.
    HealthErrors = "health-errors": HEALTHZ list "errors" in Health;
    /// The routes of a server.
    Routing = "routing": ROUTEZ;
    /// A route. With route pooling there are several to each peer.
    Routes = "routes": ROUTEZ list "routes" in Routing;
    /// The gateway connections of a server.
    Gateways = "gateways": GATEWAYZ;
    /// An outbound gateway connection.
    OutboundGateways = "outbound-gateways": GATEWAYZ map "outbound_gateways" in Gateways;
    /// An account on an outbound gateway connection.
    GatewayAccounts = "gateway-accounts": GATEWAYZ list "accounts" in OutboundGateways;
    /// The leafnode connections of a server.
    LeafLists = "leaf-lists": LEAFZ;
    /// A leafnode connection. A leaf node has one for each account.
    Leafs = "leafs": LEAFZ list "leafs" in LeafLists;
    /// A page of the open connections of a server.
    ConnectionPages = "connection-pages": CONNZ;
    /// An open connection.
    Connections = "connections": CONNZ list "connections" in ConnectionPages;
    /// The most recently closed connections of a server.
    ClosedPages = "closed-pages": CONNZ_CLOSED;
    /// A closed connection.
    ClosedConnections = "closed-connections": CONNZ_CLOSED list "connections" in ClosedPages;
    /// The accounts that a server knows.
    AccountLists = "account-lists": ACCOUNTZ;
    /// An account on one server.
    AccountDetails = "account-details": ACCOUNTZ_DETAIL;
    /// An active import of an account on one server.
    Imports = "imports": ACCOUNTZ_DETAIL list "account_detail.imports" in AccountDetails;
    /// An export of an account on one server.
    Exports = "exports": ACCOUNTZ_DETAIL list "account_detail.exports" in AccountDetails;
    /// An import that the JWT of an account declares.
    DeclaredImports = "declared-imports": ACCOUNTZ_DETAIL
        list "account_detail.decoded_jwt.nats.imports" in AccountDetails;
    /// Statistics of the accounts on one server.
    AccountStatistics = "account-statistics": ACCOUNT_STATZ;
    /// Statistics of an account on one server.
    AccountCounters = "account-counters": ACCOUNT_STATZ list "account_statz" in AccountStatistics;
    /// JetStream of one server.
    JetStream = "jetstream": JSZ;
    /// A peer of the meta group, as another peer reports it. Only the leader knows the state of its peers.
    MetaPeers = "meta-peers": JSZ list "meta_cluster.replicas" in JetStream;
    /// An account with JetStream on one server.
    Accounts = "accounts": JSZ list "account_details" in JetStream;
    /// A replica of a stream, as the server that hosts it reports it. The leader's state is authoritative.
    Streams = "streams": JSZ list "stream_detail" in Accounts;
    /// A peer of a stream, as another peer reports it. Only the leader knows the state of its peers.
    StreamPeers = "stream-peers": JSZ list "cluster.replicas" in Streams;
    /// A source of a stream. Only the stream leader reports its state.
    Sources = "sources": JSZ list "sources" in Streams;
    /// A replica of a consumer, as the server that hosts it reports it. The leader's state is authoritative.
    Consumers = "consumers": JSZ list "consumer_detail" in Streams;
    /// A peer of a consumer, as another peer reports it. Only the leader knows the state of its peers.
    ConsumerPeers = "consumer-peers": JSZ list "cluster.replicas" in Consumers;
    /// A priority group of a consumer. From 2.11 on.
    PriorityGroups = "priority-groups": JSZ list "priority_groups" in Consumers;
    /// The Raft groups of a server.
    RaftLists = "raft-lists": RAFTZ;
    /// The Raft groups of an account on one server.
    RaftAccounts = "raft-accounts": RAFTZ map "" in RaftLists;
    /// A Raft group, as one of its peers reports it.
    RaftGroups = "raft-groups": RAFTZ map "" in RaftAccounts;
    /// Another peer of that group.
    RaftPeers = "raft-peers": RAFTZ map "peers" in RaftGroups;
}

/// A table, as a type: a column of another table does not compile.
pub trait Table {
    /// Which table it is.
    const KIND: TableKind;
}

/// Declares the types of tables, so that a column of another table does not compile.
macro_rules! types {
    ($($(#[doc = $doc:literal])+ $table:ident = $kind:ident;)+) => {
        $(
            $(#[doc = $doc])+
            pub enum $table {}

            impl $crate::rows::Table for $table {
                const KIND: $crate::rows::TableKind = $crate::rows::TableKind::$kind;
            }
        )+
    };
}
pub(super) use types;

/// What a value means.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    /// How it is at this moment.
    #[default]
    Gauge,
    /// How often something happened since the process started.
    Counter,
    /// What somebody configured.
    Setting,
}

/// What is declared of a column.
#[derive(Debug)]
pub struct Declared {
    /// Its table.
    pub table: TableKind,
    /// Its place among the columns of its table.
    pub(super) number: usize,
    /// Its name, as in `docs/tables`.
    pub name: &'static str,
    /// Where it stands in its row: `state.messages`. Empty for the name of a row in an object.
    pub path: &'static str,
    /// What its values are.
    pub of: Type,
    /// What a missing field means.
    pub absent: Absent,
    /// What its values mean.
    pub role: Role,
    /// What its texts hold, if it has any.
    pub holds: super::Holds,
    /// What it is.
    pub doc: &'static str,
    pub(super) since: Option<Since>,
    pub(super) unit: ColumnUnit,
}

/// What the numbers of a column measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum ColumnUnit {
    Count,
    Bytes,
    Nanoseconds,
    Percent,
}

impl Declared {
    #[doc(hidden)]
    pub const fn unit(&self) -> ColumnUnit {
        self.unit
    }

    /// The first releases that report it; `None` if every release with the feature does.
    pub const fn since(&self) -> Option<Since> {
        self.since
    }

    /// What it is, and which releases report it.
    pub fn description(&self) -> String {
        let since = self.since.map(|since| format!(" From {since} on."));
        self.doc.trim().to_owned() + &since.unwrap_or_default()
    }

    /// Whether a server of this version is known to report it. Otherwise a missing field does not mean zero.
    /// Without a version, the fields of 2.10.0 count as reported.
    pub fn is_reported_by(&self, version: Option<&str>) -> bool {
        self.since.is_none_or(|since| since.is_expected_of(version))
    }
}

/// A column whose values have a type.
pub struct Column<T, V> {
    pub(crate) declared: &'static Declared,
    types: PhantomData<fn() -> (T, V)>,
}

impl<T: Table, V: Value> Column<T, V> {
    /// The column that is declared like this.
    pub const fn new(declared: &'static Declared) -> Self {
        Self { declared, types: PhantomData }
    }

    /// What is declared of it.
    pub const fn declared(self) -> &'static Declared {
        self.declared
    }
}

impl<T, V> Clone for Column<T, V> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T, V> Copy for Column<T, V> {}

impl<T, V> fmt::Debug for Column<T, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.declared.name)
    }
}

/// Declares the columns of a table: two lines each. `in Bytes` where a number is no count,
/// `or Zero` where servers omit a zero, `is Counter`
/// or `is Setting` where it is no gauge, `holds Address` and so on where its text is no name. A field that older servers lack names its first releases:
/// `, introduced [(2, 11, 0)]` if the feature came with them, `, reported […]` if only the field did.
macro_rules! columns {
    ($table:ident: $(
        $(#[doc = $doc:literal])+
        $name:ident: $value:ty = $path:literal $(in $unit:ident)? $(or $absent:ident)? $(is $role:ident)?
            $(holds $holds:ident)?
            $(, $since:ident $releases:expr)?;
    )+) => {
        $(
            $(#[doc = $doc])+
            pub const $name: $crate::rows::Column<$table, $value> = {
                static DECLARED: $crate::rows::Declared = $crate::rows::Declared {
                    table: <$table as $crate::rows::Table>::KIND,
                    number: Number::$name as usize,
                    name: stringify!($name),
                    path: $path,
                    of: <$value as $crate::rows::Value>::TYPE,
                    absent: columns!(@absent $($absent)?),
                    role: columns!(@role $($role)?),
                    unit: columns!(@unit $($unit)?),
                    holds: columns!(@holds $($holds)?),
                    doc: concat!($($doc),+),
                    since: columns!(@since $($since $releases)?),
                };
                $crate::rows::Column::new(&DECLARED)
            };
        )+
        #[allow(non_camel_case_types, clippy::upper_case_acronyms, clippy::allow_attributes)]
        enum Number { $($name),+ }
        /// All columns of the table.
        pub static ALL: &[&$crate::rows::Declared] = &[$($name.declared()),+];
    };
    (@absent) => { $crate::rows::Absent::Unknown };
    (@absent $absent:ident) => { $crate::rows::Absent::$absent };
    (@since) => { None };
    (@since $since:ident $releases:expr) => { Some($crate::rows::Since::$since(&$releases)) };
    (@holds) => { $crate::rows::Holds::Name };
    (@holds $holds:ident) => { $crate::rows::Holds::$holds };
    (@unit) => { $crate::rows::ColumnUnit::Count };
    (@unit $unit:ident) => { $crate::rows::ColumnUnit::$unit };
    (@role) => { $crate::rows::Role::Gauge };
    (@role $role:ident) => { $crate::rows::Role::$role };
}
pub(super) use columns;
