//! Streams, by the row of their leader.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::assets::StreamRole;
use nats_hindsight_model::rows::tables::{
    AccountDetail, JetStream, Peer, Stream, StreamPeer, stream,
};
use nats_hindsight_model::rows::{Cell, Column, Declared, KeptRow, Row, Table, Value as _};
use nats_hindsight_model::streams::{self, StreamKey};
use nats_hindsight_snapshot::Endpoint;
use nats_hindsight_snapshot::lines::{CaptureLine, Status};
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entity, Entry, Seen, ToldRow, cite};
use super::followers::NamedLeaders;
use super::group::{Grouped, without_leader};
use super::hidden::Hidden;
use super::identity::Identity;
use super::member::never_seen;
use crate::check::{Check, Scan};
use crate::report::{Severity, Subject};
use crate::subjects::{seat_of, silent_servers};
use crate::verdict::{Fact, Reason};

/// The endpoints that tell of the servers that keep streams, and how they left.
pub(super) const ENRICHING: &[Endpoint] =
    &[Endpoint::VARZ, Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS];

/// What all checks on streams declare.
pub(crate) const ON_STREAMS: Check = Check {
    code: "",
    slug: "",
    title: "",
    severity: Severity::Warning,
    category: "",
    subject: "stream, server",
    required: &[&[Endpoint::JSZ]],
    enriching: ENRICHING,
    thresholds: &[],
    scan: Scan::Epoch(|_, _| ()),
    page: "",
};

/// The bytes of a stream on all its replicas.
pub(crate) fn stored_bytes(row: &Row<'_, Stream>) -> Result<u64, Hidden> {
    Ok(row.get(stream::BYTES)?.saturating_mul(row.get(stream::REPLICAS)?))
}

impl<'a> Seen<'a, Stream> {
    /// The row of the leader, or of any other server if the leader is not heard.
    pub(crate) fn any_row(&self) -> Result<Row<'a, Stream>, Hidden> {
        let first = || self.described().next().or(self.context().told.first());
        self.row().or_else(|hidden| first().map_or(Err(hidden), ToldRow::read))
    }

    /// What it is used for.
    pub(crate) fn role(&self) -> Result<StreamRole, Hidden> {
        let row = self.any_row()?;
        Ok(*self.context().role.get_or_init(|| StreamRole::of(&row)))
    }

    /// The row of the replica on a server, if that server told it.
    pub(crate) fn of_server(&self, name: &str) -> Option<Result<Row<'a, Stream>, Hidden>> {
        self.told_by(name).map(ToldRow::read)
    }

    fn told_by(&self, name: &str) -> Option<&'a ToldRow> {
        self.described().find(|told| told.server == name)
    }

    fn described(&self) -> impl Iterator<Item = &'a ToldRow> + use<'a> {
        let Replicas { told, are_described, .. } = self.context();
        told.iter().filter(|told| *are_described || is_described(told))
    }

    /// Cites the row of the replica on a server.
    pub(crate) fn facts_of(&self, name: &str, columns: &[&'static Declared]) -> Vec<Fact> {
        let told = self.told_by(name).and_then(|told| Some((told, told.read::<Stream>().ok()?)));
        let cited =
            told.into_iter().flat_map(|(told, row)| cite(&row, (told, Endpoint::JSZ), columns));
        cited.map(|(_, fact)| fact).collect()
    }

    /// The rows of all replicas by their servers, and why one is missing if one is.
    pub(crate) fn replicas(&self) -> (Vec<(&'a SmolStr, Row<'a, Stream>)>, Option<Hidden>) {
        let members = &self.context().members;
        let rows = self.described().filter_map(|told| Some((&told.server, told.read().ok()?)));
        let missing = members.iter().find(|name| self.told_by(name).is_none());
        let rows: Vec<_> = rows.collect();
        let missing = missing.map(|name| self.attendance().hidden_by(name));
        let is_short = (rows.len() as u64) < self.context().configured;
        let unshown = rows.iter().filter(|_| is_short).find_map(|(_, row)| member_count(row).err());
        (rows, missing.or(unshown))
    }

    /// The stream of this name in the same account, and in the same domain or another one.
    pub(crate) fn sibling(&self, domain: Option<&str>, name: &str) -> Option<Self> {
        let Subject::Stream { account, account_id, domain: own, cluster, .. } = &**self.subject()
        else {
            return None;
        };
        let domain = SmolStr::new(domain.unwrap_or(own));
        let near = Subject::Stream {
            account: account.clone(),
            account_id: account_id.clone(),
            domain: domain.clone(),
            cluster: cluster.clone(),
            stream: name.into(),
        };
        let is_far = |other: &Self| match &**other.subject() {
            Subject::Stream { domain: of, stream, .. } => *of == domain && stream == name,
            _ => false,
        };
        let in_account =
            |other: &Subject| matches!(other, Subject::Stream { account: of, .. } if of == account);
        // It may be in another cluster of the same system.
        self.other(&near).or_else(|| self.beside(in_account).find(is_far))
    }
}

