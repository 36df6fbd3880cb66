//! How the requests to single servers went.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_snapshot::lines::Status;
use smol_str::SmolStr;

use super::{ServerRequests, Servers, Unanswered};
use crate::epoch::Tables;

pub(super) fn by_target(tables: &Tables<'_>) -> BTreeMap<SmolStr, ServerRequests> {
    let mut all: BTreeMap<SmolStr, ServerRequests> = BTreeMap::new();
    for capture in tables.captures().filter(|capture| capture.service.is_none()) {
        let Some(target) = &capture.target else { continue };
        let requests = all.entry(target.into()).or_default();
        let first = match capture.status {
            Status::Ok | Status::Partial | Status::TooLarge => {
                requests.answered = true;
                continue;
            }
            Status::Timeout => &mut requests.timeout,
            Status::NoResponders => &mut requests.no_responders,
            _ => continue,
        };
        first.get_or_insert_with(|| Unanswered {
            endpoint: capture.endpoint.clone(),
            recorded: !capture.attempts.is_empty(),
        });
    }
    all
}

/// The servers whose requests timed out on the way through another server that answered nothing.
pub(super) fn cut_off(tables: &Tables<'_>, answering: &Servers) -> BTreeSet<SmolStr> {
    let timed_out = tables.captures().filter(|capture| capture.status == Status::Timeout);
    let behind_silent = timed_out.filter_map(|capture| {
        let (target, through) = capture.target.as_deref().zip(capture.through.as_deref())?;
        (target != through && answering.get(through).is_none()).then(|| target.into())
    });
    behind_silent.collect()
}
