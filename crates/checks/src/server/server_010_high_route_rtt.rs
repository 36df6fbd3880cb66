//! `SERVER_010`: routes in a cluster have a high RTT.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::Route;
use nats_hindsight_model::rows::tables::link::route;
use serde_json::{Value, json};
use smol_str::SmolStr;

use super::links::rtt_reading;

use crate::check::Check;
use crate::internal::{Relation, Trouble};
use crate::kit::{Bad, Judged, Link, Mesh, ON_ROUTES, Outcome, Pair, RouteCheck, scan_routes};
use crate::report::Severity;
use crate::settings::Threshold;
use crate::verdict::{Claim, Command, Judging, Phrase, Suspicion, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "SERVER_010",
    slug: "high-route-rtt",
    title: "routes in a cluster have a high RTT",
    severity: Severity::Warning,
    category: "Performance",
    thresholds: &[&RTT],
    scan: scan_routes::<HighRouteRtt>().finds(Trouble::Latency),
    page: include_str!("server_010_high_route_rtt.md"),
    ..ON_ROUTES
};

static RTT: Threshold = Threshold::millis("rtt", 20, "route RTT at which it is reported");

struct HighRouteRtt;

/// Multiple of `rtt` that one end alone has to show, because a busy moment can inflate a single measurement.
const ONE_SIDED: u64 = 5;

/// Pending bytes from which a single reply mentions a route.
const BACKED_UP: u64 = 8 << 20;

/// Most pairs that are listed.
const LISTED: usize = 50;

/// Two servers, the shortest round trip between them, and the route that has it.
type Way<'a> = (Pair, Duration, Link<'a, Route>);

impl RouteCheck for HighRouteRtt {
    const COLUMNS: &'static [&'static Declared] = &[
        route::ID.declared(),
        route::REMOTE_ID.declared(),
        route::RTT.declared(),
        route::PENDING.declared(),
        route::REMOTE_NAME.declared(),
    ];

    fn judge(mesh: &Mesh<'_>, at: &Judging<'_>) -> Judged {
        let long = Duration::from_millis(at.settings.count(&RTT).max(1));
        let pairs = mesh.pairs_with(|link| link.rtt(route::RTT).is_some_and(|rtt| rtt >= long));
        let is_distance = pairs.values().any(|links| is_distant(links, long));
        // One busy connection is no distance, so the shortest round trip at either end counts.
        let shortest = pairs.into_iter().filter_map(|(pair, links)| {
            let measured = links.into_iter().filter_map(|link| Some((link.rtt(route::RTT)?, link)));
            measured.min_by_key(|(rtt, _)| *rtt).map(|(rtt, link)| (pair, rtt, link))
        });
        let mut far: Vec<Way<'_>> = shortest.filter(|(_, rtt, _)| *rtt >= long).collect();
        far.sort_by_key(|(_, rtt, _)| Reverse(*rtt));
        let below = || {
            mesh.own_routes()
                .filter_map(|link| link.rtt(route::RTT))
                .filter(|rtt| *rtt < long)
                .max()
        };
        if let Some(rtt) = far.first().map(|(_, rtt, _)| *rtt).or_else(below) {
            at.measure(&mesh.subject(), rtt_reading("route RTT", rtt, long));
        }
        if let Some(farthest) = far.first() {
            let bad = bad(farthest, &far, mesh, long);
            if is_distance {
                return bad.into();
            }
            return bad.milder().kind("scattered").claim(scattered(farthest, mesh)).into();
        }
        if mesh.is_alone() {
            return Ok(Outcome::NotApplicable);
        }
        mesh.all_have_rtt()?;
        Ok(Outcome::Ok)
    }

    fn suspect(mesh: &Mesh<'_>, at: &Judging<'_>) -> Option<Suspicion> {
        // In a recording, the missing end is a lost server, which has its own finding.
        if at.context.previous.is_some() {
            return None;
        }
        let long = Duration::from_millis(at.settings.count(&RTT).max(1).saturating_mul(ONE_SIDED));
        mesh.one_sided().values().find_map(|links| {
            let pending = links.iter().filter_map(|link| link.get(route::PENDING).ok()).max();
            let rtt = links.iter().filter_map(|link| link.rtt(route::RTT)).min();
            let what = match (pending, rtt) {
                (Some(pending @ BACKED_UP..), _) => format!("{} pending", words::bytes(pending)),
                (_, Some(rtt)) if rtt >= long => format!("an RTT of {} ms", rtt.as_millis()),
                _ => return None,
            };
            let link = links.first()?;
            let remote =
                link.get(route::REMOTE_NAME).or_else(|_| link.get(route::REMOTE_ID)).ok()?;
            let what = Phrase::from(format!("{what} on the route to ")).name(&remote);
            let proof = "save `/routez` and `/varz` of every server twice, a minute apart";
            Some(Suspicion::new(Verb::HAVE, what, proof))
        })
    }
}

