//! The streams and consumers of an epoch, as their leaders report them.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::assets::effective;
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::tables::{self, JetStream, consumer, jetstream, stream};
use nats_hindsight_model::rows::tables::{ConsumerPeer, Peer, StreamPeer};
use nats_hindsight_model::rows::{Column, Declared, Row, Table};
use nats_hindsight_model::streams::{self as joined, StreamKey};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use super::{Detail, Server};
use crate::report::{ConsumerValues, Replica, StreamValues, Subject, Usage};

pub(super) const COLUMNS: &[&Declared] = &[
    jetstream::NOW.declared(),
    stream::STORAGE.declared(),
    stream::RETENTION.declared(),
    stream::MAX_MSGS.declared(),
    stream::MAX_BYTES.declared(),
    stream::MAX_CONSUMERS.declared(),
    stream::MAX_AGE.declared(),
    consumer::NOW.declared(),
    consumer::PENDING.declared(),
    consumer::ACK_PENDING.declared(),
    consumer::MAX_ACK_PENDING.declared(),
    consumer::REDELIVERED.declared(),
    consumer::WAITING.declared(),
    consumer::PUSH_BOUND.declared(),
    consumer::ACKED.declared(),
    consumer::ACKED_AT.declared(),
    ConsumerPeer::CURRENT.declared(),
    ConsumerPeer::OFFLINE.declared(),
    ConsumerPeer::LAG.declared(),
];

/// What the checks on streams declare, so that their join is used again.
pub(super) const JOINED: &[Endpoint] =
    &[Endpoint::JSZ, Endpoint::VARZ, Endpoint::STATSZ, Endpoint::ROUTEZ, Endpoint::EVENTS];

pub(crate) struct Streams {
    pub(crate) all: Vec<Stream>,
    /// Names of the servers whose reply lists their streams.
    pub(crate) listing: BTreeSet<SmolStr>,
    /// Whether a server that responded may have further streams.
    pub(crate) is_partial: bool,
}

pub(crate) struct Stream {
    pub(crate) subject: Subject,
    /// `None` if it is only named, as in the document of a consumer.
    pub(crate) values: Option<StreamValues>,
    /// Names of the servers that report it.
    pub(crate) holders: Vec<SmolStr>,
    pub(crate) consumers: Vec<Consumer>,
}

pub(crate) struct Consumer {
    pub(crate) subject: Subject,
    pub(crate) values: ConsumerValues,
    /// Names of the servers that report it.
    pub(crate) holders: Vec<SmolStr>,
    /// Whether it is known to have neither waiting pulls nor a push subscriber.
    pub(crate) is_unattended: bool,
}

impl Streams {
    pub(crate) fn described(&self) -> impl Iterator<Item = (&Stream, &StreamValues)> {
        self.all.iter().filter_map(|one| Some((one, one.values.as_ref()?)))
    }

    /// Whether the epoch shows which streams there are, even if there are none.
    pub(crate) fn are_known(&self) -> bool {
        !self.listing.is_empty() || self.described().next().is_some()
    }
}

/// The row of one replica, and the name of its server.
type Told<'a, T> = (&'a SmolStr, Row<'a, T>);

pub(super) fn read(
    view: &View<'_>,
    servers: &[Server],
    detail: Detail,
    names: &mut BTreeMap<SmolStr, SmolStr>,
) -> Streams {
    let joined = view.only(JOINED).streams();
    for (key, stream) in &joined.streams {
        if let Some(name) = stream.account_name.as_ref().filter(|name| **name != key.account) {
            names.entry(key.account.clone()).or_insert_with(|| name.clone());
        }
    }
    let told: BTreeSet<&str> = view.rows::<JetStream>().map(|(id, ..)| id).collect();
    let listing = &told - &view.servers_without_streams();
    let lists = |server: &&Server| joined.beyond == 0 && listing.contains(server.id.as_str());
    let mut with_jetstream = servers.iter().filter(|it| it.values.jetstream != Some(false));
    Streams {
        all: joined.streams.iter().map(|(key, one)| read_stream(key, one, detail)).collect(),
        listing: servers.iter().filter(lists).map(|server| server.name.clone()).collect(),
        is_partial: joined.not_joined > 0 || !with_jetstream.all(|server| lists(&server)),
    }
}

