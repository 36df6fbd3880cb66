//! Recognises a part of a reply by its distinctive keys, and puts it into the open reply that it belongs to.

use nats_hindsight_snapshot::Endpoint;

use super::{Context, Outcome, note, reply};
use crate::pasted::found::Found;
use crate::pasted::json::{Fields, View};
use crate::reading::{Body, Document, Kind, Node, RemarkKind, Value};

/// Most servers whose connections are sorted into one reply each.
const MAX_SERVERS: usize = 128;

/// Keys of `/varz` that a configuration does not have.
const VARZ: [&str; 18] = [
    "server_id",
    "git_commit",
    "go",
    "proto",
    "mem",
    "cores",
    "gomaxprocs",
    "total_connections",
    "slow_consumers",
    "remotes",
    "http_req_stats",
    "config_load_time",
    "config_digest",
    "slow_consumer_stats",
    "stale_connections",
    "stalled_clients",
    "stale_connection_stats",
    "http_host",
];

/// Keys that hardly any other program uses.
pub(in crate::pasted) const TELLING: [&str; 22] = [
    "server_id",
    "slow_consumers",
    "slow_consumer_stats",
    "http_req_stats",
    "config_load_time",
    "in_msgs",
    "meta_cluster",
    "ha_assets",
    "reserved_storage",
    "raft_group",
    "stream_detail",
    "consumer_detail",
    "account_details",
    "first_seq",
    "last_seq",
    "consumer_count",
    "ack_floor",
    "num_ack_pending",
    "num_redelivered",
    "num_pending",
    "consumer_seq",
    "statsz",
];

pub(super) fn looks_like_nats(fields: &Fields<'_>) -> bool {
    let has_id = fields.text("server_id").is_some_and(|id| id.len() == 56 && id.starts_with('N'));
    has_id
        || fields.count(&TELLING) > usize::from(fields.has(&["server_id"]))
        || fields.has(&["server_id", "now"])
        || fields.has(&["server_id", "server_name"])
        || fields.inner("server").has(&["name", "host", "id"])
        || fields.inner("state").has(&["first_seq"])
        || fields.inner("cluster").has_any(&["raft_group", "leader"])
        || fields.has(&["leader", "replicas"])
}

/// The endpoint of a reply of which only some keys are there.
pub(super) fn endpoint(fields: &Fields<'_>, is_headless: bool) -> Option<Endpoint> {
    let usage = ["memory", "storage", "reserved_memory", "reserved_storage", "ha_assets"];
    let jetstream = fields.inner("jetstream");
    Some(
        if fields.has_any(&["active_accounts", "active_servers"])
            && fields.has_any(&["sent", "cores", "jetstream"])
        {
            Endpoint::STATSZ
        } else if fields.has_any(&["meta_cluster", "account_details"])
        || (fields.has_any(&["server_id", "storage", "memory"]) && fields.inner("config").has_any(&["max_storage", "max_memory"]))
        // The end of an item of `account_details` has these keys too.
        || (fields.count(&usage) >= 3 && !fields.has_any(&["name", "stream_detail"]) && (!is_headless || fields.has(&["server_id"])))
        {
            Endpoint::JSZ
        } else if fields.first_of("connections").has(&["cid"])
            || fields.has(&["server_id", "num_connections"])
        {
            reply::connections(fields)
        } else if fields.first_of("routes").has(&["remote_id"])
            || fields.has(&["server_id", "num_routes"])
        {
            Endpoint::ROUTEZ
        } else if fields.has_any(&["outbound_gateways", "inbound_gateways"]) {
            Endpoint::GATEWAYZ
        } else if fields.first_of("leafs").has(&["account", "rtt"]) {
            Endpoint::LEAFZ
        } else if fields.has(&["server_id", "num_subscriptions"]) {
            Endpoint::SUBSZ
        } else if is_jetstream(&jetstream)
            || (fields.count(&VARZ) >= 2 && fields.count(&TELLING) >= 1 && !fields.has(&["acc"]))
            || fields.has(&["server_id", "server_name", "version"])
            || (fields.has(&["server_name"])
                && fields.has_any(&["slow_consumers", "in_msgs", "total_connections"]))
        {
            Endpoint::VARZ
        } else {
            return None;
        },
    )
}

/// Whether these are the fields of `jetstream` in `/varz`.
fn is_jetstream(fields: &Fields<'_>) -> bool {
    fields.inner("stats").has_any(&["reserved_storage", "ha_assets", "storage"])
        || fields.inner("meta").has_any(&["cluster_size", "leader"])
        || fields.inner("config").has(&["max_memory", "max_storage"])
}

