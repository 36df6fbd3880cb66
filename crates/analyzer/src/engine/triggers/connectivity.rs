//! Decides, once for all findings, whether a server was hung or isolated, or one link was cut. That a server is
//! down is a finding, and needs no trigger.

use nats_hindsight_model::logs::{Kind, Scene, Server};

use super::absences::{Absence, Absences};
use super::by_subject::BySubject;
use super::{Trigger, majority};
use crate::engine::episode::{Episode, Period};
use crate::internal::{Relation, Trouble};
use crate::report::Subject;
use crate::verdict::{Claim, Command, Phrase, Verb};

/// An isolated server logs within this time that its Raft groups have no leader.
const COMPLAINS_MS: i64 = 25_000;

/// A server that wakes from a hang has finished complaining after this time.
const WAKES_MS: i64 = 8_000;

const ROUTES: &str = "nats server report routes --cluster={cluster}";

/// The triggers so far, and the times that they explain for each server.
struct Decided {
    triggers: Vec<Trigger>,
    periods: BySubject<Period>,
}

impl Decided {
    fn extend(&mut self, triggers: impl IntoIterator<Item = Trigger>) {
        for trigger in triggers {
            self.periods.extend(trigger.subjects.iter().map(|it| (it, trigger.period)));
            self.triggers.push(trigger);
        }
    }
}

pub(super) fn decide(
    tracks: &[&Absences],
    others: &[Trigger],
    scene: Option<&Scene>,
    episodes: &mut Vec<Episode>,
) -> Vec<Trigger> {
    let recorded = tracks.iter().flat_map(|track| track.cuts());
    let mut all = Decided { triggers: Vec::new(), periods: BySubject::new([]) };
    all.extend(recorded.map(|cut| link_cut(cut.ends.clone(), cut.period)));
    all.extend(logged_cuts(scene, episodes));
    // Each end logs that the other is unreachable, which the rest of the cluster contradicts.
    episodes.retain(|it| {
        !(it.span.is_exact() && is_unresponsive(it) && all.periods.covers(&it.subject, it.period()))
    });
    let mut hidden = majority::out_of_sight(tracks, scene, episodes);
    let is_open = |all: &Decided, server: &Subject, period: Period| {
        !all.periods.covers(server, period) && !hidden.covers(server, period)
    };
    for track in tracks {
        let lone: Vec<&Absence> = track.all().filter(|it| it.was_alone).collect();
        for alone in &lone {
            all.extend(majority::alone(alone, track, scene, episodes));
        }
        let own = of_servers(episodes);
        for away in track.all().filter(|it| it.was_missed && !it.is_restart() && !it.said_farewell)
        {
            // Seen from a server that is alone, everybody else is away.
            let is_majority = lone.iter().any(|it| it.period.overlaps(away.period));
            if !is_majority && is_open(&all, &away.before.subject, away.period) {
                all.extend(of_absence(away, scene, own.of(&away.before.subject)));
            }
        }
    }
    for episode in episodes.iter().filter(|it| is_unresponsive(it)) {
        if is_open(&all, &episode.subject, episode.period()) {
            all.extend(
                by_own_log(&episode.subject, episode.period(), scene)
                    .filter(|it| it.trouble == Trouble::ServerIsolated),
            );
        }
    }
    let (own, of_raft) = (of_servers(episodes), of_raft_peers(episodes));
    for elections in others.iter().filter(|it| it.trouble == Trouble::Elections) {
        // A leader that was told to step down stays in contact.
        let (server, period) = (&elections.subjects[0], elections.period);
        let misses = |it: &&Episode| {
            it.trouble() == Trouble::ReplicaOffline
                && it.period().overlaps(period)
                && it.circumstances().related_by(Relation::MissingPeer).any(|peer| peer == server)
        };
        if of_raft.of(server).iter().any(misses)
            && !all.periods.covers(server, period)
            && !own.of(server).iter().any(|it| is_down(it, server, period))
        {
            all.extend([unreachable(server, period)]);
        }
    }
    let mut all = all.triggers;
    for trigger in &mut all {
        backdate(trigger, &of_raft);
    }
    for cut in all.iter().filter(|it| it.trouble == Trouble::LinkCut) {
        hidden.extend(cut.subjects.iter().map(|end| (end, cut.period)));
    }
    majority::hide_assets(&hidden, episodes);
    all
}

