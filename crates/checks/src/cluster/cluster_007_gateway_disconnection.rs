//! `CLUSTER_007`: a gateway connection to another cluster is down.
//!
//! No table fits, because it judges the gateways that have no row: those that are only configured, and those that
//! were connected once.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::SERVER_ENDPOINTS;
use nats_hindsight_model::order::{IntoMap as _, Order as _};
use nats_hindsight_model::rows::tables::link::{gateways, outbound};
use nats_hindsight_model::rows::tables::{Gateways, OutboundGateway, Server, server};
use nats_hindsight_model::rows::{Declared, Names, Row, field};
use nats_hindsight_snapshot::Endpoint;
use serde_json::json;
use smol_str::SmolStr;

use crate::check::{Check, Follow, Scan};
use crate::internal::{Relation, Trouble};
use crate::kit::YOUNG;
use crate::logged;
use crate::report::{Severity, Subject};
use crate::subjects::{server as seat, silent_servers, unheard as why_unheard};
use crate::verdict::{Citation, Claim, Command, FindingDraft, Judging, Phrase, Reason, Verb};
use crate::words;

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_007",
    slug: "gateway-disconnection",
    title: "a gateway connection to another cluster is down",
    severity: Severity::Critical,
    category: "Health",
    subject: "gateway",
    required: &[&[Endpoint::GATEWAYZ]],
    enriching: SERVER_ENDPOINTS,
    thresholds: &[&YOUNG],
    scan: Scan::follow::<GatewayDisconnection>()
        .and_logs(logged::links::gateways)
        .finds(Trouble::GatewayDown),
    page: include_str!("cluster_007_gateway_disconnection.md"),
};

struct GatewayDisconnection;

/// The links of one server to other clusters.
struct Links {
    cluster: SmolStr,
    server: SmolStr,
    age_ms: Option<i64>,
    bare: bool,
    /// The clusters that it is configured to reach.
    configured: Names,
    /// The clusters that it reaches, or why that is not known.
    outbound: Result<Names, Reason>,
}

/// Expected servers that answered nothing, by cluster.
type Unheard = BTreeMap<SmolStr, Vec<SmolStr>>;

/// What is taken from one epoch.
struct Facts {
    links: Vec<Links>,
    unheard: Unheard,
    /// Servers that still belong to their cluster and answered nothing.
    silent: BTreeSet<Subject>,
}

/// The clusters that each cluster has reached.
type Known = BTreeMap<SmolStr, BTreeSet<SmolStr>>;

impl Follow for GatewayDisconnection {
    type Facts = Facts;
    type State = Known;
    const COLUMNS: &'static [&'static Declared] = &[
        server::GATEWAYS.declared(),
        server::GATEWAY.declared(),
        gateways::LISTED.declared(),
        outbound::NAME.declared(),
    ];

    fn observe(view: &View<'_>) -> Self::Facts {
        let census = view.census();
        let outbound: BTreeMap<&str, (bool, Option<Names>)> = view
            .rows::<Gateways>()
            .map(|(id, bare, row)| (id, (bare, outbound_of(&row))))
            .into_map();
        let configured: BTreeMap<&str, Names> = view
            .rows::<Server>()
            .filter_map(|(id, _, row)| Some((id, row.get(server::GATEWAYS).ok()?)))
            .into_map();
        let hidden = why_unheard(view, &Endpoint::GATEWAYZ);
        let links = census.servers.iter().map(|(id, server)| {
            let (bare, outbound) = outbound.get(id.as_str()).cloned().unwrap_or_default();
            let outbound = outbound.ok_or(hidden);
            Links {
                cluster: server.cluster.clone().unwrap_or_else(|| server.name.clone()),
                server: server.name.clone(),
                age_ms: server.age_ms,
                bare,
                configured: configured.get(id.as_str()).cloned().unwrap_or_else(|| Names::from([])),
                outbound,
            }
        });
        let mut unheard = Unheard::new();
        for server in &census.expected.servers {
            if let Some(cluster) = &server.cluster
                && !census.servers.contains_key(&server.id)
            {
                unheard.entry(cluster.clone()).or_default().push(server.name.clone());
            }
        }
        Facts { links: links.collect(), unheard, silent: silent_servers(view, &census) }
    }

    fn judge(known: &mut Known, facts: &Facts, out: &mut Judging<'_>) {
        for links in &facts.links {
            let reached = links.outbound.iter().flat_map(|names| names.iter());
            let all = links.configured.iter().chain(reached).filter(|name| **name != links.cluster);
            known.entry(links.cluster.clone()).or_default().extend(all.cloned());
        }
        for (cluster, remotes) in known.iter() {
            let members: Vec<&Links> =
                facts.links.iter().filter(|links| links.cluster == *cluster).collect();
            for remote in remotes {
                let behind = facts.unheard.get(remote).map_or(&[][..], Vec::as_slice);
                judge(cluster, (remote, behind), &members, &facts.silent, out);
            }
        }
    }
}

