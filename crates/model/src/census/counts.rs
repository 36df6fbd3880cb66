//! What `remotes` in VARZ shows of the routes, if no route lists were requested.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use super::{Census, Server};
use crate::expected::ExpectedServer;

/// Most servers of a cluster whose routes are worked out. Their number grows with the square.
const MAX_SERVERS: usize = 50;

/// While a server is younger than this, its peers may have been read before it connected.
const JOINING_MS: i64 = 60_000;

/// The known servers of one cluster name.
#[derive(Default)]
struct Members<'a> {
    answering: Vec<&'a Server>,
    missing: Vec<&'a ExpectedServer>,
}

fn by_cluster(census: &Census) -> impl Iterator<Item = Members<'_>> {
    let mut all: BTreeMap<&SmolStr, Members<'_>> = BTreeMap::new();
    if census.has_only_counts {
        for server in census.servers.values() {
            if let Some(cluster) = &server.cluster {
                all.entry(cluster).or_default().answering.push(server);
            }
        }
        let names: BTreeSet<_> =
            census.servers.values().map(|it| (&it.cluster, &it.name)).collect();
        for server in census.expected.servers.iter().filter(|it| !it.by_account) {
            if !census.servers.contains_key(&server.id)
                && !names.contains(&(&server.cluster, &server.name))
                && let Some(members) = server.cluster.as_ref().and_then(|name| all.get_mut(name))
            {
                members.missing.push(server);
            }
        }
    }
    all.into_values()
}

/// Ids of the servers that left a request unanswered, and for which no peer's count has room.
pub(super) fn uncounted(census: &Census) -> BTreeSet<SmolStr> {
    let is_silent = |id: &&SmolStr| {
        census
            .requests_to(id, None)
            .is_some_and(|it| it.timeout.is_some() || it.no_responders.is_some())
    };
    let mut all = BTreeSet::new();
    for Members { answering, missing } in by_cluster(census) {
        let silent: Vec<_> = missing.iter().map(|it| &it.id).filter(is_silent).collect();
        let running = (answering.len() + missing.len() - silent.len()) as u64;
        if answering.iter().all(|it| it.remotes.is_some_and(|peers| peers < running)) {
            all.extend(silent.into_iter().cloned());
        }
    }
    all
}

impl Census {
    /// Whether no route lists were requested, so that only `remotes` shows the routes.
    #[doc(hidden)]
    pub const fn has_only_counts(&self) -> bool {
        self.has_only_counts
    }

    /// Whether a server did not answer, and `remotes` shows that its peers have no route to it.
    #[doc(hidden)]
    pub fn is_uncounted(&self, id: &str) -> bool {
        self.uncounted.contains(id)
    }

    /// Whether a known server may count no peers only because it has just started.
    pub(crate) fn may_be_joining(&self, id: &str) -> bool {
        let age_ms = self.servers.get(id).and_then(|server| server.age_ms);
        self.has_only_counts
            && self.expected.server(id).is_some()
            && age_ms.is_some_and(|age| age < JOINING_MS)
    }

    /// The names of each server's peers, by its id, where the counts leave only one possibility.
    #[doc(hidden)]
    pub fn counted_peers(&self) -> BTreeMap<&SmolStr, BTreeSet<SmolStr>> {
        let mut all = BTreeMap::new();
        for Members { answering, mut missing } in by_cluster(self) {
            missing.retain(|it| !self.is_uncounted(&it.id));
            if answering.len() + missing.len() > MAX_SERVERS {
                continue;
            }
            let (alone, linked): (Vec<_>, Vec<_>) =
                answering.into_iter().partition(|it| it.remotes == Some(0));
            all.extend(alone.into_iter().map(|it| (&it.id, BTreeSet::new())));
            let names: BTreeSet<SmolStr> = linked
                .iter()
                .map(|it| &it.name)
                .chain(missing.iter().map(|it| &it.name))
                .cloned()
                .collect();
            let lacks = |server: &Server, routes: u64| {
                server
                    .remotes
                    .is_some_and(|peers| peers.saturating_add(routes + 1) == names.len() as u64)
            };
            let (whole, short): (Vec<&Server>, Vec<_>) = linked.iter().partition(|it| lacks(it, 0));
            let without = |ends: &[&Server]| -> BTreeSet<SmolStr> {
                names
                    .iter()
                    .filter(|name| ends.iter().all(|end| end.name != **name))
                    .cloned()
                    .collect()
            };
            all.extend(whole.into_iter().map(|it| (&it.id, without(&[it]))));
            let is_settled =
                missing.is_empty() && linked.iter().all(|it| it.age_ms >= Some(JOINING_MS));
            if is_settled && short.len() == 2 && short.iter().all(|it| lacks(it, 1)) {
                all.extend(short.iter().map(|it| (&it.id, without(&short))));
            }
        }
        all
    }
}
