//! Consumers, by the row of their leader. It is often another server than that of the stream.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::assets::effective;
use nats_hindsight_model::intake::UNKNOWN_TIME;
use nats_hindsight_model::rows::tables::{
    Consumer, ConsumerPeer, JetStream, Peer, Stream, consumer, jetstream, stream,
};
use nats_hindsight_model::rows::{Cell, Declared, Row};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::attendance::Attendance;
use super::entries::{Entity, Entries, Entry, Seen, ToldRow, cite};
use super::followers::NamedLeaders;
use super::group::Grouped;
use super::hidden::Hidden;
use super::identity::Identity;
use super::stream::{Candidate, ON_STREAMS, has_joined, listed_members, silent, speaker};
use crate::check::Check;
use crate::report::Subject;
use crate::verdict::{Fact, Reason, millis_between};
use crate::words::quantity;

/// Most replicas that servers allow.
const MAX_REPLICAS: usize = 5;

/// What all checks on consumers declare.
pub(crate) const ON_CONSUMERS: Check = Check { subject: "consumer, server", ..ON_STREAMS };

/// What proves that a consumer does not move.
pub(crate) const SECOND_LOOK: &str = "record again in a minute, or save `nats consumer info --json` twice, to see whether deliveries and acks advance";

/// `num_pending` as the `nats` tool calls it: `10 unprocessed messages`.
pub(crate) fn unprocessed(pending: u64) -> String {
    quantity(pending, "unprocessed message", "unprocessed messages")
}

/// The server's clock when it described a consumer: `ts`, or `now` of JSZ before 2.10. The check has to declare both
/// columns.
pub(crate) fn consumer_clock(row: &Row<'_, Consumer>) -> Result<Timestamp, Hidden> {
    // Input without a time has a placeholder in `now`, which cannot be compared with real timestamps.
    let of_jsz =
        || row.above::<JetStream>().get(jetstream::NOW).ok().filter(|now| *now != UNKNOWN_TIME);
    row.get(consumer::NOW).or_else(|missing| of_jsz().ok_or(missing.into()))
}

/// Milliseconds since the last delivery, if known. The check has to declare `delivered_at` and the columns of
/// [`consumer_clock`].
pub(crate) fn idle_ms(row: &Row<'_, Consumer>) -> Option<i64> {
    Some(millis_between(row.get(consumer::DELIVERED_AT).ok()?, consumer_clock(row).ok()?))
}

/// Whether the last delivery of a consumer is known to be at least so long ago.
pub(crate) fn is_idle(row: &Row<'_, Consumer>, for_ms: i64) -> bool {
    idle_ms(row).is_some_and(|idle| idle >= for_ms)
}

/// Whether a client may still be working on the messages that it took. In-progress acks restart `ack_wait`, and the
/// server reports them as the last delivery. The check has to declare `ack_pending`, `ack_wait` and the columns of
/// [`idle_ms`].
pub(crate) fn is_within_ack_wait(row: &Row<'_, Consumer>) -> bool {
    let (Some(idle), Ok(ack_wait)) = (idle_ms(row), effective::ack_wait_ms(row)) else {
        return false;
    };
    idle < ack_wait && row.get(consumer::ACK_PENDING).is_ok_and(|outstanding| outstanding > 0)
}

impl<'a> Seen<'a, Stream> {
    /// The rows of its consumers, each from its leader. The check has to declare `consumer_count` of streams.
    pub(crate) fn consumers(&self) -> Result<Vec<(&'a ToldRow, Row<'a, Consumer>)>, Hidden> {
        let (mut all, mut followed) = (Vec::new(), BTreeSet::new());
        if let Some(hidden) = self.replicas().1 {
            return Err(hidden);
        }
        for told in &self.context().told {
            let replica = told.read::<Stream>()?;
            if replica.below::<Consumer>().next().is_none() && replica.get(stream::CONSUMERS)? > 0 {
                return Err(Reason::NotAsked.into());
            }
            for row in replica.below::<Consumer>() {
                if configured(&row) < 2 || row.text(consumer::LEADER) == Some(&told.server) {
                    all.push((told, row));
                } else {
                    followed.extend(row.text(consumer::NAME));
                }
            }
        }
        all.sort_by_key(|(_, row)| row.text(consumer::NAME));
        all.dedup_by_key(|(_, row)| row.text(consumer::NAME));
        let is_led = |name: &SmolStr| {
            all.binary_search_by_key(&Some(name), |(_, row)| row.text(consumer::NAME)).is_ok()
        };
        if followed.into_iter().all(is_led) { Ok(all) } else { Err(Reason::Electing.into()) }
    }

