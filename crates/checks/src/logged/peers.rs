//! Who is behind the address of a route, and when peers saw a process end.

use std::collections::BTreeMap;
use std::net::IpAddr;

use nats_hindsight_model::logs::{Burst, Kind, SECOND, Scene, Server};
use smol_str::SmolStr;

/// What the logs of a scene say of each other.
pub(super) struct Peers<'a> {
    /// Names by address, by host, and by the port of a server that listens on all addresses. `None` if there are several.
    names: BTreeMap<&'a str, Option<&'a SmolStr>>,
    /// The routes that closed without their own server wanting it, by time.
    closed: Vec<(&'a Server, &'a Burst)>,
}

fn host_and_port(address: &str) -> (&str, &str) {
    address.rfind(':').map_or((address, ""), |at| address.split_at(at))
}

fn ip(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

fn is_local(host: &str) -> bool {
    host.is_empty()
        || host == "localhost"
        || ip(host).is_some_and(|ip| ip.is_loopback() || ip.is_unspecified())
}

impl<'a> Peers<'a> {
    pub(super) fn of(scene: &'a Scene) -> Self {
        let mut closed = scene.bursts(Kind::RouteClosed);
        let named =
            closed.iter().map(|(_, burst)| *burst).filter(|burst| !burst.about.peer.is_empty());
        let named = named.flat_map(|it| {
            it.addresses.values().into_iter().map(|address| (address, &it.about.peer))
        });
        let runs = scene
            .servers
            .iter()
            .flat_map(|server| server.runs.iter().map(move |run| (run, &server.name)));
        let own = runs.filter_map(|(run, name)| Some((run.banner.routes.as_deref()?, name)));
        let listed = scene.routes.iter().map(|(address, name)| (address.as_str(), name));
        let mut names = BTreeMap::new();
        for (address, name) in named.chain(own).chain(listed) {
            let (host, port) = host_and_port(address);
            let is_any = ip(host).is_none_or(|ip| ip.is_unspecified());
            let wider = if is_local(host) { is_any.then_some(port) } else { Some(host) };
            for key in [address].into_iter().chain(wider) {
                let known = names.entry(key).or_insert(Some(name));
                *known = known.filter(|known| *known == name);
            }
        }
        closed.retain(|(_, burst)| {
            !["Duplicate Route", "Server Shutdown"].contains(&burst.class.as_str())
        });
        Self { names, closed }
    }

    /// The name of the server at an address or a host name. In Kubernetes, a host name begins with that of the pod.
    pub(super) fn name(&self, address: &'a str) -> Option<&'a str> {
        let (host, port) = host_and_port(address);
        let known = [address, if is_local(host) { port } else { host }];
        let known = known.into_iter().find_map(|key| *self.names.get(key)?).map(SmolStr::as_str);
        known.or(host.split('.').next().filter(|_| ip(host).is_none() && !is_local(host)))
    }

    /// The server at the other end of the routes of a burst.
    pub(super) fn of_routes(&self, burst: &'a Burst) -> Option<&'a str> {
        let named = Some(burst.about.peer.as_str()).filter(|name| !name.is_empty());
        named
            .or_else(|| burst.addresses.values().into_iter().find_map(|address| self.name(address)))
    }

    /// The last time between two others at which a peer lost its routes to a server.
    pub(super) fn lost(
        &self,
        server: &Server,
        from: i64,
        to: i64,
    ) -> Option<(&'a Server, &'a Burst)> {
        let before = |time| self.closed.partition_point(|(_, burst)| burst.first.time < time);
        let is_about = |(witness, burst): &&(&'a Server, &'a Burst)| {
            let retries = witness
                .between(Kind::RouteUnreachable, burst.first.time..burst.first.time + 3 * SECOND);
            let mut tried = retries.iter().filter_map(|it| self.name(&it.about.peer));
            let is_named = self
                .of_routes(burst)
                .map_or_else(|| tried.any(|it| it == server.name), |it| it == server.name);
            witness.name != server.name && is_named
        };
        self.closed.get(before(from)..before(to))?.iter().rev().take(100).find(is_about).copied()
    }
}
