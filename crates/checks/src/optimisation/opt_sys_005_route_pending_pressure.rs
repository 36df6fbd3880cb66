//! `OPT_SYS_005`: data is backing up on the routes to a server.
//!
//! It judges a server by the rows of its peers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::{Server, link::route, server};
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::internal::{Relation, Role, Trouble};
use crate::kit::{Bad, Entries, Hidden, Judged, ON_SERVERS, Outcome, report};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects;
use crate::verdict::{Claim, Command, Fact, Judging, Phrase, Verb};
use crate::words::bytes;

pub(super) static CHECK: Check = Check {
    code: "OPT_SYS_005",
    slug: "route-pending-pressure",
    title: "data is backing up on the routes to a server",
    severity: Severity::Warning,
    category: "Performance",
    required: &[&[Endpoint::ROUTEZ]],
    thresholds: &[&PENDING],
    scan: Scan::follow::<RoutePendingPressure>().finds(Trouble::LinkBacklog).role(Role::Advice),
    page: include_str!("opt_sys_005_route_pending_pressure.md"),
    ..ON_SERVERS
};

static PENDING: Threshold =
    Threshold::bytes("pending", 1 << 20, "pending bytes at which it is reported");

struct RoutePendingPressure;

/// The fullest route to a server.
struct Fullest {
    pending: u64,
    from: SmolStr,
    facts: Vec<Fact>,
}

struct Routes {
    servers: Arc<Entries<Server>>,
    /// By the seat of the server to which they lead.
    fullest: BTreeMap<Subject, Fullest>,
    /// Why routes to the servers of a cluster may be missing.
    hidden: BTreeMap<SmolStr, Hidden>,
}

impl Follow for RoutePendingPressure {
    type Facts = Routes;
    /// The servers that were backed up in the epoch before.
    type State = BTreeSet<Subject>;
    const COLUMNS: &'static [&'static Declared] = &[
        route::PENDING.declared(),
        route::REMOTE_NAME.declared(),
        route::REMOTE_ID.declared(),
        route::ID.declared(),
        server::MAX_PENDING.declared(),
    ];

    fn observe(view: &View<'_>) -> Routes {
        let (census, servers) = (view.census(), view.shared(|| Entries::<Server>::of(view)));
        let (mut fullest, mut hidden) = (BTreeMap::<Subject, Fullest>::new(), BTreeMap::new());
        for one in servers.iter() {
            let cluster = one.subject().named("cluster").unwrap_or_default();
            let (told, routes) = match one.routes() {
                Ok(routes) => routes,
                Err(why) => {
                    hidden.insert(cluster.into(), why.behind(one.subject()));
                    continue;
                }
            };
            for row in routes {
                let pending = match row.get(route::PENDING) {
                    Ok(0) => continue,
                    Ok(pending) => pending,
                    Err(why) => {
                        hidden.insert(cluster.into(), why.into());
                        continue;
                    }
                };
                let id = row.get(route::REMOTE_ID).unwrap_or_default();
                let named =
                    || subjects::server(cluster, row.text(route::REMOTE_NAME).unwrap_or(&id));
                let to =
                    census.servers.get(&id).map_or_else(named, |peer| subjects::seat_of(&id, peer));
                if fullest.get(&to).is_none_or(|known| known.pending < pending) {
                    fullest.insert(
                        to,
                        Fullest {
                            pending,
                            from: one.name().clone(),
                            facts: told.facts(&row, &Self::COLUMNS[..1]),
                        },
                    );
                }
            }
        }
        Routes { servers, fullest, hidden }
    }

    fn judge(before: &mut Self::State, routes: &Routes, out: &mut Judging<'_>) {
        let earlier = std::mem::take(before);
        for one in routes.servers.iter() {
            let seat = &**one.subject();
            let judged = match routes
                .fullest
                .get(seat)
                .filter(|it| it.pending >= out.settings.count(&PENDING))
            {
                Some(route) => {
                    before.insert(seat.clone());
                    let limit = one
                        .other(&one.attendance().seat(&route.from))
                        .and_then(|from| from.get(server::MAX_PENDING).ok());
                    finding(
                        seat,
                        route,
                        earlier.contains(seat)
                            || limit.is_some_and(|most| route.pending >= most / 10),
                    )
                }
                None => routes
                    .hidden
                    .get(seat.named("cluster").unwrap_or_default())
                    .cloned()
                    .map_or(Ok(Outcome::Ok), Err),
            };
            report(Arc::clone(one.subject()), judged, out);
        }
    }
}

fn finding(seat: &Subject, route: &Fullest, is_serious: bool) -> Judged {
    let step = Phrase::from("check the CPU of ")
        .subject()
        .text(" and the network between it and ")
        .name(&route.from);
    let claim = Claim::new(Verb::BE, "slow to read its routes", step)
        .run(Command::new("nats server report routes"))
        .detail(Phrase::from(format!("{} pending on ", bytes(route.pending))).name(&route.from))
        .related(Relation::MissingPeer, [seat.clone()]);
    let severity = if is_serious { Severity::Warning } else { Severity::Info };
    Bad::of(severity, claim)
        .detail("pending", route.pending)
        .detail("from", route.from.as_str())
        .facts(route.facts.clone())
        .into()
}
