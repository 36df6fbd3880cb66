//! `nats stream info` and `nats stream state`, and the same block after `nats stream add` and `edit`.

use super::field::{Field, Form, at, forms, known, push, put, set_open, with, words};
use super::layout::{Block, Layout, METADATA, Section};
use super::output::{Output, quoted};
use super::value::{
    self, age_limit, count, count_limit, duration, flag, keyword, last_seen, negated, size,
    size_limit, storage, text, utc_time, word,
};
use super::{cluster, prompt};
use crate::reading::{Kind, Node, RemarkKind, Value};

pub(super) const LAYOUT: Layout = Layout {
    command: "nats stream info",
    headings: &[
        "Information for Stream {} created {}",
        "Information for Stream {}",
        "State for Stream {} created {}",
        "State for Stream {}",
    ],
    arguments: (prompt::STREAM, 1),
    sections: &[
        Section { titles: &["Configuration", "Options", "Limits"], fields: CONFIG },
        METADATA,
        Section {
            titles: &["Replication"],
            fields: &[
                with("Mirror", mirror),
                with("Sources", source).continued(),
                known("Managed by Template"),
            ],
        },
        cluster::section(&[
            cluster::NAME,
            known("Cluster Traffic Account"),
            at("Cluster Group", "cluster.raft_group", word).or_zero().telling(),
            cluster::LEADER,
            cluster::REPLICA,
        ]),
        cluster::MIGRATION,
        Section { titles: &[MIRROR], fields: ORIGIN_LABELS },
        Section { titles: &[SOURCES], fields: ORIGIN_LABELS },
        Section { titles: &["State"], fields: STATE },
    ],
    read,
};

pub(super) const MIRROR: &str = "Mirror Information";
const SOURCES: &str = "Source Information";

/// Releases from 0.0.35 on print this title.
const SINCE_0_0_35: &str = "Options";
/// Releases from 0.1 on print this label; earlier ones have `LastSeq`.
const SINCE_0_1: &str = "Last Sequence";

const CONFIG: &[Field] = &[
    at("Description", "config.description", text).or_zero_with(SINCE_0_0_35),
    words("Subjects", "config.subjects").or_zero(),
    at("Replicas", "config.num_replicas", count).required(),
    at("Sealed", "config.sealed", flag).or("false"),
    at("Storage", "config.storage", storage),
    at("Compression", "config.compression", compression).or_zero_with(SINCE_0_1),
    at("Persistence Mode", "config.persist_mode", persist_mode)
        .or_zero_with("Allows Fast Batch Publish"),
    known("First Sequence"),
    at("Placement Cluster", "config.placement.cluster", text).or_zero_with(SINCE_0_0_35),
    words("Placement Tags", "config.placement.tags").or_zero_with(SINCE_0_0_35),
    forms(
        "Subject Transform",
        &[("{} to {}", &[("", text), ("config.subject_transform.dest", text)])],
    )
    .or_zero_with(SINCE_0_1),
    forms(
        "Republishing|Republishing Headers",
        &[("{} to {}", &[("", text), ("config.republish.dest", text)])],
    )
    .or_zero_with(SINCE_0_0_35),
    forms(
        "Retention",
        &[
            ("{}", &[("config.retention", retention)]),
            ("{} - {}", &[("config.storage", storage), ("config.retention", retention)]),
        ],
    )
    .required(),
    at("Acknowledgments|Acknowledgements", "config.no_ack", negated),
    with("Discard Policy", discard).or("Old").telling(),
    at("Duplicate Window", "config.duplicate_window", duration),
    at("Direct Get", "config.allow_direct", flag).or_zero_with(SINCE_0_0_35),
    at("Mirror Direct Get", "config.mirror_direct", flag).or_zero_with(SINCE_0_0_35),
    at("Allows Atomic Batch Publish|Allows Batch Publish", "config.allow_atomic", flag),
    at("Allows Fast Batch Publish", "config.allow_batched", flag),
    at("Allows Counters", "config.allow_msg_counter", flag),
    at("Allows Msg Delete", "config.deny_delete", negated).telling(),
    at("Allows Per-Message TTL", "config.allow_msg_ttl", flag),
    at("Allows Purge", "config.deny_purge", negated),
    at("Allows Schedules", "config.allow_msg_schedules", flag),
    at("Subject Delete Markers TTL", "config.subject_delete_marker_ttl", duration)
        .or_zero_with("Allows Per-Message TTL"),
    at("Allows Rollups", "config.allow_rollup_hdrs", flag),
    at("Maximum Messages", "config.max_msgs", count_limit).required().telling(),
    at("Maximum Per Subject", "config.max_msgs_per_subject", count_limit).telling(),
    at("Maximum Bytes", "config.max_bytes", size_limit).required().telling(),
    at("Maximum Age", "config.max_age", age_limit).required(),
    at("Maximum Message Size", "config.max_msg_size", size_limit),
    at("Maximum Consumers", "config.max_consumers", count_limit),
    at("Consumer Inactive Threshold", "config.consumer_limits.inactive_threshold", duration)
        .or_zero_with(SINCE_0_1),
    at("Consumer Max Ack Pending", "config.consumer_limits.max_ack_pending", count)
        .or_zero_with(SINCE_0_1),
];

