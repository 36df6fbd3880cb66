//! One comparison of a server with the others of its cluster, for all checks on balance.

use std::sync::Arc;

use jiff::Timestamp;
use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::Value;
use smol_str::SmolStr;

use crate::kit::{Bad, Hidden, LISTED_SERVERS, Open, Seen, per_cluster};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, millis_between};

pub(super) static SETTLE_AFTER: Threshold =
    Threshold::seconds("settle_after", 600, "age from which a server is compared with the others");

/// The servers of a cluster that are compared with each other.
pub(super) struct Members<'a> {
    own: &'a Seen<'a, Server>,
    condition: Condition,
}

/// What makes a server a member.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Condition {
    settle_ms: i64,
    needs_jetstream: bool,
}

impl Condition {
    fn holds(self, one: &Seen<'_, Server>) -> Result<bool, Hidden> {
        let age_ms = millis_between(one.get(server::START)?, one.get(server::NOW)?);
        Ok(age_ms >= self.settle_ms && (!self.needs_jetstream || one.has_jetstream()?))
    }
}

impl<'a> Members<'a> {
    /// Those of the cluster of a server, if they are three or more and it is among them. It fails if one is silent.
    pub(super) fn of(
        own: &'a Seen<'a, Server>,
        needs_jetstream: bool,
        at: &Judging<'_>,
    ) -> Result<Option<Self>, Hidden> {
        let condition = Condition { settle_ms: at.settings.millis(&SETTLE_AFTER), needs_jetstream };
        if !condition.holds(own)? {
            return Ok(None);
        }
        let count = per_cluster(own, condition, |all, condition| {
            let counts = |one: &Seen<'_, Server>| {
                condition.holds(one).map(usize::from).map_err(|hidden| hidden.behind(one.subject()))
            };
            all.iter().map(counts).sum::<Result<usize, Hidden>>()
        })?;
        Ok((count >= 3).then_some(Self { own, condition }))
    }

    /// The average of a value that depends only on the rows of a server.
    pub(super) fn average(
        &self,
        value: impl Fn(&Seen<'_, Server>) -> Result<u64, Hidden> + 'static,
    ) -> Result<u64, Hidden> {
        per_cluster(self.own, self.condition, move |all, condition| {
            let members = all.iter().filter(|one| matches!(condition.holds(one), Ok(true)));
            Ok(average(&members.map(value).collect::<Result<Vec<_>, _>>()?))
        })
    }

    /// Compares the server with the others by a value that depends only on the rows of a server.
    pub(super) fn compare(
        &self,
        value: impl Fn(&Seen<'_, Server>) -> Result<u64, Hidden> + 'static,
    ) -> Result<Comparison, Hidden> {
        let load = move |one: &Seen<'_, Server>| -> Result<Load, Hidden> {
            let start = one.get(server::START).ok();
            Ok(Load { server: one.name().clone(), value: value(one)?, start })
        };
        let own = load(self.own)?;
        let listed = per_cluster(self.own, self.condition, move |all, condition| {
            let members = all.iter().filter(|one| matches!(condition.holds(one), Ok(true)));
            members.map(load).collect::<Result<_, _>>().map(listed)
        })?;
        Ok(Comparison { own, listed })
    }
}

/// The value of one member.
pub(super) struct Load {
    pub(super) server: SmolStr,
    pub(super) value: u64,
    start: Option<Timestamp>,
}

/// A server beside the members of its cluster.
pub(super) struct Comparison {
    own: Load,
    listed: Arc<[Load]>,
}

/// Of a very large cluster, the members that a finding depends on: the emptiest ones and the youngest.
fn listed(mut all: Vec<Load>) -> Arc<[Load]> {
    if all.len() > LISTED_SERVERS {
        all.sort_by_key(|one| one.value);
        let youngest = all.drain(LISTED_SERVERS - 1..).max_by_key(|one| one.start);
        all.extend(youngest);
    }
    all.into()
}

impl Comparison {
    pub(super) fn others(&self) -> impl Iterator<Item = &Load> {
        self.listed.iter().filter(|one| one.server != self.own.server)
    }

    /// The finding about the server itself, with the values of the others.
    pub(super) fn finding(&self, claim: Claim) -> Bad {
        let all = || std::iter::once(&self.own).chain(self.others());
        // Clients and leaders leave a server that restarts, and do not return by themselves.
        let emptiest = all().min_by_key(|one| one.value).map(|one| &one.server);
        let youngest = all().max_by_key(|one| one.start).map(|one| &one.server);
        let cause = if emptiest == youngest { "after_restart" } else { "unknown" };
        let values: Value = all().map(|one| (one.server.as_str(), one.value)).collect();
        Bad::of(Severity::Info, claim).detail("servers", values).detail("cause", cause)
    }
}

fn average(values: &[u64]) -> u64 {
    values.iter().copied().fold(0, u64::saturating_add).div_ceil(values.len().max(1) as u64)
}

/// Whether a value is `factor` of what would be fair and `least` above it. Once it is, nine tenths of the factor do.
pub(super) fn is_hot(
    (value, fair): (u64, u64),
    [factor, least]: [&Threshold; 2],
    open: &mut Open,
    at: &Judging<'_>,
) -> bool {
    let tenths = if open.0 { 9 } else { 10 };
    let needed = (u128::from(fair) * u128::from(at.settings.count(factor))).saturating_mul(tenths);
    open.0 = u128::from(value) * 1000 >= needed
        && value.saturating_sub(fair) >= at.settings.count(least).max(1);
    open.0
}
