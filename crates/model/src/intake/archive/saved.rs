//! Makes epochs of replies that were saved by hand, from monitoring ports or with `nats req`.
//!
//! Nothing says which replies belong together. Those of one folder do, as long as there is less
//! than a minute between one and the next.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_bundle::document::saved;
use nats_hindsight_snapshot::format::Limits;
use nats_hindsight_snapshot::{Digest, Endpoint};

use super::epoch::{ArchiveEpoch, Assembled, Recording};
use super::page::PageKind;
use super::pages::{PageLabel, PagesBuilder};
use super::problem::of_archive;
use super::requests::ExpectedReplies;
use super::sender::Sender;
use super::siblings::Siblings;
use crate::intake::input::InputSource;
use crate::intake::problem::Problem;
use crate::order::Order as _;

/// What reports show as the collector, and as the format, of saved replies.
const BY_HAND: &str = "saved by hand";

/// A longer pause between two replies begins another epoch.
const PAUSE: SignedDuration = SignedDuration::from_mins(1);

/// One reply.
#[derive(Debug)]
pub(in crate::intake) struct SavedReply {
    input: Arc<InputSource>,
    /// The folder it was in.
    folder: String,
    time: Option<Timestamp>,
    endpoint: Endpoint,
    sender: Sender,
    body: Arc<[u8]>,
    /// Whether another file has the same bytes.
    is_repeated: bool,
}

impl SavedReply {
    /// A reply in a file with the same bytes as another one. That is a copy, unless it names neither
    /// server nor time: every healthy server sends the same reply to HEALTHZ.
    pub(in crate::intake) fn repeated(self) -> Option<Self> {
        let is_anonymous = self.time.is_none() && self.sender.id.is_none();
        is_anonymous.then_some(Self { is_repeated: true, ..self })
    }

    fn is_of_service(&self) -> bool {
        Endpoint::VERBS.contains(&self.endpoint)
    }

    /// Its place among all replies.
    fn place(&self) -> impl Ord + '_ {
        (&self.folder, self.time, &self.endpoint, &self.body, &self.sender.id)
    }

    /// Id of the server that sent it.
    fn server(&self) -> Option<&Arc<str>> {
        self.sender.id.as_ref().filter(|_| !self.is_of_service())
    }
}

/// Finds the replies in a text. A text without any has no problems either.
pub(super) fn find_saved(
    input: &Arc<InputSource>,
    bytes: &[u8],
    limits: &Limits,
) -> (Vec<SavedReply>, Vec<Problem>) {
    let text = saved::to_utf8(bytes);
    let found = saved::find(&text, limits);
    let folder = input.name.rsplit_once('/').map_or("", |(folder, _)| folder);
    let replies = found.replies.iter().filter_map(|reply| {
        let (endpoint, body) = (reply.endpoint.clone()?, reply.body?);
        let sender = Sender { time: reply.time, ..Sender::of(&reply.server) };
        Some(SavedReply {
            input: Arc::clone(input),
            folder: folder.to_owned(),
            time: reply.time,
            endpoint,
            sender,
            body: Arc::from(body.as_bytes()),
            is_repeated: false,
        })
    });
    let replies: Vec<SavedReply> = replies.collect();
    let problems = found.problems.iter().filter(|_| !replies.is_empty());
    let problems = problems.map(|problem| of_archive(problem, input)).collect();
    (replies, problems)
}

