//! Folds hundreds of findings that say what could be better into a few rows.

mod gain;
mod group;

use std::cmp::Reverse;
use std::collections::BTreeMap;

pub(super) use gain::{of, worth};

use super::events::event;
use super::names::Names;
use super::rows::{Row, Series};
use crate::report::{Event, Finding, Subject};
use group::Parent;

/// Fewest subjects that are told as a group.
const GROUP_AT: usize = 5;

/// The subjects that each check found to be `ok` at the end.
pub(in crate::engine) type Passed = BTreeMap<&'static str, Vec<Subject>>;

/// The advice that would be acted on first, and that which would go with it.
pub(super) struct Asset<'a> {
    pub(super) first: &'a Series<'a>,
    pub(super) also: Vec<&'a Series<'a>>,
}

impl<'a> Asset<'a> {
    fn finding(&self) -> &'a Finding {
        self.first.last()
    }

    fn worth(&self) -> Option<u128> {
        worth(&of(&[self.finding()]))
    }
}

/// One event for each group, and for each asset that is in none.
pub(super) fn events(mut assets: Vec<Asset<'_>>, names: &Names, passed: &Passed) -> Vec<Event> {
    assets.sort_by_cached_key(|asset| (Reverse(asset.worth()), &asset.finding().subject));
    let (mut events, mut singles) = (Vec::new(), Vec::new());
    for mut same in split(assets, |asset| kind(asset.first)) {
        // A parent that holds at least half of them is named, and else the next larger one. The rest is one group.
        for depth in (0..=Parent::DEEPEST).rev() {
            let least = if depth == Parent::DEEPEST {
                same.len().div_ceil(2).max(GROUP_AT)
            } else {
                GROUP_AT
            };
            let parent = |asset: &Asset<'_>| Parent::of(&asset.finding().subject, depth);
            let is_group = |one: &Vec<Asset<'_>>| {
                one.len() >= least && (depth == 0 || parent(&one[0]).is_some())
            };
            let (groups, rest): (Vec<_>, Vec<_>) =
                split(same, parent).into_iter().partition(is_group);
            events.extend(
                groups
                    .iter()
                    .filter_map(|one| grouped(one, parent(&one[0]).as_ref(), names, passed)),
            );
            same = rest.into_iter().flatten().collect();
        }
        singles.extend(same);
    }
    singles.sort_by_cached_key(|asset| (Reverse(asset.worth()), &asset.finding().subject));
    let of_subjects = split(singles, |asset| {
        let finding = asset.finding();
        // The advice on a server or an account is about unrelated things.
        let is_asset = matches!(finding.subject, Subject::Stream { .. } | Subject::Consumer { .. });
        (&finding.subject, finding.is_current(), (!is_asset).then_some(&finding.id))
    });
    let singles = of_subjects.into_iter().filter_map(|all| {
        all.into_iter().reduce(|mut first, other| {
            first.also.extend(other.also.into_iter().chain([other.first]));
            first
        })
    });
    let alike = split(singles.collect(), |asset| asset.first.alike());
    events.extend(alike.iter().filter_map(|assets| told(assets, names)));
    events
}

/// What the series of a group have in common.
fn kind<'a>(series: &Series<'a>) -> impl Ord + use<'a> {
    let last = series.last();
    (last.code, series.words(), last.closed.is_some(), last.is_current())
}

/// Those with equal keys, each in their order.
fn split<T, K: Ord>(all: Vec<T>, key: impl Fn(&T) -> K) -> Vec<Vec<T>> {
    let mut groups: BTreeMap<K, Vec<T>> = BTreeMap::new();
    for one in all {
        groups.entry(key(&one)).or_default().push(one);
    }
    groups.into_values().collect()
}

/// One row for the assets, and one for each kind of advice that goes with them.
fn told(assets: &[Asset<'_>], names: &Names) -> Option<Event> {
    let also = assets.iter().flat_map(|asset| &asset.also).copied();
    let also = split(also.collect(), |series| kind(series)).into_iter().map(Row::of);
    event(vec![Row::of(assets.iter().map(|asset| asset.first).collect())], also.collect(), names)
}

fn grouped(
    assets: &[Asset<'_>],
    parent: Option<&Parent>,
    names: &Names,
    passed: &Passed,
) -> Option<Event> {
    let mut event = told(assets, names)?;
    let findings: Vec<&Finding> = assets.iter().map(Asset::finding).collect();
    let passed = passed.get(findings.first()?.code).map_or(&[][..], Vec::as_slice);
    group::describe(event.lines.first_mut()?, &findings, parent, passed);
    Some(event)
}