impl Identity {
    /// The columns that tell it.
    pub(crate) const COLUMNS: [&'static Declared; 2] =
        [stream::CREATED.declared(), stream::RAFT_GROUP.declared()];

    pub(crate) fn of(row: &Row<'_, Stream>) -> Result<Self, Hidden> {
        Ok(Self::new(row.get(stream::CREATED)?, row.get(stream::RAFT_GROUP).ok()))
    }
}

/// What is known of a stream besides the row of its leader.
#[derive(Default)]
pub(crate) struct Replicas {
    /// The rows of all its servers, by the name of the server.
    pub(crate) told: Vec<ToldRow>,
    /// All members that any of them names, in order.
    pub(crate) members: Vec<SmolStr>,
    /// Whether all those rows describe a replica, as they do in every reply of a server.
    are_described: bool,
    role: OnceLock<StreamRole>,
    /// How many it should have.
    configured: u64,
    /// The details of its account, if the check declares that endpoint.
    pub(crate) account: Option<KeptRow>,
}

impl Entity for Stream {
    type Context = Replicas;
    const CAN_BE_DELETED: bool = true;
    const FORGOTTEN_IF_RECREATED: bool = false;

    fn identity(seen: &Seen<'_, Self>) -> Option<Identity> {
        Identity::of(&seen.row().ok()?).ok()
    }

    fn entries(view: &View<'_>, attendance: &Attendance) -> Vec<Entry<Self>> {
        let streams = view.streams();
        let details = view.replies::<AccountDetail>();
        let accounts: BTreeMap<&SmolStr, Row<'_, AccountDetail>> =
            details.filter_map(|reply| Some((reply.scope?.account.as_ref()?, reply.row))).collect();
        let entry = |(key, stream): (&StreamKey, &streams::Stream)| {
            let told: Vec<ToldRow> = stream.replicas.iter().map(told).collect();
            let candidates = candidates(stream, &told);
            let rows = || told.iter().filter_map(|told| told.read::<Stream>().ok());
            let configured = stream.replicas.iter().filter_map(streams::Replica::configured);
            // JSZ has the configuration only with `config=true`.
            let listed = || {
                rows()
                    .map(|row| listed_members::<_, StreamPeer>(&row, row.text(stream::LEADER)))
                    .max()
            };
            let configured = configured.max().or_else(listed).unwrap_or(1);
            let row = if candidates.is_empty() {
                Err(Reason::NotAsked.into())
            } else {
                speaker(&candidates, configured, attendance)
            };
            let named = stream.replicas.iter().flat_map(|replica| &replica.name);
            let silent = stream.silent.iter().map(|silent| &silent.name);
            let mut members: Vec<SmolStr> = named.chain(silent).cloned().collect();
            members.sort();
            let account = accounts.get(&key.account).map(Row::keep);
            let (are_described, role) = (candidates.len() == told.len(), OnceLock::new());
            Entry {
                subject: Arc::new(subject(key)),
                row,
                context: Replicas { told, members, are_described, role, configured, account },
            }
        };
        let all = &streams.streams;
        view.in_parts(all.len(), &|part| {
            all.iter().take(part.end).skip(part.start).map(entry).collect()
        })
    }

