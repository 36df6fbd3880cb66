//! The clusters and leaf nodes of the epoch shown, and the links between them.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::flags::{rank, worse};
use super::read::{Leaf, sum};
use super::rows::Moment;
use crate::report::{
    Link, LinkKind, Subject, Topology, TopologyCluster, TopologyLeaf, TopologyServer,
};

/// Leaf nodes before the rest is only counted.
const LEAF_NODES: usize = 100;

pub(super) fn topology(moment: &Moment<'_>, names: &BTreeMap<SmolStr, SmolStr>) -> Topology {
    let mut topology = Topology { links: gateways(moment), ..Topology::default() };
    add_leaf_nodes(moment, names, &mut topology);
    let mut clusters: BTreeMap<String, TopologyCluster> = BTreeMap::new();
    for row in moment.servers() {
        let Subject::Server { cluster, server } = row.subject else { continue };
        let cluster = clusters.entry(cluster.into()).or_default();
        cluster.connections = sum([cluster.connections, row.values.connections]);
        cluster.servers.push(TopologyServer {
            name: server.into(),
            version: row.values.version,
            uptime_ns: row.values.uptime_ns,
            meta_leader: row.values.meta_leader,
            offline: row.offline,
            finding: row.finding,
        });
    }
    for link in &topology.links {
        let from = (link.kind == LinkKind::Gateway).then_some(&link.from);
        for name in from.into_iter().chain([&link.to]) {
            clusters.entry(name.clone()).or_default();
        }
    }
    for (name, mut cluster) in clusters {
        cluster.servers.sort_by(|a, b| a.name.cmp(&b.name));
        cluster.finding = moment.flags.worst(&Subject::Cluster { cluster: name.as_str().into() });
        topology.clusters.push(TopologyCluster { name, ..cluster });
    }
    topology
}

/// One link for each pair of clusters that has, or had, a gateway in either direction.
fn gateways(moment: &Moment<'_>) -> Vec<Link> {
    let links = &moment.sample.links;
    let pairs = moment.history.gateways.iter().map(|[a, b]| [a.min(b), a.max(b)]);
    let link = |[from, to]: [&SmolStr; 2]| {
        let mut link = Link {
            kind: LinkKind::Gateway,
            from: from.to_string(),
            to: to.to_string(),
            server: None,
            rtt_ns: None,
            up: None,
            expected: 0,
            finding: None,
        };
        for key in [[from.clone(), to.clone()], [to.clone(), from.clone()]] {
            if let Some(listing) = links.listing.get(&key[0]) {
                let (up, rtt) = links.gateways.get(&key).copied().unwrap_or_default();
                (link.up, link.rtt_ns) = (sum([link.up, Some(up)]), link.rtt_ns.max(rtt));
                link.expected += listing;
            }
            let [cluster, remote] = key;
            let finding = moment.flags.worst(&Subject::Gateway { cluster, remote });
            link.finding = worse(link.finding, finding);
        }
        link
    };
    pairs.collect::<BTreeSet<_>>().into_iter().map(link).collect()
}

/// Adds the connected leaf nodes, and those that are gone and have a finding.
fn add_leaf_nodes(moment: &Moment<'_>, names: &BTreeMap<SmolStr, SmolStr>, to: &mut Topology) {
    let connected = moment.sample.links.leafs.as_ref();
    let known: BTreeMap<&SmolStr, &Leaf> =
        moment.history.leafs.iter().chain(connected.into_iter().flatten()).collect();
    let all = known.into_iter().map(|(name, leaf)| {
        let finding = moment.flags.worst(&Subject::LeafNode { leaf: name.clone() });
        (name, leaf, connected.map(|all| all.contains_key(name)), finding)
    });
    let mut all: Vec<_> =
        all.filter(|(.., up, finding)| *up == Some(true) || finding.is_some()).collect();
    all.sort_by_key(|(.., finding)| rank(finding.as_ref()));
    to.more_leaf_nodes = all.len().saturating_sub(LEAF_NODES);
    for (name, leaf, is_up, finding) in all.into_iter().take(LEAF_NODES) {
        // A leaf node that shares the system account is among the servers.
        let member = moment.sample.servers.iter().find(|server| server.name == *name);
        let from = if let Some(Subject::Server { cluster, .. }) = member.map(|it| &it.subject) {
            cluster
        } else {
            let accounts = leaf.accounts.iter().map(|id| names.get(id).unwrap_or(id).to_string());
            let (accounts, finding) = (accounts.collect(), finding.clone());
            to.leaf_nodes.push(TopologyLeaf { name: name.to_string(), accounts, finding });
            name
        };
        to.links.push(Link {
            kind: LinkKind::Leaf,
            from: from.to_string(),
            to: leaf.hub[0].to_string(),
            server: Some(leaf.hub[1].to_string()),
            rtt_ns: leaf.rtt_ns.filter(|_| is_up == Some(true)),
            up: is_up.map(u64::from),
            expected: 1,
            finding,
        });
    }
}
