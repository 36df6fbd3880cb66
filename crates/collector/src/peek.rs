//! Reads the few fields of replies that the collector needs to decide what to ask next.
//!
//! A reply that cannot be read here is recorded all the same.

mod sizes;

use std::borrow::Cow;

use nats_hindsight_snapshot::wire::{
    Accountz, BareReply, Connz, Envelope, REPLY_TYPE_PREFIX, Routez, ServerIdentity, ServiceReply,
    UserInfo,
};
use serde::de::IgnoredAny;
use serde::{Deserialize, Deserializer};

pub(crate) use sizes::{
    LeafSettings, Load, RowSizes, account_assets, account_subscriptions, closed_for_payload,
    is_healthy, leaf_names, leaf_settings, lifetime, load, payload_limit, row_sizes,
};

/// The server that sent a reply.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Server {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) cluster: Option<String>,
    pub(crate) version: Option<String>,
}

impl Server {
    /// The sender of a reply; `None` if its id is not valid in a subject.
    fn from_identity(identity: ServerIdentity<'_>) -> Option<Self> {
        Some(Self {
            id: identity.id.filter(|id| is_token(id))?.into_owned(),
            name: identity.name.unwrap_or_default().into_owned(),
            cluster: identity.cluster.map(Into::into),
            version: identity.version.map(Into::into),
        })
    }
}

/// The sender of a reply, and the error if the reply is one.
pub(crate) fn envelope(body: &[u8]) -> Option<(Server, Option<String>)> {
    let envelope: Envelope<'_> = serde_json::from_slice(body).ok()?;
    let server = Server::from_identity(envelope.server?)?;
    let error = envelope.error.map(|error| match error.code {
        Some(code) => format!("the server answered with error {code}"),
        None => "the server answered with an error".to_owned(),
    });
    Some((server, error))
}

/// The data of a reply, with or without an envelope.
fn data<'a, T: Deserialize<'a>>(body: &'a [u8]) -> Option<T> {
    let envelope: Envelope<'a> = serde_json::from_slice(body).ok()?;
    match envelope.data {
        Some(data) => serde_json::from_str(data.get()).ok(),
        None => serde_json::from_slice(body).ok(),
    }
}

/// Ids and names of the peers that a server lists.
pub(crate) fn peers(body: &[u8]) -> Vec<(String, String)> {
    let Some(routez) = data::<Routez<'_>>(body) else { return Vec::new() };
    let mut peers: Vec<(String, String)> = routez
        .routes
        .into_iter()
        .filter_map(|route| {
            let id = route.remote_id.filter(|id| is_token(id))?;
            Some((id.into_owned(), route.remote_name.unwrap_or_default().into_owned()))
        })
        .collect();
    peers.sort();
    peers.dedup();
    peers
}

/// Accounts that a server knows.
pub(crate) fn accounts(body: &[u8]) -> Vec<String> {
    let accountz = data::<Accountz<'_>>(body).unwrap_or_default();
    accountz.accounts.into_iter().map(Into::into).collect()
}

/// Numbers that say how large a server is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub(crate) struct ServerSize {
    /// Client connections.
    pub(crate) connections: u64,
    /// Client connections since the start of the server.
    pub(crate) total_connections: u64,
    /// Route connections.
    pub(crate) routes: u64,
    /// Leaf connections.
    #[serde(rename = "leafnodes")]
    pub(crate) leafs: u64,
    /// Configured gateways.
    #[serde(rename = "gateway", deserialize_with = "gateways")]
    pub(crate) gateways: u64,
}

fn gateways<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Gateway {
        gateways: Vec<IgnoredAny>,
    }
    Gateway::deserialize(deserializer).map(|gateway| gateway.gateways.len() as u64)
}

/// Reads the size of a server from VARZ.
pub(crate) fn server_size(body: &[u8]) -> Option<ServerSize> {
    data(body)
}

/// Number of streams and consumers, from the totals of JSZ.
pub(crate) fn jetstream_size(body: &[u8]) -> Option<(u64, u64)> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Totals {
        streams: u64,
        consumers: u64,
    }
    let totals: Totals = data(body)?;
    Some((totals.streams, totals.consumers))
}

/// Account ids on a page of JSZ, one per row; `None` if the page cannot be read. The list is empty
/// if the server has no JetStream.
pub(crate) fn jetstream_accounts(body: &[u8]) -> Option<Vec<String>> {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Jetstream<'a> {
        #[serde(borrow)]
        account_details: Option<Vec<Account<'a>>>,
    }
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Account<'a> {
        #[serde(borrow)]
        id: Option<Cow<'a, str>>,
    }
    let rows = data::<Jetstream<'_>>(body)?.account_details.unwrap_or_default();
    Some(rows.into_iter().map(|row| row.id.unwrap_or_default().into_owned()).collect())
}

/// Id and display name of the account of a connection.
pub(crate) fn user_account(body: &[u8]) -> Option<(String, Option<String>)> {
    let info: UserInfo<'_> = data(body)?;
    Some((info.account?.into_owned(), info.account_name.map(Into::into)))
}

/// The sender of VARZ over HTTP, which has no envelope.
pub(crate) fn bare_server(body: &[u8]) -> Option<Server> {
    let reply: BareReply<'_> = serde_json::from_slice(body).ok()?;
    Server::from_identity(reply.into())
}

