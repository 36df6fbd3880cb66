//! `nats server info`.

use nats_hindsight_snapshot::Endpoint;

use super::field::{Field, at, forms, known, push, put, set_open, with, words};
use super::layout::{Block, Layout, Section};
use super::output::{Output, unnamed};
use super::prompt;
use super::value::{
    ago, count, count_limit, decimal, duration, flag, is_unlimited, size, size_limit, text,
    version, word,
};
use crate::reading::{Kind, Node, Value};

pub(super) const LAYOUT: Layout = Layout {
    command: "nats server info",
    headings: &["Server information for {} ({})", "Server information for {}"],
    arguments: (prompt::SERVER, 1),
    sections: &[
        Section { titles: &["Process Details"], fields: PROCESS },
        Section { titles: &["Connection Details"], fields: CONNECTION },
        Section { titles: &["JetStream"], fields: JETSTREAM },
        Section { titles: &["Limits"], fields: LIMITS },
        Section { titles: &["Statistics"], fields: STATISTICS },
        Section {
            titles: &["Cluster"],
            fields: &[
                with("Name", |node, name, line| {
                    at("", "data.cluster.name", text).apply(node, name, line)
                }),
                words("Tags", "data.tags"),
                known("Host"),
                known("URLs").continued(),
            ],
        },
        Section {
            titles: &["Super Cluster"],
            fields: &[
                at("Name", "data.gateway.name", text),
                known("Host"),
                with("Clusters", gateway).continued(),
            ],
        },
    ],
    read,
};

const PROCESS: &[Field] = &[
    at("Version", "data.version", version).required(),
    at("Git Commit", "data.git_commit", text),
    at("Go Version", "data.go", text),
    known("Start Time"),
    known("Configuration Load Time|Config Load Time"),
    at("Configuration Digest", "data.config_digest", word),
    at("Uptime", "data.start", ago),
];

const CONNECTION: &[Field] = &[
    at("Auth Required", "data.auth_required", flag).required(),
    at("TLS Required", "data.tls_required", flag),
    with("Host", host),
    known("Client URLs").continued(),
    known("WebSocket URLs").continued(),
];

const JETSTREAM: &[Field] = &[
    at("Domain", "data.jetstream.config.domain", text),
    at("API Support Level", "data.jetstream.stats.api.level", count),
    at("Storage Directory", "data.jetstream.config.store_dir", text),
    at("Active Accounts|Active Acconts", "data.jetstream.stats.accounts", count),
    at("Memory In Use", "data.jetstream.stats.memory", size),
    at("File In Use", "data.jetstream.stats.storage", size).telling(),
    at("API Requests", "data.jetstream.stats.api.total", count),
    at("API Errors", "data.jetstream.stats.api.errors", count),
    at("Maximum Memory Storage|Max Memory", "data.jetstream.config.max_memory", size_limit),
    at("Maximum File Storage|Max File", "data.jetstream.config.max_storage", size_limit),
    at("Maximum HA Assets", "data.jetstream.limits.max_ha_assets", |limit| {
        if is_unlimited(limit) { Some(0_u64.into()) } else { count(limit) }
    }),
    known("Strict API Parsing"),
];

const LIMITS: &[Field] = &[
    at("Maximum Connections|Max Conn", "data.max_connections", count_limit).required(),
    at("Maximum Subscriptions|Max Subs", "data.max_subscriptions", count_limit),
    at("Maximum Payload|Max Payload", "data.max_payload", size),
    at("Write Deadline", "data.write_deadline", duration),
];

const STATISTICS: &[Field] = &[
    forms("CPU Cores", &[("{} {}%", &[("data.cores", count), ("data.cpu", decimal)])]),
    at("GOMAXPROCS", "data.gomaxprocs", count),
    at("Memory", "data.mem", size),
    at("GOMEMLIMIT", "data.gomemlimit", size),
    at("Connections", "data.connections", count),
    at("Subscriptions", "data.subscriptions", count),
    forms(
        "Messages|Msgs",
        &[("{} in {} out", &[("data.in_msgs", count), ("data.out_msgs", count)])],
    ),
    forms("Bytes", &[("{} in {} out", &[("data.in_bytes", size), ("data.out_bytes", size)])]),
    at("Slow Consumers", "data.slow_consumers", count).required().last().telling(),
];

/// `0.0.0.0:4222`, or `0.0.0.0:4222 (10.0.0.1)`.
fn host(node: &mut Node, text: &str, line: u32) -> Option<()> {
    let (host, port) = text.split(' ').next()?.rsplit_once(':')?;
    put(node, "data.port", line, count(port)?);
    put(node, "data.host", line, host);
    Some(())
}

fn gateway(node: &mut Node, name: &str, line: u32) -> Option<()> {
    let mut gateway = Node::object(line, true);
    put(&mut gateway, "name", line, word(name)?);
    push(node, "data.gateway.gateways", gateway);
    Some(())
}

fn read(block: &Block, out: &mut Output) {
    let (mut reply, is_complete) = block.open_document(out);
    let line = block.line;
    let name = block.name(0).map_or_else(|| unnamed(line), str::to_owned);
    put(&mut reply, "data.server_name", line, name.as_str());
    // A server without a name is called by its ID.
    let is_id = |name: &&str| name.len() == 56 && name.starts_with('N');
    if let Some(id) = block.name(1).or(block.name(0).filter(is_id)) {
        put(&mut reply, "data.server_id", line, id);
    }
    put(&mut reply, "data.now", line, Value::Ago(0));
    if reply.get("data.jetstream").is_some() {
        put(&mut reply, "server.jetstream", line, true);
        if reply.get("data.jetstream.config").is_none() {
            reply.set("data.jetstream.config", Node::object(line, true));
        }
    } else if is_complete {
        put(&mut reply, "server.jetstream", line, false);
        reply.set("data.jetstream", Node::object(line, false));
    }
    set_open(&mut reply, "data.gateway.gateways", true);
    for (to, from) in [
        ("server.id", "data.server_id"),
        ("server.name", "data.server_name"),
        ("server.cluster", "data.cluster.name"),
        ("server.ver", "data.version"),
        ("server.domain", "data.jetstream.config.domain"),
    ] {
        if let Some(value) = reply.get(from).cloned() {
            reply.set(to, value);
        }
    }
    out.document(Kind::Reply(Endpoint::VARZ), LAYOUT.command, reply);
}
