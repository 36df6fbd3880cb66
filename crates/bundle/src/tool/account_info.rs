//! `nats account info`.

use super::field::{at, forms, known, put};
use super::layout::{Block, Entry, Layout, Section};
use super::lines::captures;
use super::output::{Output, quoted, unnamed};
use super::value::{is_unlimited, size, text, version, whole, word};
use crate::reading::{Kind, Node, RemarkKind, Value};

const USAGE: &str = "JetStream Account Information";
const OF_DOMAIN: &str = "JetStream Account Information for domain {}";

/// The share of a limit from which on reservations are trouble.
const FULLY_RESERVED: f64 = 0.95;

pub(super) const LAYOUT: Layout = Layout {
    command: "nats account info",
    headings: &["Account Information", "Connection Information"],
    arguments: ("account|a", 0),
    sections: &[
        Section {
            titles: &[],
            fields: &[
                known("User"),
                forms(
                    "Account",
                    &[("{} ({})", &[("name", text), ("id", word)]), ("{}", &[("id", word)])],
                ),
                known("Client ID"),
                known("Headers Supported").telling(),
                at("Connected Cluster", "server.cluster", text),
                at("Connected Server ID", "server.id", word).telling(),
                at("Connected Server Version", "server.ver", version),
                at("Connected Server Name", "server.name", text),
                known("TLS Connection|TLS Verified").last(),
            ],
        },
        Section {
            titles: &["Connection Permissions"],
            fields: &[known("Publish|Subscribe").repeated(), known("Allow|Deny").continued()],
        },
        // Each tier repeats the labels of the totals, with a limit after the value.
        Section {
            titles: &[
                USAGE,
                OF_DOMAIN,
                "Account Usage",
                "Account Limits",
                "Configuration Requirements",
                "Stream Resource Usage Limits",
            ],
            fields: &[
                at("Domain", "server.domain", text),
                known("Tier").repeated(),
                known("Storage").repeated().telling(),
                known("Memory").repeated().telling(),
                known("Streams").repeated(),
                known("Consumers").repeated(),
                known("Max Message Payload").telling(),
                known("Stream Requires Max Bytes Set").repeated().telling(),
                known("Memory Per Stream|Storage Per Stream").repeated().telling(),
                known("Max Consumers").last(),
            ],
        },
    ],
    read,
};

/// A line `2 of 3`, or `2.0 MiB of 4.0 MiB (1.0 MiB reserved)`.
struct Usage<'a> {
    tier: &'a str,
    line: u32,
    used: &'a str,
    limit: &'a str,
    reserved: Option<&'a str>,
}

/// The entries with a label, each with its tier.
fn by_tier<'a>(block: &'a Block, label: &'a str) -> impl Iterator<Item = (&'a str, &'a Entry)> {
    let mut tier = "Default";
    block.section(USAGE).filter_map(move |entry| {
        if entry.name == "Tier" {
            tier = entry.value.trim_end_matches(':');
        }
        (entry.name == label).then_some((tier, entry))
    })
}

fn usages<'a>(block: &'a Block, label: &'a str) -> impl Iterator<Item = Usage<'a>> {
    by_tier(block, label).filter_map(|(tier, entry)| {
        let (used, limit) = entry.value.split(" (").next()?.split_once(" of ")?;
        let reserved = captures("{} ({} reserved)", &entry.value).map(|parts| parts[1]);
        Some(Usage { tier, line: entry.line, used, limit, reserved })
    })
}

fn printed(value: Value) -> f64 {
    match value {
        Value::Rounded(rounded) => rounded.printed as f64,
        Value::Number(number) => number.as_f64().unwrap_or_default(),
        _ => 0.0,
    }
}

/// Sets the usage and the limit of storage or memory, from the tier that is closest to its limit.
fn resource(block: &Block, node: &mut Node, label: &str, account: &str, out: &mut Output) {
    let path = label.to_ascii_lowercase();
    let mut tiers = Vec::new();
    for usage in usages(block, label) {
        let limit =
            if is_unlimited(usage.limit) { Some(u64::MAX.into()) } else { size(usage.limit) };
        if let Some((used, limit)) = size(usage.used).zip(limit) {
            tiers.push((
                printed(used.clone()) / printed(limit.clone()).max(1.0),
                usage,
                used,
                limit,
            ));
        } else {
            let text = format!(
                "The {path} limit of account {account} cannot be read. Send the output unchanged."
            );
            out.remark(RemarkKind::Partial, usage.line, text);
        }
    }
    let several = tiers.len() > 1;
    if let Some((share, usage, used, limit)) = tiers.into_iter().max_by(|a, b| a.0.total_cmp(&b.0))
    {
        put(node, &path, usage.line, used);
        put(node, &format!("reserved_{path}"), usage.line, limit);
        if several && share > 0.0 {
            let text = format!(
                "Account {account} has several tiers; its {path} is judged by tier {}, which is closest to its limit.",
                quoted(usage.tier)
            );
            out.remark(RemarkKind::Note, usage.line, text);
        }
    } else if let Some((line, used)) =
        by_tier(block, label).find_map(|(_, e)| Some((e.line, size(&e.value)?)))
    {
        put(node, &path, line, used);
    }
}

