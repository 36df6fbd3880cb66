//! `HINT_001`: servers that their peers could not reach, or whose own log shows that they were down.
//!
//! A route that closes proves nothing by itself: a healthy start closes several.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::logs::{Burst, Kind, Link, SECOND, Scene, Server};

use super::ends::{self, End, How};
use super::kit::{
    AWAY, MINUTE, first, is_leaving, peer_of, quotes, reconnected, seat, seen_until,
    waited_at_start,
};
use super::peers::Peers;
use super::restarts::find_cause;
use crate::internal::Relation;
use crate::releases::Releases;
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Episode, Hearing, Phrase, Quote, Verb};

/// How far the logs of two servers may be apart on the same moment.
const SLACK: i64 = 5 * SECOND;

/// Most servers that are named as the possible cause of another finding.
const CAUSES: usize = 16;

/// A time in which a server was away.
#[expect(clippy::struct_excessive_bools, reason = "the observations are independent")]
struct Absence<'a> {
    /// Its name, or else its address.
    name: &'a str,
    is_named: bool,
    /// The servers that missed it. Its own log may be the only one that shows it.
    witnesses: Vec<&'a Server>,
    from: i64,
    seen: i64,
    until: Option<i64>,
    is_long: bool,
    is_stale: bool,
    /// Whether it merely started after the servers that missed it.
    is_late: bool,
    quotes: Vec<Quote>,
}

type Ends<'a> = BTreeMap<&'a str, Vec<End<'a>>>;

pub(crate) fn lost(scene: &Scene, out: &mut Hearing<'_>) {
    for episode in episodes(scene, out.settings.releases()) {
        out.tell(episode);
    }
}

/// The servers of a scene that were lost at some time. The engine finds out which of them were at a given one.
pub(super) fn lost_servers(scene: &Scene) -> Vec<Subject> {
    // The release data only changes what is said of a server.
    let all = episodes(scene, Releases::built_in()).into_iter().map(|episode| episode.subject);
    all.collect::<BTreeSet<_>>().into_iter().take(CAUSES).collect()
}

fn episodes(scene: &Scene, data: &Releases) -> Vec<Episode> {
    let peers = Peers::of(scene);
    let ends: Ends<'_> =
        scene.servers.iter().map(|it| (it.name.as_str(), ends::of(it, &peers, data))).collect();
    let mut all = unreachable(scene, &peers);
    all.extend(stale(scene, &peers));
    all.iter_mut().filter(|it| !it.is_named).for_each(|it| it.name_by_time(&ends));
    for server in &scene.servers {
        all.extend(ends[server.name.as_str()].iter().filter_map(|end| Absence::own(server, end)));
    }
    all.sort_by_key(|absence| (absence.name, absence.from));
    all.dedup_by(|next, kept| kept.absorbs(next));
    all.iter().filter_map(|absence| absence.episode(scene, &ends)).collect()
}

fn unreachable<'a>(scene: &'a Scene, peers: &Peers<'a>) -> Vec<Absence<'a>> {
    let all = scene
        .bursts(Kind::RouteUnreachable)
        .into_iter()
        .filter(|(witness, it)| !is_leaving(witness, it));
    let absence = |(witness, burst): (&'a Server, &'a Burst)| {
        let (name, time) = (peers.name(&burst.about.peer), burst.first.time);
        let before = witness.between(Kind::RouteClosed, time - 3 * SECOND..time);
        let closed = before.iter().find(|it| {
            it.class != "Duplicate Route" && peers.of_routes(it).is_none_or(|it| Some(it) == name)
        });
        let back = reconnected(witness, Link::Route, burst.last().time, |_| true)
            .filter(|_| !witness.is_excerpt);
        let closing = closed.map(|closed| first("route closed", witness, closed));
        Absence {
            name: name.unwrap_or(if burst.about.peer.is_empty() {
                "(unknown)"
            } else {
                &burst.about.peer
            }),
            is_named: name.is_some(),
            witnesses: vec![witness],
            from: closed.map_or(time, |closed| closed.first.time),
            seen: seen_until(witness, burst),
            until: back.map(|back| back.first.time.max(burst.last().time)),
            // Attempts are at least a second apart, so their count also proves a duration.
            is_long: burst.duration().max(burst.most.min(3600).cast_signed() * SECOND - SECOND)
                >= AWAY,
            is_stale: false,
            is_late: waited_at_start(witness, burst, back),
            quotes: closing.into_iter().chain(quotes("no route", witness, burst)).collect(),
        }
    };
    // A server may list its own address among its routes, and fail to resolve it.
    all.map(absence).filter(|absence| absence.name != absence.witnesses[0].name).collect()
}

