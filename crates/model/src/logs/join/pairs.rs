//! Finds out how the clocks of two logs differ, from what both saw at the same moment: a route or leafnode connection
//! that opened, and the election of a meta leader. Each pair that is a multiple of 15 minutes apart votes for that offset.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_bundle::log::Link;
use smol_str::SmolStr;

use super::clocks::{Unit, unit};
use super::parts::Part;
use crate::logs::catalogue::Kind;
use crate::logs::scene::{Clock, OF_FILE, OF_MIXED_FILE, ZoneBy};
use crate::logs::{QUARTER, offset_between};

const TOLERANCE: i64 = 250_000;

/// What stands for a leafnode connection among the names of leaders, which have no spaces.
const LEAF: &str = "a leaf";

/// Most moments of one log that are compared, and most partners of each.
const MOMENTS: usize = 2000;
const PARTNERS: usize = 250;

/// What was seen, when within its quarter of an hour, and when. A route has no name.
type Moments = BTreeSet<(SmolStr, i64, i64)>;

fn moments(parts: &[Part]) -> Moments {
    let of_part = |part: &Part| -> Vec<(SmolStr, i64)> {
        let seen = part.fragment.bursts.iter().filter_map(|burst| match burst.kind {
            Kind::LinkOpened if burst.link == Link::Route => {
                Some((SmolStr::default(), burst.first.time))
            }
            Kind::LinkOpened if burst.link == Link::Leaf => Some((LEAF.into(), burst.first.time)),
            Kind::MetaLeader if burst.class == "self" => {
                Some((part.seat.name.clone(), burst.first.time))
            }
            Kind::MetaLeader if !burst.about.peer.is_empty() => {
                Some((burst.about.peer.clone(), burst.first.time))
            }
            _ => None,
        });
        seen.collect()
    };
    let all = parts.iter().flat_map(of_part).take(MOMENTS);
    all.map(|(what, time)| (what, time.rem_euclid(QUARTER), time)).collect()
}

/// The offset with at least two votes, and with more than twice those of any other.
fn elect(own: &Moments, others: &Moments) -> Option<i64> {
    let mut votes: BTreeMap<i64, usize> = BTreeMap::new();
    for (what, phase, time) in own {
        let near = |phase: i64| {
            others.range(
                (what.clone(), phase - TOLERANCE, i64::MIN)
                    ..=(what.clone(), phase + TOLERANCE, i64::MAX),
            )
        };
        let partners =
            [-QUARTER, 0, QUARTER].into_iter().flat_map(|turn| near(phase + turn)).take(PARTNERS);
        let offsets: BTreeSet<i64> =
            partners.filter_map(|other| offset_between(*time, other.2, TOLERANCE)).collect();
        for offset in offsets {
            *votes.entry(offset).or_default() += 1;
        }
    }
    let mut ranked: Vec<(usize, i64)> =
        votes.into_iter().map(|(offset, votes)| (votes, offset)).collect();
    ranked.sort_unstable();
    let (votes, offset) = ranked.pop()?;
    (votes >= 2 && votes > 2 * ranked.last().map_or(0, |second| second.0)).then_some(offset)
}

/// Divides the parts of a system by the clock that they can be put on.
pub(super) fn by_clock(parts: Vec<Part>) -> Vec<(Clock, Vec<Part>)> {
    let mut utc = Vec::new();
    let (mut open, mut untimed): (BTreeMap<Unit, Vec<Part>>, BTreeMap<Unit, Vec<Part>>) =
        Default::default();
    for part in parts {
        match part.zone_by {
            _ if !part.fragment.has_time => untimed.entry(unit(&part)).or_default().push(part),
            ZoneBy::Nothing => open.entry(unit(&part)).or_default().push(part),
            _ => utc.push(part),
        }
    }
    let mut open: Vec<(Moments, Vec<Part>)> =
        open.into_values().map(|parts| (moments(&parts), parts)).collect();
    let mut all = Vec::new();
    if !utc.is_empty() {
        all.push((Clock::Utc, gather(utc, &mut open)));
    }
    while !open.is_empty() {
        let (_, first) = open.remove(0);
        // The lines of mixed servers come last, and stand for their file.
        let name = first.last().map_or("", |part| part.seat.name.as_str());
        let name = [OF_FILE, OF_MIXED_FILE]
            .iter()
            .find_map(|words| name.strip_prefix(words))
            .unwrap_or(name)
            .into();
        all.push((Clock::Of(name), gather(first, &mut open)));
    }
    all.extend(untimed.into_values().map(|parts| (Clock::Missing, parts)));
    all
}

/// Adds to some parts those of the open logs whose offset to them can be elected.
fn gather(mut parts: Vec<Part>, open: &mut Vec<(Moments, Vec<Part>)>) -> Vec<Part> {
    let mut seen: Moments = parts.chunk_by(|a, b| a.strand == b.strand).flat_map(moments).collect();
    loop {
        let before = open.len();
        open.retain_mut(|(own, others)| {
            let Some(offset) = elect(own, &seen) else { return true };
            for part in others.iter_mut() {
                part.shift(offset, ZoneBy::Pairs);
            }
            seen.extend(moments(others));
            parts.append(others);
            false
        });
        if open.len() == before {
            return parts;
        }
    }
}
