//! Gives each part its server, by the first rule that applies. [`NamedBy`] lists the rules.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::{SmolStr, format_smolstr};

use super::anchors::Anchors;
use super::parts::{Part, Seat};
use super::{banners, paths};
use crate::logs::catalogue::Kind;
use crate::logs::scene::{Banner, NamedBy, OF_FILE, OF_MIXED_FILE};

type Named = (NamedBy, Seat);

pub(super) fn name(parts: &mut Vec<Part>, anchors: &Anchors) {
    banners::repair(parts);
    for strand in parts.chunk_by_mut(|a, b| a.strand == b.strand) {
        by_banners(strand, anchors);
    }
    let named = parts.iter().filter(|part| part.named_by == NamedBy::Banner);
    let seats: BTreeSet<Seat> =
        named.map(|part| &part.seat).chain(anchors.seats().map(|it| it.1)).cloned().collect();
    let known = Known::of(parts, &seats);
    let file_names = file_names(parts);
    for strand in parts.chunk_by_mut(|a, b| a.strand == b.strand) {
        let file = &file_names[&strand[0].path];
        let (named_by, seat) =
            known.name(strand, anchors).unwrap_or_else(|| stand_in(strand, file));
        for part in strand.iter_mut().filter(|part| part.seat.name.is_empty()) {
            (part.named_by, part.seat) = (named_by, seat.clone());
        }
    }
    split_mixed(parts, &file_names);
    adopt_twins(parts);
}

/// The seat that a banner states. A server without a name gets another id at each start, so its address stands for
/// it, as in the epochs.
fn of_banner(banner: &Banner, anchors: &Anchors) -> Option<Seat> {
    if let Some((seat, _)) = banner.id.as_ref().and_then(|id| anchors.process(id)) {
        return Some(seat.clone());
    }
    let is_specific =
        |address: &&SmolStr| !["0.0.0.0:", "[::]:", ":"].iter().any(|it| address.starts_with(it));
    let address = banner.clients.as_ref().filter(|_| banner.id.is_some()).filter(is_specific);
    Some(Seat { name: own_name(banner).or(address)?.clone(), cluster: cluster(banner) })
}

fn own_name(banner: &Banner) -> Option<&SmolStr> {
    let is_id = |name: &SmolStr| {
        name.len() == 56 && name.starts_with('N') && !name.contains(char::is_lowercase)
    };
    banner.name.as_ref().filter(|name| !is_id(name))
}

fn cluster(banner: &Banner) -> Option<SmolStr> {
    // Before 2.11, a leaf node without a cluster states its own name as that of one.
    let is_own_name = banner.cluster == banner.name && banner.routes.is_none();
    banner.cluster.clone().filter(|_| !banner.has_random_cluster && !is_own_name)
}

/// Names the parts of a strand that have a banner, and those that follow one of their process.
fn by_banners(strand: &mut [Part], anchors: &Anchors) {
    let mut by_pid: BTreeMap<Option<i64>, Seat> = BTreeMap::new();
    let mut names: BTreeMap<Option<i64>, BTreeSet<SmolStr>> = BTreeMap::new();
    for part in strand.iter_mut() {
        let fragment = &part.fragment;
        names.entry(fragment.pid).or_default().extend(own_name(&fragment.banner).cloned());
        if let Some(seat) = of_banner(&fragment.banner, anchors) {
            by_pid.insert(fragment.pid, seat.clone());
            (part.named_by, part.seat) = (NamedBy::Banner, seat);
        } else if let Some(seat) = by_pid.get(&fragment.pid).filter(|_| fragment.start().is_none())
        {
            (part.named_by, part.seat) = (NamedBy::Banner, seat.clone());
        }
    }
    // A start that fails may end before its banner names the cluster.
    let clustered = strand.iter().map(|part| &part.seat).filter(|seat| seat.cluster.is_some());
    let clustered: BTreeMap<SmolStr, Seat> =
        clustered.map(|seat| (seat.name.clone(), seat.clone())).collect();
    let is_mixed = names.values().any(|names| names.len() > 1)
        || strand.iter().any(|it| it.fragment.has_two_names);
    for part in strand {
        part.is_mixed = is_mixed;
        if let Some(seat) = clustered.get(&part.seat.name).filter(|_| part.seat.cluster.is_none()) {
            part.seat = seat.clone();
        }
    }
}

