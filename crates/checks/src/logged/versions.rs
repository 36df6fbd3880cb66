//! The versions that the servers of a cluster ran, from their banners.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::logs::{Burst, Kind, SECOND, Scene, Server};
use nats_hindsight_model::version;
use serde_json::{Value, json};

use super::kit::{Said, by_cluster, first};
use crate::disagreement::who_has_what;
use crate::report::Severity;
use crate::server::server_002_version_mismatch::RECENT;
use crate::verdict::{Claim, Command, Episode, Hearing, Phrase, Quote, Verb};

fn version_in(banner: &Burst) -> &str {
    banner.names.values().first().copied().unwrap_or_default()
}

/// A time in which the servers of a cluster ran several versions, or the change of a lone server.
struct Mix<'a> {
    banners: Vec<Said<'a>>,
    /// The versions of the servers when they last differed.
    sides: BTreeMap<&'a str, Vec<&'a str>>,
    /// The servers that ran each version at any time of it.
    ran: BTreeMap<&'a str, BTreeSet<&'a str>>,
    /// The last change of a server: from and to.
    change: Option<(&'a str, &'a str)>,
    until: Option<i64>,
}

impl Mix<'_> {
    fn quotes(&self) -> impl Iterator<Item = Quote> {
        self.banners.iter().map(|(server, banner)| first("version", server, banner))
    }
}

fn mixes<'a>(banners: &[Said<'a>]) -> Vec<Mix<'a>> {
    let (mut running, mut all): (BTreeMap<&str, &str>, Vec<Mix<'a>>) = Default::default();
    for &(server, banner) in banners {
        let now = version_in(banner);
        let before = running.insert(&server.name, now);
        if before == Some(now) {
            continue;
        }
        let change = before.map(|before| (before, now));
        let is_mixed = running.values().any(|other| *other != now);
        if all.last().is_none_or(|mix| mix.until.is_some()) && (is_mixed || change.is_some()) {
            all.push(Mix {
                banners: Vec::new(),
                sides: BTreeMap::new(),
                ran: BTreeMap::new(),
                change: None,
                until: None,
            });
        }
        let Some(mix) = all.last_mut().filter(|mix| mix.until.is_none()) else { continue };
        mix.banners.push((server, banner));
        mix.change = change.or(mix.change);
        for (name, version) in &running {
            mix.ran.entry(version).or_default().insert(name);
        }
        if is_mixed {
            mix.sides.clear();
            for (name, version) in &running {
                mix.sides.entry(version).or_default().push(name);
            }
        } else {
            mix.until = Some(banner.first.time);
        }
    }
    all
}

/// `SERVER_002`.
pub(crate) fn mismatch(scene: &Scene, out: &mut Hearing<'_>) {
    for (subject, banners) in by_cluster(scene, Kind::Banner) {
        let servers: BTreeMap<&str, &Server> =
            banners.iter().map(|(it, _)| (it.name.as_str(), *it)).collect();
        let mut peers = servers
            .values()
            .flat_map(|it| [Kind::RouteClosed, Kind::MetaLeader].map(|kind| it.bursts(kind)))
            .flatten();
        // A peer without a log may run any version.
        if peers.all(|it| it.about.peer.is_empty() || servers.contains_key(it.about.peer.as_str()))
        {
            servers
                .values()
                .filter(|it| servers.len() > 1 || it.cluster.is_none())
                .for_each(|it| out.watched(subject.clone(), it));
        }
        let (earliest, latest) =
            (servers.values().map(|it| it.to).min(), servers.values().map(|it| it.to).max());
        for mix in mixes(&banners) {
            let (from, last) =
                (mix.banners[0].1.first.time, mix.banners[mix.banners.len() - 1].1.first.time);
            let is_stalled = mix.until.is_none() && earliest > Some(last + out.micros(&RECENT));
            let grade = if is_stalled {
                ("stalled", Severity::Warning)
            } else {
                ("rolling", Severity::Info)
            };
            out.tell(
                Episode::new(subject.clone(), grade, mixed(&mix, is_stalled), from)
                    .lasting(latest.unwrap_or(last), mix.until)
                    .quoting(mix.quotes())
                    .detail("servers_by_version", json!(mix.sides)),
            );
        }
    }
}