#[derive(Debug, Default)]
pub(crate) struct ConnectionPage {
    pub(crate) rows: u64,
    pub(crate) cids: Vec<u64>,
    pub(crate) announced: Vec<AnnouncedInstance>,
}

/// A service instance that a connection announces through its subscriptions.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct AnnouncedInstance {
    /// Account of the connection, if the reply contains it.
    pub(crate) account: Option<String>,
    pub(crate) account_name: Option<String>,
    pub(crate) service: String,
    /// `None` if the subscription names only the service.
    pub(crate) instance: Option<String>,
}

/// Reads a page of CONNZ.
pub(crate) fn connections(body: &[u8]) -> Option<ConnectionPage> {
    let connz: Connz<'_> = data(body)?;
    let mut page =
        ConnectionPage { rows: connz.connections.len() as u64, ..ConnectionPage::default() };
    for row in &connz.connections {
        page.cids.extend(row.cid);
        // A leaf connection carries the subscriptions of everything behind it, not of instances
        // here.
        if row.kind.as_deref() != Some("Client") {
            continue;
        }
        let mut seen: Vec<(&str, Option<&str>)> =
            row.subscriptions().filter_map(service_subject).collect();
        seen.sort_unstable();
        seen.dedup();
        page.announced.extend(seen.into_iter().map(|(service, instance)| AnnouncedInstance {
            account: row.account.as_deref().map(str::to_owned),
            account_name: row.name_tag.as_deref().map(str::to_owned),
            service: service.to_owned(),
            instance: instance.map(str::to_owned),
        }));
    }
    Some(page)
}

/// Service and instance named by a subscription without wildcards.
fn service_subject(subject: &str) -> Option<(&str, Option<&str>)> {
    let mut parts = subject.strip_prefix("$SRV.")?.split('.');
    let verb = parts.next()?;
    let service = parts.next()?;
    let instance = parts.next();
    let literal = |text: &str| !matches!(text, "" | "*" | ">");
    let plain = matches!(verb, "PING" | "INFO" | "STATS")
        && literal(service)
        && instance.is_none_or(literal)
        && parts.next().is_none();
    plain.then_some((service, instance))
}

/// Name and id of the instance that sent a reply; `None` if it is not a service reply.
pub(crate) fn service_instance(body: &[u8]) -> Option<(String, String)> {
    let reply: ServiceReply<'_> = serde_json::from_slice(body).ok()?;
    let of_service =
        reply.reply_type.as_deref().is_some_and(|kind| kind.starts_with(REPLY_TYPE_PREFIX));
    if !of_service {
        return None;
    }
    let name = reply.name.filter(|name| !name.is_empty())?;
    let id = reply.id.filter(|id| !id.is_empty())?;
    Some((name.into_owned(), id.into_owned()))
}

/// Note for requests that were not sent because a name is not a valid token.
pub(crate) const NOT_A_TOKEN: &str = "this name is not valid in a subject";

/// Whether a text is valid as one token of a subject. Ids from replies become part of subjects, and
/// a dot or wildcard in one would address someone else.
pub(crate) fn is_token(text: &str) -> bool {
    !text.is_empty()
        && !text
            .contains(|c: char| c.is_whitespace() || c.is_control() || matches!(c, '.' | '*' | '>'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_literal_subscriptions_announce_a_service() {
        assert_eq!(service_subject("$SRV.PING.a.1"), Some(("a", Some("1"))));
        assert_eq!(service_subject("$SRV.STATS.a"), Some(("a", None)));
        for other in
            ["$SRV.>", "$SRV.PING", "$SRV.PING.*", "$SRV.PING.a.>", "$SRV.X.a.1", "x.PING.a"]
        {
            assert_eq!(service_subject(other), None, "{other}");
        }
    }

    #[test]
    fn a_publish_acknowledgement_is_not_a_service_reply() {
        assert_eq!(service_instance(br#"{"stream":"SRV", "seq":1}"#), None);
        let ping = br#"{"type":"io.nats.micro.v1.ping_response","name":"a","id":"1"}"#;
        assert_eq!(service_instance(ping), Some(("a".to_owned(), "1".to_owned())));
    }

    #[test]
    fn ids_that_are_not_tokens_are_rejected() {
        assert!(envelope(br#"{"server":{"id":"*"}}"#).is_none());
        assert!(
            envelope(br#"{"server":{"id":"N1"},"error":{"code":500}}"#)
                .is_some_and(|(server, error)| server.id == "N1" && error.is_some())
        );
    }

    #[test]
    fn leaf_connections_announce_no_instances() {
        let body = br#"{"data":{"connections":[
            {"cid":1,"kind":"Leafnode","subscriptions_list":["$SRV.PING.a.1"]},
            {"cid":2,"kind":"Client","account":"APP","subscriptions_list":["$SRV.PING.b.2","$SRV.INFO.b.2"]}]}}"#;
        let page = connections(body).unwrap_or_default();
        assert_eq!((page.rows, page.cids.as_slice()), (2, [1, 2].as_slice()));
        assert_eq!(page.announced.len(), 1);
    }
}
