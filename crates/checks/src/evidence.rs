//! Evidence that several checks cite.

use std::collections::BTreeMap;

use nats_hindsight_model::census::Server;
use nats_hindsight_model::connection_lists::InstanceConnection;
use nats_hindsight_model::order::IntoMap as _;
use nats_hindsight_model::services::ServiceFacts;
use nats_hindsight_snapshot::Endpoint;

use super::services::server_name;
use crate::verdict::{Citation, Fact};

/// The row of a connection in the list of its server.
pub(crate) fn listed(connection: &InstanceConnection, facts: &ServiceFacts) -> Fact {
    let server = server_name(&connection.server, facts);
    let path = format!("connections[cid={0}].cid", connection.cid);
    let connz = Citation::data(Endpoint::CONNZ, &server, connection.bare);
    connz.fact("connection", connection.cid, path)
}

/// How many connections each server listed where one of this account would have been found.
pub(crate) fn searched(account: &str, facts: &ServiceFacts) -> Vec<Fact> {
    let lists = facts.roster.connection_lists.iter().filter(|list| list.covers(account));
    let totals: BTreeMap<&str, (u64, bool)> =
        lists.filter_map(|list| Some((list.server.as_str(), (list.total?, list.bare)))).into_map();
    let fact = |(id, (total, bare)): (&str, (u64, bool))| {
        let server = server_name(id, facts);
        Citation::data(Endpoint::CONNZ, &server, bare).fact("connections searched", total, "total")
    };
    totals.into_iter().map(fact).collect()
}

/// How many peers a server counts in VARZ.
pub(crate) fn peer_count(server: &Server) -> Option<Fact> {
    let varz = Citation::data(Endpoint::VARZ, &server.name, server.url.is_some());
    Some(varz.fact("remotes", server.remotes?, "remotes"))
}
