//! The known servers of which an epoch has no reply.

use std::collections::BTreeSet;

use jiff::Timestamp;
use nats_hindsight_model::census::Census;
use nats_hindsight_model::clusters::{Cluster, Clusters, Member};
use smol_str::SmolStr;

use super::replies::Replies;
use crate::verdict::{Why, millis_between};

/// A server that nobody lists and nobody asks any more is taken for retired after a day.
const RETIRED_AFTER_MS: i64 = 24 * 60 * 60 * 1000;

/// A known server without a reply.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Absent {
    pub(crate) seat: SmolStr,
    /// Empty if only the meta group knows the server.
    pub(crate) cluster: SmolStr,
    pub(crate) absence: Absence,
    pub(super) name: SmolStr,
    /// Whether it should have been there. A leaf node of another system need not be.
    pub(super) is_missed: bool,
}

/// Why there is no reply, the most alarming first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Absence {
    /// A request timed out, and its peers have routes to it.
    Hung,
    /// A request went unanswered, and no route to it is known.
    Silent,
    /// A request found nobody, although its peers have routes to it.
    Unreachable,
    /// Only the meta group knows it, and it did not answer when all servers were asked.
    Offline,
    /// Nobody asked it, and its former peers have no route to it.
    Gone,
    /// Its replies were refused, lost or unreadable.
    Unusable,
    /// Its metrics are missing, and nothing shows that it is down.
    NotScraped,
    /// Nobody asked it.
    NotIncluded,
}

impl Absence {
    pub(crate) fn was_asked(self) -> bool {
        self.why() == Why::SILENT
    }

    /// Whether something shows that the server is down or cut off, and not only left out of the input.
    pub(crate) fn is_outage(self) -> bool {
        self.was_asked() || self == Self::Gone
    }

    pub(super) const fn why(self) -> Why {
        match self {
            Self::Hung | Self::Silent | Self::Unreachable | Self::Offline => Why::SILENT,
            Self::Unusable => Why::ReplyUnusable,
            Self::NotScraped => Why::NotScraped,
            Self::Gone | Self::NotIncluded => Why::NotIncluded,
        }
    }
}

/// All of them, by seat.
pub(super) fn find(
    replies: &Replies,
    census: &Census,
    clusters: &Clusters,
    time: Timestamp,
) -> Vec<Absent> {
    let mut all = Vec::new();
    for cluster in &clusters.all {
        let members = cluster.silent.values().chain(cluster.departed.values());
        for member in members.filter(|member| !replies.servers.contains_key(&member.id)) {
            let absence = absence(replies, census, cluster, member);
            let is_retired = !absence.was_asked()
                && !cluster.named_by.contains_key(&member.seat)
                && member.last_seen.is_some_and(|at| millis_between(at, time) > RETIRED_AFTER_MS);
            all.push(Absent {
                seat: member.seat.clone(),
                cluster: cluster.key.clone(),
                absence,
                name: member.name.clone(),
                is_missed: !is_retired && is_missed(replies, census, cluster, member),
            });
        }
    }
    let of_meta_group = of_meta_group(replies, census, &all);
    all.extend(of_meta_group);
    all.sort_unstable();
    all
}

fn absence(replies: &Replies, census: &Census, cluster: &Cluster, member: &Member) -> Absence {
    let listed = cluster.named_by.contains_key(&member.seat);
    let requests = census.requests_to(&member.id, member.url.as_deref());
    let timed_out = requests.is_some_and(|requests| requests.timeout.is_some());
    let found_nobody = requests.is_some_and(|requests| requests.no_responders.is_some());
    let outcomes = replies.requests_to(&member.id, member.url.as_deref());
    let departed = cluster.departed.contains_key(&member.seat);
    match (listed, timed_out, found_nobody) {
        (true, true, _) => Absence::Hung,
        (true, _, true) => Absence::Unreachable,
        (_, true, _) | (_, _, true) => Absence::Silent,
        _ if !replies.whole || outcomes.ok.or(outcomes.unusable).count() > 0 => Absence::Unusable,
        _ if departed && census.was_gathered() => Absence::Silent,
        _ if departed => Absence::Gone,
        _ if replies.are_metrics && member.last_seen.is_some() => Absence::NotScraped,
        _ => Absence::NotIncluded,
    }
}

