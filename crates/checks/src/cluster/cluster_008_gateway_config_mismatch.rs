//! `CLUSTER_008`: servers in a cluster have different gateway configurations.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::link::outbound;
use nats_hindsight_model::rows::tables::{Gateways, OutboundGateway, Server, server};
use nats_hindsight_snapshot::Endpoint;
use serde_json::{Value, json};
use smol_str::SmolStr;

use crate::check::Check;
use crate::internal::Trouble;
use crate::kit::{Bad, ClusterCheck, Hidden, Judged, ON_CLUSTERS, Outcome, Seen, scan_clusters};
use crate::report::Severity;
use crate::server::steps::find_in_logs;
use crate::verdict::{Claim, Command, Judging, Phrase, Verb};

pub(super) static CHECK: Check = Check {
    code: "CLUSTER_008",
    slug: "gateway-config-mismatch",
    title: "servers in a cluster have different gateway configurations",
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
    scan: scan_clusters::<GatewayConfigMismatch>().finds(Trouble::Drift),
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
    let (severity, summary) = if is_cut_off(sets)? {
        (
            Severity::Warning,
            "a server lacks a gateway in its configuration, and has no connection to \
             that cluster or would reject it",
        )
    } else {
        (
            Severity::Info,
            "some servers lack a gateway in their configuration, and rely on gateway \
             discovery to reach that cluster",
        )
    };
    let step = if odd.is_empty() {
        Phrase::from("configure the same gateways on all servers of ").subject()
    } else {
        Phrase::from("configure the same gateways on ").names(&odd).text(" as on the other servers")
    };
    let claim = Claim::new(Verb::HAVE, "inconsistent gateway configurations", step)
        .run(Command::new("nats server report gateways --cluster={cluster}"))
        .detail(first_missing(sets))
        .afterwards(find_in_logs("Starting nats-server"));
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

/// A gateway that only some servers have: `gateway C not configured on a3`.
fn first_missing(sets: &Sets<'_, '_>) -> Phrase {
    let lacking = |gateway: &SmolStr| {
        let without = sets.iter().filter(|(set, _)| !set.contains(gateway));
        let mut names: Vec<&SmolStr> =
            without.flat_map(|(_, same)| same).map(|one| one.name()).collect();
        names.sort_unstable();
        let phrase =
            || Phrase::from("gateway ").name(gateway).text(" not configured on ").names(&names);
        (!names.is_empty()).then(phrase)
    };
    sets.keys().flatten().find_map(lacking).unwrap_or_default()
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
