//! Streams and consumers without a quorum. `has NO quorum` is the view of one replica, so it is held against the log
//! of the last leader.

use std::collections::BTreeMap;

use nats_hindsight_model::logs::{About, Kind, Link, SECOND, Scene};

use super::absences::lost_servers;
use super::kit::{Said, asset, first, is_leaving, reconnected, repeated};
use crate::internal::Relation;
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Command, Episode, Hearing, Phrase, Verb};

pub(super) const LOSE: Verb = Verb::state("has lost", "have lost", "lost");

/// `JETSTREAM_008`.
pub(crate) fn stream_lost(scene: &Scene, out: &mut Hearing<'_>) {
    tell(scene, Kind::StreamNoQuorum, false, out);
}

/// `CONSUMER_003`.
pub(crate) fn consumer_lost(scene: &Scene, out: &mut Hearing<'_>) {
    tell(scene, Kind::ConsumerNoQuorum, false, out);
}

/// `HINT_005`.
pub(crate) fn stream_replica(scene: &Scene, out: &mut Hearing<'_>) {
    tell(scene, Kind::StreamNoQuorum, true, out);
}

/// `CONSUMER_001`.
pub(crate) fn consumer_replica(scene: &Scene, out: &mut Hearing<'_>) {
    tell(scene, Kind::ConsumerNoQuorum, true, out);
}

fn by_group(scene: &Scene, kind: Kind) -> BTreeMap<&About, Vec<Said<'_>>> {
    let mut groups: BTreeMap<&About, Vec<Said<'_>>> = BTreeMap::new();
    for (server, burst) in scene.bursts(kind) {
        groups.entry(&burst.about).or_default().push((server, burst));
    }
    groups
}

/// Those of a list in the order of time that begin after one time and not after another.
pub(super) fn within<'s, 'a>(all: &'s [Said<'a>], after: i64, until: i64) -> &'s [Said<'a>] {
    let upto = |time| all.partition_point(|(_, burst)| burst.first.time <= time);
    all.get(upto(after)..upto(until)).unwrap_or_default()
}

/// Whether the last leader is another server, and its process went on without complaining until the next election.
pub(super) fn is_led(
    complaint: Said<'_>,
    elected: Option<Said<'_>>,
    complaints: &[Said<'_>],
    next: Option<i64>,
) -> bool {
    let time = complaint.1.first.time;
    elected.is_some_and(|(leader, election)| {
        // A leader without a quorum says so within 20 s. What it says later is another matter.
        let until = next.unwrap_or(i64::MAX).min(time + 25 * SECOND);
        let later = within(complaints, election.first.time, until);
        leader.name != complaint.0.name
            && leader.is_whole()
            && leader.runs[election.run].to >= time - 2 * SECOND
            && !later.iter().take(1000).any(|(server, _)| server.name == leader.name)
    })
}

/// The claim that a Raft group has lost its quorum.
pub(super) fn lost_quorum(lost: &[Subject]) -> Claim {
    Claim::new(LOSE, "quorum", "bring the missing servers back online, or restore their routes")
        .run(Command::new("nats server report jetstream"))
        .afterwards("to find the cause, check which servers were down or cut off")
        .related(Relation::MissingPeer, lost.iter().cloned())
}

fn tell(scene: &Scene, kind: Kind, of_replicas: bool, out: &mut Hearing<'_>) {
    let groups = by_group(scene, kind);
    if groups.is_empty() {
        return;
    }
    let (leaders, lost) = (by_group(scene, Kind::Leader), lost_servers(scene));
    for (about, complaints) in groups {
        let elections = leaders.get(about).map_or(&[][..], Vec::as_slice);
        for &(server, burst) in
            complaints.iter().filter(|(server, burst)| !is_leaving(server, burst))
        {
            let elected = within(elections, i64::MIN, burst.first.time).last().copied();
            let next = within(elections, burst.first.time, i64::MAX).first();
            if is_led((server, burst), elected, &complaints, next.map(|it| it.1.first.time))
                != of_replicas
            {
                continue;
            }
            out.tell(if of_replicas {
                cut_off((server, burst))
            } else {
                let cure = within(elections, burst.last().time, i64::MAX).first().or(next);
                // A complaint with a new leader at once is the end of an election.
                let is_election =
                    cure.is_some_and(|(_, cure)| cure.first.time - burst.first.time < 2 * SECOND);
                let episode = repeated(
                    (server, burst),
                    asset(server, about),
                    ("lost", if is_election { Severity::Info } else { Severity::Critical }),
                    lost_quorum(&lost),
                );
                let seen = episode.seen;
                episode
                    .lasting(seen, cure.map(|(_, cure)| cure.first.time))
                    .quoting(cure.map(|(leader, cure)| first("new leader", leader, cure)))
            });
        }
    }
}

fn cut_off((server, burst): Said<'_>) -> Episode {
    let step = || Phrase::from("check the process and the routes of ").name(&server.name);
    let claim = Claim::new(Verb::HAVE, "an offline replica", step())
        .detail(Phrase::from("on ").name(&server.name))
        .afterwards(step())
        .concluded("that replica reports no quorum, and the log of the leader goes on without that")
        .related(Relation::MissingPeer, [super::kit::seat(server)]);
    let back = reconnected(server, Link::Route, burst.last().time, |_| true);
    let episode = repeated(
        (server, burst),
        asset(server, &burst.about),
        ("offline", Severity::Warning),
        claim,
    );
    let seen = episode.seen;
    episode.lasting(seen, back.map(|back| back.last().time))
}
