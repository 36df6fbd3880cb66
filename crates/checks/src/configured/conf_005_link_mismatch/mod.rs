//! `CONF_005`: the two ends of a route, gateway or leafnode connection disagree.

mod ends;
mod layout;
mod mismatch;

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_verdict::configured::{ConfigFinding, ConfigVerdict, Setup};

use super::links::{Topology, dialed};
use super::listeners::Listener;
use crate::check::{Check, Scan};
use crate::internal::Trouble;
use crate::kit::WITHOUT_REPLIES;
use ends::{Accepted, Ends};
use mismatch::Mismatch;

pub(super) static CHECK: Check = Check {
    code: "CONF_005",
    slug: "link-mismatch",
    title: "the two ends of a route, gateway or leafnode connection disagree",
    scan: Scan::only_configuration(judge, &[]).finds(Trouble::RouteSetting).or_by_kind(&[
        ("gateway_port", Trouble::GatewaySetting),
        ("gateway_name", Trouble::GatewaySetting),
        ("gateway_login", Trouble::GatewaySetting),
        ("gateway_tls", Trouble::GatewaySetting),
        ("gateway_missing", Trouble::Configuration),
        ("leaf_port", Trouble::LeafSetting),
        ("leaf_cluster_name", Trouble::LeafSetting),
        ("leaf_login", Trouble::LeafSetting),
        ("leaf_tls", Trouble::LeafSetting),
        ("leaf_loop", Trouble::LeafSetting),
        ("leaf_domain", Trouble::Configuration),
    ]),
    page: include_str!("page.md"),
    ..WITHOUT_REPLIES
};

fn judge(setup: &Setup<'_>) -> Vec<ConfigVerdict> {
    let topology = Topology::of(setup.servers);
    let accepted: Vec<_> = setup.servers.iter().map(|it| Accepted::of(it.config)).collect();
    let all: Vec<_> = topology
        .links
        .iter()
        .map(|link| Ends {
            link,
            from: &setup.servers[link.from],
            to: &setup.servers[link.to],
            accepted: &accepted[link.to],
        })
        .collect();
    let mut findings = mismatches(&all);
    findings.extend(setup.servers.iter().filter_map(layout::routes_without_port));
    findings
        .extend(topology.clusters().iter().flat_map(|members| layout::missing_gateways(members)));
    findings.extend(layout::of_leaf_nodes(&all, &topology));

    let mut compared = vec![0; setup.servers.len()];
    for link in topology.links.iter().filter(|it| it.has_right_port()) {
        compared[link.from] += 1;
    }
    let blamed: BTreeSet<_> = findings.iter().map(|it| &it.subject).collect();
    let mut verdicts = Vec::new();
    for (server, compared) in
        setup.servers.iter().zip(compared).filter(|(it, _)| !blamed.contains(&it.subject))
    {
        match dialed(server.config).len() {
            0 => (),
            urls if urls == compared
                && server.config.is_whole()
                && server.config.holes.is_empty() =>
            {
                verdicts.push(ConfigVerdict::Ok(server.subject.clone()));
            }
            _ => verdicts.push(ConfigVerdict::Unknown(server.subject.clone())),
        }
    }
    verdicts.extend(findings.into_iter().map(ConfigVerdict::from));
    verdicts
}

/// One finding for each server and kind. The server that dials is blamed, unless the other end of a route accepts
/// nobody and disagrees with more peers.
fn mismatches(all: &[Ends<'_>]) -> Vec<ConfigFinding> {
    let mut found: Vec<(&Ends<'_>, Mismatch<'_>)> = Vec::new();
    let mut opponents: BTreeMap<_, BTreeSet<usize>> = BTreeMap::new();
    let mut accepting = BTreeSet::new();
    for ends in all {
        let (link, mismatches) = (ends.link, ends.mismatches());
        if mismatches.is_empty() && link.from != link.to && link.dialed.kind == Listener::Route {
            accepting.insert(link.to);
        }
        for mismatch in mismatches {
            opponents.entry((mismatch.kind(ends), link.from)).or_default().insert(link.to);
            opponents.entry((mismatch.kind(ends), link.to)).or_default().insert(link.from);
            found.push((ends, mismatch));
        }
    }
    let (mut findings, mut reported) = (Vec::new(), BTreeSet::new());
    // The later of two equal servers is blamed, as in CONF_006.
    found.sort_by_key(|(ends, _)| std::cmp::Reverse(ends.link.from));
    for (ends, mismatch) in found {
        let (link, kind) = (ends.link, mismatch.kind(ends));
        let is_mutual = link.dialed.kind == Listener::Route && mismatch.is_mutual();
        let [own, other] = [link.from, link.to].map(|at| opponents[&(kind, at)].len());
        let is_odd = other > own || (other == 1 && reported.contains(&(kind, link.to)));
        let blames_listener = is_mutual && is_odd && !accepting.contains(&link.to);
        if reported.insert((kind, if blames_listener { link.to } else { link.from })) {
            findings.push(mismatch.finding(ends, blames_listener));
        }
    }
    findings
}
