//! Routes, gateways and leafnode connections that fail.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::logs::{Burst, Kind, Link, SECOND, Scene, Server};

use super::kit::{
    AWAY, MINUTE, SEVERAL, at_least, cluster, error, first, gateway, happened, is_leaving,
    reconnected, repeated, seat, until, waited_at_start,
};
use super::peers::Peers;
use super::quorum::within;
use crate::internal::Relation;
use crate::kit::YOUNG;
use crate::leaf::hint_013_leaf_lost::{ROAMING, ROAMING_WITHIN};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Episode, Hearing, Phrase, Verb};

/// A failed attempt to link two servers: its cause in words, and what to do.
fn rejection(burst: &Burst, link: Link) -> Option<(Phrase, &'static str)> {
    let class = match link {
        Link::Route => "route",
        Link::Gateway => "gateway",
        _ => "leafnode",
    };
    let said = |words: &str| {
        Phrase::from(words)
            .name(burst.names.values().first().map_or("", |it| it.trim_matches('\'')))
    };
    let is_probe = || {
        burst
            .names
            .values()
            .iter()
            .all(|it| it.starts_with("EOF") || it.contains("connection reset"))
    };
    Some(match burst.kind {
        Kind::ClusterNameConflict if link == Link::Route => {
            let names = if burst.names.distinct() > 0 {
                said("cluster name ")
            } else {
                "the cluster names differ".into()
            };
            (names, "give all servers of the cluster the same cluster name")
        }
        Kind::DuplicateName if burst.link == link => {
            (said("two servers are named "), "give each server its own server_name")
        }
        Kind::LinkTls if burst.class == class && !is_probe() => (
            said("the TLS handshake fails with "),
            "check the certificates of both servers, and the CAs that they trust",
        ),
        Kind::AuthFailed if burst.link == link => (
            "authentication fails".into(),
            "check that both servers are configured with the same credentials",
        ),
        Kind::LinkError
            if burst.class == class && !burst.first.text.contains("Stale Connection") =>
        {
            let words = if burst.names.distinct() > 0 {
                error(burst)
            } else {
                Phrase::default().name(&burst.first.text)
            };
            (words, "correct the configuration that the error names, on either server")
        }
        _ => return None,
    })
}

/// The bursts in which links of a kind were rejected, each with its claim.
fn rejected<'a>(
    scene: &'a Scene,
    link: Link,
    (verb, what): (Verb, &str),
) -> Vec<(&'a Server, &'a Burst, Claim)> {
    let kinds = [
        Kind::ClusterNameConflict,
        Kind::DuplicateName,
        Kind::LinkTls,
        Kind::AuthFailed,
        Kind::LinkError,
    ];
    let claim = |(server, burst): (&'a Server, &'a Burst)| {
        let (cause, step) = rejection(burst, link).filter(|_| !is_leaving(server, burst))?;
        Some((server, burst, Claim::new(verb, what, step).detail(cause).afterwards(step)))
    };
    kinds.into_iter().flat_map(|kind| scene.bursts(kind)).filter_map(claim).collect()
}

/// The episode of links that were rejected. It is over when one opens after the last rejection and stays open.
fn rejecting(
    (server, burst, claim): (&Server, &Burst, Claim),
    subject: Subject,
    link: Link,
    severity: Severity,
) -> Episode {
    let back = reconnected(server, link, burst.last().time + SECOND / 2, |_| true)
        .filter(|_| server.is_whole());
    let episode = repeated((server, burst), subject, ("rejected", severity), claim);
    let seen = episode.seen;
    episode
        .lasting(seen, back.map(|back| back.last().time))
        .if_enough(burst.count >= SEVERAL)
        .explaining(true)
}

/// `CLUSTER_005`.
pub(crate) fn routes(scene: &Scene, out: &mut Hearing<'_>) {
    for one in rejected(scene, Link::Route, (Verb::HAVE, "routes that cannot be established")) {
        let subject = cluster(one.0);
        out.tell(rejecting(one, subject, Link::Route, Severity::Warning));
    }
}

