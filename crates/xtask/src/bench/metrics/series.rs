//! The series of one real exporter, copied for each server, stream and consumer of a larger cluster.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufReader, Write};

use flate2::read::GzDecoder;
use nats_hindsight_testkit::workspace_root;
use serde::Deserialize;
use serde_json::Value;

use crate::bench::Any;
use crate::bench::chance::Dice;

/// All servers of this history were healthy.
const RECORDED: &str = "fixtures/metrics/exporter-down/history.json.gz";

pub(super) const SERVERS: usize = 3;
pub(super) const CONSUMERS_PER_STREAM: usize = 10;

/// The messages that each stream retains, and their size.
const MESSAGES: usize = 5000;
const BYTES: usize = MESSAGES * 200;

/// The mean growth of a counter from one scrape to the next.
const STEP: usize = 300;

type Labels = BTreeMap<String, String>;

/// How the value of a series changes.
enum Course {
    Constant(String),
    Counter { from: usize },
    FractionOfASecond,
}

pub(super) struct Series {
    pub(super) labels: Labels,
    pub(super) server: usize,
    stream: usize,
    consumer: usize,
    course: Course,
}

/// All series of a cluster, in the order in which Prometheus returns them.
pub(super) fn all(streams: usize) -> Any<Vec<Series>> {
    let file = GzDecoder::new(File::open(workspace_root().join(RECORDED))?);
    let reply: Value = serde_json::from_reader(BufReader::new(file))?;
    let mut recorded: Vec<&Value> =
        reply["data"]["result"].as_array().into_iter().flatten().collect();
    recorded.dedup_by(|one, other| one["metric"]["__name__"] == other["metric"]["__name__"]);
    let mut all = Vec::new();
    for original in recorded {
        let labels = Labels::deserialize(&original["metric"])?;
        let name = labels.get("__name__").ok_or("a recorded series has no name")?;
        let value = original["values"][0][1].as_str().ok_or("a recorded series has no value")?;
        let copies =
            |label: &str, count: usize| 0..if labels.contains_key(label) { count } else { 1 };
        for server in 0..SERVERS {
            for stream in copies("stream_name", streams) {
                for consumer in copies("consumer_name", CONSUMERS_PER_STREAM) {
                    let course = course(name, value, streams);
                    let mut series =
                        Series { labels: Labels::new(), server, stream, consumer, course };
                    for (label, text) in &labels {
                        let text = series.label(name, label).unwrap_or_else(|| text.clone());
                        series.labels.insert(label.clone(), text);
                    }
                    all.push(series);
                }
            }
        }
    }
    all.sort_by(|one, other| one.labels.cmp(&other.labels));
    Ok(all)
}

fn course(name: &str, recorded: &str, streams: usize) -> Course {
    let constant = |value: usize| Course::Constant(value.to_string());
    let is_counter =
        ["_seq", "_in_", "_out_", "_http_req_stats_"].iter().any(|part| name.contains(part));
    match name.trim_start_matches("nats_") {
        "server_total_streams" => constant(streams),
        "server_total_consumers" => constant(streams * CONSUMERS_PER_STREAM),
        "server_total_messages" => constant(streams * MESSAGES),
        "server_total_message_bytes" | "varz_jetstream_stats_storage" => constant(streams * BYTES),
        "varz_jetstream_stats_ha_assets" => constant(1 + streams * (1 + CONSUMERS_PER_STREAM)),
        "account_storage_used" => constant(SERVERS * streams * BYTES),
        "stream_consumer_count" => constant(CONSUMERS_PER_STREAM),
        "stream_total_messages" => constant(MESSAGES),
        "stream_total_bytes" => constant(BYTES),
        "stream_first_seq" => Course::Counter { from: 1 },
        _ if is_counter => Course::Counter { from: MESSAGES },
        _ if name.ends_with("_seconds") => Course::FractionOfASecond,
        _ => Course::Constant(recorded.to_owned()),
    }
}

impl Series {
    /// The text of a label, unless it is the recorded one. Leaders are spread evenly.
    fn label(&self, metric: &str, label: &str) -> Option<String> {
        let Self { server, stream, consumer, .. } = *self;
        let (stream_leader, consumer_leader) = (stream % SERVERS, (stream + consumer) % SERVERS);
        // A field of text is a metric such as `nats_varz_server_id`, with the text in `value`.
        let field = if label == "value" { metric.splitn(3, '_').last()? } else { label };
        Some(match field {
            "instance" => format!("10.42.0.{}:7777", 10 + server),
            "pod" | "server_name" => format!("nats-{server}"),
            "server_id" => format!("N{:A>55}", server + 2),
            "meta_leader" | "jetstream_meta_leader" => "nats-0".to_owned(),
            "is_meta_leader" => (server == 0).to_string(),
            "stream_name" => format!("ORDERS_{stream}"),
            "stream_raft_group" => format!("S-R3F-{stream:08}"),
            "stream_leader" => format!("nats-{stream_leader}"),
            "is_stream_leader" => (server == stream_leader).to_string(),
            "consumer_name" => format!("worker-{stream}-{consumer}"),
            "consumer_leader" => format!("nats-{consumer_leader}"),
            "is_consumer_leader" => (server == consumer_leader).to_string(),
            _ => return None,
        })
    }

    pub(super) fn write_value(&self, out: &mut impl Write, scrape: usize) -> io::Result<()> {
        // The replicas and the consumers of a stream share these dice, so none of them lags.
        let mut dice = Dice::of(self.stream, scrape);
        match &self.course {
            Course::Constant(value) => out.write_all(value.as_bytes()),
            Course::Counter { from } => {
                write!(out, "{}", (from + scrape * STEP) as u64 + dice.roll() % (STEP / 4) as u64)
            }
            Course::FractionOfASecond => {
                let roll = dice.with(self.consumer * SERVERS + self.server).roll();
                write!(out, "0.{:09}", roll % 1_000_000_000)
            }
        }
    }
}
