//! Who hears whom in one epoch, from routes and Raft peers.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::Census;
use nats_hindsight_model::events::Events;
use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::{
    Account, JetStream, MetaPeer, Peer, Stream, StreamPeer, jetstream, stream,
};
use smol_str::SmolStr;

use crate::report::Subject;

/// A leader sends a heartbeat every second, so a peer that is in contact has answered within this time.
const HEARD_NS: u64 = 2_500_000_000;

/// A peer is out of contact after this time.
const SILENT_NS: u64 = 5_000_000_000;

/// Most streams of one server whose peers are looked at.
const STREAMS: usize = 200;

#[derive(Default)]
pub(in crate::engine) struct Contacts {
    /// The servers that answered, by name.
    pub(super) servers: BTreeMap<SmolStr, Server>,
    /// The ids of processes that announced their shutdown.
    pub(super) farewells: BTreeSet<SmolStr>,
    /// Whether a collector timed the replies. Other input has no events, and its servers are read at different times.
    pub(super) is_recorded: bool,
    /// Whether every request was answered.
    pub(super) is_complete: bool,
}

#[derive(Clone)]
pub(super) struct Server {
    pub(super) subject: Subject,
    pub(super) process: SmolStr,
    pub(super) version: Option<SmolStr>,
    pub(super) start_ms: Option<i64>,
    /// The names of the peers that it has a route to, if it lists them or their number shows them.
    pub(super) routes: Option<BTreeSet<SmolStr>>,
    /// For each peer in the groups that it leads, the shortest time since a contact.
    last_contact_ns: BTreeMap<SmolStr, u64>,
}

impl Contacts {
    pub(in crate::engine) fn of(view: &View<'_>, census: &Census, is_complete: bool) -> Self {
        let mut servers = BTreeMap::new();
        let mut counted = census.counted_peers();
        for (id, process) in census.members() {
            let peers =
                census.routes.get(id).filter(|peers| peers.iter().all(|peer| peer.name != peer.id));
            let server = Server {
                subject: Subject::Server {
                    cluster: process.cluster_name().clone(),
                    server: process.seat().unwrap_or(id).clone(),
                },
                process: id.clone(),
                version: process.version.as_ref().map(|version| version.value.clone()),
                start_ms: process.start.as_ref().map(|start| start.value.as_millisecond()),
                routes: peers
                    .map(|peers| peers.iter().map(|peer| peer.name.clone()).collect())
                    .or_else(|| counted.remove(id)),
                last_contact_ns: BTreeMap::new(),
            };
            servers.insert(process.name.clone(), server);
        }
        for (id, _, row) in view.rows::<JetStream>() {
            let Some(name) = census.servers.get(id).map(|process| &process.name) else { continue };
            let Some(server) = servers.get_mut(name) else { continue };
            if row.text(jetstream::META_LEADER) == Some(name) {
                server.note(row.below::<MetaPeer>());
            }
            let streams =
                row.below::<Account>().flat_map(|account| account.below::<Stream>()).take(STREAMS);
            for led in streams.filter(|row| row.text(stream::LEADER) == Some(name)) {
                server.note(led.below::<StreamPeer>());
            }
        }
        let events = Events::of(view);
        let is_recorded = view.sightings().any(|it| it.rtt_us.is_some());
        Self {
            servers,
            farewells: events.farewells.into_keys().collect(),
            is_recorded,
            is_complete,
        }
    }
}

impl Server {
    fn note<'a, P: Peer>(&mut self, peers: impl Iterator<Item = Row<'a, P>>) {
        for peer in peers {
            // 0 is either "never" or "just now".
            if let (Ok(name), Ok(active @ 1..)) = (peer.get(P::NAME), peer.get(P::ACTIVE)) {
                let known = self.last_contact_ns.entry(name).or_insert(active);
                *known = active.min(*known);
            }
        }
    }

    /// A listed route proves nothing: it stays open until its pings time out.
    pub(super) fn hears(&self, peer: &str) -> bool {
        self.last_contact_ns.get(peer).is_some_and(|ns| *ns < HEARD_NS) && !self.lacks_route(peer)
    }

    pub(super) fn misses(&self, peer: &str) -> bool {
        self.lacks_route(peer) || self.last_contact_ns.get(peer).is_some_and(|ns| *ns > SILENT_NS)
    }

    pub(super) fn lacks_route(&self, peer: &str) -> bool {
        self.routes.as_ref().is_some_and(|routes| !routes.contains(peer))
    }
}
