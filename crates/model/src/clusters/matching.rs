//! Matches the components of an epoch with the clusters of earlier epochs.

use std::collections::{BTreeSet, HashMap};

use foldhash::fast::RandomState;
use smol_str::{SmolStr, format_smolstr};

use super::components::Component;
use super::remembered::RememberedCluster;

/// Positions of the clusters of each name, in the order in which they first appeared.
type Named = HashMap<SmolStr, Vec<usize>, RandomState>;

/// Finds the cluster of every component, and adds a new cluster if none fits.
///
/// Server ids decide first, because two sites may have the same names. After a restart of a whole
/// site no id is left, and seats decide.
pub(super) fn assign(
    known: &mut Vec<RememberedCluster>,
    components: &[Component<'_>],
    problems: &mut Vec<(&'static str, String)>,
) -> Vec<usize> {
    let mut named = Named::default();
    for (at, cluster) in known.iter().enumerate().filter(|(_, known)| known.last.is_none()) {
        named.entry(cluster.name.clone()).or_default().push(at);
    }
    let mut to: Vec<Option<usize>> =
        components.iter().map(|component| by_ids(known, &named, component)).collect();
    for index in 0..components.len() {
        if to[index].is_none() {
            to[index] = by_seats(known, &named, components, &to, index);
        }
    }
    report_splits(known, components, &to, problems);
    let mut assigned = Vec::with_capacity(components.len());
    for (component, to) in components.iter().zip(to) {
        assigned.push(to.unwrap_or_else(|| add(known, component.name, problems)));
    }
    assigned
}

fn by_ids(known: &[RememberedCluster], named: &Named, component: &Component<'_>) -> Option<usize> {
    best(known, named, component, |_, cluster| {
        cluster.members.values().filter(|member| component.ids.contains(&member.id)).count()
    })
}

fn by_seats(
    known: &[RememberedCluster],
    named: &Named,
    components: &[Component<'_>],
    to: &[Option<usize>],
    index: usize,
) -> Option<usize> {
    let component = &components[index];
    best(known, named, component, |at, cluster| {
        let taken: BTreeSet<&str> = components
            .iter()
            .zip(to)
            .filter(|(_, assigned)| **assigned == Some(at))
            .flat_map(|(other, _)| seats(cluster, other))
            .collect();
        let mine = seats(cluster, component);
        if mine.iter().any(|seat| taken.contains(seat)) { 0 } else { mine.len() }
    })
}

/// Seats of a remembered cluster that servers of a component have.
fn seats<'a>(cluster: &'a RememberedCluster, component: &Component<'_>) -> Vec<&'a str> {
    cluster
        .members
        .iter()
        .filter(|(seat, member)| {
            component.ids.contains(&member.id) || component.seats.contains(seat)
        })
        .map(|(seat, _)| seat.as_str())
        .collect()
}

/// The cluster of the component's name that shares most with it; among equals the earliest.
fn best(
    known: &[RememberedCluster],
    named: &Named,
    component: &Component<'_>,
    shared: impl Fn(usize, &RememberedCluster) -> usize,
) -> Option<usize> {
    let namesakes = named.get(component.name).into_iter().flatten();
    namesakes
        .map(|index| (shared(*index, &known[*index]), std::cmp::Reverse(*index)))
        .filter(|(count, _)| *count > 0)
        .max()
        .map(|(_, std::cmp::Reverse(index))| index)
}

/// The components of each of `count` clusters. `to` has the cluster of each component.
pub(super) fn by_cluster<'c, 'a>(
    count: usize,
    components: &'c [Component<'a>],
    to: impl Iterator<Item = Option<usize>>,
) -> Vec<Vec<&'c Component<'a>>> {
    let mut all = vec![Vec::new(); count];
    for (component, to) in components.iter().zip(to) {
        if let Some(of_cluster) = to.and_then(|to| all.get_mut(to)) {
            of_cluster.push(component);
        }
    }
    all
}

fn report_splits(
    known: &[RememberedCluster],
    components: &[Component<'_>],
    to: &[Option<usize>],
    problems: &mut Vec<(&'static str, String)>,
) {
    let by_cluster = by_cluster(known.len(), components, to.iter().copied());
    for (cluster, components) in known.iter().zip(by_cluster) {
        if components.len() > 1 {
            let seats = |component: &&Component<'_>| {
                component.seats.iter().map(|seat| seat.as_str()).collect::<Vec<_>>().join(", ")
            };
            let parts: Vec<String> = components.iter().map(seats).collect();
            problems.push((
                "cluster_split",
                format!(
                    "cluster {} is split: no route connects {}",
                    cluster.key,
                    parts.join(" with ")
                ),
            ));
        }
    }
}

fn add(
    known: &mut Vec<RememberedCluster>,
    name: &str,
    problems: &mut Vec<(&'static str, String)>,
) -> usize {
    let same = known.iter().filter(|cluster| cluster.name == name).count();
    let mut cluster = RememberedCluster::named(name);
    if same > 0 {
        cluster.key = format_smolstr!("{name}#{}", same + 1);
        problems.push((
            "unconnected_clusters",
            format!(
                "several unconnected clusters are named {name}; this one is called {}",
                cluster.key
            ),
        ));
    }
    known.push(cluster);
    known.len() - 1
}