fn read_stream(key: &StreamKey, joined: &joined::Stream, detail: Detail) -> Stream {
    let told = joined.replicas.iter().filter_map(|replica| {
        Some((replica.name.as_ref().unwrap_or(&replica.server), replica.row.row()?))
    });
    let told: Vec<Told<'_, tables::Stream>> = told.collect();
    let configured = told.iter().filter_map(|(_, row)| row.get(stream::REPLICAS).ok()).max();
    let leader = leader::<_, StreamPeer>(&told, configured, stream::LEADER, stream::LEADER_SINCE);
    // Unlike those of a consumer, the numbers of a follower describe what it stores.
    let furthest = || told.iter().max_by_key(|(_, row)| row.get(stream::LAST_SEQ).ok()).copied();
    let row = leader.or_else(furthest).map(|(_, row)| row);
    let row = row.filter(|row| configured.is_some() || row.get(stream::MESSAGES).is_ok());
    let consumers = read_consumers(key, &told, detail);
    let counts = told.iter().filter_map(|(_, row)| row.get(stream::CONSUMERS).ok());
    let count = counts.chain(Some(consumers.len() as u64).filter(|listed| *listed > 0)).max();
    let mut values = row.map(|row| stream_values(row, count));
    if let (Some(values), Detail::Rows) = (&mut values, detail) {
        values.storage = row.and_then(|row| row.text(stream::STORAGE)).map(ToString::to_string);
        values.retention = row.and_then(|row| row.text(stream::RETENTION)).map(ToString::to_string);
        values.replicas = replicas::<_, StreamPeer>(&told, leader, stream::LEADER);
        add_messages_behind(&mut values.replicas, &told, leader);
    }
    Stream {
        subject: Subject::Stream {
            account: key.account.clone(),
            account_id: key.account.clone(),
            domain: key.domain.clone().unwrap_or_default(),
            cluster: key.cluster.clone().unwrap_or_default(),
            stream: key.name.clone(),
        },
        values,
        holders: told.iter().map(|(server, _)| (*server).clone()).collect(),
        consumers,
    }
}

fn limit(row: Row<'_, tables::Stream>, column: Column<tables::Stream, i64>) -> Option<u64> {
    u64::try_from(row.get(column).ok()?).ok().filter(|max| *max > 0)
}

fn stream_values(row: Row<'_, tables::Stream>, consumers: Option<u64>) -> StreamValues {
    let (messages, bytes) = (row.get(stream::MESSAGES).ok(), row.get(stream::BYTES).ok());
    let limits = [
        ("max_consumers", consumers, stream::MAX_CONSUMERS),
        ("max_msgs", messages, stream::MAX_MSGS),
        ("max_bytes", bytes, stream::MAX_BYTES),
    ];
    let usages = limits.iter().filter_map(|(setting, used, column)| {
        Some(Usage { used: (*used)?, max: limit(row, *column)?, setting: (*setting).to_owned() })
    });
    let limits_known = row.get(stream::MAX_MSGS).is_ok() && row.get(stream::MAX_BYTES).is_ok();
    StreamValues {
        num_replicas: row.get(stream::REPLICAS).ok(),
        consumers,
        messages,
        bytes,
        max_age_ns: row.get(stream::MAX_AGE).ok().filter(|age| *age > 0 || limits_known),
        limits_known,
        limit: usages.max_by_key(Usage::millionths),
        ..StreamValues::default()
    }
}

/// The replica that leads a Raft group, or the only one of a stream or consumer that has no group.
fn leader<'a, T: Table, P: Peer>(
    told: &[Told<'a, T>],
    configured: Option<u64>,
    leader: Column<T, SmolStr>,
    since: Column<T, Timestamp>,
) -> Option<Told<'a, T>> {
    let has_peers = |row: &Row<'_, T>| row.below::<P>().next().is_some();
    let is_single = configured.is_none_or(|replicas| replicas < 2);
    if let [(server, row)] = told
        && is_single
        && !has_peers(row)
    {
        return Some((server, *row));
    }
    // A server that has just restarted names itself until it has joined the group again.
    let leads = |(server, row): &&Told<'a, T>| {
        row.text(leader) == Some(server) && (is_single || has_peers(row))
    };
    // After an election the old leader may not know yet.
    told.iter().filter(leads).max_by_key(|(_, row)| row.get(since).ok()).copied()
}

