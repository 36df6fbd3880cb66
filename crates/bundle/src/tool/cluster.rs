//! The Raft group of a stream or consumer, as info blocks and reports show it.

use super::field::{Field, at, push, put, set_open, with};
use super::layout::{Block, Section};
use super::lines::captures;
use super::names;
use super::note::without_note;
use super::output::unnamed;
use super::value::{self, nanoseconds, whole};
use crate::reading::{Node, Value};

const TITLE: &str = "Cluster Information";

pub(super) const NAME: Field =
    with("Name", |node, text, line| at("", "cluster.name", value::text).apply(node, text, line));
pub(super) const LEADER: Field = with("Leader", leader);
pub(super) const REPLICA: Field = with("Replica", replica).repeated().telling();

/// The section, with the label that the command has for the Raft group among its fields.
pub(super) const fn section(fields: &'static [Field]) -> Section {
    Section { titles: &[TITLE], fields }
}

/// Shows the peers that a stream is moving to, under labels that other sections have too.
pub(super) const MIGRATION: Section =
    Section { titles: &["Cluster Migration Status"], fields: &[] };

fn leader(node: &mut Node, text: &str, line: u32) -> Option<()> {
    let (name, since) = match captures("{} ({})", text).as_deref() {
        Some(&[name, since]) => (name, value::ago(since)),
        _ if text.starts_with('(') && value::ago(text.trim_matches(['(', ')'])).is_some() => {
            ("", None)
        }
        _ => (text, None),
    };
    if !name.is_empty() {
        let is_name = names::is_name(name) && (!name.contains(' ') || names::is_blanked(name));
        put(node, "cluster.leader", line, is_name.then_some(name)?);
    } else if let Some(cluster) = node.get_mut("cluster") {
        // The evidence for a missing leader is this line.
        cluster.line = line;
    } else {
        node.set("cluster", Node::object(line, false));
    }
    if let Some(since) = since {
        put(node, "cluster.leader_since", line, since);
    }
    Some(())
}

/// One of the parts of a replica after its name, and its path.
fn replica_part(part: &str) -> Option<(&'static str, Value)> {
    Some(match part {
        "current" | "outdated" => ("current", (part == "current").into()),
        "OFFLINE" => ("offline", true.into()),
        "not seen" => ("active", 0_u64.into()),
        "(pending)" => ("pending", true.into()),
        // Zero would mean that it was never seen.
        _ if part.starts_with("seen ") => {
            ("active", nanoseconds(captures("seen {} ago", part)?[0])?.max(1).into())
        }
        _ => ("lag", whole(captures("{} operation{} behind", part)?[0])?.into()),
    })
}

/// What can be read of `n2, outdated, OFFLINE, seen 9h12m5s ago, 48,210 operations behind`, and whether that is all.
fn peer(text: &str, line: u32) -> Option<(Node, bool)> {
    let mut parts = text.trim_end_matches(',').split(", ");
    let mut peer = Node::object(line, false);
    put(&mut peer, "name", line, parts.next().filter(|name| names::is_name(name))?);
    let mut is_whole = !text.ends_with(',');
    for part in parts {
        match replica_part(part) {
            Some((path, value)) => put(&mut peer, path, line, value),
            None => is_whole = false,
        }
    }
    peer.get("current")?;
    is_whole &= peer.get("active").is_some();
    for path in ["offline", "active", "lag"] {
        if !is_whole && peer.get(path).is_none() {
            put(&mut peer, path, line, Value::Unknown);
        }
    }
    Some((peer, is_whole))
}

fn replica(node: &mut Node, text: &str, line: u32) -> Option<()> {
    let (peer, is_whole) = peer(text, line)?;
    push(node, "cluster.replicas", peer);
    is_whole.then_some(())
}

/// The value of a replica that was wrapped, at a space or within a word, if `rest` is its second line.
pub(super) fn unwrapped(value: &str, rest: &str) -> Option<String> {
    let mut joined = ["", " "].into_iter().map(|space| [value, space, rest].concat());
    joined.find(|text| peer(text, 0).is_some_and(|(_, is_whole)| is_whole))
}

