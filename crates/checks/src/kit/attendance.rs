//! Who answered in an epoch, by name: Raft groups know their members by names.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, ServerRequests};
use nats_hindsight_model::epoch::Leave;
use nats_hindsight_model::events::{Events, Listening};
use nats_hindsight_model::rows::tables::{JetStream, MetaPeer, jetstream, stream};
use nats_hindsight_model::version::generation;
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use smol_str::SmolStr;

use super::hidden::Hidden;
use super::member::{Member, SILENT_AFTER};
use crate::report::Subject;
use crate::settings::Threshold;
use crate::verdict::{Judging, Reason};

/// When a server is no longer young.
pub(crate) static YOUNG: Threshold = Threshold::seconds(
    "young",
    60,
    "what concerns only servers that started within this time is info: they are catching up",
);

/// Who answered in an epoch.
#[derive(Default)]
pub(crate) struct Attendance {
    /// The process of each server that answered.
    answered: BTreeMap<SmolStr, Process>,
    /// The age of the youngest of them in milliseconds.
    youngest_ms: Option<i64>,
    /// Servers that others list as peers.
    listed: BTreeSet<SmolStr>,
    /// Clusters in which a server told its peers, and all of those have names.
    told: BTreeSet<SmolStr>,
    /// Servers that did not answer, and that their peers no longer count.
    uncounted: BTreeSet<SmolStr>,
    /// Whether no route lists were requested.
    pub(super) has_only_counts: bool,
    /// Known servers whose VARZ was skipped.
    skipped: BTreeSet<SmolStr>,
    /// Servers that name a meta leader.
    with_meta_leader: BTreeSet<SmolStr>,
    /// The size of the meta group, as its leader reports it.
    pub(super) meta_size: Option<u64>,
    /// The members of the meta group, as its leader sees them.
    members: BTreeMap<SmolStr, Member>,
    /// Ids of processes that announced that they leave.
    farewells: BTreeSet<SmolStr>,
    /// When the collector would have heard them.
    pub(crate) listening: Option<Listening>,
    /// Servers in lame duck mode.
    lame_ducks: BTreeSet<SmolStr>,
    /// Servers that answer, and say that their JetStream is disabled.
    without_jetstream: BTreeSet<SmolStr>,
    /// Cluster of each known server.
    clusters: BTreeMap<SmolStr, SmolStr>,
    has_several_clusters: bool,
    /// Names of the streams that responses of the JetStream API tell of.
    pasted: BTreeSet<SmolStr>,
    /// The client connections of all servers that answered.
    pub(crate) connections: u64,
}

/// A process that answered.
struct Process {
    id: SmolStr,
    version: Option<SmolStr>,
    /// Its age in milliseconds.
    age_ms: Option<i64>,
}

impl Attendance {
    pub(super) fn of(view: &View<'_>) -> Self {
        let census = view.census();
        let events = Events::of(view);
        let mut all = Self { listening: events.listening, ..Self::default() };
        for (id, server) in &census.servers {
            let version = server.version.as_ref().map(|version| version.value.clone());
            let process = Process { id: id.clone(), version, age_ms: server.age_ms };
            all.answered.insert(server.name.clone(), process);
            all.connections = all.connections.saturating_add(server.connections.unwrap_or(0));
            let cluster = server.cluster.clone().unwrap_or_else(|| server.name.clone());
            all.clusters.insert(server.name.clone(), cluster);
        }
        all.youngest_ms = all.answered.values().filter_map(|process| process.age_ms).min();
        let mut with_unnamed = BTreeSet::new();
        for (by, peers) in &census.routes {
            all.listed.extend(peers.iter().map(|peer| peer.name.clone()));
            let cluster = census.servers.get(by).and_then(|server| server.cluster.clone());
            let Some(cluster) = cluster else { continue };
            for peer in peers {
                all.clusters.entry(peer.name.clone()).or_insert_with(|| cluster.clone());
            }
            // Routes have no `remote_name` before 2.9.16, so a server that is known by its id alone may be any member.
            let is_unnamed =
                |id: &SmolStr| census.servers.get(id).is_none_or(|server| server.name == *id);
            if is_unnamed(by)
                || peers.iter().any(|peer| peer.name == peer.id && is_unnamed(&peer.id))
            {
                with_unnamed.insert(cluster.clone());
            }
            all.told.insert(cluster);
        }
        all.told.retain(|cluster| !with_unnamed.contains(cluster));
        for server in &census.expected.servers {
            let cluster = server.cluster.clone().unwrap_or_else(|| server.name.clone());
            all.clusters.entry(server.name.clone()).or_insert(cluster);
        }
        // Replies of the JetStream API do not make their server a part of the census.
        for record in view.jsz().iter().filter(|record| record.from_api) {
            all.pasted.extend(record.rows().filter_map(|row| row.text(stream::NAME).cloned()));
            if let Some((name, cluster)) =
                record.server.name.clone().zip(record.server.cluster.clone())
            {
                all.clusters.entry(name).or_insert(cluster);
            }
        }
        all.has_several_clusters = all.clusters.values().min() != all.clusters.values().max();
        all.note_farewells(&census, &events);
        all.note_members(view, &census);
        all.note_missing(view, &census);
        all
    }

