//! What a document says of its server, of the servers around it, and of the request that it answers.

use std::borrow::Cow;
use std::collections::BTreeSet;

use jiff::Timestamp;
use memchr::memmem;
use nats_hindsight_bundle::document;
use nats_hindsight_bundle::pasted::{Body, Document, Kind, Node};
use nats_hindsight_snapshot::Endpoint;
use serde::Deserialize;

use super::fields::{account_id, content, items, stream_name};
use super::moment::States;
use crate::intake::archive::Sender;

/// Endpoints whose replies tell of other servers. Those of the others can be large, and are not parsed here.
const TELLING: [Endpoint; 5] =
    [Endpoint::VARZ, Endpoint::STATSZ, Endpoint::JSZ, Endpoint::ROUTEZ, Endpoint::GATEWAYZ];

/// Fields that a reply has only if an option of the request asked for them.
const OPTIONS: [&str; 7] = [
    "\"subscriptions_list",
    "\"authorized_user\"",
    "\"account_details\"",
    "\"stream_detail\"",
    "\"consumer_detail\"",
    "\"num_replicas\"",
    "\"stream_raft_group\"",
];

/// What a document says besides its sender.
#[derive(Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts about different kinds of reply"
)]
pub(super) struct Facts {
    /// Which page of a list, which service instance or which stream it is.
    pub(super) page: String,
    /// Tells requests for the same page apart: by their options, or by the command that made the document.
    pub(super) options: String,
    /// Name of the stream, consumer, account or service that it is about.
    pub(super) about: String,
    /// Start of the server's process.
    pub(super) start: Option<Timestamp>,
    /// The servers that it has routes to, by id, each with its name if the reply has that.
    pub(super) routes: Vec<(String, Option<String>)>,
    /// Names of the members of its Raft groups.
    pub(super) members: BTreeSet<String>,
    /// Clusters that its gateways lead to.
    pub(super) gateways: BTreeSet<String>,
    /// Leader and size of the meta group.
    pub(super) meta: Option<(String, u64)>,
    /// Whether the server has routes and its cluster no name, as before 2.2.
    pub(super) in_unnamed_cluster: bool,
    /// The accounts that it lists, each with the names of its streams.
    pub(super) accounts: Vec<(String, Vec<String>)>,
    /// Whether it is JSZ of 2.2 to 2.6, which names its totals differently.
    pub(super) is_old_jsz: bool,
    /// Whether it is a list without connections. Nothing in it says whether open or closed ones were asked for.
    pub(super) lists_nobody: bool,
    /// Whether it is VARZ or STATSZ of a server with clients.
    pub(super) has_clients: bool,
}

/// The few fields that tell pages of a long list apart.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Page {
    offset: u64,
    limit: u64,
    total: Option<u64>,
    id: String,
    name: String,
    account_detail: AccountDetail,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct AccountDetail {
    account_name: String,
}

impl Facts {
    pub(super) fn of(document: &Document) -> (Sender, Self, States) {
        let (mut sender, mut facts) = (Sender::default(), Self::default());
        if matches!(document.body, Body::Tree(_)) || !matches!(document.kind, Kind::Reply(_)) {
            facts.options += document.source;
        }
        if let Kind::Reply(endpoint) = &document.kind {
            sender = facts.add_reply(endpoint, document);
            if !TELLING.contains(endpoint) {
                return (sender, facts, States::default());
            }
        }
        let Some(tree) = document.tree() else { return (sender, facts, States::default()) };
        let content = content(&tree);
        match &document.kind {
            Kind::Reply(endpoint) => facts.add_server(endpoint, content, &mut sender),
            Kind::Account => sender = facts.add_account(content),
            Kind::Stream | Kind::Consumer => sender = facts.add_asset(content),
        }
        (sender, facts, States::of(&document.kind, content))
    }

    fn add_reply(&mut self, endpoint: &Endpoint, document: &Document) -> Sender {
        let json = match &document.body {
            Body::Json(json) => Cow::Borrowed(&**json),
            Body::Tree(tree) => Cow::Owned(tree.to_json()),
        };
        let Ok(parts) = document::split(json.as_bytes()) else { return Sender::default() };
        let body = parts.body.unwrap_or("{}");
        let page = || serde_json::from_str::<Page>(body).unwrap_or_default();
        if Endpoint::VERBS.contains(endpoint) {
            let Page { id, name, .. } = page();
            (self.page, self.about) = (id, name);
            return Sender::default();
        }
        if !TELLING.contains(endpoint) {
            let Page { offset, limit, total, account_detail, .. } = page();
            self.lists_nobody = *endpoint == Endpoint::CONNZ && total == Some(0);
            self.page = format!("{offset} {}", account_detail.account_name);
            self.options += &limit.to_string();
        }
        let has = |field: &str| memmem::find(body.as_bytes(), field.as_bytes()).is_some();
        self.options.extend(OPTIONS.map(|field| if has(field) { '1' } else { '0' }));
        let mut sender = Sender::of(&parts.sender());
        // The reply's own clock is read a moment before that of its envelope, and is the same over HTTP.
        let own = document::Document { server: None, ..parts.clone() };
        if parts.server.is_some() {
            sender.time = Sender::of(&own.sender()).time.or(sender.time);
        }
        sender
    }

