//! Groups servers by system. Many systems have a `nats-0`, and one job may scrape several, so servers begin in one
//! group for each deployment and cluster, and groups are joined only on evidence.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_bundle::metrics::NO_TIME;
use smol_str::{SmolStr, format_smolstr};

use super::observations::{Observation, Server, Sign};
use crate::order::Order as _;

/// The observations of one system, in the order of time.
pub(super) struct System {
    pub(super) label: String,
    pub(super) observations: Vec<Observation>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Home {
    scope: Vec<SmolStr>,
    site: Option<SmolStr>,
    /// The cluster, the name of a server without one, or nothing for a surveyor, which sees one whole system.
    cluster: SmolStr,
    /// For texts without a time: how many texts of the same server there are up to this one.
    text: usize,
}

#[derive(Default)]
struct Group {
    observations: Vec<Observation>,
    ids: BTreeSet<SmolStr>,
    names: BTreeSet<SmolStr>,
    meta_leaders: BTreeSet<SmolStr>,
    remotes: i64,
}

pub(super) fn group(all: Vec<Observation>) -> Vec<System> {
    let (homes, groups): (Vec<Home>, Vec<Group>) = by_home(all).into_iter().unzip();
    let mut first: Vec<usize> = (0..groups.len()).collect();
    for [a, b] in links(&homes, &groups) {
        let (a, b) = (root(&mut first, a), root(&mut first, b));
        first[a.max(b)] = a.min(b);
    }
    let mut joined: BTreeMap<usize, Vec<Observation>> = BTreeMap::new();
    for (at, group) in groups.into_iter().enumerate() {
        joined.entry(root(&mut first, at)).or_default().extend(group.observations);
    }
    let mut taken: BTreeMap<String, usize> = BTreeMap::new();
    let system = |(at, mut observations): (usize, Vec<Observation>)| {
        observations.order_by_key(|it| it.time);
        keep_one_program(&mut observations);
        number_processes(&mut observations);
        let label = label(&homes[at], &observations);
        let count = taken.entry(label.clone()).or_default();
        *count += 1;
        System {
            label: if *count > 1 { format!("{label} ({count})") } else { label },
            observations,
        }
    };
    joined.into_iter().map(system).collect()
}

fn root(first: &mut [usize], mut at: usize) -> usize {
    while first[at] != at {
        first[at] = first[first[at]];
        at = first[at];
    }
    at
}

fn by_home(all: Vec<Observation>) -> BTreeMap<Home, Group> {
    let with_peers = all.iter().filter(|it| it.server.cluster.is_none() && it.remotes != Some(0));
    let with_peers = with_peers
        .filter(|it| it.sign == Sign::Answered && (it.remotes.is_some() || !it.is_proven));
    let with_peers: BTreeSet<SmolStr> = with_peers.map(|it| it.server.name.clone()).collect();
    let mut groups: BTreeMap<Home, Group> = BTreeMap::new();
    let mut texts: BTreeMap<(Home, SmolStr), usize> = BTreeMap::new();
    for observation in all {
        let server = &observation.server;
        let cluster = match &server.cluster {
            _ if server.is_from_surveyor => SmolStr::default(),
            Some(cluster) => cluster.clone(),
            None if with_peers.contains(&server.name) => SmolStr::default(),
            None => server.name.clone(),
        };
        let mut home = Home {
            scope: server.target.scope.clone(),
            site: server.site.clone(),
            cluster,
            text: 0,
        };
        if observation.time == NO_TIME {
            let count = texts.entry((home.clone(), server.name.clone())).or_default();
            *count += 1;
            home.text = *count;
        }
        let group = groups.entry(home).or_default();
        group.ids.insert(server.id.clone());
        group.names.insert(server.name.clone());
        group.meta_leaders.extend(observation.meta_leader.clone());
        group.remotes = group.remotes.max(observation.remotes.unwrap_or(0));
        group.observations.push(observation);
    }
    groups
}

/// Pairs of groups that belong to one system.
fn links(homes: &[Home], groups: &[Group]) -> Vec<[usize; 2]> {
    type Index<'a> = BTreeMap<(usize, &'a SmolStr), Vec<usize>>;
    let (mut by_id, mut by_name, mut short_of_peers) = (Index::new(), Index::new(), Index::new());
    for (at, (home, group)) in homes.iter().zip(groups).enumerate() {
        for id in group.ids.iter().filter(|id| !id.is_empty()) {
            by_id.entry((home.text, id)).or_default().push(at);
        }
        for name in &group.names {
            by_name.entry((home.text, name)).or_default().push(at);
        }
        if usize::try_from(group.remotes).is_ok_and(|remotes| remotes >= group.names.len()) {
            short_of_peers.entry((home.text, &home.cluster)).or_default().push(at);
        }
    }
    // Each server of a cluster may have a job of its own. Together they are then exactly as many as they count.
    let is_one_cluster = |parts: &&Vec<usize>| {
        let names: Vec<&SmolStr> = parts.iter().flat_map(|at| &groups[*at].names).collect();
        let peers = i64::try_from(names.len()).unwrap_or(i64::MAX) - 1;
        parts.iter().all(|at| groups[*at].remotes == peers)
            && names.iter().collect::<BTreeSet<_>>().len() == names.len()
    };
    let sets = by_id.values().chain(short_of_peers.values().filter(is_one_cluster));
    let mut links: Vec<[usize; 2]> =
        sets.flat_map(|set| set.windows(2).map(|two| [two[0], two[1]])).collect();
    // The clusters of a supercluster follow one meta leader.
    for (at, group) in groups.iter().enumerate() {
        for leader in group.meta_leaders.difference(&group.names) {
            if let Some(&[other]) = by_name.get(&(homes[at].text, leader)).map(Vec::as_slice)
                && groups[other].meta_leaders.contains(leader)
                && groups[other].names.is_disjoint(&group.names)
            {
                links.push([at, other]);
            }
        }
    }
    links
}

