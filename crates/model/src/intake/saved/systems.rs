//! Groups documents by the system that they are from.
//!
//! Servers belong together if they have routes to each other, name the same cluster, or are connected by gateways.
//! Sites often share the names of their clusters and servers, so two groups stay apart if each has another process
//! under one name at the same time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use jiff::Timestamp;

use super::LABEL;
use super::identity::is_blanked;
use super::moment::short;
use super::piece::Piece;
use super::siblings::Neighbours;
use crate::intake::names::folder;

/// Most groups with one link that a further document is tried with.
const MAX_TRIED: usize = 64;

/// A meta group of more members may span clusters.
const ONE_CLUSTER: u64 = 3;

/// What two documents of one system may have in common, the most telling first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Link<'a> {
    Process(&'a str),
    /// A cluster in one folder, which decides if sites share the name of their cluster.
    ClusterIn(&'a str, &'a str),
    /// Empty for one without a name.
    Cluster(&'a str),
    Meta(&'a str, u64),
    /// The name of a server. It joins no different clusters.
    Name(&'a str),
}

/// Documents that are known to belong together.
#[derive(Default)]
struct Group<'a> {
    clusters: BTreeSet<&'a str>,
    /// By the name of a server, and then by id: from when to when the process is known to have run.
    processes: BTreeMap<&'a str, BTreeMap<&'a Arc<str>, (Timestamp, Timestamp)>>,
}

/// The documents of each system, in their order.
pub(super) fn group(pieces: Vec<Piece>) -> Vec<Vec<Piece>> {
    let roots = roots(&pieces);
    let mut systems: BTreeMap<usize, Vec<Piece>> = BTreeMap::new();
    let mut numbers: BTreeMap<usize, usize> = BTreeMap::new();
    for (piece, root) in pieces.into_iter().zip(roots) {
        let next = numbers.len();
        systems.entry(*numbers.entry(root).or_insert(next)).or_default().push(piece);
    }
    systems.into_values().collect()
}

/// For each document, one that stands for its system.
fn roots(pieces: &[Piece]) -> Vec<usize> {
    let mut sets = Sets {
        parents: (0..pieces.len()).collect(),
        groups: pieces.iter().map(Group::of).collect(),
    };
    let mut linked: BTreeMap<Link<'_>, Vec<usize>> = BTreeMap::new();
    for (at, piece) in pieces.iter().enumerate() {
        links(piece).for_each(|link| linked.entry(link).or_default().push(at));
    }
    for (link, members) in linked {
        let mut apart: Vec<usize> = Vec::new();
        for member in members {
            if !apart.iter().any(|other| sets.join(*other, member, link)) && apart.len() < MAX_TRIED
            {
                apart.push(member);
            }
        }
    }
    let roots: Vec<usize> = (0..pieces.len()).map(|at| sets.root(at)).collect();
    // A group stands by itself if it says where it is. Others, such as services, go with their neighbours.
    let placed = pieces.iter().zip(&roots).filter(|(piece, _)| is_placed(piece));
    let placed: BTreeSet<usize> = placed.map(|(_, root)| *root).collect();
    let all = || pieces.iter().zip(roots.iter().copied());
    let neighbours = Neighbours::of(all().filter(|(_, root)| placed.contains(root)));
    let mut moved: BTreeMap<usize, usize> = BTreeMap::new();
    for (piece, root) in all().filter(|(_, root)| !placed.contains(root)) {
        moved.entry(root).or_insert_with(|| neighbours.around(piece).first().copied().unwrap_or(0));
    }
    roots.iter().map(|root| *moved.get(root).unwrap_or(root)).collect()
}

/// Whether a document shows which cluster its server is in, or that it is in none.
fn is_placed(piece: &Piece) -> bool {
    let is_described =
        piece.sender.version.is_some() && (piece.is_whole_reply() || piece.sender.id.is_some());
    piece.sender.cluster.is_some() || piece.facts.in_unnamed_cluster || is_described
}

fn links(piece: &Piece) -> impl Iterator<Item = Link<'_>> {
    let (sender, facts) = (&piece.sender, &piece.facts);
    let peers = facts.routes.iter().map(|(id, _)| id.as_str()).filter(|id| !is_blanked(id));
    let ids = sender.id.as_deref().into_iter().chain(peers).map(Link::Process);
    let own = sender.cluster.as_deref().or(facts.in_unnamed_cluster.then_some(""));
    let clusters = own.into_iter().chain(facts.gateways.iter().map(String::as_str));
    let clusters =
        clusters.flat_map(|it| [Link::ClusterIn(folder(&piece.input.name), it), Link::Cluster(it)]);
    let meta = facts.meta.iter().filter(|(_, size)| *size > ONE_CLUSTER);
    let names = facts.members.iter().chain([&sender.name]).filter(|name| !name.is_empty());
    let meta = meta.map(|(leader, size)| Link::Meta(leader, *size));
    ids.chain(clusters).chain(meta).chain(names.map(|name| Link::Name(short(name))))
}

impl<'a> Group<'a> {
    fn of(piece: &'a Piece) -> Self {
        let mut group = Self {
            clusters: piece.sender.cluster.as_deref().into_iter().collect(),
            ..Self::default()
        };
        if let (Some(id), Some(time), false) =
            (&piece.sender.id, piece.time(), piece.sender.name.is_empty())
        {
            let span = (piece.facts.start.unwrap_or(time), time);
            group.processes.entry(&piece.sender.name).or_default().insert(id, span);
        }
        group
    }

    /// Whether both have a process under one name at the same time, and not the same one.
    fn clashes(&self, other: &Self) -> bool {
        other.processes.iter().any(|(name, theirs)| {
            let ours = self.processes.get(name).into_iter().flatten().take(MAX_TRIED);
            ours.into_iter().any(|(id, (from, to))| {
                let mut theirs = theirs.iter().take(MAX_TRIED);
                theirs.any(|(other, (start, end))| other != id && from.max(start) < to.min(end))
            })
        })
    }

    fn add(&mut self, other: Self) {
        self.clusters.extend(other.clusters);
        for (name, processes) in other.processes {
            for (id, (from, to)) in processes {
                let span = self.processes.entry(name).or_default().entry(id).or_insert((from, to));
                *span = (span.0.min(from), span.1.max(to));
            }
        }
    }
}

/// Disjoint sets of documents.
struct Sets<'a> {
    parents: Vec<usize>,
    groups: Vec<Group<'a>>,
}

