//! The servers of one epoch: which answered, which peers they list, and how requests to each went.

mod counts;
mod ports;
mod requests;
mod servers;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::RedactedLine;
use smol_str::{SmolStr, format_smolstr};

use crate::clocks::later_by_us;
use crate::epoch::{PeerRecord, Sighting, Tables};
use crate::expected::Expected;
use crate::intake::GATHERER;
use crate::order::{IntoMap as _, Order as _};
pub use servers::Servers;

#[doc(hidden)]
pub use crate::renamed::census::*;

/// Endpoints that servers answer. For the identity of a server, an earlier one is preferred.
pub const SERVER_ENDPOINTS: &[Endpoint] = &[
    Endpoint::VARZ,
    Endpoint::STATSZ,
    Endpoint::ROUTEZ,
    Endpoint::CONNZ,
    Endpoint::CONNZ_CLOSED,
    Endpoint::ACCOUNTZ,
    Endpoint::LEAFZ,
];

/// Stands for the name of a cluster that has none.
const UNNAMED_CLUSTER: SmolStr = SmolStr::new_static("(unnamed)");

/// Everything one epoch says about servers.
#[derive(Debug)]
pub struct Census {
    /// Servers that answered any request, by id.
    pub servers: Servers,
    /// The peers in ROUTEZ, by id of the server that lists them.
    pub routes: BTreeMap<SmolStr, Vec<PeerRecord>>,
    /// Servers whose route list came without an envelope, as replies over HTTP do.
    pub bare_routes: BTreeSet<SmolStr>,
    /// What the collector expected.
    pub expected: Arc<Expected>,
    /// How the requests to each server went, by its id or URL.
    pub requests: BTreeMap<SmolStr, ServerRequests>,
    /// How many servers report a number of active servers.
    counting: u64,
    /// Servers that only the connection of an account reaches. They are behind leaf connections, and have a
    /// system account of their own: nobody here can know more of them.
    beyond: BTreeSet<SmolStr>,
    /// The monitoring URL at which a server without a reply was asked, by its id.
    ports: BTreeMap<SmolStr, SmolStr>,
    gathered: bool,
    /// Servers whose requests timed out on the way through another server that answered nothing.
    cut_off: BTreeMap<SmolStr, SmolStr>,
    has_only_counts: bool,
    uncounted: BTreeSet<SmolStr>,
}

/// One server process.
#[derive(Clone, Debug, Default)]
pub struct Server {
    /// Server id.
    pub id: SmolStr,
    /// Name; its id if it has none.
    pub name: SmolStr,
    /// Cluster, if it is in one.
    pub cluster: Option<SmolStr>,
    /// Version.
    pub version: Option<Sourced<SmolStr>>,
    /// Commit the binary was built from.
    pub git_commit: Option<SmolStr>,
    /// Go release.
    pub go: Option<SmolStr>,
    /// Start of the process.
    pub start: Option<Sourced<Timestamp>>,
    /// The server's clock in its latest reply.
    pub now: Option<Timestamp>,
    /// Age of the process in milliseconds, from the start and the clock in one reply.
    pub age_ms: Option<i64>,
    /// Microseconds from the start of the epoch to the last reply that may hold the age; `None` in
    /// archives, which do not record it.
    pub age_arrival_us: Option<u64>,
    /// Client connections.
    pub connections: Option<u64>,
    /// Whether JetStream runs.
    pub jetstream: Option<bool>,
    /// How many servers it counts as connected by routes.
    pub remotes: Option<u64>,
    /// How many servers it counts as active, itself included. Only STATSZ has it.
    pub active_servers: Option<u64>,
    /// Client address. If it listens on all addresses, the one that its peers list.
    pub address: Option<SmolStr>,
    /// URL of its monitoring port, if the collector used it.
    pub url: Option<SmolStr>,
}

/// A value, and where it stands in which reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sourced<T> {
    /// The value.
    pub value: T,
    /// Endpoint.
    pub endpoint: Endpoint,
    /// Path in the reply.
    pub path: &'static str,
}

