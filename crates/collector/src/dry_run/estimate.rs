//! Estimates how many bytes a run would receive.
//!
//! Sizes are those of replies of nats-server 2.10 to 2.15, rounded up. What only a real request
//! would show, such as the subscriptions of a connection, counts with a usual value. Every reply
//! has an envelope of about 350 bytes.

use nats_hindsight_snapshot::Endpoint;

use super::probe::{Probe, ProbedServer};
use crate::epoch::{FEW_ACCOUNTS, MAX_ACCOUNTS};
use crate::settings::Settings;
use crate::table::{
    CONNECTIONS_PER_PAGE, EndpointSpec, HTTP_ENDPOINTS, ROUTEZ, SERVER_ENDPOINTS, STATSZ, Scope,
    Way,
};

const MAX: u64 = MAX_ACCOUNTS as u64;

const FEW: u64 = FEW_ACCOUNTS as u64;

/// Bytes of a reply of a service.
const SERVICE: u64 = 600;

/// The planned requests to one endpoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedRequests {
    /// What would be requested.
    pub endpoint: Endpoint,
    /// Who would be asked.
    pub recipients: Recipients,
    /// Number of requests.
    pub requests: u64,
    /// Number of expected replies.
    pub replies: u64,
    /// Estimated bytes of all replies before compression.
    pub bytes: u64,
}

/// Who receives a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recipients {
    /// All servers, with one request.
    AllServers,
    /// Each server.
    EachServer,
    /// Each server, as many at a time as the in-flight budget allows.
    FewAtATime,
    /// Each monitoring port.
    EachPort,
    /// The services of an account.
    Services,
    /// The server of a connection, about the connection itself.
    Connection,
}

/// The requests of a run, in the order of the table.
pub(super) fn requests(
    probe: &Probe,
    settings: &Settings,
    connections: usize,
) -> Vec<PlannedRequests> {
    let selection = &settings.selection;
    let mut planned = Vec::new();
    let over_nats: Vec<&ProbedServer> = probe.over_nats().collect();
    let mut first = vec![&STATSZ, &ROUTEZ];
    first.extend(selection.specs(SERVER_ENDPOINTS));
    if !over_nats.is_empty() {
        planned.extend(first.into_iter().map(|spec| of_servers(spec, &over_nats)));
    }
    let ports: Vec<&ProbedServer> = probe.over_http().collect();
    if !ports.is_empty() {
        planned.extend(selection.specs(HTTP_ENDPOINTS).map(|spec| {
            let asked = of_servers(spec, &ports);
            // Monitoring ports cannot filter, so one listing covers all accounts.
            let pages = |server: &&ProbedServer| 1 + server.size.connections / CONNECTIONS_PER_PAGE;
            let replies = if spec.lists_connections() {
                ports.iter().map(pages).sum()
            } else {
                asked.replies
            };
            PlannedRequests {
                recipients: Recipients::EachPort,
                requests: replies,
                replies,
                ..asked
            }
        }));
    }
    planned.extend(of_services(probe, settings));
    if connections > 0 {
        let connections = connections as u64;
        planned.push(PlannedRequests {
            endpoint: Endpoint::USER_INFO,
            recipients: Recipients::Connection,
            requests: connections,
            replies: connections,
            bytes: connections * 600,
        });
    }
    planned
}

fn of_servers(spec: &EndpointSpec, servers: &[&ProbedServer]) -> PlannedRequests {
    let recipients = match spec.way {
        Way::Broadcast | Way::BroadcastOnly => Recipients::AllServers,
        Way::Directed => Recipients::EachServer,
        Way::Heavy => Recipients::FewAtATime,
    };
    let replies = servers.iter().map(|server| replies_of(spec, server)).sum();
    PlannedRequests {
        endpoint: spec.endpoint.clone(),
        recipients,
        requests: if recipients == Recipients::AllServers { 1 } else { replies },
        replies,
        bytes: servers.iter().map(|server| bytes_of(spec, server)).sum(),
    }
}

fn replies_of(spec: &EndpointSpec, server: &ProbedServer) -> u64 {
    let accounts = server.accounts.len() as u64;
    match spec.scope {
        Scope::Server => 1,
        Scope::Account(_) if spec.lists_connections() => {
            accounts.clamp(1, FEW).max(server.size.connections / CONNECTIONS_PER_PAGE)
        }
        Scope::Account(_) => accounts.min(MAX),
    }
}

/// Bytes of all replies of a server to one endpoint.
fn bytes_of(spec: &EndpointSpec, server: &ProbedServer) -> u64 {
    let size = &server.size;
    let accounts = server.accounts.len() as u64;
    let assets = server.streams + server.consumers;
    let each = |endpoint: &Endpoint| spec.endpoint == endpoint;
    let inside = match () {
        () if each(&Endpoint::STATSZ) => 1600 + 250 * size.routes,
        () if each(&Endpoint::VARZ) => 3000,
        () if each(&Endpoint::ACCOUNTZ) => 160 + 12 * accounts,
        () if each(&Endpoint::ACCOUNTZ_DETAIL) => 1500 * accounts.min(MAX),
        () if each(&Endpoint::ACCOUNT_STATZ) => 400 * accounts,
        () if each(&Endpoint::CONNZ) => 180 * replies_of(spec, server) + 900 * size.connections,
        () if each(&Endpoint::CONNZ_CLOSED) => {
            let closed = size.total_connections.saturating_sub(size.connections);
            180 * replies_of(spec, server) + 600 * closed.min(CONNECTIONS_PER_PAGE)
        }
        () if each(&Endpoint::ROUTEZ) => 150 + 700 * size.routes,
        () if each(&Endpoint::LEAFZ) => 150 + 500 * size.leafs,
        () if each(&Endpoint::GATEWAYZ) => 150 + (800 + 120 * accounts) * size.gateways,
        () if each(&Endpoint::JSZ) => 800 + 2200 * server.streams + 1000 * server.consumers,
        () if each(&Endpoint::RAFTZ) => 800 + 700 * assets,
        () if each(&Endpoint::EXPVARZ) => 4500,
        () => 300,
    };
    inside + 350 * replies_of(spec, server)
}

fn of_services(probe: &Probe, settings: &Settings) -> Vec<PlannedRequests> {
    let instances: u64 = probe.instances.iter().sum();
    let accounts = probe.instances.len() as u64;
    [Endpoint::SRV_PING, Endpoint::SRV_INFO, Endpoint::SRV_STATS]
        .into_iter()
        .filter(|endpoint| accounts > 0 && settings.selection.has(endpoint))
        .map(|endpoint| PlannedRequests {
            endpoint,
            recipients: Recipients::Services,
            requests: accounts,
            replies: instances,
            bytes: instances * SERVICE,
        })
        .collect()
}
