//! `nats service list`, `info` and `stats`, which earlier releases call `nats micro`.

use nats_hindsight_snapshot::Endpoint;

use super::field::{Field, at, forms, known, push, put, set_open};
use super::layout::{Block, Layout, Section};
use super::lines::{Lines, captures};
use super::output::Output;
use super::prompt::Recent;
use super::table::{Report, Table};
use super::value::{count, duration, text, version, word};
use crate::reading::{Kind, Node, RemarkKind};

const GROUP: &str = "service|micro";
const ENDPOINTS: &str = "Endpoints";
const STATISTICS: &str = "Statistics for {} Endpoint(s)";
const OF_ENDPOINT: &str = "{} Endpoint Statistics";

pub(super) const LIST: Report = Report {
    command: "nats service list",
    columns: &["Name", "Version", "ID", "Description"],
    read: list,
};

pub(super) const STATS: Report =
    Report { command: "nats service stats", columns: &["ID", "Endpoint", "Requests"], read: stats };

pub(super) const INFO: Layout = Layout {
    command: "nats service info",
    headings: &["Service Information"],
    arguments: (GROUP, 1),
    sections: &[
        Section {
            titles: &[],
            fields: &[
                forms("Service", &[("{} ({})", &[("name", word), ("id", word)])]).required(),
                at("Description", "description", text),
                at("Version", "version", version).required(),
            ],
        },
        Section {
            titles: &[ENDPOINTS],
            fields: &[
                known("Name").repeated(),
                known("Subject").repeated(),
                known("Queue Group").repeated().telling(),
            ],
        },
        Section {
            titles: &[STATISTICS, OF_ENDPOINT, "Endpoint Specific Statistics"],
            fields: &[
                known("Requests").repeated(),
                known("Processing Time").repeated().telling(),
                known("Started").repeated(),
                known("Errors").repeated(),
                known("Last Error").repeated(),
            ],
        },
    ],
    read: info,
};

/// The labels and columns of one endpoint.
const ENDPOINT: &[Field] = &[
    at("Name|Endpoint|{} Endpoint Statistics", "name", text),
    at("Subject", "subject", word),
    at("Queue Group", "queue_group", text),
    forms(
        "Requests",
        &[
            ("{}", &[("num_requests", count)]),
            ("{} in group \"{}\"", &[("num_requests", count), ("queue_group", text)]),
            ("{} in group {}", &[("num_requests", count), ("queue_group", text)]),
        ],
    ),
    at("Errors", "num_errors", count),
    at("Last Error", "last_error", text),
    forms(
        "Processing Time",
        &[
            ("{}", &[("processing_time", duration)]),
            (
                "{} (average {})",
                &[("processing_time", duration), ("average_processing_time", duration)],
            ),
        ],
    ),
    at("Average Time", "average_processing_time", duration),
];

fn reply(verb: &str, line: u32) -> Node {
    let mut reply = Node::object(line, true);
    put(&mut reply, "type", line, format!("io.nats.micro.v1.{verb}_response").as_str());
    reply
}

fn list(table: &Table<'_>, _: &mut Lines<'_>, _: &Recent<'_>, out: &mut Output) {
    // A cell is empty if it is the same as in the row above.
    let mut above = [("Name", "name", None), ("Version", "version", None)];
    for row in &table.rows {
        let mut ping = reply("ping", row.line);
        for (column, path, value) in &mut above {
            match table.cell(row, column) {
                Some("") if !row.after_gap => {}
                cell => *value = cell.and_then(word).map(|value| Node::new(row.line, value)),
            }
            if let Some(value) = value {
                ping.set(path, value.clone());
            }
        }
        let Some(id) = table.cell(row, "ID").and_then(word) else { continue };
        put(&mut ping, "id", row.line, id);
        if ping.get("name").is_some() {
            out.document(Kind::Reply(Endpoint::SRV_PING), LIST.command, ping);
        } else {
            table.remark_on_row(LIST.command, row.line, out);
        }
    }
}

fn stats(table: &Table<'_>, _: &mut Lines<'_>, recent: &Recent<'_>, out: &mut Output) {
    let typed = recent.command();
    let typed = typed
        .as_ref()
        .filter(|typed| typed.is_about(GROUP))
        .and_then(|typed| typed.words.get(2).copied());
    let Some(name) =
        captures("{} Service Statistics", &table.title).map(|parts| parts[0]).or(typed)
    else {
        let text = "The table of `nats service stats` lacks the title that names the service. Send the output of \
                    `nats service stats --json`.";
        return out.remark(RemarkKind::Unreadable, table.line, text.to_owned());
    };
    let mut replies = Vec::new();
    // Whether a row without an ID belongs to the last reply.
    let mut is_current = false;
    for (row, _) in table.rows_with("Endpoint") {
        is_current &= !row.after_gap;
        if let Some(id) = table.cell(row, "ID").and_then(word) {
            let mut stats = reply("stats", row.line);
            put(&mut stats, "name", table.line, name);
            put(&mut stats, "id", row.line, id);
            replies.push(stats);
            is_current = true;
        }
        if let Some(stats) = replies.last_mut().filter(|_| is_current) {
            push(stats, "endpoints", table.document(row, ENDPOINT, STATS.command, out));
            set_open(stats, "endpoints", !table.is_whole());
        }
    }
    for stats in replies {
        out.document(Kind::Reply(Endpoint::SRV_STATS), STATS.command, stats);
    }
}

/// The endpoints in a section of `nats service info`, each of which begins with the entry `first`.
fn endpoints(block: &Block, title: &str, first: &str) -> Vec<Node> {
    let mut endpoints = Vec::new();
    let mut seen = Vec::new();
    for entry in block.section(title) {
        let Some(field) = ENDPOINT.iter().find(|field| field.is_named(entry.name)) else {
            continue;
        };
        if entry.name == first || seen.contains(&entry.name) {
            endpoints.push(Node::object(entry.line, true));
            seen.clear();
        }
        seen.push(entry.name);
        if let Some(endpoint) = endpoints.last_mut() {
            field.apply(endpoint, &entry.value, entry.line);
        }
    }
    endpoints.retain(|endpoint| endpoint.text("name").is_some());
    endpoints
}

fn info(block: &Block, out: &mut Output) {
    let (instance, _) = block.open_document(out);
    if instance.get("id").is_none() {
        return;
    }
    for (endpoint, verb, title, first) in [
        (Endpoint::SRV_INFO, "info", ENDPOINTS, "Name"),
        (Endpoint::SRV_STATS, "stats", STATISTICS, OF_ENDPOINT),
    ] {
        let endpoints = endpoints(block, title, first);
        let announced =
            block.entry(STATISTICS).is_some_and(|title| title.value == endpoints.len().to_string());
        let line = block.entry(title).map_or(block.line, |title| title.line);
        if verb == "stats" && endpoints.is_empty() {
            continue;
        }
        let mut reply = reply(verb, if verb == "info" { block.line } else { line });
        for (name, value) in
            instance.fields().iter().filter(|(name, _)| verb == "info" || name != "description")
        {
            reply.set(name, value.clone());
        }
        reply.set("endpoints", Node::list(line, endpoints, !announced));
        out.document(Kind::Reply(endpoint), INFO.command, reply);
    }
}
