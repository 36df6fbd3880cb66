//! `HINT_024`: streams are gone from a server after a restart.
//!
//! It judges streams that have no row any more, and follows a server from one seat to another.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Server;
use serde_json::{Value, json};

use super::kept::{self, Keeper, Kept, Key};
use crate::check::{Check, Follow, Scan};
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Bad, Entries, Hidden, ON_SERVER_STREAMS, Outcome, report};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Claim, Command, Judging, Phrase, Reason, Verb, millis_between};
use crate::words::quantity;

pub(super) static CHECK: Check = Check {
    code: "HINT_024",
    slug: "streams-vanished",
    title: "streams are gone from a server after a restart",
    severity: Severity::Critical,
    category: "Consistency",
    thresholds: &[&AFTER_RESTART],
    scan: Scan::follow::<StreamsVanished>().finds(Trouble::StreamsLost).role(Role::DataLoss),
    page: include_str!("hint_024_streams_vanished.md"),
    ..ON_SERVER_STREAMS
};

static AFTER_RESTART: Threshold = Threshold::seconds(
    "after_restart",
    300,
    "time after a restart in which a vanishing stream counts as lost",
);

struct StreamsVanished;

/// Most lost streams that are remembered of one server.
const REMEMBERED: usize = 1000;

/// What is remembered of a server.
struct Known {
    last: Arc<Keeper>,
    /// The epoch of that look.
    epoch: usize,
    /// When it restarted, if the recording shows that.
    restarted: Option<Timestamp>,
    /// Streams that are gone, each with the epoch that last had it.
    lost: BTreeMap<Key, (Kept, usize)>,
}

type Servers = BTreeMap<Arc<Subject>, Result<Option<Arc<Keeper>>, Hidden>>;
type Memory = BTreeMap<Arc<Subject>, Known>;

/// All servers, as they were and as they are.
struct Fleet<'a> {
    memory: &'a Memory,
    servers: &'a Servers,
    /// Built only when a stream is missing, which is rare.
    holders: OnceCell<BTreeMap<&'a Key, BTreeSet<&'a Subject>>>,
}

impl Fleet<'_> {
    /// The servers that have or had a stream of this name, in order.
    fn holders(&self, key: &Key) -> impl Iterator<Item = &Subject> {
        let all = self.holders.get_or_init(|| {
            let before = self.memory.iter().map(|(seat, known)| (seat, &known.last));
            let now = self.servers.iter();
            let now = now.filter_map(|(seat, now)| Some((seat, now.as_ref().ok()?.as_ref()?)));
            let mut all: BTreeMap<&Key, BTreeSet<&Subject>> = BTreeMap::new();
            for (seat, keeper) in before.chain(now) {
                for stream in &keeper.streams {
                    all.entry(&stream.key).or_default().insert(seat);
                }
            }
            all
        });
        all.get(key).into_iter().flatten().copied()
    }
}

impl Follow for StreamsVanished {
    type Facts = Servers;
    type State = Memory;
    const COLUMNS: &'static [&'static Declared] = kept::COLUMNS;

    fn observe(view: &View<'_>) -> Servers {
        let servers = view.shared(|| Entries::<Server>::of(view));
        servers
            .iter()
            .map(|one| (Arc::clone(one.subject()), Keeper::of(&one).map(|it| it.map(Arc::new))))
            .collect()
    }

    fn judge(memory: &mut Memory, servers: &Servers, out: &mut Judging<'_>) {
        let former_seats = follow_into_clusters(memory, servers);
        let fleet = Fleet { memory, servers, holders: OnceCell::new() };
        let looked = servers.iter().map(|(seat, now)| {
            let now = now.as_ref().map_err(Hidden::clone)?.as_ref();
            now.map(|now| look(seat, now, &fleet, out)).transpose()
        });
        let looked: Vec<Result<Option<Known>, Hidden>> = looked.collect();
        for (seat, looked) in servers.keys().zip(looked) {
            if former_seats.contains(seat) {
                continue;
            }
            let judged = looked.and_then(|known| {
                let Some(known) = known else { return Ok(Outcome::NotApplicable) };
                let judged = finding(seat, &known).map_or(Ok(Outcome::Ok), Into::into);
                memory
                    .insert(Arc::clone(seat), known)
                    .map_or(Err(Reason::FirstEpoch.into()), |_| judged)
            });
            report(Arc::clone(seat), judged, out);
        }
        for seat in former_seats {
            out.ended(seat, "the server has joined a cluster");
        }
    }
}

/// A single server that joins a cluster gets another seat, and keeps its store. Returns the former seats.
fn follow_into_clusters(memory: &mut Memory, servers: &Servers) -> Vec<Subject> {
    let mut former = Vec::new();
    for seat in servers.keys() {
        let alone = subjects::server(seat.short_name(), seat.short_name());
        let is_gone = servers.get(&alone).is_none_or(Result::is_err);
        if is_gone
            && !memory.contains_key(seat)
            && let Some(known) = memory.remove(&alone)
        {
            memory.insert(Arc::clone(seat), known);
            former.push(alone);
        }
    }
    former
}

