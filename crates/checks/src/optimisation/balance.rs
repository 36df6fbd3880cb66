//! One comparison of a server with the others of its cluster, for all checks on balance.

use nats_hindsight_model::rows::tables::{Server, server};
use serde_json::Value;

use crate::kit::{Bad, Hidden, Open, Seen, neighbours};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Judging, millis_between};

pub(super) static SETTLE_AFTER: Threshold =
    Threshold::seconds("settle_after", 600, "age from which a server is compared with the others");

/// The servers of a cluster that are compared with each other.
pub(super) struct Members<'a>(pub(super) Vec<Seen<'a, Server>>);

impl<'a> Members<'a> {
    /// Those of the cluster of a server, if they are three or more and it is among them. It fails if one is silent.
    pub(super) fn of(
        own: &Seen<'a, Server>,
        needs_jetstream: bool,
        at: &Judging<'_>,
    ) -> Result<Option<Self>, Hidden> {
        let settle_ms = at.settings.millis(&SETTLE_AFTER);
        let counts = |one: &Seen<'_, Server>| {
            let age_ms = millis_between(one.get(server::START)?, one.get(server::NOW)?);
            Ok::<_, Hidden>(age_ms >= settle_ms && (!needs_jetstream || one.has_jetstream()?))
        };
        if !counts(own)? {
            return Ok(None);
        }
        let mut all: Vec<_> = own.other(own.subject()).into_iter().collect();
        for other in neighbours(own) {
            if counts(&other).map_err(|hidden| hidden.behind(other.subject()))? {
                all.push(other);
            }
        }
        Ok((all.len() >= 3).then_some(Self(all)))
    }

    /// The value of each, that of the server itself first.
    pub(super) fn values(
        &self,
        value: impl Fn(&Seen<'a, Server>) -> Result<u64, Hidden>,
    ) -> Result<Vec<u64>, Hidden> {
        self.0.iter().map(value).collect()
    }

    /// Clients and leaders leave a server that restarts, and do not return by themselves.
    fn cause(&self, values: &[u64]) -> &'static str {
        let emptiest =
            self.0.iter().zip(values).min_by_key(|(_, value)| **value).map(|(one, _)| one.name());
        let youngest = self.0.iter().max_by_key(|one| one.get(server::START).ok()).map(Seen::name);
        if emptiest == youngest { "after_restart" } else { "unknown" }
    }

    /// The finding about the server itself, with the values of all.
    pub(super) fn finding(&self, claim: Claim, values: &[u64]) -> Bad {
        let all: Value =
            self.0.iter().zip(values).map(|(one, value)| (one.name().as_str(), *value)).collect();
        Bad::of(Severity::Info, claim).detail("servers", all).detail("cause", self.cause(values))
    }
}

pub(super) fn average(values: &[u64]) -> u64 {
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
