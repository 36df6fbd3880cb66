//! Decides which bursts stay when a file has too many.
//!
//! Lines that a healthy server writes have a limit of their own, so they never displace trouble. Within each limit, the
//! most frequent kind gives way first, and its oldest bursts before the newest.

use std::collections::{HashMap, HashSet};
use std::hash::BuildHasher as _;

use foldhash::fast::FixedState;
use nats_hindsight_bundle::log::Order;

use super::fragment::Fragment;
use crate::logs::burst::Burst;
use crate::logs::catalogue::{CATALOGUE, Kind, Normal};

/// The bursts of routine lines that stay, and those of other lines.
pub(super) const KEPT: usize = 30_000;

/// The bursts of each kind that stay in any case.
const KEPT_OF_KIND: usize = 500;

/// A burst that may be dropped.
struct Candidate<'a> {
    burst: &'a Burst,
    fragment: usize,
    at: usize,
    /// A hash of its server, kind and subject.
    key: u64,
    /// Whether it is the first routine line of its kind after trouble with the same stream or consumer.
    may_close: bool,
    /// The number of bursts of its kind that are worth more.
    rank: usize,
}

impl Candidate<'_> {
    fn is_routine(&self) -> bool {
        self.burst.kind.entry().normal == Normal::Always
    }
}

/// For each fragment, the sorted places of the bursts to drop.
pub(super) fn surplus(fragments: &[Fragment], order: Order) -> Vec<Vec<usize>> {
    let mut all = candidates(fragments);
    if order == Order::NewestFirst {
        all.reverse();
    }
    // Lines without a time keep the order of the file.
    all.sort_by_key(|it| it.burst.first.time.max(it.burst.last().time));
    mark_closing(&mut all);
    rank(&mut all);
    let (routine, others): (Vec<_>, Vec<_>) = all.into_iter().partition(Candidate::is_routine);
    let mut dropped = vec![Vec::new(); fragments.len()];
    for mut pool in [routine, others] {
        pool.sort_by_key(|it| (!it.may_close && it.rank >= KEPT_OF_KIND, it.rank));
        for candidate in pool.iter().skip(KEPT) {
            dropped[candidate.fragment].push(candidate.at);
        }
    }
    for places in &mut dropped {
        places.sort_unstable();
    }
    dropped
}

/// All bursts but those that tell how a process began and ended, which the limit on fragments bounds.
fn candidates(fragments: &[Fragment]) -> Vec<Candidate<'_>> {
    let mut all = Vec::new();
    for (fragment, Fragment { bursts, label, .. }) in fragments.iter().enumerate() {
        for (at, burst) in bursts.iter().enumerate() {
            let is_alike = |other: &Burst| other.kind == burst.kind;
            let is_between =
                || bursts[..at].iter().rev().any(is_alike) && bursts[at + 1..].iter().any(is_alike);
            if burst.kind <= Kind::Supervisor && !is_between() {
                continue;
            }
            let about = &burst.about;
            let subject =
                [&about.account, &about.stream, &about.consumer, &about.peer, &burst.class];
            let key = FixedState::default().hash_one((label, burst.kind, burst.link, subject));
            all.push(Candidate { burst, fragment, at, key, may_close: false, rank: 0 });
        }
    }
    all
}

fn mark_closing(oldest_first: &mut [Candidate<'_>]) {
    let mut last_trouble = HashMap::with_hasher(FixedState::default());
    let mut answered = HashSet::with_hasher(FixedState::default());
    for (number, candidate) in oldest_first.iter_mut().enumerate() {
        let about = &candidate.burst.about;
        let asset = (&about.stream, &about.consumer);
        if !candidate.is_routine() {
            last_trouble.insert(asset, number);
        } else if let Some(trouble) = last_trouble.get(&asset) {
            candidate.may_close = answered.insert((*trouble, candidate.key));
        }
    }
}

/// The last burst about each subject ranks first, because it may close a finding in the log of another server.
fn rank(oldest_first: &mut [Candidate<'_>]) {
    let mut seen = HashSet::with_hasher(FixedState::default());
    let (last, earlier): (Vec<_>, Vec<_>) =
        oldest_first.iter_mut().rev().partition(|it| seen.insert(it.key));
    // Consumers are counted apart from streams, since ephemeral ones come and go by the thousand.
    let mut counts = vec![[0; 2]; CATALOGUE.len()];
    for candidate in last.into_iter().chain(earlier) {
        let burst = candidate.burst;
        let count = &mut counts[burst.kind as usize][usize::from(burst.about.consumer.is_empty())];
        candidate.rank = *count;
        *count += 1;
    }
}