/// Puts replies together into epochs.
pub(in crate::intake) fn assemble_saved(
    mut saved: Vec<SavedReply>,
) -> (Vec<Assembled>, Vec<Problem>) {
    name_senders(&mut saved);
    saved.retain(|reply| !reply.is_repeated || reply.sender.id.is_some());
    saved.order_by(|a, b| a.place().cmp(&b.place()));
    saved.dedup_by(|a, b| a.place() == b.place());
    let (mut epochs, mut problems) = (Vec::new(), Vec::new());
    for folder in saved.chunk_by(|a, b| a.folder == b.folder) {
        let (mut untimed, timed) = folder.split_at(folder.partition_point(|it| it.time.is_none()));
        // Replies of HEALTHZ, IPQUEUESZ and RAFTZ have no time. They go to the first epoch.
        if timed.is_empty()
            && let [first, ..] = untimed
        {
            let text = "no reply in it says when it was recorded, so it is not used";
            problems.push(first.input.problem("capture_timeless", text));
        }
        for replies in timed.chunk_by(|a, b| are_close(a.time, b.time)) {
            let replies: Vec<&SavedReply> =
                replies.iter().chain(std::mem::take(&mut untimed)).collect();
            epochs.extend(assemble(&replies));
        }
    }
    (epochs, problems)
}

/// Gives each reply without a server id the one of the files that were saved with it.
fn name_senders(saved: &mut [SavedReply]) {
    let mut siblings = Siblings::default();
    for reply in saved.iter() {
        if let Some(id) = reply.server() {
            siblings.add(&reply.input.name, &reply.endpoint, id);
        }
    }
    for reply in
        saved.iter_mut().filter(|reply| reply.sender.id.is_none() && !reply.is_of_service())
    {
        reply.sender.id = siblings.server(&reply.input.name, &reply.endpoint).cloned();
    }
}

fn are_close(a: Option<Timestamp>, b: Option<Timestamp>) -> bool {
    let (Some(a), Some(b)) = (a, b) else { return true };
    b.duration_since(a) <= PAUSE
}

/// One epoch, from replies in the order of their times. Those without a time come last.
fn assemble(replies: &[&SavedReply]) -> Option<Assembled> {
    let first = replies.first()?;
    let servers = servers(replies);
    let mut expected = ExpectedReplies::default();
    for (id, sender) in &servers {
        expected.add_server(id, sender.jetstream);
    }
    let mut pages = PagesBuilder::default();
    let mut hasher = Digest::default();
    for reply in replies {
        hasher.update(reply.endpoint.as_str());
        hasher.update(&reply.body);
        add_page(reply, &servers, &mut expected, &mut pages);
    }
    let start = first.time.unwrap_or_default();
    let recording = Recording {
        recorder: BY_HAND,
        version: String::new(),
        system: "saved".to_owned(),
        url: String::new(),
        start,
        end: replies.iter().filter_map(|reply| reply.time).max().unwrap_or(start),
        interrupted: false,
        asked: expected.asked(),
        digest: hasher.finish(),
    };
    let epoch = ArchiveEpoch {
        input: Arc::clone(&first.input),
        entries: None,
        pages: pages.finish(),
        captures: expected.captures(),
        servers: servers.len(),
    };
    Some(Assembled::new(epoch, recording))
}

/// The servers by id, each as the first reply with its version describes it: that is VARZ, which
/// has everything else as well.
fn servers(replies: &[&SavedReply]) -> BTreeMap<Arc<str>, Arc<Sender>> {
    let mut servers: BTreeMap<Arc<str>, Arc<Sender>> = BTreeMap::new();
    for reply in replies {
        let Some(id) = reply.server() else { continue };
        let new = || Arc::new(reply.sender.clone());
        let known = servers.entry(Arc::clone(id)).or_insert_with(new);
        if known.version.is_none() && reply.sender.version.is_some() {
            *known = new();
        }
    }
    servers
}

fn add_page(
    reply: &SavedReply,
    servers: &BTreeMap<Arc<str>, Arc<Sender>>,
    expected: &mut ExpectedReplies,
    pages: &mut PagesBuilder,
) {
    // A reply without an id is of the only server there is.
    let only = servers.keys().next().filter(|_| servers.len() == 1 && !reply.is_of_service());
    let server = reply.server().or(only);
    if let Some(id) = server {
        expected.add_page(id, &reply.endpoint);
    }
    let kind = PageKind { endpoint: reply.endpoint.clone(), of_stream: false };
    let sender = server.and_then(|id| servers.get(id));
    pages.add_body(PageLabel { kind, account: None, stream: None, sender }, &reply.body);
}