/// What is known of a server after this epoch. It fails if a silent server may have a stream that this one lacks.
fn look(
    seat: &Subject,
    now: &Arc<Keeper>,
    fleet: &Fleet<'_>,
    at: &Judging<'_>,
) -> Result<Known, Hidden> {
    let mut known = Known {
        last: Arc::clone(now),
        epoch: at.context.epoch,
        restarted: None,
        lost: BTreeMap::new(),
    };
    let Some(before) = fleet.memory.get(seat) else { return Ok(known) };
    known.restarted =
        if before.last.process == now.process { before.restarted } else { Some(now.start) };
    let still_lost = before
        .lost
        .iter()
        .filter(|(key, (was, _))| now.get(key).is_none_or(|it| !it.continues(was)));
    known.lost = still_lost.map(|(key, lost)| (key.clone(), lost.clone())).collect();
    let is_missing =
        |was: &&Kept| was.messages > 0 && now.get(&was.key).is_none_or(|it| !it.may_continue(was));
    for was in before.last.streams.iter().filter(|_| known.restarted.is_some()).filter(is_missing) {
        let is_offline = was.level > now.level && before.last.process != now.process;
        if known.lost.len() < REMEMBERED && (is_offline || is_lost(was, fleet, at)?) {
            known.lost.entry(was.key.clone()).or_insert_with(|| (was.clone(), before.epoch));
        }
    }
    Ok(known)
}

/// Whether no server has a stream any more, and all that had it have restarted. Without a restart somebody deleted it.
fn is_lost(was: &Kept, fleet: &Fleet<'_>, at: &Judging<'_>) -> Result<bool, Hidden> {
    let has_it = |keeper: &Keeper| keeper.get(&was.key).is_some_and(|it| it.continues(was));
    let now = fleet.holders(&was.key).filter_map(|seat| fleet.servers.get(seat));
    if now.flatten().flatten().any(|now| has_it(now)) {
        return Ok(false);
    }
    let mut is_lost = true;
    let known = fleet.holders(&was.key).filter_map(|seat| fleet.memory.get_key_value(seat));
    for (seat, before) in known.filter(|(_, known)| has_it(&known.last)) {
        let now = match fleet.servers.get(seat) {
            Some(Ok(Some(now))) => now,
            Some(Err(hidden)) => return Err(hidden.clone().behind(seat)),
            _ => continue,
        };
        // The meta leader tells a server to delete its orphans half a minute after the start.
        let is_recent = |start: Timestamp| {
            millis_between(start, at.context.time) <= at.settings.millis(&AFTER_RESTART)
                && was.created < Some(start)
        };
        is_lost &= before.last.process != now.process || before.restarted.is_some_and(is_recent);
    }
    Ok(is_lost)
}

fn finding(seat: &Subject, known: &Known) -> Option<Bad> {
    let lost = || known.lost.values().map(|(kept, _)| kept);
    let level = lost().map(|kept| kept.level).min()?;
    let names: Vec<&str> = lost().map(|kept| kept.key.1.as_str()).collect();
    let messages = quantity(
        lost().map(|kept| kept.messages).fold(0, u64::saturating_add),
        "message",
        "messages",
    );
    let streams = |before: &str| {
        Phrase::from(before)
            .text(if names.len() > 1 { "streams " } else { "stream " })
            .names(&names)
    };
    let (kind, claim) = if level > known.last.level {
        let step = Phrase::from("upgrade ")
            .subject()
            .text(" to the previous version; the messages are still on disk");
        let what = streams("serve ").text(" on ").name(&known.last.version);
        (
            "offline",
            Claim::new(Verb::state("cannot", "cannot", "could not"), what, step)
                .detail(format!("API level {level} is needed"))
                .related(Relation::Implicated, [seat.clone()]),
        )
    } else {
        let step = Phrase::from("stop publishers and keep the volume of ")
            .subject()
            .text(" as it is, then check its mount and store_dir");
        let claim = Claim::new(Verb::state("has lost", "have lost", "lost"), streams(""), step)
            .detail(format!("{messages}, gone after a restart"));
        let cluster =
            Subject::Cluster { cluster: seat.named("cluster").unwrap_or_default().into() };
        (
            "lost",
            claim
                .concluded("the streams vanished after a restart, and no other server has them")
                .related(Relation::Implicated, [seat.clone()])
                .related(Relation::Implicated, [cluster]),
        )
    };
    let claim = claim.run(Command::new("nats server request jetstream --name={server} --streams"));
    let claim = if kind == "lost" {
        claim.then("search the server log for \"Detected orphaned stream\", and restore the streams from the old volume or a backup")
    } else {
        claim
    };
    let rows: Value = lost().map(|kept| json!({ "account": kept.key.0, "stream": kept.key.1, "messages": kept.messages })).collect();
    let facts =
        known.lost.values().map(|(kept, epoch)| kept.fact(seat.short_name()).recorded_in(*epoch));
    Some(Bad::of(Severity::Critical, claim).kind(kind).detail("streams", rows).facts(facts))
}
