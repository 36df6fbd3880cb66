//! Makes one reply for each server and endpoint from the documents of an epoch.
//!
//! A reply that is whole and needs nothing from others stays as it was saved. Every reply counts by itself: where
//! only VARZ has the meta group, or only JSZ the limits of its server, the missing reply is derived from it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_bundle::pasted::{Body, Kind, Node, Value};
use nats_hindsight_snapshot::Endpoint;

use super::fields::{account_id, items, stream_name};
use super::identity::is_blanked;
use super::jetstream::{self, Known};
use super::merge;
use super::piece::Piece;
use crate::intake::archive::Sender;

/// A list of which a missing item means trouble. A reply whose list is cut is not used.
const COMPLETE_LISTS: [(Endpoint, &str); 4] = [
    (Endpoint::ROUTEZ, "routes"),
    (Endpoint::LEAFZ, "leafs"),
    (Endpoint::GATEWAYZ, "outbound_gateways"),
    (Endpoint::ACCOUNTZ, "accounts"),
];

/// One reply of an epoch.
#[derive(Debug)]
pub(super) struct Reply {
    pub(super) endpoint: Endpoint,
    pub(super) sender: Sender,
    pub(super) content: Content,
    pub(super) role: Role,
}

/// The content of a reply.
#[derive(Debug)]
pub(super) enum Content {
    /// The document with this number, as it was saved.
    Whole(u32),
    /// Made from one or more documents, without an envelope.
    Tree(Node),
}

/// What a reply says about the requests of its epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// Its server answered a request to this endpoint.
    Answer,
    /// Nobody asked for it. It repeats what a reply to another endpoint holds.
    Derived,
    /// It holds streams and consumers from the JetStream API, and nothing of its server.
    Streams,
}

/// A document, and its number in its epoch.
type Numbered<'a> = (u32, &'a Piece);

/// The replies of an epoch.
pub(super) fn replies(round: &[&Piece], known: &Known<'_>) -> Vec<Reply> {
    let mut servers: BTreeMap<Option<&Arc<str>>, Vec<Numbered<'_>>> = BTreeMap::new();
    for (number, piece) in (0..).zip(round) {
        servers.entry(piece.sender.id.as_ref()).or_default().push((number, piece));
    }
    let named =
        round.iter().filter_map(|it| Some((it.sender.name.as_str(), it.sender.id.as_deref()?)));
    let ids: BTreeMap<&str, &str> = named.collect();
    let mut all = Vec::new();
    for mut pieces in servers.into_values() {
        // The whole and the more detailed documents count more.
        pieces.sort_by_cached_key(|(_, piece)| match &piece.document.body {
            Body::Json(json) => (false, usize::MAX - json.len()),
            Body::Tree(tree) => (true, usize::MAX - tree.to_json().len()),
        });
        let server = Server { pieces, known };
        all.extend(server.others(&ids));
        all.extend(server.with_jetstream());
    }
    all
}

/// The documents of one server, or those of services.
struct Server<'a> {
    pieces: Vec<Numbered<'a>>,
    known: &'a Known<'a>,
}

