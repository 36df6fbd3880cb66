//! `CLUSTER_005`: a route between two servers of a cluster is missing.
//!
//! No table fits, because a missing route has no row, and pools are remembered by pair of processes, whatever
//! their cluster is called.

mod counts;
mod one_sided;
mod pools;

use std::collections::BTreeSet;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::link::route;
use nats_hindsight_model::rows::tables::server;
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use self::one_sided::OneSided;
use self::pools::{Pool, Pools};
use crate::check::{Check, Follow, Scan};
use crate::internal::Trouble;
use crate::kit::{Bad, Judged, Outcome, Pair, YOUNG, all_answered, judge_clusters};
use crate::logged;
use crate::report::Severity;
use crate::server::steps::find_in_logs;
use crate::verdict::{Citation, Claim, Command, Fact, Judging, Phrase, Reason, Verb, entry};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_005",
    slug: "route-count-low",
    title: "a route between two servers of a cluster is missing",
    severity: Severity::Warning,
    category: "Health",
    subject: "cluster",
    required: &[&[Endpoint::ROUTEZ, Endpoint::VARZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&YOUNG],
    scan: Scan::follow::<RouteCountLow>()
        .and_logs(logged::links::routes)
        .finds(Trouble::RouteMissing),
    page: include_str!("cluster_005_route_count_low.md"),
};

/// Most pairs of a finding. Their number grows with the square of the servers.
const MAX_PAIRS: usize = 1000;

struct RouteCountLow;

impl Follow for RouteCountLow {
    type Facts = (Arc<TrackedCensus>, Pools);
    /// The clusters so far, and the pools in the epoch before.
    type State = (ClusterTracker, Pools, OneSided, counts::Counts);
    const COLUMNS: &'static [&'static Declared] =
        &[server::POOL_SIZE.declared(), route::REMOTE_ID.declared(), route::ACCOUNT.declared()];

    fn observe(view: &View<'_>) -> Self::Facts {
        (view.census(), Pools::of(view))
    }

    fn judge(
        (tracker, before, one_sided, counts): &mut Self::State,
        facts: &Self::Facts,
        out: &mut Judging<'_>,
    ) {
        let (census, pools) = facts;
        // Routes form one after the other, so a single epoch proves nothing.
        let lasting = pools.short.iter().filter(|(pair, _)| before.short.contains_key(*pair));
        let lasting: Vec<(&Pair, &Pool)> = lasting.collect();
        let cut = one_sided.lasting(census, out.context.time);
        judge_clusters(tracker, census, out, |one, at| {
            let own: Vec<_> = cut
                .iter()
                .filter(|[by, _]| one.answered.contains(by))
                .map(Pair::each_ref)
                .collect();
            if !own.is_empty() {
                return bad(&own, census, at).into();
            }
            if let Some(bad) = counts.finding(one, census, at) {
                return bad.into();
            }
            match judge(one, census, &lasting, at)? {
                Outcome::Ok => pools.ok_if_proven(&one.answered, before),
                other => Ok(other),
            }
        });
        before.clone_from(pools);
        counts.remember(census);
    }
}

fn judge(one: &Cluster, census: &Census, short: &[(&Pair, &Pool)], at: &Judging<'_>) -> Judged {
    if !census.has_member(&one.answered) {
        return Ok(Outcome::NotApplicable);
    }
    let missing = missing(one, census);
    if !missing.is_empty() {
        return bad(&missing, census, at).into();
    }
    let short = short.iter().filter(|(pair, _)| pair.iter().all(|id| one.answered.contains(id)));
    let named =
        |(pair, pool): &(&Pair, &Pool)| (pair.each_ref().map(|id| name(id, census)), **pool);
    let short: Vec<(Pair, Pool)> = short.map(named).collect();
    if !short.is_empty() {
        return pools::bad(&short).into();
    }
    all_answered(one)?;
    // A server that tells no peers, but as many as there are, misses none.
    let others = one.answered.len() as u64 - 1;
    let all_told = one.answered.iter().all(|id| {
        let remotes = || census.servers.get(id).and_then(|server| server.remotes);
        census.routes.contains_key(id) || remotes() == Some(others)
    });
    if all_told { Ok(Outcome::Ok) } else { Err(Reason::ServerSilent.into()) }
}

