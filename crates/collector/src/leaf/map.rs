//! Which servers are behind a leaf connection, and how large their replies may be.

use std::collections::{BTreeMap, BTreeSet};

use super::estimate::Counts;
use crate::connect::Link;
use crate::peek::{self, LeafSettings, Server};
use crate::release::limits_leaf_payload;
use crate::table::{ACCOUNTZ, EndpointSpec, STATSZ, VARZ};

/// The server that a connection is attached to, as its INFO describes it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Attachment {
    pub(crate) id: String,
    pub(crate) max_payload: u64,
}

impl Attachment {
    pub(crate) fn of(link: &Link) -> Self {
        Self { id: link.through(), max_payload: link.max_payload() }
    }
}

#[derive(Debug, Default)]
struct Known {
    server: Server,
    counts: Counts,
    /// `None` until VARZ has arrived.
    settings: Option<LeafSettings>,
}

/// What the replies to the system account say about the topology.
#[derive(Debug, Default)]
pub(crate) struct LeafMap {
    servers: BTreeMap<String, Known>,
    /// The clusters that each cluster has a gateway to.
    gateways: BTreeMap<String, BTreeSet<String>>,
    /// The highest number of servers that any server hears from.
    active_servers: u64,
    /// The `payload` limit in the JWT of an account. It also applies to its leaf connections.
    account_limits: BTreeMap<String, u64>,
}

impl LeafMap {
    /// Notes what a reply says.
    pub(crate) fn learn(&mut self, server: &Server, spec: &EndpointSpec, body: &[u8]) {
        let known = self.servers.entry(server.id.clone()).or_default();
        known.server.clone_from(server);
        if spec.endpoint == STATSZ.endpoint
            && let Some(load) = peek::load(body)
        {
            known.counts.add_load(&load);
            self.active_servers = self.active_servers.max(load.active_servers);
            if let Some(cluster) = &server.cluster {
                let names = load.gateways.into_iter().map(|gateway| gateway.name);
                self.gateways.entry(cluster.clone()).or_default().extend(names);
            }
        } else if spec.endpoint == VARZ.endpoint {
            known.settings = peek::leaf_settings(body);
            known.counts.leafs = known.settings.as_ref().map_or(0, |settings| settings.leafnodes);
        } else if spec.endpoint == ACCOUNTZ.endpoint {
            known.counts.accounts = Some(peek::accounts(body).len() as u64);
        } else if spec.token == ACCOUNTZ.token {
            self.account_limits.extend(peek::payload_limit(body));
        }
    }

    /// What is known of the size of a server.
    pub(crate) fn counts(&self, id: &str) -> Counts {
        self.servers.get(id).map(|known| known.counts).unwrap_or_default()
    }

    /// Adds counts that only a probe shows.
    pub(crate) fn update_counts(&mut self, id: &str, update: impl FnOnce(&mut Counts)) {
        if let Some(known) = self.servers.get_mut(id) {
            update(&mut known.counts);
        }
    }

    fn cluster(&self, id: &str) -> Option<&String> {
        self.servers.get(id)?.server.cluster.as_ref()
    }

    /// Whether routes and gateways alone lead from one server to another. The two ends of a leaf
    /// connection never have the same cluster name.
    pub(crate) fn is_near(&self, from: &str, id: &str) -> bool {
        let by_cluster = |(own, other): (&String, &String)| {
            own == other || self.gateways.get(own).is_some_and(|names| names.contains(other))
        };
        from == id || self.cluster(from).zip(self.cluster(id)).is_some_and(by_cluster)
    }

    /// Whether servers hear from others that have not answered. They may be behind a slow link.
    pub(crate) fn has_unknown_servers(&self) -> bool {
        self.active_servers > self.servers.len() as u64
    }

    /// Whether a broadcast could reach a server behind a leaf connection that limits its reply.
    pub(crate) fn is_exposed(&self, at: &Attachment) -> bool {
        let far = self.servers.keys().any(|id| !self.is_near(&at.id, id));
        (far || self.has_unknown_servers()) && self.limit(at, "").is_some()
    }

