//! JetStream in other shapes than JSZ of today: streams, consumers and accounts from the JetStream API, the
//! `jetstream` block of VARZ and STATSZ, and JSZ of old servers. All become JSZ, so that the same tables hold them.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_bundle::pasted::{Kind, Node, Value};

use super::fields::{account_id, items, stream_name};
use super::merge::{object_at, value_at};
use super::piece::Piece;

/// Stands for an account or a stream that no document names.
const UNKNOWN: &str = "(unknown)";

/// Fields that JSZ has at its top, and VARZ under `jetstream.stats`.
const STATS: [&str; 7] =
    ["memory", "storage", "reserved_memory", "reserved_storage", "accounts", "ha_assets", "api"];

/// Totals of JSZ, and their names from 2.2 to 2.6, which omit them at zero.
const TOTALS: [(&str, &str); 4] = [
    ("streams", "total_streams"),
    ("consumers", "total_consumers"),
    ("messages", "total_messages"),
    ("bytes", "total_message_bytes"),
];

/// What all documents of a system say about accounts. The JetStream API never names the account of a stream.
pub(super) struct Known<'a> {
    /// The accounts that have a stream of each name.
    of_streams: BTreeMap<&'a str, BTreeSet<&'a str>>,
    /// The accounts that `nats account info` describes: those of the user who made the other outputs.
    own: BTreeSet<&'a str>,
}

impl<'a> Known<'a> {
    pub(super) fn of(pieces: &'a [Piece]) -> Self {
        let mut known = Self { of_streams: BTreeMap::new(), own: BTreeSet::new() };
        for piece in pieces {
            for (account, streams) in piece.facts.accounts.iter().filter(|(id, _)| !id.is_empty()) {
                known
                    .own
                    .extend((piece.document.kind == Kind::Account).then_some(account.as_str()));
                for stream in streams {
                    known.of_streams.entry(stream).or_default().insert(account);
                }
            }
        }
        known
    }

    fn account(&self, stream: Option<&str>) -> &'a str {
        let only = |all: &BTreeSet<&'a str>| all.first().filter(|_| all.len() == 1).copied();
        let listed = stream.and_then(|stream| self.of_streams.get(stream));
        listed.and_then(only).or_else(|| only(&self.own)).unwrap_or(UNKNOWN)
    }

    /// A stream or a consumer as an item of `stream_detail`, with the id of its account.
    pub(super) fn stream(&self, kind: &Kind, mut asset: Node) -> (&'a str, Node) {
        let name = value_at(&asset, stream_name(&asset).unwrap_or(UNKNOWN));
        asset.set(
            "name",
            Node {
                line: asset
                    .get("name")
                    .or(asset.get("config.name"))
                    .map_or(name.line, |it| it.line),
                ..name
            },
        );
        if *kind == Kind::Consumer {
            let mut stream = object_at(&asset);
            stream.set("name", value_at(&asset, asset.text("stream_name").unwrap_or(UNKNOWN)));
            stream.set("consumer_detail", list_of(vec![asset]));
            asset = stream;
        } else {
            complete_mirror(&mut asset);
        }
        (self.account(asset.text("name")), asset)
    }

    /// An account as a reply to JSZ.
    pub(super) fn with_account(&self, mut account: Node) -> Node {
        account.take("server");
        account.set("id", value_at(&account, account_id(&account).unwrap_or(self.account(None))));
        let mut jsz = object_at(&account);
        jsz.set("account_details", list_of(vec![account]));
        jsz
    }
}

/// Concludes from the state of a mirror or of sources what the missing configuration says. No stream has both.
fn complete_mirror(stream: &mut Node) {
    if !stream.is_open() || stream.get("config.mirror").is_some() {
        return;
    }
    let none = items(stream, "sources").first().map(|source| value_at(source, ""));
    if let Some(name) = stream.get("mirror.name").cloned().or(none) {
        stream.set("config.mirror.name", name);
    }
}

/// A list that may have had more items, at the place of its first one.
fn list_of(items: Vec<Node>) -> Node {
    let (line, file) = items.first().map_or((0, 0), |first| (first.line, first.file));
    Node { file, ..Node::list(line, items, true) }
}

/// Streams as a reply to JSZ, by their accounts.
pub(super) fn with_streams(accounts: BTreeMap<&str, Vec<Node>>) -> Option<Node> {
    let account = |(id, streams): (&str, Vec<Node>)| {
        let mut account = object_at(streams.first()?);
        account.set("id", value_at(&account, id));
        account.set("stream_detail", list_of(streams));
        Some(account)
    };
    let accounts: Vec<Node> = accounts.into_iter().filter_map(account).collect();
    let mut jsz = object_at(accounts.first()?);
    jsz.set("account_details", list_of(accounts));
    Some(jsz)
}

/// What VARZ or STATSZ says of the meta group, as a reply to JSZ.
pub(super) fn jsz_of(server: &Node) -> Option<Node> {
    let (jetstream, meta) = (server.get("jetstream")?, server.get("jetstream.meta")?);
    let mut jsz = object_at(jetstream);
    jsz.set("meta_cluster", Some(meta).filter(|meta| !meta.fields().is_empty())?.clone());
    copy(jetstream, "config", &mut jsz, "config");
    copy(server, "now", &mut jsz, "now");
    for name in &STATS {
        copy(jetstream, &format!("stats.{name}"), &mut jsz, name);
    }
    Some(jsz)
}

/// What JSZ says of the usage and limits of its server, as a reply to STATSZ.
pub(super) fn statsz_of(jsz: &Node) -> Option<Node> {
    jsz.get("config.max_storage")?;
    let mut server = object_at(jsz);
    for (from, to) in [
        ("config", "jetstream.config"),
        ("limits", "jetstream.limits"),
        ("meta_cluster", "jetstream.meta"),
        ("now", "now"),
    ] {
        copy(jsz, from, &mut server, to);
    }
    for name in &STATS {
        copy(jsz, name, &mut server, &format!("jetstream.stats.{name}"));
    }
    Some(server)
}

fn copy(from: &Node, path: &str, into: &mut Node, to: &str) {
    if let Some(node) = from.get(path) {
        into.set(to, node.clone());
    }
}

/// Gives the totals of an old server their names of today, and each account of a fragment an id.
pub(super) fn modernise(jsz: &mut Node, known: &Known<'_>) {
    for (name, old) in TOTALS {
        let zero = (!jsz.is_open()).then(|| value_at(jsz, 0_u64));
        if let Some(total) = jsz.take(old).or(zero).filter(|_| jsz.get(name).is_none()) {
            jsz.set(name, total);
        }
    }
    if let Some(Value::List { items, .. }) =
        jsz.get_mut("account_details").map(|list| &mut list.value)
    {
        for account in items.iter_mut().filter(|account| account_id(account).is_none()) {
            account.set("id", value_at(account, known.account(None)));
        }
    }
}