/// `SERVER_012`.
pub(crate) fn stale(scene: &Scene, out: &mut Hearing<'_>) {
    let peers = Peers::of(scene);
    for server in &scene.servers {
        let closed = [Kind::RouteClosed, Kind::GatewayClosed, Kind::LeafClosed]
            .map(|kind| server.bursts(kind));
        for of_kind in closed {
            let stale: Vec<&Burst> =
                of_kind.iter().filter(|burst| burst.class == "Stale Connection").collect();
            for close in stale.chunk_by(|a, b| b.first.time - a.first.time < 2 * MINUTE) {
                let what = match close[0].kind {
                    Kind::RouteClosed => "stale routes",
                    Kind::GatewayClosed => "stale gateway connections",
                    _ => "stale leafnode connections",
                };
                let names: BTreeSet<&str> =
                    close.iter().filter_map(|burst| peers.of_routes(burst)).collect();
                let lost = names.iter().map(|name| super::kit::peer_of(scene, server, name));
                let claim = Claim::new(
                    Verb::event("closed"),
                    what,
                    Phrase::from("check the network of ").subject().text(" and its peers"),
                )
                .at_that_time()
                .related(Relation::MissingPeer, lost.chain([seat(server)]));
                let episode =
                    happened((server, close[0]), seat(server), ("links", Severity::Warning), claim);
                out.tell(episode.quoting(
                    close[1..].iter().map(|burst| first("stale connection", server, burst)),
                ));
            }
        }
    }
}

/// `HINT_006`.
pub(crate) fn expired(scene: &Scene, out: &mut Hearing<'_>) {
    let is_expired =
        |burst: &Burst| {
            burst.names.values().iter().any(|it| {
                it.contains("certificate has expired") || it.contains("expired certificate")
            })
        };
    for (server, burst) in
        scene.bursts(Kind::LinkTls).into_iter().filter(|(_, burst)| is_expired(burst))
    {
        let step = "renew the certificate, and reload the server that presents it";
        let claim = Claim::new(Verb::HAVE, "an expired TLS certificate", step)
            .detail(error(burst))
            .afterwards(step);
        out.tell(repeated(
            (server, burst),
            cluster(server),
            ("expired", Severity::Critical),
            claim,
        ));
    }
}

/// Whether attempts to connect went on for longer than a restart takes. They are at least a second apart.
fn is_long(burst: &Burst) -> bool {
    burst.duration().max(burst.most.min(3600).cast_signed() * SECOND - SECOND) >= AWAY
}

fn dialing(
    (server, burst): (&Server, &Burst),
    subject: Subject,
    link: Link,
    severity: Severity,
    claim: Claim,
) -> Episode {
    let is_own = |opened: &Burst| {
        link == Link::Leaf || (opened.class == "outbound" && opened.about.peer == burst.about.peer)
    };
    let back = reconnected(server, link, burst.last().time, is_own).filter(|_| !server.is_excerpt);
    let severity = if waited_at_start(server, burst, back) { Severity::Info } else { severity };
    let episode =
        repeated((server, burst), subject, ("lost", severity), claim.detail(error(burst)));
    let seen = episode.seen;
    episode
        .lasting(seen, back.map(|back| back.last().time))
        .quoting(back.map(|back| first("connected", server, back)))
        .if_enough(is_long(burst))
}

/// `CLUSTER_007`.
pub(crate) fn gateways(scene: &Scene, out: &mut Hearing<'_>) {
    for (server, burst) in
        scene.bursts(Kind::GatewayUnreachable).into_iter().filter(|it| !is_leaving(it.0, it.1))
    {
        let step = Phrase::from("check that the servers of cluster ")
            .name(&burst.about.peer)
            .text(" are running and reachable");
        let claim = Claim::new(Verb::BE, "down", step.clone()).afterwards(step);
        out.tell(dialing(
            (server, burst),
            gateway(server, &burst.about.peer),
            Link::Gateway,
            Severity::Critical,
            claim,
        ));
    }
    for one in rejected(scene, Link::Gateway, (Verb::BE, "down")) {
        let remote = Some(one.1.about.peer.as_str()).filter(|name| !name.is_empty());
        let subject = gateway(one.0, remote.unwrap_or("(unknown)"));
        let mut episode = rejecting(one, subject, Link::Gateway, Severity::Critical);
        episode.is_vague = remote.is_none();
        out.tell(episode);
    }
}

/// Whether a server is the side of its leafnode connections that makes them.
fn is_leaf(server: &Server) -> bool {
    !server.bursts(Kind::LeafUnreachable).is_empty()
        || server.bursts(Kind::LinkOpened).iter().any(|it| it.class == "solicited")
}

/// The leaf node that a burst in the log of a leaf node or of its hub is about.
fn leaf_node(server: &Server, burst: &Burst, is_leaf: bool) -> Subject {
    let host =
        || burst.addresses.values().first().map(|it| it.rsplit_once(':').map_or(*it, |it| it.0));
    let named = Some(if is_leaf { server.name.as_str() } else { &burst.about.peer })
        .filter(|it| !it.is_empty());
    Subject::LeafNode { leaf: named.or_else(host).unwrap_or("(unknown)").into() }
}

