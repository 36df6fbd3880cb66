//! What happens to the cluster, and which checks have to warn of it. The expectations are model-labelled.

use super::history::Cluster;
use super::history::State::{Down, Isolated, Unscraped, Up};

pub(super) struct Situation {
    pub(super) name: &'static str,
    pub(super) edit: fn(&mut Cluster, i64),
    /// All findings above info, in order. Those that are still open at the end are followed by `!`.
    pub(super) warns: &'static str,
}

/// A server is down from one round on, and a new process runs from a later one.
fn outage(cluster: &mut Cluster, round: i64, server: usize, [from, until]: [i64; 2]) {
    if round >= until {
        cluster.started[server] = until;
    } else if round >= from {
        cluster.servers[server] = Down;
    }
}

fn five_servers(cluster: &mut Cluster) {
    (cluster.servers, cluster.meta_size) = (vec![Up; 5], 5);
}

/// From round 4 on, the consumer gets no new message.
fn standstill(cluster: &mut Cluster, round: i64, waiting: i64) {
    if round > 4 {
        (cluster.delivered, cluster.waiting, cluster.idle_s) =
            (Some(5000), waiting, 15 * (round - 4));
    }
}

fn ring_buffer(cluster: &mut Cluster) {
    (cluster.max_msgs, cluster.first_seq) = (3000, (cluster.last_seq - 2999).max(1));
}

pub(super) const ALL: &[Situation] = &[
    Situation {
        name: "a server is down for a while",
        edit: |it, round| outage(it, round, 2, [5, 12]),
        warns: "CONSUMER_001 HINT_001 HINT_005 META_001",
    },
    Situation {
        name: "the leader stays down",
        edit: |it, round| outage(it, round, 0, [5, 99]),
        warns: "CONSUMER_001! HINT_001! HINT_005! META_001!",
    },
    Situation {
        name: "two servers are down for a while",
        edit: |it, round| {
            outage(it, round, 1, [5, 12]);
            outage(it, round, 2, [5, 12]);
        },
        warns: "CONSUMER_003 HINT_001 HINT_001 JETSTREAM_008 META_006",
    },
    Situation {
        name: "quorum returns while the leader is not scraped",
        edit: |it, round| {
            outage(it, round, 1, [5, 12]);
            outage(it, round, 2, [5, 12]);
            if round >= 12 {
                it.servers[0] = Unscraped;
            }
        },
        warns: "CONSUMER_003 HINT_001 HINT_001 JETSTREAM_008 META_006",
    },
    Situation {
        name: "two exporters are down",
        edit: |it, round| {
            if (5..12).contains(&round) {
                it.servers = vec![Unscraped, Unscraped, Up];
            }
        },
        warns: "",
    },
    Situation {
        name: "a server restarts while it is not scraped",
        edit: |it, round| match round {
            5..8 => it.servers[2] = Unscraped,
            8.. => it.started[2] = 6,
            _ => {}
        },
        warns: "SERVER_008",
    },
    Situation {
        name: "the server of a single replica is down",
        edit: |it, round| {
            (it.replicas, it.group) = (&[2], "S-R1F-first");
            outage(it, round, 2, [5, 12]);
        },
        warns: "HINT_001 JETSTREAM_008 META_001",
    },
    Situation {
        name: "the former servers of a moved stream are down",
        edit: |it, round| {
            five_servers(it);
            if round >= 4 {
                it.replicas = &[0, 3, 4];
            }
            outage(it, round, 1, [8, 15]);
            outage(it, round, 2, [8, 15]);
        },
        warns: "HINT_001 HINT_001 META_001",
    },
    Situation {
        name: "a stream is scaled down while a replica is offline",
        edit: |it, round| {
            outage(it, round, 2, [5, 99]);
            if round >= 10 {
                it.replicas = &[0];
            }
        },
        warns: "CONSUMER_001 HINT_001! HINT_005 META_001!",
    },
    Situation {
        name: "all servers restart in turn",
        edit: |it, round| {
            for (server, from) in [(2, 4), (1, 8), (0, 12)] {
                outage(it, round, server, [from, from + 2]);
            }
        },
        warns: "",
    },
    Situation {
        name: "a server is stopped and removed",
        edit: |it, round| {
            (it.servers, it.meta_size) = (vec![Up; 4], if round < 7 { 4 } else { 3 });
            outage(it, round, 3, [5, 99]);
        },
        warns: "",
    },
    Situation {
        name: "a server is isolated",
        edit: |it, round| {
            if (5..12).contains(&round) {
                it.servers[2] = Isolated;
            }
        },
        warns: "CLUSTER_005 CONSUMER_001 HINT_005 META_001",
    },
    Situation {
        name: "one route is cut",
        edit: |it, round| {
            if (5..12).contains(&round) {
                it.cut = &[1, 2];
            }
        },
        warns: "CLUSTER_005",
    },
    Situation {
        name: "followers are scraped before their leader",
        edit: |it, _| it.behind = [0, 900, 400, 0, 0],
        warns: "",
    },
    Situation {
        name: "a replica falls behind",
        edit: |it, round| {
            if (8..16).contains(&round) {
                it.behind[2] = it.last_seq - 8000;
            }
        },
        warns: "JETSTREAM_001",
    },
    Situation {
        name: "a stream loses its messages",
        edit: |it, round| {
            if round >= 20 {
                it.last_seq -= 20_000;
            }
        },
        warns: "HINT_009!",
    },
    Situation {
        name: "a stream is recreated",
        edit: |it, round| {
            if round >= 20 {
                (it.last_seq, it.group) = (it.last_seq - 20_000, "S-R3F-second");
            }
        },
        warns: "",
    },
    Situation {
        name: "a ring buffer fills and then rests",
        edit: |it, _| {
            it.last_seq = it.last_seq.min(10_000);
            ring_buffer(it);
        },
        warns: "",
    },
    Situation {
        name: "a stream stops at its limit",
        edit: |it, _| (it.max_msgs, it.last_seq) = (7500, it.last_seq.min(7500)),
        warns: "JETSTREAM_003!",
    },
    Situation {
        name: "a worker stops",
        edit: |it, round| standstill(it, round, 0),
        warns: "HINT_025!",
    },
    Situation {
        name: "a ring buffer overtakes a stopped worker",
        edit: |it, round| {
            ring_buffer(it);
            standstill(it, round, 0);
        },
        warns: "CONSUMER_004! HINT_025!",
    },
    Situation {
        name: "an ordered consumer waits for its expiry",
        edit: |it, round| {
            it.consumer = "Xk3fP0aZq81LmN5tRb7cYd_1";
            standstill(it, round, 0);
        },
        warns: "",
    },
    Situation {
        name: "a worker does not ack for a while",
        edit: |it, round| {
            if (5..16).contains(&round) {
                standstill(it, round, 1);
                (it.outstanding, it.redeliveries, it.idle_s) = (100, 50 * (round - 5), 0);
            }
        },
        warns: "OPT_SYS_002 OPT_SYS_003",
    },
    Situation {
        name: "a worker reports progress on a long job",
        edit: |it, round| {
            standstill(it, round, 0);
            (it.outstanding, it.idle_s) = (1, 5);
        },
        warns: "",
    },
];
