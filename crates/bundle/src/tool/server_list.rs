//! `nats server list`.

use std::collections::BTreeMap;

use nats_hindsight_snapshot::Endpoint;

use super::field::{Field, at, put, with};
use super::lines::Lines;
use super::output::{Output, quoted};
use super::prompt::{self, Recent};
use super::table::{Report, Table};
use super::value::{ago, count, decimal, flag, leading_count, size, text, version, whole, word};
use crate::reading::{Kind, Node, RemarkKind, Value};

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

fn read(table: &Table<'_>, lines: &mut Lines<'_>, recent: &Recent<'_>, out: &mut Output) {
    let mut clusters: BTreeMap<&str, Vec<Option<Routes>>> = BTreeMap::new();
    for (row, name) in table.rows_with("Name") {
        // Some releases put a number of clusters or servers below the names.
        if table.cell(row, "Version").is_some_and(|version| matches!(version, "" | "X")) {
            continue;
        }
        let cell = |name| table.cell(row, name).unwrap_or_default();
        clusters
            .entry(cell("Cluster"))
            .or_default()
            .push(Routes::of(cell("Routes"), cell("Version")));
        let mut reply = table.document(row, SERVER, COMMAND, out);
        put(&mut reply, "server.name", row.line, name);
        put(&mut reply, "server.time", row.line, Value::Ago(0));
        if reply.get("statsz").is_none() {
            reply.set("statsz", Node::object(row.line, true));
        }
        out.document(Kind::Reply(Endpoint::STATSZ), COMMAND, reply);
    }
    if table.is_whole() {
        remark_on_missing(&clusters, recent, table.line, out);
    }
    CLUSTERS.take(lines, out);
}

/// The routes of a server, and the peers that they lead to with the default settings.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Routes {
    peers: u64,
    count: u64,
}

impl Routes {
    fn of(count: &str, version: &str) -> Option<Self> {
        let mut parts = version.split('.').map(whole);
        // From 2.10 on, there is a pool of three routes and one for the system account.
        let per_peer = if (parts.next()??, parts.next()??) >= (2, 10) { 4 } else { 1 };
        let count = whole(count)?;
        count.is_multiple_of(per_peer).then_some(Self { peers: count / per_peer, count })
    }
}

/// Says if the routes, or the number in the command, count more servers than answered.
fn remark_on_missing(
    clusters: &BTreeMap<&str, Vec<Option<Routes>>>,
    recent: &Recent<'_>,
    line: u32,
    out: &mut Output,
) {
    const STEP: &str =
        "Run `nats server report jetstream` or `nats server request routes` to find out which.";
    let listed = clusters.values().map(Vec::len).sum::<usize>() as u64;
    let typed = recent.command();
    if let Some(expected) = typed.and_then(|it| whole(it.names(prompt::SERVER, 1)?.first()?)) {
        // The tool stops listening once it has that many replies.
        if expected <= listed {
            return;
        }
        let text = format!(
            "A server did not answer: `{COMMAND}` shows {listed} of {expected} expected servers. {STEP}"
        );
        return out.remark(RemarkKind::Trouble, line, text);
    }
    for (cluster, servers) in clusters.iter().filter(|(cluster, _)| !cluster.is_empty()) {
        let Some(Some(Routes { peers, count })) = servers.iter().min() else { continue };
        if *peers >= servers.len() as u64 {
            let text = format!(
                "Unconfirmed: a server of cluster {} is connected and did not answer, because `{COMMAND}` shows {} \
                 of the {} servers that {count} routes mean by default. {STEP}",
                quoted(cluster),
                servers.len(),
                peers.saturating_add(1)
            );
            out.remark(RemarkKind::Trouble, line, text);
        }
    }
}
