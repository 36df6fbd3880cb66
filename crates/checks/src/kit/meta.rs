//! The meta group, which places streams and consumers: by the row of its leader.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::rows::tables::raft::{group, peer};
use nats_hindsight_model::rows::tables::{
    JetStream, MetaPeer, Peer, RaftAccount, RaftGroup, RaftList, RaftPeer, Server, jetstream,
};
use nats_hindsight_model::rows::{Cell, Declared, Row, Table};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::Status;
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entity, Entry, Seen, ToldRow, cite};
use super::followers::NamedLeaders;
use super::group::Grouped;
use super::hidden::Hidden;
use super::stream::{Candidate, ON_STREAMS, speaker};
use crate::check::Check;
use crate::report::Subject;
use crate::verdict::Fact;

/// What all checks on meta groups declare.
pub(crate) const ON_META_GROUPS: Check =
    Check { subject: "meta group", enriching: ENRICHING, ..ON_STREAMS };

/// The endpoints that tell of the group and of its servers. Without a leader only RAFTZ lists the members.
const ENRICHING: &[Endpoint] =
    &[Endpoint::VARZ, Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS, Endpoint::RAFTZ];

/// Name of the group among those of the system account.
pub(super) const META: &str = "_meta_";

/// What is known of a meta group besides the row of its leader.
pub(crate) struct Membership {
    /// The members that answered, by name.
    pub(crate) told: Vec<MetaMember>,
    /// The members that answered or that another one names, in order.
    pub(crate) names: Vec<SmolStr>,
    /// How many members there are, whether they answer or not.
    size: u64,
    /// How many have to agree, if that is told.
    needed: Option<u64>,
    /// How many answered, if the `nats` tool asked all of them and found too few.
    answered: Option<u64>,
}

/// A member that answered.
pub(crate) struct MetaMember {
    row: ToldRow,
    /// What it says of itself in VARZ, which is asked earlier.
    varz: Option<ToldRow>,
    /// Its Raft groups.
    raft: Option<ToldRow>,
    /// The leader that it names.
    pub(crate) leader: Option<SmolStr>,
    /// How many members it counts.
    pub(crate) size: u64,
    needed: Option<u64>,
    peers: Vec<SmolStr>,
}

impl MetaMember {
    /// Name of its server.
    pub(crate) fn name(&self) -> &SmolStr {
        &self.row.server
    }

    /// The members as it knows them, itself included.
    pub(crate) fn members(&self) -> impl Iterator<Item = &SmolStr> {
        self.peers.iter().chain([self.name()])
    }

    /// The group as it sees it in RAFTZ. The check has to declare the columns of its names.
    pub(crate) fn raft(&self) -> Option<Row<'_, RaftGroup>> {
        let all: Row<'_, RaftList> = self.raft.as_ref()?.read().ok()?;
        let mut groups =
            all.below::<RaftAccount>().flat_map(|account| account.below::<RaftGroup>());
        groups.find(|group| group.get(group::GROUP).is_ok_and(|name| name == META))
    }

    /// Its row in JSZ.
    pub(crate) fn row(&self) -> Result<Row<'_, JetStream>, Hidden> {
        self.row.read()
    }

    /// Its row in VARZ, if there is one.
    pub(crate) fn varz(&self) -> Option<Row<'_, Server>> {
        self.varz.as_ref()?.read().ok()
    }

    /// Cites what it says in JSZ and in VARZ.
    pub(crate) fn facts(&self, jsz: &[&'static Declared], varz: &[&'static Declared]) -> Vec<Fact> {
        let mut cited = Vec::new();
        if let Ok(row) = self.row() {
            cited.extend(cite(&row, (&self.row, Endpoint::JSZ), jsz));
        }
        if let (Some(row), Some(told)) = (self.varz(), &self.varz) {
            cited.extend(cite(&row, (told, Endpoint::VARZ), varz));
        }
        cited.into_iter().map(|(_, fact)| fact).collect()
    }

    fn of(view: &View<'_>) -> BTreeMap<SmolStr, Vec<Self>> {
        let census = view.census();
        let name = |id: &str| census.servers.get(id).map_or_else(|| id.into(), |s| s.name.clone());
        let (mut varz, mut raft) = (by_server::<Server>(view), by_server::<RaftList>(view));
        let mut domains: BTreeMap<SmolStr, Vec<Self>> = BTreeMap::new();
        for (id, bare, row) in view.rows::<JetStream>() {
            let off = row.get(jetstream::DISABLED).unwrap_or(false);
            if off || row.get(jetstream::META).is_err() {
                continue;
            }
            let peers = row.below::<MetaPeer>().filter_map(|row| row.get(MetaPeer::NAME).ok());
            let member = Self {
                row: ToldRow { row: row.keep(), server: name(id), bare },
                varz: varz.remove(id),
                raft: raft.remove(id),
                leader: row.get(jetstream::META_LEADER).ok().filter(|leader| !leader.is_empty()),
                size: row.get(jetstream::META_SIZE).unwrap_or(1),
                // The `nats` tool prints 0 for a server that does not report it.
                needed: row.get(jetstream::META_QUORUM).ok().filter(|needed| *needed > 0),
                peers: peers.collect(),
            };
            let domain = row.get(jetstream::DOMAIN).unwrap_or_default();
            domains.entry(domain).or_default().push(member);
        }
        domains
    }
}

/// The rows of an endpoint by the ids of their servers.
fn by_server<T: Table>(view: &View<'_>) -> BTreeMap<SmolStr, ToldRow> {
    let census = view.census();
    let name = |id: &str| census.servers.get(id).map_or_else(|| id.into(), |s| s.name.clone());
    let told = |(id, bare, row): (&str, bool, Row<'_, T>)| {
        (SmolStr::new(id), ToldRow { row: row.keep(), server: name(id), bare })
    };
    view.rows::<T>().map(told).into_map()
}

