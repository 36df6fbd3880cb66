//! Which configuration a URL points to, and which configurations form a cluster.
//!
//! Servers are known by their positions in `Setup::servers`.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::conf::{ServerConfig, Setting, Url, Value};
use nats_hindsight_verdict::configured::ConfiguredServer;

use super::deployments::{Membership, folder, memberships};
use super::listeners::{LOOPBACK, Listener, address, normalized, url};

/// The URL of a route, a gateway or a leafnode remote.
#[derive(Clone, Copy)]
pub(crate) struct Dialed<'a> {
    /// `Route`, `Gateway` or `Leaf`.
    pub(crate) kind: Listener,
    /// The `cluster` block, or the entry of `gateways` or `remotes`.
    pub(crate) block: &'a Setting,
    pub(crate) setting: &'a Setting,
    pub(crate) url: &'a Url,
}

/// A URL whose host identifies exactly one configuration.
pub(crate) struct Link<'a> {
    pub(crate) dialed: Dialed<'a>,
    pub(crate) from: usize,
    pub(crate) to: usize,
    /// What listens on its port. If nothing does, the port may be mapped, or belong to another server on that host.
    pub(crate) listener: Option<Listener>,
    /// Whether only the first label of the host is known.
    is_by_label: bool,
}

pub(crate) struct Topology<'a> {
    pub(crate) servers: &'a [ConfiguredServer<'a>],
    pub(crate) links: Vec<Link<'a>>,
    pub(super) memberships: Vec<Membership<'a>>,
    /// For each server, the first member of its cluster.
    pub(crate) cluster_of: Vec<usize>,
}

impl Dialed<'_> {
    /// The listener that it has to reach.
    pub(super) fn wanted(&self) -> Listener {
        if self.kind == Listener::Leaf && matches!(self.url.scheme.as_str(), "ws" | "wss") {
            Listener::WebSocket
        } else {
            self.kind
        }
    }

    pub(super) fn port(&self) -> Option<u16> {
        self.url.port.or((self.wanted() == Listener::Leaf).then_some(7422))
    }
}

impl Link<'_> {
    pub(crate) fn has_right_port(&self) -> bool {
        self.listener == Some(self.dialed.wanted())
    }
}

impl<'a> Topology<'a> {
    pub(crate) fn of(servers: &'a [ConfiguredServer<'a>]) -> Self {
        let memberships = memberships(servers);
        let mut directories: BTreeMap<&str, Directory> = BTreeMap::new();
        for (at, server) in servers.iter().enumerate() {
            directories.entry(memberships[at].deployment).or_default().add(at, server.config);
        }
        let (mut links, mut seeds) = (Vec::new(), BTreeMap::new());
        let mut clusters = Clusters((0..servers.len()).collect());
        for (from, membership) in
            memberships.iter().enumerate().filter(|(_, it)| !it.is_alternative)
        {
            let name = cluster_name(servers[from].config).and_then(Setting::text);
            for dialed in dialed(servers[from].config) {
                let link = directories[membership.deployment]
                    .resolve(servers, from, dialed)
                    .filter(|it| !memberships[it.to].is_alternative);
                if dialed.kind == Listener::Route {
                    if name.is_some() {
                        let seed = (
                            membership.deployment,
                            name,
                            normalized(&dialed.url.host),
                            dialed.port(),
                        );
                        clusters.join(from, *seeds.entry(seed).or_insert(from));
                    }
                    if let Some(link) = &link {
                        let other = cluster_name(servers[link.to].config).and_then(Setting::text);
                        if name
                            .zip(other)
                            .map_or(link.has_right_port(), |(own, other)| own == other)
                        {
                            clusters.join(from, link.to);
                        }
                    }
                }
                links.extend(link);
            }
        }
        let cluster_of: Vec<usize> = (0..servers.len()).map(|at| clusters.first(at)).collect();
        // A gateway or remote that seems to lead home leads to a namesake at another site.
        links.retain(|it| {
            it.dialed.kind == Listener::Route
                || (it.from != it.to
                    && !(it.is_by_label && cluster_of[it.from] == cluster_of[it.to]))
        });
        Self { servers, links, memberships, cluster_of }
    }

    /// The members of each cluster. A server without peers is a cluster of one.
    pub(super) fn clusters(&self) -> Vec<Vec<&'a ConfiguredServer<'a>>> {
        let mut all: BTreeMap<usize, Vec<_>> = BTreeMap::new();
        for (server, first) in self.servers.iter().zip(&self.cluster_of) {
            all.entry(*first).or_default().push(server);
        }
        all.into_values().collect()
    }
}

pub(super) fn text<'a>(config: &'a ServerConfig, key: &str) -> Option<&'a str> {
    Some(config.settings.get(key)?.text()?)
}

pub(super) fn is_on(block: &Setting, key: &str) -> bool {
    block.get(key).is_some_and(|it| it.value == Value::Switch(true))
}

/// A cluster without a name takes that of its gateway.
pub(super) fn cluster_name(config: &ServerConfig) -> Option<&Setting> {
    config.settings.get("cluster.name").or_else(|| config.settings.get("gateway.name"))
}