/// Routes that closed because pings went unanswered.
fn stale<'a>(scene: &'a Scene, peers: &Peers<'a>) -> Vec<Absence<'a>> {
    let mut all: Vec<Absence<'a>> = Vec::new();
    for (witness, burst) in
        scene.bursts(Kind::RouteClosed).into_iter().filter(|it| it.1.class == "Stale Connection")
    {
        let (name, time) = (peers.of_routes(burst), burst.last().time);
        // The kernel of a hung server accepts the next connection at once, which proves nothing.
        let back = reconnected(witness, Link::Route, time + SLACK, |_| true)
            .filter(|_| !witness.is_excerpt);
        all.push(Absence {
            name: name.or(burst.addresses.values().first().copied()).unwrap_or("(unknown)"),
            is_named: name.is_some(),
            witnesses: vec![witness],
            from: burst.first.time,
            seen: time,
            until: back.map(|back| back.first.time),
            is_long: true,
            is_stale: true,
            is_late: false,
            quotes: vec![first("stale route", witness, burst)],
        });
    }
    // The routes of a pool go stale one by one, and only some of their addresses tell the peer.
    for at in 0..all.len() {
        let near = all[at.saturating_sub(CAUSES)..all.len().min(at + CAUSES)]
            .iter()
            .filter(|it| (it.from - all[at].from).abs() < MINUTE);
        let name =
            near.map(|it| (it.is_named, it.name)).rev().max_by_key(|(is_named, _)| *is_named);
        if let Some((is_named, name)) = name.filter(|_| !all[at].is_named) {
            (all[at].is_named, all[at].name) = (is_named, name);
        }
    }
    // A server that wakes from a hang, or is cut off, finds all its peers stale.
    let mut accusers: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for absence in &all {
        accusers.entry(absence.name).or_default().insert(&absence.witnesses[0].name);
    }
    let count = |name: &str| accusers.get(name).map_or(0, BTreeSet::len);
    all.retain(|absence| count(&absence.witnesses[0].name) <= count(absence.name));
    all
}

/// The end of a process that a time follows, before the next one started.
fn end_before<'e, 'a>(ends: &'e [End<'a>], time: i64) -> Option<&'e End<'a>> {
    let end = &ends[ends.partition_point(|end| end.last_line <= time + SLACK).checked_sub(1)?];
    end.next
        .map_or(end.how != How::NotKnown, |next| time <= next.first.time + SECOND)
        .then_some(end)
}

impl<'a> Absence<'a> {
    /// The time between two processes, or after the last one, as far as it is known.
    fn own(server: &'a Server, end: &End<'a>) -> Option<Self> {
        let (from, until) =
            (end.time.unwrap_or(end.last_line), end.next.map(|next| next.first.time));
        let is_long = end.how == How::Crashed
            && until.is_none_or(|until| end.time.is_some() && until - from >= AWAY);
        let (name, seen) = (&server.name, until.unwrap_or(from));
        let (witnesses, quotes) = (Vec::new(), Vec::new());
        (end.time.is_some() || end.how == How::Crashed).then_some(Self {
            name,
            is_named: true,
            witnesses,
            from,
            seen,
            until,
            is_long,
            is_stale: false,
            is_late: false,
            quotes,
        })
    }

    /// Takes the name of the only server whose own log shows that it was down then.
    fn name_by_time(&mut self, ends: &Ends<'a>) {
        let others = ends.iter().filter(|(name, _)| **name != self.witnesses[0].name);
        let mut down = others.filter(|(_, ends)| end_before(ends, self.from).is_some());
        if let (Some((name, _)), None) = (down.next(), down.next()) {
            (self.name, self.is_named) = (name, true);
        }
    }

    fn absorbs(&mut self, next: &mut Self) -> bool {
        let reach = self.until.map_or(self.seen + 3 * MINUTE, |until| {
            until + if self.is_stale { MINUTE } else { -SECOND }
        });
        if self.name != next.name || next.from > reach.max(self.from + SECOND) {
            return false;
        }
        let is_own = |absence: &Self| absence.witnesses.is_empty() && absence.until.is_some();
        if is_own(next) || (!is_own(self) && next.seen > self.until.unwrap_or(self.seen)) {
            self.until = next.until;
        }
        self.until = self.until.or(next.until.filter(|until| *until >= self.seen));
        self.seen = self.seen.max(next.seen);
        (self.is_long, self.is_stale) =
            (self.is_long || next.is_long, self.is_stale || next.is_stale);
        self.is_late &= next.is_late;
        self.witnesses.append(&mut next.witnesses);
        self.quotes.append(&mut next.quotes);
        true
    }