    fn entries_of_silent(view: &View<'_>) -> Vec<Entry<Self>> {
        let entry = |subject: Subject| Entry {
            subject: Arc::new(subject),
            row: Err(Reason::ServerSilent.into()),
            context: Replicas::default(),
        };
        silent(view).into_iter().map(entry).collect()
    }
}

/// Servers that may have streams and did not answer JSZ.
pub(super) fn silent(view: &View<'_>) -> BTreeSet<Subject> {
    let (census, told) = (view.census(), view.rows::<JetStream>().map(|(id, _, _)| id));
    let told: BTreeSet<&str> = told.collect();
    if told.is_empty() && !view.header().asked.endpoints.contains(&Endpoint::JSZ) {
        return BTreeSet::new();
    }
    let told = &told - &view.servers_without_streams();
    // The reply of a server may also lack accounts, if its capture names a cause for that.
    let cut = view.captures().filter(|one| one.endpoint == Endpoint::JSZ && one.cause().is_some());
    let cut: BTreeSet<&str> = cut.filter_map(|capture| capture.target.as_deref()).collect();
    let quiet = census.members().filter(|(id, server)| {
        let is_cut = server.url.iter().chain([*id]).any(|target| cut.contains(target.as_str()));
        server.jetstream == Some(true) && (is_cut || !told.contains(id.as_str()))
    });
    let mut all: BTreeSet<Subject> = quiet.map(|(id, server)| seat_of(id, server)).collect();
    all.extend(silent_servers(view, &census));
    all
}

/// The servers whose JSZ may lack streams, by id, each with the reason.
pub(super) fn unlisted(view: &View<'_>) -> BTreeMap<SmolStr, Reason> {
    let without =
        view.servers_without_streams().into_iter().map(|id| (id.into(), Reason::NotAsked));
    let is_cut = |one: &&CaptureLine| {
        one.endpoint == Endpoint::JSZ
            && (one.cause().is_some() || matches!(one.status, Status::Partial | Status::TooLarge))
    };
    let (census, cut) = (view.census(), view.captures().filter(is_cut));
    let cut: BTreeSet<&str> = cut.filter_map(|capture| capture.target.as_deref()).collect();
    let cut = census.members().filter(|(id, server)| {
        view.streams_beyond() > 0
            || server.url.iter().chain([*id]).any(|target| cut.contains(target.as_str()))
    });
    without.chain(cut.map(|(id, _)| (id.clone(), Reason::ServerSilent))).collect()
}

impl Grouped for Stream {
    type Peer = StreamPeer;
    const LEADER: &'static Declared = stream::LEADER.declared();
    const GROUP: &'static [&'static Declared] = &[
        stream::GROUP.declared(),
        stream::LEADER.declared(),
        stream::LEADER_SINCE.declared(),
        stream::REPLICAS.declared(),
        StreamPeer::NAME.declared(),
        StreamPeer::CURRENT.declared(),
        StreamPeer::OFFLINE.declared(),
        StreamPeer::ACTIVE.declared(),
    ];

    fn leader(seen: &Seen<'_, Self>) -> Result<(SmolStr, Option<Timestamp>), Hidden> {
        let row = seen.row()?;
        // A server without a cluster names no leader.
        Ok((row.get(stream::LEADER).unwrap_or_default(), row.get(stream::LEADER_SINCE).ok()))
    }
    fn named_leaders<'a>(seen: &Seen<'a, Self>) -> NamedLeaders<'a> {
        seen.described()
            .filter_map(|told| Some((&told.server, told.read::<Self>().ok()?.text(stream::LEADER))))
            .collect()
    }

    fn members(seen: &Seen<'_, Self>) -> Vec<SmolStr> {
        seen.context().members.clone()
    }
    fn configured(seen: &Seen<'_, Self>) -> u64 {
        seen.context().configured
    }
    fn never_seen(seen: &Seen<'_, Self>) -> Vec<SmolStr> {
        let rows = seen.context().told.iter().filter_map(|told| told.read::<Stream>().ok());
        never_seen(rows.flat_map(|row| row.below::<StreamPeer>()), |name| {
            seen.attendance().answered(name)
        })
    }
}

fn subject(key: &StreamKey) -> Subject {
    Subject::Stream {
        account: key.account.clone(),
        account_id: key.account.clone(),
        domain: key.domain.clone().unwrap_or_default(),
        cluster: key.cluster.clone().unwrap_or_default(),
        stream: key.name.clone(),
    }
}

fn told(replica: &streams::Replica) -> ToldRow {
    let server = replica.name.clone().unwrap_or_else(|| replica.server.clone());
    ToldRow { row: replica.row.clone(), server, bare: replica.bare }
}

/// A row that may speak for its subject.
pub(super) struct Candidate<'a> {
    pub(super) told: &'a ToldRow,
    /// Whether its server says that it leads.
    pub(super) leads: bool,
    pub(super) leader: Option<&'a SmolStr>,
    /// Whether a saved document leaves out who leads, which does not mean that nobody does.
    pub(super) hides_leader: bool,
    /// Since when it leads. The time is read only if several say that they do.
    pub(super) since: &'a Cell,
}