/// The URLs that a server connects to. It skips the gateway entry for its own cluster.
pub(super) fn dialed(config: &ServerConfig) -> Vec<Dialed<'_>> {
    let root = &config.settings;
    let own = root.get("gateway.name").map(|it| &it.value);
    let gateways =
        root.list("gateway.gateways").iter().filter(|it| it.get("name").map(|it| &it.value) != own);
    let remotes = root.list("leafnodes.remotes").iter().filter(|it| !is_on(it, "disabled"));
    let routes = root.get("cluster").map(|it| (Listener::Route, it));
    let mut all = Vec::new();
    for (kind, block) in routes
        .into_iter()
        .chain(gateways.map(|it| (Listener::Gateway, it)))
        .chain(remotes.map(|it| (Listener::Leaf, it)))
    {
        let settings = block.list(if kind == Listener::Route { "routes" } else { "urls" });
        all.extend(
            settings
                .iter()
                .filter_map(|setting| Some(Dialed { kind, block, setting, url: url(setting)? })),
        );
    }
    all
}

/// The addresses of one deployment.
#[derive(Default)]
struct Directory {
    hosts: BTreeMap<String, BTreeSet<usize>>,
    ports: BTreeMap<(String, u16), BTreeMap<usize, Listener>>,
    /// For the first label of each dialed host, the labels that follow it.
    domains: BTreeMap<String, BTreeSet<String>>,
}

impl Directory {
    fn add(&mut self, at: usize, config: &ServerConfig) {
        let of_container =
            config.container.iter().flat_map(|it| &it.hosts).map(|it| normalized(it));
        let mut hosts: BTreeSet<String> =
            of_container.chain(text(config, "server_name").map(normalized)).collect();
        hosts.extend(Listener::ALL.iter().filter_map(|it| it.host(config)));
        hosts.remove(LOOPBACK);
        for listener in Listener::ALL {
            let Some(port) = listener.port(config) else { continue };
            let is_local =
                config.container.is_none() && listener.host(config).is_none_or(|it| it == LOOPBACK);
            for host in hosts.iter().map(String::as_str).chain(is_local.then_some(LOOPBACK)) {
                self.ports.entry((host.to_owned(), port)).or_default().insert(at, listener);
            }
        }
        // An advertised port may be mapped, so it outranks the listener with the same number.
        for listener in Listener::ALL {
            let Some(url) = listener.advertised(config) else { continue };
            if let Some(port) = url.port.or_else(|| listener.port(config)) {
                self.ports.entry((normalized(&url.host), port)).or_default().insert(at, listener);
            }
        }
        for host in hosts {
            self.hosts.entry(host).or_default().insert(at);
        }
        for dialed in dialed(config) {
            if let [first, second, ..] =
                normalized(&dialed.url.host).split('.').collect::<Vec<_>>()[..]
            {
                self.domains.entry(first.to_owned()).or_default().insert(second.to_owned());
            }
        }
    }

    fn resolve<'a>(
        &self,
        servers: &[ConfiguredServer<'_>],
        from: usize,
        dialed: Dialed<'a>,
    ) -> Option<Link<'a>> {
        let (host, port) = (normalized(&dialed.url.host), dialed.port()?);
        let is_by_label =
            !self.hosts.contains_key(&host) && !self.ports.contains_key(&(host.clone(), port));
        let host = if is_by_label { self.label(&host)? } else { &host };
        let (to, listener) = match self.ports.get(&(host.to_owned(), port)) {
            Some(all) if all.len() == 1 => {
                all.first_key_value().map(|(to, listener)| (*to, Some(*listener)))?
            }
            Some(_) => return None,
            None => (*self.hosts.get(host).filter(|all| all.len() == 1)?.first()?, None),
        };
        if host == LOOPBACK && !share_a_machine(servers[from].config, servers[to].config) {
            return None;
        }
        Some(Link { dialed, from, to, listener, is_by_label })
    }

    /// `nats.example.com` may be any server, and `n1.east` is not `n1.west`.
    fn label<'h>(&self, host: &'h str) -> Option<&'h str> {
        let (label, _) = host.split_once('.')?;
        (address(host).is_none() && label != "nats" && self.domains.get(label)?.len() == 1)
            .then_some(label)
    }
}

/// Loopback ports are alike everywhere, so the files also need a folder, a file name or a cluster name in common.
fn share_a_machine(one: &ServerConfig, other: &ServerConfig) -> bool {
    let [own, others] = [one, other].map(|it| it.place.file.split_at(folder(&it.place.file).len()));
    let name = text(one, "cluster.name");
    one.container.is_none()
        && (own.0 == others.0
            || own.1 == others.1
            || (name.is_some() && name == text(other, "cluster.name")))
}

/// Disjoint sets: for each server, an earlier member of its cluster or itself.
struct Clusters(Vec<usize>);

impl Clusters {
    fn first(&mut self, mut at: usize) -> usize {
        while self.0[at] != at {
            self.0[at] = self.0[self.0[at]];
            at = self.0[at];
        }
        at
    }

    fn join(&mut self, one: usize, other: usize) {
        let (one, other) = (self.first(one), self.first(other));
        self.0[one.max(other)] = one.min(other);
    }
}
