//! Recognises responses of the JetStream API, and streams, consumers and accounts wherever they stand.

use std::collections::BTreeSet;

use super::{Context, Outcome, account, add, error, fragment, note, shortened};
use crate::pasted::found::Found;
use crate::pasted::json::{self, Fields, View};
use crate::reading::{Kind, Node, RemarkKind};

/// Most names in a remark.
const MAX_NAMES: usize = 10;

const API: &str = "io.nats.jetstream.api.v1.";

/// The subjects of the requests, by the type of their response.
const SUBJECTS: [(&str, &str); 10] = [
    ("account_info_response", "$JS.API.INFO"),
    ("stream_info_response", "$JS.API.STREAM.INFO"),
    ("stream_create_response", "$JS.API.STREAM.CREATE"),
    ("stream_update_response", "$JS.API.STREAM.UPDATE"),
    ("stream_list_response", "$JS.API.STREAM.LIST"),
    ("stream_names_response", "$JS.API.STREAM.NAMES"),
    ("consumer_info_response", "$JS.API.CONSUMER.INFO"),
    ("consumer_create_response", "$JS.API.CONSUMER.CREATE"),
    ("consumer_list_response", "$JS.API.CONSUMER.LIST"),
    ("consumer_names_response", "$JS.API.CONSUMER.NAMES"),
];

/// The keys of the state of a consumer.
const PROGRESS: [&str; 5] =
    ["delivered", "ack_floor", "num_ack_pending", "num_pending", "num_redelivered"];

const STREAM_STATE: &str = "`nats stream info STREAM --json` shows the state of a stream.";
const CONSUMER_STATE: &str =
    "`nats consumer info STREAM CONSUMER --json` shows the state of a consumer.";

pub(super) fn read(
    view: View<'_>,
    fields: &Fields<'_>,
    context: Context,
    found: &mut Found,
) -> Option<Outcome> {
    let kind = fields.text("type");
    let response = kind.as_deref().and_then(|kind| kind.strip_prefix(API));
    let subject =
        SUBJECTS.iter().find(|(known, _)| Some(*known) == response).map(|(_, subject)| *subject);
    let is_error = fields.has(&["err_code", "description"]);
    if response.is_some() || is_error || fields.inner("error").has(&["err_code"]) {
        let who = subject
            .map_or_else(|| "The JetStream API".to_owned(), |subject| format!("`{subject}`"));
        if let Some(outcome) =
            error(if is_error { Some(view) } else { fields.get("error") }, &who, found)
        {
            return Some(outcome);
        }
    }
    if subject == Some("$JS.API.INFO") || account::is_info(fields) {
        return account::info(view, found);
    }
    if response.is_some() || fields.has(&["total", "offset", "limit"]) {
        for (key, listing, state) in [
            ("streams", "$JS.API.STREAM.LIST", STREAM_STATE),
            ("consumers", "$JS.API.CONSUMER.LIST", CONSUMER_STATE),
        ] {
            let is_listed = response.is_some() || asset(&fields.first_of(key)).is_some();
            if fields.has(&[key]) && is_listed {
                let source = subject.unwrap_or(listing);
                return Some(list(view, fields, (key, source, state), found));
            }
        }
    }
    if let Some((kind, source)) = asset(fields) {
        let source = subject.unwrap_or(source);
        // A selection of fields, such as `jq` makes, lacks what every server sends.
        let always = match kind {
            Kind::Stream => "state",
            Kind::Consumer => "num_pending",
            _ => "name",
        };
        if !view.is_open() && !fields.has(&[always]) {
            return Some(fragment::part(view.tree()?, (kind, source), true, found));
        }
        return Some(add(kind, source, view, found));
    }
    if kind.is_some_and(|kind| {
        ["io.nats.jetstream.", "io.nats.server."].iter().any(|prefix| kind.starts_with(prefix))
    }) {
        if let Some(response) = fields.text("response").and_then(|it| json::parse(&it, view.line()))
            && let Some(outcome) =
                error(response.get("error").map(View::Tree), "The JetStream API", found)
        {
            return Some(outcome);
        }
        let text = "This is a NATS advisory or API response that no check reads.";
        return Some(if view.is_open() { Outcome::Unusable } else { note(view, text, found) });
    }
    (context.depth == 0 && !context.is_headless).then_some(())?;
    unnamed(view, fields, found).or_else(|| configuration(view, fields, found))
}

