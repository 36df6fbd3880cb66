//! Requests to the API of JetStream since the epoch before, by cluster. Each is counted by the server
//! that answers it, so only their sum says what clients do.

use std::collections::BTreeMap;
use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, server, stream};
use smol_str::SmolStr;

use crate::internal::Relation;
use crate::kit::{Bad, Counter, Events, Hidden, Seen};
use crate::report::{Severity, Subject};
use crate::verdict::{Claim, Judging, Reading, Reason, millis_between};

/// The columns that tell them.
pub(super) const COLUMNS: &[&Declared] = &[
    server::JETSTREAM.declared(),
    server::START.declared(),
    server::NOW.declared(),
    server::JS_API_TOTAL.declared(),
    server::JS_API_ERRORS.declared(),
    stream::account::ID.declared(),
    stream::account::NAME.declared(),
    stream::account::API_TOTAL.declared(),
];

/// Shows `api.total` and `api.errors` of each account.
pub(super) const BY_ACCOUNT: &str = "nats server request jetstream --accounts";

/// Shows each request of an account with its client and its response.
pub(super) const ADVISORIES: &str = "nats events --js-advisory";

/// Notes a reading of the cluster of these servers.
pub(super) fn measure(servers: &[Seen<'_, Server>], reading: Reading, at: &Judging<'_>) {
    if let Some(Subject::Server { cluster, .. }) = servers.first().map(|server| &**server.subject())
    {
        at.measure(&Arc::new(Subject::Cluster { cluster: cluster.clone() }), reading);
    }
}

/// The counters of a server, and the time of its reply.
struct Counters {
    total: Counter,
    errors: Counter,
    time: Timestamp,
}

/// The counters of the servers of a cluster, by name.
#[derive(Default)]
pub(super) struct Before(BTreeMap<SmolStr, Counters>);

/// What the servers of a cluster answered since the epoch before.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Requests {
    pub(super) total: u64,
    pub(super) errors: u64,
    /// Requests per second.
    pub(super) rate: u64,
    /// The longest time since a server was last heard.
    millis: i64,
}

impl Requests {
    /// What is new; `None` if no server has JetStream.
    pub(super) fn since(
        before: &mut Before,
        servers: &[Seen<'_, Server>],
    ) -> Result<Option<Self>, Hidden> {
        let (mut all, mut found, mut compared) = (Self::default(), false, false);
        for server in servers.iter().filter(|server| matches!(server.has_jetstream(), Ok(true))) {
            found = true;
            let (start, now) = (server.get(server::START)?, server.get(server::NOW)?);
            let known = before.0.entry(server.name().clone()).or_insert_with(|| Counters {
                total: Counter::default(),
                errors: Counter::default(),
                time: now,
            });
            let total = known.total.growth(server.get(server::JS_API_TOTAL)?, start);
            let errors = known.errors.growth(server.get(server::JS_API_ERRORS)?, start);
            let ms = millis_between(std::mem::replace(&mut known.time, now), now);
            let (Ok(total), Ok(errors)) = (total, errors) else { continue };
            compared = true;
            all.total = all.total.saturating_add(total);
            all.errors = all.errors.saturating_add(errors);
            all.millis = all.millis.max(ms);
            let ms = u64::try_from(ms).unwrap_or(0).max(1);
            all.rate = all.rate.saturating_add(total.saturating_mul(1000) / ms);
        }
        if found && !compared { Err(Reason::FirstEpoch.into()) } else { Ok(found.then_some(all)) }
    }

    /// Some of them as the events of their time.
    pub(super) fn events(self, count: u64, at: &Judging<'_>) -> Events {
        let now = at.context.time;
        let from = now.checked_sub(SignedDuration::from_millis(self.millis)).unwrap_or(now);
        Events::between(from, now, count)
    }

    /// Those of a time that may span several epochs.
    pub(super) fn within(millis: i64, total: u64, errors: u64) -> Self {
        let rate = total.saturating_mul(1000) / millis.unsigned_abs().max(1);
        Self { total, errors, rate, millis }
    }

    /// The finding about them. Without a leader of the meta group, requests wait and fail.
    pub(super) fn bad(self, claim: Claim, summary: String, servers: &[Seen<'_, Server>]) -> Bad {
        let domain = servers.first().map(|server| server.context().domain.clone());
        let meta_group = Subject::MetaGroup { domain: domain.unwrap_or_default() };
        let columns = [server::JS_API_TOTAL.declared(), server::JS_API_ERRORS.declared()];
        Bad::new(Severity::Warning, claim.related(Relation::MetaGroup, [meta_group]), summary)
            .detail("requests", self.total)
            .detail("errors", self.errors)
            .detail("per_second", self.rate)
            .facts(servers.iter().flat_map(|server| server.told_facts(&columns)))
    }
}
