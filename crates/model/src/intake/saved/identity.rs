//! Which server made a document. Many documents have only its id or only its name, some have neither, and people
//! blank both before they publish a reply.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
pub(super) use nats_hindsight_bundle::is_blanked;
use nats_hindsight_snapshot::Endpoint;

use super::moment::short;
use super::piece::Piece;
use crate::intake::archive::Sender;
use crate::intake::problem::Problem;

/// Stands for a server of which no document has the id or the name.
pub(super) const UNKNOWN_SERVER: &str = "(unknown)";

/// Forgets ids and names that were blanked, and gives each document what others with the same id say of its server.
pub(super) fn share_by_id(pieces: &mut [Piece]) {
    let shared = shared_ids(pieces);
    for piece in pieces.iter_mut() {
        let sender = &mut piece.sender;
        piece.is_renamed = sender.id.take_if(|id| is_blanked(id) || shared.contains(id)).is_some();
        if !sender.name.is_empty() && is_blanked(&sender.name) {
            piece.is_renamed = true;
            sender.name.clear();
        }
    }
    let mut known: BTreeMap<Arc<str>, Sender> = BTreeMap::new();
    // VARZ has everything, and the name in other replies may only be concluded.
    let (first, later) = pieces.iter().partition::<Vec<_>, _>(|it| it.sender.version.is_some());
    for piece in first.into_iter().chain(later) {
        if let Some(id) = &piece.sender.id {
            fill(known.entry(Arc::clone(id)).or_default(), &piece.sender);
        }
    }
    for (id, name) in pieces.iter().flat_map(|piece| &piece.facts.routes) {
        if let Some(sender) = known.get_mut(id.as_str()).filter(|sender| sender.name.is_empty()) {
            sender.name = name.clone().filter(|name| !is_blanked(name)).unwrap_or_default();
        }
    }
    for piece in pieces {
        if let Some(known) = piece.sender.id.as_ref().and_then(|id| known.get(id)) {
            piece.sender = Sender { time: piece.sender.time, ..known.clone() };
        }
    }
}

/// Ids that stand for several processes, because they come with several names or start times.
fn shared_ids(pieces: &[Piece]) -> BTreeSet<Arc<str>> {
    let mut seen: BTreeMap<&Arc<str>, (BTreeSet<&str>, BTreeSet<Timestamp>)> = BTreeMap::new();
    for piece in pieces {
        let Some(id) = &piece.sender.id else { continue };
        let (names, starts) = seen.entry(id).or_default();
        names.extend(Some(short(&piece.sender.name)).filter(|name| !name.is_empty()));
        starts.extend(piece.facts.start);
    }
    // A generated id is unique, whatever else the documents say.
    let is_generated = |id: &str| id.len() == 56 && id.bytes().collect::<BTreeSet<u8>>().len() > 12;
    let shared =
        seen.into_iter().filter(|(_, (names, starts))| names.len() > 1 || starts.len() > 1);
    shared.map(|(id, _)| Arc::clone(id)).filter(|id| !is_generated(id)).collect()
}

/// Adds to a sender what it lacks.
pub(super) fn fill(sender: &mut Sender, other: &Sender) {
    if sender.name.is_empty() {
        sender.name.clone_from(&other.name);
    }
    sender.id = sender.id.take().or_else(|| other.id.clone());
    sender.cluster = sender.cluster.take().or_else(|| other.cluster.clone());
    sender.domain = sender.domain.take().or_else(|| other.domain.clone());
    sender.version = sender.version.take().or_else(|| other.version.clone());
    sender.jetstream |= other.jetstream;
}

/// Gives every document of one system a server id, and all documents of a server the same description of it.
pub(super) fn complete(pieces: &mut Vec<Piece>, problems: &mut Vec<Problem>) {
    name_followers(pieces);
    lengthen_names(pieces);
    let ids = Ids::of(pieces);
    for piece in
        pieces.iter_mut().filter(|piece| piece.sender.id.is_none() && !piece.is_of_service())
    {
        piece.sender.id = ids.of_piece(piece);
    }
    super::siblings::name_senders(pieces);
    place_anonymous(pieces, problems);
    let only = |of: fn(&Sender) -> Option<&String>| {
        let all: BTreeSet<&String> = pieces.iter().filter_map(|piece| of(&piece.sender)).collect();
        all.first().filter(|_| all.len() == 1).map(|one| (*one).clone())
    };
    let (cluster, domain) = (only(|it| it.cluster.as_ref()), only(|it| it.domain.as_ref()));
    let mut known: BTreeMap<Arc<str>, Sender> = BTreeMap::new();
    for piece in pieces.iter() {
        if let Some(id) = &piece.sender.id {
            fill(known.entry(Arc::clone(id)).or_default(), &piece.sender);
        }
    }
    for piece in pieces {
        let Some(known) = piece.sender.id.as_ref().and_then(|id| known.get(id)) else { continue };
        let mut sender = Sender { time: piece.sender.time, ..known.clone() };
        // A server that reported its version would have reported its cluster too.
        if sender.version.is_none() {
            fill(
                &mut sender,
                &Sender { cluster: cluster.clone(), domain: domain.clone(), ..Sender::default() },
            );
        }
        piece.sender = sender;
    }
}

/// A follower lists all members but itself. Where exactly one member of the system is missing, that is its name.
fn name_followers(pieces: &mut [Piece]) {
    let named = pieces.iter().map(|piece| &piece.sender.name).filter(|name| !name.is_empty());
    let all: BTreeSet<String> =
        pieces.iter().flat_map(|it| &it.facts.members).chain(named).cloned().collect();
    for piece in
        pieces.iter_mut().filter(|piece| piece.sender.name.is_empty() && piece.is_of_server())
    {
        let (members, size) =
            (&piece.facts.members, piece.facts.meta.as_ref().map(|(_, size)| *size));
        if members.len() + 1 == all.len() && size == Some(all.len() as u64) {
            piece.sender.name = all.difference(members).next().cloned().unwrap_or_default();
        }
    }
}

