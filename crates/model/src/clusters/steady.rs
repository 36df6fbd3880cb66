//! Clusters in which every seat is as it was in the epoch before. Most are, and these are not put together again.
//!
//! The tracker hands on the previous epoch's cluster, so checks have nothing to compare. The test for steadiness must
//! therefore cover everything that a [`Cluster`] is made of.

use std::collections::HashMap;

use foldhash::fast::RandomState;
use smol_str::SmolStr;

use super::Cluster;
use super::remembered::RememberedCluster;
use crate::census::{Census, Server};

/// For each known cluster, whether it is steady. Then nothing else in the epoch has its name.
pub(super) fn find(known: &[RememberedCluster], census: &Census) -> Vec<bool> {
    let answered = census.servers.values().map(Server::cluster_name);
    let missed = census.expected.servers.iter().filter(|one| !census.servers.contains_key(&one.id));
    let missed = missed.map(super::expected::cluster_name);
    let mut uses: HashMap<&SmolStr, usize, RandomState> = HashMap::default();
    uses.reserve(known.len());
    for name in answered.chain(missed).chain(known.iter().map(|known| &known.name)) {
        *uses.entry(name).or_default() += 1;
    }
    let is_steady = |known: &RememberedCluster| {
        uses.get(&known.name) == Some(&(known.members.len() + 1))
            && known.last.as_ref().is_some_and(|last| is_same(known, last, census))
    };
    known.iter().map(is_steady).collect()
}

/// Whether all members answer as they did, and each knows of all the others and of nobody else.
fn is_same(known: &RememberedCluster, last: &Cluster, census: &Census) -> bool {
    let all = &last.answered;
    let knows_all = |server: &Server| match census.routes.get(&server.id) {
        Some(peers) => {
            let others = all.iter().filter(|id| **id != server.id);
            last.has_routes && peers.iter().map(|peer| &peer.id).eq(others)
        }
        None => !last.has_routes && server.remotes == Some(all.len() as u64 - 1),
    };
    known.members.len() == all.len()
        && known.members.values().all(|member| {
            census.servers.get(&member.id).is_some_and(|server| {
                *server.cluster_name() == known.name
                    && (server.cluster.is_some() || all.len() == 1)
                    && member.is_as(server)
                    && knows_all(server)
            })
        })
}
