//! Streams, consumers and their Raft groups, as leaders and followers report them.

use std::collections::BTreeMap;

use nats_hindsight_snapshot::Endpoint;
use serde_json::value::RawValue;

use super::form::{Fill, Holes, either, form, holes, list, map, number, part, text};
use super::recorded::Recorded;
use super::system::{At, MESSAGE, SERVERS};
use super::{FOLLOWER, LEADER};
use crate::bench::Any;
use crate::bench::chance::Dice;

const STREAMS: &str = "/data/account_details/0/stream_detail";

fn meta_leader(at: At) -> At {
    At { server: 0, ..at }
}

fn stream_name(at: At) -> String {
    format!("ORDERS-{:04}", at.item)
}

/// The name of the Raft group of a stream (`S`) or of its consumer (`C`).
fn group_name(kind: char, at: At) -> String {
    format!("{kind}-R3F-{}", &Dice::of(kind as usize, at.item).id()[..8])
}

/// The limits, the usage and the meta group of a server, which stand at these three pointers.
pub(super) fn totals(json: &str, [config, stats, meta]: [&str; 3]) -> Any<Holes> {
    let mut all: Holes = holes![config; "/max_storage" => number(|_| 1_u64 << 40)];
    all.extend(holes![stats;
        "/storage" => number(|at| at.stored() * MESSAGE),
        "/ha_assets" => number(|at| 1 + 2 * at.replicas().len()),
        "/api/total" => number(|at| at.counter(120)),
    ]);
    all.extend(holes![meta;
        "/leader" => text(|at| meta_leader(at).name()),
        "/peer" => text(|at| meta_leader(at).raft_id()),
        "/cluster_size" => number(|_| SERVERS),
    ]);
    // Only the meta leader lists its peers.
    if let Ok(recorded) = part(json, &format!("{meta}/replicas/0")) {
        all.extend(holes![meta; "/replicas" => list(At::peers, replica(recorded, |_| true)?)]);
    }
    Ok(all)
}

fn replica(json: &str, is_heard: fn(At) -> bool) -> Any<Fill> {
    form(
        json,
        holes!["";
            "/name" => text(|at| at.remote().name()),
            "/peer" => text(|at| at.remote().raft_id()),
            "/current" => number(is_heard),
            "/active" => number(move |at| if is_heard(at) { 1 + at.noise(8, 900_000_000) } else { 0 }),
        ],
    )
}

/// Followers hear from the leader, but not from each other.
fn is_heard(at: At) -> bool {
    at.leads() || at.remote().leads()
}

