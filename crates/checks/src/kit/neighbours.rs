//! A server among the others of its cluster.

use std::any::{Any, TypeId};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

use super::entries::{Entity, Seen};
use crate::report::Subject;

/// Most other servers that one verdict lists. Each server of a cluster may have such a verdict.
pub(crate) const LISTED_SERVERS: usize = 100;

/// The results of [`per_cluster`] in one epoch, by function and by the first server of the cluster.
#[derive(Default)]
pub(super) struct ClusterSummaries(Mutex<BTreeMap<(TypeId, usize), Vec<AnySummary>>>);

type AnySummary = Box<dyn Any + Send>;

/// A result, with what it depends on.
struct Summary<S, V> {
    setting: S,
    or_statsz: bool,
    value: V,
}

/// The places of the servers of a cluster among all servers, which are sorted by cluster.
fn places<T: Entity>(server: &Seen<'_, T>) -> Range<usize> {
    fn cluster(subject: &Subject) -> &str {
        match subject {
            Subject::Server { cluster, .. } => cluster,
            _ => "",
        }
    }
    let own = cluster(server.subject());
    let (before, rest) = server.entries.all.split_at(server.at);
    let from = before.partition_point(|it| cluster(&it.subject) != own);
    from..server.at + rest.partition_point(|it| cluster(&it.subject) == own)
}

/// The other servers of the same cluster.
pub(crate) fn neighbours<'a, T: Entity>(server: &Seen<'a, T>) -> impl Iterator<Item = Seen<'a, T>> {
    places(server).filter(|at| *at != server.at).map(|at| server.moved_to(at))
}

/// Sums up all servers of a cluster once, where doing so for each of them would take quadratic time. `summarize` may
/// depend only on their rows and on `setting`.
pub(crate) fn per_cluster<T, S, V, F>(server: &Seen<'_, T>, setting: S, summarize: F) -> V
where
    T: Entity,
    S: Copy + PartialEq + Send + 'static,
    V: Clone + Send + 'static,
    F: FnOnce(&[Seen<'_, T>], S) -> V + 'static,
{
    let (places, or_statsz) = (places(server), server.or_statsz);
    let key = (TypeId::of::<F>(), places.start);
    let summaries = || server.entries.summaries.0.lock().unwrap_or_else(PoisonError::into_inner);
    let fits = |known: &&Summary<S, V>| known.setting == setting && known.or_statsz == or_statsz;
    if let Some(known) =
        summaries().entry(key).or_default().iter().filter_map(|it| it.downcast_ref()).find(fits)
    {
        return known.value.clone();
    }
    let servers: Vec<_> = places.map(|at| server.moved_to(at)).collect();
    let value = summarize(&servers, setting);
    summaries().entry(key).or_default().push(Box::new(Summary {
        setting,
        or_statsz,
        value: value.clone(),
    }));
    value
}