    fn add_server(&mut self, endpoint: &Endpoint, reply: &Node, sender: &mut Sender) {
        self.start = reply.text("start").and_then(|start| start.parse().ok());
        self.has_clients = reply.count("connections").is_some_and(|open| open > 0);
        for route in items(reply, "routes").iter().filter(|_| *endpoint == Endpoint::ROUTEZ) {
            let name = route.text("remote_name").map(str::to_owned);
            self.routes.extend(route.text("remote_id").map(|id| (id.to_owned(), name)));
        }
        let configured = items(reply, "gateway.gateways").iter().chain(items(reply, "gateways"));
        let outbound = reply.get("outbound_gateways").map_or(&[][..], Node::fields);
        let gateways = configured.filter_map(|gateway| gateway.text("name"));
        self.gateways =
            gateways.chain(outbound.iter().map(|(name, _)| &**name)).map(Into::into).collect();
        self.in_unnamed_cluster =
            sender.cluster.is_none() && reply.count("remotes").is_some_and(|n| n > 0);
        if let Some(meta) = reply.get("meta_cluster").or_else(|| reply.get("jetstream.meta")) {
            self.meta = meta.text("leader").map(str::to_owned).zip(meta.count("cluster_size"));
            // A leader that lists nobody may be another server: only the leader itself lists the members.
            self.add_group(meta, !items(meta, "replicas").is_empty(), sender);
        }
        if *endpoint == Endpoint::JSZ {
            self.add_jsz(reply, sender);
        }
    }

    fn add_jsz(&mut self, jsz: &Node, sender: &mut Sender) {
        sender.jetstream |= jsz.get("disabled").is_none();
        if sender.domain.is_none() && jsz.get("config").is_some_and(|config| !config.is_open()) {
            sender.domain = Some(jsz.text("config.domain").unwrap_or_default().to_owned());
        }
        self.is_old_jsz =
            jsz.get("streams").is_none() && jsz.get("storage").is_some() && !jsz.is_open();
        for account in items(jsz, "account_details") {
            let streams = items(account, "stream_detail");
            for group in streams.iter().filter_map(|stream| stream.get("cluster")) {
                self.add_group(group, true, sender);
            }
            let names = streams.iter().filter_map(stream_name).map(str::to_owned).collect();
            let id = account_id(account).unwrap_or_default();
            self.options.extend([" ", id]);
            self.accounts.push((id.to_owned(), names));
        }
    }

    /// Notes the members of a Raft group. A server never lists itself among the replicas, so a leader that is not
    /// among them is the sender, if the group is `listed` at all.
    fn add_group(&mut self, group: &Node, listed: bool, sender: &mut Sender) {
        let replicas = || items(group, "replicas").iter().filter_map(|peer| peer.text("name"));
        let leader = group.text("leader");
        for name in replicas().chain(leader) {
            if !self.members.contains(name) {
                self.members.insert(name.to_owned());
            }
        }
        let is_whole =
            listed && group.get("replicas").map_or(!group.is_open(), |list| !list.is_open());
        if let Some(leader) =
            leader.filter(|leader| is_whole && replicas().all(|name| name != *leader))
            && sender.name.is_empty()
        {
            leader.clone_into(&mut sender.name);
        }
        // Followers put the name of the Raft group there.
        let cluster = group.text("name").filter(|name| *name != "_meta_");
        sender.cluster = sender.cluster.take().or_else(|| cluster.map(str::to_owned));
    }

    /// The JetStream API is answered by the leader of the stream or consumer.
    fn add_asset(&mut self, asset: &Node) -> Sender {
        let name = stream_name(asset).unwrap_or_default();
        self.about =
            asset.text("stream_name").map_or_else(|| name.into(), |of| format!("{of} > {name}"));
        self.page.clone_from(&self.about);
        // `nats stream state` prints the block of `nats stream info` without the configuration.
        self.options += if asset.get("config.num_replicas").is_some() { "1" } else { "0" };
        let time = asset.text("ts").and_then(|time| time.parse().ok());
        let mut sender = Sender { time, jetstream: true, ..Sender::default() };
        if let Some(group) = asset.get("cluster") {
            self.add_group(group, true, &mut sender);
            // The list of replicas may be cut or missing.
            let is_listed = |leader: &&str| {
                items(group, "replicas").iter().any(|it| it.text("name") == Some(leader))
            };
            sender.name =
                group.text("leader").filter(|leader| !is_listed(leader)).unwrap_or_default().into();
        }
        sender
    }

    fn add_account(&mut self, account: &Node) -> Sender {
        account_id(account).unwrap_or_default().clone_into(&mut self.about);
        self.page.clone_from(&self.about);
        let streams = items(account, "stream_detail").iter().filter_map(stream_name);
        self.accounts.push((self.about.clone(), streams.map(str::to_owned).collect()));
        let text = |path: &str| account.get("server")?.text(path).map(str::to_owned);
        let mut sender = Sender {
            id: text("id").map(Into::into),
            name: text("name").unwrap_or_default(),
            cluster: text("cluster"),
            domain: text("domain"),
            version: text("ver"),
            time: None,
            jetstream: true,
        };
        for group in
            items(account, "stream_detail").iter().filter_map(|stream| stream.get("cluster"))
        {
            self.add_group(group, true, &mut sender);
        }
        sender
    }
}
