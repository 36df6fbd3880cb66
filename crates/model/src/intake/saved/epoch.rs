//! Turns the documents of one round into an epoch.

use std::collections::BTreeSet;
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_bundle::document;
use nats_hindsight_bundle::pasted::{Body, Node, Value};
use nats_hindsight_snapshot::lines::{CaptureLine, RunLine, Status};
use nats_hindsight_snapshot::{Digest, Endpoint};

use super::UNKNOWN_TIME;
use super::compose::{self, Content, Reply, Role};
use super::fields::items;
use super::jetstream::Known;
use super::locate::Saved;
use super::piece::Piece;
use super::rounds::Sequence;
use super::write::{self, Reading, Usage};
use crate::intake::archive::{
    ArchiveEpoch, Assembled, ExpectedReplies, PageKind, PageLabel, Pages, PagesBuilder, Recording,
    wrap_saved,
};

/// What reports show as the collector, and as the format, of saved replies.
const BY_HAND: &str = "saved by hand";

/// What the epochs of one sequence have in common.
pub(super) struct System {
    label: String,
    /// Whether no other input may join it, because nothing says which of them came first.
    is_apart: bool,
    /// Tells the sequence from others.
    run: String,
}

impl System {
    /// `number` is the place of the sequence among those of one system.
    pub(super) fn of(label: &str, number: usize, sequence: &Sequence<'_>) -> Self {
        let first = sequence.iter().flatten().next();
        let label = match number {
            0 => label.to_owned(),
            1 => format!("{label}, at another time"),
            _ => format!("{label}, at another time ({number})"),
        };
        let run = first.map(|piece| piece.digest.clone()).unwrap_or_default();
        Self { label, is_apart: first.is_some_and(|piece| piece.time().is_none()), run }
    }
}

/// One epoch. `place` is its position in its sequence.
pub(super) fn assemble(
    round: &[&Piece],
    known: &Known<'_>,
    (system, place): (&System, u64),
) -> Option<Assembled> {
    let mut round = round.to_vec();
    round.sort_by(|a, b| a.order().cmp(&b.order()));
    let mut replies = compose::replies(&round, known);
    for reply in &mut replies {
        if let Content::Tree(tree) = &mut reply.content {
            write::mark_unknown(tree, &reply.endpoint);
        }
    }
    let times = || round.iter().filter_map(|piece| piece.time());
    let start = times().min().unwrap_or(UNKNOWN_TIME);
    let (expected, mut hasher) = (expected(&replies), Digest::default());
    for piece in &round {
        hasher.update(&piece.digest);
    }
    // Two sequences may have a round in common, such as one reply to `/healthz`.
    hasher.update(if system.is_apart {
        format!("{} {place}", system.label)
    } else {
        String::new()
    });
    let (digest, input) = (hasher.finish(), &round.first()?.input);
    let epoch = |usage| {
        let recording = Recording {
            recorder: BY_HAND,
            version: String::new(),
            system: system.label.clone(),
            url: String::new(),
            start,
            end: times().max().unwrap_or(start),
            interrupted: false,
            asked: expected.asked(),
            digest: digest.clone(),
        };
        let epoch = ArchiveEpoch {
            input: Arc::clone(input),
            entries: None,
            pages: pages(&replies, &round, Reading { usage, now: start }),
            captures: captures(&expected, &replies, &round),
            servers: expected.servers(),
            saved: None,
        };
        let mut assembled = Assembled::new(epoch, recording);
        assembled.head.system_set = system.is_apart;
        assembled.head.run = RunLine { id: system.run.clone(), sequence: place, ticks_skipped: 0 };
        assembled
    };
    let is_rounded =
        |reply: &Reply| matches!(&reply.content, Content::Tree(tree) if write::is_rounded(tree));
    let bounds =
        replies.iter().any(is_rounded).then(|| Box::new([Usage::Least, Usage::Most].map(epoch)));
    let mut assembled = Assembled { bounds, ..epoch(Usage::Printed) };
    assembled.epoch.saved = Some(Saved::new(&round, replies, times().next().is_none()));
    Some(assembled)
}