const FIRST: &[Form] = &[
    ("{}", &[("state.first_seq", count)]),
    ("{} @ {}", &[("state.first_seq", count), ("state.first_ts", utc_time)]),
];
const LAST: &[Form] = &[
    ("{}", &[("state.last_seq", count)]),
    ("{} @ {}", &[("state.last_seq", count), ("state.last_ts", utc_time)]),
];

const STATE: &[Field] = &[
    known("Host Version"),
    known("Required API Level"),
    at("Messages", "state.messages", count).required(),
    at("Bytes", "state.bytes", size).required(),
    known("Lost Messages"),
    forms("First Sequence|FirstSeq", FIRST).required(),
    forms("Last Sequence", LAST).or_zero().telling(),
    forms("LastSeq", LAST).or_zero().telling(),
    at("Deleted Messages", "state.num_deleted", count).or_zero_with(SINCE_0_0_35),
    at("Active Consumers", "state.consumer_count", count).required().last().telling(),
    at("Number of Subjects", "state.num_subjects", count).last(),
    known("Alternates").last(),
];

/// A stream has any number of sources, so [`origins`] reads these.
pub(super) const ORIGIN_LABELS: &[Field] = &[
    known("Stream Name").repeated(),
    known("Origin Bucket|Source Bucket").repeated(),
    known("Subject Filter").repeated(),
    known("Subject Filter and Transform|Subject Filters and Transforms").continued(),
    known("Lag").repeated().telling(),
    known("Last Seen").repeated(),
    known("Ext. API Prefix|External API").repeated(),
    known("Ext. Delivery Prefix").repeated(),
    known("Error").repeated(),
];

const ORIGIN: &[Field] = &[
    at("Stream Name", "name", word),
    at("Origin Bucket", "name", |bucket| word(&format!("KV_{bucket}"))),
    at("Subject Filter", "filter_subject", word),
    at("Lag", "lag", count),
    at("Last Seen", "active", last_seen),
    at("Ext. API Prefix", "external.api", text),
    at("Error", "error.description", text),
];

fn retention(text: &str) -> Option<Value> {
    keyword(text, &["limits", "interest", "workqueue"])
}

fn compression(text: &str) -> Option<Value> {
    keyword(text.trim_end_matches(" Compression"), &["s2", "none"])
}

fn persist_mode(text: &str) -> Option<Value> {
    keyword(text.trim_end_matches("hronous"), &["async", "default"])
}

fn discard(node: &mut Node, text: &str, line: u32) -> Option<()> {
    let policy = text.strip_suffix(" Per Subject");
    put(node, "config.discard", line, keyword(policy.unwrap_or(text), &["old", "new"])?);
    put(node, "config.discard_new_per_subject", line, policy.is_some());
    Some(())
}

/// `ORDERS, Start Seq: 5, API Prefix: $JS.hub.API`, which does not show filters.
fn configured_origin(text: &str, line: u32) -> Option<Node> {
    let mut parts = text.split(", ");
    let mut origin = Node::object(line, true);
    put(&mut origin, "name", line, word(parts.next()?)?);
    let api = parts.find_map(|part| part.strip_prefix("API Prefix: "));
    put(&mut origin, "external.api", line, value::text(api.unwrap_or_default())?);
    Some(origin)
}

fn mirror(node: &mut Node, text: &str, line: u32) -> Option<()> {
    configured_origin(text, line).map(|origin| node.set("config.mirror", origin))
}

fn source(node: &mut Node, text: &str, line: u32) -> Option<()> {
    configured_origin(text, line).map(|origin| push(node, "config.sources", origin))
}

