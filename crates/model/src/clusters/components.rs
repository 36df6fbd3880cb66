//! Connected components of the route graph of one epoch.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use crate::census::{Census, Server};
use crate::epoch::PeerRecord;
use crate::order::Order as _;

/// Servers of one cluster name that are connected by routes.
#[derive(Clone, Debug)]
pub(super) struct Component<'a> {
    /// Cluster name, or the name of a server without a cluster.
    pub(super) name: &'a SmolStr,
    /// Ids of all servers.
    pub(super) ids: BTreeSet<&'a SmolStr>,
    /// Seats of the servers that answered, as far as they have one.
    pub(super) seats: BTreeSet<&'a SmolStr>,
    /// Ids of the servers that answered, in order.
    pub(super) answered: Vec<&'a SmolStr>,
    /// The servers that did not answer, with the ids of the peers that list them.
    pub(super) silent: BTreeMap<&'a PeerRecord, Vec<&'a SmolStr>>,
    /// Servers that may belong to another component, as (name, reason).
    pub(super) doubts: Vec<(SmolStr, String)>,
}

/// The components of some servers, sorted by name, then size (the largest first), then lowest id.
pub(super) fn find<'a>(
    census: &'a Census,
    is_wanted: &dyn Fn(&Server) -> bool,
) -> Vec<Component<'a>> {
    let mut groups: BTreeMap<&SmolStr, Vec<&SmolStr>> = BTreeMap::new();
    let mut all = Vec::new();
    for (id, server) in census.servers.iter().filter(|(_, server)| is_wanted(server)) {
        if let Some(cluster) = &server.cluster {
            groups.entry(cluster).or_default().push(id);
        } else {
            let alone = BTreeSet::from([id]);
            all.push(component(census, &server.name, alone, Vec::new()));
        }
    }
    for (name, ids) in groups {
        all.extend(connect(census, name, &ids));
    }
    all.order_by(|a, b| {
        (a.name, b.ids.len(), a.ids.first()).cmp(&(b.name, a.ids.len(), b.ids.first()))
    });
    all
}

/// Groups the servers of one cluster name by their routes.
fn connect<'a>(census: &'a Census, name: &'a SmolStr, ids: &[&'a SmolStr]) -> Vec<Component<'a>> {
    let mut sets: Vec<BTreeSet<&SmolStr>> = Vec::new();
    let mut unplaced: Vec<&SmolStr> = Vec::new();
    let named: BTreeSet<&SmolStr> =
        ids.iter().filter_map(|id| census.routes.get(*id)).flatten().map(|peer| &peer.id).collect();
    for id in ids {
        match census.routes.get(*id) {
            Some(peers) => {
                let mut reach: BTreeSet<&SmolStr> = peers.iter().map(|peer| &peer.id).collect();
                reach.insert(*id);
                absorb(&mut sets, reach);
            }
            None if named.contains(id) => {}
            None => unplaced.push(id),
        }
    }
    let doubts = place_without_routes(census, &mut sets, &unplaced);
    sets.into_iter()
        .map(|set| {
            let mine = doubts
                .iter()
                .filter(|(id, _, _)| set.contains(*id))
                .map(|(_, name, doubt)| (name.clone(), doubt.clone()))
                .collect();
            component(census, name, set, mine)
        })
        .collect()
}

/// Adds a set, and merges it with all sets that share a server with it.
fn absorb<'a>(sets: &mut Vec<BTreeSet<&'a SmolStr>>, mut set: BTreeSet<&'a SmolStr>) {
    sets.retain_mut(|other| {
        let shares = !other.is_disjoint(&set);
        if shares {
            // Adding the smaller set to the larger one keeps the whole search near linear.
            if set.len() < other.len() {
                std::mem::swap(&mut set, other);
            }
            set.extend(other.iter());
        }
        !shares
    });
    sets.push(set);
}

/// Places servers that gave no route list and are on none. A server that counts no peers is alone.
/// Any other most likely belongs to the largest set of its cluster name, which leaves a doubt.
fn place_without_routes<'a>(
    census: &Census,
    sets: &mut Vec<BTreeSet<&'a SmolStr>>,
    unplaced: &[&'a SmolStr],
) -> Vec<(&'a SmolStr, SmolStr, String)> {
    let mut doubts = Vec::new();
    let mut loose: BTreeSet<&SmolStr> = BTreeSet::new();
    let no_routes = sets.is_empty();
    for id in unplaced {
        let remotes = census.servers.get(id).and_then(|server| server.remotes);
        if remotes == Some(0) && !census.may_be_joining(id) {
            sets.push(BTreeSet::from([*id]));
            continue;
        }
        loose.insert(*id);
        if !no_routes {
            let name = census.servers.get(id).map_or(*id, |server| &server.name);
            doubts.push((*id, name.clone(), "is on no route list".to_owned()));
        }
    }
    if !loose.is_empty() {
        let largest = (0..sets.len()).max_by_key(|i| (sets[*i].len(), std::cmp::Reverse(*i)));
        match largest.filter(|_| !no_routes) {
            Some(index) => sets[index].append(&mut loose),
            None => sets.push(loose),
        }
    }
    doubts
}

fn component<'a>(
    census: &'a Census,
    name: &'a SmolStr,
    ids: BTreeSet<&'a SmolStr>,
    doubts: Vec<(SmolStr, String)>,
) -> Component<'a> {
    let answered: Vec<&SmolStr> =
        ids.iter().copied().filter(|id| census.servers.contains_key(id)).collect();
    let mut silent: BTreeMap<&PeerRecord, Vec<&SmolStr>> = BTreeMap::new();
    let mut first: BTreeMap<&SmolStr, &PeerRecord> = BTreeMap::new();
    for by in &answered {
        for peer in census.routes.get(*by).into_iter().flatten() {
            if !census.servers.contains_key(&peer.id) {
                let peer = first.entry(&peer.id).or_insert(peer);
                silent.entry(peer).or_default().push(by);
            }
        }
    }
    let seats = answered.iter().filter_map(|id| census.servers.get(id)?.seat()).collect();
    Component { name, ids, seats, answered, silent, doubts }
}