/// Reads a selection that has the Raft group of a stream or consumer but not its name, as `jq .cluster` and
/// `jq '{cluster, state}'` make.
fn unnamed(view: View<'_>, fields: &Fields<'_>, found: &mut Found) -> Option<Outcome> {
    let is_group = |group: &Fields<'_>| {
        let name = group.text("raft_group");
        let has_peers = group.first_of("replicas").has(&["name", "current", "active"]);
        !group.has(&["cluster_size"])
            && group.has_any(&["leader", "replicas"])
            && name.map_or(has_peers, |name| name.starts_with("S-") || name.starts_with("C-"))
    };
    let is_bare = is_group(fields);
    if view.is_open() || !(is_bare || is_group(&fields.inner("cluster"))) {
        return None;
    }
    let mut tree = view.tree()?;
    if is_bare {
        let group = std::mem::replace(&mut tree, Node::object(view.line(), true));
        tree.set("cluster", group);
    }
    tree.set("name", Node::new(tree.line, crate::tool::placeholder(&tree).as_str()));
    let is_consumer = fields.has_any(&PROGRESS)
        || tree.text("cluster.raft_group").is_some_and(|group| group.starts_with("C-"));
    let shape =
        if is_consumer { (Kind::Consumer, "consumer info") } else { (Kind::Stream, "stream info") };
    Some(fragment::part(tree, shape, true, found))
}

/// The kind of a stream, a consumer or an account that has a name and something to judge.
fn asset(fields: &Fields<'_>) -> Option<(Kind, &'static str)> {
    if !fields.has_any(&["name", "config"]) {
        return None;
    }
    let (config, has_name) = (fields.inner("config"), fields.text("name").is_some());
    let is_named = has_name || config.text("name").is_some();
    let cluster = fields.inner("cluster");
    let group = cluster.text("raft_group").unwrap_or_default();
    let is_live = fields.has_any(&["created", "cluster"]);
    if fields.count(&PROGRESS) >= 2
        || (is_live && config.has(&["ack_policy"]))
        || group.starts_with("C-")
        || (fields.has(&["stream_name", "created"]) && has_name)
    {
        return (is_named || config.has(&["durable_name"]))
            .then_some((Kind::Consumer, "consumer info"));
    }
    if fields.inner("state").count(&[
        "messages",
        "bytes",
        "first_seq",
        "last_seq",
        "consumer_count",
    ]) >= 2
        || (is_live && config.has(&["retention"]))
        || group.starts_with("S-")
        || (has_name && cluster.has(&["leader", "replicas"]))
    {
        return is_named
            .then_some((Kind::Stream, if has_name { "stream_detail" } else { "stream info" }));
    }
    let is_account = fields.has(&["stream_detail"])
        || fields.has(&["id", "memory", "storage"])
            && fields.has_any(&["api", "reserved_storage", "reserved_memory"]);
    (has_name && is_account).then_some((Kind::Account, "account_details"))
}

/// Reads a page of streams, of consumers or of their names.
fn list(
    view: View<'_>,
    fields: &Fields<'_>,
    (key, source, state): (&str, &'static str, &str),
    found: &mut Found,
) -> Outcome {
    let (mut items, mut outcome) = (0, Outcome::Unusable);
    if let Some(list) = fields.get(key) {
        list.all_items(|item| {
            items += 1;
            if let Some((kind, _)) = asset(&item.fields()) {
                outcome = add(kind, source, item, found);
            }
            !found.is_full()
        });
    }
    let total = fields.get("total").and_then(View::count).unwrap_or(0);
    if outcome == Outcome::Read && total > items && !view.is_open() {
        let text = format!("This page of `{source}` has {items} of {total} {key}.");
        found.remark(RemarkKind::Partial, view.line(), text);
    }
    if let Some(names) = unavailable(fields) {
        let text = format!("`{source}` reports {key} as missing or offline: {names}.");
        found.remark(RemarkKind::Trouble, view.line(), text);
        return outcome.max(Outcome::Named);
    }
    if outcome == Outcome::Read || view.is_open() {
        return outcome;
    }
    let what = if items == 0 { "is empty" } else { "has only names" };
    note(view, &format!("The list of {key} {what}. {state}"), found)
}

/// The names that a list reports as missing or offline, for a sentence.
fn unavailable(fields: &Fields<'_>) -> Option<String> {
    let mut names: BTreeSet<_> =
        fields.inner("offline").0.into_iter().map(|(name, _)| name).collect();
    if let Some(missing) = fields.get("missing") {
        missing.all_items(|name| {
            names.extend(name.text());
            true
        });
    }
    let mut shown: Vec<_> =
        names.iter().take(MAX_NAMES).map(|name| format!("`{}`", shortened(name))).collect();
    if names.len() > MAX_NAMES {
        shown.push(format!("and {} more", names.len() - MAX_NAMES));
    }
    (!names.is_empty()).then(|| shown.join(", "))
}

fn configuration(view: View<'_>, fields: &Fields<'_>, found: &mut Found) -> Option<Outcome> {
    let config = fields.inner("config");
    let config = if fields.0.len() == 1 && !config.0.is_empty() { &config } else { fields };
    let (what, state) = if config.has(&["retention"])
        && config.has_any(&["subjects", "num_replicas", "max_msgs", "max_consumers"])
    {
        ("stream", STREAM_STATE)
    } else if config.has(&["ack_policy"]) && config.has_any(&["deliver_policy", "durable_name"]) {
        ("consumer", CONSUMER_STATE)
    } else {
        return None;
    };
    if view.is_open() {
        return Some(Outcome::Unusable);
    }
    Some(note(view, &format!("This is only the configuration of a {what}. {state}"), found))
}
