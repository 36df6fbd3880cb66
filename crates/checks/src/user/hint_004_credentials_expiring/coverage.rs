//! Which servers listed all their connections. Without all of them no user can be judged good.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use nats_hindsight_model::clusters::{Cluster, Clusters};
use nats_hindsight_model::users::{Listing, UserFacts};
use smol_str::SmolStr;

use crate::kit::LISTED_SERVERS;
use crate::report::Subject;
use crate::subjects::server;
use crate::verdict::Reason;

/// How completely one server listed its connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ServerCoverage {
    /// The server is not in operator mode, so its users have no JWT.
    NoOperator,
    /// Some of its connections were not seen.
    Incomplete(Reason),
    /// All its connections were seen, or all connections of services if only these were asked for.
    Complete { services_only: bool },
}

/// How completely all servers listed their connections.
#[derive(Debug, Default)]
pub(super) struct ConnectionCoverage {
    /// Every server that answered or should have.
    pub(super) servers: BTreeMap<Subject, ServerCoverage>,
    /// Names of servers, by id.
    pub(super) names: BTreeMap<SmolStr, SmolStr>,
    /// Ids of the servers whose connections were all seen, in order.
    pub(super) complete: Arc<[SmolStr]>,
    /// Whether some server listed only connections of services.
    pub(super) services_only: bool,
    /// Servers that may or may not be there.
    doubtful: Vec<Subject>,
    /// Why no user can be judged good, and which servers hide their connections.
    hidden_from_all: Option<(Reason, Vec<Subject>)>,
    /// The operator mode of a server that shows nothing of its own.
    operator_of_others: Option<bool>,
    /// What the servers listed that were asked only for some accounts.
    lists: Vec<(Subject, Listing)>,
    /// Those of them that did not list an account, once one of its users was judged.
    without_account: RefCell<BTreeMap<SmolStr, Vec<Subject>>>,
}

impl ConnectionCoverage {
    pub(super) fn new(facts: &UserFacts, clusters: &Clusters) -> Self {
        let mut coverage =
            Self { operator_of_others: operator_of_others(facts), ..Self::default() };
        for (id, server) in &facts.census.servers {
            coverage.names.insert(id.clone(), server.name.clone());
        }
        let mut complete = Vec::new();
        for cluster in &clusters.all {
            coverage.add_cluster(facts, cluster, &mut complete);
        }
        complete.sort_unstable();
        coverage.complete = complete.into();
        coverage.doubtful.truncate(LISTED_SERVERS);
        coverage.hidden_from_all = coverage.hidden_from_all();
        coverage
    }

    fn add_cluster(&mut self, facts: &UserFacts, cluster: &Cluster, complete: &mut Vec<SmolStr>) {
        for (id, name) in &cluster.seats {
            let listing = facts.servers.get(id).cloned().unwrap_or_default();
            let coverage = server_coverage(facts, &listing, self.operator_of_others);
            if let ServerCoverage::Complete { services_only } = coverage {
                self.services_only |= services_only;
                complete.push(id.clone());
                if !listing.all_accounts {
                    self.lists.push((server(&cluster.key, name), listing));
                }
            }
            self.servers.insert(server(&cluster.key, name), coverage);
        }
        for name in cluster.silent.keys() {
            // Operator mode of the other servers says nothing about this one.
            let silent = ServerCoverage::Incomplete(Reason::ServerSilent);
            self.servers.insert(server(&cluster.key, name), silent);
        }
        if !cluster.answered.is_empty() {
            let doubtful = cluster.doubts.iter().map(|(name, _)| server(&cluster.key, name));
            self.doubtful.extend(doubtful);
        }
    }

    /// Why a user of an account may have connections that were not seen, and which servers hide
    /// them.
    pub(super) fn hidden(&self, account: &str) -> Option<(Reason, Vec<Subject>)> {
        self.hidden_from_all.clone().or_else(|| {
            let mut known = self.without_account.borrow_mut();
            let hides = known.entry(account.into()).or_insert_with(|| {
                let other = self.lists.iter().filter(|(_, listing)| !listing.covers(account));
                other.take(LISTED_SERVERS).map(|(subject, _)| subject.clone()).collect()
            });
            (!hides.is_empty()).then(|| (Reason::ConnectionsIncomplete, hides.clone()))
        })
    }

    fn hidden_from_all(&self) -> Option<(Reason, Vec<Subject>)> {
        let hidden = self.servers.iter().filter_map(|(subject, coverage)| match coverage {
            ServerCoverage::Incomplete(reason) => Some((*reason, subject.clone())),
            _ => None,
        });
        let hidden: Vec<(Reason, Subject)> = hidden.collect();
        if let Some((reason, _)) = hidden.iter().min() {
            let same = hidden.iter().filter(|(other, _)| other == reason).take(LISTED_SERVERS);
            return Some((*reason, same.map(|(_, subject)| subject.clone()).collect()));
        }
        let doubtful = !self.doubtful.is_empty();
        doubtful.then(|| (Reason::MembershipUnknown, self.doubtful.clone()))
    }
}

/// How completely a server that answered listed its connections.
fn server_coverage(
    facts: &UserFacts,
    listing: &Listing,
    of_others: Option<bool>,
) -> ServerCoverage {
    match operator(listing).or(of_others) {
        Some(false) => ServerCoverage::NoOperator,
        _ if !facts.asked => ServerCoverage::Incomplete(Reason::NotAsked),
        _ if !listing.complete => ServerCoverage::Incomplete(Reason::ConnectionsIncomplete),
        // Its lists do not show whether its users have JWTs.
        None => ServerCoverage::Incomplete(Reason::NotAsked),
        // `nats audit gather` asks without `auth`, and then no connection has its JWT.
        Some(true) if listing.rows > 0 && listing.jwts == 0 => {
            ServerCoverage::Incomplete(Reason::NotAsked)
        }
        Some(true) if listing.without_user > 0 => ServerCoverage::Incomplete(Reason::JwtUnreadable),
        Some(true) => ServerCoverage::Complete { services_only: !listing.unrestricted },
    }
}

/// Whether a server is in operator mode, as its connections or its own reply show.
fn operator(listing: &Listing) -> Option<bool> {
    if listing.jwts > 0 {
        return Some(true);
    }
    if listing.operator.is_some() {
        return listing.operator;
    }
    (listing.rows > 0).then_some(false)
}

/// The same as the other servers report it. They differ only if a leaf node has another operator or none.
fn operator_of_others(facts: &UserFacts) -> Option<bool> {
    let reported = || facts.servers.values().filter_map(|other| other.operator);
    let carried = facts.servers.values().any(|other| other.jwts > 0);
    if carried || reported().any(|operator| operator) {
        return None;
    }
    reported().next().map(|_| false)
}
