//! Reads the fields that say how large other replies will be, and which links they cross.

use std::collections::BTreeSet;

use jiff::{SignedDuration, Timestamp};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

use super::data;

/// The counts in STATSZ.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Load {
    pub(crate) active_servers: u64,
    pub(crate) active_accounts: u64,
    pub(crate) subscriptions: u64,
    pub(crate) routes: Vec<IgnoredAny>,
    pub(crate) gateways: Vec<Gateway>,
    pub(crate) jetstream: JetStreamLoad,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Gateway {
    pub(crate) name: String,
    pub(crate) inbound_connections: u64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct JetStreamLoad {
    pub(crate) stats: JetStreamStats,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct JetStreamStats {
    pub(crate) accounts: u64,
    pub(crate) ha_assets: u64,
}

/// Reads STATSZ.
pub(crate) fn load(body: &[u8]) -> Option<Load> {
    #[derive(Deserialize)]
    struct Reply {
        statsz: Load,
    }
    serde_json::from_slice::<Reply>(body).ok().map(|reply| reply.statsz)
}

/// What VARZ says about leaf connections.
#[derive(Debug, Deserialize)]
pub(crate) struct LeafSettings {
    pub(crate) max_payload: u64,
    #[serde(default)]
    pub(crate) leafnodes: u64,
    #[serde(default)]
    leaf: LeafBlock,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct LeafBlock {
    port: i64,
    remotes: Vec<Remote>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Remote {
    local_account: String,
}

impl LeafSettings {
    /// Whether the server can pass a message from one leaf connection on to another: it accepts
    /// leaf connections, or connects one account to several hubs.
    pub(crate) fn relays(&self) -> bool {
        let remotes = &self.leaf.remotes;
        let accounts: BTreeSet<_> = remotes.iter().map(|remote| &remote.local_account).collect();
        self.leaf.port != 0 || accounts.len() < remotes.len()
    }
}

/// Reads VARZ.
pub(crate) fn leaf_settings(body: &[u8]) -> Option<LeafSettings> {
    data(body)
}

/// An account and the `payload` limit in its JWT, from the details of ACCOUNTZ.
pub(crate) fn payload_limit(body: &[u8]) -> Option<(String, u64)> {
    let accountz: Value = data(body)?;
    let detail = accountz.get("account_detail")?;
    let limit = detail.pointer("/decoded_jwt/nats/limits/payload")?.as_u64()?;
    Some((detail.get("account_name")?.as_str()?.to_owned(), limit)).filter(|_| limit > 0)
}

/// The subscriptions of all accounts in STATZ.
pub(crate) fn account_subscriptions(body: &[u8]) -> Option<u64> {
    let statz: Value = data(body)?;
    let accounts = statz.get("account_statz")?.as_array()?.iter();
    let each = accounts.filter_map(|account| account.get("num_subscriptions")?.as_u64());
    Some(each.fold(0, u64::saturating_add))
}

/// Whether HEALTHZ reports no error.
pub(crate) fn is_healthy(body: &[u8]) -> bool {
    data::<Value>(body).is_some_and(|health| health["status"] == "ok")
}

/// Id, streams and consumers of each account in JSZ.
pub(crate) fn account_assets(body: &[u8]) -> Option<Vec<(String, u64, u64)>> {
    let jsz: Value = data(body)?;
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let account = |account: Value| {
        let streams = list(&account["stream_detail"]);
        let each = streams.iter().filter_map(|stream| stream["state"]["consumer_count"].as_u64());
        let consumers = each.fold(0, u64::saturating_add);
        Some((account["id"].as_str()?.to_owned(), streams.len() as u64, consumers))
    };
    list(&jsz["account_details"]).into_iter().map(account).collect()
}

/// A page of CONNZ without subscriptions.
#[derive(Debug, Deserialize)]
struct Page {
    now: Option<Timestamp>,
    connections: Option<Vec<Row>>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Row {
    kind: String,
    name: String,
    subscriptions: u64,
    stop: Option<Timestamp>,
    reason: String,
}

impl Page {
    fn leafs(self) -> impl Iterator<Item = Row> {
        self.connections.into_iter().flatten().filter(|row| row.kind == "Leafnode")
    }
}

/// The size of a page of CONNZ without subscriptions, and how many each row would have.
#[derive(Debug)]
pub(crate) struct RowSizes {
    pub(crate) bytes: u64,
    pub(crate) subscriptions: Vec<u64>,
}

/// Reads such a page, which took `bytes` on the wire.
pub(crate) fn row_sizes(body: &[u8], bytes: u64) -> Option<RowSizes> {
    let rows = data::<Page>(body)?.connections.into_iter().flatten();
    Some(RowSizes { bytes, subscriptions: rows.map(|row| row.subscriptions).collect() })
}

/// Names of the leaf connections on a page of CONNZ. They are empty on the side that connected.
pub(crate) fn leaf_names(body: &[u8]) -> Vec<String> {
    data::<Page>(body).into_iter().flat_map(Page::leafs).map(|row| row.name).collect()
}

/// Whether a page of closed connections has a leaf connection that was closed for a message above
/// `max_payload`, at most `within` ago by the clock of the server.
pub(crate) fn closed_for_payload(body: &[u8], within: SignedDuration) -> bool {
    let Some(page) = data::<Page>(body) else { return false };
    let now = page.now;
    page.leafs().any(|row| {
        let age = now.zip(row.stop).map(|(now, stop)| now.duration_since(stop));
        row.reason.contains("Maximum Message Payload") && age.is_some_and(|age| age <= within)
    })
}

/// When the process started, and its clock, from VARZ.
pub(crate) fn lifetime(body: &[u8]) -> Option<(Timestamp, Timestamp)> {
    #[derive(Deserialize)]
    struct Times {
        start: Timestamp,
        now: Timestamp,
    }
    data::<Times>(body).map(|times| (times.start, times.now))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_recent_leaf_connection_counts_as_closed_by_a_reply() {
        let page = |kind: &str, stop: &str| {
            format!(
                r#"{{"data":{{"now":"2026-01-01T00:01:00Z","connections":[{{"kind":"{kind}",
                "stop":"2026-01-01T{stop}Z","reason":"Maximum Message Payload Exceeded"}}]}}}}"#
            )
        };
        let closed =
            |page: String| closed_for_payload(page.as_bytes(), SignedDuration::from_secs(5));
        assert!(closed(page("Leafnode", "00:00:58")));
        assert!(!closed(page("Leafnode", "00:00:10")));
        assert!(!closed(page("Client", "00:00:58")));
    }
}
