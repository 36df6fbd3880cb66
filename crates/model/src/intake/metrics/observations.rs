//! Decides from the scrapes of one target which process each shows, and whether that really answered.
//!
//! `up` describes the exporter. While its server is down, the exporter repeats the last values of VARZ with new timestamps.

use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_snapshot::{Endpoint, Endpoints};
use smol_str::{SmolStr, format_smolstr};

use super::labels::Target;
use super::scrapes::{Identity, Scrape, ServerScrape};

/// What a scrape shows of a server, the most telling first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sign {
    Answered,
    /// The exporter or the surveyor asked it and got no reply.
    NoReply,
    /// The scrape failed or is incomplete.
    Nothing,
}

/// One server process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Server {
    /// Empty until the system is known, if the metrics do not have it.
    pub(super) id: SmolStr,
    pub(super) name: SmolStr,
    pub(super) cluster: Option<SmolStr>,
    pub(super) version: Option<SmolStr>,
    pub(super) site: Option<SmolStr>,
    pub(super) start: Option<i64>,
    pub(super) is_from_surveyor: bool,
    /// Where its series are.
    pub(super) target: Arc<Target>,
    pub(super) label: SmolStr,
}

/// One server in one scrape.
#[derive(Clone, Debug)]
pub(super) struct Observation {
    pub(super) server: Arc<Server>,
    pub(super) time: i64,
    pub(super) sign: Sign,
    pub(super) slices: Vec<usize>,
    pub(super) is_partial: bool,
    /// Whether its series prove the answer. Otherwise they may be frozen.
    pub(super) is_proven: bool,
    /// Whether the surveyor waited for more replies than it got.
    pub(super) has_waited: bool,
    pub(super) endpoints: Endpoints,
    pub(super) remotes: Option<i64>,
    pub(super) received: Option<i64>,
    pub(super) meta_leader: Option<SmolStr>,
    pub(super) checksum: u64,
}

impl Observation {
    fn new(server: &Arc<Server>, scrape: &Scrape, own: &ServerScrape, sign: Sign) -> Self {
        let endpoints = [
            (Endpoint::VARZ, true),
            (Endpoint::JSZ, own.has_jetstream),
            (Endpoint::ROUTEZ, own.has_routes),
            (Endpoint::HEALTHZ, own.has_health),
        ];
        let expected = scrape.expected.and_then(|count| usize::try_from(count).ok());
        Self {
            server: Arc::clone(server),
            time: scrape.time,
            sign: if scrape.is_partial && sign == Sign::NoReply { Sign::Nothing } else { sign },
            slices: scrape.slices.clone(),
            is_partial: scrape.is_partial,
            is_proven: is_proven(own),
            has_waited: own.is_from_surveyor
                && own.has_server
                && expected.is_none_or(|count| scrape.servers.len() < count),
            endpoints: endpoints
                .iter()
                .filter(|(_, has)| *has)
                .map(|(endpoint, _)| endpoint)
                .collect(),
            remotes: own.remotes,
            received: own.received,
            meta_leader: own.meta_leader.clone(),
            checksum: own.checksum,
        }
    }
}

fn is_proven(own: &ServerScrape) -> bool {
    own.is_from_surveyor || own.has_answer || own.has_jetstream || own.has_health
}

/// A server's part of the scrape at a position.
#[derive(Clone, Copy)]
struct Part<'a> {
    at: usize,
    own: &'a ServerScrape,
}

/// `scrapes` are those of one target, in order.
pub(super) fn of_target(scrapes: &[Scrape]) -> Vec<Observation> {
    let mut by_label: BTreeMap<&SmolStr, Vec<Part<'_>>> = BTreeMap::new();
    for (at, scrape) in scrapes.iter().enumerate().filter(|(_, scrape)| scrape.up != Some(false)) {
        for own in &scrape.servers {
            by_label.entry(&own.label).or_default().push(Part { at, own });
        }
    }
    let has_several = scrapes.iter().any(|scrape| scrape.servers.len() > 1);
    let mut all = Vec::new();
    let mut is_continued = vec![false; scrapes.len()];
    for mut parts in by_label.into_values() {
        // Queries of different ranges, and stores that mix the replicas of a pair, leave pieces of scrapes.
        if parts.iter().any(|part| part.own.has_server) {
            parts.retain(|part| part.own.has_server);
        }
        let servers = servers(&parts, &scrapes[0].target, has_several);
        let expects_answer = parts.iter().any(|part| part.own.has_answer);
        for (at, (part, server)) in parts.iter().zip(&servers).enumerate() {
            let sign = sign(&parts, at, expects_answer);
            all.push(Observation::new(server, &scrapes[part.at], part.own, sign));
            // One server is enough to keep the place of the empty scrapes that follow.
            if std::mem::replace(&mut is_continued[part.at], true) {
                continue;
            }
            let is_empty = |scrape: &&Scrape| scrape.servers.is_empty() || scrape.up == Some(false);
            for empty in scrapes[part.at + 1..].iter().take_while(is_empty) {
                // `up` may also come from a query that reaches further than the others.
                let is_within = at + 1 < parts.len() || empty.slices == scrapes[part.at].slices;
                let was_asked = empty.up == Some(true) && expects_answer && is_within;
                let sign = if was_asked { Sign::NoReply } else { Sign::Nothing };
                all.push(Observation::new(server, empty, &ServerScrape::default(), sign));
            }
        }
    }
    all
}

