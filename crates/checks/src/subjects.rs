//! What checks judge: subjects, and clusters whose members did not all answer.

use std::collections::BTreeSet;
use std::sync::Arc;

use nats_hindsight_model::View;
use nats_hindsight_model::census::{Census, Server};
use nats_hindsight_model::clusters::{Cluster, ClusterTracker, Clusters, TrackedCensus};
use nats_hindsight_model::roster::ServiceKey;
use nats_hindsight_model::users::UserKey;
use nats_hindsight_snapshot::Endpoint;
use smol_str::SmolStr;

use crate::report::Subject;
use crate::verdict::{Judging, Reason};

/// The endpoints that tell which servers there are, and how they left.
pub(crate) const PRESENCE: &[Endpoint] = &[
    Endpoint::VARZ,
    Endpoint::STATSZ,
    Endpoint::ROUTEZ,
    Endpoint::CONNZ,
    Endpoint::CONNZ_CLOSED,
    Endpoint::ACCOUNTZ,
    Endpoint::LEAFZ,
    Endpoint::EVENTS,
];

/// A cluster of servers.
pub(crate) fn cluster(cluster: &Cluster) -> Subject {
    Subject::Cluster { cluster: cluster.key.clone() }
}

/// The seat of a server, by cluster and name.
pub(crate) fn server(cluster: &str, server: &str) -> Subject {
    Subject::Server { cluster: cluster.into(), server: server.into() }
}

/// The seat of a server that answered.
pub fn seat_of(id: &SmolStr, process: &Server) -> Subject {
    let cluster = process.cluster_name();
    server(cluster, process.seat().unwrap_or(id))
}

/// The seat that a server holds, unless another server holds it at the same time.
pub(crate) fn own_seat<'a>(cluster: &'a Cluster, census: &Census, id: &str) -> Option<&'a SmolStr> {
    let seat = cluster.seats.get(id)?;
    let name = census.servers.get(id)?.seat().unwrap_or(seat);
    (!cluster.shared_seats.contains(name)).then_some(seat)
}

/// An account. The engine shows its name where one is known.
pub(crate) fn account(id: &SmolStr) -> Subject {
    Subject::Account { account: id.clone(), account_id: id.clone() }
}

/// A service of an account. The engine shows the name of the account where one is known.
pub(crate) fn service(key: &ServiceKey) -> Subject {
    Subject::Service { account: key.0.clone(), account_id: key.0.clone(), service: key.1.clone() }
}

/// A user. The engine shows the names of account and user where they are known.
pub(crate) fn user(key: &UserKey) -> Subject {
    Subject::User {
        account: key.0.clone(),
        account_id: key.0.clone(),
        user: key.1.clone(),
        user_id: key.1.clone(),
    }
}

/// Servers that did not answer. Peers have routes to them, or the header expects them and no route
/// list shows that they left.
pub(crate) fn silent_servers(view: &View<'_>, census: &TrackedCensus) -> BTreeSet<Subject> {
    let mut all = silent_peers(census);
    let servers = &census.expected.servers;
    if servers.iter().any(|server| !census.servers.contains_key(&server.id)) {
        let clusters = ClusterTracker::default().next_epoch(census, view.time());
        let silent = clusters.all.iter().flat_map(|cluster| cluster.silent.values());
        all.extend(silent.filter_map(|member| {
            let expected = census.expected.server(&member.id)?;
            let name = if expected.name.is_empty() { &expected.id } else { &expected.name };
            Some(server(expected.cluster.as_deref().unwrap_or(name), name))
        }));
    }
    all
}

/// Why a server that answers others has no reply from an endpoint.
pub(crate) fn unheard(view: &View<'_>, endpoint: &Endpoint) -> Reason {
    if view.was_read(endpoint) { Reason::ServerSilent } else { Reason::NotAsked }
}

/// The servers that have no reply from an endpoint, each with the reason. `told` are the ids of those that
/// have one.
pub(crate) fn servers_without(
    view: &View<'_>,
    endpoint: &Endpoint,
    told: &BTreeSet<&str>,
) -> Vec<(Subject, Reason)> {
    let (census, why) = (view.census(), unheard(view, endpoint));
    let quiet = census.members().filter(|(id, _)| !told.contains(id.as_str()));
    let quiet = quiet.map(|(id, server)| (seat_of(id, server), why));
    let silent = silent_servers(view, &census).into_iter();
    quiet.chain(silent.map(|server| (server, Reason::ServerSilent))).collect()
}

/// Servers that did not answer although peers have routes to them.
fn silent_peers(census: &TrackedCensus) -> BTreeSet<Subject> {
    let peers = census.routes.iter().flat_map(|(by, peers)| peers.iter().map(move |p| (by, p)));
    peers
        .filter(|(_, peer)| !census.servers.contains_key(&peer.id))
        .filter_map(|(by, peer)| {
            let by = census.servers.get(by)?;
            let cluster = by.cluster_name();
            let name = if peer.name.is_empty() { &peer.id } else { &peer.name };
            Some(server(cluster, name))
        })
        .collect()
}

/// The clusters of the next epoch. What is odd about them is passed on to the report.
pub(crate) fn clusters(
    tracker: &mut ClusterTracker,
    census: &TrackedCensus,
    out: &mut Judging<'_>,
) -> Arc<Clusters> {
    let clusters = tracker.next_epoch(census, out.context.time);
    report_problems(&clusters, out);
    clusters
}

/// Passes on to the report what is odd about clusters.
pub(crate) fn report_problems(clusters: &Clusters, out: &mut Judging<'_>) {
    for (kind, text) in &clusters.problems {
        out.problem(kind, text.clone());
    }
}

/// Judges a cluster of which no server answered: it was renamed, joined another one, or is out of
/// sight. `at_end` is called before the cluster is said to be over.
pub(crate) fn no_server_answered(
    cluster: &Cluster,
    out: &mut Judging<'_>,
    at_end: impl FnOnce(&Subject, &mut Judging<'_>),
) {
    let subject = self::cluster(cluster);
    if let Some(name) = &cluster.renamed_to {
        at_end(&subject, out);
        out.ended(subject, format!("all of its servers answer as cluster {name} now"));
        return;
    }
    let missing = cluster.silent.values().chain(cluster.departed.values());
    let hides: Vec<Subject> = missing.map(|member| server(&cluster.key, &member.name)).collect();
    if hides.is_empty() {
        out.not_applicable(subject);
    } else {
        out.unknown(subject, Reason::ServerSilent, hides);
    }
}

/// Why a cluster may have members that did not answer, and which ones. Without a reason every
/// member answered.
pub(crate) fn hidden_members(cluster: &Cluster) -> Option<(Reason, Vec<Subject>)> {
    let seat = |name: &SmolStr| server(&cluster.key, name);
    if !cluster.silent.is_empty() {
        let silent = cluster.silent.values().map(|member| seat(&member.name));
        Some((Reason::ServerSilent, silent.collect()))
    } else if !cluster.membership_known {
        let doubts = cluster.doubts.iter().map(|(name, _)| seat(name));
        Some((Reason::MembershipUnknown, doubts.collect()))
    } else {
        None
    }
}
