//! The map: a box for each cluster, with lines for gateways and leaf nodes.
//!
//! It is HTML instead of SVG so that names wrap, and so that it reads as a list without the style.

use maud::{Markup, html};

use super::Page;
use super::inline::{name, says};
use nats_hindsight_analyzer::report::{
    Amount, Flag, Link, LinkKind, Sentence, Topology, TopologyCluster, TopologyLeaf,
    TopologyServer, Unit,
};
use nats_hindsight_analyzer::words::{count, no_less_than, quantity};

/// Up to so many clusters stand in a row with all their gateways. More wrap, and only broken gateways are drawn.
const IN_A_ROW: usize = 3;
/// With more servers in a cluster, or more leaf nodes, only those that stand out are drawn.
const CHIPS: usize = 6;
/// Most of those in one place, most clusters, and most broken gateways.
const MOST: usize = 48;

pub(super) fn section(page: &Page<'_>) -> Markup {
    let topology = page.system.topology.as_ref();
    let Some(topology) = topology.filter(|topology| !topology.links.is_empty()) else {
        return html! {};
    };
    let is_row = topology.clusters.len() <= IN_A_ROW;
    let has_star = topology.clusters.iter().flat_map(|one| &one.servers).any(|one| one.meta_leader);
    let leaves = topology.leaf_nodes.len() + topology.more_leaf_nodes;
    html! {
        header class="title" {
            h3 { "Map" } " "
            p class="soft" {
                (count(topology.clusters.len(), "cluster", "clusters"))
                @if leaves > 0 { " and " (quantity(leaves as u64, "leaf node", "leaf nodes")) }
                (page.shown_at()) "."
                @if has_star { " ★ is the meta leader." }
                @if !is_row { " Between clusters, only links with a problem are drawn." }
            }
        }
        div class="map" { @if is_row { (in_a_row(page, topology)) } @else { (wrapped(page, topology)) } }
    }
}

fn in_a_row(page: &Page<'_>, topology: &Topology) -> Markup {
    let clusters = &topology.clusters;
    let between = |one: &TopologyCluster, other: &TopologyCluster| {
        let ends = [(&one.name, &other.name), (&other.name, &one.name)];
        between_clusters(topology).find(|link| ends.contains(&(&link.from, &link.to)))
    };
    html! {
        @if let [first, _, last] = clusters.as_slice() {
            @if let Some(outer) = between(first, last) { div class="over" { (link(page, outer)) } }
        }
        div class="chain" {
            @for (at, one) in clusters.iter().enumerate() {
                (cluster(page, topology, one))
                @if let Some(next) = clusters.get(at + 1) {
                    @if let Some(gateway) = between(one, next) { (link(page, gateway)) } @else { span class="apart" {} }
                }
            }
        }
    }
}

fn wrapped(page: &Page<'_>, topology: &Topology) -> Markup {
    let most = page.room.of(MOST);
    let mut clusters: Vec<&TopologyCluster> = topology.clusters.iter().collect();
    clusters.sort_by_key(|one| one.finding.is_none() && !one.servers.iter().any(has_trouble));
    let is_broken =
        |link: &&Link| link.finding.is_some() || link.up.is_some_and(|up| up < link.expected);
    let broken: Vec<&Link> = between_clusters(topology).filter(is_broken).collect();
    html! {
        div class="boxes" { @for one in clusters.iter().take(most) { (cluster(page, topology, one)) } }
        (others(clusters.len(), most, "cluster", "clusters"))
        @for gateway in broken.iter().take(most) {
            div class="pair" {
                div class="chip" { b { (name(&gateway.from)) } }
                (link(page, gateway))
                div class="chip" { b { (name(&gateway.to)) } }
            }
        }
        (others(broken.len(), most, "link with a problem", "links with a problem"))
    }
}

/// The links between two boxes: gateways, and the connections of leaf nodes that are among the servers.
fn between_clusters(topology: &Topology) -> impl Iterator<Item = &Link> {
    let is_listed = |name: &String| topology.leaf_nodes.iter().any(|leaf| leaf.name == *name);
    topology.links.iter().filter(move |link| link.kind != LinkKind::Leaf || !is_listed(&link.from))
}

const fn has_trouble(server: &TopologyServer) -> bool {
    server.finding.is_some() || server.offline
}

/// Counts what is not drawn.
fn others(total: usize, drawn: usize, one: &str, many: &str) -> Markup {
    let more = if drawn > 0 { "+ " } else { "" };
    html! { @if total > drawn { p class="soft" { (more) (count(total - drawn, one, many)) } } }
}

