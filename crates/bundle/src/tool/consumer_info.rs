//! `nats consumer info` and `nats consumer state`, and the same block after `nats consumer add` and `edit`.

use super::field::{Field, at, forms, known, put, with, words};
use super::layout::{Block, Entry, Layout, Section};
use super::output::Output;
use super::value::{
    ack_policy, ago, count, count_limit, duration, flag, keyword, size, text, word,
};
use super::{cluster, prompt};
use crate::reading::{Kind, Node, Rounded, Value};

pub(super) const LAYOUT: Layout = Layout {
    command: "nats consumer info",
    headings: &[
        "Information for Consumer {} > {} created {}",
        "Information for Consumer {} > {}",
        "State for Consumer {} > {} created {}",
        "State for Consumer {} > {}",
    ],
    arguments: (prompt::CONSUMER, 2),
    sections: &[
        Section { titles: &["Configuration"], fields: CONFIG },
        Section { titles: &["Metadata", "Mirror Target", "Source Target"], fields: &[] },
        cluster::section(&[
            cluster::NAME,
            at("Raft Group", "cluster.raft_group", word).or_zero().telling(),
            cluster::LEADER,
            cluster::REPLICA,
        ]),
        cluster::MIGRATION,
        Section { titles: &["State"], fields: STATE },
    ],
    read,
};

/// Printed by the releases that know pausing and priority groups, for the servers that have them.
const SINCE_2_11: &str = "Host Version";

const CONFIG: &[Field] = &[
    at("Name", "config.name", word),
    at("Durable Name", "config.durable_name", word),
    at("Description", "config.description", text),
    at("Delivery Subject", "config.deliver_subject", word).or_zero(),
    known("Pull Mode").telling(),
    at("Filter Subject|Subject", "config.filter_subject", text).or_zero(),
    words("Filter Subjects", "config.filter_subjects").or_zero(),
    known("Deliver Policy"),
    at("Deliver Queue Group", "config.deliver_group", word),
    at("Ack Policy", "config.ack_policy", ack_policy).required(),
    at("Ack Wait", "config.ack_wait", duration),
    at("Replay Policy", "config.replay_policy", |text| keyword(text, &["instant", "original"])),
    at("Maximum Deliveries", "config.max_deliver", count_limit).or("-1"),
    at("Rate Limit", "config.rate_limit_bps", bits_per_second).or_zero(),
    at("Max Ack Pending", "config.max_ack_pending", count_limit),
    at("Max Waiting Pulls", "config.max_waiting", count),
    at("Idle Heartbeat", "config.idle_heartbeat", duration),
    at("Flow Control", "config.flow_control", flag),
    at("Inactive Threshold", "config.inactive_threshold", duration),
    at("Replicas", "config.num_replicas", count).or_zero(),
    at("Memory Storage", "config.mem_storage", flag),
    at("Paused Until Deadline", "paused", is_paused).or_zero_with(SINCE_2_11),
    at("Priority Policy", "config.priority_policy", priority_policy).or_zero_with(SINCE_2_11),
    words("Priority Groups", "config.priority_groups").or_zero_with(SINCE_2_11),
];

