//! Pairs of servers with fewer connections than accounts are spread over.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::rows::Row;
use nats_hindsight_model::rows::tables::link::route;
use nats_hindsight_model::rows::tables::{Route, Routing, Server, server};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use crate::kit::{Bad, Judged, Outcome, Pair};
use crate::report::Severity;
use crate::server::steps::find_in_logs;
use crate::verdict::{Citation, Claim, Command, Phrase, Reason, Verb};

/// The size of a pool, and whether the reply that tells it came without an envelope.
pub(super) type Pool = (u64, bool);

/// What one epoch shows of the route pools.
#[derive(Clone, Default)]
pub(super) struct Pools {
    pub(super) short: BTreeMap<Pair, Pool>,
    /// Ids of the servers that reported both their pool size and their routes.
    reported: BTreeSet<SmolStr>,
    /// Whether both were requested. Otherwise the check leaves pools out.
    were_requested: bool,
}

impl Pools {
    pub(super) fn of(view: &View<'_>) -> Self {
        let with_varz: BTreeSet<&str> = view.rows::<Server>().map(|(id, ..)| id).collect();
        let with_routes = view.rows::<Routing>().map(|(id, ..)| id);
        let asked = &view.header().asked.endpoints;
        Self {
            short: incomplete(view),
            reported: with_routes.filter(|id| with_varz.contains(id)).map(SmolStr::new).collect(),
            were_requested: asked.contains(&Endpoint::VARZ) && asked.contains(&Endpoint::ROUTEZ),
        }
    }

    /// The verdict on servers of which no pool was seen to be incomplete twice in a row.
    pub(super) fn ok_if_proven(&self, members: &[SmolStr], before: &Self) -> Judged {
        let is_reported = members.iter().all(|id| self.reported.contains(id));
        if self.were_requested && members.len() > 1 && !is_reported {
            return Err(Reason::ServerSilent.into());
        }
        let mut short = self.short.keys().flatten();
        if short.any(|id| members.contains(id) && !before.reported.contains(id)) {
            return Err(Reason::FirstEpoch.into());
        }
        Ok(Outcome::Ok)
    }
}

/// The pairs with fewer connections than both have in their pools, with the pool of the first one. An
/// account may have a connection of its own, which does not count.
fn incomplete(view: &View<'_>) -> BTreeMap<Pair, Pool> {
    let pool = |(id, bare, row): (_, _, Row<'_, Server>)| {
        Some((id, (row.get(server::POOL_SIZE).ok()?, bare)))
    };
    let pools: BTreeMap<&str, Pool> = view.rows::<Server>().filter_map(pool).into_map();
    let mut short = BTreeMap::new();
    for (id, _, row) in view.rows::<Routing>() {
        let mut counts: BTreeMap<SmolStr, u64> = BTreeMap::new();
        for row in row.below::<Route>() {
            let shared = row.get(route::ACCOUNT).is_ok_and(|account| account.is_empty());
            if let Ok(peer) = row.get(route::REMOTE_ID) {
                *counts.entry(peer).or_default() += u64::from(shared);
            }
        }
        for (peer, count) in counts {
            let mut pair = [SmolStr::new(id), peer];
            pair.sort();
            let [first, second] = pair.each_ref().map(|id| pools.get(id.as_str()));
            if let (Some(first), Some(second)) = (first, second)
                && count < first.0.min(second.0)
            {
                short.insert(pair, *first);
            }
        }
    }
    short
}

/// The finding about incomplete pools of a cluster, each pair by names.
pub(super) fn bad(short: &[(Pair, Pool)]) -> Bad {
    let pairs: Vec<&Pair> = short.iter().map(|(pair, _)| pair).collect();
    let [first, second] = pairs[0];
    let step = Phrase::from("search the logs of ")
        .names(pairs[0])
        .text(" for \"Router connection closed\"");
    let between = Phrase::from("fewer routes than pool_size between ").names(pairs[0]);
    let fact = |([first, _], (size, bare)): &(Pair, Pool)| {
        Citation::data(Endpoint::VARZ, first, *bare).fact("pool size", *size, "cluster.pool_size")
    };
    let claim = Claim::new(Verb::HAVE, "an incomplete route pool", step)
        .at_that_time()
        .run(Command::new("nats server report routes").flag("--host", first))
        .detail(between)
        .afterwards(find_in_logs("Router connection closed"));
    let summary = format!(
        "{first} and {second} have fewer routes than pool_size, so the accounts on the \
         missing routes are cut off between them"
    );
    Bad::new(Severity::Info, claim, summary)
        .kind("pool")
        .detail("pairs", json!(pairs))
        .facts(short.iter().map(fact))
        .members(pairs.into_iter().flatten().cloned().collect())
}
