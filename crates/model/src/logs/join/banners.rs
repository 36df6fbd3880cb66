//! Repairs the banners that a rotation has split, or whose first line a failed write has cost.

use std::collections::BTreeSet;
use std::sync::Arc;

use nats_hindsight_bundle::log::Link;
use nats_hindsight_messages::Messages;
use smol_str::SmolStr;

use super::parts::Part;
use crate::logs::SECOND;
use crate::logs::burst::{About, Burst, Place};
use crate::logs::catalogue::Kind;
use crate::logs::tally::Tally;

/// The class of a start that only the rest of its banner shows.
pub(super) const INFERRED: &str = "inferred";

pub(super) fn repair(parts: &mut [Part]) {
    parts.chunk_by_mut(|a, b| a.strand == b.strand).for_each(complete_banners);
    let started = parts.iter().map(|part| &part.fragment).filter(|it| it.start().is_some());
    let started: BTreeSet<SmolStr> = started.filter_map(|it| it.banner.id.clone()).collect();
    for strand in parts.chunk_by_mut(|a, b| a.strand == b.strand) {
        let mut seen = BTreeSet::new();
        for (at, part) in strand.iter_mut().enumerate() {
            let Some(id) = &part.fragment.banner.id else { continue };
            // Every process has a new id. A log that merely begins within a banner is not damaged.
            if seen.insert(id.clone()) && !started.contains(id) && at > 0 {
                infer_start(part);
            }
        }
    }
}

/// A file may rotate in the middle of a banner.
fn complete_banners(strand: &mut [Part]) {
    for at in (1..strand.len()).rev() {
        let (before, after) = strand.split_at_mut(at);
        let (before, after) = (&mut before[at - 1].fragment, &after[0].fragment);
        if after.start().is_none()
            && after.pid == before.pid
            && (0..SECOND).contains(&(after.from - before.to))
        {
            before.banner.complete(&after.banner);
        }
    }
}

fn infer_start(part: &mut Part) {
    let fragment = &mut part.fragment;
    // The output of `grep` for versions and ids would pass for a log without shutdowns.
    let goes_on = fragment.banner.clients.is_some()
        || fragment.banner.digest.is_some()
        || fragment.bursts.iter().any(|it| matches!(it.kind, Kind::Ready | Kind::Restored));
    if goes_on && let Some(line) = fragment.banner_line.take() {
        let start = Burst {
            cause: "",
            is_debug: false,
            messages: Messages::default(),
            kind: Kind::Start,
            class: INFERRED.into(),
            link: Link::None,
            about: About::default(),
            file: Arc::clone(&part.file),
            run: 0,
            first: Place { time: fragment.from, ..line },
            later: None,
            count: 1,
            most: 0,
            names: Tally::default(),
            addresses: Tally::default(),
            connection: None,
        };
        fragment.bursts.insert(0, start);
    }
}