    /// Whether it has fewer consumers than this, which is quicker to know than which they are.
    pub(crate) fn has_fewer_consumers(&self, than: u64) -> Result<bool, Hidden> {
        let rows = || {
            self.context()
                .told
                .iter()
                .map(|told| Ok(told.read::<Stream>()?.get(stream::CONSUMERS)?))
        };
        let at_most = rows().try_fold(0_u64, |sum, count: Result<u64, Hidden>| {
            count.map(|it| sum.saturating_add(it))
        })?;
        let is_whole = self.context().told.len() >= self.context().members.len();
        self.row().map(|_| is_whole && at_most < than)
    }
}

impl<'a> Seen<'a, Consumer> {
    /// The row of the leader of its stream.
    pub(crate) fn stream(&self) -> Result<Row<'a, Stream>, Hidden> {
        self.context().stream.as_ref().map_err(Hidden::clone).and_then(ToldRow::read)
    }

    /// Whether one reply of a server has both it and the only replica of its stream. Output of the `nats` tool is
    /// joined into such a reply from several moments, but has no `config` of the server.
    pub(crate) fn is_told_with_stream(&self) -> bool {
        let is_alone = self
            .stream()
            .is_ok_and(|row| row.get(stream::REPLICAS).is_ok_and(|replicas| replicas < 2));
        is_alone
            && self.row().is_ok_and(|row| row.above::<JetStream>().get(jetstream::CONFIG).is_ok())
    }

    /// Whether its servers report its state without any of its configuration.
    pub(crate) fn has_only_state(&self) -> bool {
        !self.context().told.is_empty()
    }

    /// Its stream.
    pub(crate) fn stream_subject(&self) -> Option<Subject> {
        self.subject().stream()
    }

    /// Cites the row of its stream.
    pub(crate) fn stream_facts(&self, columns: &[&'static Declared]) -> Vec<Fact> {
        let (Ok(row), Ok(told)) = (self.stream(), &self.context().stream) else {
            return Vec::new();
        };
        cite(&row, (told, Endpoint::JSZ), columns).into_iter().map(|(_, fact)| fact).collect()
    }
}

/// What is known of a consumer besides the row of its leader.
pub(crate) struct OfStream {
    /// The row of the leader of its stream.
    stream: Result<ToldRow, Hidden>,
    /// The rows of its servers. They are kept only if the number of replicas has to be concluded from them.
    told: Vec<ToldRow>,
    /// All members that any of its servers names, in order.
    members: Vec<SmolStr>,
    /// How many replicas it should have.
    configured: u64,
    /// Its Raft group, as any of its servers names it.
    pub(super) group: Option<SmolStr>,
}

/// The row of a replica: the name of its consumer, and the server that tells it.
type Replica<'a> = (&'a SmolStr, ToldRow, Row<'a, Consumer>);

impl Entity for Consumer {
    type Context = OfStream;
    const CAN_BE_DELETED: bool = true;

    fn identity(seen: &Seen<'_, Self>) -> Option<Identity> {
        let row = seen.row().ok()?;
        Some(Identity::new(row.get(consumer::CREATED).ok()?, row.get(consumer::GROUP).ok()))
    }

    fn entries(view: &View<'_>, attendance: &Attendance) -> Vec<Entry<Self>> {
        let streams: Arc<Entries<Stream>> = view.shared(|| Entries::of(view));
        view.in_parts(streams.len(), &|part| entries(&streams, part, attendance))
    }

    fn entries_of_silent(view: &View<'_>) -> Vec<Entry<Self>> {
        let entry = |subject: Subject| Entry {
            subject: Arc::new(subject),
            row: Err(Reason::ServerSilent.into()),
            context: OfStream {
                stream: Err(Reason::ServerSilent.into()),
                told: Vec::new(),
                members: Vec::new(),
                configured: 0,
                group: None,
            },
        };
        silent(view).into_iter().map(entry).collect()
    }
}

