//! Sorting and ordered maps whose callers share one copy of the sort, which keeps the binary smaller.
//!
//! **Frozen.** This module stays because it is public. New code uses the standard library: `sort`,
//! `sort_by`, `sort_by_key` and `collect`.

use std::cmp::Ordering;
use std::collections::{BTreeMap, HashMap};
use std::hash::Hash;

use foldhash::fast::RandomState;

/// Sorts as the methods of slices do: equal items stay in their order.
pub trait Order<T> {
    /// As `sort_by`.
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// As `sort_by_key`.
    fn order_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.order_by(|one, other| key(one).cmp(&key(other)));
    }

    /// As `sort`.
    fn order(&mut self)
    where
        T: Ord,
    {
        self.order_by(T::cmp);
    }
}

impl<T> Order<T> for [T] {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let places = places(self.len(), &|one, other| compare(&self[one], &self[other]));
        arrange(places, &mut |one, other| self.swap(one, other));
    }
}

/// For each place, where the item is that belongs there; nothing if all are where they belong.
fn places(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    if (1..count).all(|at| compare(at - 1, at).is_le()) {
        return Vec::new();
    }
    let mut places: Vec<usize> = (0..count).collect();
    places.sort_by(|one, other| compare(*one, *other));
    places
}

fn arrange(mut places: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..places.len() {
        let mut at = start;
        loop {
            let from = std::mem::replace(&mut places[at], at);
            if from == start {
                break;
            }
            swap(at, from);
            at = from;
        }
    }
}

/// Collects pairs.
pub trait IntoMap<K: Ord, V>: Iterator<Item = (K, V)> + Sized {
    /// As `collect`: of several values under one key the last one counts.
    fn into_map(self) -> BTreeMap<K, V> {
        let mut map = BTreeMap::new();
        for (key, value) in self {
            map.insert(key, value);
        }
        map
    }

    /// The same, and quicker if each key comes many times.
    fn into_small_map(self) -> BTreeMap<K, V>
    where
        K: Hash,
    {
        let mut last = HashMap::with_hasher(RandomState::default());
        for (key, value) in self {
            last.insert(key, value);
        }
        last.into_iter().into_map()
    }
}

impl<K: Ord, V, I: Iterator<Item = (K, V)>> IntoMap<K, V> for I {}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::{IntoMap, Order};

    proptest! {
        #[test]
        fn results_are_those_of_the_standard_library(mut all in prop::collection::vec((0..9_u8, any::<u8>()), 0..60)) {
            prop_assert_eq!(all.iter().copied().into_map(), all.iter().copied().collect());
            prop_assert_eq!(all.iter().copied().into_small_map(), all.iter().copied().collect());
            let mut wanted = all.clone();
            wanted.sort_by_key(|(key, _)| *key);
            all.order_by_key(|(key, _)| *key);
            prop_assert_eq!(all, wanted);
        }
    }
}