fn expected(replies: &[Reply]) -> ExpectedReplies {
    let mut expected = ExpectedReplies::default();
    for reply in replies.iter().filter(|reply| reply.role != Role::Streams) {
        let Some(id) = &reply.sender.id else { continue };
        expected.add_server(id, reply.sender.jetstream);
        if reply.role == Role::Answer {
            expected.add_page(id, &reply.endpoint);
        }
    }
    expected
}

/// How the requests went: which lists are cut, and how many servers answered where the tool asked all of them.
fn captures(expected: &ExpectedReplies, replies: &[Reply], round: &[&Piece]) -> Vec<CaptureLine> {
    let mut captures = expected.captures();
    let cut = replies
        .iter()
        .filter(|reply| reply.role == Role::Answer && reply.endpoint == Endpoint::JSZ);
    let cut = cut.filter(|reply| matches!(&reply.content, Content::Tree(jsz) if has_cut_list(jsz)));
    let cut: BTreeSet<&str> = cut.filter_map(|reply| reply.sender.id.as_deref()).collect();
    for capture in captures.iter_mut().filter(|capture| capture.endpoint == Endpoint::JSZ) {
        if capture.target.as_deref().is_some_and(|id| cut.contains(id)) {
            capture.status = Status::Partial;
            capture.note = Some("a part of the reply was not saved".to_owned());
        }
    }
    captures.extend(round.iter().find_map(|piece| piece.document.poll).map(|poll| CaptureLine {
        endpoint: Endpoint::JSZ,
        status: Status::Partial,
        expected: Some(poll.expected),
        received: poll.answered,
        note: Some("the `nats` tool asked all servers".to_owned()),
        ..CaptureLine::default()
    }));
    captures
}

/// Whether streams or consumers are missing from a reply that lists some.
fn has_cut_list(jsz: &Node) -> bool {
    let is_cut = |node: &Node, list: &str| {
        node.get(list).map_or(node.is_open(), |list| list.is_open() || list.value == Value::Unknown)
    };
    let accounts = items(jsz, "account_details");
    let streams = || accounts.iter().flat_map(|account| items(account, "stream_detail"));
    streams().next().is_some()
        && (is_cut(jsz, "account_details")
            || accounts.iter().any(|account| is_cut(account, "stream_detail"))
            || streams().any(|stream| is_cut(stream, "consumer_detail")))
}

fn pages(replies: &[Reply], round: &[&Piece], reading: Reading) -> Pages {
    let mut pages = PagesBuilder::default();
    for reply in replies {
        let kind =
            PageKind { endpoint: reply.endpoint.clone(), of_stream: reply.role == Role::Streams };
        let sender = reply.sender.id.is_some().then(|| Arc::new(reply.sender.clone()));
        let label = PageLabel { kind, account: None, stream: None, sender: sender.as_ref() };
        pages.add_body(label, &body(reply, round, reading));
    }
    pages.finish()
}

/// A reply in its envelope; that of a service has none.
fn body(reply: &Reply, round: &[&Piece], reading: Reading) -> Arc<[u8]> {
    let field = if reply.endpoint == Endpoint::STATSZ { "statsz" } else { "data" };
    let wrapped = |json: &str| match reply.sender.id {
        Some(_) => Arc::from(wrap_saved(&reply.sender, field, json)),
        None => Arc::from(json.as_bytes()),
    };
    let piece = match &reply.content {
        Content::Tree(tree) => {
            return wrapped(&write::json(tree, Reading { now: now(reply, reading), ..reading }));
        }
        Content::Whole(number) => round.get(*number as usize),
    };
    let Some((piece, Body::Json(json))) = piece.map(|it| (it, &it.document.body)) else {
        return Arc::default();
    };
    match document::split(json.as_bytes()) {
        Ok(parts) if parts.server.is_none() || piece.is_renamed => {
            wrapped(parts.body.unwrap_or("null"))
        }
        _ => Arc::from(Arc::clone(json)),
    }
}

fn now(reply: &Reply, reading: Reading) -> Timestamp {
    reply.sender.time.unwrap_or(reading.now)
}
