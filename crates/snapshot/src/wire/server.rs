//! Replies of servers: the envelope, VARZ, STATSZ, ROUTEZ, ACCOUNTZ, USER.INFO.

use std::borrow::Cow;

use serde::Deserialize;
use serde_json::value::RawValue;

use super::tolerant::has_parts;
use super::{ServerIdentity, list, text};

/// The envelope of every reply over `$SYS`, except IDZ. Over HTTP there is none. The reply inside
/// is kept as text, or parsed in the same pass if `T` is its struct.
#[derive(Clone, Debug, Deserialize)]
#[serde(bound(deserialize = "T: Deserialize<'de>"))]
pub struct Envelope<'a, T = &'a RawValue> {
    /// The server that sent it.
    #[serde(borrow, default)]
    pub server: Option<ServerIdentity<'a>>,
    /// The reply, of all endpoints but STATSZ.
    #[serde(default = "none")]
    pub data: Option<T>,
    /// The reply of STATSZ and plain PING.
    #[serde(default = "none")]
    pub statsz: Option<T>,
    /// Why there is no reply.
    #[serde(borrow, default)]
    pub error: Option<ApiError<'a>>,
}

fn none<T>() -> Option<T> {
    None
}

/// Why a server refused.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct ApiError<'a> {
    /// As in HTTP.
    pub code: Option<i64>,
    /// In words.
    #[serde(borrow, deserialize_with = "text")]
    pub description: Option<Cow<'a, str>>,
}

/// VARZ, without the fields that [`BareReply`](super::BareReply) reads.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Varz<'a> {
    /// Commit the binary was built from, short.
    #[serde(borrow, deserialize_with = "text")]
    pub git_commit: Option<Cow<'a, str>>,
    /// Go release the binary was built with.
    #[serde(borrow, deserialize_with = "text")]
    pub go: Option<Cow<'a, str>>,
    /// Client listen address.
    #[serde(borrow, deserialize_with = "text")]
    pub host: Option<Cow<'a, str>>,
    /// Client listen port.
    pub port: Option<u64>,
    /// Start of the process, RFC 3339.
    #[serde(borrow, deserialize_with = "text")]
    pub start: Option<Cow<'a, str>>,
    /// The server's clock, RFC 3339.
    #[serde(borrow, deserialize_with = "text")]
    pub now: Option<Cow<'a, str>>,
    /// Client connections.
    pub connections: Option<u64>,
    /// Servers connected by routes (`routes` counts pooled connections).
    pub remotes: Option<u64>,
    /// Messages received since the start, over connections of every kind.
    pub in_msgs: Option<u64>,
    /// Messages sent since the start, over connections of every kind.
    pub out_msgs: Option<u64>,
    /// Whether JetStream runs. Without it the block is empty.
    #[serde(deserialize_with = "has_parts")]
    pub jetstream: bool,
    /// Whether it lists JWTs of operators, as in operator mode.
    #[serde(deserialize_with = "has_parts")]
    pub trusted_operators_jwt: bool,
    /// Whether it lists the claims of these JWTs.
    #[serde(deserialize_with = "has_parts")]
    pub trusted_operators_claim: bool,
}

/// STATSZ.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Statsz<'a> {
    /// Start of the process, RFC 3339.
    #[serde(borrow, deserialize_with = "text")]
    pub start: Option<Cow<'a, str>>,
    /// Client connections.
    pub connections: Option<u64>,
    /// Servers this one believes to be up; too high for half a minute after a kill.
    pub active_servers: Option<u64>,
}

/// ROUTEZ.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Routez<'a> {
    /// Server id.
    #[serde(borrow, deserialize_with = "text")]
    pub server_id: Option<Cow<'a, str>>,
    /// Server name.
    #[serde(borrow, deserialize_with = "text")]
    pub server_name: Option<Cow<'a, str>>,
    /// The server's clock, RFC 3339.
    #[serde(borrow, deserialize_with = "text")]
    pub now: Option<Cow<'a, str>>,
    /// Number of routes; set even where the list is omitted.
    pub num_routes: Option<u64>,
    /// One entry per pooled connection, so peers repeat.
    #[serde(borrow, deserialize_with = "list")]
    pub routes: Vec<Peer<'a>>,
}

/// One route of ROUTEZ.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Peer<'a> {
    /// Server id of the peer.
    #[serde(borrow, deserialize_with = "text")]
    pub remote_id: Option<Cow<'a, str>>,
    /// Name of the peer.
    #[serde(borrow, deserialize_with = "text")]
    pub remote_name: Option<Cow<'a, str>>,
    /// Address of the peer.
    #[serde(borrow, deserialize_with = "text")]
    pub ip: Option<Cow<'a, str>>,
}

/// ACCOUNTZ without a chosen account.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Accountz<'a> {
    /// The system account.
    #[serde(borrow, deserialize_with = "text")]
    pub system_account: Option<Cow<'a, str>>,
    /// Names or, in operator mode, ids of all accounts the server has loaded.
    #[serde(borrow, deserialize_with = "list")]
    pub accounts: Vec<Cow<'a, str>>,
}

/// `$SYS.REQ.USER.INFO`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct UserInfo<'a> {
    /// Account of the connection: name, or id in operator mode.
    #[serde(borrow, deserialize_with = "text")]
    pub account: Option<Cow<'a, str>>,
    /// Display name of the account, from 2.12 on in operator mode.
    #[serde(borrow, deserialize_with = "text")]
    pub account_name: Option<Cow<'a, str>>,
}
