//! What only seems lost from where the collector stands: one server's view never overrules the majority, and a
//! server behind a cut gateway or leafnode connection is out of sight.

use std::collections::BTreeSet;

use nats_hindsight_model::logs::{Kind, Scene};

use super::Trigger;
use super::absences::{Absence, Absences};
use super::by_subject::BySubject;
use super::connectivity::{is_unresponsive, isolated, kept_running, times};
use crate::engine::episode::{Episode, Period};
use crate::internal::{Relation, Trouble};
use crate::report::Subject;
use crate::verdict::{Claim, Phrase, Verb};

/// Makes a lost gateway or leafnode connection the cause of the silence behind it, unless something shows that these
/// servers ended. Returns the servers, each with the time in which it was out of sight.
pub(super) fn out_of_sight(
    tracks: &[&Absences],
    scene: Option<&Scene>,
    episodes: &mut [Episode],
) -> BySubject<Period> {
    let absences = tracks.iter().flat_map(|track| track.all());
    let absences = BySubject::new(absences.map(|it| (&it.before.subject, it)));
    let down = episodes.iter().enumerate().filter(|(_, it)| it.trouble() == Trouble::ServerDown);
    let down = BySubject::new(down.map(|(at, it)| (&it.subject, at)));
    let has_ended = |silent: &Episode| {
        let (server, period) = (&silent.subject, silent.period());
        let log = scene.and_then(|scene| scene.server(server.short_name()));
        let ends = [Kind::Start, Kind::LameDuck, Kind::Shutdown, Kind::CrashDump, Kind::Fatal];
        let mut own = absences.of(server).iter().filter(|it| it.period.overlaps(period));
        !is_unresponsive(silent)
            || silent.claim.has_cause()
            || own.any(|it| it.said_farewell || it.is_restart())
            || log.is_some_and(|log| !times(log, &ends, period.began(), period.until).is_empty())
    };
    let mut all = BySubject::new([]);
    for at in 0..episodes.len() {
        let link = &episodes[at];
        if !matches!(link.trouble(), Trouble::GatewayDown | Trouble::LeafDown) {
            continue;
        }
        let missing = link.circumstances().related_by(Relation::MissingPeer);
        let places: BTreeSet<usize> = missing.flat_map(|server| down.of(server)).copied().collect();
        let behind = places.into_iter().map(|at| &episodes[at]);
        let behind: Vec<&Episode> =
            behind.filter(|it| it.period().overlaps(link.period())).collect();
        // A single server that hangs takes its gateway with it. Several do not hang at once.
        let least = if link.trouble() == Trouble::GatewayDown { 2 } else { 1 };
        if behind.len() < least || behind.iter().copied().any(has_ended) {
            continue;
        }
        all.extend(behind.iter().map(|it| (&it.subject, it.period())));
        // The connection is listed until its pings time out.
        episodes[at].onset =
            Some(behind.iter().map(|it| it.period()).fold(link.period(), Period::joined));
        for (relation, _) in &mut episodes[at].claim.circumstances_mut().related {
            if *relation == Relation::MissingPeer {
                *relation = Relation::Affects;
            }
        }
    }
    all
}

/// A stream or consumer that is only on servers behind a cut link is not offline.
pub(super) fn hide_assets(hidden: &BySubject<Period>, episodes: &mut [Episode]) {
    let ended =
        episodes.iter().filter(|it| it.trouble() == Trouble::ServerDown && !is_unresponsive(it));
    let ended = BySubject::new(ended.map(|it| (&it.subject, it.period())));
    for episode in episodes.iter_mut().filter(|it| it.trouble() == Trouble::NoLeader) {
        let period = episode.period();
        let hosts: Vec<&Subject> =
            episode.circumstances().related_by(Relation::MissingPeer).collect();
        let is_hidden = !hosts.is_empty()
            && hosts.iter().all(|host| hidden.covers(host, period) && !ended.covers(host, period));
        // What a member logs about its own group is true on its side of the link.
        if !is_hidden
            || episode.span.is_exact()
            || matches!(episode.subject, Subject::MetaGroup { .. })
        {
            continue;
        }
        let names: Vec<&str> = hosts.iter().map(|host| host.short_name()).collect();
        let step = Phrase::from("restore the connection to ").names(&names);
        let detail =
            Phrase::default().names(&names).text(" may still serve clients on the other side");
        let mut claim = Claim::new(Verb::BE, "out of sight", step)
            .detail(detail)
            .concluded("its servers are behind a cut link, and nothing shows that they stopped")
            .instead_of(&episode.claim);
        claim.circumstances_mut().is_out_of_sight = true;
        episode.first_claim = Some(Box::new(claim.clone()));
        episode.claim = claim;
        "its servers are behind a cut link".clone_into(&mut episode.summary);
    }
}

/// The trigger for a server that answered without any route, if its peers kept running. The last server of a cluster
/// has no routes either. What that server alone concluded about the others is dropped.
pub(super) fn alone(
    alone: &Absence,
    track: &Absences,
    scene: Option<&Scene>,
    episodes: &mut Vec<Episode>,
) -> Option<Trigger> {
    let server = &alone.before.subject;
    let is_peer = |it: &&Absence| {
        !it.was_alone
            && it.period.overlaps(alone.period)
            && it.before.subject.cluster() == server.cluster()
    };
    let away: Vec<&Absence> = track.all().filter(is_peer).collect();
    let is_minority = match away.len() {
        0 => alone.was_missed,
        1 => false,
        _ => away.iter().all(|peer| kept_running(peer, scene, episodes)),
    };
    if !is_minority {
        return None;
    }
    let period = Period {
        until: alone.period.until,
        ..away.iter().map(|it| it.period).fold(alone.period, Period::joined)
    };
    let is_away = |peer: &Subject| away.iter().any(|it| it.before.subject == *peer);
    episodes.retain(|episode| {
        let mut missing = episode.circumstances().related_by(Relation::MissingPeer).peekable();
        let is_its_view = match episode.trouble() {
            Trouble::ServerDown => is_away(&episode.subject),
            Trouble::NoLeader | Trouble::ReplicaOffline => {
                missing.peek().is_some() && missing.all(is_away)
            }
            Trouble::LeaderUnknown => {
                episode.subject.cluster().is_none_or(|it| Some(it) == server.cluster())
            }
            _ => false,
        };
        !(is_its_view && (period.after..=period.until).contains(&episode.period().by))
    });
    Some(isolated(server, period, "it answered, but had no route to any peer"))
}