pub(super) fn jsz(json: &str, recorded: &Recorded) -> Any<Holes> {
    let of = |server| {
        let reply =
            recorded.reply(&Endpoint::JSZ, &format!(r#"{{"server":{{"name":"{server}""#))?;
        stream(part(&reply.body, &format!("{STREAMS}/0"))?)
    };
    let led = |at: At| at.replicas().into_iter().filter(|stream| stream.leads()).count();
    let mut all = totals(json, ["/data/config", "/data", "/data/meta_cluster"])?;
    all.extend(holes!["";
        "/data/streams" => number(|at| at.replicas().len()),
        "/data/consumers" => number(|at| at.replicas().len()),
        "/data/messages" => number(At::stored),
        "/data/bytes" => number(|at| at.stored() * MESSAGE),
        "/data/account_details/0/storage" =>
            number(|at| at.servers().into_iter().map(At::stored).sum::<u64>() * MESSAGE),
        STREAMS => list(At::replicas, either(At::leads, of(LEADER)?, of(FOLLOWER)?)),
    ]);
    if part(json, "/data/streams_leader").is_ok() {
        all.extend(holes!["/data";
            "/streams_leader" => number(led),
            "/consumers_leader" => number(led),
        ]);
    }
    Ok(all)
}

fn stream(json: &str) -> Any<Fill> {
    let mut all: Holes = holes!["";
        "/name" => text(stream_name),
        "/created" => text(|at| at.just_before(0, 1)),
        "/config/name" => text(stream_name),
        "/config/subjects/0" => text(|at| format!("orders.{}.>", at.item)),
        "/config/max_age" => number(|at| at.max_age_minutes() * 60_000_000_000),
        "/state/messages" => number(At::messages),
        "/state/bytes" => number(|at| at.messages() * MESSAGE),
        "/state/first_seq" => number(At::first_seq),
        "/state/first_ts" => text(|at| at.just_before(at.first_minute(), 2)),
        "/state/last_seq" => number(At::last_seq),
        "/state/last_ts" => text(|at| at.just_before(at.last_minute(), 2)),
        "/stream_raft_group" => text(|at| group_name('S', at)),
        "/consumer_raft_groups/0/raft_group" => text(|at| group_name('C', at)),
    ];
    all.extend(holes!["/consumer_detail/0";
        "/stream_name" => text(stream_name),
        "/created" => text(|at| at.just_before(1, 3)),
        "/delivered/consumer_seq" => number(At::delivered),
        "/delivered/stream_seq" => number(At::delivered),
        "/delivered/last_active" => text(|at| at.just_before(at.acked_minute(), 4 + at.server)),
        "/ack_floor/consumer_seq" => number(At::acked),
        "/ack_floor/stream_seq" => number(At::acked),
        "/ack_floor/last_active" => text(|at| at.just_before(at.acked_minute(), 20 + at.server)),
        "/num_ack_pending" => number(|at| at.delivered() - at.acked()),
        "/num_waiting" => number(|at| u8::from(at.leads())),
        "/num_pending" => number(|at| if at.leads() { at.last_seq() - at.delivered() } else { 0 }),
        "/ts" => text(|at| at.now(9)),
    ]);
    for (kind, cluster) in [('S', "/cluster"), ('C', "/consumer_detail/0/cluster")] {
        let member = replica(part(json, &format!("{cluster}/replicas/0"))?, is_heard)?;
        all.extend(holes![cluster;
            "/raft_group" => text(move |at| group_name(kind, at)),
            "/leader" => text(|at| at.leader().name()),
            "/replicas" => list(At::other_members, member),
        ]);
        all.extend(leader_since(json, cluster));
    }
    form(json, all)
}

/// Only a leader reports since when it leads.
fn leader_since(json: &str, prefix: &str) -> Option<(String, Fill)> {
    let pointer = format!("{prefix}/leader_since");
    part(json, &pointer).is_ok().then(|| (pointer, text(|at| at.just_before(at.start_minute(), 5))))
}

/// A Raft group in RAFTZ.
struct Group {
    leader: fn(At) -> At,
    peers: fn(At) -> Vec<At>,
    /// The index of its last entry.
    index: fn(At) -> u64,
}

impl Group {
    fn form(self, json: &str) -> Any<Fill> {
        let Self { leader, peers, index } = self;
        let mut all: Holes = holes!["";
            "/id" => text(At::raft_id),
            "/size" => number(move |at| peers(at).len() + 1),
            "/quorum_needed" => number(move |at| peers(at).len() / 2 + 1),
            "/leader" => text(move |at| leader(at).raft_id()),
            "/voted_for" => text(move |at| leader(at).raft_id()),
            "/committed" => number(index),
            "/applied" => number(index),
            "/pindex" => number(index),
            "/wal/messages" => number(move |at| index(at) % 256 + 1),
            "/wal/bytes" => number(move |at| (index(at) % 256 + 1) * MESSAGE),
            "/wal/first_seq" => number(move |at| index(at) - index(at) % 256),
            "/wal/first_ts" => text(|at| at.just_before(at.last_minute() - 1, 40 + at.server)),
            "/wal/last_seq" => number(index),
            "/wal/last_ts" => text(|at| at.just_before(at.last_minute(), 60 + at.server)),
            "/peers" => map(peers, text(|at| at.remote().raft_id()), self.peer(json)?),
        ];
        all.retain(|(pointer, _)| pointer != "/voted_for" || part(json, pointer).is_ok());
        all.extend(leader_since(json, ""));
        form(json, all)
    }

    /// A follower has seen only its leader, and a leader all of its peers.
    fn peer(&self, group: &str) -> Any<Fill> {
        let Self { leader, index, .. } = *self;
        let recorded = entry(part(group, "/peers")?, |_, peer| peer.contains("last_seen"))?;
        let mut all: Holes = holes!["";
            "/name" => text(|at| at.remote().name()),
            "/last_seen" => text(|at| format!("{}.{:06}ms", at.noise(10, 900), at.noise(11, 999_999))),
        ];
        if recorded.contains("last_replicated_index") {
            all.extend(holes![""; "/last_replicated_index" => number(index)]);
        }
        let seen = form(recorded, all)?;
        let unseen = number(|at| format!(r#"{{"name":"{}","known":true}}"#, at.remote().name()));
        Ok(Box::new(move |at, out| {
            let is_seen = [at.server, at.peer].contains(&leader(at).server);
            if is_seen { seen(at, out) } else { unseen(at, out) }
        }))
    }
}

/// The text of the first value of an object that is `wanted`.
fn entry(json: &str, wanted: impl Fn(&str, &str) -> bool) -> Any<&str> {
    let entries: BTreeMap<String, &RawValue> = serde_json::from_str(json)?;
    let entry = entries.into_iter().find(|(key, value)| wanted(key, value.get()));
    Ok(entry.ok_or("no fitting entry of RAFTZ was recorded")?.1.get())
}

pub(super) fn meta_group(json: &str) -> Any<Holes> {
    let pointer = "/data/SYS/_meta_";
    let group = Group { leader: meta_leader, peers: At::peers, index: |at| 2000 + at.minute() };
    Ok(holes![""; pointer => group.form(part(json, pointer)?)?])
}

/// The groups of all streams and consumers on a server. In the list, `peer` tells the two apart.
pub(super) fn raft_groups(recorded: &Recorded) -> Any<Holes> {
    let both = |at: At| {
        let both = |stream: At| [0, 1].map(|peer| At { peer, ..stream });
        at.replicas().into_iter().flat_map(both).collect()
    };
    let of = |kind: &str, index: fn(At) -> u64| -> Any<Fill> {
        let [leader, follower] = ["LEADER", "FOLLOWER"].map(|state| {
            let mut replies = recorded.replies.iter();
            let reply = replies.find(|reply| reply.is_of_account() && reply.body.contains(state));
            let groups = part(&reply.ok_or("no Raft group was recorded")?.body, "/data/APP")?;
            let group = Group { leader: At::leader, peers: At::other_members, index };
            group.form(entry(groups, |name, _| name.starts_with(kind))?)
        });
        Ok(either(At::leads, leader?, follower?))
    };
    let name = text(|at| group_name(if at.peer == 0 { 'S' } else { 'C' }, at));
    let consumer = of("C", |at| at.delivered() + at.acked())?;
    let group = either(|at| at.peer == 0, of("S", At::last_seq)?, consumer);
    Ok(holes![""; "/data/APP" => map(both, name, group)])
}