fn mixed(mix: &Mix<'_>, is_stalled: bool) -> Claim {
    let is_rollback =
        mix.change.and_then(|(from, to)| version::direction(from, to)) == Some(Ordering::Greater);
    let list = Command::new("nats server list");
    if let Some((from, to)) = mix.change.filter(|_| mix.sides.is_empty()) {
        let detail = Phrase::default()
            .name(&mix.banners[0].0.name)
            .text(" went from ")
            .name(from)
            .text(" to ")
            .name(to);
        let step = "check that all servers of the cluster run the same version";
        return Claim::new(Verb::event("changed"), "its version", step).run(list).detail(detail);
    }
    let what = match (mix.change.is_some(), is_stalled, is_rollback) {
        (false, ..) => "mixed versions",
        (_, false, false) => "mixed versions during a rolling upgrade",
        (_, false, true) => "mixed versions during a rollback",
        (_, true, false) => "mixed versions from a stalled upgrade",
        (_, true, true) => "mixed versions from a stalled rollback",
    };
    let mut sides: Vec<(&str, Vec<&str>)> =
        mix.sides.iter().map(|(it, names)| (*it, names.clone())).collect();
    sides.sort_by(|a, b| version::order(b.0, a.0));
    let target = mix.change.map_or(sides[0].0, |(_, to)| to);
    let behind: Vec<&str> =
        sides.iter().filter(|side| side.0 != target).flat_map(|side| side.1.clone()).collect();
    let step = Phrase::from("move ")
        .names(&behind)
        .text(" to ")
        .name(target)
        .text(", one server at a time");
    let detail = match mix.change.filter(|_| mix.until.is_some()) {
        Some((from, to)) => Phrase::from("from ").name(from).text(" to ").name(to),
        None => Phrase::default().sentence(&who_has_what(&sides)),
    };
    Claim::new(Verb::HAVE, what, step).run(list).detail(detail)
}

/// `SKEW_003`. A log does not say what each version served.
pub(crate) fn exposure(scene: &Scene, out: &mut Hearing<'_>) {
    for (subject, banners) in by_cluster(scene, Kind::Banner) {
        let end = banners.iter().map(|(server, _)| server.to).min().unwrap_or_default();
        for mix in mixes(&banners).iter().filter(|mix| !mix.sides.is_empty()) {
            let mut ran: Vec<_> = mix.ran.iter().collect();
            ran.sort_by(|a, b| version::order(a.0, b.0));
            let versions: Vec<&str> = ran.iter().map(|(version, _)| **version).collect();
            let side = |(version, servers): (_, &BTreeSet<_>)| json!({ "version": version, "servers": servers.len() });
            let step = Phrase::from("compare the traffic and errors of each version of ").subject();
            let claim = Claim::new(
                Verb::RUN,
                Phrase::default().names(&versions).text(" side by side"),
                step,
            )
            .together("several versions side by side");
            // The last server of the old version was down for some time before its next banner.
            let (from, last) = (mix.banners[0].1.first.time, mix.banners[mix.banners.len() - 1]);
            let before = last.1.run.checked_sub(1).map(|run| last.0.runs[run].to);
            let certain = if mix.until.is_some() { before.unwrap_or(from) } else { end };
            let seconds = |to: i64| (to - from).max(0) / SECOND;
            out.tell(
                Episode::new(subject.clone(), ("mixed", Severity::Info), claim, from)
                    .lasting(mix.until.unwrap_or(scene.span().1), mix.until)
                    .quoting(mix.quotes())
                    .detail("sides", ran.into_iter().map(side).collect::<Value>())
                    .detail("lasted_at_least_s", seconds(certain))
                    .detail("lasted_at_most_s", mix.until.map(|until| seconds(until) + 1)),
            );
        }
    }
}