/// The name of the field whose value an object is, or the end of whose value, given the key that follows it.
pub(in crate::pasted) fn field_of(fields: &Fields<'_>, next: &str) -> Option<&'static str> {
    if fields.has_any(&["server_id", "server"]) {
        None
    } else if fields.has(&["seq", "time"]) {
        Some("server")
    } else if fields.has(&["cluster_size"]) {
        Some(if next.starts_with("\"limits\"") { "meta" } else { "meta_cluster" })
    } else if fields.has(&["ha_assets"]) && !fields.has(&["name"]) {
        Some("stats")
    } else {
        is_jetstream(fields).then_some("jetstream")
    }
}

pub(super) fn read(
    view: View<'_>,
    fields: &Fields<'_>,
    context: Context,
    found: &mut Found,
) -> Option<Outcome> {
    if !context.is_expected {
        return None;
    }
    if fields.has(&["server_id", "max_payload"])
        && !view.is_open()
        && !fields.has_any(&["ping_interval", "now", "mem"])
        && fields.has(&["proto"])
    {
        let text = "This is the `INFO` that a server sends to clients. `/varz` on its monitoring port shows its state.";
        return Some(note(view, text, found));
    }
    let is_outermost = context.depth == 0;
    let is_whole_item = is_outermost && !context.is_headless;
    let (endpoint, place) = match endpoint(fields, context.is_headless) {
        Some(endpoint) => (endpoint, None),
        None if is_outermost && is_jetstream(fields) => (Endpoint::VARZ, Some("jetstream")),
        None if is_whole_item
            && fields.has(&["name", "cluster_size"])
            && fields.has_any(&["leader", "peer", "replicas", "pending"]) =>
        {
            (Endpoint::JSZ, Some("meta_cluster"))
        }
        None if fields.has(&["cid", "ip", "port"])
            && (is_whole_item || fields.has(&["server"])) =>
        {
            let endpoint =
                if fields.has(&["stop"]) { Endpoint::CONNZ_CLOSED } else { Endpoint::CONNZ };
            return Some(item(view.tree()?, endpoint, "connections", found));
        }
        None if is_whole_item && fields.has(&["account_name", "is_system"]) => {
            (Endpoint::ACCOUNTZ_DETAIL, Some("account_detail"))
        }
        None if is_whole_item && fields.has(&["rid", "remote_id"]) => {
            return Some(item(view.tree()?, Endpoint::ROUTEZ, "routes", found));
        }
        None => return None,
    };
    let mut tree = view.tree()?;
    if let Some(place) = place {
        let mut reply = Node::object(tree.line, true);
        reply.set(place, tree);
        tree = reply;
    }
    // The scanner has more to say about JSON that is damaged.
    Some(part(tree, reply_of(endpoint), !view.is_open(), found))
}

fn reply_of(endpoint: Endpoint) -> (Kind, &'static str) {
    let source = reply::source(&endpoint, false);
    (Kind::Reply(endpoint), source)
}

/// Adds a document of which only some fields are shown.
pub(super) fn part(
    mut tree: Node,
    (kind, source): (Kind, &'static str),
    with_remark: bool,
    found: &mut Found,
) -> Outcome {
    if let Value::Object { open, .. } = &mut tree.value {
        *open = true;
    }
    if with_remark {
        let text = format!(
            "This is only a part of `{source}`; the fields that are not shown are unknown."
        );
        found.remark(RemarkKind::Partial, tree.line, text);
    }
    found.document(Document::of_tree(kind, source, tree));
    Outcome::Read
}

/// Adds an item of a list to the open reply that holds the items before it, or to a new one. The connections of
/// `nats server report connections --json` name their server, and come in no order of servers.
fn item(mut node: Node, endpoint: Endpoint, list: &str, found: &mut Found) -> Outcome {
    let server = node.take("server");
    let id = server.as_ref().and_then(|server| server.text("id"));
    let kind = Kind::Reply(endpoint.clone());
    let recent =
        found.reading.documents.iter_mut().rev().take(if id.is_some() { MAX_SERVERS } else { 1 });
    for document in recent.filter(|document| document.kind == kind) {
        if let Body::Tree(reply) = &mut document.body
            && reply.text("server_id") == id
            && reply.get("now").is_none() == id.is_none()
            && let Some(Node { value: Value::List { items, open: true }, .. }) = reply.get_mut(list)
        {
            items.push(node);
            return Outcome::Read;
        }
    }
    let mut reply = Node::object(node.line, true);
    for (from, to) in [("id", "server_id"), ("name", "server_name"), ("time", "now")] {
        if let Some(value) = server.as_ref().and_then(|server| server.get(from)) {
            reply.set(to, value.clone());
        }
    }
    reply.set(list, Node::list(node.line, vec![node], true));
    part(reply, reply_of(endpoint), true, found)
}
