//! `CLUSTER_008`: servers of a cluster are configured to reach different clusters.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::link::outbound;
use nats_hindsight_model::rows::tables::{Gateways, OutboundGateway, Server, server};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::check::Check;
use crate::kit::{Bad, ClusterCheck, Hidden, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::report::Severity;
use crate::verdict::{Claim, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_008",
    slug: "gateway-config-mismatch",
    title: "servers of a cluster are configured to reach different clusters",
    severity: Severity::Info,
    category: "Consistency",
    enriching: &[
        Endpoint::STATSZ,
        Endpoint::ROUTEZ,
        Endpoint::CONNZ,
        Endpoint::CONNZ_CLOSED,
        Endpoint::ACCOUNTZ,
        Endpoint::LEAFZ,
        Endpoint::GATEWAYZ,
    ],
    scan: scan_clusters::<GatewayConfigMismatch>(),
    page: include_str!("cluster_008_gateway_config_mismatch.md"),
    ..ON_CLUSTERS
};

struct GatewayConfigMismatch;

/// The clusters that some servers are configured to reach, with these servers.
type Sets<'s, 'a> = BTreeMap<BTreeSet<SmolStr>, Vec<&'s Seen<'a, Server>>>;

impl ClusterCheck for GatewayConfigMismatch {
    type Past = ();
    const COLUMNS: &'static [&'static Declared] = &[
        server::GATEWAY.declared(),
        server::GATEWAYS.declared(),
        server::REJECT_UNKNOWN.declared(),
        outbound::NAME.declared(),
    ];

    fn judge(servers: &[Seen<'_, Server>], (): &mut (), _: &Judging<'_>) -> Judged {
        let mut sets = Sets::new();
        for server in servers {
            let own = server.get(server::GATEWAY)?;
            let names = server.get(server::GATEWAYS)?;
            let others = names.iter().filter(|name| **name != own).cloned().collect();
            sets.entry(others).or_default().push(server);
        }
        if sets.keys().all(BTreeSet::is_empty) {
            return Ok(Outcome::NotApplicable);
        }
        if sets.len() < 2 {
            return Ok(Outcome::Ok);
        }
        bad(&sets, servers)?.into()
    }
}

fn bad(sets: &Sets<'_, '_>, servers: &[Seen<'_, Server>]) -> Result<Bad, Hidden> {
    let most = sets.iter().find(|(_, same)| same.len() * 2 > servers.len()).map(|(set, _)| set);
    // Without a majority nobody is odd.
    let odd = sets.iter().filter(|(set, _)| most.is_some_and(|most| most != *set));
    let odd: Vec<&str> = odd.flat_map(|(_, same)| same).map(|one| one.name().as_str()).collect();
    let all = || servers.iter().map(|server| server.name().as_str()).collect();
    let names = if odd.is_empty() { all() } else { odd.clone() };
    let (severity, summary) = if is_cut_off(sets)? {
        (Severity::Warning, "a server that lacks a gateway has no connection to that cluster")
    } else {
        (Severity::Info, "servers that lack a gateway found the cluster through others")
    };
    let step = Phrase::from("compare the gateways in the configuration of ").names(&names);
    let claim = Claim::new(Verb::HAVE, "different gateways on its servers", step)
        .detail(Phrase::default().names(&names));
    let row = |(set, same): (&BTreeSet<SmolStr>, &Vec<&Seen<'_, Server>>)| {
        let servers: Vec<&SmolStr> = same.iter().map(|server| server.name()).collect();
        json!({ "gateways": set, "servers": servers })
    };
    let columns = [server::GATEWAYS.declared()];
    Ok(Bad::new(severity, claim, summary)
        .detail("sets", sets.iter().map(row).collect::<Vec<Value>>())
        .detail("odd", odd)
        .facts(servers.iter().flat_map(|server| server.told_facts(&columns))))
}

/// Whether a server that lacks a gateway does not reach that cluster, or would turn it away.
fn is_cut_off(sets: &Sets<'_, '_>) -> Result<bool, Hidden> {
    let all: BTreeSet<&SmolStr> = sets.keys().flatten().collect();
    for (set, same) in sets {
        let lacking: Vec<_> = all.iter().filter(|name| !set.contains(**name)).collect();
        for server in same.iter().filter(|_| !lacking.is_empty()) {
            let reached = reached(server);
            let misses = reached.is_some_and(|to| lacking.iter().any(|name| !to.contains(**name)));
            if misses || server.get(server::REJECT_UNKNOWN)? {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// The clusters that a server reaches; `None` if it does not tell.
fn reached(server: &Seen<'_, Server>) -> Option<BTreeSet<SmolStr>> {
    let row = server.context().gateways.as_ref()?.read::<Gateways>().ok()?;
    Some(row.below::<OutboundGateway>().filter_map(|row| row.get(outbound::NAME).ok()).collect())
}