fn candidates<'a>(stream: &'a streams::Stream, told: &'a [ToldRow]) -> Vec<Candidate<'a>> {
    let candidate = |(replica, told): (&'a streams::Replica, &'a ToldRow)| {
        let row: Option<Row<'_, Stream>> = told.row.row();
        // A server that has just restarted names itself until it has joined the group again.
        let joined = row.is_some_and(|row| has_joined::<_, StreamPeer>(&row, stream::GROUP));
        let alone = replica.configured().is_none_or(|replicas| replicas < 2);
        Candidate {
            told,
            leads: replica.leads == Some(true) && (joined || alone),
            leader: replica.leader(),
            hides_leader: row
                .is_some_and(|row| *row.cell(stream::LEADER.declared()) == Cell::Other),
            since: row.map_or(&Cell::Absent, |row| row.cell(stream::LEADER_SINCE.declared())),
        }
    };
    stream.replicas.iter().zip(told).filter(|(_, told)| is_described(told)).map(candidate).collect()
}

/// Whether a row describes a replica. The document of a consumer names its stream and says nothing else of it.
fn is_described(told: &ToldRow) -> bool {
    told.read::<Stream>().is_ok_and(|row| {
        row.get(stream::MESSAGES).is_ok()
            || row.get(stream::REPLICAS).is_ok()
            || row.get(stream::MIRROR).is_ok()
            || row.text(stream::LEADER).is_some_and(|leader| !leader.is_empty())
            || row.below::<StreamPeer>().next().is_some()
    })
}

/// Whether a server has joined the Raft group of a stream or consumer. Before 2.10.4 no reply names the group, nor
/// do the reports of the `nats` tool, so listing the other members shows it as well.
pub(super) fn has_joined<T: Table, P: Peer>(row: &Row<'_, T>, group: Column<T, SmolStr>) -> bool {
    row.text(group).is_some() || row.below::<P>().next().is_some()
}

/// How many members the row of a leader has: itself and those that it lists, whether they are online or not.
pub(crate) fn member_count(leader: &Row<'_, Stream>) -> Result<u64, Hidden> {
    // A member without a name stands for one that a saved document may have left out.
    leader
        .below::<StreamPeer>()
        .try_fold(1, |count, peer| Ok(peer.get(StreamPeer::NAME).map(|_| count + 1)?))
}

/// How many members a row shows: those that it lists, and its own server unless that is among them.
pub(super) fn listed_members<T: Table, P: Peer>(row: &Row<'_, T>, leader: Option<&SmolStr>) -> u64 {
    let listed = row.below::<P>().count() as u64;
    // Without a leader, the JetStream API lists all members. Entries without a name only stand for other servers.
    let is_padded = || row.below::<P>().any(|peer| peer.text(P::NAME).is_none());
    if leader.is_some_and(|name| !name.is_empty()) || is_padded() {
        listed + 1
    } else {
        listed.max(1)
    }
}

/// The row whose numbers count: that of the leader. Followers repeat old numbers, so nobody speaks
/// for a group whose leader is not heard.
pub(super) fn speaker(
    candidates: &[Candidate<'_>],
    replicas: u64,
    attendance: &Attendance,
) -> Result<ToldRow, Hidden> {
    if let ([only], true) = (candidates, replicas < 2) {
        return Ok(only.told.clone());
    }
    let leading: Vec<&Candidate<'_>> = candidates.iter().filter(|one| one.leads).collect();
    match leading[..] {
        [one] => Ok(one.told.clone()),
        [] if !candidates.is_empty() && candidates.iter().all(|one| one.hides_leader) => {
            Err(Reason::FieldUnseen.into())
        }
        [] => {
            let is_told = |name: &SmolStr| candidates.iter().any(|one| one.told.server == *name);
            // A server that has just restarted names itself, and does not lead.
            let of_others = |one: &&Candidate<'_>| one.leader != Some(&one.told.server);
            let others = || candidates.iter().filter(of_others);
            let named = || others().filter_map(|one| one.leader);
            // The others follow a server that does not say that it leads.
            if named().any(is_told) {
                return Err(Reason::Contradiction.into());
            }
            Err(without_leader(named(), attendance))
        }
        _ => {
            // After an election the old leader may not know yet.
            let newest = leading.iter().max_by_key(|one| Timestamp::read(one.since));
            let all_known = leading.iter().all(|one| Timestamp::read(one.since).is_some());
            newest
                .filter(|_| all_known)
                .map(|one| one.told.clone())
                .ok_or(Reason::Contradiction.into())
        }
    }
}