/// How the requests to one server went.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ServerRequests {
    /// Whether it answered any.
    pub answered: bool,
    /// The first request that it did not answer in time.
    pub timeout: Option<Unanswered>,
    /// The first request that got *no responders*.
    pub no_responders: Option<Unanswered>,
}

/// A request to one server that got no answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unanswered {
    /// Endpoint that was asked.
    pub endpoint: Endpoint,
    /// Whether the recording has the request. An archive of `nats audit gather` has none: it only
    /// lacks the reply.
    pub recorded: bool,
}

impl Server {
    /// Sets the start of the process, unless an earlier reply had it.
    fn set_start(&mut self, start: Option<Timestamp>, endpoint: Endpoint, path: &'static str) {
        if self.start.is_none() {
            self.start = start.map(|value| Sourced { value, endpoint, path });
        }
    }

    /// The seat, which successive processes of this server share: the name, or the address of a
    /// server without a name.
    pub fn seat(&self) -> Option<&SmolStr> {
        if self.name == self.id { self.address.as_ref() } else { Some(&self.name) }
    }

    /// The name of its cluster. A server without a cluster is one by itself.
    pub fn cluster_name(&self) -> &SmolStr {
        self.cluster.as_ref().unwrap_or(&self.name)
    }

    /// When the process started, by the clock of the epoch. This is never too early.
    pub fn started_at(&self, epoch: Timestamp) -> Option<Timestamp> {
        self.time_from_age(epoch, self.age_ms?)
    }

    /// When something began whose age VARZ or STATSZ has, by the clock of the epoch.
    ///
    /// The server computes an age when it replies, which may be seconds after the start of the
    /// epoch. So the age is subtracted from the arrival of the reply, or in archives from the
    /// server's clock.
    pub fn time_from_age(&self, epoch: Timestamp, age_ms: i64) -> Option<Timestamp> {
        let replied = match self.age_arrival_us {
            Some(us) => later_by_us(epoch, us)?,
            None => self.now?,
        };
        replied.checked_sub(SignedDuration::from_millis(age_ms)).ok()
    }

    /// Adds the fields of a reply that no earlier one had.
    fn add_sighting(&mut self, sighting: &Sighting) {
        if self.name == self.id
            && let Some(name) = &sighting.server.name
        {
            self.name.clone_from(name);
        }
        if self.cluster.is_none() {
            self.cluster.clone_from(&sighting.server.cluster);
        }
        if self.version.is_none()
            && let Some(version) = &sighting.server.version
        {
            self.version = Some(Sourced {
                value: version.clone(),
                endpoint: sighting.endpoint.clone(),
                path: sighting.server.version_path(),
            });
        }
        if self.jetstream.is_none() {
            self.jetstream = sighting.server.jetstream;
        }
        self.now = self.now.max(sighting.server.now);
        let has_age = matches!(sighting.endpoint, Endpoint::VARZ | Endpoint::STATSZ);
        if has_age && sighting.rtt_us.is_some() {
            self.age_arrival_us = self.age_arrival_us.max(Some(sighting.arrival_us));
        }
        if self.url.is_none() {
            self.url.clone_from(&sighting.url);
        }
    }
}