/// `HINT_013`.
pub(crate) fn leaf_nodes(scene: &Scene, out: &mut Hearing<'_>) {
    let leafs: BTreeSet<&str> =
        scene.servers.iter().filter(|it| is_leaf(it)).map(|it| it.name.as_str()).collect();
    for (server, burst) in
        scene.bursts(Kind::LeafUnreachable).into_iter().filter(|it| !is_leaving(it.0, it.1))
    {
        let step = Phrase::from("check that the hub is running and reachable at ")
            .names(&burst.addresses.values());
        let claim = Claim::new(Verb::BE, "disconnected", step.clone()).afterwards(step);
        out.tell(dialing(
            (server, burst),
            leaf_node(server, burst, true),
            Link::Leaf,
            Severity::Warning,
            claim,
        ));
    }
    for one in rejected(scene, Link::Leaf, (Verb::BE, "disconnected")) {
        let is_leaf = leafs.contains(one.0.name.as_str());
        let subject = leaf_node(one.0, one.1, is_leaf);
        let mut episode = rejecting(one, subject, Link::Leaf, Severity::Warning);
        episode.is_vague = !is_leaf;
        out.tell(episode);
    }
    left(scene, &leafs, out);
}

/// Leaf nodes that left a hub and came back to none of its servers in time. A new connection has no name, so all who
/// left together are named if too few came back.
fn left(scene: &Scene, leafs: &BTreeSet<&str>, out: &mut Hearing<'_>) {
    let young = out.micros(&YOUNG);
    let [mut opened, mut closed] =
        [Kind::LinkOpened, Kind::LeafClosed].map(|kind| scene.bursts(kind));
    opened.retain(|(server, it)| {
        it.link == Link::Leaf && it.class.is_empty() && !leafs.contains(server.name.as_str())
    });
    closed.retain(|(server, _)| !leafs.contains(server.name.as_str()));
    let mut departures = BTreeMap::new();
    for &(server, burst) in closed
        .iter()
        .filter(|(server, it)| it.class != "Server Shutdown" && !is_leaving(server, it))
    {
        let time = burst.first.time;
        let count = |all| {
            within(all, time - SECOND, time + young)
                .iter()
                .take(1000)
                .map(|it| it.1.count)
                .sum::<u64>()
        };
        let opens =
            within(&opened, time, time + young).iter().take(1000).map(|it| it.1.count).sum::<u64>();
        let back = within(&opened, burst.last().time, i64::MAX)
            .first()
            .filter(|_| count(&closed) == burst.count || opens == 0);
        // One that is rejected opens a connection just before each closing.
        let is_rejected = count(&opened) > opens;
        let is_enough = server.is_whole()
            && server.to >= time + young
            && opens < count(&closed)
            && !is_rejected;
        let step = Phrase::from("check that ")
            .subject()
            .text(" is running and can reach the leafnode port of ")
            .name(&server.name);
        let claim = Claim::new(Verb::BE, "disconnected", step.clone())
            .detail(
                Phrase::from("its connection to ")
                    .name(&server.name)
                    .text(" closed with ")
                    .name(&burst.class),
            )
            .afterwards(step)
            .concluded(format!(
                "{} closed, and fewer opened afterwards",
                at_least(count(&closed), "leafnode connection", "leafnode connections")
            ));
        let subject = leaf_node(server, burst, false);
        let earlier = departures.entry(&burst.about.peer).or_default();
        let roams = is_enough && is_roaming(earlier, burst, out);
        let grade = if roams { ("roaming", Severity::Info) } else { ("lost", Severity::Warning) };
        let mut episode =
            Episode::new(subject, grade, claim, time).quoting([first("closed", server, burst)]);
        episode.is_vague = burst.about.peer.is_empty();
        out.tell(
            until(episode, back.map_or(server, |it| it.0), back.map(|it| ("connected", it.1)))
                .if_enough(is_enough),
        );
    }
}

/// Adds a disconnect to the earlier ones of a leaf node, and returns whether it comes and goes.
fn is_roaming(departures: &mut Vec<i64>, closed: &Burst, out: &Hearing<'_>) -> bool {
    departures.push(closed.first.time);
    let old =
        departures.partition_point(|then| closed.first.time - then > out.micros(&ROAMING_WITHIN));
    !closed.about.peer.is_empty() && (departures.len() - old) as u64 > out.settings.count(&ROAMING)
}
