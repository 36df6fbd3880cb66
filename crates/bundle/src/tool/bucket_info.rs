//! `nats kv info`, `nats kv status` and `nats object info`, which show the stream of a bucket.

use super::field::{at, known, put};
use super::layout::{Block, Layout, METADATA, Section};
use super::output::Output;
use super::value::{age_limit, count, flag, size, size_limit, storage, text, word};
use super::{cluster, stream_info};
use crate::reading::{Kind, Value};

const SOURCES: &str = "Sources Information";

pub(super) const LAYOUT: Layout = Layout {
    command: "nats kv info",
    headings: &[
        "Information for Key-Value Store Bucket {} created {}",
        "Information for Key-Value Store Bucket {}",
        "Information for Object Store Bucket {} created {}",
        "Information for Object Store Bucket {}",
    ],
    arguments: ("kv|object|obj", 1),
    sections: &[
        Section {
            titles: &["Configuration"],
            fields: &[
                known("Bucket Name"),
                at("History Kept", "config.max_msgs_per_subject", count).telling(),
                at("Values Stored", "state.messages", count).telling(),
                known("Backing Store Kind").telling(),
                at("Description", "config.description", text),
                at("Replicas", "config.num_replicas", count),
                at("Sealed", "config.sealed", flag),
                at("Bucket Size|Size", "state.bytes", size),
                at("Maximum Bucket Size", "config.max_bytes", size_limit).telling(),
                at("Maximum Value Size", "config.max_msg_size", size_limit),
                at("Maximum Age|TTL", "config.max_age", age_limit),
                at("JetStream Stream", "name", word).required(),
                at("Storage", "config.storage", storage).last(),
            ],
        },
        Section { titles: &[stream_info::MIRROR], fields: stream_info::ORIGIN_LABELS },
        Section { titles: &[SOURCES], fields: stream_info::ORIGIN_LABELS },
        METADATA,
        cluster::section(&[cluster::NAME, cluster::LEADER, cluster::REPLICA]),
    ],
    read,
};

fn read(block: &Block, out: &mut Output) {
    let (mut node, _) = block.open_document(out);
    let is_object_store = block.heading.is_some_and(|heading| heading.contains("Object"))
        || node.text("name").is_some_and(|name| name.starts_with("OBJ_"));
    if node.text("name").is_none() {
        let prefix = if is_object_store { "OBJ" } else { "KV" };
        let bucket = block.heading.and(block.name(0));
        let name = bucket
            .map_or_else(|| cluster::placeholder(&node), |bucket| format!("{prefix}_{bucket}"));
        put(&mut node, "name", block.line, name.as_str());
    }
    put(&mut node, "ts", block.line, Value::Ago(0));
    cluster::finish(block, &mut node, true);
    stream_info::origins(block, &mut node, SOURCES);
    out.document(
        Kind::Stream,
        if is_object_store { "nats object info" } else { LAYOUT.command },
        node,
    );
}