/// The servers that the input names, by what may point to them. `None` where several servers share a key.
struct Known {
    nodes: BTreeMap<SmolStr, Option<Seat>>,
    names: BTreeMap<SmolStr, Option<Seat>>,
    labels: BTreeMap<SmolStr, Option<Seat>>,
}

pub(super) fn unique<'a>(
    all: impl Iterator<Item = (SmolStr, &'a Seat)>,
) -> BTreeMap<SmolStr, Option<Seat>> {
    let mut map = BTreeMap::new();
    for (key, seat) in all {
        let known = map.entry(key).or_insert_with(|| Some(seat.clone()));
        *known = known.take().filter(|known| known == seat);
    }
    map
}

impl Known {
    fn of(parts: &[Part], seats: &BTreeSet<Seat>) -> Self {
        // Other logs name their peers and their leaders.
        let bursts = parts
            .iter()
            .flat_map(|part| part.fragment.bursts.iter().map(move |burst| (part, burst)));
        let peers =
            bursts.filter(|(_, it)| matches!(it.kind, Kind::MetaLeader | Kind::RouteClosed));
        let names: BTreeSet<&SmolStr> = seats.iter().map(|seat| &seat.name).collect();
        let peers = peers.map(|(_, burst)| &burst.about.peer).filter(|name| !names.contains(name));
        let peers: BTreeSet<Seat> =
            peers.map(|name| Seat { name: name.clone(), cluster: None }).collect();
        let labelled =
            parts.iter().filter(|part| part.named_by == NamedBy::Banner && !part.label.is_empty());
        Self {
            nodes: unique(
                seats.iter().chain(&peers).map(|seat| (crate::names::peer_id(&seat.name), seat)),
            ),
            names: unique(seats.iter().map(|seat| (seat.name.clone(), seat))),
            labels: unique(labelled.map(|part| (part.label.clone(), &part.seat))),
        }
    }

    /// The server of the parts of a strand that no banner names.
    fn name(&self, strand: &[Part], anchors: &Anchors) -> Option<Named> {
        if strand[0].is_mixed {
            return None;
        }
        let only = |seats: BTreeSet<&Seat>| {
            seats.first().filter(|_| seats.len() == 1).map(|it| (*it).clone())
        };
        let by_label = |map: &BTreeMap<SmolStr, Option<Seat>>| map.get(&strand[0].label)?.clone();
        let banners = strand.iter().map(|part| &part.seat).filter(|seat| !seat.name.is_empty());
        let nodes = strand
            .iter()
            .filter_map(|part| self.nodes.get(part.fragment.banner.node.as_ref()?)?.as_ref());
        let bursts = strand.iter().flat_map(|part| &part.fragment.bursts);
        let listed =
            bursts.filter_map(|burst| anchors.connection(burst)).map(|listed| &listed.seat);
        (only(banners.collect()).map(|seat| (NamedBy::Strand, seat)))
            .or_else(|| Some((NamedBy::RaftNode, only(nodes.collect())?)))
            .or_else(|| Some((NamedBy::Connection, only(listed.collect())?)))
            .or_else(|| Some((NamedBy::Label, by_label(&self.names).or(by_label(&self.labels))?)))
    }
}

/// A name for each strand path: that of its file, unless two have the same.
fn file_names(parts: &[Part]) -> BTreeMap<std::sync::Arc<str>, SmolStr> {
    let short = |path: &'_ str| SmolStr::from(paths::split(path).1);
    let all: BTreeSet<_> = parts.iter().map(|part| part.path.clone()).collect();
    let mut counts: BTreeMap<SmolStr, usize> = BTreeMap::new();
    for path in &all {
        *counts.entry(short(path)).or_default() += 1;
    }
    let name = |path: &str| Some(short(path)).filter(|it| counts[it] == 1 && !it.is_empty());
    all.iter()
        .map(|path| {
            (path.clone(), name(path).unwrap_or_else(|| path.trim_start_matches("./").into()))
        })
        .collect()
}

