//! Finds the server that a report of streams is from.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use crate::census::Census;
use crate::epoch::{JszRecord, ServerIdentity, Tables};

/// The servers of an epoch.
#[derive(Default, PartialEq)]
pub(super) struct Servers {
    known: BTreeMap<SmolStr, ServerIdentity>,
    /// Ids of servers that answered, by name.
    answered: BTreeMap<SmolStr, BTreeSet<SmolStr>>,
    /// Ids of servers that peers list in ROUTEZ, by name.
    peers: BTreeMap<SmolStr, BTreeSet<SmolStr>>,
    /// Ids of servers that the header expects, by name.
    expected: BTreeMap<SmolStr, BTreeSet<SmolStr>>,
}

/// The server that a record is from.
pub(super) struct Sender<'a> {
    pub(super) record: &'a JszRecord,
    pub(super) domain: Option<&'a SmolStr>,
    pub(super) cluster: Option<&'a SmolStr>,
    /// Its name, if it answered under one.
    pub(super) name: Option<&'a SmolStr>,
    /// Ids of all servers of its cluster that have this name.
    pub(super) namesakes: Vec<&'a SmolStr>,
}

impl Servers {
    pub(super) fn of(tables: &Tables<'_>, census: &Census) -> Self {
        let mut servers = Self::default();
        // Over HTTP only VARZ has the name of a server. Without it, the census has the id as name.
        let with_name = tables.sightings().filter(|sighting| sighting.server.name.is_some());
        let named: BTreeSet<&SmolStr> = with_name.map(|sighting| &sighting.server.id).collect();
        for server in census.servers.values() {
            let name = Some(server.name.clone()).filter(|_| named.contains(&server.id));
            if let Some(name) = name.clone() {
                servers.answered.entry(name).or_default().insert(server.id.clone());
            }
            let (id, cluster) = (server.id.clone(), server.cluster.clone());
            let known = ServerIdentity { id, name, cluster, ..ServerIdentity::default() };
            servers.known.insert(server.id.clone(), known);
        }
        for peer in census.routes.values().flatten() {
            servers.peers.entry(peer.name.clone()).or_default().insert(peer.id.clone());
        }
        for server in &census.expected.servers {
            let ids = servers.expected.entry(server.name.clone()).or_default();
            ids.insert(server.id.clone());
        }
        servers.add_domains(tables);
        servers
    }

    /// Adds the domain of each server, from JSZ or from an envelope.
    fn add_domains(&mut self, tables: &Tables<'_>) {
        let in_jsz = tables.jsz().iter().filter_map(|record| {
            let id = Some(&record.server.id).filter(|id| !id.is_empty())?;
            Some((id, record.domain.as_ref()?))
        });
        let mut domains: BTreeMap<&SmolStr, &SmolStr> = BTreeMap::new();
        for (server, domain) in in_jsz {
            // The domain of a process never changes. If a recording has two all the same, the
            // result must not depend on their order.
            let known = domains.entry(server).or_insert(domain);
            *known = (*known).max(domain);
        }
        for sighting in tables.sightings() {
            if let Some(domain) = &sighting.server.domain {
                domains.entry(&sighting.server.id).or_insert(domain);
            }
        }
        for (server, domain) in domains {
            if let Some(known) = self.known.get_mut(server) {
                known.domain = Some(domain.clone());
            }
        }
    }

    /// The server that a record is from. Fails with the ids of the servers that fit its name and
    /// cluster, if the record has no id.
    pub(super) fn find<'a>(
        &'a self,
        record: &'a JszRecord,
    ) -> Result<Sender<'a>, BTreeSet<SmolStr>> {
        let server = &record.server;
        if !server.id.is_empty() {
            let known = self.known.get(&server.id);
            // The leader that answered the JetStream API may be in no other reply.
            let name = known
                .map_or(server.name.as_ref().filter(|_| record.from_api), |it| it.name.as_ref());
            let cluster = known.unwrap_or(server).cluster.as_ref();
            let domain = known.map_or(&record.domain, |known| &known.domain).as_ref();
            let namesakes = name.map(|name| self.with_name(name, cluster)).unwrap_or_default();
            return Ok(Sender { record, domain, cluster, name, namesakes });
        }
        let fitting = server.name.as_ref().and_then(|name| self.answered.get(name));
        let in_cluster = |id: &&SmolStr| {
            let cluster = self.known.get(*id).and_then(|known| known.cluster.as_ref());
            server.cluster.is_none() || cluster == server.cluster.as_ref()
        };
        Err(fitting.into_iter().flatten().filter(in_cluster).cloned().collect())
    }

    /// Ids of the servers of a cluster that answered and have a name.
    fn with_name(&self, name: &str, cluster: Option<&SmolStr>) -> Vec<&SmolStr> {
        let ids = self.answered.get(name).into_iter().flatten();
        let of_cluster =
            |id: &&SmolStr| self.known.get(*id).and_then(|k| k.cluster.as_ref()) == cluster;
        ids.filter(of_cluster).collect()
    }

    /// The id of the server with a name, if only one has it. Servers that answered come first:
    /// after a restart, the expected id is that of an earlier process.
    pub(super) fn unique_id(&self, name: &str) -> Option<SmolStr> {
        let sources = [&self.answered, &self.peers, &self.expected];
        let ids = sources.into_iter().find_map(|by_name| by_name.get(name))?;
        ids.first().filter(|_| ids.len() == 1).cloned()
    }
}