/// Adds `mirror` and `sources` from the sections with these titles.
pub(super) fn origins(block: &Block, node: &mut Node, sources: &str) {
    for title in [MIRROR, sources] {
        let is_open = !block.is_intact(title);
        let mut origins: Vec<Node> = Vec::new();
        let mut seen = Vec::new();
        for entry in block.section(title) {
            let Some(field) = ORIGIN.iter().find(|field| field.is_named(entry.name)) else {
                continue;
            };
            if matches!(entry.name, "Stream Name" | "Origin Bucket") || seen.contains(&entry.name) {
                origins.push(Node::object(entry.line, is_open));
                seen.clear();
            }
            seen.push(entry.name);
            if let Some(origin) = origins.last_mut()
                && field.apply(origin, &entry.value, entry.line).is_none()
            {
                field.mark_unknown(origin);
            }
        }
        origins.retain(|origin| origin.text("name").is_some());
        // Without its title, the section of a source looks like that of a mirror.
        let is_mirror =
            title == MIRROR && (block.has(MIRROR) || node.get("config.mirror").is_some());
        if is_mirror && origins.len() == 1 {
            node.set("mirror", origins.remove(0));
        } else if title != MIRROR || node.get("config.sources").is_some() {
            for origin in origins {
                push(node, "sources", origin);
            }
            set_open(node, "sources", node.is_open());
        }
    }
}

/// Says that a stream has lost messages, given as `12 (3.4 KiB)`.
pub(super) fn remark_on_loss(stream: &str, lost: &str, line: u32, out: &mut Output) {
    let (count, _) = lost.split_once(' ').unwrap_or((lost, ""));
    if value::whole(count).is_some_and(|count| count > 0) {
        let text = format!(
            "Stream {} has lost {count} messages: the server found its storage damaged. The log of the server says \
             why, and `nats stream info --json` lists their sequences.",
            quoted(stream)
        );
        out.remark(RemarkKind::Trouble, line, text);
    }
}

/// `Sealed` is printed only if it is true, and the limits of a stream cannot be judged without it.
fn infer_unsealed(block: &Block, node: &mut Node) {
    let is_shown =
        block.has("Replicas") && block.has("Maximum Messages") && !block.gaps.contains(&0);
    // Sealing a stream denies both.
    let allows = |label| block.entry(label).is_some_and(|entry| entry.value == "true");
    if !block.has("Sealed") && (is_shown || allows("Allows Purge") || allows("Allows Msg Delete")) {
        put(node, "config.sealed", block.line, false);
    }
}

fn read(block: &Block, out: &mut Output) {
    let mut node = block.document(out);
    let line = block.line;
    let name = block.name(0).map_or_else(|| cluster::placeholder(&node), str::to_owned);
    put(&mut node, "name", line, name.as_str());
    put(&mut node, "ts", line, Value::Ago(0));
    let is_ambiguous = cluster::is_all(block) && !block.has("Cluster Group");
    if is_ambiguous {
        let text = format!(
            "The cluster information at line {line} is taken to be that of a stream, not a consumer."
        );
        out.remark(RemarkKind::Note, line, text);
    }
    cluster::finish(block, &mut node, !is_ambiguous);
    origins(block, &mut node, SOURCES);
    if !node.is_open() || block.has_whole_metadata() {
        node.set("config.metadata", block.metadata());
    }
    if node.is_open() {
        infer_unsealed(block, &mut node);
    } else {
        put(&mut node, "config.name", line, name.as_str());
        if node.count("state.messages") == Some(0) && node.count("state.num_subjects").is_none() {
            put(&mut node, "state.num_subjects", line, 0_u64);
        }
        if node.get("cluster").is_none() && node.count("config.num_replicas") > Some(1) {
            put(&mut node, "cluster", line, Value::Unknown);
        }
    }
    if let Some(filter) = node.get("mirror.filter_subject").cloned() {
        node.set("config.mirror.filter_subject", filter);
    } else if let Some(entry) =
        block.section(MIRROR).find(|entry| entry.name == "Subject Filter and Transform")
    {
        node.set("config.mirror.subject_transforms", Node::list(entry.line, Vec::new(), true));
    } else if node.get("mirror").is_some() && !node.is_open() && block.has(SINCE_0_1) {
        set_open(&mut node, "config.mirror", false);
    }
    if let Some(lost) = block.entry("Lost Messages") {
        remark_on_loss(&name, &lost.value, lost.line, out);
    }
    out.document(Kind::Stream, LAYOUT.command, node);
}