/// The members of a group as its leader lists them. Without its report, they are those that anybody names.
fn replicas<T: Table, P: Peer>(
    told: &[Told<'_, T>],
    leader: Option<Told<'_, T>>,
    named_leader: Column<T, SmolStr>,
) -> Vec<Replica> {
    let mut all: Vec<Replica> = Vec::new();
    if let Some((server, row)) = leader {
        let (server, current) = (server.to_string(), Some(true));
        all.push(Replica { server, leader: true, current, ..Replica::default() });
        all.extend(row.below::<P>().filter_map(|peer| {
            Some(Replica {
                server: peer.text(P::NAME)?.to_string(),
                current: peer.get(P::CURRENT).ok(),
                offline: peer.get(P::OFFLINE).unwrap_or_default(),
                lag: peer.get(P::LAG).ok(),
                ..Replica::default()
            })
        }));
    } else {
        let named =
            told.iter().filter_map(|(at, row)| row.text(named_leader).filter(|it| it != at));
        let named: BTreeSet<&SmolStr> = named.collect();
        let peers =
            told.iter().flat_map(|(_, row)| row.below::<P>().filter_map(|it| it.text(P::NAME)));
        let members: BTreeSet<&SmolStr> = told
            .iter()
            .map(|(server, _)| *server)
            .chain(peers)
            .chain(named.iter().copied())
            .collect();
        all.extend(members.into_iter().map(|server| Replica {
            server: server.to_string(),
            leader: named.len() == 1 && named.contains(server),
            ..Replica::default()
        }));
    }
    all.retain(|replica| !replica.server.is_empty());
    all.order_by(|a, b| (!a.leader, &a.server).cmp(&(!b.leader, &b.server)));
    all
}

fn add_messages_behind(
    replicas: &mut [Replica],
    told: &[Told<'_, tables::Stream>],
    leader: Option<Told<'_, tables::Stream>>,
) {
    let Some(last) = leader.and_then(|(_, row)| row.get(stream::LAST_SEQ).ok()) else { return };
    for replica in replicas {
        // Such a lag was derived from the sequences, and allows for the time between the rows.
        if replica.current.is_none() {
            replica.messages_behind = replica.lag.take();
            continue;
        }
        let own = told.iter().find(|(server, _)| **server == replica.server);
        let own = own.and_then(|(_, row)| row.get(stream::LAST_SEQ).ok());
        replica.messages_behind = own.map(|own| last.saturating_sub(own));
    }
}

fn read_consumers(
    key: &StreamKey,
    of_stream: &[Told<'_, tables::Stream>],
    detail: Detail,
) -> Vec<Consumer> {
    let all = of_stream.iter().flat_map(|(server, row)| row.below().map(move |it| (*server, it)));
    let mut all: Vec<Told<'_, tables::Consumer>> = all.collect();
    all.sort_by_key(|(_, row)| row.text(consumer::NAME));
    let groups = all.chunk_by(|a, b| a.1.text(consumer::NAME) == b.1.text(consumer::NAME));
    let consumer = |told: &[Told<'_, tables::Consumer>]| {
        let (_, first) = told.first()?;
        let configured = effective::consumer_replicas(first);
        let (named, since) = (consumer::LEADER, consumer::LEADER_SINCE);
        let leader = leader::<_, ConsumerPeer>(told, configured, named, since);
        let mut values = leader.map(|(_, row)| consumer_values(row)).unwrap_or_default();
        if detail == Detail::Rows {
            values.replicas = replicas::<_, ConsumerPeer>(told, leader, named);
        }
        let is_bound = leader.and_then(|(_, row)| row.get(consumer::PUSH_BOUND).ok());
        Some(Consumer {
            subject: Subject::Consumer {
                account: key.account.clone(),
                account_id: key.account.clone(),
                domain: key.domain.clone().unwrap_or_default(),
                cluster: key.cluster.clone().unwrap_or_default(),
                stream: key.name.clone(),
                consumer: first.text(consumer::NAME)?.clone(),
            },
            is_unattended: values.waiting == Some(0) && is_bound == Some(false),
            holders: told.iter().map(|(server, _)| (*server).clone()).collect(),
            values,
        })
    };
    groups.filter_map(consumer).collect()
}

fn consumer_values(row: Row<'_, tables::Consumer>) -> ConsumerValues {
    let acked_at = row.get(consumer::ACKED_AT).ok();
    let now = row.get(consumer::NOW).or_else(|_| row.above::<JetStream>().get(jetstream::NOW));
    let ago = acked_at.zip(now.ok()).map(|(at, now)| now.duration_since(at).as_nanos().max(0));
    ConsumerValues {
        unprocessed: row.get(consumer::PENDING).ok(),
        ack_pending: row.get(consumer::ACK_PENDING).ok(),
        max_ack_pending: row.get(consumer::MAX_ACK_PENDING).ok().filter(|max| *max != 0),
        redelivered: row.get(consumer::REDELIVERED).ok(),
        waiting: row.get(consumer::WAITING).ok(),
        acked: acked_at.map(|_| true).or(row.get(consumer::ACKED).ok().map(|floor| floor > 0)),
        last_ack_ns: ago.and_then(|ago| u64::try_from(ago).ok()),
        replicas: Vec::new(),
    }
}
