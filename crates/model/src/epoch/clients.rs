//! Records of connections, of service instances, and of the events that servers publish.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

/// One page of connections.
#[derive(Clone, Debug, Default)]
pub struct ConnzPage {
    /// Server id.
    pub server: SmolStr,
    /// Whether it came without an envelope, as replies over HTTP do.
    pub bare: bool,
    /// Account that the request was restricted to.
    pub account: Option<SmolStr>,
    /// Subject that the request was restricted to.
    pub subject: Option<SmolStr>,
    /// Number of its first row in the whole list.
    pub offset: u64,
    /// Most rows that a page of this list has.
    pub limit: u64,
    /// Rows of the whole list, before filtering.
    pub total: Option<u64>,
    /// Rows on this page.
    pub rows: u64,
    /// Microseconds from the start of the epoch to the arrival.
    pub arrival_us: u64,
    /// The server's clock.
    pub now: Option<Timestamp>,
    /// Rows of connections that subscribe to `$SRV`, or that logged in with a JWT.
    pub connections: Arc<[ConnectionRecord]>,
}

/// A connection that subscribes to `$SRV`, or that logged in with a JWT.
#[derive(Clone, Debug, Default)]
pub struct ConnectionRecord {
    /// Connection id on its server.
    pub cid: u64,
    /// `Client`, `Leafnode`, …
    pub kind: SmolStr,
    /// Name.
    pub name: Option<SmolStr>,
    /// Language of the client.
    pub lang: Option<SmolStr>,
    /// Version of the client library.
    pub version: Option<SmolStr>,
    /// Address.
    pub ip: Option<SmolStr>,
    /// Account, if the row has it.
    pub account: Option<SmolStr>,
    /// Display name of the account, if the row has it.
    pub account_name: Option<SmolStr>,
    /// Start of the connection.
    pub start: Option<Timestamp>,
    /// End of a closed connection.
    pub stop: Option<Timestamp>,
    /// Why a closed connection ended.
    pub reason: Option<SmolStr>,
    /// Services whose subjects it subscribes to, as (name, instance id), sorted. The id is empty
    /// for `$SRV.<verb>.<name>`. Wildcards do not count.
    pub announces: Vec<(SmolStr, SmolStr)>,
    /// Credential of its user, in operator mode.
    pub credential: Option<Credential>,
}

/// The JWT with which a connection logged in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Credential {
    /// Public key of the user.
    pub user: Option<SmolStr>,
    /// Name of the user.
    pub name: Option<SmolStr>,
    /// Public key that signed the JWT.
    pub issuer: Option<SmolStr>,
    /// When the JWT expires.
    pub expires: Expiry,
}

/// When a credential expires, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Expiry {
    /// At a time.
    At(Timestamp),
    /// Never.
    Never,
    /// Its claims cannot be read.
    Unreadable,
}

/// A reply of a service instance, and the request that it answers.
#[derive(Clone, Debug)]
pub struct ServiceRecord {
    /// Verb.
    pub endpoint: Endpoint,
    /// Account id of the connection that asked.
    pub account: Option<SmolStr>,
    /// Id of the instance.
    pub id: SmolStr,
    /// The reply.
    pub reply: Arc<InstanceReply>,
    /// Microseconds from the start of the epoch to the arrival.
    pub arrival_us: u64,
}

/// The content of a reply from a service instance, without its id. Instances that are alike share it.
#[derive(Clone, Debug)]
pub struct InstanceReply {
    /// Service name.
    pub name: SmolStr,
    /// Version of the application.
    pub version: Option<SmolStr>,
    /// Metadata, empty if unset; `None` if it cannot be read.
    pub metadata: Option<Arc<BTreeMap<String, String>>>,
    /// Start of the service.
    pub started: Option<Timestamp>,
    /// Endpoints in the reply, sorted; equal ones once, unless they have numbers. `None` if they
    /// cannot be read.
    pub endpoints: Option<Arc<[ServedEndpoint]>>,
    /// Fields of another type than the protocol has.
    pub mistyped: Vec<&'static str>,
}

/// An endpoint of a service instance.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ServedEndpoint {
    /// Name.
    pub name: SmolStr,
    /// Subject.
    pub subject: SmolStr,
    /// Queue group; empty if the endpoint has none, `None` if the reply does not say.
    pub queue_group: Option<SmolStr>,
    /// Keys of its metadata (INFO only), empty if unset; `None` if it cannot be read.
    pub metadata_keys: Option<BTreeSet<SmolStr>>,
    /// Requests since the start (STATS only).
    pub requests: Option<u64>,
    /// Errors since the start (STATS only).
    pub errors: Option<u64>,
}

/// What `$SRV.STATS` says of the work of an endpoint besides its counts.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct EndpointWork {
    /// Name.
    pub name: SmolStr,
    /// Nanoseconds that all its requests took.
    pub processing_time: Option<u64>,
    /// The text of its last error. It stays after the errors have stopped.
    pub last_error: Option<SmolStr>,
}

/// An event that a server published.
#[derive(Clone, Debug)]
pub struct EventRecord {
    /// When it arrived, by the collector's clock.
    pub arrival: Timestamp,
    /// The event.
    pub event: Event,
}

/// The content of an event.
#[derive(Clone, Debug)]
pub enum Event {
    /// A server leaves.
    Farewell {
        /// Server id.
        server: SmolStr,
        /// How it leaves.
        leave: Leave,
    },
    /// A connection ended.
    Disconnect {
        /// Server id.
        server: SmolStr,
        /// Connection id.
        cid: u64,
        /// The reason that the server gives.
        reason: SmolStr,
        /// Name of the connection.
        name: Option<SmolStr>,
        /// When it ended, by the server's clock.
        stop: Option<Timestamp>,
    },
}

/// How a server leaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Leave {
    /// It shuts down.
    Shutdown,
    /// It goes into lame duck mode. Its end is not published.
    LameDuck,
}

impl Leave {
    /// The last token of the subject on which the server publishes it.
    pub const fn subject_token(self) -> &'static str {
        match self {
            Self::Shutdown => "SHUTDOWN",
            Self::LameDuck => "LAMEDUCK",
        }
    }
}