const STATE: &[Field] = &[
    known("Host Version"),
    known("Required API Level"),
    forms(
        "Last Delivered Message",
        &[
            (
                "Consumer sequence: {} Stream sequence: {}",
                &[("delivered.consumer_seq", count), ("delivered.stream_seq", count)],
            ),
            (
                "Consumer sequence: {} Stream sequence: {} Last delivery: {} ago",
                &[
                    ("delivered.consumer_seq", count),
                    ("delivered.stream_seq", count),
                    ("delivered.last_active", ago),
                ],
            ),
        ],
    )
    .required()
    .telling(),
    forms(
        "Acknowledgment Floor|Acknowledgement Floor",
        &[
            (
                "Consumer sequence: {} Stream sequence: {}",
                &[("ack_floor.consumer_seq", count), ("ack_floor.stream_seq", count)],
            ),
            (
                "Consumer sequence: {} Stream sequence: {} Last Ack: {} ago",
                &[
                    ("ack_floor.consumer_seq", count),
                    ("ack_floor.stream_seq", count),
                    ("ack_floor.last_active", ago),
                ],
            ),
        ],
    )
    .telling(),
    // The first releases called unacknowledged messages pending.
    forms(
        "Outstanding Acks|Pending Messages",
        &[
            ("{}", &[("num_ack_pending", count)]),
            (
                "{} out of maximum {}",
                &[("num_ack_pending", count), ("config.max_ack_pending", count)],
            ),
        ],
    ),
    at("Redelivered Messages", "num_redelivered", count).telling(),
    at("Unprocessed Messages", "num_pending", count).required().telling(),
    forms("Waiting Pulls", &[("{} of {}", &[("num_waiting", count), ("", text)])])
        .or_zero_with("Delivery Subject")
        .last()
        .telling(),
    at("Active Interest", "push_bound", is_bound).or_zero_with("Pull Mode").last(),
    at("Paused Until", "paused", is_paused).or_zero().last(),
    with("Priority Groups", |node, _, line| {
        put(node, "priority_groups", line, Value::Unknown);
        Some(())
    }),
];

fn is_paused(text: &str) -> Option<Value> {
    let is_paused = text.ends_with(" remaining)");
    (is_paused || text.ends_with("(passed)")).then(|| is_paused.into())
}

fn is_bound(text: &str) -> Option<Value> {
    let is_bound = text.starts_with("Active");
    (is_bound || text == "No interest").then(|| is_bound.into())
}

fn priority_policy(text: &str) -> Option<Value> {
    keyword(text, &["none", "overflow", "pinned_client", "prioritized"])
}

/// The limit is in bits, and is printed in bytes.
fn bits_per_second(text: &str) -> Option<Value> {
    let bytes = match size(text.strip_suffix(" / second")?)? {
        Value::Rounded(bytes) => bytes,
        Value::Number(bytes) => {
            bytes.as_u64().map(|printed| Rounded { printed, low: printed, high: printed })?
        }
        _ => return None,
    };
    let bits = |bytes: u64| bytes.checked_mul(8);
    Some(Value::Rounded(Rounded {
        printed: bits(bytes.printed)?,
        low: bits(bytes.low)?,
        high: bits(bytes.high)? + 7,
    }))
}

/// Without the titles, `Name` may be that of the consumer or of the cluster. The label after it tells which.
fn settle_name(block: &Block, node: &mut Node) {
    let mut rest = block.section("Configuration").skip_while(|entry| entry.name != "Name");
    let (Some(entry), None) = (rest.next(), rest.next()) else { return };
    let Some(name) = node.get_mut("config").and_then(|config| config.take("name")) else { return };
    let next = block.entries.iter().find(|next| next.line > entry.line);
    let is_adjacent = |next: &&Entry| next.line - 1 == entry.line || block.gaps.is_empty();
    if next.filter(is_adjacent).is_some_and(|next| matches!(next.name, "Raft Group" | "Leader")) {
        node.set("cluster.name", name);
    }
}

fn read(block: &Block, out: &mut Output) {
    let mut node = block.document(out);
    let line = block.line;
    settle_name(block, &mut node);
    let configured = node.text("config.name").or(node.text("config.durable_name"));
    let name =
        block.name(1).or(configured).map_or_else(|| cluster::placeholder(&node), str::to_owned);
    put(&mut node, "name", line, name.as_str());
    if let Some(stream) = block.name(0) {
        put(&mut node, "stream_name", line, stream);
    }
    put(&mut node, "ts", line, Value::Ago(0));
    cluster::finish(block, &mut node, false);
    if !node.is_open() || block.has_whole_metadata() {
        node.set("config.metadata", block.metadata());
    }
    out.document(Kind::Consumer, LAYOUT.command, node);
}
