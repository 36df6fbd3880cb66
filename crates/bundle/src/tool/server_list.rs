//! `nats server list`.

use nats_hindsight_snapshot::Endpoint;

use super::field::{Field, at, put, with};
use super::lines::Lines;
use super::output::Output;
use super::prompt::Recent;
use super::table::{Report, Table};
use super::value::{ago, count, decimal, flag, leading_count, size, text, version, word};
use crate::reading::{Kind, Node, Value};

const COMMAND: &str = "nats server list";

pub(super) const REPORT: Report =
    Report { command: COMMAND, columns: &["Name", "Version", "Conns"], read };

/// Follows the servers, and only adds them up.
const CLUSTERS: Report =
    Report { command: COMMAND, columns: &["Cluster", "Node Count"], read: |_, _, _, _| {} };

const SERVER: &[Field] = &[
    at("ID", "server.id", word),
    at("Cluster", "server.cluster", text),
    at("Version", "server.ver", version),
    with("JS", jetstream),
    at("Conns", "statsz.connections", count),
    at("Subs", "statsz.subscriptions", count),
    at("Mem", "statsz.mem", size),
    at("CPU %|CPU", "statsz.cpu", decimal),
    at("Cores", "statsz.cores", count),
    at("Slow", "statsz.slow_consumers", leading_count),
    at("Uptime", "statsz.start", ago),
];

/// `yes`, `no`, or the JetStream domain.
fn jetstream(node: &mut Node, text: &str, line: u32) -> Option<()> {
    let (enabled, domain) = match flag(text) {
        Some(enabled) => (enabled, "".into()),
        None => (true.into(), word(text)?),
    };
    put(node, "server.jetstream", line, enabled);
    put(node, "server.domain", line, domain);
    Some(())
}

fn read(table: &Table<'_>, lines: &mut Lines<'_>, _: &Recent<'_>, out: &mut Output) {
    for (row, name) in table.rows_with("Name") {
        // Some releases put a number of clusters or servers below the names.
        if table.cell(row, "Version").is_some_and(|version| matches!(version, "" | "X")) {
            continue;
        }
        let mut reply = table.document(row, SERVER, COMMAND, out);
        put(&mut reply, "server.name", row.line, name);
        put(&mut reply, "server.time", row.line, Value::Ago(0));
        if reply.get("statsz").is_none() {
            reply.set("statsz", Node::object(row.line, true));
        }
        out.document(Kind::Reply(Endpoint::STATSZ), COMMAND, reply);
    }
    CLUSTERS.take(lines, out);
}