/// Whether a member belongs to this system, and has not come back under another name.
fn is_missed(replies: &Replies, census: &Census, cluster: &Cluster, member: &Member) -> bool {
    if cluster.named_by.contains_key(&member.seat) {
        return true;
    }
    let is_beyond = census.expected.server(&member.id).is_some_and(|server| server.by_account);
    // A server without a configured name gets a new one with each start.
    let may_be_back =
        member.name == member.id && cluster.answered.is_empty() && !replies.all_have_names();
    let has_successor =
        member.url.is_some() && replies.servers.values().any(|server| server.url == member.url);
    !(is_beyond || may_be_back || has_successor)
}

/// Members of the meta group that neither answered nor are on a list of routes.
fn of_meta_group(replies: &Replies, census: &Census, known: &[Absent]) -> Vec<Absent> {
    if replies.meta_peers.is_empty() || !replies.all_have_names() {
        return Vec::new();
    }
    let answering = replies.servers.values().map(|server| &server.name);
    let names: BTreeSet<&SmolStr> = answering.chain(known.iter().map(|one| &one.name)).collect();
    let absent = |(name, is_current): (&SmolStr, &bool)| {
        // An archive does not record `--cluster`, which drops the replies of servers that run.
        let was_asked = replies.pinged || (census.was_gathered() && !is_current);
        Absent {
            seat: name.clone(),
            cluster: SmolStr::default(),
            absence: if was_asked { Absence::Offline } else { Absence::NotIncluded },
            name: name.clone(),
            is_missed: true,
        }
    };
    replies.meta_peers.iter().filter(|(name, _)| !names.contains(name)).map(absent).collect()
}

/// How many servers are known only from the number of peers in VARZ.
pub(super) fn unnamed(census: &Census, clusters: &Clusters, absent: &[Absent]) -> usize {
    let beyond_known = |cluster: &Cluster| {
        let peers = cluster.answered.iter().filter_map(|id| census.servers.get(id)?.remotes).max();
        let size = peers.map_or(0, |peers| usize::try_from(peers).unwrap_or(usize::MAX));
        size.saturating_add(1).saturating_sub(cluster.answered.len() + cluster.silent.len())
    };
    let in_doubt = clusters.all.iter().filter(|one| !one.answered.is_empty() && !one.has_routes);
    let unnamed = in_doubt.map(|cluster| beyond_known(cluster)).fold(0, usize::saturating_add);
    // The meta group may have named them.
    unnamed.saturating_sub(absent.iter().filter(|server| server.cluster.is_empty()).count())
}

/// Clusters that gateways lead to, and of which no server is known.
pub(super) fn clusters(replies: &Replies, census: &Census, absent: &[Absent]) -> Vec<SmolStr> {
    let mut known: BTreeSet<&str> = absent.iter().map(|server| server.cluster.as_str()).collect();
    for server in census.servers.values() {
        known.insert(server.cluster_name());
    }
    replies.gateways.iter().filter(|name| !known.contains(name.as_str())).cloned().collect()
}

/// Monitoring ports that failed, and whose servers are not known.
pub(super) fn ports(census: &Census, clusters: &Clusters) -> Vec<SmolStr> {
    let members =
        clusters.all.iter().flat_map(|one| one.silent.values().chain(one.departed.values()));
    let known: BTreeSet<&SmolStr> =
        members.filter_map(|one| one.url.as_ref().or_else(|| census.port_of(&one.id))).collect();
    census.failed_ports().filter(|url| !known.contains(url)).cloned().collect()
}
