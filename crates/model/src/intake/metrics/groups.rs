//! The members of the Raft groups of streams and consumers. Metrics do not list them, so they are the servers that
//! report a replica. Whether a member is current, and when it was last active, stays unknown.

use std::collections::HashMap;

use foldhash::fast::RandomState;

use super::catalogue::path;
use super::labels::{Leader, RowLabels};
use super::replies::{ServerSamples, number, rows};
use super::shape::{RowWriter, Value};
use crate::rows::TableKind;

/// A stream has up to five replicas, and twice as many while it moves.
const MAX_MEMBERS: usize = 10;

/// Domain, account, stream, and the name of the consumer if it is one.
type Name<'a> = [&'a str; 4];

struct Member<'a> {
    server: &'a str,
    leads: bool,
    has_group: bool,
    last_seq: Option<f64>,
}

#[derive(Default)]
struct Group<'a> {
    members: Vec<Member<'a>>,
    /// The leader, and its last sequence, in the round before.
    before: Option<Member<'a>>,
}

/// The groups of one round.
pub(super) struct Groups<'a> {
    all: HashMap<Name<'a>, Group<'a>, RandomState>,
    /// Whether replicas may be missing because their servers are.
    is_incomplete: bool,
}

fn name<'a>(server: &ServerSamples<'a>, labels: &'a RowLabels, table: TableKind) -> Name<'a> {
    let key = &labels.key;
    [
        server.domain().unwrap_or_default(),
        &key.account,
        &key.stream,
        if table == TableKind::Consumers { &key.name } else { "" },
    ]
}

fn leader(labels: &RowLabels, table: TableKind) -> &Leader {
    if table == TableKind::Consumers { &labels.consumer_leader } else { &labels.stream_leader }
}

/// Whether another server leads.
pub(super) fn follows(labels: &RowLabels, table: TableKind) -> bool {
    leader(labels, table)
        .name()
        .zip(labels.server.as_ref())
        .is_some_and(|(leader, own)| leader != own)
}

/// Calls `each` with the replicas of streams or of consumers on some servers.
fn replicas<'a>(
    servers: &[ServerSamples<'a>],
    table: TableKind,
    each: &mut dyn FnMut(Name<'a>, Member<'a>),
) {
    for server in servers {
        for row in rows(&server.readings, table) {
            let labels = &*row[row.len() - 1].series.labels;
            let leads = leader(labels, table).name().is_some() && !follows(labels, table);
            let last_seq = number(row, TableKind::Streams, path::LAST_SEQ);
            each(
                name(server, labels, table),
                Member {
                    server: &server.observation.server.name,
                    leads,
                    has_group: labels.stream_group.is_some(),
                    last_seq,
                },
            );
        }
    }
}

impl<'a> Groups<'a> {
    pub(super) fn of(
        now: &[ServerSamples<'a>],
        before: &[ServerSamples<'a>],
        is_incomplete: bool,
    ) -> Self {
        let mut all: HashMap<Name<'a>, Group<'a>, RandomState> = HashMap::default();
        for table in [TableKind::Streams, TableKind::Consumers] {
            replicas(now, table, &mut |name, member| {
                let members = &mut all.entry(name).or_default().members;
                if members.len() < MAX_MEMBERS {
                    members.push(member);
                }
            });
        }
        replicas(before, TableKind::Streams, &mut |name, member| {
            if let Some(group) = all.get_mut(&name).filter(|_| member.leads) {
                group.before = Some(member);
            }
        });
        Self { all, is_incomplete }
    }

    /// Sets the leader and the other replicas in the row of a stream or consumer.
    pub(super) fn describe(
        &self,
        row: &mut RowWriter<'a>,
        server: &ServerSamples<'a>,
        labels: &'a RowLabels,
        table: TableKind,
    ) {
        let own = &server.observation.server;
        let follows = follows(labels, table);
        let nobody = Group::default();
        let group = self.all.get(&name(server, labels, table)).unwrap_or(&nobody);
        // A server that has just started names itself until it has joined the group again.
        let has_not_joined = (server.observation.remotes == Some(0) && group.members.len() > 1)
            || (labels.stream_group.is_none()
                && group.members.iter().any(|member| member.has_group));
        let (value, leads) = match leader(labels, table) {
            Leader::NoGroup if own.cluster.is_none() => return,
            Leader::Unknown => (Value::Unknown, false),
            Leader::Nobody => (Value::Omitted, false),
            Leader::Named(name) if follows => (Value::Text(name), false),
            _ if has_not_joined => (Value::Unknown, false),
            Leader::Named(_) | Leader::NoGroup => (Value::Text(&own.name), true),
        };
        row.set("cluster.leader", value);
        if own.cluster.is_none() || (follows && group.members.iter().any(|member| member.leads)) {
            return;
        }
        let peers = if table == TableKind::Streams {
            TableKind::StreamPeers
        } else {
            TableKind::ConsumerPeers
        };
        let (mut list, mut count) = (Vec::new(), 0);
        for member in group.members.iter().filter(|member| member.server != own.name) {
            let mut peer = RowWriter::new(peers);
            peer.set("name", Value::Text(member.server));
            if let Some(lag) = group.lag(&own.name, member) {
                peer.set("lag", Value::Number(lag));
            }
            peer.append_to(&mut list);
            count += 1;
        }
        // A part of the replicas would look like a smaller group. The name of a group has the number that it began with.
        let began_alone = labels.stream_group.as_ref().is_some_and(|name| name.starts_with("S-R1"));
        let may_have_more = match count {
            0 if !leads => true,
            // The surveyor may have been told to export only leaders.
            0 => {
                !began_alone
                    && (self.is_incomplete || own.is_from_surveyor || labels.key.table != table)
            }
            _ => self.is_incomplete,
        };
        for _ in (count..2).filter(|_| may_have_more) {
            RowWriter::new(peers).append_to(&mut list);
        }
        row.set("cluster.replicas", Value::List(list));
    }
}

impl Group<'_> {
    /// Servers are scraped at different times, so a follower lags only by what the leader already had a round earlier.
    fn lag(&self, leader: &str, follower: &Member<'_>) -> Option<f64> {
        let before = self.before.as_ref().filter(|before| before.server == leader)?.last_seq?;
        let now = self.members.iter().find(|member| member.server == leader)?.last_seq?;
        // The sequence falls if the stream was created again.
        (now >= before).then_some((before - follower.last_seq?).max(0.0))
    }
}