/// The episodes in which a server is down or has stale connections.
fn of_servers(episodes: &[Episode]) -> BySubject<&Episode> {
    let counts =
        |it: &&Episode| matches!(it.trouble(), Trouble::ServerDown | Trouble::StaleConnection);
    BySubject::new(episodes.iter().filter(counts).map(|it| (&it.subject, it)))
}

/// The episodes in which a Raft group lacks a member or a leader, by their subject and by each missing peer.
fn of_raft_peers(episodes: &[Episode]) -> BySubject<&Episode> {
    let of_raft = episodes.iter().filter(|it| {
        matches!(it.trouble(), Trouble::ReplicaOffline | Trouble::NoLeader | Trouble::NoMetaLeader)
    });
    BySubject::new(of_raft.flat_map(|it| {
        let peers = it.circumstances().related_by(Relation::MissingPeer);
        peers.chain([&it.subject]).map(move |peer| (peer, it))
    }))
}

/// Raft peers miss a server, and it misses them, long before its routes close.
fn backdate(trigger: &mut Trigger, of_raft: &BySubject<&Episode>) {
    let lead = trigger.period.began() - COMPLAINS_MS..=trigger.period.by;
    for episode in trigger.subjects.iter().flat_map(|server| of_raft.of(server)) {
        let period = episode.period();
        if lead.contains(&period.began()) {
            trigger.period = Period {
                after: trigger.period.after.min(period.began() - 1),
                by: trigger.period.by.min(period.by),
                ..trigger.period
            };
        }
    }
}

fn of_absence(away: &Absence, scene: Option<&Scene>, episodes: &[&Episode]) -> Option<Trigger> {
    let server = &away.before.subject;
    if let Some(decided) = by_own_log(server, away.period, scene) {
        return Some(decided);
    }
    away.after.as_ref()?;
    if counted_stale(away, episodes.iter().copied()) {
        return Some(isolated(
            server,
            away.period,
            "it kept running, and closed its own routes as stale",
        ));
    }
    let is_said = episodes.iter().any(|it| is_down(it, server, away.period) && is_unresponsive(it));
    (!is_said).then(|| unreachable(server, away.period))
}

/// A process that stands still sends no pings, so it finds no connection stale.
fn counted_stale<'a>(away: &Absence, episodes: impl IntoIterator<Item = &'a Episode>) -> bool {
    episodes.into_iter().any(|it| {
        it.subject == away.before.subject
            && it.trouble() == Trouble::StaleConnection
            && it.circumstances().kind == "links"
            && !it.span.is_exact()
            && it.period().overlaps(away.period)
    })
}

/// Whether a server that did not answer is known to have worked in that time.
pub(super) fn kept_running(away: &Absence, scene: Option<&Scene>, episodes: &[Episode]) -> bool {
    let log = scene.and_then(|scene| scene.server(away.before.subject.short_name()));
    let kinds = [Kind::RouteClosed, Kind::RouteUnreachable, Kind::Leader, Kind::MetaLeader];
    let has_logged = log.is_some_and(|log| {
        !times(log, &kinds, away.period.by + WAKES_MS, away.period.until - 2 * WAKES_MS).is_empty()
    });
    !away.is_restart()
        && !away.said_farewell
        && (has_logged || (away.after.is_some() && counted_stale(away, episodes)))
}

pub(super) fn is_unresponsive(episode: &Episode) -> bool {
    episode.trouble() == Trouble::ServerDown
        && episode.circumstances().kind == "unresponsive"
        && episode.span.clock.is_none()
}

fn is_down(episode: &Episode, server: &Subject, period: Period) -> bool {
    episode.subject == *server
        && episode.trouble() == Trouble::ServerDown
        && episode.period().overlaps(period)
}

