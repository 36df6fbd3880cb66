//! Planned work. It absorbs the effects that are expected of it, and what exceeds them stays a problem.

use std::collections::BTreeSet;

use nats_hindsight_checks::causes::expected_of;
use nats_hindsight_model::logs::{Kind, Scene};

use super::Trigger;
use super::absences::{Absence, Absences};
use super::connectivity::times;
use crate::engine::episode::{Episode, Period};
use crate::internal::{Relation, Trouble};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Phrase, Verb};

/// The longest that one server of a rolling restart is away, and the longest pause before the next one.
const STEP_MS: i64 = 600_000;

/// The time after planned work in which its effects have to end.
const SETTLES_MS: i64 = 60_000;

/// The longest that an election takes.
const ELECTION_MS: i64 = 15_000;

/// Servers that start within this time of each other were restarted together, unless something shows otherwise.
const TOGETHER_MS: i64 = 5000;

pub(super) fn of_servers(
    track: &Absences,
    scene: Option<&Scene>,
    episodes: &[Episode],
) -> Vec<Trigger> {
    // Without events and a log, nothing shows how a process ended, and the pattern has to decide.
    let is_unwitnessed = |it: &Absence| {
        !track.is_recorded
            && scene.and_then(|scene| scene.server(it.before.subject.short_name())).is_none()
    };
    let orderly: Vec<&Absence> =
        track.all().filter(|it| is_orderly(it, scene) || is_unwitnessed(it)).collect();
    let mut restarts: Vec<&Absence> = orderly
        .iter()
        .copied()
        .filter(|it| it.is_restart() && it.period.until - it.period.by < STEP_MS)
        .collect();
    restarts.sort_by_key(|it| (it.before.subject.cluster(), started(it)));
    // The replies of an epoch arrive some seconds after its start. Scrapes are spread over the whole interval.
    let is_next = |a: &&Absence, b: &&Absence| {
        let spread_ms =
            if track.is_recorded { 0 } else { (b.period.by - b.period.after).min(SETTLES_MS) };
        a.before.subject.cluster() == b.before.subject.cluster()
            && b.period.by - a.period.until < STEP_MS
            && started(a) < b.period.by + spread_ms.max(ELECTION_MS / 3)
            && started(b) - started(a) > 1000
    };
    let planned = restarts.chunk_by(is_next).flat_map(|run| {
        let is_whole = is_whole_round(run, track);
        run.iter().copied().filter(move |it| is_whole || is_orderly(it, scene))
    });
    let planned: Vec<&Absence> = planned.collect();
    let mut all: Vec<Trigger> = planned.chunk_by(is_next).filter_map(rolling).collect();
    let removals: Vec<&Episode> =
        episodes.iter().filter(|it| it.trouble() == Trouble::PeerRemoval).collect();
    for left in orderly.iter().filter(|it| it.after.is_none()) {
        // Nobody reacts to a crash with a peer removal within a minute.
        let latest_ms = if is_orderly(left, scene) {
            STEP_MS - 1
        } else if left.was_missed {
            SETTLES_MS
        } else {
            continue;
        };
        let is_near = |it: &&Episode| {
            (1 - STEP_MS..=latest_ms).contains(&(it.span.opened_ms() - left.period.by))
        };
        if let Some(removal) = removals.iter().copied().find(is_near).map(Episode::period) {
            let period = Period {
                after: left.period.after.min(removal.began()),
                by: left.period.by.min(removal.by),
                until: left.period.by.max(removal.by),
            };
            all.push(scaled(
                Trouble::ScaleIn,
                "shut down and removed from the meta group",
                &left.before.subject,
                period,
            ));
        }
    }
    all.extend(track.joined.iter().map(|(server, period)| {
        scaled(Trouble::ScaleOut, "added to its cluster", server, *period)
    }));
    all
}

/// Whether every server of a cluster restarted in its turn, which crashes rarely do.
fn is_whole_round(restarts: &[&Absence], track: &Absences) -> bool {
    let size = restarts
        .first()
        .and_then(|it| Some(track.servers_since(&it.before.subject.cluster()?, it.period.after)));
    size == Some(restarts.len())
        && restarts.windows(2).all(|pair| started(pair[1]) - started(pair[0]) > TOGETHER_MS)
}

/// A process that has just started may have answered no request that tells its start.
fn started(restart: &Absence) -> i64 {
    restart.after.as_ref().and_then(|after| after.start_ms).unwrap_or(restart.period.until)
}