impl<'a> Server<'a> {
    fn of(&self, kind: &Kind) -> Vec<Numbered<'a>> {
        self.pieces.iter().copied().filter(|(_, piece)| piece.document.kind == *kind).collect()
    }

    fn reply(&self, endpoint: Endpoint, content: Content, role: Role) -> Reply {
        let first = self.pieces.iter().find(|(_, piece)| piece.endpoint() == Some(&endpoint));
        let sender = first.or(self.pieces.first()).map(|(_, piece)| piece.sender.clone());
        Reply { endpoint, sender: sender.unwrap_or_default(), content, role }
    }

    /// The replies that are never merged. Of several with the same page of a list, the most detailed one counts.
    fn others(&self, ids: &BTreeMap<&str, &str>) -> Vec<Reply> {
        let (mut all, mut pages) = (Vec::new(), BTreeSet::new());
        let mut pieces = self.pieces.clone();
        // The list was filtered, or is that of closed connections.
        if pieces.iter().any(|(_, piece)| piece.facts.has_clients) {
            pieces.retain(|(_, piece)| !piece.facts.lists_nobody);
        }
        // One request that finds an error proves it.
        pieces.sort_by_cached_key(|(_, piece)| {
            let is_health = piece.endpoint() == Some(&Endpoint::HEALTHZ);
            is_health && piece.content(0).is_some_and(|health| health.text("status") == Some("ok"))
        });
        for (number, piece) in pieces {
            let Some(endpoint) = piece.endpoint() else { continue };
            if [Endpoint::VARZ, Endpoint::STATSZ, Endpoint::JSZ].contains(endpoint)
                || !pages.insert((endpoint, &piece.facts.page))
            {
                continue;
            }
            let has_blanks =
                piece.facts.routes.iter().any(|(id, _)| is_blanked(id) || piece.is_renamed);
            let content = if piece.is_whole_reply() && !has_blanks {
                Some(Content::Whole(number))
            } else {
                piece
                    .content(number)
                    .and_then(|tree| usable(endpoint, tree, has_blanks.then_some(ids)))
                    .map(Content::Tree)
            };
            all.extend(content.map(|content| self.reply(endpoint.clone(), content, Role::Answer)));
        }
        all
    }

    /// VARZ, STATSZ and JSZ, each with what the others add to it, and the streams from the JetStream API.
    fn with_jetstream(&self) -> Vec<Reply> {
        let [varz, statsz, jsz] =
            [Endpoint::VARZ, Endpoint::STATSZ, Endpoint::JSZ].map(|it| self.of(&Kind::Reply(it)));
        let (accounts, assets) =
            (self.of(&Kind::Account), [self.of(&Kind::Stream), self.of(&Kind::Consumer)].concat());
        let is_whole = |pieces: &[Numbered<'_>]| {
            pieces.first().is_some_and(|(_, piece)| piece.is_whole_reply())
        };
        let merged = |pieces: &[Numbered<'_>]| {
            merge::all(pieces.iter().filter_map(|(number, piece)| piece.content(*number)))
        };
        let has_load = is_whole(&varz) || (varz.is_empty() && is_whole(&statsz));
        let is_plain = matches!(&jsz[..], [(_, one)] if one.is_whole_reply() && !one.facts.is_old_jsz)
            && accounts.is_empty()
            && assets.is_empty();
        let mut all = Vec::new();
        let mut tree = if is_plain && has_load { None } else { self.jsz(&jsz, &accounts) };
        if !has_load {
            let (endpoint, role) = match (varz.is_empty(), statsz.is_empty()) {
                (false, _) => (Endpoint::VARZ, Role::Answer),
                (true, false) => (Endpoint::STATSZ, Role::Answer),
                (true, true) => (Endpoint::STATSZ, Role::Derived),
            };
            let load = merge::all(
                [merged(&varz), merged(&statsz), tree.as_ref().and_then(jetstream::statsz_of)]
                    .into_iter()
                    .flatten(),
            );
            all.extend(load.map(|load| self.reply(endpoint, Content::Tree(load), role)));
        }
        for (endpoint, pieces) in [(Endpoint::VARZ, &varz), (Endpoint::STATSZ, &statsz)] {
            let whole = pieces.first().filter(|_| is_whole(pieces));
            all.extend(
                whole
                    .map(|(number, _)| self.reply(endpoint, Content::Whole(*number), Role::Answer)),
            );
        }
        if !is_whole(&jsz) {
            let derived = merged(&[varz, statsz].concat()).as_ref().and_then(jetstream::jsz_of);
            tree = merge::all(tree.into_iter().chain(derived));
        }
        let streams = self.add_streams(&assets, tree.as_mut());
        let content = match (jsz.first(), tree) {
            // JSZ that is too large for a tree.
            (Some((number, _)), None) => Some(Content::Whole(*number)),
            (Some((number, _)), Some(_)) if is_plain => Some(Content::Whole(*number)),
            (_, tree) => tree.map(Content::Tree),
        };
        let role = if jsz.is_empty() { Role::Derived } else { Role::Answer };
        all.extend(content.map(|content| self.reply(Endpoint::JSZ, content, role)));
        all.extend(
            streams.map(|tree| self.reply(Endpoint::JSZ, Content::Tree(tree), Role::Streams)),
        );
        all
    }

    fn jsz(&self, replies: &[Numbered<'_>], accounts: &[Numbered<'_>]) -> Option<Node> {
        // One that is too large for a tree is used alone.
        let replies: Option<Vec<Node>> =
            replies.iter().map(|(number, piece)| piece.content(*number)).collect();
        let mut replies = replies?;
        for jsz in &mut replies {
            jetstream::modernise(jsz, self.known);
        }
        let accounts = accounts.iter().filter_map(|(number, piece)| piece.content(*number));
        merge::all(
            replies.into_iter().chain(accounts.map(|account| self.known.with_account(account))),
        )
    }

    /// Merges streams and consumers into JSZ where it lists the stream, and returns the others as a reply of their own.
    fn add_streams(&self, assets: &[Numbered<'_>], jsz: Option<&mut Node>) -> Option<Node> {
        let mut streams: BTreeMap<(&str, String), Vec<Node>> = BTreeMap::new();
        for (number, piece) in assets {
            let Some(asset) = piece.content(*number) else { continue };
            let (account, stream) = self.known.stream(&piece.document.kind, asset);
            streams
                .entry((account, stream_name(&stream).unwrap_or_default().to_owned()))
                .or_default()
                .push(stream);
        }
        let accounts = jsz.as_deref().map_or(&[][..], |jsz| items(jsz, "account_details"));
        let listed: BTreeSet<(&str, &str)> = accounts
            .iter()
            .flat_map(|account| {
                items(account, "stream_detail")
                    .iter()
                    .filter_map(|it| account_id(account).zip(stream_name(it)))
            })
            .collect();
        let mut apart: BTreeMap<&str, Vec<Node>> = BTreeMap::new();
        let mut merged = apart.clone();
        for ((account, name), trees) in streams {
            let Some(stream) = merge::streams(trees) else { continue };
            let is_listed = listed.contains(&(account, &name));
            if is_listed {
                merged.entry(account).or_default().push(stream.clone());
            }
            // JSZ counts more, but only this reply tells the checks that somebody asks about the consumers.
            if !is_listed || stream.get("consumer_detail").is_some() {
                apart.entry(account).or_default().push(stream);
            }
        }
        let [apart, listed] = [apart, merged].map(jetstream::with_streams);
        if let Some((jsz, listed)) = jsz.zip(listed) {
            merge::fill(jsz, listed);
        }
        apart
    }
}

/// A reply that was repaired, unless a missing part would look like trouble. `ids` replace blanked ids of peers.
fn usable(
    endpoint: &Endpoint,
    mut reply: Node,
    ids: Option<&BTreeMap<&str, &str>>,
) -> Option<Node> {
    let Some((_, path)) = COMPLETE_LISTS.iter().find(|(of, _)| of == endpoint) else {
        return Some(reply);
    };
    if reply.get(path).is_none_or(|list| list.is_open() || list.value == Value::Unknown) {
        return None;
    }
    if let (Some(ids), Value::List { items, .. }) = (ids, &mut reply.get_mut(path)?.value) {
        for route in items {
            let name = route.text("remote_name").filter(|name| !is_blanked(name))?;
            let id =
                ids.get(name).map_or_else(|| super::identity::stand_in(name), |id| (*id).into());
            route.set("remote_id", merge::value_at(route, &*id));
        }
    }
    Some(reply)
}