    /// The servers that may receive a reply of `sender` over a leaf connection on its way here.
    fn receivers<'a>(
        &'a self,
        at: &'a Attachment,
        sender: &'a str,
    ) -> impl Iterator<Item = &'a Known> {
        self.servers.values().filter(move |known| {
            let id = &known.server.id;
            let is_near = self.is_near(&at.id, id);
            known.settings.as_ref().map_or(is_near, |settings| {
                let relays = settings.relays() && !self.is_near(sender, id);
                settings.leafnodes > 0 && (is_near || relays)
            })
        })
    }

    /// Ids of the servers that would close a leaf connection because of a reply of `sender`.
    pub(crate) fn receiver_ids(&self, at: &Attachment, sender: &str) -> Vec<String> {
        self.receivers(at, sender).map(|known| known.server.id.clone()).collect()
    }

    /// The most bytes that a reply of a server may have; `None` if nothing on its way limits it.
    pub(crate) fn limit(&self, at: &Attachment, sender: &str) -> Option<u64> {
        if self.is_near(&at.id, sender) {
            return None;
        }
        if !self.servers.contains_key(&at.id) {
            return Some(at.max_payload);
        }
        smallest(self.receivers(at, sender), at)
    }

    /// The smallest `max_payload` of the servers with a leaf connection, wherever they are.
    pub(crate) fn smallest_limit(&self, at: &Attachment) -> Option<u64> {
        smallest(self.servers.values().filter(|known| known.counts.leafs > 0), at)
    }

    /// The limit that an account sets for its own connections.
    pub(crate) fn account_limit(&self, account: &str) -> Option<u64> {
        self.account_limits.get(account).copied()
    }

    /// Whether a server answered the system account.
    pub(crate) fn knows(&self, id: &str) -> bool {
        self.servers.contains_key(id)
    }
}

/// A server that has not answered VARZ is assumed to be configured like the attached one.
fn smallest<'a>(servers: impl Iterator<Item = &'a Known>, at: &Attachment) -> Option<u64> {
    servers
        .filter(|known| limits_leaf_payload(known.server.version.as_deref()))
        .map(|known| known.settings.as_ref().map_or(at.max_payload, |own| own.max_payload))
        .min()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn add(map: &mut LeafMap, (id, cluster): (&str, &str), gateways: &[&str], varz: &Value) {
        let server = Server {
            id: id.to_owned(),
            name: id.to_owned(),
            cluster: Some(cluster.to_owned()),
            version: Some("2.14.6".to_owned()),
        };
        let gateways: Vec<Value> = gateways.iter().map(|name| json!({"name": name})).collect();
        let statsz = json!({"statsz": {"gateways": gateways}});
        map.learn(&server, &STATSZ, statsz.to_string().as_bytes());
        map.learn(&server, &VARZ, json!({"data": varz}).to_string().as_bytes());
    }

    fn at(id: &str) -> Attachment {
        Attachment { id: id.to_owned(), max_payload: 900 }
    }

    #[test]
    fn gateways_limit_nothing() {
        let mut map = LeafMap::default();
        add(&mut map, ("a", "A"), &["B"], &json!({"max_payload": 900, "leafnodes": 1}));
        add(&mut map, ("b", "B"), &["A"], &json!({"max_payload": 900}));
        assert_eq!((map.limit(&at("a"), "b"), map.is_exposed(&at("a"))), (None, false));
    }

    #[test]
    fn the_receiving_ends_on_the_way_set_the_limit() {
        let mut map = LeafMap::default();
        let varz = |max: u64, port: u16| json!({"max_payload": max, "leafnodes": 1, "leaf": {"port": port}});
        add(&mut map, ("hub", "A"), &[], &varz(900, 7422));
        add(&mut map, ("edge", "edge"), &[], &varz(100, 0));
        add(&mut map, ("other", "other"), &[], &varz(50, 0));
        assert_eq!(map.limit(&at("hub"), "edge"), Some(900));
        assert_eq!(map.limit(&at("edge"), "hub"), Some(100));
        add(&mut map, ("region", "R"), &[], &varz(300, 7422));
        assert_eq!(map.limit(&at("hub"), "edge"), Some(300));
        assert_eq!(map.limit(&at("hub"), "region"), Some(900));
    }
}