fn in_tier(tier: &str) -> String {
    if tier == "Default" { String::new() } else { format!(" in tier {}", quoted(tier)) }
}

/// Says which limits are taken up by reservations. JSZ has no field for these, so no check can judge them.
fn remark_on_reservations(block: &Block, account: &str, out: &mut Output) {
    // Some servers report -1 as the reservation.
    let bytes = |text: &str| size(text).filter(|_| !is_unlimited(text)).map(printed);
    for (label, what) in [("Storage", "file storage"), ("Memory", "memory storage")] {
        for Usage { tier, line, limit, reserved, .. } in usages(block, label) {
            if let Some(reserved) = reserved
                && let Some((taken, most)) = bytes(reserved).zip(bytes(limit))
                && most > 0.0
                && taken >= most * FULLY_RESERVED
            {
                let text = format!(
                    "The streams of account {account} reserve {reserved} of its {limit} of {what}{}, so a new stream \
                     or a higher `max_bytes` is likely to be refused. Raise the limit of the account, or lower \
                     `max_bytes` of its streams.",
                    in_tier(tier)
                );
                out.remark(RemarkKind::Trouble, line, text);
            }
        }
    }
}

/// Says which limits on the number of streams and consumers are reached.
fn remark_on_counts(block: &Block, account: &str, out: &mut Output) {
    let mut reached = |line, tier: &str, has: String, setting: &str| {
        let tier = in_tier(tier);
        let text =
            format!("Account {account} has {has}{tier}, so it has reached its limit `{setting}`.");
        out.remark(RemarkKind::Trouble, line, text);
    };
    for (label, setting) in [("Streams", "max_streams"), ("Consumers", "max_consumers")] {
        for usage in usages(block, label) {
            if let Some((used, limit)) = whole(usage.used).zip(whole(usage.limit))
                && limit > 0
                && used >= limit
            {
                reached(
                    usage.line,
                    usage.tier,
                    format!("{used} of {limit} {}", label.to_lowercase()),
                    setting,
                );
            }
        }
    }
    // Later releases print only a limit per stream. The totals prove that it is reached if every stream is at it.
    let total = |label| by_tier(block, label).find_map(|(_, entry)| whole(&entry.value));
    let mut limits = by_tier(block, "Consumers").filter(|(_, entry)| whole(&entry.value).is_none());
    if let Some((tier, entry)) = limits.next().filter(|_| limits.next().is_none())
        && let Some(limit) =
            captures("Maximum {} per stream", &entry.value).and_then(|parts| whole(parts[0]))
        && let Some((streams, consumers)) = total("Streams").zip(total("Consumers"))
        && (1..=consumers).contains(&streams.saturating_mul(limit))
    {
        reached(
            entry.line,
            tier,
            format!("{limit} consumers on each of its streams"),
            "max_consumers",
        );
    }
}

/// What stays the same when several servers are asked about one account: all but the bytes in use.
fn fingerprint(block: &Block) -> Vec<String> {
    let stable = |entry: &Entry| match entry.name {
        "Storage" | "Memory" => entry.value.split_once(" of ").unwrap_or_default().1.to_owned(),
        _ => entry.value.clone(),
    };
    block.section(USAGE).map(stable).collect()
}

fn read(block: &Block, out: &mut Output) {
    let (mut node, is_complete) = block.open_document(out);
    if node.get("id").is_none() {
        let first = *out.unnamed_accounts.entry(fingerprint(block)).or_insert(block.line);
        put(&mut node, "id", block.line, unnamed(first).as_str());
    }
    if let Some(id) = node.get("id").filter(|_| node.text("name").is_none()).cloned() {
        node.set("name", id);
    }
    if let Some(title) = block.entry(OF_DOMAIN) {
        put(&mut node, "server.domain", title.line, title.value.as_str());
    }
    if node.text("server.name").or(node.text("server.id")).is_none() {
        node.take("server");
    }
    let account = quoted(node.text("name").unwrap_or_default());
    resource(block, &mut node, "Storage", &account, out);
    resource(block, &mut node, "Memory", &account, out);
    remark_on_counts(block, &account, out);
    remark_on_reservations(block, &account, out);
    if node.get("storage").or(node.get("memory")).is_none() {
        let text = "This output of `nats account info` shows the connection, but no JetStream usage. \
                    `nats server report jetstream` shows the state of JetStream, with a user of the system account.";
        return out.remark(RemarkKind::Note, block.line, text.to_owned());
    }
    if is_complete && node.get("reserved_storage").is_none() {
        let text = format!(
            "The output of `nats account info` for {account} lacks the limits. Send the whole output."
        );
        out.remark(RemarkKind::Partial, block.line, text);
    }
    out.document(Kind::Account, LAYOUT.command, node);
}