/// Columns would come and go if the epochs took turns between the exporter and the surveyor. The exporter has more
/// of them, so it counts wherever it covers as many servers.
fn keep_one_program(all: &mut Vec<Observation>) {
    let of = |surveyor: bool| all.iter().filter(move |it| it.server.is_from_surveyor == surveyor);
    let servers = |surveyor| of(surveyor).map(|it| &it.server.name).collect::<BTreeSet<_>>().len();
    let surveyor = servers(true) > servers(false);
    let Some((first, last)) = of(surveyor).next().zip(of(surveyor).next_back()) else { return };
    // The other program's scrapes next to either end would only add an epoch with different columns.
    let covered = first.time - 60_000..=last.time + 60_000;
    all.retain(|it| it.server.is_from_surveyor == surveyor || !covered.contains(&it.time));
}

/// Gives an id to each process of which the metrics have none. It must be the same for both replicas of a pair.
fn number_processes(all: &mut [Observation]) {
    #[derive(Default)]
    struct Seat {
        since: Option<i64>,
        received: i64,
    }
    let mut seats: BTreeMap<SmolStr, Seat> = BTreeMap::new();
    for observation in all.iter_mut().filter(|it| it.server.id.is_empty()) {
        let seat = seats.entry(observation.server.name.clone()).or_default();
        if let Some(received) = observation.received {
            // Slow scrapes overtake each other, so a small step back is no restart.
            if received < seat.received / 2 {
                seat.since = None;
            }
            seat.received = received;
        }
        let since = observation.server.start.unwrap_or(*seat.since.get_or_insert(observation.time));
        let server: &mut Server = Arc::make_mut(&mut observation.server);
        let scope = server.target.scope.first().map_or("metrics", SmolStr::as_str);
        server.id = format_smolstr!("process-{scope}-{}-{since}", server.name);
    }
}

/// The namespace or job, and the cluster if that has another name.
fn label(home: &Home, observations: &[Observation]) -> String {
    let cluster = observations
        .iter()
        .filter_map(|it| it.server.cluster.as_ref())
        .min()
        .unwrap_or(&home.cluster);
    let parts = home.site.iter().chain(home.scope.first()).chain([cluster]);
    let mut parts: Vec<&str> = parts.map(SmolStr::as_str).filter(|part| !part.is_empty()).collect();
    parts.dedup();
    if parts.is_empty() { "metrics".to_owned() } else { parts.join("/") }
}