fn stand_in(strand: &[Part], file: &str) -> Named {
    let clusters: BTreeSet<SmolStr> =
        strand.iter().filter_map(|part| cluster(&part.fragment.banner)).collect();
    let cluster = clusters.first().filter(|_| clusters.len() == 1).cloned();
    let (named_by, name) = match &strand[0] {
        Part { is_mixed: true, .. } => (NamedBy::File, format_smolstr!("{OF_MIXED_FILE}{file}")),
        Part { label, .. } if label.is_empty() => {
            (NamedBy::File, format_smolstr!("{OF_FILE}{file}"))
        }
        Part { label, .. } => (NamedBy::Label, label.clone()),
    };
    (named_by, Seat { name, cluster })
}

/// Where several servers are mixed, only the banner belongs to the server that it names.
fn split_mixed(parts: &mut Vec<Part>, file_names: &BTreeMap<std::sync::Arc<str>, SmolStr>) {
    let mut rests = Vec::new();
    for strand in
        parts.chunk_by_mut(|a, b| a.strand == b.strand).filter(|strand| strand[0].is_mixed)
    {
        let (named_by, seat) = stand_in(strand, &file_names[&strand[0].path]);
        for part in strand {
            let is_banner = |kind| matches!(kind, Kind::Start | Kind::Banner);
            let (own, others) = std::mem::take(&mut part.fragment.bursts)
                .into_iter()
                .partition(|it| is_banner(it.kind));
            let mut rest = Part { named_by, seat: seat.clone(), stretch: 0, ..part.clone() };
            (rest.fragment.bursts, rest.fragment.banner) = (others, Banner::default());
            rests.push(rest);
            let fragment = &mut part.fragment;
            (fragment.bursts, fragment.lines, fragment.unknown) = (own, 0, 0);
            fragment.to =
                fragment.bursts.iter().map(|it| it.first.time).max().unwrap_or(fragment.from);
            (part.stretch, part.unknown) = (0, Vec::new());
        }
    }
    parts.retain(|part| {
        !part.is_mixed || (part.named_by == NamedBy::Banner && part.fragment.start().is_some())
    });
    parts.extend(rests);
}

/// The same log in two exports has one server. Its lines are equal to the microsecond.
fn adopt_twins(parts: &mut [Part]) {
    fn lines(part: &Part) -> impl Iterator<Item = (i64, &str)> {
        let bursts =
            part.fragment.bursts.iter().filter(|_| !part.is_mixed && part.fragment.has_time);
        let places = bursts.flat_map(|burst| [&burst.first, burst.last()]);
        places.filter(|place| place.time % 1000 != 0).map(|place| (place.time, place.text.as_str()))
    }
    let strands = || parts.iter().filter(|part| part.named_by >= NamedBy::Label);
    let mut best: BTreeMap<(i64, &str), (NamedBy, &Seat)> = BTreeMap::new();
    for part in strands() {
        best.extend(lines(part).map(|line| (line, (part.named_by, &part.seat))));
    }
    for part in parts.iter() {
        for line in lines(part) {
            best.entry(line).and_modify(|known| *known = (*known).min((part.named_by, &part.seat)));
        }
    }
    let mut adopted: BTreeMap<usize, Named> = BTreeMap::new();
    for part in strands() {
        let twin = lines(part)
            .filter_map(|line| best.get(&line))
            .min()
            .filter(|twin| *twin.1 != part.seat);
        adopted.extend(twin.map(|(named_by, seat)| (part.strand, (*named_by, (*seat).clone()))));
    }
    for part in parts.iter_mut().filter(|part| part.named_by >= NamedBy::Label) {
        if let Some(named) = adopted.get(&part.strand) {
            (part.named_by, part.seat) = named.clone();
        }
    }
}
