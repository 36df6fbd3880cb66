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

/// The servers whose requests timed out on a connection that may have stalled, each with the server
/// at which that connection ends.
pub(super) fn cut_off(tables: &Tables<'_>, answering: &Servers) -> BTreeMap<SmolStr, SmolStr> {
    let mut timed_out: BTreeSet<(&str, &str)> = BTreeSet::new();
    let mut delivering: BTreeSet<&str> = BTreeSet::new();
    for capture in tables.captures() {
        let (Some(target), Some(through)) = (&capture.target, &capture.through) else { continue };
        if capture.status == Status::Timeout {
            timed_out.insert((target, through));
        } else if capture.status == Status::Ok && capture.account.is_none() {
            delivering.insert(through);
        }
    }
    // If it stalls during the discovery, the nearest server has answered that, and nothing since.
    let may_have_stalled = |through: &str| {
        answering.get(through).is_none()
            || (timed_out.contains(&(through, through)) && !delivering.contains(through))
    };
    let stalled = timed_out.iter().filter(|(_, through)| may_have_stalled(through));
    stalled.map(|&(target, through)| (target.into(), through.into())).collect()
}