    fn note_missing(&mut self, view: &View<'_>, census: &Census) {
        self.has_only_counts = census.has_only_counts();
        let uncounted = census.expected.servers.iter().filter(|it| census.is_uncounted(&it.id));
        self.uncounted.extend(uncounted.map(|it| it.name.clone()));
        let skipped = view
            .captures()
            .filter(|it| it.endpoint == Endpoint::VARZ && it.status == Status::Skipped);
        let skipped = skipped.filter_map(|it| census.expected.server(it.target.as_deref()?));
        // The collector also skips a server after it left another request unanswered.
        let skipped = skipped
            .filter(|it| census.requests_to(&it.id, None) == Some(&ServerRequests::default()));
        self.skipped.extend(skipped.map(|it| it.name.clone()));
    }

    /// Servers in lame duck mode answer no request from the first moment. They announce it, and their
    /// peers go on listing them and stop counting them.
    fn note_farewells(&mut self, census: &Census, events: &Events) {
        let mut names = BTreeMap::new();
        for peer in census.routes.values().flatten() {
            if events.farewells.contains_key(&peer.id) {
                names.entry(&peer.id).or_insert(&peer.name);
            }
        }
        for (id, farewell) in &events.farewells {
            self.farewells.insert(id.clone());
            let name = || census.expected.server(id).map(|server| &server.name);
            let name = names.get(id).copied().or_else(name);
            self.lame_ducks.extend(name.filter(|_| farewell.leave == Leave::LameDuck).cloned());
        }
        let ids: Vec<SmolStr> = census.servers.keys().cloned().collect();
        if census.count_no_others(&ids) {
            let silent = self.listed.iter().filter(|name| !self.answered.contains_key(*name));
            self.lame_ducks.extend(silent.cloned());
        }
    }

    fn note_members(&mut self, view: &View<'_>, census: &Census) {
        for (id, _, row) in view.rows::<JetStream>() {
            let name = census.servers.get(id).map(|server| &server.name);
            if row.get(jetstream::DISABLED).unwrap_or(false) {
                self.without_jetstream.extend(name.cloned());
            }
            if row.text(jetstream::META_LEADER).is_some_and(|leader| !leader.is_empty()) {
                self.with_meta_leader.extend(name.cloned());
            }
            if name.is_some() && row.get(jetstream::META_LEADER).ok().as_ref() == name {
                self.meta_size = self.meta_size.max(row.get(jetstream::META_SIZE).ok());
                let members = row.below::<MetaPeer>().filter_map(|row| Member::of(&row).ok());
                self.members.extend(members.map(|member| (member.name.clone(), member)));
            }
        }
    }

    /// Whether somebody saved the info or a report of this stream or its consumers, and so asks about them.
    pub(crate) fn is_pasted(&self, subject: &Subject) -> bool {
        match subject {
            Subject::Stream { stream, .. } | Subject::Consumer { stream, .. } => {
                self.pasted.contains(stream)
            }
            _ => false,
        }
    }

    /// Whether a server answered anything.
    pub(crate) fn answered(&self, server: &str) -> bool {
        self.answered.contains_key(server)
    }

    /// Whether a known server was left out of this epoch, which says nothing of its state.
    pub(crate) fn was_skipped(&self, server: &str) -> bool {
        self.skipped.contains(server)
    }

