//! `SERVER_018`: another cluster is far away.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, SERVER_ENDPOINTS};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::link::{gateways, outbound};
use nats_hindsight_model::rows::tables::{Gateways, OutboundGateway};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::report::{Severity, Subject};
use crate::settings::Threshold;
use crate::subjects::{self, servers_without, unheard};
use crate::verdict::{Citation, Claim, Fact, FindingDraft, Judging, Phrase, Reason, Verb};

pub(super) static CHECK: Check = Check {
    code: "SERVER_018",
    slug: "high-gateway-rtt",
    title: "another cluster is far away",
    severity: Severity::Info,
    category: "Performance",
    subject: "gateway",
    required: &[&[Endpoint::GATEWAYZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&RTT],
    scan: Scan::follow::<HighGatewayRtt>(),
    page: include_str!("server_018_high_gateway_rtt.md"),
};

static RTT: Threshold =
    Threshold::millis("rtt", 300, "a round trip to another cluster is long from here on");

struct HighGatewayRtt;

/// A cluster, and the one that it reaches.
type Link = (SmolStr, SmolStr);

/// The way from a cluster to another one.
#[derive(Default)]
struct Way {
    /// The shortest round trip, where it stands, and the name of the server that measured it.
    shortest: Option<(Duration, Fact, SmolStr)>,
    /// How many servers measured one.
    measured: usize,
}

/// The gateways of an epoch.
struct Links {
    ways: BTreeMap<Link, Way>,
    /// Servers that did not tell their gateways, by cluster.
    silent: BTreeMap<SmolStr, Vec<Subject>>,
    unheard: Reason,
}

impl Follow for HighGatewayRtt {
    type Facts = Links;
    /// The gateways that were there.
    type State = BTreeSet<Link>;
    const COLUMNS: &'static [&'static Declared] =
        &[gateways::LISTED.declared(), outbound::NAME.declared(), outbound::RTT.declared()];

    fn observe(view: &View<'_>) -> Links {
        let census = view.census();
        let told: BTreeSet<&str> = view
            .rows::<Gateways>()
            .filter_map(|(id, _, row)| row.get(gateways::LISTED).ok().map(|()| id))
            .collect();
        let mut silent: BTreeMap<SmolStr, Vec<Subject>> = BTreeMap::new();
        for (subject, _) in servers_without(view, &Endpoint::GATEWAYZ, &told) {
            if let Subject::Server { cluster, .. } = &subject {
                silent.entry(cluster.clone()).or_default().push(subject);
            }
        }
        Links { ways: ways(view, &census), silent, unheard: unheard(view, &Endpoint::GATEWAYZ) }
    }

    fn judge(known: &mut BTreeSet<Link>, links: &Links, out: &mut Judging<'_>) {
        known.extend(links.ways.keys().cloned());
        known.retain(|link| {
            let (cluster, remote) = link.clone();
            let subject = Subject::Gateway { cluster, remote };
            let silent = links.silent.get(&link.0);
            let way = links.ways.get(link);
            match way.and_then(|way| way.shortest.as_ref()) {
                Some((rtt, ..)) if rtt.as_millis() < u128::from(out.settings.count(&RTT)) => {
                    out.ok(subject, []);
                }
                Some((rtt, fact, server)) => {
                    let count = way.map_or(0, |way| way.measured);
                    let hidden = silent.map_or(0, Vec::len);
                    let draft = draft(*rtt, fact, server, (count, hidden));
                    // Where several servers measured it, a busy one does not explain the shortest way.
                    let only = (count == 1).then(|| subjects::server(&link.0, server));
                    let claim = draft.claim.explained_by_any("SERVER_003", only);
                    out.finding(subject, FindingDraft { claim, ..draft });
                }
                None if silent.is_some() => {
                    out.unknown(subject, links.unheard, silent.cloned().unwrap_or_default());
                }
                None if way.is_some() => out.unknown(subject, Reason::NotMeasured, Vec::new()),
                None => {
                    out.ended(subject, "no server has a connection to this cluster any more");
                    return false;
                }
            }
            true
        });
    }
}

/// The ways between clusters, each with its shortest round trip.
fn ways(view: &View<'_>, census: &Census) -> BTreeMap<Link, Way> {
    let mut ways: BTreeMap<Link, Way> = BTreeMap::new();
    for (id, bare, row) in view.rows::<Gateways>() {
        let Some(server) = census.servers.get(id) else { continue };
        let cluster = server.cluster_name();
        for gateway in row.below::<OutboundGateway>() {
            let Ok(remote) = gateway.get(outbound::NAME) else { continue };
            let way = ways.entry((cluster.clone(), remote)).or_default();
            // It is 0 until it is measured.
            let rtt = gateway.get(outbound::RTT).ok().filter(|rtt| !rtt.is_zero());
            let Some(rtt) = rtt else { continue };
            way.measured += 1;
            if way.shortest.as_ref().is_none_or(|(known, ..)| rtt < *known) {
                let column = outbound::RTT.declared();
                let reply = Citation::data(Endpoint::GATEWAYZ, &server.name, bare);
                let value = gateway.cell(column).to_json();
                let fact = reply.fact("round trip", value, gateway.path_of(column));
                way.shortest = Some((rtt, fact, server.name.clone()));
            }
        }
    }
    ways
}

fn draft(
    rtt: Duration,
    fact: &Fact,
    server: &str,
    (count, hidden): (usize, usize),
) -> FindingDraft {
    let rtt_ms = u64::try_from(rtt.as_millis()).unwrap_or(u64::MAX);
    let step = Phrase::from("keep what clients wait for on this side of ").subject();
    FindingDraft {
        severity: Severity::Info,
        claim: Claim::new(Verb::BE, "far away", step)
            .detail(format!("{rtt_ms} ms"))
            .in_part_if_silent(hidden),
        summary: format!("a message to the other cluster and back needs {rtt_ms} ms or more"),
        key_fields: BTreeMap::new(),
        details: json!({ "rtt_ms": rtt_ms, "server": server, "measured_by": count }),
        evidence: vec![fact.clone()],
        members: BTreeSet::new(),
    }
}
