//! A composed Prometheus history of one cluster with the stream ORDERS and its consumer `billing`.

use std::collections::BTreeMap;

/// Scrapes of each server, 15 s apart.
const ROUNDS: i64 = 24;
const BEGINNING: i64 = 1_790_000_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    Up,
    Down,
    /// It runs, and its exporter does not.
    Unscraped,
    /// It runs without any route.
    Isolated,
}

/// The truth in one round.
pub(super) struct Cluster {
    /// Of `n0`, `n1` and so on.
    pub(super) servers: Vec<State>,
    /// The round before which each process started.
    pub(super) started: [i64; 5],
    /// Two servers without a route to each other.
    pub(super) cut: &'static [usize],
    pub(super) meta_size: usize,
    pub(super) replicas: &'static [usize],
    pub(super) group: &'static str,
    pub(super) first_seq: i64,
    pub(super) last_seq: i64,
    /// How far each replica is behind.
    pub(super) behind: [i64; 5],
    pub(super) max_msgs: i64,
    pub(super) consumer: &'static str,
    /// The stream sequence at which the consumer stands, unless it keeps up.
    pub(super) delivered: Option<i64>,
    pub(super) redeliveries: i64,
    pub(super) outstanding: i64,
    pub(super) waiting: i64,
    pub(super) idle_s: i64,
}

struct Sample {
    metric: &'static str,
    labels: String,
    value: i64,
}

fn samples(labels: &str, values: &[(&'static str, i64)]) -> Vec<Sample> {
    values
        .iter()
        .map(|&(metric, value)| Sample { metric, labels: labels.to_owned(), value })
        .collect()
}

fn label(name: &str, value: &str) -> String {
    format!(r#","{name}":"{value}""#)
}

fn count(number: usize) -> i64 {
    number.try_into().unwrap()
}

impl Cluster {
    fn healthy(round: i64) -> Self {
        Self {
            servers: vec![State::Up; 3],
            started: [-100_000; 5],
            cut: &[],
            meta_size: 3,
            replicas: &[0, 1, 2],
            group: "S-R3F-first",
            first_seq: 1,
            last_seq: 1000 * (round + 1),
            behind: [0; 5],
            max_msgs: -1,
            consumer: "billing",
            delivered: None,
            redeliveries: 0,
            outstanding: 0,
            waiting: 1,
            idle_s: 0,
        }
    }

    fn is_linked(&self, server: usize) -> bool {
        matches!(self.servers[server], State::Up | State::Unscraped)
    }

    /// The first member of a majority leads. Without one, Prometheus drops the empty label.
    fn leader(&self, name: &str, members: &[usize], server: usize) -> String {
        let linked: Vec<_> = members.iter().filter(|it| self.is_linked(**it)).collect();
        let leader =
            (self.is_linked(server) && linked.len() > members.len() / 2).then(|| *linked[0]);
        let named = leader.map(|leader| label(name, &format!("n{leader}"))).unwrap_or_default();
        named + &label(&format!("is_{name}"), &(leader == Some(server)).to_string())
    }

    fn scrape(&self, server: usize, round: i64) -> Vec<Sample> {
        if matches!(self.servers[server], State::Down | State::Unscraped) {
            return samples("", &[("up", 0)]);
        }
        let (name, own) = (format!("n{server}"), label("server_id", "http://localhost:8222"));
        let start = BEGINNING + 15 * self.started[server] - 1;
        let peers = (0..self.servers.len()).filter(|peer| {
            *peer != server
                && self.is_linked(*peer)
                && self.is_linked(server)
                && !(self.cut.contains(peer) && self.cut.contains(&server))
        });
        let mut all = samples("", &[("up", 1)]);
        for (metric, text) in [
            ("nats_varz_server_id", &*format!("N{server}X{start}")),
            ("nats_varz_server_name", &name),
            ("nats_varz_version", "2.15.1"),
            ("nats_varz_cluster_name", "A"),
        ] {
            all.extend(samples(&(own.clone() + &label("value", text)), &[(metric, 1)]));
        }
        all.extend(samples(
            &own,
            &[
                ("nats_varz_start", start * 1000),
                ("nats_varz_remotes", count(peers.count())),
                ("nats_varz_http_req_stats_varz", round + 1),
                ("nats_varz_jetstream_config_max_storage", 1 << 30),
                ("nats_varz_jetstream_meta_cluster_size", count(self.meta_size)),
            ],
        ));
        let meta_leader =
            self.leader("meta_leader", &(0..self.meta_size).collect::<Vec<_>>(), server);
        let of_server =
            [own, label("server_name", &name), label("cluster", "A"), meta_leader].concat();
        let has_replica = self.replicas.contains(&server);
        all.extend(samples(&of_server, &[("nats_server_total_streams", has_replica.into())]));
        if has_replica {
            all.extend(self.replica(server, of_server));
        }
        all
    }

    fn replica(&self, server: usize, of_server: String) -> Vec<Sample> {
        let of_stream = [
            of_server,
            label("account", "APP"),
            label("stream_name", "ORDERS"),
            label("stream_raft_group", self.group),
            self.leader("stream_leader", self.replicas, server),
        ]
        .concat();
        let last = self.last_seq - self.behind[server];
        let mut all = samples(
            &of_stream,
            &[
                ("nats_stream_first_seq", self.first_seq),
                ("nats_stream_last_seq", last),
                ("nats_stream_total_messages", last + 1 - self.first_seq),
                ("nats_stream_consumer_count", 1),
                ("nats_stream_limit_messages", self.max_msgs),
            ],
        );
        let of_consumer = [
            of_stream,
            label("consumer_name", self.consumer),
            self.leader("consumer_leader", self.replicas, server),
        ]
        .concat();
        let delivered = self.delivered.unwrap_or(last);
        all.extend(samples(
            &of_consumer,
            &[
                ("nats_consumer_delivered_stream_seq", delivered),
                ("nats_consumer_delivered_consumer_seq", delivered + self.redeliveries),
                ("nats_consumer_ack_floor_stream_seq", delivered - self.outstanding),
                ("nats_consumer_ack_floor_consumer_seq", delivered - self.outstanding),
                ("nats_consumer_num_pending", last - delivered.max(self.first_seq - 1)),
                ("nats_consumer_num_ack_pending", self.outstanding),
                ("nats_consumer_num_redelivered", self.outstanding.min(self.redeliveries)),
                ("nats_consumer_num_waiting", self.waiting),
                ("nats_consumer_last_delivery_seconds", self.idle_s),
            ],
        ));
        all
    }
}

/// The reply to a range selector. `edit` changes the healthy cluster of each round.
pub(super) fn compose(edit: fn(&mut Cluster, i64)) -> String {
    let mut series: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for round in 0..ROUNDS {
        let mut cluster = Cluster::healthy(round);
        edit(&mut cluster, round);
        for server in 0..cluster.servers.len() {
            let time = BEGINNING + 15 * round + 2 * count(server);
            for Sample { metric, labels, value } in cluster.scrape(server, round) {
                let labels = format!(
                    r#""__name__":"{metric}","job":"nats","instance":"n{server}:7777"{labels}"#
                );
                series.entry(labels).or_default().push(format!(r#"[{time},"{value}"]"#));
            }
        }
    }
    let all = series.iter().map(|(labels, values)| {
        format!(r#"{{"metric":{{{labels}}},"values":[{}]}}"#, values.join(","))
    });
    let all = all.collect::<Vec<_>>().join(",");
    format!(r#"{{"status":"success","data":{{"resultType":"matrix","result":[{all}]}}}}"#)
}
