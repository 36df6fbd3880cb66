//! What led to a mix: which variant came when, which grew and which shrank.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::roster::Instance;
use nats_hindsight_model::version::direction;
use smol_str::SmolStr;

use super::facets::{Facet, Facets};
use crate::disagreement::{Disagreement, Lasting, Side, Stage};
use crate::verdict::{EpochContext, millis_between};

/// What happened to a service since all its instances last agreed. Instances have a new id with
/// every start, so that variants are counted instead of followed.
#[derive(Default)]
pub(super) struct History {
    group: Disagreement,
    variants: BTreeMap<Facet, Variants>,
    /// Facets that fired in the open interval.
    fired: BTreeSet<Facet>,
    /// Requests and errors of each instance in the previous epoch.
    served: BTreeMap<SmolStr, (u64, u64)>,
}

/// How many instances show each variant of one facet.
#[derive(Default)]
struct Variants {
    started: bool,
    first_seen: BTreeMap<SmolStr, Timestamp>,
    highest: BTreeMap<SmolStr, usize>,
    lowest: BTreeMap<SmolStr, usize>,
    /// Counts when all last agreed, else in the first epoch.
    base: BTreeMap<SmolStr, usize>,
    before: BTreeMap<SmolStr, usize>,
    /// When a variant last came, or grew at the cost of another.
    moved: Option<Timestamp>,
    /// Whether nothing changed since all agreed.
    settled: bool,
}

/// How a mix came about and how long it has lasted.
pub(super) struct Origin {
    /// The facet whose variants are the sides.
    pub(super) side: Facet,
    pub(super) stage: Stage,
    pub(super) shape: Option<&'static str>,
    pub(super) lasting: Lasting,
    /// Whether ages rest on what instances say of themselves, for lack of connections.
    pub(super) ages_by_stats: bool,
}

impl History {
    /// Takes the instances of an epoch.
    pub(super) fn observe(&mut self, facets: &Facets<'_>, context: &EpochContext) {
        self.group.begin(context);
        for facet in Facet::ALL {
            let values = facets.values(facet);
            let unchanged = self.variants.get(&facet).is_some_and(|known| known.match_all(values));
            if !values.is_empty() && !unchanged {
                let counts = facets.counts(facet);
                self.variants.entry(facet).or_default().update(counts, context.time);
            }
        }
    }

    /// Facets that fired in the open interval.
    pub(super) fn fired(&self) -> &BTreeSet<Facet> {
        &self.fired
    }

    /// Explains a mix, and remembers that these facets fired.
    pub(super) fn origin(
        &mut self,
        facets: &Facets<'_>,
        fired: &BTreeSet<Facet>,
        recent_ms: i64,
        context: &EpochContext,
    ) -> Origin {
        let side = fired.first().copied().unwrap_or(Facet::AppVersion);
        let (sides, ages_by_stats) = sides(facets, side, context);
        self.notice_new_service(facets, recent_ms, context);
        let stage = self.stage(fired, facets, recent_ms, context);
        let shape = (stage == Stage::Standing).then(|| self.shape(facets, side, &sides));
        let lasting = self.group.lasting(&[sides.into_values().collect()], context);
        self.fired.extend(fired);
        Origin { side, stage, shape, lasting, ages_by_stats }
    }

    /// A young service that appears in several variants during the recording was deployed so just
    /// now. In the first epoch of a recording this cannot be known.
    fn notice_new_service(&mut self, facets: &Facets<'_>, recent_ms: i64, context: &EpochContext) {
        let appeared = self.group.is_first(context) && context.previous.is_some();
        if appeared && youngest_ms(facets, context).is_some_and(|age| age <= recent_ms) {
            for variants in self.variants.values_mut().filter(|known| known.before.len() > 1) {
                variants.settled = false;
                variants.moved = Some(context.time);
            }
        }
    }

    fn stage(
        &self,
        fired: &BTreeSet<Facet>,
        facets: &Facets<'_>,
        recent_ms: i64,
        context: &EpochContext,
    ) -> Stage {
        let moved = fired.iter().filter_map(|facet| self.variants.get(facet)?.moved).max();
        let change = moved.map(|moved| Some(millis_between(moved, context.time) <= recent_ms));
        let young = || youngest_ms(facets, context).is_none_or(|age| age <= recent_ms);
        self.group.stage(change, young, context)
    }

    /// What a stalled mix is: a few ahead, a few behind, or neither.
    fn shape(
        &self,
        facets: &Facets<'_>,
        side: Facet,
        sides: &BTreeMap<&str, Side>,
    ) -> &'static str {
        let counts = facets.counts(side);
        let mut sorted: Vec<(&SmolStr, usize)> = counts.iter().map(|(v, n)| (v, *n)).collect();
        sorted.order_by_key(|(_, count)| *count);
        let [(minority, few), (majority, many)] = sorted.as_slice() else { return "split" };
        if few == many {
            return "split";
        }
        match self.is_newer(side, minority, majority, sides) {
            Some(true) => "canary",
            Some(false) => "stalled_rollout",
            None => "split",
        }
    }

    /// Whether one variant is newer than another: by semantic version, else by which was first seen
    /// later, else by age.
    fn is_newer(
        &self,
        side: Facet,
        one: &str,
        other: &str,
        sides: &BTreeMap<&str, Side>,
    ) -> Option<bool> {
        if let Some((one, other)) = side.comparable(one, other)
            && let Some(direction) = direction(other, one)
        {
            return Some(direction.is_lt());
        }
        let seen = self.variants.get(&side).map(|variants| &variants.first_seen);
        let first = |variant: &str| seen.and_then(|seen| seen.get(variant));
        if let (Some(a), Some(b)) = (first(one), first(other))
            && a != b
        {
            return Some(a > b);
        }
        let (a, b) = (sides.get(one)?.age_ms?, sides.get(other)?.age_ms?);
        (a != b).then_some(a < b)
    }

    /// Requests and errors of an instance since the previous epoch, if its process is the same.
    pub(super) fn served_since(&self, id: &str, now: (u64, u64)) -> Option<(u64, u64)> {
        let before = self.served.get(id)?;
        Some((now.0.checked_sub(before.0)?, now.1.checked_sub(before.1)?))
    }

    /// All instances agree: changes count from here on.
    pub(super) fn agree(&mut self, context: &EpochContext) {
        self.group.agree(context);
        self.fired.clear();
        for variants in self.variants.values_mut().filter(|variants| !variants.settled) {
            variants.settle();
        }
    }

    /// Keeps the counters for the next epoch.
    pub(super) fn remember_served(&mut self, facets: &Facets<'_>) {
        self.served = facets
            .service
            .instances
            .iter()
            .filter_map(|(id, instance)| Some((id.clone(), instance.served?)))
            .into_map();
    }
}