/// Ids of members that both answered and do not list each other. If only one lists the other, its
/// reply is older.
fn missing<'a>(one: &'a Cluster, census: &Census) -> Vec<[&'a SmolStr; 2]> {
    let peers = |id: &SmolStr| -> BTreeSet<&SmolStr> {
        census.routes.get(id).into_iter().flatten().map(|peer| &peer.id).collect()
    };
    let told: Vec<(&SmolStr, BTreeSet<&SmolStr>)> = one
        .answered
        .iter()
        .filter(|id| census.routes.contains_key(*id))
        .map(|id| (id, peers(id)))
        .collect();
    let pairs = told
        .iter()
        .enumerate()
        .flat_map(|(at, first)| told[at + 1..].iter().map(move |second| (first, second)));
    let apart =
        pairs.filter(|(first, second)| !first.1.contains(second.0) && !second.1.contains(first.0));
    apart.take(MAX_PAIRS).map(|(first, second)| [first.0, second.0]).collect()
}

fn bad(missing: &[[&SmolStr; 2]], census: &Census, at: &Judging<'_>) -> Bad {
    let young = at.settings.millis(&YOUNG);
    let is_young = |id: &&SmolStr| {
        census.servers.get(id).and_then(|s| s.age_ms).is_some_and(|age| age < young)
    };
    let passing = missing.iter().all(|pair| pair.iter().any(is_young));
    let pairs: Vec<[SmolStr; 2]> =
        missing.iter().map(|pair| pair.map(|id| name(id, census))).collect();
    let all: BTreeSet<&SmolStr> = pairs.iter().flatten().collect();
    let in_all =
        all.iter().find(|name| pairs.len() > 1 && pairs.iter().all(|pair| pair.contains(name)));
    let first = in_all.map_or(&pairs[0][0], |name| *name);
    let at_least = if pairs.len() >= MAX_PAIRS { "at least " } else { "" };
    let more = match pairs.len() - 1 {
        0 => String::new(),
        more => format!(", and {at_least}{}", words::count(more, "more pair", "more pairs")),
    };
    let between = Phrase::from("between ").names(&pairs[0]).text(&more);
    let step =
        Phrase::from("check that the other servers can reach the cluster port of ").name(first);
    let evidence = missing
        .iter()
        .flat_map(|[a, b]| [(a, b), (b, a)])
        .filter(|(by, _)| census.routes.contains_key(**by))
        .map(|(by, of)| fact(by, of, census));
    let claim = Claim::new(
        Verb::BE,
        if pairs.len() == 1 { "missing a route" } else { "missing routes" },
        step,
    )
    .run(Command::new("nats server report routes --cluster={cluster}"))
    .then(
        Phrase::from("search the log of ")
            .name(first)
            .text(" for \"Error trying to connect to route\""),
    )
    .at_that_time()
    .detail(between)
    .afterwards(find_in_logs("Router connection closed"));
    let summary = match pairs.len() {
        1 => format!(
            "{} and {} are both running, but have no route to each other",
            pairs[0][0], pairs[0][1]
        ),
        count => format!("{at_least}{count} pairs of servers have no route to each other"),
    };
    Bad::new(if passing { Severity::Info } else { Severity::Warning }, claim, summary)
        .kind("apart")
        .detail("pairs", json!(pairs))
        .facts(evidence)
        .members(all.into_iter().cloned().collect())
}

fn name(id: &SmolStr, census: &Census) -> SmolStr {
    let listed =
        || census.routes.values().flatten().find(|peer| peer.id == *id).map(|peer| &peer.name);
    census.servers.get(id).map(|server| &server.name).or_else(listed).unwrap_or(id).clone()
}

/// One server does not list the other.
fn fact(by: &SmolStr, of: &SmolStr, census: &Census) -> Fact {
    let name = census.servers.get(by).map_or(by, |server| &server.name);
    let routes = Citation::data(Endpoint::ROUTEZ, name, census.bare_routes.contains(by));
    let path = format!("{}.remote_id", entry("routes", "remote_id", of));
    routes.fact("route to it", serde_json::Value::Null, path)
}