/// The clusters that a server reaches, if its reply tells.
fn outbound_of(row: &Row<'_, Gateways>) -> Option<Names> {
    row.get(gateways::LISTED).ok()?;
    Some(row.below::<OutboundGateway>().filter_map(|row| row.get(outbound::NAME).ok()).collect())
}

fn judge(
    cluster: &SmolStr,
    (remote, behind): (&SmolStr, &[SmolStr]),
    members: &[&Links],
    silent: &BTreeSet<Subject>,
    out: &mut Judging<'_>,
) {
    let subject = Subject::Gateway { cluster: cluster.clone(), remote: remote.clone() };
    let lacks =
        |links: &&&Links| links.outbound.as_ref().is_ok_and(|names| !names.contains(remote));
    let without: Vec<&Links> = members.iter().filter(lacks).copied().collect();
    if !without.is_empty() {
        return out
            .finding(subject, draft((remote.as_str(), behind), &without, members.len(), out));
    }
    let hidden = members.iter().filter(|links| links.outbound.is_err());
    let mut hidden: Vec<Subject> =
        hidden.map(|links| seat(&links.cluster, &links.server)).collect();
    if !members.is_empty() {
        let is_member = |server: &&Subject| server.named("cluster") == Some(cluster.as_str());
        hidden.extend(silent.iter().filter(is_member).cloned());
    }
    match members.iter().find_map(|links| links.outbound.as_ref().err()) {
        None if !members.is_empty() && hidden.is_empty() => out.ok(subject, []),
        Some(Reason::NotAsked) => out.unknown(subject, Reason::NotAsked, Vec::new()),
        _ => out.unknown(subject, Reason::ServerSilent, hidden),
    }
}

fn draft(
    (remote, behind): (&str, &[SmolStr]),
    without: &[&Links],
    members: usize,
    out: &Judging<'_>,
) -> FindingDraft {
    let young = out.settings.millis(&YOUNG);
    let passing = without.iter().all(|links| links.age_ms.is_some_and(|age| age < young));
    let mut names: Vec<&SmolStr> = without.iter().map(|links| &links.server).collect();
    names.order();
    let kind = if without.len() == members { "all" } else { "some" };
    let claim = claim(remote, behind, &names);
    let evidence = without.iter().map(|links| {
        let reply = Citation::data(Endpoint::GATEWAYZ, &links.server, links.bare);
        reply.fact("connection", serde_json::Value::Null, field("outbound_gateways", remote))
    });
    FindingDraft {
        severity: if passing { Severity::Info } else { Severity::Critical },
        claim,
        summary: format!(
            "the outbound gateway connection to cluster {remote} is missing on {} of {}",
            without.len(),
            words::count(members, "server", "servers")
        ),
        key_fields: BTreeMap::from([("kind", kind.into())]),
        details: json!({ "kind": kind, "servers": names, "behind": behind }),
        evidence: evidence.collect(),
        members: BTreeSet::new(),
    }
}

/// `behind` are the servers of the remote cluster that did not answer, and `without` those that lack the connection.
fn claim(remote: &str, behind: &[SmolStr], without: &[&SmolStr]) -> Claim {
    let step = if behind.is_empty() {
        Phrase::from("check that ")
            .names(without)
            .text(" can reach the gateway port of cluster ")
            .name(remote)
    } else {
        let are = if behind.len() == 1 { " is running" } else { " are running" };
        Phrase::from("check that ")
            .names(behind)
            .text(are)
            .text(", and reachable on the gateway port from ")
            .names(without)
    };
    let logs = if without.len() == 1 { "log" } else { "logs" };
    let afterwards = Phrase::from(format!("to find the cause, search the {logs} of "))
        .names(without)
        .text(" for \"Gateway connection closed\"");
    Claim::new(Verb::BE, "down", step)
        .run(Command::new("nats server report gateways --cluster={cluster}"))
        .detail(Phrase::from("no outbound connection from ").names(without))
        .afterwards(afterwards)
        .related(Relation::MissingPeer, behind.iter().map(|server| seat(remote, server)))
}