impl Census {
    /// Joins what the tables of an epoch say about servers.
    pub fn of(tables: &Tables<'_>) -> Self {
        let mut servers = Servers::with_capacity(tables.varz().len().max(tables.statsz().len()));
        // Only the order among the replies of one server matters.
        let mut sightings: Vec<((usize, u64), &Sighting)> =
            tables.sightings().map(|one| ((rank(&one.endpoint), one.arrival_us), one)).collect();
        sightings.order_by_key(|(order, _)| *order);
        for (_, sighting) in sightings {
            servers.entry(&sighting.server.id).add_sighting(sighting);
        }
        let routes: BTreeMap<SmolStr, Vec<PeerRecord>> = tables
            .routez()
            .iter()
            .map(|record| (record.server.clone(), record.peers.clone()))
            .into_map();
        let bare = tables.routez().iter().filter(|record| record.bare);
        let bare_routes = bare.map(|record| record.server.clone()).collect();
        servers.sort();
        add_details(&mut servers, tables, &addresses(&routes));
        add_missing_clusters(&mut servers, &routes);
        let expected = Arc::clone(&tables.header().expects);
        let counting = servers.values().filter(|s| s.active_servers.is_some()).count() as u64;
        let requests = requests::by_target(tables);
        let beyond = beyond(tables, &routes);
        let copy_of = tables.header().redacted.as_ref().and_then(|it| it.from.as_deref());
        let gathered = (tables.header().format.name == GATHERER
            || copy_of == Some(RedactedLine::ARCHIVE))
            && tables.whole();
        let ports = BTreeMap::new();
        let cut_off = requests::cut_off(tables, &servers);
        let has_only_counts = routes.is_empty()
            && tables.whole()
            && !tables.header().asked.endpoints.contains(&Endpoint::ROUTEZ);
        let mut census = Self {
            servers,
            routes,
            bare_routes,
            expected,
            requests,
            counting,
            beyond,
            ports,
            gathered,
            cut_off,
            has_only_counts,
            uncounted: BTreeSet::new(),
        };
        census.ports = ports::of_missing(&census);
        census.uncounted = counts::uncounted(&census);
        census
    }

    /// The servers that answered and are part of this system. A leaf node that shares an account with it is
    /// not.
    pub fn members(&self) -> impl Iterator<Item = (&SmolStr, &Server)> {
        self.servers.iter().filter(|(id, _)| !self.beyond.contains(*id))
    }

    /// Whether any of these servers, which answered, is part of this system.
    pub fn has_member(&self, ids: &[SmolStr]) -> bool {
        ids.iter().any(|id| !self.beyond.contains(id))
    }

    /// Whether none of these servers counts more active servers than answered. Peers keep counting
    /// a hung server for a while after they drop it from their routes; one in lame duck mode they
    /// stop counting at once.
    pub fn count_no_others(&self, ids: &[SmolStr]) -> bool {
        let counts = |id: &SmolStr| self.servers.get(id)?.active_servers;
        !ids.is_empty()
            && ids.iter().all(|id| counts(id).is_some_and(|count| count <= self.counting))
    }

    /// How the requests to a server went, by its id or at its URL.
    pub fn requests_to(&self, id: &str, url: Option<&str>) -> Option<&ServerRequests> {
        let url = url.or_else(|| self.port_of(id).map(SmolStr::as_str));
        self.requests.get(id).or_else(|| self.requests.get(url?))
    }

    /// The monitoring URL at which a server without a reply was asked, if the epoch shows it.
    pub fn port_of(&self, id: &str) -> Option<&SmolStr> {
        self.ports.get(id)
    }

    /// The monitoring URLs that were asked and answered nothing.
    pub fn failed_ports(&self) -> impl Iterator<Item = &SmolStr> {
        let failed = self.requests.iter().filter(|(target, requests)| {
            let unanswered = requests.timeout.is_some() || requests.no_responders.is_some();
            unanswered && !requests.answered && target.contains("://")
        });
        failed.map(|(url, _)| url)
    }

    /// Whether the epoch is a whole archive of `nats audit gather`. That tool pings all servers, and
    /// keeps the replies of a cluster or drops them all. So if a server is missing from a cluster that
    /// is there, it did not answer.
    pub fn was_gathered(&self) -> bool {
        self.gathered
    }

    /// Whether the requests to a server may never have reached it, because the connection of the
    /// collector delivered no other reply either.
    pub fn was_cut_off(&self, id: &str) -> bool {
        self.cut_off.contains_key(id)
    }

    /// Whether the collector was connected to this server, and that connection delivered no reply.
    #[doc(hidden)]
    pub fn ends_stalled_connection(&self, id: &str) -> bool {
        self.cut_off.get(id).is_some_and(|through| through == id)
    }
}