fn sign(parts: &[Part<'_>], at: usize, expects_answer: bool) -> Sign {
    let own = parts[at].own;
    let before = at.checked_sub(1).map(|at| parts[at].own);
    let is_same = |other: &ServerScrape| match own.requests {
        Some(requests) => other.requests == Some(requests) && !has_restarted(other, own),
        None => {
            expects_answer
                && !is_proven(own)
                && own.received.is_some()
                && other.checksum == own.checksum
        }
    };
    let is_frozen = before.is_some_and(is_same);
    if is_proven(own) {
        // Then the server started or stopped between two requests of the exporter.
        return if is_frozen { Sign::Nothing } else { Sign::Answered };
    }
    // Another scraper may have caused the last real answer, so the first frozen values can look new.
    let stays_frozen = expects_answer && parts.get(at + 1).is_some_and(|next| is_same(next.own));
    if is_frozen || stays_frozen || own.is_unreachable { Sign::NoReply } else { Sign::Answered }
}

fn has_restarted(before: &ServerScrape, now: &ServerScrape) -> bool {
    let (old, new) = (&before.identity, &now.identity);
    let has_fallen =
        |old: Option<i64>, new: Option<i64>| old.zip(new).is_some_and(|(old, new)| new < old);
    old.id.as_ref().zip(new.id.as_ref()).is_some_and(|(old, new)| old != new)
        || old.start.zip(new.start).is_some_and(|(old, new)| old != new)
        || has_fallen(before.requests, now.requests)
        || has_fallen(before.received, now.received)
}

/// The process of each part. An exporter with several servers has the id, name and version of only one of them in
/// each scrape, so a process is described by all of its scrapes.
fn servers(parts: &[Part<'_>], target: &Arc<Target>, has_several: bool) -> Vec<Arc<Server>> {
    let mut seat = Identity::default();
    for part in parts {
        seat.complete(&part.own.identity);
    }
    seat = Identity {
        name: seat.name.filter(|name| !is_id(name)),
        cluster: seat.cluster,
        site: seat.site,
        ..Identity::default()
    };
    let mut all = Vec::with_capacity(parts.len());
    let mut last = ServerScrape::default();
    let is_one_process = |before: &Part<'_>, now: &Part<'_>| {
        // A scrape without VARZ in between must not hide a restart.
        if before.own.identity.id.is_some()
            || before.own.identity.start.is_some()
            || before.own.received.is_some()
        {
            last.clone_from(before.own);
        }
        !has_restarted(&last, now.own)
    };
    for run in parts.chunk_by(is_one_process) {
        let (own, mut identity) = (run[0].own, Identity::default());
        for part in run {
            identity.complete(&part.own.identity);
        }
        identity.complete(&seat);
        let name = identity.name.filter(|name| own.is_from_surveyor || !is_id(name));
        let server = Arc::new(Server {
            id: identity.id.unwrap_or_default(),
            name: name.unwrap_or_else(|| place(target, &own.label, has_several)),
            cluster: identity.cluster,
            version: identity.version,
            site: identity.site,
            start: identity.start,
            is_from_surveyor: own.is_from_surveyor,
            target: Arc::clone(target),
            label: own.label.clone(),
        });
        all.extend(std::iter::repeat_n(server, run.len()));
    }
    all
}

/// A server without a configured name uses its id, which changes with every start.
fn is_id(name: &str) -> bool {
    name.len() == 56 && name.starts_with('N')
}

/// Stands for the name of a server. By default the label `server_id` is its monitoring URL.
fn place(target: &Target, label: &str, has_several: bool) -> SmolStr {
    let address = label.rsplit(['@', '/']).find(|part| !part.is_empty()).unwrap_or_default();
    if has_several { format_smolstr!("{}/{address}", target.place) } else { target.place.clone() }
}