/// Two servers that miss each other, while a third one whose log covers that time misses neither.
fn logged_cuts(scene: Option<&Scene>, episodes: &[Episode]) -> Vec<Trigger> {
    let is_missed_by = |episode: &Episode, server: &Subject| {
        episode.circumstances().related_by(Relation::MissedBy).eq([server])
    };
    let missed: Vec<&Episode> = episodes.iter().filter(|it| is_unresponsive(it)).collect();
    let by_server = BySubject::new(missed.iter().map(|one| (&one.subject, *one)));
    let mut all = Vec::new();
    for one in &missed {
        let is_other_end = |other: &&&Episode| {
            one.subject < other.subject
                && is_missed_by(one, &other.subject)
                && is_missed_by(other, &one.subject)
                && one.period().overlaps(other.period())
        };
        let witness = one.circumstances().related_by(Relation::MissedBy).next();
        let of_witness = witness.map(|server| by_server.of(server));
        let Some(other) = of_witness.into_iter().flatten().find(is_other_end) else { continue };
        let covering = scene.iter().flat_map(|scene| &scene.servers).filter(|log| {
            log.is_whole()
                && log.cluster.as_deref() == one.subject.named("cluster")
                && log.from / 1000 < one.period().by
        });
        if covering.take(3).count() > 2 {
            all.push(link_cut([one.subject.clone(), other.subject.clone()], one.period()));
        }
    }
    all
}

/// A server that is cut off keeps complaining, and one that hangs logs nothing until it wakes.
fn by_own_log(server: &Subject, period: Period, scene: Option<&Scene>) -> Option<Trigger> {
    let log = scene?.server(server.short_name()).filter(|log| log.is_whole())?;
    let from = period.began().saturating_sub(WAKES_MS);
    if !times(log, &[Kind::Start, Kind::LameDuck, Kind::Shutdown], period.began(), period.until)
        .is_empty()
    {
        return None;
    }
    let complaints = times(
        log,
        &[Kind::MetaNoLeader, Kind::StreamNoQuorum, Kind::ConsumerNoQuorum, Kind::RouteClosed],
        from,
        period.until,
    );
    let (first, last) = (*complaints.iter().min()?, *complaints.iter().max()?);
    if last - first > WAKES_MS && first < period.until.saturating_sub(2 * WAKES_MS) {
        return Some(isolated(server, period, "it kept running and logging, but reached no peer"));
    }
    let has_jetstream = !log.bursts(Kind::MetaLeader).is_empty();
    (has_jetstream && first - period.by > COMPLAINS_MS).then(|| {
        let step = Phrase::from("check the host of ")
            .subject()
            .text(" for a paused VM or container, swapping or CPU starvation");
        let claim = Claim::new(Verb::BE, "hung and unreachable", step)
            .detail("its process logged nothing in that time, and then went on");
        Trigger::new(Trouble::ServerHung, server.clone(), claim, period)
    })
}

/// When bursts of some kinds began or ended within a time, in milliseconds.
pub(super) fn times(log: &Server, kinds: &[Kind], from: i64, until: i64) -> Vec<i64> {
    let bursts = kinds.iter().flat_map(|kind| log.bursts(*kind));
    let all = bursts.flat_map(|burst| [burst.first.time / 1000, burst.last().time / 1000]);
    all.filter(|time| (from..=until).contains(time)).collect()
}

fn link_cut(ends: [Subject; 2], period: Period) -> Trigger {
    let step = Phrase::from("check the network and the firewall between ")
        .subject()
        .text(" on their cluster ports");
    let claim = Claim::new(Verb::HAVE, "no route to each other", step)
        .run(Command::new(ROUTES))
        .detail("both kept running, and in contact with the rest of the cluster");
    Trigger {
        trouble: Trouble::LinkCut,
        subjects: ends.into(),
        claim,
        period,
        backlog: None,
        if_planned: None,
    }
}

pub(super) fn isolated(server: &Subject, period: Period, because: &str) -> Trigger {
    let step = Phrase::from("check the network and the firewall between ")
        .subject()
        .text(" and its peers");
    let claim = Claim::new(Verb::BE, "cut off from its peers", step)
        .run(Command::new(ROUTES))
        .detail(because);
    Trigger::new(Trouble::ServerIsolated, server.clone(), claim, period)
}

fn unreachable(server: &Subject, period: Period) -> Trigger {
    let step = Phrase::from("check the host and the network of ").subject();
    let claim = Claim::new(Verb::BE, "hung or cut off", step)
        .at_that_time()
        .detail("its peers did not hear it, and it did not restart");
    Trigger::new(Trouble::ServerUnreachable, server.clone(), claim, period)
}