/// The box of a cluster, and its leaf nodes below it.
fn cluster(page: &Page<'_>, topology: &Topology, cluster: &TopologyCluster) -> Markup {
    let is_drawn = |one: &&TopologyServer| {
        cluster.servers.len() <= CHIPS || has_trouble(one) || one.meta_leader
    };
    let servers: Vec<_> =
        cluster.servers.iter().filter(is_drawn).take(page.room.of(MOST)).collect();
    html! {
        div class="site" {
            div class="box" {
                header {
                    b { @if cluster.name.is_empty() { "Not clustered" } @else { "Cluster " (name(&cluster.name)) } }
                    @if let Some(flag) = &cluster.finding { (page.flag(flag)) }
                    @if let Some(all) = cluster.connections { " " small { (quantity(all, "connection", "connections")) } }
                }
                div class="chips" { @for one in &servers { (server(page, one)) } }
                @if cluster.servers.is_empty() { p class="soft" { "Its servers are not in the input." } }
                (others(cluster.servers.len(), servers.len(), "server", "servers"))
            }
            (leaves(page, topology, &cluster.name))
        }
    }
}

fn server(page: &Page<'_>, server: &TopologyServer) -> Markup {
    let uptime = server.uptime_ns.map(|ns| format!("up {}", uptime(ns)));
    let facts = [server.offline.then(|| "no reply".to_owned()), server.version.clone(), uptime];
    let facts: Vec<String> = facts.into_iter().flatten().collect();
    let title = html! { (name(&server.name)) @if server.meta_leader { " ★" } };
    chip(page, &title, &name(&facts.join(" · ")), server.finding.as_ref(), server.offline)
}

/// An uptime in its largest unit.
fn uptime(nanoseconds: u64) -> String {
    let words = no_less_than(i64::try_from(nanoseconds / 1_000_000).unwrap_or(i64::MAX));
    words.split(' ').take(2).collect::<Vec<_>>().join(" ")
}

fn leaves(page: &Page<'_>, topology: &Topology, hub: &str) -> Markup {
    let links = topology.links.iter().filter(|link| link.kind == LinkKind::Leaf && link.to == hub);
    let leaf_of = |link: &Link| topology.leaf_nodes.iter().find(|leaf| leaf.name == link.from);
    let all: Vec<(&Link, &TopologyLeaf)> =
        links.filter_map(|link| Some((link, leaf_of(link)?))).collect();
    let is_drawn = |(link, leaf): &&(&Link, &TopologyLeaf)| {
        all.len() <= CHIPS || leaf.finding.is_some() || link.finding.is_some() || link.up == Some(0)
    };
    let drawn: Vec<_> = all.iter().filter(is_drawn).take(page.room.of(MOST)).collect();
    // The report does not say where the leaf nodes that it leaves out are connected.
    let (one, many) = match topology.more_leaf_nodes {
        0 => ("leaf node", "leaf nodes"),
        _ => ("or more leaf nodes", "or more leaf nodes"),
    };
    html! {
        @for (line, leaf) in &drawn {
            @let noun = if leaf.accounts.len() == 1 { "account " } else { "accounts " };
            @let accounts = Sentence::from(noun).names(&leaf.accounts, 2);
            @let facts = html! { @if !leaf.accounts.is_empty() { (says(&accounts)) } };
            div class="pair leaf" {
                (link(page, line))
                (chip(page, &name(&leaf.name), &facts, leaf.finding.as_ref(), line.up == Some(0)))
            }
        }
        (others(all.len(), drawn.len(), one, many))
    }
}

fn chip(
    page: &Page<'_>,
    title: &Markup,
    facts: &Markup,
    flag: Option<&Flag>,
    is_down: bool,
) -> Markup {
    html! {
        div class=(classes("chip", flag, is_down)) {
            b { (title) } " " @if let Some(flag) = flag { (page.flag(flag)) } small { (facts) }
        }
    }
}

/// An open finding gives its colour, and what is down is dashed.
fn classes(own: &str, flag: Option<&Flag>, is_down: bool) -> String {
    let severity = flag.filter(|flag| flag.open).map(|flag| flag.severity.as_str());
    let all = [Some(own), severity, is_down.then_some("down")];
    all.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

/// A line with what it is above it, and what is wrong with it below.
fn link(page: &Page<'_>, link: &Link) -> Markup {
    let flag = link.finding.as_ref();
    html! {
        div class=(classes(if link.up.is_some() { "link" } else { "link unknown" }, flag, link.up == Some(0))) {
            p {
                @match (link.kind, &link.server) {
                    (LinkKind::Leaf, server) => {
                        "leaf" span { " node " (name(&link.from)) }
                        @if let Some(server) = server { " to " (name(server)) }
                    }
                    _ => { "gateway" span { " between " (name(&link.from)) " and " (name(&link.to)) } }
                }
                @if let Some(rtt) = link.rtt_ns { " · " (Unit::Nanoseconds.words(Amount(rtt as f64))) }
            }
            p {
                @if let Some(flag) = flag { (page.flag(flag)) " " }
                @match link.up {
                    None => "state not recorded",
                    Some(0) => "down",
                    Some(up) if up < link.expected => { (up) " of " (link.expected) " connections up" }
                    Some(_) => @if flag.is_some_and(|flag| !flag.open) { "up, finding resolved" },
                }
            }
        }
    }
}
