//! The meta group: no leader, too many elections, slow snapshots.

use std::collections::BTreeSet;

use nats_hindsight_model::logs::{Burst, Kind, Link, SECOND, Scene, Server};

use super::absences::lost_servers;
use super::kit::{
    AWAY, MINUTE, Restarts, Said, duration, first, happened, is_leaving, meta_group, reconnected,
    repeated, seat, waited_at_start,
};
use super::quorum::{is_led, lost_quorum, within};
use crate::internal::Relation;
use crate::meta::meta_003_meta_leader_flapping::{CHANGES, WINDOW};
use crate::meta::meta_004_meta_snapshot_slow::{SLOW, VERY_SLOW};
use crate::report::Severity;
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};
use crate::words::duration_ms;

/// The longest time from the loss of a leader to the election of the next.
const ELECTION: i64 = 15 * SECOND;

/// A time in which a server knew no meta leader.
struct Leaderless<'a> {
    said: Said<'a>,
    seen: i64,
    cure: Option<Said<'a>>,
    /// Whether the others had one.
    is_alone: bool,
}

impl Leaderless<'_> {
    fn episode(&self, episode: Episode) -> Episode {
        episode
            .lasting(self.seen, self.cure.map(|(_, cure)| cure.first.time))
            .quoting(self.cure.map(|(server, cure)| first("new leader", server, cure)))
    }
}

fn leaderless(scene: &Scene) -> Vec<Leaderless<'_>> {
    let (mut complaints, elections) =
        (scene.bursts(Kind::MetaNoLeader), scene.bursts(Kind::MetaLeader));
    complaints.retain(|(server, burst)| !is_leaving(server, burst));
    let won: Vec<Said<'_>> =
        elections.iter().copied().filter(|(_, burst)| burst.class == "self").collect();
    let mut all = Vec::new();
    for &(server, burst) in &complaints {
        let (from, run) = (burst.first.time, &server.runs[burst.run]);
        let next = within(&elections, from, i64::MAX).first().copied();
        let elected = within(&won, i64::MIN, from).last().copied();
        let is_alone =
            is_led((server, burst), elected, &complaints, next.map(|it| it.1.first.time));
        let own =
            server.between(Kind::MetaLeader, from..i64::MAX).first().map(|cure| (server, cure));
        // A server that goes on complaining has not heard of an election elsewhere.
        let cure = if is_alone || next.is_some_and(|it| it.1.first.time < burst.last().time) {
            own
        } else {
            next
        };
        let is_working = !server.between(Kind::Leader, burst.last().time..run.to + 1).is_empty();
        let goes_on = server.is_whole() && (cure.is_some() || !is_working);
        let seen = if goes_on {
            run.to.min(cure.map_or(i64::MAX, |it| it.1.first.time))
        } else {
            burst.last().time
        };
        let since_start =
            run.has_start && server.between(Kind::MetaLeader, run.from..from).is_empty();
        let is_general = is_general(scene, &complaints, elected, next);
        let rejoined = rejoined((server, burst), cure).filter(|_| !is_general);
        let (seen, cure) = rejoined.map_or((seen, cure), |time| (seen.min(time), None));
        // In an excerpt, a later election may not be the next one.
        let cure = cure.filter(|(_, cure)| !server.is_excerpt || cure.first.time < seen + MINUTE);
        // The first election has to wait until enough servers have started.
        let joined = server
            .between(Kind::LinkOpened, (seen - MINUTE / 2).max(from)..seen.max(from) + 1)
            .last();
        let is_forming = since_start
            && (cure.is_some() || rejoined.is_some())
            && waited_at_start(server, burst, joined);
        if !is_forming && seen - from >= if since_start { MINUTE } else { AWAY } {
            all.push(Leaderless { said: (server, burst), seen, cure, is_alone });
        }
    }
    all
}

/// When a server got a route, if no election followed. Only elections are logged, so a server that joins a meta
/// group with a leader never says that it has found it.
fn rejoined((server, burst): Said<'_>, cure: Option<Said<'_>>) -> Option<i64> {
    let (run, last) = (&server.runs[burst.run], burst.last().time);
    let has_had_leader = !server.between(Kind::MetaLeader, run.from..burst.first.time).is_empty();
    let is_starting = run.has_start && burst.first.time < run.from + MINUTE && !has_had_leader;
    let after = if is_starting { run.from } else { last };
    let opened = reconnected(server, Link::Route, after, |it| it.run == burst.run)?;
    let time = opened.first.time.max(last);
    cure.is_none_or(|(_, cure)| cure.first.time > time + MINUTE / 2).then_some(time)
}

