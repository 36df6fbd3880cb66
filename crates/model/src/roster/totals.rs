//! What the instances of a service come to together. Each check on services would go through them for this.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smol_str::SmolStr;

use super::Instance;

/// The instances of one service together.
#[derive(Clone, Debug, Default)]
pub struct Totals {
    /// How many have each version of the application.
    pub versions: BTreeMap<Option<SmolStr>, usize>,
    /// Ids of the servers that hold their connections, in order.
    pub servers: Vec<SmolStr>,
    /// Requests and errors since their start, of those that report them.
    pub served: Option<(u64, u64)>,
    /// Subjects of their endpoints; `None` if no instance announces any.
    pub subjects: Option<Arc<BTreeSet<SmolStr>>>,
}

impl Totals {
    /// The version that all instances have, if there is one.
    pub fn only_version(&self) -> Option<&SmolStr> {
        self.versions.keys().next()?.as_ref().filter(|_| self.versions.len() == 1)
    }

    pub(super) fn of(instances: &[(SmolStr, Instance)]) -> Self {
        let all = || instances.iter().map(|(_, instance)| instance);
        let mut versions = BTreeMap::new();
        for alike in instances.chunk_by(|(_, one), (_, other)| one.version == other.version) {
            *versions.entry(alike[0].1.version.clone()).or_default() += alike.len();
        }
        let mut servers = BTreeSet::new();
        servers.extend(all().filter_map(|one| Some(&one.connection.as_ref()?.server)));
        let served = all().filter_map(|one| one.served);
        let served = served.reduce(|a, b| (a.0.saturating_add(b.0), a.1.saturating_add(b.1)));
        let mut lists: Vec<_> = all().filter_map(|one| one.announces.as_ref()).collect();
        // Most instances of a service announce the same endpoints.
        lists.dedup_by(|next, first| Arc::ptr_eq(next, first));
        let subjects = lists.iter().flat_map(|list| list.iter()).map(|one| one.subject.clone());
        let subjects = (!lists.is_empty()).then(|| Arc::new(subjects.collect()));
        Self { versions, servers: servers.into_iter().cloned().collect(), served, subjects }
    }
}