/// Servers that answered only an account. A member that hung meanwhile is on the route list of a peer.
fn beyond(tables: &Tables<'_>, routes: &BTreeMap<SmolStr, Vec<PeerRecord>>) -> BTreeSet<SmolStr> {
    let answered = |by_account| {
        let sightings = tables.sightings().filter(move |one| one.by_account == by_account);
        sightings.map(|sighting| &sighting.server.id)
    };
    // Without the system account, nothing tells who belongs to the system.
    if answered(false).next().is_none() {
        return BTreeSet::new();
    }
    let mut beyond: BTreeSet<SmolStr> = answered(true).cloned().collect();
    let listed = routes.values().flatten().map(|peer| &peer.id);
    for member in answered(false).chain(listed) {
        beyond.remove(member);
    }
    beyond
}

fn rank(endpoint: &Endpoint) -> usize {
    SERVER_ENDPOINTS.iter().position(|known| known == endpoint).unwrap_or(SERVER_ENDPOINTS.len())
}

/// The address that peers list for each server.
fn addresses(routes: &BTreeMap<SmolStr, Vec<PeerRecord>>) -> BTreeMap<SmolStr, SmolStr> {
    routes
        .values()
        .flatten()
        .filter_map(|peer| Some((peer.id.clone(), peer.ip.clone()?)))
        .into_map()
}

/// Routes exist only within a cluster. So a server whose replies do not hold its cluster, as over
/// HTTP, is in the cluster of the peers that list it.
fn add_missing_clusters(servers: &mut Servers, routes: &BTreeMap<SmolStr, Vec<PeerRecord>>) {
    let clusters: Vec<(SmolStr, SmolStr)> = routes
        .iter()
        .filter_map(|(by, peers)| Some((servers.get(by)?.cluster.clone()?, peers)))
        .flat_map(|(cluster, peers)| {
            peers.iter().map(move |peer| (peer.id.clone(), cluster.clone()))
        })
        .collect();
    for (id, cluster) in clusters {
        if let Some(server) = servers.get_mut(&id) {
            server.cluster.get_or_insert(cluster);
        }
    }
}

/// Adds what only VARZ and STATSZ have. `by_peers` is the address of each server in ROUTEZ.
fn add_details(servers: &mut Servers, tables: &Tables<'_>, by_peers: &BTreeMap<SmolStr, SmolStr>) {
    for varz in tables.varz() {
        let Some(server) = servers.get_mut(&varz.server) else { continue };
        server.git_commit = server.git_commit.take().or_else(|| varz.git_commit.clone());
        server.go = server.go.take().or_else(|| varz.go.clone());
        let path = if varz.bare { "start" } else { "data.start" };
        server.set_start(varz.start, Endpoint::VARZ, path);
        server.now = server.now.max(varz.now);
        server.age_ms = server.age_ms.or_else(|| age(varz.now, varz.start));
        server.connections = server.connections.or(varz.connections);
        server.remotes = server.remotes.or(varz.remotes);
        // Before 2.2 a cluster has no name.
        if varz.remotes.is_some_and(|remotes| remotes > 0) {
            server.cluster.get_or_insert(UNNAMED_CLUSTER);
        }
        if varz.jetstream {
            server.jetstream = Some(true);
        }
        if let (Some(host), Some(port)) = (&varz.host, varz.port) {
            let host = match host.as_str() {
                "0.0.0.0" | "::" | "[::]" | "" => by_peers.get(&varz.server),
                _ => Some(host),
            };
            server.address = host.map(|host| format_smolstr!("{host}:{port}"));
        }
    }
    for statsz in tables.statsz() {
        let Some(server) = servers.get_mut(&statsz.server) else { continue };
        server.set_start(statsz.start, Endpoint::STATSZ, "statsz.start");
        server.age_ms = server.age_ms.or_else(|| age(statsz.now, statsz.start));
        server.connections = server.connections.or(statsz.connections);
        server.active_servers = server.active_servers.or(statsz.active_servers);
    }
}

fn age(now: Option<Timestamp>, start: Option<Timestamp>) -> Option<i64> {
    Some((now?.as_millisecond() - start?.as_millisecond()).max(0))
}