/// Whether all servers of a cluster of three or more complained between two elections, so that none was the leader.
fn is_general(
    scene: &Scene,
    complaints: &[Said<'_>],
    elected: Option<Said<'_>>,
    next: Option<Said<'_>>,
) -> bool {
    let time = |said: Option<Said<'_>>| said.map(|(_, burst)| burst.first.time);
    let between =
        within(complaints, time(elected).unwrap_or(i64::MIN), time(next).unwrap_or(i64::MAX));
    let names: BTreeSet<_> = between.iter().take(1000).map(|(server, _)| &server.name).collect();
    names.len() >= scene.servers.len().max(3)
}

/// `META_006`.
pub(crate) fn no_leader(scene: &Scene, out: &mut Hearing<'_>) {
    let all = leaderless(scene);
    let lost = if all.is_empty() { Vec::new() } else { lost_servers(scene) };
    for one in all.iter().filter(|one| !one.is_alone) {
        let claim = lost_quorum(&lost)
            .concluded("no meta leader was elected for longer than an election takes");
        out.tell(one.episode(repeated(
            one.said,
            meta_group(one.said.0),
            ("lost", Severity::Critical),
            claim,
        )));
    }
}

/// For `SERVER_014`: servers without a meta leader while the others have one.
pub(super) fn cut_off(scene: &Scene) -> Vec<Episode> {
    let episode = |one: &Leaderless<'_>| {
        let step = || Phrase::from("check the routes of ").subject();
        let claim =
            Claim::new(Verb::HAVE, "no contact with the meta leader", step()).afterwards(step());
        let server = seat(one.said.0);
        one.episode(repeated(
            one.said,
            server.clone(),
            ("no_leader", Severity::Critical),
            claim.related(Relation::MissingPeer, [server]),
        ))
    };
    leaderless(scene).iter().filter(|one| one.is_alone).map(episode).collect()
}

fn leader<'a>(server: &'a Server, burst: &'a Burst) -> &'a str {
    if burst.class == "self" { &server.name } else { &burst.about.peer }
}

/// `META_003`. A leader steps down up to two minutes before its routes close, when it enters lame duck mode.
pub(crate) fn flapping(scene: &Scene, out: &mut Hearing<'_>) {
    let (restarts, window) = (Restarts::of(scene), out.micros(&WINDOW));
    let mut changes = scene.bursts(Kind::MetaLeader);
    changes.retain(|(server, burst)| server.is_whole() && !leader(server, burst).is_empty());
    // All servers log one election, and one may be known by another name than its peers use.
    changes.dedup_by(|next, kept| {
        leader(next.0, next.1) == leader(kept.0, kept.1)
            || next.1.first.time - kept.1.first.time < SECOND / 4
    });
    let time = |at: usize| changes.get(at).map_or(i64::MAX, |(_, it)| it.first.time);
    let is_unexplained = |at: &usize| {
        let until = (time(*at) + 3 * MINUTE).min(time(at + 1) - ELECTION).max(time(*at) + SECOND);
        !restarts.any_between(time(*at) - ELECTION, until)
    };
    let changes: Vec<Said<'_>> =
        (1..changes.len()).filter(is_unexplained).map(|at| changes[at]).collect();
    let many =
        usize::try_from(out.settings.count(&CHANGES)).unwrap_or(usize::MAX).saturating_add(1);
    let span = |some: &[Said<'_>]| (some[0].1.first.time, some[some.len() - 1].1.first.time);
    for close in changes.chunk_by(|a, b| b.1.first.time - a.1.first.time <= window) {
        if !close.windows(many).map(span).any(|(from, to)| to - from <= window) {
            continue;
        }
        let ((from, to), server) = (span(close), close[0].0);
        let step = "check the load, the disks and the routes of the servers that led it";
        let claim = Claim::new(Verb::state("keeps", "keep", "kept"), "changing its leader", step)
            .detail(format!(
                "{} changes within {}, and no server restarted",
                close.len(),
                duration(to - from)
            ))
            .afterwards(step);
        let episode =
            Episode::new(meta_group(server), ("flapping", Severity::Warning), claim, from);
        let quotes = close.iter().map(|(server, burst)| first("new leader", server, burst));
        out.tell(
            episode.lasting(server.to, (server.to > to + window).then_some(to)).quoting(quotes),
        );
    }
}

/// `META_004`.
pub(crate) fn slow_snapshot(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in scene.bursts(Kind::MetaSnapshotSlow) {
        let took = i64::try_from(burst.most).unwrap_or(i64::MAX);
        let severity = if took >= out.settings.millis(&VERY_SLOW) {
            Severity::Critical
        } else {
            Severity::Warning
        };
        let step = Phrase::from("check the disk of ")
            .name(&server.name)
            .text(", and reduce the number of streams and consumers");
        let claim =
            Claim::new(Verb::event("took"), format!("{} for a snapshot", duration_ms(took)), step)
                .detail(Phrase::from("on ").name(&server.name));
        if took >= out.settings.millis(&SLOW) {
            out.tell(happened((server, burst), meta_group(server), ("slow", severity), claim));
        }
    }
}
