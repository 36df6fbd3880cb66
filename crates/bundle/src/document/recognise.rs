//! Finds the endpoint of a reply by its keys.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;

use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::wire::REPLY_TYPE_PREFIX;
use serde::Deserialize;
use serde::de::{Deserializer, Error, IgnoredAny, MapAccess, Visitor};
use serde_json::value::RawValue;

/// A key, borrowed if it has no escapes.
#[derive(Deserialize)]
#[serde(transparent)]
struct Key<'a>(#[serde(borrow)] Cow<'a, str>);

/// The keys of one object.
#[derive(Default)]
pub(super) struct Keys<'a>(BTreeSet<Cow<'a, str>>);

impl<'a> Keys<'a> {
    /// Adds a key and returns it. Fails if the object repeats it.
    pub(super) fn add(&mut self, key: Cow<'a, str>) -> Result<Cow<'a, str>, String> {
        if !self.0.insert(key.clone()) {
            return Err(format!("the key `{}` is repeated", crate::problem::shortened(&key)));
        }
        Ok(key)
    }

    fn has(&self, keys: &[&str]) -> bool {
        keys.iter().all(|key| self.0.contains(*key))
    }

    fn only(&self, keys: &[&str]) -> bool {
        self.0.iter().all(|key| keys.contains(&&**key))
    }
}

/// Finds the endpoint of a reply without envelope, by its content.
///
/// An empty reply could come from several endpoints, and gives `None`. Fails if it is not an
/// object, or repeats a key.
pub fn recognise(body: &str) -> Result<Option<Endpoint>, serde_json::Error> {
    let features: Features<'_> = serde_json::from_str(body)?;
    Ok(features.service().or_else(|| features.monitoring()).or_else(|| features.nested()))
}

/// The endpoint of a reply that has all the keys by which it is known.
pub(crate) fn by_keys(has: impl Fn(&[&str]) -> bool) -> Option<Endpoint> {
    let table: [(&[&str], Endpoint); 14] = [
        (&["num_connections", "connections"], Endpoint::CONNZ),
        (&["num_routes", "routes"], Endpoint::ROUTEZ),
        (&["outbound_gateways", "inbound_gateways"], Endpoint::GATEWAYZ),
        (&["leafnodes", "leafs"], Endpoint::LEAFZ),
        (&["num_subscriptions", "num_cache"], Endpoint::SUBSZ),
        (&["memory", "storage", "streams", "consumers"], Endpoint::JSZ),
        // Servers 2.2 to 2.6 have `total_streams` instead, and omit it at zero.
        (&["server_id", "memory", "storage", "api"], Endpoint::JSZ),
        (&["account_statz"], Endpoint::ACCOUNT_STATZ),
        (&["server_id", "account_detail"], Endpoint::ACCOUNTZ_DETAIL),
        (&["server_id", "now", "accounts"], Endpoint::ACCOUNTZ),
        (&["memstats", "cmdline"], Endpoint::EXPVARZ),
        (&["server_id", "version", "start", "mem", "in_msgs"], Endpoint::VARZ),
        (&["start", "mem", "cores", "sent", "received"], Endpoint::STATSZ),
        (&["user", "account"], Endpoint::USER_INFO),
    ];
    table.into_iter().find(|(keys, _)| has(keys)).map(|(_, name)| name)
}

/// The text of a JSON string; `None` for other values.
fn text(value: &RawValue) -> Option<Cow<'_, str>> {
    serde_json::from_str::<Key<'_>>(value.get()).ok().map(|Key(text)| text)
}

/// What distinguishes the replies of endpoints.
#[derive(Default)]
struct Features<'a> {
    keys: Keys<'a>,
    reply_type: Option<&'a RawValue>,
    connections: Option<&'a RawValue>,
    /// The first value that is an object.
    first: Option<&'a RawValue>,
    /// Whether all values are objects.
    objects: bool,
}

impl Features<'_> {
    fn service(&self) -> Option<Endpoint> {
        let kind = self.reply_type.and_then(text)?;
        match kind.strip_prefix(REPLY_TYPE_PREFIX)? {
            "ping_response" => Some(Endpoint::SRV_PING),
            "info_response" => Some(Endpoint::SRV_INFO),
            "stats_response" => Some(Endpoint::SRV_STATS),
            _ => None,
        }
    }

    /// Recognises replies of servers by keys that only they have.
    fn monitoring(&self) -> Option<Endpoint> {
        let found = by_keys(|keys| self.keys.has(keys));
        let health = ["status", "status_code", "error", "errors"];
        if found.is_none() && self.keys.has(&["status"]) && self.keys.only(&health) {
            return Some(Endpoint::HEALTHZ);
        }
        let closed = found == Some(Endpoint::CONNZ) && self.are_closed();
        if closed { Some(Endpoint::CONNZ_CLOSED) } else { found }
    }

    /// Whether this is a list of closed connections: all of them have an end. An empty list counts
    /// as one of open connections.
    fn are_closed(&self) -> bool {
        #[derive(Deserialize)]
        struct Connection {
            stop: Option<IgnoredAny>,
        }
        let connections = self.connections.map(|list| serde_json::from_str(list.get()));
        let Some(Ok(connections)) = connections else { return false };
        let connections: Vec<Connection> = connections;
        !connections.is_empty() && connections.iter().all(|connection| connection.stop.is_some())
    }

    /// Recognises replies whose keys are names: queues, or accounts with their Raft groups.
    fn nested(&self) -> Option<Endpoint> {
        let keys = |value: &RawValue| {
            serde_json::from_str::<Features<'_>>(value.get())
                .ok()
                .map(|features| features.keys.has(&["pending"]))
        };
        let first = self.first.filter(|_| self.objects)?;
        if keys(first)? {
            return Some(Endpoint::IPQUEUESZ);
        }
        let groups: Features<'_> = serde_json::from_str(first.get()).ok()?;
        let group: Features<'_> = serde_json::from_str(groups.first?.get()).ok()?;
        group.keys.has(&["id", "state", "size"]).then_some(Endpoint::RAFTZ)
    }
}

impl<'de> Deserialize<'de> for Features<'de> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Object;
        impl<'de> Visitor<'de> for Object {
            type Value = Features<'de>;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an object")
            }

            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Features<'de>, A::Error> {
                let mut features = Features { objects: true, ..Features::default() };
                while let Some(Key(key)) = map.next_key()? {
                    let key = features.keys.add(key).map_err(A::Error::custom)?;
                    let value: &RawValue = map.next_value()?;
                    match &*key {
                        "type" => features.reply_type = Some(value),
                        "connections" => features.connections = Some(value),
                        _ => {}
                    }
                    let object = value.get().starts_with('{');
                    features.objects &= object;
                    if object && features.first.is_none() {
                        features.first = Some(value);
                    }
                }
                Ok(features)
            }
        }
        deserializer.deserialize_map(Object)
    }
}
