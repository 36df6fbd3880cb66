//! The gateway and leaf connections of an epoch.

use std::collections::{BTreeMap, BTreeSet};

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, Server};
use nats_hindsight_model::rows::Declared;
use nats_hindsight_model::rows::tables::link::{gateways, leaf, outbound};
use nats_hindsight_model::rows::tables::{self, Gateways, LeafList, OutboundGateway, server};
use smol_str::SmolStr;

use super::rtt_ns;

pub(super) const COLUMNS: &[&Declared] = &[
    server::GATEWAYS.declared(),
    gateways::LISTED.declared(),
    outbound::RTT.declared(),
    leaf::IS_SPOKE.declared(),
    leaf::IP.declared(),
    leaf::ACCOUNT.declared(),
    leaf::RTT.declared(),
];

#[derive(Default)]
pub(crate) struct Links {
    /// How many servers of each cluster list their gateways.
    pub(crate) listing: BTreeMap<SmolStr, u64>,
    /// Outbound connections and their highest round-trip time, by cluster and remote cluster. A gateway that is
    /// only configured has none.
    pub(crate) gateways: BTreeMap<[SmolStr; 2], (u64, Option<u64>)>,
    /// By name; `None` if no server lists its leaf connections.
    pub(crate) leafs: Option<BTreeMap<SmolStr, Leaf>>,
}

#[derive(Clone)]
pub(crate) struct Leaf {
    /// Cluster and name of the server that accepted it.
    pub(crate) hub: [SmolStr; 2],
    pub(crate) accounts: BTreeSet<SmolStr>,
    pub(crate) rtt_ns: Option<u64>,
}

pub(super) fn read(view: &View<'_>, census: &Census) -> Links {
    let mut links = Links::default();
    for (id, _, row) in view.rows::<tables::Server>() {
        let Some(own) = census.servers.get(id).map(Server::cluster_name) else { continue };
        for remote in row.get(server::GATEWAYS).iter().flat_map(|all| all.iter()) {
            if remote != own {
                links.gateways.entry([own.clone(), remote.clone()]).or_default();
            }
        }
    }
    let lists: BTreeMap<&str, _> = view.rows::<Gateways>().map(|(id, _, row)| (id, row)).collect();
    for (id, list) in lists.into_iter().filter(|(_, list)| list.get(gateways::LISTED).is_ok()) {
        let Some(own) = census.servers.get(id).map(Server::cluster_name) else { continue };
        *links.listing.entry(own.clone()).or_default() += 1;
        for row in list.below::<OutboundGateway>() {
            let Ok(remote) = row.get(outbound::NAME) else { continue };
            let (up, rtt) = links.gateways.entry([own.clone(), remote]).or_default();
            (*up, *rtt) = (*up + 1, rtt_ns(row.get(outbound::RTT).ok()).max(*rtt));
        }
    }
    for (id, _, list) in view.rows::<LeafList>() {
        let Some(hub) = census.servers.get(id) else { continue };
        let leafs = links.leafs.get_or_insert_default();
        // The leaf node lists the same connection from its side.
        for row in
            list.below::<tables::Leaf>().filter(|it| it.get(leaf::IS_SPOKE).ok() != Some(true))
        {
            let Ok(name) = row.get(leaf::NAME).or_else(|_| row.get(leaf::IP)) else { continue };
            let leaf = leafs.entry(name).or_insert_with(|| Leaf {
                hub: [hub.cluster_name().clone(), hub.name.clone()],
                accounts: BTreeSet::new(),
                rtt_ns: None,
            });
            leaf.accounts.extend(row.text(leaf::ACCOUNT).filter(|it| !it.is_empty()).cloned());
            leaf.rtt_ns = leaf.rtt_ns.max(rtt_ns(row.get(leaf::RTT).ok()));
        }
    }
    links
}
