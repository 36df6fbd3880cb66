//! What an epoch has learned so far. It decides what to ask next and what the next epoch expects.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::leaf::{ClosedLinks, LeafMap};
use crate::peek::{AnnouncedInstance, Server};

/// The account of clients on a server without an `accounts` block.
const GLOBAL_ACCOUNT: &str = "$G";

/// A service of an account.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ServiceKey {
    pub(crate) account: String,
    pub(crate) name: String,
}

/// The instances of one service.
#[derive(Clone, Debug, Default)]
pub(crate) struct ObservedService {
    /// Ids of instances, by the request they answered.
    pub(crate) answered: BTreeMap<&'static str, BTreeSet<String>>,
    /// Ids of instances that connections announce.
    pub(crate) announced: BTreeSet<String>,
    /// Ids of the servers with these connections.
    pub(crate) servers: BTreeSet<String>,
}

impl ObservedService {
    /// Ids of instances that answered any request.
    pub(crate) fn alive(&self) -> BTreeSet<&String> {
        self.answered.values().flatten().collect()
    }

    /// Ids of instances that answered one request.
    pub(crate) fn answered(&self, verb: &str) -> Option<&BTreeSet<String>> {
        self.answered.get(verb)
    }
}

/// What an epoch has learned so far.
#[derive(Debug, Default)]
pub(crate) struct Observed {
    /// Servers that answered any request, by id.
    pub(crate) answered: BTreeMap<String, Server>,
    /// Ids of servers that answered over the system connection.
    pub(crate) answered_system: BTreeSet<String>,
    /// Ids of servers that answered over the connection of an account.
    answered_account: BTreeSet<String>,
    /// Servers named by a peer, by id. The cluster is that of the peer.
    pub(crate) named: BTreeMap<String, Server>,
    /// Ids of servers that answered at first and then let a request time out.
    pub(crate) stalled: BTreeSet<String>,
    /// The slowest answer of each server.
    pub(crate) slowest_answer: BTreeMap<String, Duration>,
    /// Ids of servers that no longer subscribe.
    pub(crate) gone: BTreeSet<String>,
    /// Accounts that servers know.
    pub(crate) accounts: BTreeSet<String>,
    /// The same accounts by server.
    pub(crate) server_accounts: BTreeMap<String, BTreeSet<String>>,
    /// Accounts that use JetStream, by server.
    pub(crate) jetstream_accounts: BTreeMap<String, BTreeSet<String>>,
    /// Display names of accounts.
    pub(crate) account_names: BTreeMap<String, String>,
    pub(crate) services: BTreeMap<ServiceKey, ObservedService>,
    /// Which servers are behind a leaf connection.
    pub(crate) leafs: LeafMap,
    /// Requests that closed a leaf connection, including those of earlier epochs.
    pub(crate) closed_links: ClosedLinks,
    /// Ids of servers whose leaf connection closed in this epoch.
    pub(crate) cut_off: BTreeSet<String>,
}

impl Observed {
    /// The start of an epoch, which knows only what it must not ask.
    pub(crate) fn after(closed_links: ClosedLinks) -> Self {
        Self { closed_links, ..Self::default() }
    }

    /// The name of a server, or its id if it has not answered.
    pub(crate) fn name_of(&self, id: &str) -> String {
        let name = self.answered.get(id).map(|server| server.name.as_str());
        name.filter(|name| !name.is_empty()).unwrap_or(id).to_owned()
    }

    /// The version of a server that answered.
    pub(crate) fn version_of(&self, id: &str) -> Option<String> {
        self.answered.get(id)?.version.clone()
    }

    /// Notes that a server answered.
    pub(crate) fn server_answered(&mut self, server: &Server) {
        self.answered.entry(server.id.clone()).or_insert_with(|| server.clone());
    }

    /// Notes that a server answered an account.
    pub(crate) fn server_answered_account(&mut self, server: &Server) {
        self.answered_account.insert(server.id.clone());
        self.server_answered(server);
    }

    /// Whether a server answered only an account, while others answered the system account.
    pub(crate) fn is_beyond(&self, server: &str) -> bool {
        self.answered_account.contains(server)
            && !self.answered_system.is_empty()
            && !self.answered_system.contains(server)
            && !self.named.contains_key(server)
    }

    /// Notes how long a server took to answer.
    pub(crate) fn answer_took(&mut self, server: &str, time: Duration) {
        let slowest = self.slowest_answer.entry(server.to_owned()).or_default();
        *slowest = (*slowest).max(time);
    }

    /// Notes the peers that a server named.
    pub(crate) fn peers_named(&mut self, namer: &Server, peers: Vec<(String, String)>) {
        for (id, name) in peers {
            let cluster = namer.cluster.clone();
            let peer = Server { id: id.clone(), name, cluster, version: None };
            self.named.entry(id).or_insert(peer);
        }
    }

    /// Notes the accounts that a server named.
    pub(crate) fn accounts_named(&mut self, server: &str, accounts: Vec<String>) {
        self.accounts.extend(accounts.iter().cloned());
        self.server_accounts.entry(server.to_owned()).or_default().extend(accounts);
    }

    /// Notes the accounts with JetStream on one page of a server. Returns the number of rows.
    pub(crate) fn jetstream_named(&mut self, server: &str, accounts: Vec<String>) -> u64 {
        let rows = accounts.len() as u64;
        // A row without an id counts, but there is nothing to ask for.
        let ids = accounts.into_iter().filter(|id| !id.is_empty());
        self.jetstream_accounts.entry(server.to_owned()).or_default().extend(ids);
        rows
    }

    /// Notes that an instance answered. Returns whether it is its first answer to this request.
    pub(crate) fn instance_answered(
        &mut self,
        key: ServiceKey,
        verb: &'static str,
        id: String,
    ) -> bool {
        let service = self.services.entry(key).or_default();
        service.answered.entry(verb).or_default().insert(id)
    }

    /// Notes an instance that a connection of a server announces. `otherwise` is its account if the
    /// reply does not contain one. Lists are requested with `auth`, so servers name every account
    /// but the global one.
    pub(crate) fn instance_announced(
        &mut self,
        server: &str,
        otherwise: Option<&str>,
        announced: AnnouncedInstance,
    ) {
        let account =
            announced.account.unwrap_or_else(|| otherwise.unwrap_or(GLOBAL_ACCOUNT).to_owned());
        if let Some(name) = announced.account_name {
            self.account_names.entry(account.clone()).or_insert(name);
        }
        let key = ServiceKey { account, name: announced.service };
        let service = self.services.entry(key).or_default();
        service.announced.extend(announced.instance);
        service.servers.insert(server.to_owned());
    }
}