/// Replaces a name that a table shortened by the one that other documents have.
fn lengthen_names(pieces: &mut [Piece]) {
    let mut long: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for name in pieces.iter().flat_map(|it| it.facts.members.iter().chain([&it.sender.name])) {
        long.entry(short(name).to_owned()).or_default().insert(name.clone());
    }
    for piece in
        pieces.iter_mut().filter(|piece| piece.sender.id.is_none() && !piece.is_whole_reply())
    {
        let prefix = format!("{}.", piece.sender.name);
        let names = long.get(short(&piece.sender.name)).into_iter().flatten();
        let mut longer = names.filter(|name| name.starts_with(&prefix));
        if let (Some(name), None) = (longer.next(), longer.next()) {
            piece.sender.name.clone_from(name);
        }
    }
}

/// The processes of one system that documents identify.
#[derive(Default)]
struct Ids {
    /// By name: ids, each with the first time at which it was seen, in order.
    by_name: BTreeMap<String, Vec<FirstSeen>>,
}

type FirstSeen = (Option<Timestamp>, Arc<str>);

impl Ids {
    /// `pieces` are in the order of their times.
    fn of(pieces: &[Piece]) -> Self {
        let mut ids = Self::default();
        for piece in pieces.iter().filter(|piece| !piece.sender.name.is_empty()) {
            let name = &piece.sender.name;
            ids.add(name, piece.time(), piece.sender.id.clone().or_else(|| by_start(piece)));
        }
        for piece in pieces {
            for (id, name) in piece.facts.routes.iter().filter(|(id, _)| !is_blanked(id)) {
                if let Some(name) = name.as_ref().filter(|name| !ids.by_name.contains_key(*name)) {
                    ids.add(name, piece.time(), Some(id.as_str().into()));
                }
            }
        }
        ids
    }

    fn add(&mut self, name: &str, time: Option<Timestamp>, id: Option<Arc<str>>) {
        let Some(id) = id else { return };
        let known = self.by_name.entry(name.to_owned()).or_default();
        if known.last().is_none_or(|(_, last)| *last != id) {
            known.push((time, id));
        }
    }

    /// The id of the server that had the name of a document at its time, or one that stands in for it.
    fn of_piece(&self, piece: &Piece) -> Option<Arc<str>> {
        let name = &piece.sender.name;
        let Some(known) = self.by_name.get(name) else {
            return by_start(piece).or_else(|| (!name.is_empty()).then(|| stand_in(name)));
        };
        let earlier =
            known.partition_point(|(seen, _)| piece.time().is_none() || *seen <= piece.time());
        let (_, id) = known.get(earlier.saturating_sub(1))?;
        by_start(piece).filter(|_| id.starts_with('(')).or_else(|| Some(Arc::clone(id)))
    }
}

/// Stands in for the id of a server of which only the name is known.
pub(super) fn stand_in(name: &str) -> Arc<str> {
    format!("(id of {name})").into()
}

/// Stands in for a blanked id: the start of its process tells a server from all others.
fn by_start(piece: &Piece) -> Option<Arc<str>> {
    piece.facts.start.map(|start| format!("(started {start})").into())
}

/// Finds a server for the documents that name none: the only one there is, or else an unknown one.
fn place_anonymous(pieces: &mut Vec<Piece>, problems: &mut Vec<Problem>) {
    let ids: BTreeSet<Arc<str>> =
        pieces.iter().filter_map(|piece| piece.sender.id.clone()).collect();
    let is_alone =
        pieces.iter().all(|piece| piece.sender.cluster.is_none() && piece.facts.members.len() < 2);
    let answering: BTreeSet<Arc<str>> = pieces
        .iter()
        .filter(|it| it.is_of_server())
        .filter_map(|it| it.sender.id.clone())
        .collect();
    let mut blanked: BTreeMap<Option<Endpoint>, usize> = BTreeMap::new();
    pieces.retain_mut(|piece| {
        if piece.sender.id.is_some() || piece.is_of_service() {
            return true;
        }
        let candidates = if piece.is_of_server() { &answering } else { &ids };
        let only = candidates.first().filter(|_| candidates.len() == 1);
        piece.sender.id =
            only.filter(|_| is_alone || (piece.is_of_server() && piece.time().is_none())).cloned();
        if piece.sender.id.is_some() {
            return true;
        }
        if piece.is_of_server() && !answering.is_empty() && !shows_trouble(piece) {
            let text = format!(
                "{} does not say which server it is from, so it is not used",
                piece.source()
            );
            let where_ = Some(piece.input.line(piece.document.line));
            problems.push(Problem { where_, ..piece.input.problem("reply_nameless", text) });
            return false;
        }
        // Replies whose ids were blanked alike are not from one server.
        let number = blanked.entry(piece.endpoint().cloned()).or_default();
        *number += usize::from(piece.is_renamed);
        piece.sender.id = Some(match *number {
            0 | 1 => UNKNOWN_SERVER.into(),
            number => format!("(unknown {number})").into(),
        });
        true
    });
}

/// Whether a reply without a server is worth judging by itself, beside servers that are known.
fn shows_trouble(piece: &Piece) -> bool {
    let is_unhealthy =
        || piece.content(0).is_some_and(|health| health.text("status") != Some("ok"));
    match piece.endpoint() {
        Some(&Endpoint::HEALTHZ) => is_unhealthy(),
        endpoint => matches!(endpoint, Some(&(Endpoint::JSZ | Endpoint::VARZ | Endpoint::STATSZ))),
    }
}