impl Grouped for Consumer {
    type Peer = ConsumerPeer;
    const LEADER: &'static Declared = consumer::LEADER.declared();
    const GROUP: &'static [&'static Declared] = &[
        consumer::GROUP.declared(),
        consumer::LEADER.declared(),
        consumer::LEADER_SINCE.declared(),
        ConsumerPeer::NAME.declared(),
        ConsumerPeer::CURRENT.declared(),
        ConsumerPeer::OFFLINE.declared(),
        ConsumerPeer::ACTIVE.declared(),
    ];

    fn leader(seen: &Seen<'_, Self>) -> Result<(SmolStr, Option<Timestamp>), Hidden> {
        let row = seen.row()?;
        Ok((row.get(consumer::LEADER).unwrap_or_default(), row.get(consumer::LEADER_SINCE).ok()))
    }
    fn named_leaders<'a>(seen: &Seen<'a, Self>) -> NamedLeaders<'a> {
        let told = seen.context().told.iter();
        told.filter_map(|told| {
            Some((&told.server, told.read::<Self>().ok()?.text(consumer::LEADER)))
        })
        .collect()
    }

    fn members(seen: &Seen<'_, Self>) -> Vec<SmolStr> {
        seen.context().members.clone()
    }
    fn configured(seen: &Seen<'_, Self>) -> u64 {
        seen.context().configured
    }
}

/// The consumers of some streams.
fn entries(
    streams: &Entries<Stream>,
    part: Range<usize>,
    attendance: &Attendance,
) -> Vec<Entry<Consumer>> {
    let (mut all, mut replicas) = (Vec::with_capacity(part.len()), Vec::new());
    for seen in streams.iter().take(part.end).skip(part.start) {
        for ToldRow { row, server, bare } in &seen.context().told {
            for row in row.row::<Stream>().into_iter().flat_map(|row| row.below::<Consumer>()) {
                let Some(name) = row.text(consumer::NAME) else { continue };
                let told = ToldRow { row: row.keep(), server: server.clone(), bare: *bare };
                replicas.push((name, told, row));
            }
        }
        replicas.sort_by_key(|(name, _, _)| *name);
        let consumers = replicas.chunk_by(|one, next| one.0 == next.0);
        all.extend(consumers.filter_map(|rows| entry(rows, &seen, attendance)));
        replicas.clear();
    }
    all
}

fn entry(
    rows: &[Replica<'_>],
    stream: &Seen<'_, Stream>,
    attendance: &Attendance,
) -> Option<Entry<Consumer>> {
    let configured = rows.iter().map(|(_, _, row)| configured(row)).max().unwrap_or(1);
    let unconfigured = rows.iter().filter(|(_, _, row)| {
        row.get(consumer::REPLICAS).is_err() && !attendance.is_pasted(stream.subject())
    });
    let told: Vec<ToldRow> = unconfigured.map(|(_, told, _)| told.clone()).collect();
    let configured = configured.max(told.len() as u64);
    let candidates = rows.iter().map(|(_, told, row)| {
        let leader = row.text(consumer::LEADER);
        // A server that has just restarted names itself until it has joined the group again.
        let joined = configured < 2 || has_joined::<_, ConsumerPeer>(row, consumer::GROUP);
        let since = row.cell(consumer::LEADER_SINCE.declared());
        let hides_leader = *row.cell(consumer::LEADER.declared()) == Cell::Other;
        Candidate {
            told,
            leads: joined && leader == Some(&told.server),
            leader,
            hides_leader,
            since,
        }
    });
    let candidates: Vec<Candidate<'_>> = candidates.collect();
    let peers = rows.iter().flat_map(|(_, _, row)| row.below::<ConsumerPeer>());
    let mut members: Vec<SmolStr> = rows.iter().map(|(_, told, _)| told.server.clone()).collect();
    // Mostly the others name only those that tell of themselves.
    let is_told =
        |name: &SmolStr| rows.iter().take(MAX_REPLICAS).any(|(_, told, _)| told.server == *name);
    let named = peers.filter_map(|row| row.text(ConsumerPeer::NAME));
    members.extend(named.filter(|name| !is_told(name)).cloned());
    members.sort();
    members.dedup();
    let row = speaker(&candidates, configured, attendance);
    let group = rows.iter().find_map(|(_, _, row)| row.text(consumer::GROUP)).cloned();
    let context = OfStream { stream: stream.told().cloned(), told, members, configured, group };
    Some(Entry { subject: Arc::new(subject(stream.subject(), rows.first()?.0)?), row, context })
}

/// How many replicas a consumer should have.
fn configured(row: &Row<'_, Consumer>) -> u64 {
    effective::consumer_replicas(row)
        .unwrap_or_else(|| listed_members::<_, ConsumerPeer>(row, row.text(consumer::LEADER)))
}

fn subject(stream: &Subject, consumer: &SmolStr) -> Option<Subject> {
    let Subject::Stream { account, account_id, domain, cluster, stream } = stream.clone() else {
        return None;
    };
    let consumer = consumer.clone();
    Some(Subject::Consumer { account, account_id, domain, cluster, stream, consumer })
}