    fn episode(&self, scene: &Scene, ends: &Ends<'_>) -> Option<Episode> {
        let own = scene.server(self.name);
        let end = ends.get(self.name).and_then(|ends| end_before(ends, self.from));
        let subject = peer_of(scene, self.witnesses.first().copied().or(own)?, self.name);
        let witnesses: BTreeSet<&str> = self.witnesses.iter().map(|it| it.name.as_str()).collect();
        let witnesses: Vec<&str> = witnesses.into_iter().collect();
        let is_running = own.is_some_and(|own| {
            own.runs.iter().any(|run| run.from < self.from && self.from + AWAY / 2 < run.to)
        });
        // Mixed lines do not show who shut down, only that somebody did.
        let farewells = |it: &&Server| {
            it.is_mixed
                && !it.between(Kind::Shutdown, self.from - MINUTE..self.from + SLACK).is_empty()
        };
        let is_ordered =
            end.is_some_and(|end| end.how.is_ordered()) || self.witnesses.iter().any(farewells);
        let kind =
            if end.is_none() && (self.is_stale || is_running) { "unresponsive" } else { "lost" };
        let is_late = self.is_late && end.is_none() && !is_running;
        let severity = if is_ordered || is_late { Severity::Info } else { Severity::Warning };
        let claim = self.claim(end, &witnesses, is_running);
        let missed_by: BTreeSet<Subject> =
            self.witnesses.iter().map(|witness| seat(witness)).collect();
        let claim = claim.related(Relation::MissedBy, missed_by);
        let start =
            own.zip(end.and_then(|end| end.next)).map(|(own, start)| first("start", own, start));
        let mut quotes: Vec<Quote> = end.iter().flat_map(|end| end.quotes.clone()).collect();
        let others: Vec<Quote> =
            self.quotes.iter().filter(|it| !quotes.contains(it)).cloned().collect();
        quotes.extend(start.into_iter().chain(others));
        let mut episode = Episode::new(subject, (kind, severity), claim, self.from)
            .lasting(self.seen, self.until.map(|until| self.woke(own, until)))
            .quoting(quotes)
            .detail("missed_by", witnesses)
            .if_enough(self.is_long)
            .explaining(end.is_some_and(|end| end.how != How::NotKnown));
        episode.is_vague = !self.is_named;
        Some(end.into_iter().fold(episode, |episode, end| end.add_details(episode)))
    }

    /// The kernel of a hung server accepts routes for it. It is back when it closes the old ones itself.
    fn woke(&self, own: Option<&Server>, until: i64) -> i64 {
        let closed = own
            .filter(|_| self.is_stale)
            .and_then(|own| own.between(Kind::RouteClosed, self.from..until + 2 * MINUTE).first());
        closed.map_or(until, |closed| closed.first.time.max(until))
    }

    fn claim(&self, end: Option<&End<'_>>, witnesses: &[&str], is_running: bool) -> Claim {
        if let Some(crash) = end.and_then(|end| end.crash.as_ref()) {
            let claim = Claim::new(
                Verb::BE,
                Phrase::from("down ").sentence(&crash.in_words()),
                crash.step(),
            )
            .together("down")
            .then(Phrase::from("bring ").subject().text(" back online"))
            .detail(Phrase::default().sentence(&crash.error()))
            .afterwards(crash.step());
            return crash.lookup.qualify(claim);
        }
        let down = |detail: Phrase, step: Phrase| {
            Claim::new(Verb::BE, "down", Phrase::from("bring ").subject().text(" back online"))
                .then(step.clone())
                .at_that_time()
                .detail(detail)
                .afterwards(step)
        };
        let stopped = || Phrase::from("find out who stopped ").subject();
        let look = Phrase::from("check the process and the network of ").subject();
        let unreachable = |detail: Phrase| {
            Claim::new(Verb::BE, "unreachable", look.clone())
                .detail(detail)
                .afterwards(look.clone())
        };
        match end.map(|end| (end.how, end)) {
            Some((How::LameDuck, _)) => down("shut down after lame duck mode".into(), stopped()),
            Some((How::Shutdown, _)) => down("shut down cleanly".into(), stopped()),
            Some((_, end @ End { cause: Some((cause, _)), .. })) => down(Phrase::default().sentence(cause), find_cause(end)),
            Some((How::WithoutNotice, end)) => down("killed or crashed".into(), find_cause(end))
                .concluded("the routes closed, and the log has no shutdown before the next start"),
            _ if self.is_stale => unreachable("hung or cut off, so its routes went stale".into())
                .concluded("pings went unanswered, which began a minute or more before the first line about it"),
            _ if is_running => unreachable(Phrase::from("its process was running, but ").names(witnesses).text(" could not connect")),
            _ => unreachable("stopped, crashed or cut off".into())
                .concluded("its peers could not connect, and to them a clean shutdown looks like a crash"),
        }
    }
}
