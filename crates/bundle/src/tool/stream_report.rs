//! `nats stream report` with its replication table, and `nats stream ls`.

use std::collections::BTreeMap;

use super::field::{Field, at, push, put, set_open, with};
use super::lines::Lines;
use super::output::Output;
use super::prompt::Recent;
use super::table::{Report, Table};
use super::value::{self, count, last_seen, size, storage, text, word};
use super::{cluster, stream_info};
use crate::reading::{Kind, Node, RemarkKind, Value};

const COMMAND: &str = "nats stream report";

pub(super) const REPORT: Report = Report {
    command: COMMAND,
    columns: &["Stream", "Storage", "Consumers", "Messages"],
    read: report,
};

pub(super) const REPLICATION: Report = Report {
    command: COMMAND,
    columns: &["Stream", "Kind", "Source Stream"],
    read: |table, _, _, out| finish(Vec::new(), Some(table), out),
};

pub(super) const LIST: Report = Report {
    command: "nats stream ls",
    columns: &["Name", "Created", "Messages", "Size"],
    read: list,
};

const STREAM: &[Field] = &[
    at("Storage", "config.storage", storage),
    with("Placement", placement),
    at("Consumers", "state.consumer_count", count),
    at("Messages", "state.messages", count),
    at("Bytes|Size", "state.bytes", size),
    at("Deleted", "state.num_deleted", count),
    // With `--raw`, some releases print the replicas one column too early.
    with("API Level", |node, text, line| {
        if value::whole(text).is_some() { Some(()) } else { cluster::members(node, text, line) }
    }),
    with("Replicas|Cluster", |node, text, line| match count(text) {
        Some(replicas) => {
            put(node, "config.num_replicas", line, replicas);
            Some(())
        }
        None => cluster::members(node, text, line),
    }),
];

const ORIGIN: &[Field] = &[
    at("Source Stream", "name", word),
    at("API Prefix", "external.api", text),
    at("Active", "active", last_seen),
    at("Lag", "lag", count),
    at("Error", "error.description", |error| {
        let code = error
            .rsplit_once(" (")
            .filter(|(_, code)| value::whole(code.trim_end_matches(')')).is_some());
        text(code.map_or(error, |(description, _)| description))
    }),
];

/// `cluster: east tags: ssd, fast`.
fn placement(node: &mut Node, text: &str, line: u32) -> Option<()> {
    let (cluster, tags) =
        text.split_once("tags: ").map_or((text, None), |(cluster, tags)| (cluster, Some(tags)));
    let cluster =
        if cluster.is_empty() { "" } else { cluster.strip_prefix("cluster: ")?.trim_end() };
    let tags =
        tags.map_or(Some(Node::list(line, Vec::new(), false)), |tags| value::words(tags, line))?;
    put(node, "config.placement.cluster", line, cluster);
    node.set("config.placement.tags", tags);
    Some(())
}

fn report(table: &Table<'_>, lines: &mut Lines<'_>, _: &Recent<'_>, out: &mut Output) {
    let mut streams = Vec::new();
    for (row, name) in table.rows_with("Stream") {
        let mut stream = table.document(row, STREAM, COMMAND, out);
        put(&mut stream, "name", row.line, name);
        if stream.text("cluster.leader").is_some() {
            let followers =
                stream.get("cluster.replicas").map_or(0, |replicas| replicas.items().len());
            put(&mut stream, "config.num_replicas", row.line, followers as u64 + 1);
        }
        stream_info::remark_on_loss(
            name,
            table.cell(row, "Lost").unwrap_or_default(),
            row.line,
            out,
        );
        streams.push(stream);
    }
    let replication = REPLICATION.take(lines, out);
    finish(streams, replication.as_ref(), out);
}

fn finish(mut streams: Vec<Node>, replication: Option<&Table<'_>>, out: &mut Output) {
    if let Some(table) = replication {
        let names = streams.iter().map(|stream| stream.text("name").unwrap_or_default().to_owned());
        let mut places: BTreeMap<_, _> = names.zip(0..).collect();
        for (row, name) in table.rows_with("Stream") {
            let origin = table.document(row, ORIGIN, COMMAND, out);
            let Some(origin_name) = origin.get("name").cloned() else { continue };
            let place = *places.entry(name.to_owned()).or_insert_with(|| {
                streams.push(Node::object(row.line, true));
                streams.len() - 1
            });
            let stream = &mut streams[place];
            if stream.get("name").is_none() {
                put(stream, "name", row.line, name);
            }
            let mut configured = Node::object(row.line, true);
            configured.set("name", origin_name);
            if let Some(external) = origin.get("external") {
                configured.set("external", external.clone());
            }
            match table.cell(row, "Kind") {
                Some("Mirror") => {
                    stream.set("config.mirror", configured);
                    stream.set("mirror", origin);
                }
                Some("Source") => {
                    push(stream, "config.sources", configured);
                    push(stream, "sources", origin);
                    set_open(stream, "config.sources", !table.is_whole());
                    set_open(stream, "sources", !table.is_whole());
                }
                _ => table.remark_on_row(COMMAND, row.line, out),
            }
        }
    }
    for mut stream in streams {
        let line = stream.line;
        put(&mut stream, "ts", line, Value::Ago(0));
        out.document(Kind::Stream, COMMAND, stream);
    }
}

fn list(table: &Table<'_>, _: &mut Lines<'_>, _: &Recent<'_>, out: &mut Output) {
    for (row, name) in table.rows_with("Name") {
        let mut stream = table.document(row, STREAM, LIST.command, out);
        put(&mut stream, "name", row.line, name);
        put(&mut stream, "ts", row.line, Value::Ago(0));
        out.document(Kind::Stream, LIST.command, stream);
    }
    let text = "`nats stream ls` shows neither limits nor replicas. `nats stream report` shows the replicas of all \
                streams, and `nats stream info --json` everything about one.";
    out.remark(RemarkKind::Note, table.line, text.to_owned());
}