impl Sets<'_> {
    fn root(&mut self, mut at: usize) -> usize {
        while self.parents[at] != at {
            self.parents[at] = self.parents[self.parents[at]];
            at = self.parents[at];
        }
        at
    }

    /// Joins the sets of two documents with a common link, and returns whether they are one set now.
    fn join(&mut self, one: usize, other: usize, link: Link<'_>) -> bool {
        let mut roots = [self.root(one), self.root(other)];
        roots.sort_by_key(|root| self.groups[*root].processes.len());
        let [small, large] = roots;
        if small == large {
            return true;
        }
        let (from, into) = (&self.groups[small], &self.groups[large]);
        let are_elsewhere = !from.clusters.is_empty()
            && !into.clusters.is_empty()
            && from.clusters.is_disjoint(&into.clusters);
        let stay_apart = match link {
            Link::Process(_) => false,
            Link::Name(_) => are_elsewhere || into.clashes(from),
            Link::ClusterIn(..) | Link::Cluster(_) | Link::Meta(..) => into.clashes(from),
        };
        if !stay_apart {
            let from = std::mem::take(&mut self.groups[small]);
            self.groups[large].add(from);
            self.parents[small] = large;
        }
        !stay_apart
    }
}

/// Labels for the systems. One alone is just `saved`; several are named after their clusters or servers.
pub(super) struct Labels {
    systems: usize,
    used: BTreeMap<String, usize>,
}

impl Labels {
    pub(super) fn of(systems: usize) -> Self {
        Self { systems, used: BTreeMap::new() }
    }

    pub(super) fn next(&mut self, pieces: &[Piece]) -> String {
        let cluster = pieces.iter().filter_map(|piece| piece.sender.cluster.as_ref()).min();
        let server = || pieces.iter().map(|it| &it.sender.name).filter(|it| !it.is_empty()).min();
        let name = cluster.or_else(server).filter(|_| self.systems > 1);
        let label = name.map_or_else(|| LABEL.to_owned(), |name| format!("{LABEL} {name}"));
        let number = self.used.entry(label.clone()).or_default();
        *number += 1;
        if *number == 1 { label } else { format!("{label} ({number})") }
    }
}
