//! `SERVER_010`: servers of one cluster are far from each other.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, TrackedCensus};
use nats_hindsight_model::order::Order as _;
use nats_hindsight_model::rows::tables::link::route;
use nats_hindsight_model::rows::tables::{Route, Routing};
use nats_hindsight_model::rows::{Declared, Row};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::subjects::{cluster, clusters, hidden_members, no_server_answered, seat_of};
use crate::verdict::{Citation, Claim, Fact, FindingDraft, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_010",
    slug: "high-route-rtt",
    title: "servers of one cluster are far from each other",
    severity: Severity::Warning,
    category: "Performance",
    subject: "cluster",
    required: &[&[Endpoint::ROUTEZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&RTT],
    scan: Scan::follow::<HighRouteRtt>(),
    page: include_str!("server_010_high_route_rtt.md"),
};

static RTT: Threshold = Threshold::millis(
    "rtt",
    20,
    "a round trip between two servers of a cluster is long from here on",
);

struct HighRouteRtt;

/// Most pairs that are listed.
const LISTED: usize = 50;

/// Ids of two servers, in order.
type Pair = (SmolStr, SmolStr);

/// The routes between servers.
struct Routes {
    census: Arc<TrackedCensus>,
    /// The shortest round trip of each pair that needs a millisecond or more, and where it stands. No
    /// threshold is smaller.
    far: BTreeMap<Pair, (Duration, Fact)>,
    /// Whether a route has no readable round trip.
    unread: bool,
}

impl Follow for HighRouteRtt {
    type Facts = Routes;
    type State = ClusterTracker;
    const COLUMNS: &'static [&'static Declared] =
        &[route::ID.declared(), route::REMOTE_ID.declared(), route::RTT.declared()];

    fn observe(view: &View<'_>) -> Routes {
        let census = view.census();
        let (far, unread) = far(view, &census);
        Routes { census, far, unread }
    }

    fn judge(tracker: &mut ClusterTracker, routes: &Routes, out: &mut Judging<'_>) {
        for one in &clusters(tracker, &routes.census, out).all {
            if one.answered.is_empty() {
                no_server_answered(one, out, |_, _| ());
            } else {
                judge(one, routes, out);
            }
        }
    }
}

/// Ids of the servers at both ends of a route.
fn pair(by: &str, row: &Row<'_, Route>) -> Option<Pair> {
    let (by, of) = (SmolStr::new(by), row.get(route::REMOTE_ID).ok()?);
    Some(if by < of { (by, of) } else { (of, by) })
}

fn far(view: &View<'_>, census: &Census) -> (BTreeMap<Pair, (Duration, Fact)>, bool) {
    let unread = Cell::new(false);
    let (least, column) = (Duration::from_millis(1), route::RTT.declared());
    let routes = |is_meant: fn(Duration, Duration) -> bool| {
        let rows = view
            .rows::<Routing>()
            .flat_map(|(id, bare, list)| list.below::<Route>().map(move |row| (id, bare, row)));
        // It is 0 until it is measured.
        let unread = &unread;
        rows.filter_map(move |(id, bare, row)| {
            let rtt = row.get(route::RTT).inspect_err(|_| unread.set(true)).ok()?;
            (!rtt.is_zero() && is_meant(rtt, least)).then_some((id, bare, row, rtt))
        })
    };
    let mut far: BTreeMap<Pair, (Duration, Fact)> = BTreeMap::new();
    for (id, bare, row, rtt) in routes(|rtt, least| rtt >= least) {
        let Some(pair) = pair(id, &row) else { continue };
        if far.get(&pair).is_none_or(|(known, _)| rtt < *known) {
            let name = census.servers.get(id).map_or(id, |server| &server.name);
            let reply = Citation::data(Endpoint::ROUTEZ, name, bare);
            let fact = reply.fact("round trip", row.cell(column).to_json(), row.path_of(column));
            far.insert(pair, (rtt, fact));
        }
    }
    if !far.is_empty() {
        // One busy connection is no distance.
        let near = routes(|rtt, least| rtt < least).filter_map(|(id, _, row, _)| pair(id, &row));
        near.for_each(|pair| drop(far.remove(&pair)));
    }
    (far, unread.get())
}

fn judge(one: &Cluster, routes: &Routes, out: &mut Judging<'_>) {
    let subject = cluster(one);
    let threshold = u128::from(out.settings.count(&RTT));
    // One busy end sees a long way where the other one sees a short one, so both have to tell.
    let tells = |id: &SmolStr| routes.census.routes.contains_key(id);
    let is_inside = |(a, b): &Pair| one.answered.contains(a) && tells(a) && tells(b);
    let far = routes
        .far
        .iter()
        .filter(|(pair, (rtt, _))| rtt.as_millis() >= threshold && is_inside(pair));
    let mut far: Vec<(&Pair, &(Duration, Fact))> = far.collect();
    if !far.is_empty() {
        far.order_by_key(|(_, (rtt, _))| std::cmp::Reverse(*rtt));
        return out.finding(subject, draft(&far, &routes.census));
    }
    if let Some((reason, hides)) = hidden_members(one) {
        return out.unknown(subject, reason, hides);
    }
    if one.answered.len() == 1 {
        return out.not_applicable(subject);
    }
    if routes.unread {
        return out.unknown(subject, Reason::FieldUnseen, Vec::new());
    }
    if one.answered.iter().all(|id| routes.census.routes.contains_key(id)) {
        out.ok(subject, []);
    } else {
        out.unknown(subject, Reason::ServerSilent, Vec::new());
    }
}

fn draft(far: &[(&Pair, &(Duration, Fact))], census: &Census) -> FindingDraft {
    let name = |id: &SmolStr| census.servers.get(id).map_or_else(|| id.clone(), |s| s.name.clone());
    let in_all =
        far.first().into_iter().flat_map(|(pair, _)| [&pair.0, &pair.1]).find(|id| {
            far.len() > 1 && far.iter().all(|(pair, _)| pair.0 == **id || pair.1 == **id)
        });
    let ends: BTreeSet<SmolStr> =
        far.iter().flat_map(|(pair, _)| [name(&pair.0), name(&pair.1)]).collect();
    let longest = far.first().map_or(0, |(_, (rtt, _))| rtt.as_millis());
    let named: Vec<SmolStr> =
        in_all.map_or_else(|| ends.iter().cloned().collect(), |id| vec![name(id)]);
    let step = match in_all {
        Some(_) => Phrase::from("check the load and the place of ").names(&named),
        None => Phrase::from("make each site a cluster, joined by gateways"),
    };
    let mut claim = Claim::new(Verb::HAVE, "servers far from each other", step)
        .detail(Phrase::from(format!("{longest} ms, ")).names(&named));
    if let Some(server) = in_all.and_then(|id| census.servers.get(id)) {
        claim = claim.explained_by("SERVER_003", seat_of(&server.id, server));
    }
    let rows: Vec<_> = far.iter().take(LISTED).collect();
    let pairs = rows.iter().map(|(pair, (rtt, _))| {
        json!({ "servers": [name(&pair.0), name(&pair.1)], "rtt_ms": u64::try_from(rtt.as_millis()).ok() })
    });
    FindingDraft {
        severity: Severity::Warning,
        claim,
        summary: format!("a message between two servers and back needs up to {longest} ms"),
        key_fields: BTreeMap::new(),
        details: json!({
            "pairs": pairs.collect::<Vec<_>>(), "number": far.len(), "in_all": in_all.map(name),
        }),
        evidence: rows.iter().map(|(_, (_, fact))| fact.clone()).collect(),
        members: ends,
    }
}