/// Whether the RTTs between two servers are high for a reason that lasts. A long path delays all their routes alike,
/// while a busy moment delays each ping by a different time.
fn is_distant(links: &[Link<'_, Route>], long: Duration) -> bool {
    let mut micros: Vec<u128> =
        links.iter().filter_map(|link| link.rtt(route::RTT)).map(|rtt| rtt.as_micros()).collect();
    micros.sort_unstable();
    let Some(&lowest) = micros.first() else { return false };
    let agree = micros[micros.len() * 3 / 4] * 4 <= lowest * 5;
    lowest >= long.as_micros() * if agree { 1 } else { u128::from(ONE_SIDED) }
}

fn scattered((pair, rtt, _): &Way<'_>, mesh: &Mesh<'_>) -> Claim {
    let mut names = pair.each_ref().map(|id| mesh.name(id));
    names.sort();
    let step = Phrase::from("if this lasts, check the CPU usage of ")
        .names(&names)
        .text(", and then the network between them");
    Claim::new(Verb::HAVE, "an unsteady route RTT", step)
        .run(Command::new("nats server report cpu"))
        .detail(Phrase::from(format!("{} ms or more between ", rtt.as_millis())).names(&names))
}

fn bad((first, longest, _): &Way<'_>, far: &[Way<'_>], mesh: &Mesh<'_>, long: Duration) -> Bad {
    let (name, longest) = (|id: &SmolStr| mesh.name(id), longest.as_millis());
    let in_all = first.iter().find(|id| far.len() > 1 && far.iter().all(|way| way.0.contains(id)));
    let ends: BTreeSet<SmolStr> = far.iter().flat_map(|way| &way.0).map(name).collect();
    let mut pair = first.each_ref().map(name);
    pair.sort();
    let step = match in_all {
        Some(id) => Phrase::from("check the CPU usage and the network of ")
            .name(&name(id))
            .text(", which is on all slow routes"),
        None => Phrase::from("check the network between ").names(&pair),
    };
    let threshold = format!(" (threshold {} ms)", long.as_millis());
    let claim = Claim::new(Verb::HAVE, "a high route RTT", step)
        .run(
            Command::new("nats server report routes")
                .flag("--host", &name(in_all.unwrap_or(&first[0]))),
        )
        .then(
            "if the cluster spans regions, run one cluster per region and connect them with \
             gateways",
        )
        .detail(Phrase::from(format!("{longest} ms between ")).names(&pair).text(&threshold))
        .afterwards(
            Phrase::from("to find the cause, check the network latency between ").names(&pair),
        )
        .related(Relation::Implicated, in_all.and_then(|id| mesh.seat(id)));
    let listed = || far.iter().take(LISTED);
    let pairs = listed().map(|(pair, rtt, _)| {
        json!({ "servers": pair.each_ref().map(name), "rtt_ms": u64::try_from(rtt.as_millis()).ok() })
    });
    let summary = format!(
        "the route RTT is up to {longest} ms{threshold}, between {}",
        words::count(far.len(), "pair of servers", "pairs of servers")
    );
    Bad::new(Severity::Warning, claim, summary)
        .detail("pairs", pairs.collect::<Value>())
        .detail("number", far.len())
        .detail("in_all", json!(in_all.map(name)))
        .facts(listed().map(|(.., link)| link.fact("round trip", route::RTT.declared())))
        .members(ends)
}
