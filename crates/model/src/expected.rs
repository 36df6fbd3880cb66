//! The servers and services that the collector remembered from earlier epochs, and asked again.
//!
//! They are the largest part of a header and nearly the same in every epoch. So their texts are
//! compact, and they are sorted once and shared by all joins.

use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_snapshot::lines::{EpochLine, Unparsed};
use nats_hindsight_snapshot::wire;
use serde::de::{Deserialize, Deserializer, Error as _, IgnoredAny, SeqAccess, Visitor};
use smol_str::SmolStr;

use crate::order::Order as _;
use crate::time;

/// A header with what it expects.
pub type Header = EpochLine<Arc<Expected>>;

/// Entries for which a new list has capacity.
const CAPACITY: usize = 256;

/// The servers and services that a header expects.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize)]
pub struct Expected {
    /// Servers, sorted by id, each once.
    #[serde(default, deserialize_with = "with_capacity")]
    pub servers: Vec<ExpectedServer>,
    /// Services, sorted by account and name.
    #[serde(default, deserialize_with = "with_capacity")]
    pub services: Vec<ExpectedService>,
}

/// A server that answered, or that a peer named, in an earlier epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize)]
pub struct ExpectedServer {
    /// Server id of its last known process.
    pub id: SmolStr,
    /// Server name.
    #[serde(default)]
    pub name: SmolStr,
    /// Cluster name; absent for a server without a cluster.
    pub cluster: Option<SmolStr>,
    /// Version.
    pub version: Option<SmolStr>,
    /// Start of the last epoch in which it answered.
    #[serde(default, deserialize_with = "time")]
    pub last_seen: Option<Timestamp>,
    /// Whether it answered an account and not the system account, so that it is part of another system.
    #[serde(default)]
    pub by_account: bool,
}

/// A service that answered, was listed or was asked in an earlier epoch.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Deserialize)]
pub struct ExpectedService {
    /// Account id.
    pub account: SmolStr,
    /// Display name of the account, if it is known.
    pub account_name: Option<SmolStr>,
    /// Service name.
    pub name: SmolStr,
    /// Start of the last epoch in which an instance answered or was listed.
    #[serde(default, deserialize_with = "time")]
    pub last_seen: Option<Timestamp>,
    /// Ids of its instances at that time.
    #[serde(default)]
    pub instances: Vec<SmolStr>,
    /// Ids of the servers that held their connections at that time.
    #[serde(default)]
    pub servers: Vec<SmolStr>,
}

impl Expected {
    /// Reads and sorts what a header expects. Services are left out unless a check reads them.
    pub(crate) fn read(unparsed: &Unparsed<'_>, services: bool) -> Result<Self, serde_json::Error> {
        #[derive(serde::Deserialize)]
        struct ServersOnly {
            #[serde(deserialize_with = "with_capacity")]
            servers: Vec<ExpectedServer>,
        }
        // The collector writes services behind servers. Another writer may not.
        let before = if services { None } else { unparsed.parse_before(b",\"services\":") };
        let mut all: Self = match before {
            Some(ServersOnly { servers }) => Self { servers, services: Vec::new() },
            None => unparsed.parse()?,
        };
        if !services {
            all.services.clear();
        }
        all.servers.order_by(|a, b| a.id.cmp(&b.id));
        all.servers.dedup_by(|a, b| a.id == b.id);
        all.services.order_by(|a, b| (&a.account, &a.name).cmp(&(&b.account, &b.name)));
        Ok(all)
    }

    /// Counts the servers that a header expects.
    pub(crate) fn count_servers(unparsed: &Unparsed<'_>) -> usize {
        #[derive(Default, serde::Deserialize)]
        struct Counted {
            #[serde(default)]
            servers: Vec<IgnoredAny>,
        }
        unparsed.parse().map_or(0, |counted: Counted| counted.servers.len())
    }

    /// A service by its account and name.
    pub fn service(&self, account: &str, name: &str) -> Option<&ExpectedService> {
        let key = (account, name);
        let is_before =
            |service: &ExpectedService| (service.account.as_str(), service.name.as_str()) < key;
        let at = self.services.partition_point(is_before);
        self.services.get(at).filter(|service| service.account == account && service.name == name)
    }

    /// A server by its id.
    pub fn server(&self, id: &str) -> Option<&ExpectedServer> {
        let at = self.servers.binary_search_by(|server| server.id.as_str().cmp(id));
        self.servers.get(at.ok()?)
    }
}

fn time<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Timestamp>, D::Error> {
    let Some(text) = wire::text(from)? else { return Ok(None) };
    time::usual(&text).map_or_else(|| text.parse(), Ok).map(Some).map_err(D::Error::custom)
}

/// Reads a list that has capacity for many entries, so that it is seldom copied while it grows.
fn with_capacity<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    from: D,
) -> Result<Vec<T>, D::Error> {
    struct List<T>(PhantomData<T>);
    impl<'de, T: Deserialize<'de>> Visitor<'de> for List<T> {
        type Value = Vec<T>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a list")
        }

        fn visit_seq<A: SeqAccess<'de>>(self, mut from: A) -> Result<Vec<T>, A::Error> {
            let mut all = Vec::with_capacity(CAPACITY);
            while let Some(next) = from.next_element()? {
                all.push(next);
            }
            Ok(all)
        }
    }
    from.deserialize_seq(List(PhantomData))
}

#[cfg(test)]
mod tests {
    use nats_hindsight_snapshot::lines::Unparsed;

    use super::Expected;

    #[test]
    fn servers_are_the_same_whether_services_are_read_or_not() {
        let servers = r#""servers":[{"id":"N2","name":"a,\"services\":"},{"id":"N1"}]"#;
        let services = r#""services":[{"account":"APP","name":"orders"}]"#;
        for json in [
            format!("{{{servers},{services}}}"),
            format!("{{{services},{servers}}}"),
            format!(r#"{{"later":{{}},{services},{servers}}}"#),
            format!("{{{servers}}}"),
        ] {
            let unparsed: Unparsed<'_> = serde_json::from_str(&json).unwrap();
            let all = Expected::read(&unparsed, true).unwrap();
            assert_eq!(all.services.len(), usize::from(json.contains("orders")));
            assert_eq!(all.servers.iter().map(|s| s.id.as_str()).collect::<Vec<_>>(), ["N1", "N2"]);
            let only_servers = Expected { servers: all.servers, services: Vec::new() };
            assert_eq!(Expected::read(&unparsed, false).unwrap(), only_servers, "{json}");
        }
        let empty: Unparsed<'_> = serde_json::from_str("{}").unwrap();
        assert_eq!(Expected::read(&empty, false).unwrap(), Expected::default());
    }
}