fn is_orderly(absence: &Absence, scene: Option<&Scene>) -> bool {
    let log = scene.and_then(|scene| scene.server(absence.before.subject.short_name()));
    let Period { after, by, .. } = absence.period;
    // A collector can miss the farewell of the server that it is connected to.
    let is_upgraded =
        absence.after.as_ref().is_some_and(|after| after.version != absence.before.version);
    is_upgraded
        || absence.said_farewell
        || log.is_some_and(|log| {
            !times(log, &[Kind::LameDuck, Kind::Shutdown], after, by + ELECTION_MS).is_empty()
        })
}

/// Several servers were restarted in an orderly way, one at a time.
fn rolling(restarts: &[&Absence]) -> Option<Trigger> {
    let servers: BTreeSet<&Subject> = restarts.iter().map(|it| &it.before.subject).collect();
    // Failing probes also end servers in an orderly way, but the same ones again and again.
    if servers.len() < 2 || servers.len() < restarts.len() {
        return None;
    }
    let (first, last) = (restarts.first()?, restarts.last()?);
    let what = match (&first.before.version, &last.after.as_ref()?.version) {
        (Some(old), Some(new)) if old != new => {
            let is_up = nats_hindsight_model::version::order(old, new).is_lt();
            Phrase::from(if is_up {
                "a rolling upgrade from "
            } else {
                "a rolling downgrade from "
            })
            .name(old)
            .text(" to ")
            .name(new)
        }
        _ => "a rolling restart".into(),
    };
    let names: Vec<&str> = restarts.iter().map(|it| it.before.subject.short_name()).collect();
    let claim = Claim::new(
        Verb::event("had"),
        what,
        "before the next restart, check that every server passes its health check",
    )
    .run(Command::new("nats server report health"))
    .detail(Phrase::default().names(&names).text(" restarted one at a time"))
    .related(Relation::Affects, servers.into_iter().cloned());
    Some(Trigger::new(
        Trouble::RollingRestart,
        first.before.subject.cluster()?,
        claim,
        Period { until: last.period.until, ..first.period },
    ))
}

fn scaled(trouble: Trouble, what: &str, server: &Subject, period: Period) -> Trigger {
    let claim = Claim::new(Verb::WAS, what, "check that all peers of the meta group are current")
        .run(Command::new("nats server report jetstream"))
        .related(Relation::Affects, [server.clone()]);
    Trigger::new(trouble, server.clone(), claim, period)
}

/// Makes the expected effects of planned work information about that work.
pub(super) fn absorb(triggers: &[Trigger], episodes: &mut [Episode]) {
    for work in triggers.iter().filter(|it| !expected_of(it.trouble).is_empty()) {
        for episode in episodes.iter_mut().filter(|it| is_expected(it, work)) {
            episode.set_severity(Severity::Info);
            episode
                .claim
                .circumstances_mut()
                .related
                .push((Relation::PartOf, work.subjects[0].clone()));
        }
    }
}

fn is_expected(episode: &Episode, work: &Trigger) -> bool {
    let (trouble, known, own) = (episode.trouble(), episode.circumstances(), &work.subjects[0]);
    if !expected_of(work.trouble).contains(&trouble)
        || known.reason.is_some()
        || episode.span.clock.is_some()
    {
        return false;
    }
    let period = episode.period();
    let is_worked_on = |server: &Subject| {
        work.claim.circumstances().related_by(Relation::Affects).any(|it| it == server)
    };
    let is_in_scope = match (own, &episode.subject) {
        (Subject::Stream { .. } | Subject::Service { .. }, other) => {
            other == own || other.stream().as_ref() == Some(own)
        }
        (_, Subject::MetaGroup { .. }) => true,
        (_, server) if matches!(trouble, Trouble::ServerDown | Trouble::Restart) => {
            is_worked_on(server)
        }
        (_, other) => other.cluster() == own.cluster(),
    };
    let has_ended = period.until <= work.period.until.saturating_add(SETTLES_MS)
        || episode.claim.is_event()
        || (work.trouble == Trouble::ScaleIn && trouble == Trouble::ServerDown);
    // A single replica is offline with its server. A group of several may only hold an election.
    let is_outage = matches!(trouble, Trouble::NoLeader | Trouble::NoMetaLeader)
        && !known.is_single_replica
        && (known.silent_peers.len() > 1 || episode.span.last_seen_ms() - period.by > ELECTION_MS);
    is_in_scope
        && has_ended
        && !is_outage
        && episode.span.opened.moment.epoch > 0
        && (work.period.after..=work.period.until.saturating_add(ELECTION_MS)).contains(&period.by)
        && known.related_by(Relation::MissingPeer).all(is_worked_on)
}