impl<'a> Seen<'a, JetStream> {
    /// Since when the leader leads, if it tells that.
    pub(crate) fn leads_since(&self) -> Option<Timestamp> {
        let leader = self.get(jetstream::META_LEADER).ok()?;
        let leader = self.context().told.iter().find(|member| *member.name() == leader)?;
        leader.raft()?.get(group::LEADER_SINCE).ok()
    }

    /// Whether the leader lists no peers, and some of them did not answer either.
    pub(crate) fn has_unnamed_members(&self) -> bool {
        let Membership { names, size, .. } = self.context();
        (names.len() as u64) < *size
            && self.row().is_ok_and(|row| row.below::<MetaPeer>().next().is_none())
    }

    /// Names of the members that did not answer.
    pub(crate) fn silent_members(&self) -> impl Iterator<Item = &'a SmolStr> {
        let Membership { told, names, .. } = self.context();
        names.iter().filter(|name| !told.iter().any(|member| member.name() == *name))
    }
}

impl Entity for JetStream {
    type Context = Membership;

    fn entries(view: &View<'_>, attendance: &Attendance) -> Vec<Entry<Self>> {
        let to_all = view.captures().find(|one| {
            one.endpoint == Endpoint::JSZ && one.target.is_none() && one.status == Status::Partial
        });
        let answered = to_all.map(|capture| capture.received);
        let entry = |(domain, mut told): (SmolStr, Vec<MetaMember>)| {
            told.order_by(|a, b| a.name().cmp(b.name()));
            let candidates = told.iter().map(|member| Candidate {
                hides_leader: false,
                told: &member.row,
                leads: member.leader.as_ref() == Some(member.name()),
                leader: member.leader.as_ref(),
                since: &Cell::Absent,
            });
            let size = told.iter().map(|member| member.size).max().unwrap_or(1);
            let needed = told.iter().filter_map(|member| member.needed).max();
            let row = speaker(&candidates.collect::<Vec<_>>(), size, attendance);
            let named = told.iter().flat_map(|member| member.members().chain(&member.leader));
            let names: BTreeSet<SmolStr> = named.cloned().collect();
            let names = names.into_iter().collect();
            let context = Membership { told, names, size, needed, answered };
            Entry { subject: Arc::new(Subject::MetaGroup { domain }), row, context }
        };
        MetaMember::of(view).into_iter().map(entry).collect()
    }
}

impl Grouped for JetStream {
    type Peer = MetaPeer;
    const LEADER: &'static Declared = jetstream::META_LEADER.declared();
    const MEMBER: &'static str = "peer";
    const GROUP: &'static [&'static Declared] = &[
        jetstream::DISABLED.declared(),
        jetstream::META.declared(),
        jetstream::META_LEADER.declared(),
        jetstream::META_SIZE.declared(),
        jetstream::META_QUORUM.declared(),
        MetaPeer::NAME.declared(),
        MetaPeer::CURRENT.declared(),
        MetaPeer::OFFLINE.declared(),
        MetaPeer::ACTIVE.declared(),
        group::GROUP.declared(),
        group::SIZE.declared(),
        group::QUORUM.declared(),
        group::LAST_ENTRY.declared(),
        group::LEADER_SINCE.declared(),
        peer::MEMBER.declared(),
    ];

    fn leader(seen: &Seen<'_, Self>) -> Result<(SmolStr, Option<Timestamp>), Hidden> {
        Ok((seen.get(jetstream::META_LEADER)?, seen.leads_since()))
    }
    fn named_leaders<'a>(seen: &Seen<'a, Self>) -> NamedLeaders<'a> {
        seen.context().told.iter().map(|member| (member.name(), member.leader.as_ref())).collect()
    }

    fn members(seen: &Seen<'_, Self>) -> Vec<SmolStr> {
        let Membership { told, names, .. } = seen.context();
        let groups = told.iter().filter_map(MetaMember::raft);
        let listed = groups.flat_map(|group| group.below::<RaftPeer>());
        let listed = listed.filter_map(|row| row.get(peer::MEMBER).ok());
        let all: BTreeSet<SmolStr> = names.iter().cloned().chain(listed).collect();
        all.into_iter().filter(|name| !name.is_empty()).collect()
    }
    fn configured(seen: &Seen<'_, Self>) -> u64 {
        seen.context().size
    }
    fn told(seen: &Seen<'_, Self>) -> (Option<u64>, Option<u64>) {
        let Membership { told, size, needed, .. } = seen.context();
        let groups = || told.iter().filter_map(MetaMember::raft);
        let quorum = groups().filter_map(|group| group.get(group::QUORUM).ok()).max();
        let listed = groups().filter_map(|group| group.get(group::SIZE).ok()).max();
        let size = seen.get(jetstream::META_SIZE).ok().or(listed).unwrap_or(*size);
        (Some(size), needed.or(quorum))
    }
    fn answered(seen: &Seen<'_, Self>) -> Option<u64> {
        seen.context().answered
    }
    fn size_facts(seen: &Seen<'_, Self>) -> Vec<Fact> {
        let told = seen.context().told.iter();
        told.flat_map(|member| member.facts(&[jetstream::META_SIZE.declared()], &[])).collect()
    }
    fn is_new(seen: &Seen<'_, Self>) -> bool {
        let mut groups = seen.context().told.iter().map(MetaMember::raft);
        groups.all(|group| {
            group.is_some_and(|group| group.get(group::LAST_ENTRY).is_ok_and(|last| last == 0))
        })
    }
}