    /// Whether a server has had the time and the meta leader to start all replicas that are assigned to it.
    pub(super) fn has_all_replicas(&self, server: &str, at: &Judging<'_>) -> bool {
        self.with_meta_leader.contains(server) && !self.is_young(server, at)
    }

    /// The id of the process that answered under a name.
    pub(crate) fn process(&self, server: &str) -> Option<&SmolStr> {
        self.answered.get(server).map(|process| &process.id)
    }

    /// Whether a process announced that it leaves.
    pub(crate) fn said_farewell(&self, id: &str) -> bool {
        self.farewells.contains(id)
    }

    /// Why nothing is known of what a server keeps.
    pub(crate) fn hidden_by(&self, server: &str) -> Hidden {
        Hidden::behind_all(Reason::ServerSilent, vec![self.seat(server)])
    }

    /// Whether a server is gone. A reply that is missing does not prove it: the leader of the meta
    /// group has to miss it as well, or all peers in its cluster, which may be known from earlier epochs.
    pub(crate) fn is_gone(
        &self,
        server: &str,
        cluster: Option<&SmolStr>,
        at: &Judging<'_>,
    ) -> bool {
        let after_ms = at.settings.millis(&SILENT_AFTER);
        let is_silent = |member: &Member| member.is_silent(false, || false, after_ms);
        let is_unlisted = || {
            let cluster = cluster.or_else(|| self.cluster(server));
            let told = cluster.is_some_and(|cluster| self.told.contains(cluster));
            (told && !self.listed.contains(server)) || self.uncounted.contains(server)
        };
        !self.answered(server) && (self.members.get(server).is_some_and(is_silent) || is_unlisted())
    }

    /// Whether a process that had JetStream so long ago runs without it now. A new one may be meant to have none.
    pub(super) fn has_lost_jetstream(&self, server: &str, ago_ms: i64) -> bool {
        self.without_jetstream.contains(server) && self.age_ms(server) >= Some(ago_ms)
    }

    /// The cluster of a server. One that nobody knows is in the only cluster that there is.
    pub(crate) fn cluster(&self, server: &str) -> Option<&SmolStr> {
        let only = || self.clusters.values().next().filter(|_| !self.has_several_clusters);
        self.clusters.get(server).or_else(only)
    }

    /// Whether the known servers are in more than one cluster.
    pub(crate) fn has_several_clusters(&self) -> bool {
        self.has_several_clusters
    }

    /// The version of a server that answered.
    pub(crate) fn version(&self, server: &str) -> Option<&SmolStr> {
        self.answered.get(server)?.version.as_ref()
    }

    /// Whether a server runs this release or a later one.
    pub(crate) fn has_reached(&self, server: &str, release: (u64, u64, u64)) -> bool {
        let version = self.answered.get(server).and_then(|process| process.version.as_ref());
        version.is_some_and(|version| generation(&[release], version).is_some())
    }

    /// The age of a server's process in milliseconds.
    pub(crate) fn age_ms(&self, server: &str) -> Option<i64> {
        self.answered.get(server)?.age_ms
    }

    /// Whether a server started a moment ago.
    pub(crate) fn is_young(&self, server: &str, at: &Judging<'_>) -> bool {
        self.age_ms(server).is_some_and(|age| age < at.settings.millis(&YOUNG))
    }

    /// Whether any server started a moment ago. It may still recover what it keeps.
    pub(super) fn any_young(&self, at: &Judging<'_>) -> bool {
        self.youngest_ms.is_some_and(|age| age < at.settings.millis(&YOUNG))
    }

    /// The seats of all known servers, whether they answered or not.
    pub(crate) fn seats(&self) -> impl Iterator<Item = Subject> {
        self.clusters.keys().map(|name| self.seat(name))
    }

    /// The seat of a server.
    pub(crate) fn seat(&self, server: &str) -> Subject {
        let cluster = self.cluster(server).map_or(server, SmolStr::as_str);
        crate::subjects::server(cluster, server)
    }

    /// All names of servers that anybody knows.
    pub(super) fn names(&self) -> impl Iterator<Item = &SmolStr> {
        self.clusters.keys()
    }

    /// Servers in lame duck mode.
    pub(super) fn lame_ducks(&self) -> &BTreeSet<SmolStr> {
        &self.lame_ducks
    }
}