impl Variants {
    /// Whether there are as many instances of each variant as in the previous epoch.
    fn match_all(&self, values: &BTreeMap<SmolStr, Vec<&str>>) -> bool {
        let counts = values.iter().map(|(variant, ids)| (variant, ids.len()));
        self.started && self.before.iter().map(|(variant, count)| (variant, *count)).eq(counts)
    }

    fn update(&mut self, counts: BTreeMap<SmolStr, usize>, time: Timestamp) {
        self.settled = false;
        let first = !std::mem::replace(&mut self.started, true);
        let came = counts.keys().any(|variant| !self.first_seen.contains_key(variant));
        let grew = counts.iter().any(|(variant, count)| {
            let highest = self.highest.get(variant).copied().unwrap_or(0);
            let others = self.before.iter().filter(|(other, _)| *other != variant);
            let mut others =
                others.map(|(other, was)| counts.get(other).copied().unwrap_or(0) < *was);
            *count > highest && others.any(|fell| fell)
        });
        if first {
            self.base.clone_from(&counts);
        } else if came || grew || self.takes_over(&counts) {
            self.moved = Some(time);
        }
        for (variant, lowest) in &mut self.lowest {
            *lowest = (*lowest).min(counts.get(variant).copied().unwrap_or(0));
        }
        for (variant, count) in &counts {
            self.first_seen.entry(variant.clone()).or_insert(time);
            let highest = self.highest.entry(variant.clone()).or_default();
            *highest = (*highest).max(*count);
            self.lowest.entry(variant.clone()).or_insert(*count);
        }
        self.before = counts;
    }

    /// A rollout that starts new instances before it stops old ones goes on when an old one stops:
    /// a variant falls below its lowest count, another one has grown since all agreed, and there
    /// are still as many instances as then. After a mere crash there are fewer.
    fn takes_over(&self, counts: &BTreeMap<SmolStr, usize>) -> bool {
        let enough = counts.values().sum::<usize>() >= self.base.values().sum();
        let grown = |(variant, count): (&SmolStr, &usize)| {
            (*count > self.base.get(variant).copied().unwrap_or(0)).then(|| variant.clone())
        };
        let grown: BTreeSet<SmolStr> = counts.iter().filter_map(grown).collect();
        enough
            && self.lowest.iter().any(|(variant, lowest)| {
                counts.get(variant).copied().unwrap_or(0) < *lowest
                    && grown.iter().any(|other| other != variant)
            })
    }

    /// Forgets everything but the counts of the previous epoch.
    fn settle(&mut self) {
        self.settled = true;
        self.moved = None;
        self.highest.clone_from(&self.before);
        self.lowest.clone_from(&self.before);
        self.base.clone_from(&self.before);
        self.first_seen.retain(|variant, _| self.before.contains_key(variant));
    }
}

/// Age of the youngest instance in milliseconds, if any age is known.
fn youngest_ms(facets: &Facets<'_>, context: &EpochContext) -> Option<i64> {
    let instances = facets.service.instances.values();
    instances.filter_map(|instance| age(instance, context)).map(|(age_ms, _)| age_ms).min()
}

/// Age of an instance in milliseconds, and whether it rests on what the instance says of itself.
/// The age of its connection, by the server's clock, is a lower bound. Without a connection the
/// start that the instance reports is compared with the time of the epoch.
fn age(instance: &Instance, context: &EpochContext) -> Option<(i64, bool)> {
    let connected = instance.connection.as_ref().and_then(|connection| connection.uptime_ms);
    match connected {
        Some(age) => Some((age, false)),
        None => Some((millis_between(instance.started?, context.time), true)),
    }
}

/// Since when an instance certainly runs.
fn runs_since(instance: &Instance, context: &EpochContext) -> Option<Timestamp> {
    let connected = instance.connection.as_ref().and_then(|c| c.since(context.time));
    connected.or(instance.started.filter(|started| *started <= context.time))
}

/// The variants of a facet with their ages, and whether one of these rests on what instances say of
/// themselves.
fn sides<'a>(
    facets: &'a Facets<'_>,
    side: Facet,
    context: &EpochContext,
) -> (BTreeMap<&'a str, Side>, bool) {
    let mut by_stats = false;
    let mut all = BTreeMap::new();
    for (variant, ids) in facets.values(side) {
        let instances = ids.iter().filter_map(|id| facets.service.instances.get(id));
        let ages = instances.map(|instance| {
            let age = age(instance, context);
            by_stats |= age.is_some_and(|(_, own_word)| own_word);
            (age.map(|(age_ms, _)| age_ms), runs_since(instance, context))
        });
        all.insert(variant.as_str(), Side::of(ages));
    }
    (all, by_stats)
}