/// Tells members with blanked names apart.
fn number_members(cluster: &mut Node) {
    let peers = cluster.get("replicas").map_or(&[][..], Node::items);
    let mut all: Vec<String> =
        peers.iter().map(|peer| peer.text("name").unwrap_or_default().to_owned()).collect();
    // A follower that answers lists the leader among the replicas.
    let leader = cluster.text("leader").filter(|leader| {
        names::is_blanked(leader) || all.iter().filter(|name| name == leader).count() != 1
    });
    let has_leader = leader.is_some();
    all.splice(..0, leader.map(str::to_owned));
    names::number(&mut all);
    let mut all = all.into_iter().map(Value::Text);
    let mut rename = |node: Option<&mut Node>| {
        if let Some((node, name)) = node.and_then(|node| Some((node, all.next()?))) {
            node.value = name;
        }
    };
    rename(cluster.get_mut("leader").filter(|_| has_leader));
    if let Some(Node { value: Value::List { items, .. }, .. }) = cluster.get_mut("replicas") {
        for peer in items {
            rename(peer.get_mut("name"));
        }
    }
}

/// Completes `cluster`. `shows_lag` says whether the command would have printed `OFFLINE` and a lag.
pub(super) fn finish(block: &Block, node: &mut Node, shows_lag: bool) {
    let Some(line) = node.get("cluster").map(|cluster| cluster.line) else { return };
    let leader_row = block.section(TITLE).find(|entry| entry.name == "Leader");
    if node.get("cluster.leader").is_none() && leader_row.is_none_or(|entry| entry.line != line) {
        put(node, "cluster.leader", line, Value::Unknown);
    }
    // It is closed so that a leader that is left out means that there is none.
    set_open(node, "cluster", false);
    for path in ["cluster.name", "cluster.raft_group", "cluster.leader_since"] {
        if node.get(path).is_none() {
            put(node, path, line, Value::Unknown);
        }
    }
    node.get_mut("cluster").into_iter().for_each(number_members);
    let printed = block.section(TITLE).filter(|entry| entry.name == "Replica").count();
    let read = node.get("cluster.replicas").map_or(0, |replicas| replicas.items().len());
    if read < printed || !block.is_intact(TITLE) {
        if read == 0 {
            node.set("cluster.replicas", Node::list(line, Vec::new(), true));
        }
        set_open(node, "cluster.replicas", true);
    } else {
        set_open(node, "cluster.replicas", false);
    }
    if let Some(Node { value: Value::List { items, .. }, .. }) = node.get_mut("cluster.replicas") {
        for peer in items.iter_mut().filter(|_| !shows_lag) {
            for path in ["offline", "lag"] {
                if peer.get(path).is_none() {
                    put(peer, path, peer.line, Value::Unknown);
                }
            }
        }
    }
    if let Some(entry) = block.entry(MIGRATION.titles[0]) {
        node.set("cluster.desired", Node::object(entry.line, true));
    }
}

/// Whether a block is nothing but this section, which streams and consumers print alike.
pub(super) fn is_all(block: &Block) -> bool {
    block.names.is_empty() && block.section(TITLE).count() == block.entries.len()
}

/// Stands for the name of a stream or consumer whose heading is missing.
pub(crate) fn placeholder(node: &Node) -> String {
    node.text("cluster.raft_group")
        .map_or_else(|| unnamed(node.line), |group| format!("(unnamed, group {group})"))
}

/// The cell `n1*, n2, n3!` of a report: `*` marks the leader, and `!` a replica that is offline or not current.
pub(super) fn members(node: &mut Node, text: &str, line: u32) -> Option<()> {
    let mut cluster = Node::object(line, false);
    for path in ["name", "raft_group", "leader_since"] {
        put(&mut cluster, path, line, Value::Unknown);
    }
    let members: Vec<&str> = without_note(text).split(',').map(str::trim).collect();
    for (name, marks) in names::unmarked(&members) {
        let name = names::is_name(name).then_some(name)?;
        if marks.ends_with('*') {
            put(&mut cluster, "leader", line, name);
            continue;
        }
        let is_current = !marks.ends_with('!');
        let mut peer = Node::object(line, true);
        put(&mut peer, "name", line, name);
        put(&mut peer, "current", line, is_current);
        put(&mut peer, "offline", line, is_current.then_some(false));
        put(&mut peer, "active", line, Value::Unknown);
        put(&mut peer, "lag", line, Value::Unknown);
        push(&mut cluster, "replicas", peer);
    }
    number_members(&mut cluster);
    node.set("cluster", cluster);
    Some(())
}
